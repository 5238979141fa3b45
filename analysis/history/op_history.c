/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * History storage: four vectors that index into each other, so a million operations take a handful
 * of allocations. Strings are looked up by hash. Two strings with the same hash, which no feasible
 * history has, would still count as different. */
#include "analysis/history/op_history.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define ITEMS_MAX (UINT32_C(1) << 30)

void op_history_init(struct op_history *op_history)
{
    op_history->is_mutex = false;
    op_history->has_elements = false;
    op_history->has_strings = false;
    ASSERT(op_history != NULL);
    vec_init(&op_history->offsets, sizeof(int64_t), ITEMS_MAX);
    vec_init(&op_history->offset_starts, sizeof(uint32_t), ITEMS_MAX + 1);
    vec_init(&op_history->process_names, sizeof(int64_t), ITEMS_MAX);
    vec_init(&op_history->operations, sizeof(struct op_history_operation), ITEMS_MAX);
    vec_init(&op_history->steps, sizeof(struct op_history_step), ITEMS_MAX);
    vec_init(&op_history->values, sizeof(int64_t), OP_HISTORY_UNKNOWN - 1);
    vec_init(&op_history->keys, sizeof(int64_t), ITEMS_MAX);
    vec_init(&op_history->names, sizeof(char *), ITEMS_MAX);
    map_init(&op_history->key_of);
    vec_init(&op_history->initials, sizeof(struct op_history_initial), ITEMS_MAX);
    map_init(&op_history->name_of);
}

static void free_names(struct op_history *op_history)
{
    for (uint32_t i = 0; i < op_history->names.count; i++) {
        free(*(char **)vec_at(&op_history->names, i));
    }
}

void op_history_release(struct op_history *op_history)
{
    free_names(op_history);
    vec_release(&op_history->operations);
    vec_release(&op_history->steps);
    vec_release(&op_history->values);
    vec_release(&op_history->keys);
    vec_release(&op_history->initials);
    vec_release(&op_history->names);
    vec_release(&op_history->offsets);
    vec_release(&op_history->offset_starts);
    vec_release(&op_history->process_names);
    map_release(&op_history->key_of);
    map_release(&op_history->name_of);
}

void op_history_clear(struct op_history *op_history)
{
    free_names(op_history);
    vec_clear(&op_history->operations);
    vec_clear(&op_history->steps);
    vec_clear(&op_history->values);
    vec_clear(&op_history->keys);
    vec_clear(&op_history->initials);
    vec_clear(&op_history->names);
    map_clear(&op_history->key_of);
    map_clear(&op_history->name_of);
    vec_clear(&op_history->offsets);
    vec_clear(&op_history->offset_starts);
    vec_clear(&op_history->process_names);
    op_history->has_strings = false;
    op_history->is_mutex = false;
    op_history->has_elements = false;
}

int64_t op_history_text(struct op_history *op_history, const char *text)
{
    uint64_t hash = hash_bytes(text, strlen(text));
    const uint64_t *known = map_find(&op_history->name_of, hash);
    while (known != NULL &&
           strcmp(*(char **)vec_at(&op_history->names, (uint32_t)*known), text) != 0) {
        known = map_find(&op_history->name_of, ++hash);
    }
    if (known != NULL) {
        return OP_HISTORY_TEXTS + (int64_t)*known;
    }
    char *copy = strdup(text);
    ASSERT(copy != NULL);
    map_put(&op_history->name_of, hash, op_history->names.count);
    vec_append(&op_history->names, &copy);
    return OP_HISTORY_TEXTS + op_history->names.count - 1;
}

uint32_t op_history_key(struct op_history *op_history, int64_t key)
{
    const uint64_t *known = map_find(&op_history->key_of, (uint64_t)key);
    if (known != NULL) {
        return (uint32_t)*known;
    }
    map_put(&op_history->key_of, (uint64_t)key, op_history->keys.count);
    vec_append(&op_history->keys, &key);
    return op_history->keys.count - 1;
}

struct op_history_operation *op_history_add(struct op_history *op_history, uint32_t process,
                                            uint64_t start)
{
    const uint32_t count = op_history->operations.count;
    ASSERT(count == 0 || op_history_at(op_history, count - 1)->start < start);
    struct op_history_operation *operation = vec_push(&op_history->operations);
    *operation = (struct op_history_operation){
        .id = count,
        .start = start,
        .finish = OP_HISTORY_PENDING,
        .invoked = -1,
        .completed = -1,
        .process = process,
        .answered_by = SQ_NODE_NONE,
        .first_step = op_history->steps.count,
        .outcome = SQ_OUTCOME_INFO,
    };
    return operation;
}

struct op_history_step *op_history_add_step(struct op_history *op_history, uint32_t kind,
                                            int64_t key, int64_t value, int64_t other)
{
    ASSERT(op_history->operations.count > 0);
    struct op_history_operation *operation =
        op_history_at(op_history, op_history->operations.count - 1);
    const uint32_t index = op_history_key(op_history, key);
    struct op_history_step *step = vec_push(&op_history->steps);
    *step = (struct op_history_step){
        .kind = kind, .key = index, .value = value, .other = other, .count = OP_HISTORY_UNKNOWN};
    operation->step_count++;
    return step;
}

void op_history_set_results(struct op_history *op_history, struct op_history_step *step,
                            const int64_t *values, uint32_t count)
{
    step->first = op_history->values.count;
    step->count = count;
    for (uint32_t i = 0; i < count; i++) {
        vec_append(&op_history->values, &values[i]);
    }
}

