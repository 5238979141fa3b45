/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A caller's connections, one to each node of its target group, if its policy requires connections.
 * Attempts that need one wait for it inside the stub. */
#ifndef SQUALL_SIM_CONNECTION_H
#define SQUALL_SIM_CONNECTION_H

#include "sim/core/net.h"

struct stub;
struct call;

/* Applies the stub's policy, which may be new. Connections that are still wanted are kept. */
void connection_adopt(struct stub *stub);
/* Frees all connections without notifying the peers. */
void connection_release(struct stub *stub);
/* The caller's process is exiting: its machine closes the open connections. */
void connection_end(const struct stub *stub);

/* Returns the connection on which to send to the node now, and starts connecting if there is none.
 * 0: the attempt must wait for attempt_ask or stub_on_refusal. */
uint32_t connection_use(struct stub *stub, sq_node node);
/* Returns a substitute if `node` is currently unreachable, otherwise `node`. */
sq_node connection_instead(const struct stub *stub, sq_node node);

/* Handles a reply that concerns a connection rather than a call. */
void connection_on_reply(struct stub *stub, const struct packet *packet);
/* Is a connection to the node established, or being established? */
bool connection_is_open(const struct stub *stub, sq_node node);
/* Resets the connection to the node, as a middlebox would. */
void connection_reset(struct stub *stub, sq_node node);
/* The node has closed the connections opened before `before_ns`. */
void connection_on_hang_up(struct stub *stub, sq_node node, int64_t before_ns);

#endif
