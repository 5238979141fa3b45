/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Observes one episode until its answer is clear. Automatic times grow while the system has not
 * settled. If the remaining nodes do not meet `availability.up`, a longer run repairs the others,
 * which tells a slow failover from an outage that lasts until the repair.
 *
 * The record of an episode depends on no other episode and on no failure rate. */
#ifndef SQUALL_WORKER_EPISODE_RUN_H
#define SQUALL_WORKER_EPISODE_RUN_H

#include "analysis/fleet/episode_judge.h"
#include "sim/worker/run/runner.h"

/* Runs a derived spec with the runner, by the caller's own means. */
typedef void episodes_run_fn(void *context, const struct run_spec *spec, uint64_t seed,
                             struct run_result *result);

struct episode_runner {
    struct runner *runner;
    episodes_run_fn *run;
    void *context;
    /* Of the latest run: */
    struct arena arena;
    struct run_result result;
    struct client_view view;
};

/* What a record has besides its row. */
enum episode_fact {
    EPISODE_IS_SERVED,  /* at the end of the window, even without a quorum */
    EPISODE_IS_LASTING, /* only a repair ends the outage */
    EPISODE_IS_TOTAL,   /* likewise, and no request gets a response */
    /* The members of a client_span with all nodes up, before the transition: */
    EPISODE_STEADY_ASKED,
    EPISODE_STEADY_OK,
    EPISODE_STEADY_SLOW,
    EPISODE_STEADY_SERIES,
};

/* The caller has set the first three members. */
void episode_runner_init(struct episode_runner *runner);
/* Makes one run, and fills `result` and `view`. */
void episode_runner_run(struct episode_runner *runner, const struct run_spec *derived,
                        uint64_t seed);
/* Returns the episode with its final times. The record gets its row, its facts, and its violations,
 * notes, checks and uncharged CPU time. The check EPISODE_CHECK says what did not return. */
struct episode episode_observe(struct episode_runner *runner, const struct run_spec *spec,
                               const struct episode_id *id, struct run_result *record);
uint64_t episode_fact(const struct run_result *record, enum episode_fact fact);
/* The same episode for a command that repeats it. Finding automatic times takes runs. */
struct episode episode_find(const struct cell *cell, const struct episode_id *id);

#endif
