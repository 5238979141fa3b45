/* SPDX-License-Identifier: MIT
 *
 * Checks the algebraic laws of merging on the states that a run reaches. */
#include "types.h"

#include <stdio.h>

#define THIRD_BYTES_MAX 4096 /* largest state that gets a third side */

struct law {
    const char *text;
    struct merge_bytes sides[SIDE_COUNT];
    struct merge_bytes result;
};

static bool holds(const struct merge_type *type, struct merge_buffer *scratch,
                  const struct law *law)
{
    scratch->size = 0;
    const enum merge_outcome outcome =
        type->merge(scratch, law->sides[SIDE_OLD], law->sides[SIDE_LEFT], law->sides[SIDE_RIGHT]);
    return outcome != MERGE_MALFORMED &&
           merge_bytes_equal(merge_buffer_bytes(scratch), law->result);
}

/* Creates a third side from `old`, with one more update that neither side has. In a tree, it adds a
 * new value. */
static bool add_third(const struct merge_type *type, struct merge_buffer *third,
                      struct merge_bytes old)
{
    static const uint32_t kinds[] = {SQ_STEP_ADD, SQ_STEP_APPEND, SQ_STEP_INCLUDE, SQ_STEP_WRITE};
    struct merge_update update = {
        .session = UINT64_MAX, .sequence = 1, .step.value = 1, .path = {"third-side", 10}};
    struct merge_buffer answer = {.env = third->env};
    uint32_t kind = 0;
    while (kind < 3 && (type->steps & MERGE_STEP(kinds[kind])) == 0) {
        kind++;
    }
    update.step.kind = kinds[kind];
    const bool is_done = type->apply(third, &answer, old, &update) == SQ_OK;
    merge_buffer_release(&answer);
    return is_done;
}

/* Is the result independent of which two of three sides merge first? */
static bool is_associative(const struct merge_type *type, struct sq_env *env,
                           const struct merge_bytes sides[SIDE_COUNT], struct merge_bytes merged)
{
    struct merge_buffer third = {.env = env};
    struct merge_buffer last = {.env = env};
    struct merge_buffer one = {.env = env};
    struct merge_buffer other = {.env = env};
    bool is_equal = true;
    if (add_third(type, &third, sides[SIDE_OLD])) {
        const struct merge_bytes more = merge_buffer_bytes(&third);
        (void)type->merge(&one, sides[SIDE_OLD], merged, more);
        (void)type->merge(&last, sides[SIDE_OLD], sides[SIDE_RIGHT], more);
        (void)type->merge(&other, sides[SIDE_OLD], sides[SIDE_LEFT], merge_buffer_bytes(&last));
        is_equal = merge_bytes_equal(merge_buffer_bytes(&one), merge_buffer_bytes(&other));
    }
    merge_buffer_release(&third);
    merge_buffer_release(&last);
    merge_buffer_release(&one);
    merge_buffer_release(&other);
    return is_equal;
}

enum merge_outcome merge_lawfully(const struct merge_type *type, struct merge_buffer *out,
                                  struct merge_bytes old, struct merge_bytes left,
                                  struct merge_bytes right)
{
    struct sq_env *env = out->env;
    const size_t begin = out->size;
    const enum merge_outcome outcome = type->merge(out, old, left, right);
    if (outcome == MERGE_MALFORMED) {
        return outcome;
    }
    const struct merge_bytes merged = {out->size == begin ? NULL : out->data + begin,
                                       out->size - begin};
    const struct law laws[] = {
        {"merge(old, a, b) = merge(old, b, a)", {old, right, left}, merged},
        {"merge(old, a, old) = a", {old, left, old}, left},
        {"merge(old, old, b) = b", {old, old, right}, right},
        {"merge(old, a, a) = a", {old, merged, merged}, merged},
    };
    struct merge_buffer scratch = {.env = env};
    const struct law *broken = NULL;
    for (uint32_t i = 0; i < sizeof(laws) / sizeof(laws[0]) && broken == NULL; i++) {
        broken = holds(type, &scratch, &laws[i]) ? NULL : &laws[i];
    }
    merge_buffer_release(&scratch);
    char text[128] = "";
    const struct merge_bytes sides[SIDE_COUNT] = {old, left, right};
    const bool has_third = type->is_order_free && !merge_bytes_equal(left, right) &&
                           old.size + merged.size <= THIRD_BYTES_MAX;
    const bool is_lawful =
        broken == NULL && (!has_third || is_associative(type, env, sides, merged));
    if (!is_lawful) {
        (void)snprintf(text, sizeof(text), "%s: not %s", type->name,
                       broken == NULL ? "associative" : broken->text);
    }
    env->trace->always(env, is_lawful, "merge.laws", text);
    return outcome;
}
