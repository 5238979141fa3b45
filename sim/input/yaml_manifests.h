/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Parses a file of Kubernetes manifests. */
#ifndef SQUALL_INPUT_YAML_MANIFESTS_H
#define SQUALL_INPUT_YAML_MANIFESTS_H

#include "sim/input/yaml.h"

/* Returns the sequence of the documents in `content`, which source_load has read from `file`. As in
 * kubectl, the last value of a repeated key wins. NULL: `diag` says why. */
const struct yaml_node *yaml_parse_manifests(const char *file, const struct text *content,
                                             struct arena *arena, struct diag *diag);

#endif
