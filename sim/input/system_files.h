/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The keys of `system` that name the files of another tool: `compose` and `kubernetes`. Each
 * expands to groups of the model `process`, which the scenario's `system.groups` change by name. */
#ifndef SQUALL_INPUT_SYSTEM_FILES_H
#define SQUALL_INPUT_SYSTEM_FILES_H

#include "sim/input/yaml.h"

bool system_files_are_used(const struct yaml_node *system);
/* Does a path, or an override PATH=VALUE, lie at or below one of these keys? */
bool system_files_have_path(const char *path);
/* Returns the scenario `tree` with complete `system.groups` instead of these keys. A tree without
 * them is returned as it is. Paths are relative to `directory`. After an error, the result is NULL
 * or incomplete. */
const struct yaml_node *system_files_expand(const struct yaml_node *tree, const char *directory,
                                            struct arena *arena, struct diag *diag);
/* Returns the tree without the `services` that its expansion has added. */
const struct yaml_node *system_files_without_services(const struct yaml_node *tree,
                                                      struct arena *arena);
/* Returns `system` with an override in its `groups`, if the expansion depends on it: the override
 * removes a group or cluster, or sets its protocol. Otherwise returns NULL. */
const struct yaml_node *system_files_change_groups(const struct yaml_node *system, const char *path,
                                                   const struct yaml_node *value,
                                                   struct arena *arena);
/* Sets `cpus: 0` for the groups from these files that have CPU costs and no number of CPUs, which
 * puts their failures in doubt. `tree` is expanded and has all settings, and `written` is the
 * `system` before the expansion. */
const struct yaml_node *system_files_mark_unknown_cpus(const struct yaml_node *tree,
                                                       const struct yaml_node *written,
                                                       struct arena *arena);

#endif
