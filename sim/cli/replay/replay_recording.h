/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The recording of CPU time in `squall replay`. Only a run with measured CPU time has one. */
#ifndef SQUALL_CLI_REPLAY_RECORDING_H
#define SQUALL_CLI_REPLAY_RECORDING_H

#include "sim/campaign/stored_digest.h"
#include "sim/cli/replay/replay_arguments.h"
#include "sim/run.h"

/* The stored run that the arguments name. `episode` is room for a label. */
struct stored_question replay_stored_question(const struct replay_arguments *arguments,
                                              const struct plan *plan,
                                              char episode[EPISODE_LABEL_SIZE]);
/* Returns an exit status, and prints the error. */
int replay_recording_load(struct replay_arguments *arguments, const struct plan *plan);
/* Call it after the run, and before any rerun with changes. It warns if the run has left the
 * recording, and adds the run's inputs to `result` if they are needed. */
void replay_recording_review(struct replay_arguments *arguments, const struct world *world,
                             struct run_result *result);
/* Writes the file of --save-cpu-recording. Returns `status`, or a worse one. */
int replay_recording_save(const struct replay_arguments *arguments, const struct run_spec *spec,
                          struct run_result *result, int status);

#endif
