/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Measures the TCP traffic of real programs per hop, in the windows of usage.h. A tap follows one
 * connection from the caller's side. It also learns when the callee lets go of abandoned requests.
 * Taps schedule no event and write no trace record, so a run is the same with and without them.
 *
 * Connections within one node are not measured, nor are hops beyond TRAFFIC_HOPS_MAX. */
#ifndef SQUALL_SIM_TRAFFIC_H
#define SQUALL_SIM_TRAFFIC_H

#include "sim/spec/traffic.h"
#include "squall.h"

struct world;
struct traffic;
struct traffic_tap;

/* A socket's handle for a tap. All functions ignore a zeroed or an outdated handle. */
struct traffic_end {
    struct traffic_tap *tap;
    uint32_t serial;
    bool is_callee;
};

struct traffic_hop {
    bool is_load;
    uint32_t caller; /* the index of a load or a group */
    uint32_t callee; /* the index of a group */
    uint32_t port;
    const char *protocol;           /* NULL: unknown */
    struct traffic_counts total;    /* after the warm-up */
    struct traffic_counts *windows; /* by window of struct usage */
};

/* A program connects to a port of another node. `id` is unique among the node's connections. */
struct traffic_end traffic_connect(struct sq_env *env, sq_node peer, uint64_t id, uint16_t port);
/* The callee's end of the connection with that id. */
struct traffic_end traffic_accept(struct sq_env *env, sq_node peer, uint64_t id);
/* The caller has received the callee's acceptance. */
void traffic_establish(struct traffic_end end);
void traffic_send(struct traffic_end end, const void *data, size_t size);
void traffic_receive(struct traffic_end end, const void *data, size_t size);
/* The peer, or the callee of a built-in client, has closed its direction. */
void traffic_receive_end(struct traffic_end end);
/* The connection has ended with an error. */
void traffic_fail(struct traffic_end end);
/* The program has closed the socket. */
void traffic_close(struct traffic_end end);

/* A built-in client runs on the callee's node and has no socket, so it uses the callee's end. Its
 * traffic belongs to the request that the node is handling, or else to an earlier request. NULL
 * ends the handling. */
void traffic_set_request(struct sq_env *env, const struct sq_request *request);
/* Returns a zeroed handle if the connection was not accepted. */
struct traffic_end traffic_client_connect(struct sq_env *env, uint16_t port, bool is_accepted);
void traffic_client_send(struct traffic_end end, const void *data, size_t size);
void traffic_client_close(struct traffic_end end);

/* The node has stopped, and all its sockets are gone. */
void traffic_stop_node(struct world *world, sq_node node);
/* Ends the window before boundary number `boundary`. Traffic before boundary 0 is discarded. */
void traffic_sample(struct world *world, uint32_t boundary, bool is_measured);
/* Completes the hops at the end of a run, and lists those with traffic after the warm-up in the
 * order of caller, callee and port. Returns their number. */
uint32_t traffic_finish(const struct world *world,
                        const struct traffic_hop *hops[TRAFFIC_HOPS_MAX]);
/* The requests that programs still work on, including those whose caller has given up. */
uint32_t traffic_backlog(const struct world *world);

#endif
