/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Parses a file of Kubernetes manifests. */
#ifndef SQUALL_INPUT_YAML_MANIFESTS_H
#define SQUALL_INPUT_YAML_MANIFESTS_H

#include "sim/input/yaml.h"

/* Limits of a whole file. Those of yaml.h apply to the objects that are not skipped. */
#define YAML_MANIFEST_NODES_MAX 2000000
#define YAML_MANIFEST_DEPTH_MAX 128

/* `head` has only an object's `apiVersion`, `kind` and `metadata`. */
typedef bool yaml_is_skipped(const struct yaml_node *head);

/* Returns the sequence of the documents in `content`, which source_load has read from `file`. As in
 * kubectl, the last value of a repeated key wins. Of a skipped object, only the head remains.
 * Without `is_skipped`, only the limits above apply. NULL: `diag` says why. */
const struct yaml_node *yaml_parse_manifests(const char *file, const struct text *content,
                                             yaml_is_skipped *is_skipped, struct arena *arena,
                                             struct diag *diag);

#endif
