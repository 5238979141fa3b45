/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/history/islands.h"

#include "analysis/history/weak_consistency.h"
#include "sim/base/arena.h"
#include "sim/base/hash.h"

#define OPERATIONS_MAX (UINT32_C(1) << 28)

struct building {
    const struct op_history *all;
    const struct island *island;
    struct op_history own;
    struct vec places;     /* uint32_t: of an own operation in all */
    struct map written;    /* hash of a key and a value -> 1: written here; 0: only elsewhere */
    const uint32_t *kinds; /* by key, bits 1 << enum sq_step_kind */
};

static bool is_write(const struct op_history_step *step)
{
    const uint32_t writes = 1U << SQ_STEP_WRITE | 1U << SQ_STEP_APPEND | 1U << SQ_STEP_INCLUDE;
    return (writes >> step->kind & 1) != 0;
}

static bool is_known_key(const struct building *building, uint32_t key)
{
    const uint32_t registers = 1U << SQ_STEP_READ | 1U << SQ_STEP_WRITE;
    const uint32_t lists = 1U << SQ_STEP_LIST | 1U << SQ_STEP_APPEND | 1U << SQ_STEP_INCLUDE;
    const uint32_t kinds = building->kinds[key];
    return (kinds & ~registers) == 0 || (kinds & ~lists) == 0;
}

/* Did a node of the island answer it, before the end? */
static bool is_own(const struct building *building, const struct op_history_operation *operation)
{
    return operation->outcome == SQ_OUTCOME_OK && operation->answered_by < NODE_SET_MAX &&
           node_set_has(&building->island->nodes, operation->answered_by) &&
           operation->completed <= building->island->until;
}

static uint64_t name_of(uint32_t key, int64_t value)
{
    return hash_mix((uint64_t)value, key);
}

static void find_written(struct building *building)
{
    for (uint32_t i = 0; i < building->all->operations.count; i++) {
        const struct op_history_operation *operation = op_history_at(building->all, i);
        for (uint32_t k = 0; k < operation->step_count; k++) {
            const struct op_history_step *step = op_history_step_at(building->all, operation, k);
            const uint64_t name = name_of(step->key, step->value);
            const bool is_here = is_own(building, operation);
            if (is_write(step) && (is_here || map_find(&building->written, name) == NULL)) {
                map_put(&building->written, name, is_here);
            }
        }
    }
}

/* Keeps the results of a read that were written here, and those that were written nowhere, which
 * are violations. False: the read saw a value from another island. */
static bool take_results(struct building *building, const struct op_history_step *step,
                         struct op_history_step *own)
{
    const int64_t *values = op_history_results(building->all, step);
    own->first = building->own.values.count;
    own->count = 0;
    for (uint32_t i = 0; i < step->count; i++) {
        const uint64_t *is_here = map_find(&building->written, name_of(step->key, values[i]));
        if (is_here == NULL || *is_here != 0) {
            vec_append(&building->own.values, &values[i]);
            own->count++;
        }
    }
    /* An empty poll would claim that the log ends there. */
    const bool is_whole_list = step->kind == SQ_STEP_LIST && step->value <= 0 && step->other <= 0;
    return is_whole_list || own->count == step->count ||
           (step->kind == SQ_STEP_LIST && own->count > 0);
}

static void take_step(struct building *building, const struct op_history_operation *operation,
                      const struct op_history_step *step)
{
    const int64_t key = *(const int64_t *)vec_at(&building->all->keys, step->key);
    const bool is_now = operation->invoked >= building->island->from;
    if (!is_known_key(building, step->key) ||
        (!is_write(step) && (!is_now || step->count == OP_HISTORY_UNKNOWN))) {
        return;
    }
    struct op_history_step *own =
        op_history_add_step(&building->own, step->kind, key, step->value, step->other);
    if (step->kind == SQ_STEP_APPEND && step->count == 1) { /* its offset */
        op_history_set_results(&building->own, own, op_history_results(building->all, step), 1);
    }
    if (!is_write(step) && !take_results(building, step, own)) {
        (void)vec_pop(&building->own.steps);
        op_history_at(&building->own, building->own.operations.count - 1)->step_count--;
    }
}

static void take_operation(struct building *building, uint32_t index)
{
    const struct op_history_operation *operation = op_history_at(building->all, index);
    struct op_history_operation *own =
        op_history_add(&building->own, operation->process, operation->start);
    own->id = operation->id;
    own->finish = operation->finish;
    own->invoked = operation->invoked;
    own->completed = operation->completed;
    own->answered_by = operation->answered_by;
    own->outcome = operation->outcome;
    vec_append(&building->places, &index);
    for (uint32_t k = 0; k < operation->step_count; k++) {
        take_step(building, operation, op_history_step_at(building->all, operation, k));
    }
    if (op_history_at(&building->own, building->own.operations.count - 1)->step_count == 0) {
        (void)vec_pop(&building->own.operations);
        (void)vec_pop(&building->places);
    }
}

void island_judge(const struct op_history *op_history, const struct island *island,
                  struct finding *finding)
{
    struct building building = {.all = op_history, .island = island};
    struct arena arena;
    arena_init(&arena);
    uint32_t *kinds = arena_alloc_array(&arena, op_history->keys.count, sizeof(*kinds));
    for (uint32_t i = 0; i < op_history->steps.count; i++) {
        const struct op_history_step *step = vec_at(&op_history->steps, i);
        kinds[step->key] |= UINT32_C(1) << step->kind;
    }
    building.kinds = kinds;
    op_history_init(&building.own);
    vec_init(&building.places, sizeof(uint32_t), OPERATIONS_MAX);
    map_init(&building.written);
    for (uint32_t i = 0; i < op_history->names.count; i++) {
        (void)op_history_text(&building.own, *(char **)vec_at(&op_history->names, i));
    }
    find_written(&building);
    for (uint32_t i = 0; i < op_history->operations.count; i++) {
        if (is_own(&building, op_history_at(op_history, i))) {
            take_operation(&building, i);
        }
    }
    weak_consistency_judge(&building.own, WEAK_CONSISTENCY_CAUSAL, finding);
    for (uint32_t i = 0; i < finding->operation_count; i++) {
        finding->operations[i] =
            *(const uint32_t *)vec_at(&building.places, finding->operations[i]);
    }
    op_history_release(&building.own);
    vec_release(&building.places);
    map_release(&building.written);
    arena_release(&arena);
}
