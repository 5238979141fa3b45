/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What a run has shown about a program's place in a replicated store. It outlasts the program. */
#ifndef SQUALL_SIM_PEER_H
#define SQUALL_SIM_PEER_H

#include "sim/base/node_set.h"
#include "sim/host/program/first_reply.h"
#include "squall.h"

struct node;
struct packet;
struct spec_program;

/* The settings of a server that limit what it owes. They are the bytes of a reply. */
struct peer_settings {
    uint64_t never_leads;    /* 0 or 1 */
    uint64_t write_replicas; /* that a write needs if this server leads */
    uint64_t delay_ms;       /* by which it stays behind on purpose */
};

struct peer {
    struct node_set contacts; /* other nodes that have sent it a packet, or have received one */
    uint64_t packet_count;    /* that it has received from them */
    uint64_t bulk_bytes;      /* in those packets that are too large for a heartbeat */
    bool has_followed;
    bool led_before_faults;
    bool is_sentinel;  /* a Redis Sentinel runs on it */
    bool is_left_down; /* by the test of a failover */
    int64_t role_ns;   /* of its latest change of role */
    /* The options of the load's target, once squall reads the node as a replica; else NULL. */
    const struct spec_program *read_as;
    struct first_reply first_reply;
};

/* services.c keeps it for each node of a run with programs. */
struct peer *services_peer(const struct node *node);
void peer_on_packet(const struct node *node, const struct packet *packet);
/* Replaces sq_trace_ops.role for programs. */
void peer_set_role(struct sq_env *env, enum sq_role role);
void peer_on_sentinel(struct sq_env *env);
enum sq_role peer_role(struct sq_env *env);
bool peer_has_followed(struct sq_env *env);
const struct spec_program *peer_read_as(struct sq_env *env);

/* True for a read that the node must answer from its own copy. */
bool peer_is_replica_read(struct sq_env *env, struct sq_reply_to reply_to);
/* True if squall asks for the node's struct peer_settings. */
bool peer_is_settings_read(struct sq_env *env, struct sq_reply_to reply_to);
/* The name of the member that such a request asks the user's client to read. NULL: it is another
 * request. */
const char *peer_to_read(struct sq_env *env, const struct sq_request *request);

#endif
