/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Benchmarks merges of states of different length. The time per line must not grow with the length.
 * Each side has removed 1% of the elements and appended as many; in a log it has only appended. */
#include "models/merging/merge/merge.h"
#include "sim/base/base.h"
#include "tests/bench/bench.h"

#include <stdio.h>
#include <stdlib.h>

#define REPETITIONS 5
#define LINES       1000000U /* in all, a repetition */

static void *reallocate(struct sq_env *env, void *pointer, size_t size)
{
    (void)env;
    void *block = realloc(pointer, size);
    ASSERT(block != NULL);
    return block;
}

static void *allocate(struct sq_env *env, size_t size)
{
    return reallocate(env, NULL, size + 1);
}

static void release(struct sq_env *env, void *pointer)
{
    (void)env;
    free(pointer);
}

static const struct sq_mem_ops memory = {.alloc = allocate, .realloc = reallocate, .free = release};
static struct sq_env node = {.mem = &memory};

struct sides {
    const struct merge_type *type;
    struct merge_buffer states[3];
    uint32_t lines;
};

/* Elements of a session, from one to another. */
static void add_lines(struct merge_buffer *state, uint32_t session, uint32_t from, uint32_t until)
{
    const bool has_height = strcmp(state->env->name, "rope") != 0;
    for (uint32_t i = from; i < until; i++) {
        char line[64];
        const int size =
            has_height
                ? snprintf(line, sizeof(line), "%u %u.%u %u\n", i + 1, session, i, 1000000 + i)
                : snprintf(line, sizeof(line), "%u.%u %u\n", session, i, 1000000 + i);
        merge_buffer_append(state, line, (size_t)size);
    }
}

static void merge_again(void *context, uint64_t operations)
{
    const struct sides *sides = context;
    for (uint64_t done = 0; done < operations; done += sides->lines) {
        struct merge_buffer out = {.env = &node};
        const enum merge_outcome outcome = sides->type->merge(
            &out, merge_buffer_bytes(&sides->states[0]), merge_buffer_bytes(&sides->states[1]),
            merge_buffer_bytes(&sides->states[2]));
        ASSERT(outcome == MERGE_CLEAN);
        bench_keep(out.size);
        merge_buffer_release(&out);
    }
}

static void measure(const char *type, uint32_t lines, bool has_takes)
{
    const uint32_t changed = lines / 100;
    struct sides sides = {.type = merge_type_find(type), .lines = lines};
    char name[32];
    node.name = type;
    for (uint32_t i = 0; i < 3; i++) {
        sides.states[i].env = &node;
        add_lines(&sides.states[i], 1, has_takes ? i * changed : 0, lines);
        if (i > 0) {
            add_lines(&sides.states[i], 1 + i, lines, lines + changed);
        }
    }
    snprintf(name, sizeof(name), "%s-%u", type, lines);
    bench_print(&(struct bench_row){
        .name = name,
        .what = "line",
        .ns = bench_least(REPETITIONS, LINES, &sides, merge_again),
    });
    for (uint32_t i = 0; i < 3; i++) {
        merge_buffer_release(&sides.states[i]);
    }
}

void bench_merge(const struct bench *bench)
{
    (void)bench;
    static const uint32_t lines[] = {100, 10000, 1000000};
    for (uint32_t i = 0; i < ARRAY_COUNT(lines); i++) {
        measure("queue", lines[i], true);
        measure("rope", lines[i], true);
        measure("log", lines[i], false);
    }
}
