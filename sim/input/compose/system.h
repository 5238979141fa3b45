/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The scenario key `system.compose`. Each service of the Compose files becomes a group of the model
 * `process`, and the scenario's own `system.groups` change these groups by name. */
#ifndef SQUALL_INPUT_COMPOSE_SYSTEM_H
#define SQUALL_INPUT_COMPOSE_SYSTEM_H

#include "sim/input/schema.h"

extern const struct schema_object compose_object;

/* Returns the scenario `tree` with complete `system.groups` instead of `system.compose`. A tree
 * without that key is returned as it is. Paths are relative to `folder`. After an error, it
 * is NULL or incomplete. */
const struct yaml_node *compose_expand(const struct yaml_node *tree, const char *folder,
                                       struct arena *arena, struct diag *diag);
/* Call it after all overrides. The nodes of a service share its named volumes and its writable bind
 * mounts, also if only the scenario's `nodes` has replicated it. `tree` may be NULL. */
const struct yaml_node *compose_share_among_replicas(const struct yaml_node *tree,
                                                     struct arena *arena, struct diag *diag);
/* Prints the body of docs/reference/compose-keys.md. */
void compose_keys_page(FILE *out);

#endif
