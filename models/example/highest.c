/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Example of a custom merge type for `model: branch`: a value that only grows, such as a high score
 * or the latest version number. Its merges never conflict, unlike those of a register.
 * docs/guides/plugins.md explains how to build it. highest.yaml compares it with a register. */
#include "../merging/merge/merge.h"
#include "../models.h"

#include <stdlib.h>

/* A state is a number and a line feed, which ends the parsing. An empty state is 0. */
static uint64_t number_of(struct merge_bytes state)
{
    return state.size == 0 ? 0 : strtoull(state.data, NULL, 10);
}

static void write_number(struct merge_buffer *out, uint64_t number)
{
    if (number > 0) {
        merge_buffer_append_number(out, number);
        merge_buffer_append(out, "\n", 1);
    }
}

/* The common ancestor is irrelevant, because neither side is below it. */
static enum merge_outcome merge(struct merge_buffer *out, struct merge_bytes old,
                                struct merge_bytes left, struct merge_bytes right)
{
    const uint64_t one = number_of(left);
    const uint64_t other = number_of(right);
    (void)old;
    write_number(out, one > other ? one : other);
    return MERGE_SAME;
}

static enum sq_status apply(struct merge_buffer *out, struct merge_buffer *answer,
                            struct merge_bytes state, const struct merge_update *update)
{
    const uint64_t now = number_of(state);
    if (update->step.kind == SQ_STEP_WRITE) {
        write_number(out, update->step.value > now ? update->step.value : now);
    } else if (update->step.kind != SQ_STEP_READ) {
        return SQ_E_NOT_SUPPORTED;
    } else if (now > 0) {
        merge_buffer_append_word(answer, now);
    }
    return SQ_OK;
}

static const struct merge_type highest = {
    .name = "highest",
    .description = "the highest value written by any client",
    .steps = 1U << SQ_STEP_READ | 1U << SQ_STEP_WRITE,
    .is_order_free = true,
    .merge = merge,
    .apply = apply,
};

const struct merge_type *const merge_types_more[] = {&highest, NULL};

__attribute__((visibility("default"))) const struct sq_model *squall_plugin_v1(void);

const struct sq_model *squall_plugin_v1(void)
{
    return &model_branch;
}
