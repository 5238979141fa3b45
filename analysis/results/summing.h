/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Summing: stored runs, added once more to sums of their cells (sums.h). */
#ifndef SQUALL_ANALYSIS_RESULTS_SUMMING_H
#define SQUALL_ANALYSIS_RESULTS_SUMMING_H

#include "analysis/results/results.h"

struct summing_options {
    const char *where; /* which of the runs r: "r.cell_id=5" */
    bool has_calls;    /* calls are summed up as well */
};

/* `vague` grows by the runs of an older squall, which do not say what they add. The caller flushes
 * the sums. */
bool summing_add(struct results *results, const struct summing_options *options, uint64_t *vague,
                 struct err *err);
/* Deletes the runs of a cell whose ids the SQL query `runs` selects, and sums up the rest again. */
bool summing_drop(struct results *results, int64_t cell_id, const char *runs, struct err *err);

#endif
