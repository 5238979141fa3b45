/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Kinds of workloads, as rows of workload.def. */
#ifndef SQUALL_SPEC_WORKLOAD_H
#define SQUALL_SPEC_WORKLOAD_H

#include "squall.h"

enum spec_workload {
#define WORKLOAD(type, ...) SPEC_WORKLOAD_##type,
#include "sim/spec/workload.def"
    SPEC_WORKLOAD_COUNT
};

struct spec_workload_row {
    const char *word;
    uint32_t read; /* enum sq_step_kind or 0; likewise the next two */
    uint32_t update;
    uint32_t other;
    uint32_t keys;
    uint32_t writes;
};

static inline const struct spec_workload_row *spec_workload_row(enum spec_workload type)
{
    static const struct spec_workload_row rows[] = {
#define WORKLOAD(type, word, read, update, other, keys, writes, check, description)                \
    {word, read, update, other, keys, writes},
#include "sim/spec/workload.def"
    };
    return &rows[type];
}

#define SPEC_WORKLOAD_PARTS 4 /* of the type mixed */

/* The row that applies to a key: that of the type or, for `mixed`, of the part that has the key. */
static inline const struct spec_workload_row *spec_workload_row_of(enum spec_workload type,
                                                                   uint64_t key)
{
    static const enum spec_workload parts[SPEC_WORKLOAD_PARTS] = {
        SPEC_WORKLOAD_COMPARE_AND_SET, SPEC_WORKLOAD_COUNTER, SPEC_WORKLOAD_MEMBERS,
        SPEC_WORKLOAD_QUEUE};
    return spec_workload_row(type == SPEC_WORKLOAD_MIXED ? parts[key % SPEC_WORKLOAD_PARTS] : type);
}

/* The step kinds that the workload uses, as bits 1 << SQ_STEP_...; 0: only reads and updates. */
static inline uint32_t spec_workload_steps(enum spec_workload type)
{
    uint32_t steps = type == SPEC_WORKLOAD_WATCH  ? SQ_REVISION_STEPS
                     : type == SPEC_WORKLOAD_LOCK ? SQ_LEASE_STEPS
                                                  : 0;
    for (uint64_t key = 0; key < SPEC_WORKLOAD_PARTS; key++) {
        const struct spec_workload_row *row = spec_workload_row_of(type, key);
        steps |= UINT32_C(1) << row->read | UINT32_C(1) << row->update | UINT32_C(1) << row->other;
    }
    return steps & ~UINT32_C(1);
}

/* True if operations have several steps, between `minSteps` and `maxSteps`. */
static inline bool spec_workload_is_transaction(enum spec_workload type)
{
    return type == SPEC_WORKLOAD_LIST_APPEND || type == SPEC_WORKLOAD_RW_REGISTER;
}

/* True for the workloads whose operations depend on earlier responses. */
static inline bool spec_workload_is_coordination(enum spec_workload type)
{
    return type == SPEC_WORKLOAD_WATCH || type == SPEC_WORKLOAD_LOCK;
}

/* True for the steps of these workloads. */
static inline bool spec_step_is_coordination(uint32_t kind)
{
    return kind < 32 && ((SQ_REVISION_STEPS | SQ_LEASE_STEPS) >> kind & 1) != 0;
}

/* True for the steps that leave something to be read. */
static inline bool spec_step_is_storing(uint32_t kind)
{
    const uint32_t steps = 1U << SQ_STEP_WRITE | 1U << SQ_STEP_COMPARE | 1U << SQ_STEP_ADD |
                           1U << SQ_STEP_APPEND | 1U << SQ_STEP_INCLUDE | 1U << SQ_STEP_PUT;
    return kind < 32 && (steps >> kind & 1) != 0;
}

/* Every kind of step, as in SQ_STEP_MAP. */
#define SPEC_STEP_MAP(X) SQ_STEP_MAP(X) SQ_REVISION_STEP_MAP(X) SQ_LEASE_STEP_MAP(X)

/* Settings of the workload `watch`. Proportions are out of 2^32. */
struct spec_watch {
    uint64_t poll_proportion;      /* of all operations: those of watchers */
    uint64_t compact_proportion;   /* of all operations */
    uint64_t at_delete_proportion; /* of compactions: at the revision of the latest delete */
    uint64_t delete_proportion;    /* of changes */
    uint64_t past_read_proportion; /* of reads */
    uint64_t guarded_proportion;   /* of updates: they also read at a past revision */
    uint64_t all_keys_proportion;  /* of watches, as are the next two */
    uint64_t past_proportion;
    uint64_t future_proportion;
    uint64_t progress_proportion; /* of watch and poll operations */
    int64_t duration_ns;          /* of a watch, with its resumptions */
    uint32_t distance_max;        /* of a past or future revision from the latest */
    uint32_t watcher_count;
    uint32_t node; /* of the watches: index in the group + 1; 0: a random one each time */
};

/* Settings of the workload `lock`. */
struct spec_lock {
    int64_t ttl_ns;
    int64_t hold_ns;
    uint64_t pause_proportion; /* of holders, out of 2^32: they pause until the lease has expired */
    uint32_t contender_count;
    bool is_fenced;
};

#endif
