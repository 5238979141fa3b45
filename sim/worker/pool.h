/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Pool: forked workers that run (cell, seed) orders, so that a crash or a hang of the code under
 * test is a finding with its seed and not the end of the campaign. */
#ifndef SQUALL_CLI_POOL_H
#define SQUALL_CLI_POOL_H

#include "analysis/doubt/speed_question.h"
#include "analysis/fleet/episode.h"
#include "analysis/run/judge.h"
#include "sim/input/plan.h"
#include "sim/worker/cpu_account.h"

/* Worker processes at most. */
#define JOBS_MAX 256

enum order_part { ORDER_WHOLE, ORDER_WITHOUT_EPISODES, ORDER_EPISODE };

struct order {
    uint64_t number; /* from 0, in the order in which they were given; the pool counts */
    uint64_t seed;
    uint64_t seed_index; /* in the plan */
    uint32_t cell;
    uint16_t is_recheck;     /* run it twice and compare the digests */
    uint16_t keep_windows;   /* keep its time series whatever the verdict */
    uint32_t is_repeated;    /* the machine has failed it once; the pool knows */
    uint16_t is_told;        /* say what led to its first violation (result->moments) */
    uint16_t may_tell;       /* likewise, for a few orders, whose repetition also confirms them */
    uint16_t told_threshold; /* else to the crossing of this threshold: its index + 1; 0: none */
    uint16_t repetition;     /* of a told run (run/repetition.h) */
    uint64_t told_check;     /* the hash of a violated check, which replaces the first; 0: none */
    uint64_t recording_size; /* the bytes that follow the order; the pool knows */
    enum order_part part;
    struct episode_id episode; /* of ORDER_EPISODE, whose result is its record */
};

struct delivery {
    struct order order;
    const struct run_result *result; /* good during the call only */
    uint64_t digest_again; /* with order.is_recheck and a result that is no VERDICT_ERROR */
    struct cpu_account account;
};

struct episode_cache;
struct pool;
struct pool_options;

/* Replaces `bytes` with the recording of CPU time for an order that measures it. False ends the
 * pool. */
typedef bool pool_recording_fn(const struct pool_options *pool, const struct order *order,
                               struct vec *bytes, struct err *err);

struct pool_options {
    const struct plan *plan;
    const char *const *sets;
    uint32_t set_count;
    uint32_t jobs;
    enum judge_windows windows;
    bool is_in_order;       /* deliver in the order of the orders, whatever takes long */
    bool spares_diagnosis;  /* a run that has failed a check gets none */
    bool trusts_forks;      /* no unforked run confirms the failure of a forked run */
    bool delivers_failures; /* an order that fails twice is a VERDICT_ERROR, and the pool goes on */
    bool confirms_speed;    /* see speed_variants.h */
    enum point_figure point_figure; /* POINT_NONE: the cells are not those of an experiment */
    struct episode_cache **episode_caches; /* by cell; it and its items may be NULL */
    uint32_t ahead;                        /* orders at a worker, at most; 1 .. 8; 0: 8 */
    /* False: no more orders for now. It is asked again after each delivery; the pool ends when all
     * are delivered. */
    bool (*next)(void *context, struct order *order);
    /* If it is NULL or gives none, an order follows the recording of the pool's process. */
    pool_recording_fn *find_recording;
    void (*on_delivery)(void *context, const struct delivery *delivery);
    void (*on_idle)(void *context); /* called at least ten times a second; may be NULL */
    bool (*is_cancelled)(void *context);
    void *context;
};

/* Runs until `next` is exhausted and all is delivered, or is_cancelled: then what is under way is
 * stopped and not delivered. False: the machine refuses workers, or has failed one order twice. */
bool pool_run(const struct pool_options *options, struct err *err);

#endif
