/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The machines to which pods are pinned, in an availability estimate. Such a machine has the
 * failure rates of one group, its owner. All pods that are pinned to it fail with that group. */
#ifndef SQUALL_SPEC_PINNING_H
#define SQUALL_SPEC_PINNING_H

#include "sim/spec/run.h"

#define PINNING_NO_OWNER UINT32_MAX

/* The only machine that can run the group's pods; NULL: there is none, or it is a cluster. */
const char *pinning_machine(const struct spec_group *group);
/* The owner of that machine: the first group, or else its earliest entry in `nodeGroups`. */
uint32_t pinning_owner(const struct run_spec *spec, uint32_t group);
/* The replicas on this owner's machine. The set is empty for any other group. */
struct node_set pinning_nodes(const struct run_spec *spec, uint32_t owner);
/* True if the estimate lets the group fail, at its own rates or at those of its machine. */
bool pinning_group_fails(const struct run_spec *spec, uint32_t group);
/* The time after which a Deployment replaces the pod of a lost machine; INT64_MAX: never, or the
 * new pod waits for a claim that is attached to that machine. */
int64_t pinning_replacement_ns(const struct run_spec *spec, const struct spec_group *group);

#endif
