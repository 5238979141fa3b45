/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Edits of a scenario's tree by path, as with --set: "load.w.rate", "faults[0].at". They return
 * copies and leave the original unchanged. */
#ifndef SQUALL_SEARCH_TREE_EDIT_H
#define SQUALL_SEARCH_TREE_EDIT_H

#include "sim/input/yaml.h"

/* The node at the path, or NULL. */
const struct yaml_node *tree_edit_at(const struct yaml_node *tree, const char *path);
/* The same as a text; NULL: nothing, or no scalar. */
const char *tree_edit_text(const struct yaml_node *tree, const char *path);
/* A copy with a YAML value at the path. NULL if the scenario format has no such path, or the tree
 * is NULL. */
const struct yaml_node *tree_edit_put(struct arena *arena, const struct yaml_node *tree,
                                      const char *path, const char *value);
const struct yaml_node *tree_edit_put_node(struct arena *arena, const struct yaml_node *tree,
                                           const char *path, const struct yaml_node *value);
/* Returns a copy without the key, or the same tree if it lacks the key. */
const struct yaml_node *tree_edit_drop(struct arena *arena, const struct yaml_node *tree,
                                       const char *path);
/* The same for a mapping and its own keys; value NULL: without it. */
const struct yaml_node *tree_edit_with(struct arena *arena, const struct yaml_node *mapping,
                                       const char *key, const char *value);
/* A list node of these items. */
const struct yaml_node *tree_edit_list(struct arena *arena, const struct yaml_node *const *items,
                                       uint32_t count);

#endif
