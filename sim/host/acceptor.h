/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Acceptor: the incoming connections of a process, for callers whose policy requires connections
 * (sim/client/connection.h). */
#ifndef SQUALL_SIM_ACCEPTOR_H
#define SQUALL_SIM_ACCEPTOR_H

#include "sim/base/map.h"

#include <stdint.h>

struct node;
struct packet;

struct acceptor {
    struct map open;  /* caller -> its channel */
    uint32_t limit;   /* simultaneous connections; UINT32_MAX: unlimited */
    uint64_t asked;   /* connection requests so far */
    uint64_t refused; /* requests refused because of the limit */
};

/* Handles a packet that opens or closes a connection, or was sent over one. False: the process must
 * handle it. True: it is fully handled and may be released. */
bool acceptor_receive(struct node *node, const struct packet *packet);
/* The process accepts the connection, unless the limit is reached. */
void acceptor_accept(struct node *node, const struct packet *packet);
/* Refuses the connection because no process is running, and notifies the caller. */
void acceptor_refuse(struct node *node, const struct packet *packet);
/* The connection limit that the scenario configures. */
uint32_t acceptor_limit(const struct node *node);
/* Is the packet a connection request? */
bool acceptor_is_meant(const struct packet *packet);

#endif
