/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the facts of stored runs (analysis/run/fact.h), whichever release has made them. */
#ifndef SQUALL_ANALYSIS_FACTS_H
#define SQUALL_ANALYSIS_FACTS_H

#include "analysis/results/results.h"
#include "analysis/run/fact.h"

struct fact_key {
    int64_t run_id;
    enum fact fact;
    const char *subject;
};

/* `value` becomes 0 if the run lacks the fact. */
bool facts_read(struct results *results, struct fact_key key, size_t *value, struct err *err);
/* For facts_read: SQL that derives the fact about subject ?2 from the messages of the older run ?1.
 */
const char *facts_stored_sql(enum fact fact);

#endif
