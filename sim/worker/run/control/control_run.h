/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The runner's second world, which repeats a run with one change while the first world keeps the
 * original. */
#ifndef SQUALL_WORKER_CONTROL_RUN_H
#define SQUALL_WORKER_CONTROL_RUN_H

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

/* Calls `run` with the world of a CONTROL_RUN_CONTROL. False: there is no room for it. */
bool control_run(struct runner *runner, control_run_fn *run, void *context);

#endif
