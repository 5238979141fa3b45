/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Queries about the networks and aliases of containers (struct spec_topology).
 *
 * Every node has a default address (sim/base/node_address.h). On a network with a subnet, it uses
 * an assigned address instead (leases.h). Addresses are IPv4 in host order. */
#ifndef SQUALL_SIM_NETWORKS_H
#define SQUALL_SIM_NETWORKS_H

#include "squall.h"

struct node;
struct packet;
struct spec_attachment;
struct spec_dns;
struct world;

/* One node on one network, as the calling node sees it. */
struct networks_interface {
    uint32_t address;     /* 0: the default address */
    uint32_t prefix_bits; /* of the subnet; 0: there is none */
    uint32_t source;      /* the caller's assigned address on this network; 0: it has none */
    sq_node node;
    bool is_shared; /* the caller is on this network */
};

struct networks_port {
    sq_node node;
    uint16_t host_port;
    uint16_t port;
};

/* ------------------------------------------------------------------------------- for the model */

/* False: the node has no such network, or no node of the system is a container. */
bool networks_interface(struct sq_env *env, sq_node node, uint32_t index,
                        struct networks_interface *interface);
/* The same for each address in a subnet that a node has, or had last. False: there are no more. */
bool networks_assigned(struct sq_env *env, uint32_t index, struct networks_interface *interface);
/* The published TCP ports of all nodes. False: there are no more. */
bool networks_published(struct sq_env *env, uint32_t index, struct networks_port *port);
bool networks_is_container(struct sq_env *env);
bool networks_is_running(struct sq_env *env, sq_node node);
/* The containers of any node's pod, running or not. A node outside any pod is its only container.
 * NULL: there are no more. */
struct sq_env *networks_container(struct sq_env *env, sq_node node, uint32_t index);
/* True for the calling node, and for the other containers of its pod. */
bool networks_is_same_pod(struct sq_env *env, sq_node node);
/* The address of a node's pod; 0: the node is in none. */
uint32_t networks_pod_address(struct sq_env *env, sq_node node);
/* The node's default host name, which lasts for the run. */
const char *networks_host_name(struct sq_env *env);
/* The address in an entry of `extraHosts`. */
const char *networks_extra_address(const char *text);

/* ------------------------------------------------------------------------------ for the engine */

/* Call before each boot. True: the nodes' tables of addresses need an update. */
bool networks_on_start(struct node *node);
/* Call when the process has ended. */
void networks_on_stop(struct node *node, bool is_killed);
/* The node's next start creates a new container. */
void networks_recreate(struct node *node);

/* The pod gets a network namespace, while its containers are down. All but the first one have a new
 * address. */
void networks_on_sandbox(struct node *main, bool is_first);
/* The host name of the node's pod, which lasts for the run. */
const char *networks_pod_host_name(const struct node *node);

/* The node's latest default address. The containers of a pod have that of the main one. */
uint32_t networks_address(const struct node *node);
/* The node's first assigned address, or else `otherwise`. */
uint32_t networks_main_address(const struct node *node, uint32_t otherwise);
/* The same at the node's first start, or else its default address. */
uint32_t networks_first_address(const struct node *node);
/* True if this is one of the node's latest addresses, or a virtual one that it holds. */
bool networks_has_address(const struct node *node, uint32_t address);
/* True if the node's container had the address last, and nothing answers there now. 0 stands for
 * any of its addresses. */
bool networks_is_vacant(const struct node *node, uint32_t address);
/* True if a TCP segment for the node's former address reaches another running node. */
bool networks_is_misdirected(const struct node *node, const struct packet *packet);

/* The following need a topology. Sets of networks have one bit for each. */

/* The networks on which the node has this name, which lacks the search domain. NAME.NETWORK is a
 * name on that network. */
uint64_t networks_with_name(const struct spec_dns *dns, sq_node node, const char *name);
/* The node's attachment to the asker's first network that is in the set and has both nodes.
 * NULL: there is none. */
const struct spec_attachment *networks_shared(const struct spec_dns *dns, sq_node asker,
                                              sq_node node, uint64_t networks);

#endif
