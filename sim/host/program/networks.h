/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Queries about the networks and aliases of containers (struct spec_topology).
 *
 * Every node has a default address (sim/base/node_address.h). On a network with a subnet, it uses
 * an assigned address instead, which never changes. Addresses are IPv4 in host order. */
#ifndef SQUALL_SIM_NETWORKS_H
#define SQUALL_SIM_NETWORKS_H

#include "squall.h"

struct run_spec;
struct spec_attachment;
struct spec_dns;

/* One node on one network, as the calling node sees it. */
struct networks_interface {
    uint32_t address;     /* 0: the default address */
    uint32_t prefix_bits; /* of the subnet; 0: there is none */
    uint32_t source;      /* the caller's assigned address on this network; 0: it has none */
    bool is_shared;       /* the caller is on this network */
};

/* ------------------------------------------------------------------------------- for the model */

/* False: the node has no such network, or no node of the system is a container. */
bool networks_interface(struct sq_env *env, sq_node node, uint32_t index,
                        struct networks_interface *interface);
bool networks_is_container(struct sq_env *env);

/* ------------------------------------------------------------------------------ for the engine */

/* The node's first assigned address, or else `otherwise`. */
uint32_t networks_main_address(const struct run_spec *spec, sq_node node, uint32_t otherwise);
/* The node that has an assigned address, and its network; SQ_NODE_NONE: there is none. */
sq_node networks_find_assigned(const struct run_spec *spec, uint32_t address, uint32_t *network);

/* The following need a topology. Sets of networks have one bit for each. */

/* The networks on which the node has this name, which lacks the search domain. NAME.NETWORK is a
 * name on that network. */
uint64_t networks_with_name(const struct spec_dns *dns, sq_node node, const char *name);
/* The node's attachment to the asker's first network that is in the set and has both nodes.
 * NULL: there is none. */
const struct spec_attachment *networks_shared(const struct spec_dns *dns, sq_node asker,
                                              sq_node node, uint64_t networks);

#endif
