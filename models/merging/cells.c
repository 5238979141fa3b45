/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "cells.h"

#include "../shared/request.h"

struct merge_bytes cells_bytes(const struct object *value)
{
    return (struct merge_bytes){value->size > 0 ? value->data : NULL, value->size};
}

void cells_release(struct cells *cells)
{
    struct sq_env *env = cells->env;
    for (uint32_t i = 0; i < cells->count; i++) {
        object_release(env, &cells->items[i].value);
        object_release(env, &cells->items[i].before);
    }
    env->mem->free(env, cells->items);
    cells->items = NULL;
    cells->count = 0;
    cells->capacity = 0;
}

/* ------------------------------------------------------------------------------------------- trees
 */

enum sq_status cells_read(const struct cells *cells, const struct object_name *tree, uint64_t key,
                          struct object *value)
{
    struct cell_path path;
    struct tree_entry entry = {.object = *tree};
    cells->locate(cells->env, key, &path);
    for (uint32_t i = 0; i < path.count; i++) {
        enum sq_status status = repository_get(cells->repository, &entry.object, value);
        if (status != SQ_OK) {
            return status;
        }
        if (!tree_find(value, path.names[i], &entry)) {
            value->size = 0;
            return SQ_OK;
        }
    }
    return repository_get(cells->repository, &entry.object, value);
}

/* Puts a value into the draft, and takes its key out when there are no bytes. */
static enum sq_status write_cell(const struct cells *cells, struct draft *draft,
                                 const struct cell *cell)
{
    struct cell_path path;
    uint32_t node = DRAFT_ROOT;
    enum sq_status status = SQ_OK;
    cells->locate(cells->env, cell->key, &path);
    for (uint32_t i = 0; status == SQ_OK && i + 1 < path.count; i++) {
        status = draft_open(draft, node, path.names[i], &node);
    }
    struct tree_entry entry = {.name = path.names[path.count - 1]};
    const struct object value = {
        .kind = OBJECT_BLOB, .data = cell->value.data, .size = cell->value.size};
    if (status == SQ_OK && value.size > 0) {
        status = repository_put(cells->repository, &value, &entry.object);
    }
    if (status == SQ_OK) {
        draft_set(draft, node, &entry);
    }
    return status;
}

enum sq_status cells_write(const struct cells *cells, struct object_name *tree)
{
    struct draft draft;
    enum sq_status status = draft_begin(&draft, cells->repository, &cells->tree);
    for (uint32_t i = 0; status == SQ_OK && i < cells->count; i++) {
        if (cells->items[i].is_changed) {
            status = write_cell(cells, &draft, &cells->items[i]);
        }
    }
    if (status == SQ_OK) {
        status = draft_write(&draft, tree);
    }
    draft_release(&draft);
    return status;
}

/* ------------------------------------------------------------------------------------------ values
 */

enum sq_status cells_find(struct cells *cells, uint64_t key, struct cell **found)
{
    struct sq_env *env = cells->env;
    for (uint32_t i = 0; i < cells->count; i++) {
        if (cells->items[i].key == key) {
            *found = &cells->items[i];
            return SQ_OK;
        }
    }
    if (cells->count == cells->capacity) {
        cells->capacity = cells->capacity == 0 ? 8 : 2 * cells->capacity;
        cells->items =
            env->mem->realloc(env, cells->items, cells->capacity * sizeof(*cells->items));
    }
    *found = &cells->items[cells->count++];
    **found = (struct cell){.key = key};
    return cells->read != NULL ? cells->read(cells->store, key, &(*found)->value)
                               : cells_read(cells, &cells->tree, key, &(*found)->value);
}

static void copy(struct sq_env *env, struct object *to, const void *data, size_t size)
{
    to->size = 0;
    object_append(env, to, data, size);
}

void cells_set(struct cells *cells, struct cell *cell, const void *data, size_t size)
{
    struct sq_env *env = cells->env;
    if (cell->request != cells->requests) {
        copy(env, &cell->before, cell->value.data, cell->value.size);
        cell->request = cells->requests;
    }
    copy(env, &cell->value, data, size);
    cell->is_changed = true;
}

static void restore(struct cells *cells)
{
    for (uint32_t i = 0; i < cells->count; i++) {
        struct cell *cell = &cells->items[i];
        if (cell->request == cells->requests) {
            struct object value = cell->value;
            cell->value = cell->before;
            cell->before = value;
        }
    }
}

/* Applies one step, and appends its result count and its results. */
static enum sq_status apply_step(struct cells *cells, const struct merge_update *update,
                                 struct object *words)
{
    struct sq_env *env = cells->env;
    struct merge_buffer state = {.env = env};
    struct merge_buffer answer = {.env = env};
    const uint64_t keys = cells->keys > 0 ? cells->keys : 1;
    struct cell *cell;
    enum sq_status status = cells_find(cells, update->step.key / keys, &cell);
    if (status == SQ_OK) {
        status = cells->type->apply(&state, &answer, cells_bytes(&cell->value), update);
    }
    if (status == SQ_OK) {
        uint64_t count = answer.size / sizeof(uint64_t);
        object_append(env, words, &count, sizeof(count));
        object_append(env, words, answer.data, answer.size);
    }
    if (status == SQ_OK && !request_step_only_looks(&update->step)) {
        cells_set(cells, cell, state.data, state.size);
    }
    merge_buffer_release(&state);
    merge_buffer_release(&answer);
    return status;
}

enum sq_status cells_apply(struct cells *cells, const struct sq_kv_request *request,
                           const void *steps, struct object *reply)
{
    struct sq_env *env = cells->env;
    struct merge_update update = {.session = request->session, .sequence = request->sequence};
    struct sq_kv_reply head = {request->value};
    struct object words = {0};
    enum sq_status status = SQ_OK;
    uint32_t count = request->kind == SQ_KV_STEPS ? request_step_count(request) : 1;
    cells->requests++;
    for (; status == SQ_OK && update.place < count; update.place++) {
        if (request->kind == SQ_KV_STEPS) {
            update.step = request_step(steps, update.place);
        } else {
            uint32_t kind = request->kind == SQ_KV_READ ? SQ_STEP_READ : SQ_STEP_WRITE;
            update.step =
                (struct sq_step){.kind = kind, .key = request->key, .value = request->value};
        }
        if (update.place > 0 && cells->step_time > 0) {
            env->clock->sleep(env, cells->step_time);
        }
        status = apply_step(cells, &update, &words);
    }
    if (status != SQ_OK) {
        restore(cells);
    } else if (request->kind == SQ_KV_STEPS) {
        head.value = words.size / sizeof(uint64_t);
        object_append(env, reply, &head, sizeof(head));
        object_append(env, reply, words.data, words.size);
    } else {
        if (request->kind == SQ_KV_READ) { /* the first result, if there is one */
            head.value = 0;
            memcpy(&head.value, words.data + sizeof(uint64_t),
                   words.size > sizeof(uint64_t) ? sizeof(uint64_t) : 0);
        }
        object_append(env, reply, &head, sizeof(head));
    }
    object_release(env, &words);
    return status;
}
