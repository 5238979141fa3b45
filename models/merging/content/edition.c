/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Blob format: the key in decimal, the payload, and the value as a fixed-width decimal number. So
 * the value can be located from the end, and `git show` is readable. */
#include "edition.h"

#include <stdio.h>
#include <stdlib.h>

#define VALUE_DIGITS 20
#define TAIL_SIZE    (VALUE_DIGITS + 1) /* with the line feed */

struct edition_path edition_path_of(uint64_t key, uint32_t levels)
{
    struct edition_path path = {.count = levels};
    for (uint32_t i = levels; i > 1; i--) {
        snprintf(path.names[i - 1], sizeof(path.names[0]), "%x", (unsigned)(key & 15));
        key >>= 4;
    }
    snprintf(path.names[0], sizeof(path.names[0]), "%llx", (unsigned long long)key);
    return path;
}

void edition_write(struct sq_env *env, uint64_t key, uint64_t value, const struct sq_buffer *bytes,
                   struct object *blob)
{
    char text[VALUE_DIGITS + 3];
    blob->kind = OBJECT_BLOB;
    blob->size = 0;
    int size = snprintf(text, sizeof(text), "%llu ", (unsigned long long)key);
    object_append(env, blob, text, (size_t)size);
    object_append(env, blob, bytes->data, bytes->size);
    size = snprintf(text, sizeof(text), "%020llu\n", (unsigned long long)value);
    object_append(env, blob, text, (size_t)size);
}

bool edition_read(const struct object *blob, uint64_t *value)
{
    char text[TAIL_SIZE + 1];
    char *end;
    if (blob->kind != OBJECT_BLOB || blob->size < TAIL_SIZE) {
        return false;
    }
    memcpy(text, blob->data + blob->size - TAIL_SIZE, TAIL_SIZE);
    text[TAIL_SIZE] = '\0';
    *value = strtoull(text, &end, 10);
    return end == text + VALUE_DIGITS;
}

/* Reads the trees along the path. Missing trees are empty. */
static enum sq_status read_trees(struct repository *repository, const struct edition_path *path,
                                 const struct object_name *root, struct object *trees)
{
    struct object_name name = *root;
    for (uint32_t i = 0; i < path->count; i++) {
        struct tree_entry entry = {0};
        trees[i].kind = OBJECT_TREE;
        if (object_name_is_none(&name)) {
            continue;
        }
        const enum sq_status status = repository_get(repository, &name, &trees[i]);
        if (status != SQ_OK) {
            return status;
        }
        const bool is_there = tree_find(&trees[i], path->names[i], &entry);
        name = is_there ? entry.object : (struct object_name){0};
    }
    return SQ_OK;
}

enum sq_status edition_set(struct repository *repository, const struct edition_path *path,
                           const struct object *blob, struct object_name *root,
                           struct object_set *made)
{
    struct sq_env *env = repository_env(repository);
    struct object trees[EDITION_LEVELS_MAX] = {0};
    struct tree_entry entry = {0};
    enum sq_status status = read_trees(repository, path, root, trees);
    if (status == SQ_OK) {
        status = repository_put(repository, blob, &entry.object);
    }
    for (uint32_t i = path->count; i > 0 && status == SQ_OK; i--) {
        object_set_add(env, made, &entry.object);
        entry.name = path->names[i - 1];
        entry.is_tree = i < path->count;
        tree_set(env, &trees[i - 1], &entry);
        status = repository_put(repository, &trees[i - 1], &entry.object);
    }
    if (status == SQ_OK) {
        object_set_add(env, made, &entry.object);
        *root = entry.object;
    }
    for (uint32_t i = 0; i < path->count; i++) {
        object_release(env, &trees[i]);
    }
    return status;
}
