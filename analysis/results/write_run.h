/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Parts of a run that have files of their own; results_add_run calls them. */
#ifndef SQUALL_ANALYSIS_RESULTS_WRITE_RUN_H
#define SQUALL_ANALYSIS_RESULTS_WRITE_RUN_H

#include "analysis/results/results.h"

/* The metric is written in a batch with others of the run. `name` must stay valid until then. */
[[nodiscard]] bool write_metric(struct results *results, int64_t run_id, const char *name,
                                double value, struct err *err);
/* The verdict of the four arms, as rows of its own and as metrics. */
[[nodiscard]] bool write_verdict(struct results *results, int64_t run_id,
                                 const struct run_result *result, struct err *err);
[[nodiscard]] bool write_estimates(struct results *results, int64_t run_id,
                                   const struct run_result *result, struct err *err);
[[nodiscard]] bool write_episodes(struct results *results, int64_t run_id,
                                  const struct run_result *result, struct err *err);
/* The tables `hop` and `hop_window` (write_hops.c). */
[[nodiscard]] bool write_hops(struct results *results, int64_t run_id,
                              const struct run_result *result, struct err *err);

#endif
