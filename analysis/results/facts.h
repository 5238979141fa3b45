/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the facts of stored runs (analysis/run/fact.h). */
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
[[nodiscard]] bool facts_read(struct results *results, struct fact_key key, size_t *value,
                              struct err *err);
/* The server's own words in the run's server-error note number `ord`; "": it quotes none. */
[[nodiscard]] bool facts_read_reply(struct results *results, int64_t run_id, uint32_t ord,
                                    char reply[RESULT_WORDS_SIZE], struct err *err);

#endif
