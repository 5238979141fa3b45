/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What `squall replay` says about the thresholds that a run crosses by itself. They do not change
 * the exit status, because a threshold judges all runs together. */
#ifndef SQUALL_CLI_REPLAY_THRESHOLDS_H
#define SQUALL_CLI_REPLAY_THRESHOLDS_H

#include "sim/cli/replay/replay_arguments.h"
#include "sim/worker/story/failure_trace.h"

/* Sets `crossed` and `crossed_json` of the arguments. */
void replay_thresholds_list(const struct run_spec *spec, const struct run_result *result,
                            struct replay_arguments *arguments);
/* Appends the stories of the first few crossed thresholds. Each repeats the run. */
void replay_thresholds_write_stories(const struct seed_request *run,
                                     const struct run_result *result,
                                     const struct replay_arguments *arguments, struct text *out);

#endif
