/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A control run repeats the runner's last run in its other world, with one difference. It shows
 * whether squall itself has caused a result. */
#ifndef SQUALL_WORKER_CONTROL_RUN_H
#define SQUALL_WORKER_CONTROL_RUN_H

#include "sim/spec/interference.h"
#include "sim/worker/run/runner.h"

/* Resets, runs and finishes `world`. */
typedef void control_run_fn(const struct runner *runner, struct world *world, void *context);

/* False: there is no room for a second world. */
bool control_run(struct runner *runner, control_run_fn *run, void *context);
/* A note of what a control has found about a node, without its text. */
struct result_note control_run_note(enum interference_kind kind, const struct node *node);
/* Makes the controls that `result` needs. It is that of the run of `cell` that has just finished.
 */
void control_run_all(struct runner *runner, const struct cell *cell, struct run_result *result);

#endif
