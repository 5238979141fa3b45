/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Rewrites the spec of a PhysicalMachineChaos as the Kubernetes fault with the same effect. */
#ifndef SQUALL_IMPORT_CHAOS_MACHINE_H
#define SQUALL_IMPORT_CHAOS_MACHINE_H

#include "sim/import/import.h"

/* Returns the new spec and sets `kind`, such as "NetworkChaos". The new spec shares its values with
 * `spec`, so the account follows them. NULL: the action was reported as not imported. */
const struct yaml_node *chaos_machine_rewrite(struct import *import, const struct yaml_node *spec,
                                              const char **kind);

#endif
