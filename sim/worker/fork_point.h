/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A paused run from which twins (fork_run.h) continue, with the snapshot of its real programs.
 * Forking only saves time: a run that cannot be forked is made by itself, with the same result. */
#ifndef SQUALL_WORKER_FORK_POINT_H
#define SQUALL_WORKER_FORK_POINT_H

#include "sim/worker/fork_run.h"

struct world;

/* A zeroed struct is closed. */
struct fork_point {
    bool is_open;                    /* twins can continue the run */
    bool is_spoiled;                 /* the paused run cannot continue either */
    struct snapshot *snapshot;       /* NULL: the run has no programs */
    enum snapshot_obstacle obstacle; /* the latest one; the owner clears it */
};

/* False: the run cannot be forked at this event. */
bool fork_point_open(struct fork_point *point, struct world *world);
/* Call this before the world changes. False: the run must start again from its beginning. */
bool fork_point_close(struct fork_point *point);
/* As fork_run. It also returns false if the point is not open. */
bool fork_point_run(struct fork_point *point, struct fork_job job, struct run_result *result);

/* Warns that a run was not forked, once per command. */
void fork_point_warn(enum snapshot_obstacle obstacle, const char *scenario, uint64_t seed);

#endif
