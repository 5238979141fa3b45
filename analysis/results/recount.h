/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Adds stored runs to the sums of their cells again (sums.h). */
#ifndef SQUALL_ANALYSIS_RESULTS_RECOUNT_H
#define SQUALL_ANALYSIS_RESULTS_RECOUNT_H

#include "analysis/results/results.h"

struct recount_options {
    const char *where; /* SQL condition on the runs r: "r.cell_id=5" */
    bool has_calls;    /* calls are summed up as well */
};

/* `vague` is increased by the number of migrated runs that have no stored contribution.
 * The caller flushes the sums. */
[[nodiscard]] bool recount_add(struct results *results, const struct recount_options *options,
                               uint64_t *vague, struct err *err);
/* Deletes the runs of a cell whose ids the SQL query `runs` selects, and sums up the rest again. */
[[nodiscard]] bool recount_drop(struct results *results, int64_t cell_id, const char *runs,
                                struct err *err);

#endif
