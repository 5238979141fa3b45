/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Path-based edits of a scenario tree. Paths are parsed as in the schema, except that names in
 * lists are not supported. */
#include "sim/search/tree_edit.h"

#include "sim/base/arena.h"
#include "sim/input/schema.h"

#include <stdlib.h>
#include <string.h>

#define PART_SIZE 256

const struct yaml_node *tree_edit_at(const struct yaml_node *tree, const char *path)
{
    const struct yaml_node *node = tree;
    while (*path != '\0' && node != NULL) {
        if (*path == '[') {
            char *end;
            const unsigned long index = strtoul(path + 1, &end, 10);
            node = node->kind == YAML_SEQUENCE && index < node->count ? node->items[index] : NULL;
            path = end + 1;
        } else {
            char part[PART_SIZE];
            const size_t length = strcspn(path, ".[");
            snprintf(part, sizeof(part), "%.*s", (int)length, path);
            node = yaml_find(node, part);
            path += length;
        }
        path += *path == '.' ? 1 : 0;
    }
    return node;
}

const char *tree_edit_text(const struct yaml_node *tree, const char *path)
{
    const struct yaml_node *node = tree_edit_at(tree, path);
    return node != NULL && node->kind == YAML_SCALAR ? node->text : NULL;
}

const struct yaml_node *tree_edit_put_node(struct arena *arena, const struct yaml_node *tree,
                                           const char *path, const struct yaml_node *value)
{
    struct err err = {0};
    return tree == NULL ? NULL : schema_set(path, tree, value, arena, &err);
}

const struct yaml_node *tree_edit_put(struct arena *arena, const struct yaml_node *tree,
                                      const char *path, const char *value)
{
    return tree_edit_put_node(arena, tree, path, yaml_parse_own(value, arena));
}

const struct yaml_node *tree_edit_with(struct arena *arena, const struct yaml_node *mapping,
                                       const char *key, const char *value)
{
    const struct yaml_node *name = yaml_scalar_new(arena, (struct spec_place){0}, key);
    return yaml_with(arena, mapping, name, value != NULL ? yaml_parse_own(value, arena) : NULL);
}

const struct yaml_node *tree_edit_drop(struct arena *arena, const struct yaml_node *tree,
                                       const char *path)
{
    const char *point = strrchr(path, '.');
    if (tree == NULL || tree_edit_at(tree, path) == NULL) {
        return tree;
    }
    if (point == NULL) {
        return tree_edit_with(arena, tree, path, NULL);
    }
    const char *above = arena_strndup(arena, path, (size_t)(point - path));
    return tree_edit_put_node(arena, tree, above,
                              tree_edit_with(arena, tree_edit_at(tree, above), point + 1, NULL));
}

const struct yaml_node *tree_edit_list(struct arena *arena, const struct yaml_node *const *items,
                                       uint32_t count)
{
    const struct yaml_node **copy =
        arena_alloc_array(arena, count + 1, sizeof(const struct yaml_node *));
    for (uint32_t i = 0; i < count; i++) {
        copy[i] = items[i];
    }
    return yaml_sequence_new(arena, (struct spec_place){0}, copy, count);
}
