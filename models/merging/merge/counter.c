/* SPDX-License-Identifier: MIT
 *
 * Counter: a signed number and the sum of the hashes of its additions, as in "17 881237". A merge
 * adds each side's increase since the common ancestor. Sums wrap at 64 bits, so the order of merges
 * does not matter even on overflow.
 *
 * Without the second number, two sides that each added 1 would have identical bytes. A tool that
 * compares files, such as git, would then treat the two additions as one. */
#include "../../plant.h"
#include "types.h"

struct counter {
    uint64_t number;
    uint64_t additions;
};

/* Returns false if the state is not a counter. An empty state is 0 without additions. */
static bool read_counter(struct merge_bytes state, struct counter *counter)
{
    const char *text = state.data;
    *counter = (struct counter){0};
    if (state.size == 0) {
        return true;
    }
    const char *space = memchr(text, ' ', state.size);
    const bool is_negative = text[0] == '-';
    if (space == NULL || text[state.size - 1] != '\n') {
        return false;
    }
    const char *digits = text + is_negative;
    const char *rest = space + 1;
    uint64_t size;
    if (!merge_scan((struct merge_bytes){digits, (size_t)(space - digits)}, &size) ||
        !merge_scan((struct merge_bytes){rest, (size_t)(text + state.size - 1 - rest)},
                    &counter->additions) ||
        size > (uint64_t)INT64_MAX + is_negative || (is_negative && size == 0)) {
        return false;
    }
    counter->number = is_negative ? -size : size;
    return true;
}

static void write_counter(struct merge_buffer *out, const struct counter *counter)
{
    const bool is_negative = (int64_t)counter->number < 0;
    merge_buffer_append(out, "-", is_negative);
    merge_buffer_append_number(out, is_negative ? -counter->number : counter->number);
    merge_buffer_append(out, " ", 1);
    merge_buffer_append_number(out, counter->additions);
    merge_buffer_append(out, "\n", 1);
}

static enum merge_outcome merge(struct merge_buffer *out, struct merge_bytes old,
                                struct merge_bytes left, struct merge_bytes right)
{
    const struct merge_bytes states[SIDE_COUNT] = {old, left, right};
    const size_t begin = out->size;
    struct counter counters[SIDE_COUNT];
    for (uint32_t side = 0; side < SIDE_COUNT; side++) {
        if (!read_counter(states[side], &counters[side])) {
            return MERGE_MALFORMED;
        }
    }
    const struct counter *all = counters;
    if (merge_is_settled(out, states)) {
        return MERGE_SAME;
    }
    const bool is_one =
        PLANTED(out->env, EQUAL_SUMS_ARE_ONE) && all[SIDE_LEFT].number == all[SIDE_RIGHT].number;
    const struct counter merged = {
        .number = all[SIDE_LEFT].number + all[SIDE_RIGHT].number -
                  all[is_one ? SIDE_LEFT : SIDE_OLD].number,
        .additions = all[SIDE_LEFT].additions + all[SIDE_RIGHT].additions - all[SIDE_OLD].additions,
    };
    write_counter(out, &merged);
    return merge_judge(out, begin, states);
}

static enum sq_status apply(struct merge_buffer *out, struct merge_buffer *answer,
                            struct merge_bytes state, const struct merge_update *update)
{
    const struct sq_step *step = &update->step;
    const struct element name = {
        .session = update->session, .sequence = update->sequence, .place = update->place};
    struct counter counter;
    if (!read_counter(state, &counter)) {
        return SQ_E_MALFORMED;
    }
    if (step->kind == SQ_STEP_READ) {
        if (state.size > 0) {
            merge_buffer_append_word(answer, counter.number);
        }
        return SQ_OK;
    }
    if (step->kind != SQ_STEP_ADD) {
        return SQ_E_NOT_SUPPORTED;
    }
    counter.number += step->value;
    counter.additions += element_hash(&name);
    if (step->other == 1 && (int64_t)counter.number < 0) {
        return SQ_E_PRECONDITION;
    }
    write_counter(out, &counter);
    return SQ_OK;
}

const struct merge_type merge_counter = {
    .name = "counter",
    .description = "the sum of all increments",
    .steps = MERGE_STEP(SQ_STEP_READ) | MERGE_STEP(SQ_STEP_ADD),
    .is_order_free = true,
    .merge = merge,
    .apply = apply,
};
