/* SPDX-License-Identifier: MIT
 *
 * The built-in merge types and their shared helpers. */
#ifndef SQUALL_MODELS_MERGE_TYPES_H
#define SQUALL_MODELS_MERGE_TYPES_H

#include "elements.h"

extern const struct merge_type merge_counter;
extern const struct merge_type merge_register;
extern const struct merge_type merge_set;
extern const struct merge_type merge_log;
extern const struct merge_type merge_queue;
extern const struct merge_type merge_rope;
extern const struct merge_type merge_tree;

#define MERGE_STEP(kind) (1U << (uint32_t)(kind))

static inline bool merge_bytes_equal(struct merge_bytes left, struct merge_bytes right)
{
    return left.size == right.size && (left.data == NULL || right.data == NULL ||
                                       memcmp(left.data, right.data, left.size) == 0);
}

/* Trivial merge, valid for every type: if only one side changed, or both are equal, appends that
 * side and returns true. */
static inline bool merge_is_settled(struct merge_buffer *out, const struct merge_bytes *states)
{
    const bool is_left = merge_bytes_equal(states[SIDE_RIGHT], states[SIDE_OLD]) ||
                         merge_bytes_equal(states[SIDE_RIGHT], states[SIDE_LEFT]);
    const struct merge_bytes result = states[is_left ? SIDE_LEFT : SIDE_RIGHT];
    if (!is_left && !merge_bytes_equal(states[SIDE_LEFT], states[SIDE_OLD])) {
        return false;
    }
    merge_buffer_append(out, result.data, result.size);
    return true;
}

/* Classifies a conflict-free merge whose result starts at `begin` in `out`. */
static inline enum merge_outcome merge_judge(const struct merge_buffer *out, size_t begin,
                                             const struct merge_bytes *states)
{
    const struct merge_bytes result = {out->size == begin ? NULL : out->data + begin,
                                       out->size - begin};
    return merge_bytes_equal(result, states[SIDE_LEFT]) ||
                   merge_bytes_equal(result, states[SIDE_RIGHT])
               ? MERGE_SAME
               : MERGE_CLEAN;
}

/* A 64-bit number in decimal, as written in states. */
struct merge_digits {
    char data[20];
    uint32_t begin;
};

struct merge_bytes merge_print(struct merge_digits *digits, uint64_t number);
/* Parses such a number. False: the text is not one. */
bool merge_scan(struct merge_bytes text, uint64_t *number);

/* The text that the update writes. */
static inline struct merge_bytes merge_written(struct merge_digits *digits,
                                               const struct merge_update *update)
{
    return update->text.data != NULL ? update->text : merge_print(digits, update->step.value);
}

#endif
