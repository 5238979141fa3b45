/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A control run repeats the runner's last run in its other world, with one difference. It shows
 * whether squall itself has caused a result. */
#ifndef SQUALL_WORKER_CONTROL_RUN_H
#define SQUALL_WORKER_CONTROL_RUN_H

#include "sim/spec/interference.h"
#include "sim/worker/run/runner.h"

enum control_run_use {
    CONTROL_RUN_CONTROL,   /* tests a finished result */
    CONTROL_RUN_REFERENCE, /* the rule for recovery compares the run with it */
    CONTROL_RUN_ORDER,     /* a check compares the run with another order of delivery */
};

struct control_run {
    struct world *world; /* the caller resets, runs and finishes it */
    struct runner *runner;
    enum control_run_use use;
    enum cpu_purpose outer_purpose;
    uint32_t outer_segments; /* of the recording of CPU time */
};

/* Lends the second world. False: there is no room for it, and nothing needs closing. */
bool control_run_open(struct control_run *run, struct runner *runner, enum control_run_use use);
/* Ends the world's programs. Its data stays until the next control run. */
void control_run_close(struct control_run *run);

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
