/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Observes one episode until its answer is clear. Automatic times grow while the system has not
 * settled. If the remaining nodes do not meet `availability.up`, a longer run repairs the others,
 * which tells a slow failover from an outage that lasts until the repair.
 *
 * The record of an episode depends on no other episode and on no failure rate. */
#ifndef SQUALL_WORKER_EPISODE_RUN_H
#define SQUALL_WORKER_EPISODE_RUN_H

#include "analysis/fleet/episode_history.h"
#include "analysis/fleet/episode_judge.h"
#include "sim/worker/episode/episode_warmup.h"
#include "sim/worker/run/runner.h"

/* Runs that measure an error rate grow until they have this many errors, which is precise to 20%,
 * or this many requests without one, which rules out 0.5%. They stay below this many events. */
#define EPISODE_ERRORS_WANTED  100
#define EPISODE_CLEAN_REQUESTS 600
#define EPISODE_EVENTS_MAX     4000000

/* Runs a derived spec with the runner, by the caller's own means. It calls episode_runner_look
 * after the run has begun. */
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
    struct warmup_memory warmups;
    /* Not NULL: the run will be repeated with a later transition unless it is calm before it. */
    const struct episode *tentative;
    bool is_abandoned;
};

/* What a record has besides its row. */
enum episode_fact {
    EPISODE_IS_SERVED,        /* at the end of the window, even without a quorum */
    EPISODE_IS_LASTING,       /* only a repair ends the outage */
    EPISODE_IS_TOTAL,         /* likewise, and no request gets a response */
    EPISODE_IS_PARTLY_SERVED, /* errors remain, but every kind of request can succeed */
    EPISODE_IS_OVERLOADED,    /* most of the remaining errors vanish at half the load */
    EPISODE_EXITED_GROUP,     /* 1 more than EPISODE_METRIC_EXITED */
    EPISODE_ADDED_NS,         /* by which partial outages raise the row's downtime, ... */
    EPISODE_TOLERATED_NS,     /* ... or lower it (partial_outage.h) */
    /* The members of episode_warmup_of: */
    EPISODE_WARMUP_STATE,
    EPISODE_WARMUP_DELAY_NS,
    EPISODE_WARMUP_OBSERVED_NS,
    EPISODE_WARMUP_IS_THOROUGH,
    EPISODE_LEADERS,      /* among the nodes of the first group that have kept running */
    EPISODE_HAS_OPERATOR, /* its command ran after the transition */
    EPISODE_IS_READ_BACK,
    EPISODE_HOLDS_DATA,
    EPISODE_HAS_LOSS,
    /* Add an enum episode_access to these. */
    EPISODE_LATENCY_NS,                                                /* with all nodes up */
    EPISODE_FAILED_MILLIONTHS = EPISODE_LATENCY_NS + EPISODE_ACCESSES, /* in the window */
    EPISODE_ENDS_SERVED = EPISODE_FAILED_MILLIONTHS + EPISODE_ACCESSES,
    EPISODE_STEADY_WRITES = EPISODE_ENDS_SERVED + EPISODE_ACCESSES, /* with all nodes up */
};

/* The requests that a record has counted. */
enum episode_count {
    EPISODE_STEADY, /* with all nodes up */
    EPISODE_LATE,   /* in the late part of the first window */
    EPISODE_STATE,  /* in that of a longer one; none unless some failed and the errors remained */
};

/* The caller has set the first three members. */
void episode_runner_init(struct episode_runner *runner);
/* Ends the latest run, and returns room for the spec of the next one. */
struct run_spec *episode_runner_begin(struct episode_runner *runner);
/* Runs an episode with exactly these times. */
void episode_runner_play(struct episode_runner *runner, const struct run_spec *spec,
                         const struct episode *episode);
/* Advances a tentative episode to its transition, and stops it there if it has not been calm. */
void episode_runner_look(struct episode_runner *runner);
/* Makes one run, and fills `result` and `view`. */
void episode_runner_run(struct episode_runner *runner, const struct run_spec *derived,
                        uint64_t seed);
/* The record gets the episode's row, its facts, and its violations, notes, checks and uncharged CPU
 * time. The check EPISODE_CHECK says what did not return. */
void episode_observe(struct episode_runner *runner, const struct run_spec *spec,
                     const struct episode_id *id, struct run_result *record);
/* Returns that episode with its final times. The record lacks the error rates. */
struct episode episode_retrace(struct episode_runner *runner, const struct run_spec *spec,
                               const struct episode_id *id, struct run_result *record);
uint64_t episode_fact(const struct run_result *record, enum episode_fact fact);
/* The downtime in the record's window, and whether it continues until a repair. */
int64_t episode_downtime_ns(const struct run_result *record);
bool episode_lasts(const struct run_spec *spec, const struct run_result *record);
/* The service in the state after the transition, by this record alone. */
enum episode_service episode_state_of(const struct run_spec *spec, const struct run_result *record);
struct client_span episode_requests(const struct run_result *record, enum episode_count count);
/* It is all 0 if the episode needed no search. */
struct warmup episode_warmup_of(const struct run_result *record);

/* What only the longer runs of an episode can show. */
struct episode_harm {
    struct result_violation failure; /* its check is "" if there is none */
    bool is_stuck;                   /* it did not recover, or a node did not return after it */
    bool has_lost_writes;            /* as the estimate counts them, also without a check */
};

/* The same episode for a command that repeats it. Finding automatic times takes runs. Unless
 * `harm` is NULL, further runs decide it (episodes_failure_of). An episode that counts against a
 * threshold on `data-loss` gets the check for lost writes, so that the command shows one. */
struct episode episode_find(const struct cell *cell, const struct episode_id *id,
                            struct episode_harm *harm);

#endif