int64_t op_history_offset(const struct op_history *op_history, uint32_t key, int64_t position)
{
    if (op_history->offset_starts.count == 0) {
        return position;
    }
    const uint32_t first = *(uint32_t *)vec_at(&op_history->offset_starts, key);
    const uint32_t count = *(uint32_t *)vec_at(&op_history->offset_starts, key + 1) - first;
    if (count == 0) {
        return position;
    }
    const uint32_t known = position < count ? (uint32_t)position : count - 1;
    const uint64_t offset = (uint64_t)*(int64_t *)vec_at(&op_history->offsets, first + known);
    return (int64_t)(offset + (uint64_t)(position - known));
}

/* ------------------------------------------------------------------------------------- in words */

void op_history_print_process(struct text *text, const struct op_history *op_history,
                              uint32_t process)
{
    if (process >= OP_HISTORY_NAMED &&
        process - OP_HISTORY_NAMED < op_history->process_names.count) {
        op_history_print_value(
            text, op_history,
            *(int64_t *)vec_at(&op_history->process_names, process - OP_HISTORY_NAMED));
    } else {
        text_printf(text, "%" PRIu32, process);
    }
}

void op_history_print_value(struct text *text, const struct op_history *op_history, int64_t value)
{
    if (value == OP_HISTORY_NIL) {
        text_add(text, op_history->has_strings ? "\"\"" : "nil");
    } else if (value >= OP_HISTORY_TEXTS && value - OP_HISTORY_TEXTS < op_history->names.count) {
        text_add(text, *(char **)vec_at(&op_history->names, (uint32_t)(value - OP_HISTORY_TEXTS)));
    } else { /* stores may answer with any number */
        text_printf(text, "%" PRId64, value);
    }
}

static const char *name_of(uint32_t kind)
{
    switch ((enum sq_step_kind)kind) {
#define NAME(code, number, name)                                                                   \
    case code:                                                                                     \
        return name;
        SQ_STEP_MAP(NAME)
#undef NAME
    }
    UNREACHABLE();
}

static bool is_changing(const struct op_history_step *step)
{
    const uint32_t changes = 1 << SQ_STEP_WRITE | 1 << SQ_STEP_COMPARE | 1 << SQ_STEP_ADD |
                             1 << SQ_STEP_APPEND | 1 << SQ_STEP_INCLUDE;
    return (changes >> step->kind & 1) != 0;
}

static void add_results(struct text *text, const struct op_history *op_history,
                        const struct op_history_step *step)
{
    const int64_t *values = op_history_results(op_history, step);
    if (step->count <= 1 && step->kind != SQ_STEP_LIST && step->kind != SQ_STEP_SCAN) {
        const int64_t value = step->count == 0 ? OP_HISTORY_NIL : values[0];
        text_add(text, " -> ");
        op_history_print_value(
            text, op_history,
            step->kind == SQ_STEP_APPEND ? op_history_offset(op_history, step->key, value) : value);
        return;
    }
    text_add(text, " -> [");
    for (uint32_t i = 0; i < step->count; i++) {
        text_add(text, i > 0 ? " " : "");
        op_history_print_value(text, op_history, values[i]);
    }
    text_add(text, "]");
}

static void print_compare(struct text *text, const struct op_history *op_history,
                          const struct op_history_step *step, int64_t key)
{
    if (op_history->is_mutex) {
        text_add(text, step->value == OP_HISTORY_NIL ? "release" : "acquire");
    } else {
        text_add(text, "change");
    }
    if (key != OP_HISTORY_NIL) {
        text_add(text, " key ");
        op_history_print_value(text, op_history, key);
    }
    if (!op_history->is_mutex) {
        text_add(text, " from ");
        op_history_print_value(text, op_history, step->other);
        text_add(text, " to ");
        op_history_print_value(text, op_history, step->value);
    }
}

static void print_other(struct text *text, const struct op_history *op_history,
                        const struct op_history_step *step, int64_t key)
{
    const bool is_change = is_changing(step);
    const bool is_concatenation = op_history->has_strings && step->kind == SQ_STEP_ADD;
    text_add(text, name_of(is_concatenation ? SQ_STEP_APPEND : step->kind));
    if (is_change) {
        text_add(text, " ");
        op_history_print_value(text, op_history, step->value);
    }
    if (key != OP_HISTORY_NIL) { /* it is not the only one */
        text_add(text, !is_change                      ? " key "
                       : step->kind == SQ_STEP_INCLUDE ? " in key "
                                                       : " to key ");
        op_history_print_value(text, op_history, key);
    }
}

void op_history_print_step(struct text *text, const struct op_history *op_history,
                           const struct op_history_step *step)
{
    const int64_t key = *(int64_t *)vec_at(&op_history->keys, step->key);
    if (step->kind == SQ_STEP_COMPARE) {
        print_compare(text, op_history, step, key);
    } else {
        print_other(text, op_history, step, key);
    }
    if (step->count != OP_HISTORY_UNKNOWN && (step->count > 0 || !is_changing(step))) {
        add_results(text, op_history, step);
    }
}

void op_history_print(struct text *text, const struct op_history *op_history, uint32_t index)
{
    const struct op_history_operation *operation = op_history_at(op_history, index);
    text_printf(text, "#%" PRIu64 " (client ", operation->id);
    op_history_print_process(text, op_history, operation->process);
    text_add(text, "): ");
    for (uint32_t i = 0; i < operation->step_count; i++) {
        text_add(text, i > 0 ? ", " : "");
        op_history_print_step(text, op_history, op_history_step_at(op_history, operation, i));
    }
    text_add(text, operation->is_refused ? " (rejected: value differs)" : "");
}
