/* SPDX-License-Identifier: MIT
 *
 * Register, set, log and queue: lists of lines with an intrinsic order. A merge keeps the lines
 * that both sides have and those that either side added, so its result does not depend on the order
 * of merges. A line that one side removed or overwrote is dropped.
 *
 * Queues and ropes merge as in Farinier, Gazagnaire and Madhavapeddy, "Mergeable persistent data
 * structures" (JFLA 2015): an element that both sides took is removed once, and the appends of both
 * sides are kept. The paper counts the taken elements and searches for the common part. Here
 * elements have names, so the rule also holds after a criss-cross merge, where neither side is a
 * prefix of the other. */
#include "../../plant.h"
#include "types.h"

/* An update that was sent to both sides can give a name two lines. The lesser line is chosen. */
static bool is_chosen(const struct trio *trio, enum element_order order, enum side side,
                      const struct element *element)
{
    const enum side opposite = side == SIDE_LEFT ? SIDE_RIGHT : SIDE_LEFT;
    const uint32_t index = trio_find(trio, element)->index[opposite];
    if (index == ELEMENT_NOWHERE) {
        return true;
    }
    const struct element *other = &trio->sides[opposite].items[index];
    int result = elements_compare(order, element, other);
    result = result != 0 ? result : elements_compare(ELEMENTS_BY_TEXT, element, other);
    return result < 0 || (result == 0 && side == SIDE_LEFT);
}

/* Returns the next element from *index on that belongs to the result, or NULL. */
static const struct element *next_kept(const struct trio *trio, enum element_order order,
                                       enum side side, uint32_t *index)
{
    const struct elements *elements = &trio->sides[side];
    for (; *index < elements->count; (*index)++) {
        const struct element *element = &elements->items[*index];
        if ((trio_keeps(trio, element) || PLANTED(trio->env, TAKEN_COMES_BACK)) &&
            is_chosen(trio, order, side, element)) {
            return element;
        }
    }
    return NULL;
}

/* Appends both lists as one. */
static void join(struct merge_buffer *out, const struct trio *trio, enum element_order order)
{
    uint32_t index[SIDE_COUNT] = {0};
    const struct element *last = NULL;
    for (;;) {
        const struct element *left = next_kept(trio, order, SIDE_LEFT, &index[SIDE_LEFT]);
        const struct element *right = next_kept(trio, order, SIDE_RIGHT, &index[SIDE_RIGHT]);
        if (left == NULL && right == NULL) {
            return;
        }
        const bool is_left =
            right == NULL || (left != NULL && elements_compare(order, left, right) < 0);
        const struct element *element = is_left ? left : right;
        index[is_left ? SIDE_LEFT : SIDE_RIGHT]++;
        if (last != NULL &&
            ((PLANTED(trio->env, ONE_ENTRY_A_HEIGHT) && element->height != 0 &&
              last->height == element->height) ||
             (PLANTED(trio->env, ONE_NAME_FOR_EACH) && element_has_text(element, last->text)))) {
            continue;
        }
        merge_buffer_append(out, element->line.data, element->line.size);
        last = element;
    }
}

static enum merge_outcome merge_list(struct merge_buffer *out, const struct merge_bytes *states,
                                     enum element_order order)
{
    const size_t begin = out->size;
    struct trio trio;
    if (merge_is_settled(out, states)) {
        return MERGE_SAME;
    }
    if (!trio_open(&trio, out, states, order)) {
        return MERGE_MALFORMED;
    }
    join(out, &trio, order);
    trio_release(&trio);
    return merge_judge(out, begin, states);
}

static enum merge_outcome merge_members(struct merge_buffer *out, struct merge_bytes old,
                                        struct merge_bytes left, struct merge_bytes right)
{
    const struct merge_bytes states[SIDE_COUNT] = {old, left, right};
    return merge_list(out, states, ELEMENTS_BY_TEXT);
}

static enum merge_outcome merge_entries(struct merge_buffer *out, struct merge_bytes old,
                                        struct merge_bytes left, struct merge_bytes right)
{
    const struct merge_bytes states[SIDE_COUNT] = {old, left, right};
    return merge_list(out, states, ELEMENTS_BY_HEIGHT);
}

/* Each write replaces the writes that it saw, so only concurrent writes remain. */
static enum merge_outcome merge_writes(struct merge_buffer *out, struct merge_bytes old,
                                       struct merge_bytes left, struct merge_bytes right)
{
    const size_t begin = out->size;
    const enum merge_outcome outcome = merge_entries(out, old, left, right);
    if (outcome != MERGE_CLEAN) {
        return outcome;
    }
    struct merge_bytes rest = {out->data + begin, out->size - begin};
    struct merge_bytes first = {0};
    struct merge_bytes text;
    bool is_conflict = false;
    (void)merge_next_text(&rest, &first);
    while (merge_next_text(&rest, &text)) {
        is_conflict = is_conflict || !merge_bytes_equal(text, first);
    }
    out->conflicts += is_conflict;
    if (is_conflict && PLANTED(out->env, RIVALS_DROPPED)) {
        out->size = begin;
    }
    return is_conflict ? MERGE_CONFLICT : MERGE_CLEAN;
}

static enum sq_status apply_to_register(struct merge_buffer *out, struct merge_buffer *answer,
                                        struct merge_bytes state, const struct merge_update *update)
{
    return elements_apply(out, answer, state, update, &merge_register);
}

static enum sq_status apply_to_set(struct merge_buffer *out, struct merge_buffer *answer,
                                   struct merge_bytes state, const struct merge_update *update)
{
    return elements_apply(out, answer, state, update, &merge_set);
}

static enum sq_status apply_to_log(struct merge_buffer *out, struct merge_buffer *answer,
                                   struct merge_bytes state, const struct merge_update *update)
{
    return elements_apply(out, answer, state, update, &merge_log);
}

static enum sq_status apply_to_queue(struct merge_buffer *out, struct merge_buffer *answer,
                                     struct merge_bytes state, const struct merge_update *update)
{
    return elements_apply(out, answer, state, update, &merge_queue);
}

const struct merge_type merge_register = {
    .name = "register",
    .description =
        "the write that had seen more writes wins; concurrent writes are kept until the next write",
    .steps = MERGE_STEP(SQ_STEP_READ) | MERGE_STEP(SQ_STEP_WRITE) | MERGE_STEP(SQ_STEP_COMPARE),
    .is_order_free = true,
    .merge = merge_writes,
    .apply = apply_to_register,
};

const struct merge_type merge_set = {
    .name = "set",
    .description =
        "all added elements, except those removed by a client that had seen the addition",
    .steps = MERGE_STEP(SQ_STEP_INCLUDE) | MERGE_STEP(SQ_STEP_TAKE) | MERGE_STEP(SQ_STEP_LIST),
    .is_order_free = true,
    .merge = merge_members,
    .apply = apply_to_set,
};

const struct merge_type merge_log = {
    .name = "log",
    .description = "all entries, each after the entries that its writer had seen",
    .steps = MERGE_STEP(SQ_STEP_APPEND) | MERGE_STEP(SQ_STEP_LIST),
    .is_order_free = true,
    .merge = merge_entries,
    .apply = apply_to_log,
};

const struct merge_type merge_queue = {
    .name = "queue",
    .description = "like a log, without the elements that either side dequeued",
    .steps = MERGE_STEP(SQ_STEP_APPEND) | MERGE_STEP(SQ_STEP_TAKE) | MERGE_STEP(SQ_STEP_LIST),
    .is_order_free = true,
    .merge = merge_entries,
    .apply = apply_to_queue,
};
