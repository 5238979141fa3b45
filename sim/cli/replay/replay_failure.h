/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the failure before which `squall replay` stops. */
#ifndef SQUALL_CLI_REPLAY_FAILURE_H
#define SQUALL_CLI_REPLAY_FAILURE_H

#include "sim/debug/disk_history.h"
#include "sim/worker/story/failure_trace.h"

void replay_run_whole(const struct failure_trace *run, struct run_result *result);
/* Puts the whole run into the world again, after a story or another arm has replaced it. */
void replay_rerun(const struct failure_trace *run);
/* Finds the violation of this check, or the first one if `check` is NULL. False: there is none. */
bool replay_find_failure(const struct failure_trace *run, const char *check,
                         struct result_violation *violation);
/* The same, and it prints the violation or the reason why there is none. */
bool replay_find_stop(const struct failure_trace *run, const char *check,
                      struct result_violation *violation);
/* Only prints that, for a run that has ended. */
void replay_print_stop(const struct run_result *result, const char *check);
/* The last place where the violation has not happened yet. */
struct disk_history_place replay_place_before(const struct result_violation *violation);

#endif
