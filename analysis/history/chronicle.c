/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * History storage: four vectors that index into each other, so a million operations take a handful
 * of allocations. Strings are looked up by hash. Two strings with the same hash, which no feasible
 * history has, would still count as different. */
#include "analysis/history/chronicle.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define ITEMS_MAX (UINT32_C(1) << 30)

void chronicle_init(struct chronicle *chronicle)
{
    chronicle->is_mutex = false;
    chronicle->has_elements = false;
    chronicle->has_strings = false;
    ASSERT(chronicle != NULL);
    vec_init(&chronicle->offsets, sizeof(int64_t), ITEMS_MAX);
    vec_init(&chronicle->offset_starts, sizeof(uint32_t), ITEMS_MAX + 1);
    vec_init(&chronicle->process_names, sizeof(int64_t), ITEMS_MAX);
    vec_init(&chronicle->operations, sizeof(struct chronicle_operation), ITEMS_MAX);
    vec_init(&chronicle->steps, sizeof(struct chronicle_step), ITEMS_MAX);
    vec_init(&chronicle->values, sizeof(int64_t), CHRONICLE_UNKNOWN - 1);
    vec_init(&chronicle->keys, sizeof(int64_t), ITEMS_MAX);
    vec_init(&chronicle->names, sizeof(char *), ITEMS_MAX);
    map_init(&chronicle->key_of);
    vec_init(&chronicle->initials, sizeof(struct chronicle_initial), ITEMS_MAX);
    map_init(&chronicle->name_of);
}

static void free_names(struct chronicle *chronicle)
{
    for (uint32_t i = 0; i < chronicle->names.count; i++) {
        free(*(char **)vec_at(&chronicle->names, i));
    }
}

void chronicle_release(struct chronicle *chronicle)
{
    free_names(chronicle);
    vec_release(&chronicle->operations);
    vec_release(&chronicle->steps);
    vec_release(&chronicle->values);
    vec_release(&chronicle->keys);
    vec_release(&chronicle->initials);
    vec_release(&chronicle->names);
    vec_release(&chronicle->offsets);
    vec_release(&chronicle->offset_starts);
    vec_release(&chronicle->process_names);
    map_release(&chronicle->key_of);
    map_release(&chronicle->name_of);
}

void chronicle_clear(struct chronicle *chronicle)
{
    free_names(chronicle);
    vec_clear(&chronicle->operations);
    vec_clear(&chronicle->steps);
    vec_clear(&chronicle->values);
    vec_clear(&chronicle->keys);
    vec_clear(&chronicle->initials);
    vec_clear(&chronicle->names);
    map_clear(&chronicle->key_of);
    map_clear(&chronicle->name_of);
    vec_clear(&chronicle->offsets);
    vec_clear(&chronicle->offset_starts);
    vec_clear(&chronicle->process_names);
    chronicle->has_strings = false;
    chronicle->is_mutex = false;
    chronicle->has_elements = false;
}

int64_t chronicle_text(struct chronicle *chronicle, const char *text)
{
    uint64_t hash = hash_bytes(text, strlen(text));
    const uint64_t *known = map_find(&chronicle->name_of, hash);
    while (known != NULL &&
           strcmp(*(char **)vec_at(&chronicle->names, (uint32_t)*known), text) != 0) {
        known = map_find(&chronicle->name_of, ++hash);
    }
    if (known != NULL) {
        return CHRONICLE_TEXTS + (int64_t)*known;
    }
    char *copy = strdup(text);
    ASSERT(copy != NULL);
    map_put(&chronicle->name_of, hash, chronicle->names.count);
    vec_append(&chronicle->names, &copy);
    return CHRONICLE_TEXTS + chronicle->names.count - 1;
}

uint32_t chronicle_key(struct chronicle *chronicle, int64_t key)
{
    const uint64_t *known = map_find(&chronicle->key_of, (uint64_t)key);
    if (known != NULL) {
        return (uint32_t)*known;
    }
    map_put(&chronicle->key_of, (uint64_t)key, chronicle->keys.count);
    vec_append(&chronicle->keys, &key);
    return chronicle->keys.count - 1;
}

struct chronicle_operation *chronicle_add(struct chronicle *chronicle, uint32_t process,
                                          uint64_t start)
{
    const uint32_t count = chronicle->operations.count;
    ASSERT(count == 0 || chronicle_at(chronicle, count - 1)->start < start);
    struct chronicle_operation *operation = vec_push(&chronicle->operations);
    *operation = (struct chronicle_operation){
        .id = count,
        .start = start,
        .finish = CHRONICLE_PENDING,
        .invoked = -1,
        .completed = -1,
        .process = process,
        .answered_by = SQ_NODE_NONE,
        .first_step = chronicle->steps.count,
        .outcome = SQ_OUTCOME_INFO,
    };
    return operation;
}

struct chronicle_step *chronicle_add_step(struct chronicle *chronicle, uint32_t kind, int64_t key,
                                          int64_t value, int64_t other)
{
    ASSERT(chronicle->operations.count > 0);
    struct chronicle_operation *operation =
        chronicle_at(chronicle, chronicle->operations.count - 1);
    const uint32_t index = chronicle_key(chronicle, key);
    struct chronicle_step *step = vec_push(&chronicle->steps);
    *step = (struct chronicle_step){
        .kind = kind, .key = index, .value = value, .other = other, .count = CHRONICLE_UNKNOWN};
    operation->step_count++;
    return step;
}

