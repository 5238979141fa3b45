/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Four vectors that point into each other, so a history of a million operations is a handful of
 * blocks. Texts are found by the hash of their bytes; two texts of one hash, which no feasible
 * history has, would count as different ones all the same. */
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
    ASSERT(chronicle != NULL);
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

/* ------------------------------------------------------------------------------------- in words */

void chronicle_print_value(struct text *text, const struct chronicle *chronicle, int64_t value)
{
    if (value == CHRONICLE_NIL) {
        text_add(text, "nil");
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
    const bool is_one =
        step->count == 1 && step->kind != SQ_STEP_LIST && step->kind != SQ_STEP_SCAN;
    const int64_t *values = chronicle_results(chronicle, step);
    text_add(text, is_one ? " -> " : " -> [");
    for (uint32_t i = 0; i < step->count; i++) {
        text_add(text, i > 0 ? " " : "");
        chronicle_print_value(text, chronicle, values[i]);
    }
    text_add(text, is_one ? "" : "]");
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
    text_add(text, name_of(step->kind));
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
    text_printf(text, "#%" PRIu64 " (client %" PRIu32 "): ", operation->id, operation->process);
    for (uint32_t i = 0; i < operation->step_count; i++) {
        text_add(text, i > 0 ? ", " : "");
        chronicle_print_step(text, chronicle, chronicle_step_at(chronicle, operation, i));
    }
    text_add(text, operation->is_refused ? " (rejected: value differs)" : "");
}
