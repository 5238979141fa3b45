/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Merges the groups of a scenario with those of its base, by name.
 *
 * A list in which every group has `model` replaces the base's list, like any other list. Two forms
 * merge: a mapping from names to groups, and a list in which some group lacks `model`. Neither is
 * valid without a base. In these forms:
 *
 *   - A group without `model` changes the base's group. Mappings merge, other values replace, and
 *     `null` removes a key.
 *   - A group with `model` is complete. It replaces the base's group, or follows the base's groups.
 *   - `NAME: null` removes the group.
 *
 * If the base has one server and its client programs, `system.nodes` and `system.options` mean
 * that group's. A scenario then still fits after its base has got a client program. */
#ifndef SQUALL_INPUT_BASE_GROUPS_H
#define SQUALL_INPUT_BASE_GROUPS_H

#include "sim/input/yaml.h"

/* Returns `tree` with the complete list in `system.groups`. A group that cannot be merged is
 * reported and left out. `source` names the base in messages. */
const struct yaml_node *base_groups_merge(const struct yaml_node *base,
                                          const struct yaml_node *tree, const char *source,
                                          struct arena *arena, struct diag *diag);

/* The path of an override or a sweep, with that server's group inserted if it means the server. */
const char *base_groups_path(const struct yaml_node *tree, const char *path, struct arena *arena);

/* Lays `change` over `base`, which is a scenario or a group. A null removes a key of the base. */
const struct yaml_node *base_groups_overlay(const struct yaml_node *base,
                                            const struct yaml_node *change, struct arena *arena);

#endif
