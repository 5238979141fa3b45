/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Imports the pod selectors of Chaos Mesh. A file does not describe the pods that it selects, so
 * the draft gets a placeholder StatefulSet for each selector. */
#ifndef SQUALL_IMPORT_CHAOS_PODS_H
#define SQUALL_IMPORT_CHAOS_PODS_H

#include "sim/import/import.h"

/* Sets the keys of `to` from a selector, which may be NULL. False: it has set none. */
bool chaos_pods_select(struct import *import, const struct yaml_node *selector, struct outline *to);
/* The system must have pods, whatever their names and labels. */
void chaos_pods_need(struct import *import);
/* The system must have this many nodes, or pods of each kind. */
void chaos_pods_need_nodes(struct import *import, int64_t count);

#endif
