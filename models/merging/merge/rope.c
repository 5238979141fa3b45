/* SPDX-License-Identifier: MIT
 *
 * Rope: lines in the order in which users inserted them. The lines common to both sides are
 * anchors. A line that only one side has stays after the anchor that it was inserted after. If both
 * sides inserted at one position, the older session's line comes first. This keeps consecutive
 * insertions together and makes the order of merges mostly irrelevant.
 *
 * The order can still matter if a line in between was removed: two merges of the same three
 * branches may then order some lines differently. Merging those takes one side's order and reports
 * a conflict. A fully convergent order needs a position in each line, as in Weiss, Urso and Molli's
 * Logoot (ICDCS 2009), which would make the text unreadable. */
#include "../../plant.h"
#include "types.h"

/* Do both sides have their shared lines in the same order? If not, *frame is the side whose order
 * is used. */
static bool is_agreed(const struct trio *trio, enum side *frame)
{
    const struct elements *left = &trio->sides[SIDE_LEFT];
    const struct elements *right = &trio->sides[SIDE_RIGHT];
    uint32_t at = 0;
    *frame = SIDE_LEFT;
    for (uint32_t i = 0; i < left->count; i++) {
        if (!trio_shares(trio, &left->items[i])) {
            continue;
        }
        while (!trio_shares(trio, &right->items[at])) {
            at++;
        }
        const int order = element_compare_names(&left->items[i], &right->items[at]);
        if (order != 0) {
            *frame = order < 0 ? SIDE_LEFT : SIDE_RIGHT;
            return false;
        }
        at++;
    }
    return true;
}

/* Returns the next line from *index on that only this side has and that belongs to the result.
 * Returns NULL at the next shared line. */
static const struct element *next_own(const struct trio *trio, enum side side, uint32_t *index)
{
    const struct elements *elements = &trio->sides[side];
    for (; *index < elements->count; (*index)++) {
        const struct element *element = &elements->items[*index];
        if (trio_shares(trio, element)) {
            return NULL;
        }
        if (trio_keeps(trio, element)) {
            return element;
        }
    }
    return NULL;
}

/* Merges the lines that either side has after a shared line. */
static void join_gap(struct merge_buffer *out, const struct trio *trio, uint32_t left_index,
                     uint32_t right_index)
{
    for (;;) {
        const struct element *left = next_own(trio, SIDE_LEFT, &left_index);
        const struct element *right = next_own(trio, SIDE_RIGHT, &right_index);
        if (left == NULL && right == NULL) {
            return;
        }
        const bool is_left =
            right == NULL || (left != NULL && element_compare_names(left, right) < 0);
        const struct element *element = is_left ? left : right;
        merge_buffer_append(out, element->line.data, element->line.size);
        left_index += is_left;
        right_index += !is_left;
        if (PLANTED(trio->env, ONE_INSERTION_A_PLACE) && left != NULL && right != NULL) {
            return;
        }
    }
}

static enum merge_outcome merge(struct merge_buffer *out, struct merge_bytes old,
                                struct merge_bytes left, struct merge_bytes right)
{
    const struct merge_bytes states[SIDE_COUNT] = {old, left, right};
    const size_t begin = out->size;
    enum side frame;
    struct trio trio;
    if (merge_is_settled(out, states)) {
        return MERGE_SAME;
    }
    if (!trio_open(&trio, out, states, ELEMENTS_AS_PLACED)) {
        return MERGE_MALFORMED;
    }
    const bool is_conflict = !is_agreed(&trio, &frame);
    const struct elements *elements = &trio.sides[frame];
    join_gap(out, &trio, 0, 0);
    for (uint32_t i = 0; i < elements->count; i++) {
        const struct element *element = &elements->items[i];
        if (trio_shares(&trio, element)) {
            const struct trio_slot *slot = trio_find(&trio, element);
            merge_buffer_append(out, element->line.data, element->line.size);
            join_gap(out, &trio, slot->index[SIDE_LEFT] + 1, slot->index[SIDE_RIGHT] + 1);
        }
    }
    trio_release(&trio);
    out->conflicts += is_conflict;
    return is_conflict ? MERGE_CONFLICT : merge_judge(out, begin, states);
}

static enum sq_status apply(struct merge_buffer *out, struct merge_buffer *answer,
                            struct merge_bytes state, const struct merge_update *update)
{
    return elements_apply(out, answer, state, update, &merge_rope);
}

const struct merge_type merge_rope = {
    .name = "rope",
    .description =
        "lines of text that keep their positions, without the lines that either side removed",
    .steps = MERGE_STEP(SQ_STEP_APPEND) | MERGE_STEP(SQ_STEP_TAKE) | MERGE_STEP(SQ_STEP_LIST),
    .is_order_free = false,
    .merge = merge,
    .apply = apply,
};
