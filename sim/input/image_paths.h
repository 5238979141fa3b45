/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The relative host paths in a program's options `image`, `imagePath` and `mounts`. Some have a
 * suffix or a prefix, as in ./layout:TAG and shared:./data. */
#ifndef SQUALL_INPUT_IMAGE_PATHS_H
#define SQUALL_INPUT_IMAGE_PATHS_H

#include "sim/input/yaml.h"

/* Makes the paths absolute. They are relative to `directory`, also if no file exists there. */
const struct yaml_node *image_paths_resolve(const struct yaml_node *options, const char *directory,
                                            struct arena *arena);
/* For a mapping of a base scenario, with the arguments of base_paths_rebase. */
const struct yaml_node *image_paths_rebase(const struct yaml_node *options, const char *own,
                                           const char *directory, struct arena *arena);

#endif
