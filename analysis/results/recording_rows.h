/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The table `run_recording`: the recording of each run with measured CPU time. Its bytes are opaque
 * here (sim/worker/software/cpu_file.h). */
#ifndef SQUALL_ANALYSIS_RESULTS_RECORDING_ROWS_H
#define SQUALL_ANALYSIS_RESULTS_RECORDING_ROWS_H

#include "analysis/results/results.h"
#include "sim/base/vec.h"

/* The run is stored already. */
[[nodiscard]] bool recording_rows_add(struct results *results, int64_t run_id,
                                      const struct vec *bytes, struct err *err);
/* Replaces `bytes`, which are empty if the run has no recording. */
[[nodiscard]] bool recording_rows_read(struct results *results, int64_t run_id, struct vec *bytes,
                                       struct err *err);
bool recording_rows_have(struct results *results, int64_t run_id);

#endif
