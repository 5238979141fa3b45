/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Paths in a base scenario ("./client.py"), as seen from the scenario that extends it. */
#ifndef SQUALL_INPUT_BASE_PATHS_H
#define SQUALL_INPUT_BASE_PATHS_H

#include "sim/input/yaml.h"

#define BASE_PATHS_KEY "directory" /* of `system` */

/* The directory at which the relative paths of a scenario in `folder` start. It is `folder` itself
 * unless the scenario has the key `system.directory`. */
const char *base_paths_directory(const struct yaml_node *tree, const char *folder,
                                 struct arena *arena);
/* Makes the paths in the base's `tree` relative to `own`, the directory of the extending scenario.
 * `directory` leads from there to the base. A file in `own` takes precedence. */
const struct yaml_node *base_paths_rebase(const struct yaml_node *tree, const char *own,
                                          const char *directory, struct arena *arena);
/* Returns the complete scenario `tree` of the file `from` with paths that fit the file `to`.
 * Programs of the host would see other paths, so with `has_programs` it only sets
 * `system.directory`. */
const struct yaml_node *base_paths_move(const struct yaml_node *tree, const char *from,
                                        const char *to, bool has_programs, struct arena *arena);

#endif
