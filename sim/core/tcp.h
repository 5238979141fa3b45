/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * TCP connections from one endpoint to another (transport: tcp). Messages between nodes arrive in
 * order and exactly once while their connection lives. A timer retransmits a lost message, and all
 * later messages wait for it. Each request to a node, and each response, has its own connection, as
 * in a pool, so it never waits for another message. */
#ifndef SQUALL_SIM_TCP_H
#define SQUALL_SIM_TCP_H

#include "sim/core/net.h"

struct tcp;

/* Creates one direction in the world's arena. A connection is aborted after `retries` timeouts, in
 * the sense of Linux's tcp_retries2. */
struct tcp *tcp_new(struct net *net, struct net_way way, struct link *link, uint32_t retries);
/* Takes over the packet reference. False: the message was not sent, because the connection broke
 * after the previous one. The next message opens a new connection. */
bool tcp_send(struct tcp *tcp, struct packet *packet);

/* The sending process died. Its connections are gone, but packets in flight still arrive. */
void tcp_end(struct tcp *tcp);
/* The receiving process died. A machine that is up closes its connections and notifies the sender.
 * A machine without power stays silent until something is sent to it again. */
void tcp_hang_up(struct tcp *tcp, bool is_silent);
/* Is there a connection, that is, has a message or a request been sent? */
bool tcp_is_open(const struct tcp *tcp);
/* The one-way time of the latest request or response that has arrived; 0: none has. */
int64_t tcp_transit_ns(const struct tcp *tcp);
/* Resets the connection, as a middlebox would. Its data is lost, and the sender is notified. */
void tcp_reset(struct tcp *tcp);
/* Resets the retransmission backoff: waiting messages get an undoubled timeout. */
void tcp_hurry(struct tcp *tcp);
void tcp_renew_chance(struct tcp *tcp, uint64_t chance); /* see rng_renew */

/* Private connections run in the same direction as the shared one of a link, each with its own
 * order and timer. tcp_hurry and tcp_renew_chance of the shared connection include them. */
struct tcp_owner {
    void (*on_broken)(const struct tcp_owner *owner, enum sq_status how);
    void (*on_progress)(const struct tcp_owner *owner);                      /* see tcp_await */
    void (*on_retransmit)(const struct tcp_owner *owner, uint32_t segments); /* of data */
    void *context;
    uint64_t tag;
    struct flow flow; /* identifies the opposite direction of the connection */
};
struct tcp *tcp_claim(struct tcp *shared, const struct tcp_owner *owner);
/* Replaces the `retries` of tcp_new until the private connection is claimed again. */
void tcp_set_retries(struct tcp *tcp, uint32_t retries);
/* The owner gives up a private connection. It is reused once all its messages are acknowledged. */
void tcp_release(struct tcp *tcp);
/* Resets both directions of the private connections that the chooser selects. It is asked once for
 * each connection. `there` and `back` are the shared connections of two opposite links, or NULL. */
void tcp_reset_private(struct tcp *there, struct tcp *back, struct net_chooser chooser);
/* tcp_hurry for the private connections alone. `shared` may be NULL. */
void tcp_hurry_private(struct tcp *shared);
/* The sending host lost power: tcp_end and tcp_release for all private connections. */
void tcp_end_private(struct tcp *shared);
/* How long messages have been waiting without any acknowledgement; -1: none is waiting. */
int64_t tcp_waited_ns(struct tcp *tcp);

#endif
