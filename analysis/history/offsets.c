/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * An offset that no operation observed is either unused or holds a record whose send has an unknown
 * outcome. A checker may leave such a send out, so removing these offsets changes no other fact. */
#include "analysis/history/offsets.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"

#define ITEMS_MAX (UINT32_C(1) << 30)

struct observation {
    uint32_t key;
    int64_t offset;
};

static int compare_observations(const void *left, const void *right)
{
    const struct observation *a = left;
    const struct observation *b = right;
    if (a->key != b->key) {
        return a->key < b->key ? -1 : 1;
    }
    return a->offset < b->offset ? -1 : a->offset > b->offset;
}

static uint32_t result_count(const struct op_history_step *step)
{
    return step->count == OP_HISTORY_UNKNOWN ? 0 : step->count;
}

/* `placed` receives a hash of each record that has an offset. */
static void collect(const struct op_history *op_history, struct vec *observations,
                    struct map *placed)
{
    for (uint32_t i = 0; i < op_history->steps.count; i++) {
        const struct op_history_step *step = vec_at(&op_history->steps, i);
        const bool is_send = step->kind == SQ_STEP_APPEND;
        for (uint32_t j = 0; j < result_count(step); j++) {
            const int64_t result = op_history_results(op_history, step)[j];
            const struct observation seen = {step->key, is_send ? result : step->value + j};
            const uint64_t record = hash_mix((uint64_t)(is_send ? step->value : result), step->key);
            const uint64_t *known = map_find(placed, record);
            if (known == NULL || *known != (uint64_t)seen.offset) {
                map_put(placed, record, (uint64_t)seen.offset);
                vec_append(observations, &seen);
            }
        }
    }
    vec_sort(observations, compare_observations);
}

/* The keys that have an acknowledged record without an offset. */
static void find_unplaced(const struct op_history *op_history, const struct map *placed,
                          struct map *keys)
{
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        const struct op_history_operation *operation = op_history_at(op_history, i);
        for (uint32_t j = 0; operation->outcome == SQ_OUTCOME_OK && j < operation->step_count;
             j++) {
            const struct op_history_step *step = op_history_step_at(op_history, operation, j);
            if (step->kind == SQ_STEP_APPEND &&
                map_find(placed, hash_mix((uint64_t)step->value, step->key)) == NULL) {
                map_put(keys, step->key, 1);
            }
        }
    }
}

static void build_table(struct op_history *op_history)
{
    struct vec observations;
    struct map placed;
    struct map kept_keys;
    vec_init(&observations, sizeof(struct observation), ITEMS_MAX);
    map_init(&placed);
    map_init(&kept_keys);
    collect(op_history, &observations, &placed);
    find_unplaced(op_history, &placed, &kept_keys);
    const struct observation *sorted = observations.items;
    uint32_t at = 0;
    for (uint32_t key = 0; key <= op_history->keys.count; key++) {
        vec_append(&op_history->offset_starts, &op_history->offsets.count);
        const bool is_kept = map_find(&kept_keys, key) != NULL;
        for (; at < observations.count && sorted[at].key == key; at++) {
            if (!is_kept && (at == 0 || compare_observations(&sorted[at - 1], &sorted[at]) != 0)) {
                vec_append(&op_history->offsets, &sorted[at].offset);
            }
        }
    }
    vec_release(&observations);
    map_release(&placed);
    map_release(&kept_keys);
}

/* The number of observed offsets of the step's key that are below `offset`. */
static int64_t rank_of(const struct op_history *op_history, const struct op_history_step *step,
                       int64_t offset)
{
    const uint32_t first = *(uint32_t *)vec_at(&op_history->offset_starts, step->key);
    uint32_t low = first;
    uint32_t high = *(uint32_t *)vec_at(&op_history->offset_starts, step->key + 1);
    if (low == high) {
        return offset;
    }
    while (low < high) {
        const uint32_t middle = low + (high - low) / 2;
        if (*(int64_t *)vec_at(&op_history->offsets, middle) < offset) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low - first;
}

/* The reader splits a poll at each gap. Returns true if `step` continues `last` and became a part
 * of it. Otherwise `last` is widened to what the poll implies, which no log explains: it covers the
 * positions that it skipped, or has the records that went backwards at a second position. */
static bool join_polls(struct op_history_step *last, const struct op_history_step *step)
{
    if (last->kind != SQ_STEP_LIST || step->kind != SQ_STEP_LIST || last->key != step->key ||
        last->count == OP_HISTORY_UNKNOWN || result_count(step) == 0) {
        return false;
    }
    const bool is_full = last->other > 0 && last->other == last->count;
    if (step->value > last->value + last->count) {
        last->other = is_full ? step->value - last->value : last->other;
        return false;
    }
    ASSERT(last->first + last->count == step->first);
    const bool is_next = step->value == last->value + last->count;
    last->count += step->count;
    last->other = is_full ? last->count : last->other;
    return is_next;
}

void offsets_renumber(struct op_history *op_history)
{
    ASSERT(op_history->offset_starts.count == 0);
    build_table(op_history);
    struct op_history_step *steps = op_history->steps.items;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        struct op_history_operation *operation = op_history_at(op_history, i);
        const uint32_t first = kept;
        for (uint32_t j = 0; j < operation->step_count; j++) {
            struct op_history_step step = steps[operation->first_step + j];
            if (step.kind == SQ_STEP_LIST) {
                step.value = rank_of(op_history, &step, step.value);
            } else if (result_count(&step) > 0) {
                int64_t *offset = vec_at(&op_history->values, step.first);
                *offset = rank_of(op_history, &step, *offset);
            }
            if (kept == first || !join_polls(&steps[kept - 1], &step)) {
                steps[kept++] = step;
            }
        }
        operation->first_step = first;
        operation->step_count = kept - first;
    }
    op_history->steps.count = kept;
}