void chronicle_set_results(struct chronicle *chronicle, struct chronicle_step *step,
                           const int64_t *values, uint32_t count)
{
    step->first = chronicle->values.count;
    step->count = count;
    for (uint32_t i = 0; i < count; i++) {
        vec_append(&chronicle->values, &values[i]);
    }
}

int64_t chronicle_offset(const struct chronicle *chronicle, uint32_t key, int64_t position)
{
    if (chronicle->offset_starts.count == 0) {
        return position;
    }
    const uint32_t first = *(uint32_t *)vec_at(&chronicle->offset_starts, key);
    const uint32_t count = *(uint32_t *)vec_at(&chronicle->offset_starts, key + 1) - first;
    if (count == 0) {
        return position;
    }
    const uint32_t known = position < count ? (uint32_t)position : count - 1;
    const uint64_t offset = (uint64_t) * (int64_t *)vec_at(&chronicle->offsets, first + known);
    return (int64_t)(offset + (uint64_t)(position - known));
}

/* ------------------------------------------------------------------------------------- in words */

void chronicle_print_process(struct text *text, const struct chronicle *chronicle, uint32_t process)
{
    if (process >= CHRONICLE_NAMED && process - CHRONICLE_NAMED < chronicle->process_names.count) {
        chronicle_print_value(
            text, chronicle,
            *(int64_t *)vec_at(&chronicle->process_names, process - CHRONICLE_NAMED));
    } else {
        text_printf(text, "%" PRIu32, process);
    }
}

void chronicle_print_value(struct text *text, const struct chronicle *chronicle, int64_t value)
{
    if (value == CHRONICLE_NIL) {
        text_add(text, chronicle->has_strings ? "\"\"" : "nil");
    } else if (value >= CHRONICLE_TEXTS && value - CHRONICLE_TEXTS < chronicle->names.count) {
        text_add(text, *(char **)vec_at(&chronicle->names, (uint32_t)(value - CHRONICLE_TEXTS)));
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

static bool is_changing(const struct chronicle_step *step)
{
    const uint32_t changes = 1 << SQ_STEP_WRITE | 1 << SQ_STEP_COMPARE | 1 << SQ_STEP_ADD |
                             1 << SQ_STEP_APPEND | 1 << SQ_STEP_INCLUDE;
    return (changes >> step->kind & 1) != 0;
}

static void add_results(struct text *text, const struct chronicle *chronicle,
                        const struct chronicle_step *step)
{
    const int64_t *values = chronicle_results(chronicle, step);
    if (step->count <= 1 && step->kind != SQ_STEP_LIST && step->kind != SQ_STEP_SCAN) {
        const int64_t value = step->count == 0 ? CHRONICLE_NIL : values[0];
        text_add(text, " -> ");
        chronicle_print_value(
            text, chronicle,
            step->kind == SQ_STEP_APPEND ? chronicle_offset(chronicle, step->key, value) : value);
        return;
    }
    text_add(text, " -> [");
    for (uint32_t i = 0; i < step->count; i++) {
        text_add(text, i > 0 ? " " : "");
        chronicle_print_value(text, chronicle, values[i]);
    }
    text_add(text, "]");
}

static void print_compare(struct text *text, const struct chronicle *chronicle,
                          const struct chronicle_step *step, int64_t key)
{
    if (chronicle->is_mutex) {
        text_add(text, step->value == CHRONICLE_NIL ? "release" : "acquire");
    } else {
        text_add(text, "change");
    }
    if (key != CHRONICLE_NIL) {
        text_add(text, " key ");
        chronicle_print_value(text, chronicle, key);
    }
    if (!chronicle->is_mutex) {
        text_add(text, " from ");
        chronicle_print_value(text, chronicle, step->other);
        text_add(text, " to ");
        chronicle_print_value(text, chronicle, step->value);
    }
}

static void print_other(struct text *text, const struct chronicle *chronicle,
                        const struct chronicle_step *step, int64_t key)
{
    const bool is_change = is_changing(step);
    const bool is_concatenation = chronicle->has_strings && step->kind == SQ_STEP_ADD;
    text_add(text, name_of(is_concatenation ? SQ_STEP_APPEND : step->kind));
    if (is_change) {
        text_add(text, " ");
        chronicle_print_value(text, chronicle, step->value);
    }
    if (key != CHRONICLE_NIL) { /* it is not the only one */
        text_add(text, !is_change                      ? " key "
                       : step->kind == SQ_STEP_INCLUDE ? " in key "
                                                       : " to key ");
        chronicle_print_value(text, chronicle, key);
    }
}

void chronicle_print_step(struct text *text, const struct chronicle *chronicle,
                          const struct chronicle_step *step)
{
    const int64_t key = *(int64_t *)vec_at(&chronicle->keys, step->key);
    if (step->kind == SQ_STEP_COMPARE) {
        print_compare(text, chronicle, step, key);
    } else {
        print_other(text, chronicle, step, key);
    }
    if (step->count != CHRONICLE_UNKNOWN && (step->count > 0 || !is_changing(step))) {
        add_results(text, chronicle, step);
    }
}

void chronicle_print(struct text *text, const struct chronicle *chronicle, uint32_t index)
{
    const struct chronicle_operation *operation = chronicle_at(chronicle, index);
    text_printf(text, "#%" PRIu64 " (client ", operation->id);
    chronicle_print_process(text, chronicle, operation->process);
    text_add(text, "): ");
    for (uint32_t i = 0; i < operation->step_count; i++) {
        text_add(text, i > 0 ? ", " : "");
        chronicle_print_step(text, chronicle, chronicle_step_at(chronicle, operation, i));
    }
    text_add(text, operation->is_refused ? " (rejected: value differs)" : "");
}
