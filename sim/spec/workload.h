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
    uint32_t read; /* enum sq_step_kind, or 0, as are the next two */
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
    uint32_t steps = 0;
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

#endif
