/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The keys of a selector that come from Kubernetes: `labels`, `expressions` and `namespace`. */
#ifndef SQUALL_INPUT_BUILD_LABELS_H
#define SQUALL_INPUT_BUILD_LABELS_H

#include "sim/input/build/build.h"

extern const struct schema_object build_expression_object;

bool build_has_labels(struct view selector);
/* Removes the nodes that these keys exclude. Unless the selector names nodes or groups, it also
 * removes the containers of a pod other than its main one. */
void build_labels(struct build *build, struct view selector, struct node_set *nodes);

#endif
