/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Minimal nodes for testing code built on models/merging/gossip. They have memory that is freed
 * with the test and skewed clocks, and they record their last reported state. */
#ifndef SQUALL_TESTS_UNIT_GOSSIP_LAB_H
#define SQUALL_TESTS_UNIT_GOSSIP_LAB_H

#include "sim/base/arena.h"
#include "tests/unit/merge_lab.h"

static struct arena memory; /* of all processes of a history */

static inline void *take_memory(struct sq_env *, size_t size)
{
    size_t *block = arena_alloc_raw(&memory, size + 16);
    *block = size;
    return (char *)block + 16;
}

static inline void *take_more(struct sq_env *env, void *pointer, size_t size)
{
    void *block = take_memory(env, size);
    if (pointer != NULL) {
        const size_t old = *(const size_t *)(const void *)((const char *)pointer - 16);
        memcpy(block, pointer, old < size ? old : size);
    }
    return block;
}

static inline void keep_memory(struct sq_env *, void *)
{
}

static inline uint64_t draw(struct sq_env *env)
{
    return env->incarnation;
}

static sq_time now;

/* The clock skew exceeds the duration of a history. */
static inline sq_time tell_time(struct sq_env *env)
{
    return 1000 * (sq_time)(1 + env->self % 2) + now;
}

struct sight {
    uint64_t position;
    uint64_t digest;
    uint64_t heard;
};

static struct sight sight; /* the last */

static inline void see(struct sq_env *, enum sq_see what, uint64_t a, uint64_t b, uint64_t c,
                       const char *)
{
    if (what == SQ_SEE_STATE) {
        sight = (struct sight){a, b, c};
    }
}

static inline struct sq_env node_env(uint32_t self, uint32_t incarnation)
{
    static const struct sq_mem_ops mem = {
        .alloc = take_memory, .realloc = take_more, .free = keep_memory};
    static const struct sq_rand_ops rand = {.u64 = draw};
    static const struct sq_clock_ops clock = {.realtime = tell_time};
    static const struct sq_trace_ops trace = {.always = merge_lab_always, .see = see};
    return (struct sq_env){.self = self,
                           .incarnation = incarnation,
                           .mem = &mem,
                           .rand = &rand,
                           .clock = &clock,
                           .trace = &trace};
}

#endif
