/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the failure before which `squall replay` stops. */
#ifndef SQUALL_CLI_REPLAY_FAILURE_H
#define SQUALL_CLI_REPLAY_FAILURE_H

#include "sim/cli/replay/replay_arguments.h"
#include "sim/debug/disk_history.h"
#include "sim/worker/run/seed_run.h"

/* The stages that the whole run of these arguments has. */
enum seed_extent replay_extent(const struct replay_arguments *arguments);
/* Finds the first violation. False: there is none. */
bool replay_find_failure(const struct seed_request *run, const struct replay_arguments *arguments,
                         struct result_violation *violation);
/* The same for the check that the arguments name, if any. It prints the violation or the reason why
 * there is none. */
bool replay_find_stop(const struct seed_request *run, const struct replay_arguments *arguments,
                      struct result_violation *violation);
/* Only prints that, for a run that has ended. */
void replay_print_stop(const struct run_result *result, const char *check);
/* The last place where the violation has not happened yet. */
struct disk_history_place replay_place_before(const struct result_violation *violation);

#endif
