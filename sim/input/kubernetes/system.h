/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The scenario key `system.kubernetes`. Each workload of the manifests becomes a group of pods, and
 * each further container of its pods another group. */
#ifndef SQUALL_INPUT_KUBERNETES_SYSTEM_H
#define SQUALL_INPUT_KUBERNETES_SYSTEM_H

#include "sim/input/schema.h"

extern const struct schema_object kubernetes_object;

/* As system_files_expand, for a tree that has the key. It also adds `services` and
 * `system.disruptionBudgets`. */
const struct yaml_node *kubernetes_expand(const struct yaml_node *tree, const char *directory,
                                          struct arena *arena, struct diag *diag);
/* Prints the body of docs/reference/kubernetes-keys.md. */
void kubernetes_keys_page(FILE *out);

#endif
