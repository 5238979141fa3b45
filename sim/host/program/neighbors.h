/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The ARP cache of each node, as far as it decides when a connection to a stopped container fails
 * with EHOSTUNREACH. It follows Linux's net/core/neighbour.c with the defaults of arp(7).
 *
 * A node trusts an entry for 15 to 45 s after the last packet from that address. The next use then
 * starts a delay of 5 s and three probes. Until these have failed, packets are lost silently. From
 * then on, a packet starts three more probes, and fails with them. Times are those of kernel_now.
 */
#ifndef SQUALL_SIM_NEIGHBORS_H
#define SQUALL_SIM_NEIGHBORS_H

#include "sim/host/program/kernel.h"

struct neighbors;
struct world;

/* ------------------------------------------------------------------------------- for the model */

/* Call for each connection request that the node sends. */
void neighbors_use(struct sq_env *env, struct kernel_peer to);
/* When the request that was sent at `sent_ns` fails; INT64_MAX: it does not. */
int64_t neighbors_failure_ns(struct sq_env *env, struct kernel_peer to, int64_t sent_ns);

/* ------------------------------------------------------------------------------ for the engine */

/* Allocates in the world's arena. */
struct neighbors *neighbors_new(struct world *world);
/* The node has received a packet from another one. */
void neighbors_hear(struct node *node, sq_node from);

#endif
