/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Rows that are sums over the runs of a cell: hist, probe and check_count. */
#ifndef SQUALL_ANALYSIS_RESULTS_SUMS_H
#define SQUALL_ANALYSIS_RESULTS_SUMS_H

#include "analysis/results/results.h"

/* Adds a run. Flushes the pending sums first if they take too much memory. */
[[nodiscard]] bool sums_add(struct results *results, int64_t cell_id,
                            const struct run_result *result, struct err *err);
/* Adds the pending sums to their rows. */
[[nodiscard]] bool sums_flush(struct results *results, struct err *err);
/* Discards the pending sums. */
void sums_release(struct results *results);

#endif
