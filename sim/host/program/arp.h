/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Virtual addresses, which programs add to their nodes, and the ARP caches that decide which holder
 * a packet reaches. They follow Linux's net/ipv4/arp.c and net/core/neighbour.c with the defaults
 * of arp(7).
 *
 * An address is virtual once any node adds or awaits it. Until one is, `world->arp`
 * is NULL. ARP requests and replies of the kernel suffer the links' losses and faults, but the
 * sender knows their result immediately. Addresses are IPv4 in host order, and times are those of
 * kernel_now. */
#ifndef SQUALL_SIM_ARP_H
#define SQUALL_SIM_ARP_H

#include "sim/core/flow.h"
#include "squall.h"

#define ARP_ADDRESSES 256 /* virtual addresses in one run */

#define ARP_REACHABLE_NS INT64_C(30000000000) /* base_reachable_time_ms */
#define ARP_DELAY_NS     INT64_C(5000000000)  /* delay_first_probe_time */
#define ARP_RETRY_NS     INT64_C(1000000000)  /* retrans_time_ms */
#define ARP_PROBES       3                    /* ucast_solicit and mcast_solicit */

struct node;
struct packet;
struct world;

/* The rounds of requests for an address that no node answers. */
struct arp_rounds {
    int64_t fails_ns;  /* the end of the latest round */
    int64_t failed_ns; /* the end of the round before it */
};

/* Starts a round, unless one is in progress. */
void arp_rounds_start(struct arp_rounds *rounds, int64_t now_ns);
/* When the packet that was sent at `sent_ns` fails; INT64_MAX: it does not. */
int64_t arp_rounds_failure_ns(const struct arp_rounds *rounds, int64_t sent_ns);
/* How long the node trusts an entry of its cache. */
int64_t arp_reachable_ns(const struct node *node);

/* ------------------------------------------------------------------------------- for the model */

/* The node adds or removes an address. False: the run has too many virtual addresses. */
bool arp_set_holder(struct sq_env *env, uint32_t address, bool holds);
/* The node sends to an address of its subnet that no node has ever had. True: a program may still
 * add it, so it is now virtual. `target` names the destination for arp_finish. */
bool arp_await(struct sq_env *env, uint32_t address, const char *target);
/* The holder in the node's cache; SQ_NODE_NONE: there is none. */
sq_node arp_cached(struct sq_env *env, uint32_t address);
/* Removes that holder from the cache. False: the cache lacks the address. */
bool arp_delete(struct sq_env *env, uint32_t address);
/* The virtual addresses in the order of their first use. 0: there are no more. */
uint32_t arp_address(struct sq_env *env, uint32_t index);
/* The node to which this one sends a packet for a virtual address now; SQ_NODE_NONE: none. */
sq_node arp_resolve(struct sq_env *env, uint32_t address);
/* True if a TCP segment from this node travels to its connection's peer. If it reaches another
 * holder of its destination instead, that node responds with KERNEL_RESET. */
bool arp_passes(struct sq_env *env, sq_node peer, const struct flow *flow);

/* ------------------------------------------------------------------------------ for the engine */

bool arp_is_virtual(const struct world *world, uint32_t address);
bool arp_holds(const struct node *node, uint32_t address);
/* Keeps a datagram for which arp_resolve has found no holder, until one answers or the round of
 * requests ends. */
void arp_enqueue(struct node *node, struct packet *packet);
/* When a connection request for a virtual address fails, like arp_rounds_failure_ns. */
int64_t arp_failure_ns(const struct node *node, uint32_t address, int64_t sent_ns);
/* True if the node ignores a packet: it lacks the destination address, or has the source. */
bool arp_discards(const struct node *node, const struct packet *packet);
/* Updates the node's cache from a packet that it has received. */
void arp_hear(struct node *node, const struct packet *packet);
/* The node loses its virtual addresses and its cache. */
void arp_forget(struct node *node);
/* The run ends. An awaited address that no node has added counts as a refused connection. */
void arp_finish(struct world *world);

#endif
