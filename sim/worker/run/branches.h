/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Holds the arms of one seed, and runs those that the decision about recovery requests
 * (analysis/recovery/decide.h). */
#ifndef SQUALL_WORKER_BRANCHES_H
#define SQUALL_WORKER_BRANCHES_H

#include "analysis/recovery/decide.h"
#include "sim/worker/run/runner.h"

#define BRANCHES_CONTROLS 32

/* Runs the arm `branches->arm`, of which only the series is judged. It copies `branches->spec`,
 * and calls branches_continue before it ends the run. */
typedef void branch_run_fn(void *context, struct run_result *result);

/* An encoded control arm. Cells that differ only in their trigger share it. */
struct branch_control {
    uint64_t key; /* 0: none */
    uint64_t seed;
    struct vec bytes;
};

struct branches {
    branch_run_fn *run;
    void *context;
    uint64_t control_key; /* of the cell to come; 0: its control arm is its own */
    struct branch_control controls[BRANCHES_CONTROLS];
    uint32_t next_control;
    /* Of the current seed: */
    struct arena arena;
    struct recovery_arms arms;
    struct run_result runs[ARM_COUNT];
    struct flows flows[ARM_COUNT];
    /* The arm in progress: */
    enum run_arm arm;
    const struct run_spec *spec;
    struct run_result next;
};

void branches_init(struct branches *branches, branch_run_fn *run, void *context);
/* After the world that ran them, which refers to the spec of its last run. */
void branches_release(struct branches *branches);
/* Forgets the previous seed. */
void branches_reset(struct branches *branches, const struct run_spec *spec);
/* Runs the control arm of a recovery test now, so that the run as written can stay paused for the
 * other arms. */
void branches_run_control(struct branches *branches, uint64_t seed);
/* Adds to a finished run what an arm needs: its series and its flows. */
void branches_keep(const struct runner *runner, struct run_result *result);
/* Runs the requested arms. `result` is that of the run as written, and collects their work. */
struct diagnosis branches_decide(struct branches *branches, const struct run_spec *test,
                                 struct run_result *result);
/* Advances the arm in progress to its last instant, or that of its mitigation. If the decision
 * wants it longer, and that is possible, changes `spec` and returns true. */
bool branches_continue(struct branches *branches, struct runner *runner, struct run_spec *spec);
/* True if the paused world can go on with another time limit, and other checks. */
bool branches_can_part(struct world *world);
/* The run stands before the scenario's time limit. True if it will probably need further arms. */
bool branches_may_follow(const struct runner *runner);

/* Of all arms of the result. False: the CPU limit has cut one, so there is nothing to compare. */
bool branches_digest(const struct run_result *result, uint64_t *digest);
/* False: no arm has that name. */
bool branches_find(const char *name, enum run_arm *arm);

#endif
