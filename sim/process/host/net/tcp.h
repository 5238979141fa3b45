/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The connections of a node's TCP sockets, which the files tcp*.c share. */
#ifndef SQUALL_PROCESS_TCP_H
#define SQUALL_PROCESS_TCP_H

#include "sim/process/host/net/tcp_buffer.h"
#include "sim/host/program/kernel.h"
#include "sim/host/traffic/traffic.h"

enum stream_kind {
    STREAM_NONE,
    STREAM_NODE,   /* to another node or to this one */
    STREAM_CLIENT, /* to a simulated client */
};

/* The connection of one of the program's sockets. */
struct stream {
    enum stream_kind kind;
    sq_node peer;
    uint32_t address; /* of the peer, as in struct kernel_peer */
    uint64_t id;      /* of this end, unique across all boots of the node */
    uint64_t peer_id; /* 0: not known yet */
    uint32_t sent;    /* numbered messages sent by this end */
    uint32_t received;
    struct flow flow;    /* the header of a segment without payload */
    uint32_t probes;     /* unanswered probes, or retries of the connection request */
    bool is_established; /* this end has finished the handshake */
    bool is_repeated;    /* the handshake had more than one SYN */
    bool is_pending;     /* it belongs to a listener, but is not yet in the accept queue */
    bool is_full;        /* the peer's receive buffer is */
    bool is_unread;      /* the simulated client has stopped reading */
    bool is_encrypted;   /* it uses TLS, or did until it closed its socket */
    bool ends_at_fin;    /* the simulated client closes its socket when it reads the end */
    int64_t active_ns;   /* the last message of the peer, data of this end, or the connect call */
    int64_t probe_ns;   /* the last probe or SYN; if it is pending or to a client, its next timer */
    int64_t pending_ns; /* since when is_pending is set */
    int64_t full_ns;    /* since when is_full is set */
    struct tcp_ignored *ignored; /* NULL until it sends with an option of tcp_ignored.c */
    int64_t clamped_ns;          /* belongs to that file too */
    uint32_t state;              /* of the socket at the last tcp_timer_run, like the options */
    struct shm_socket_options options;
    struct tcp_output out;
    struct tcp_input in;
    struct traffic_end traffic;
    struct tcp *tcp;           /* NULL: the peer is this node, or the link carries datagrams */
    struct tls *tls;           /* of the simulated client, or NULL */
    struct connection *client; /* NULL: the simulated client has closed its socket */
};

/* The stream of a socket. */
struct stream *tcp_stream(struct process *process, uint32_t socket);
/* Starts the stream of a socket that has none, for a connection with a program. */
struct stream *tcp_start_stream(struct process *process, uint32_t socket, struct shm_route route);
/* Explains in the program's log why connections to a port are slow or fail, once for each cause. */
enum tcp_hint { TCP_HINT_NAGLE, TCP_HINT_OVERFLOW, TCP_HINT_NO_PORT };
void tcp_hint(struct process *process, enum tcp_hint hint, uint16_t port);
/* A counter that grows when a connection with a program starts, fails or receives a message. */
uint64_t tcp_activity(const struct process *process);
/* Sends the connection request of a socket, for the first time or again. False: it was refused
 * immediately. */
bool tcp_send_request(struct process *process, uint32_t socket);
/* Asks the peer whether it still has the connection. */
void tcp_send_probe(struct process *process, uint32_t socket);
/* Ends the connection with an error. Received data stays readable. */
void tcp_fail(struct process *process, uint32_t socket, int error);
void tcp_receive_fin(struct process *process, struct shm_socket *own);
/* Ends the connection with ETIMEDOUT. With `resets`, it also sends a reset. */
void tcp_time_out(struct process *process, uint32_t socket, bool resets);

/* The simulated client sends data. With `is_part`, the next call continues the same write. */
void tcp_send_client(struct process *process, uint32_t socket, struct sq_buffer data, bool is_part);
/* The simulated client resets its connection. connection_closed is not called. */
void tcp_reset_client(struct process *process, uint32_t socket);
/* The same with a FIN. Data that the program sends afterwards causes a reset. */
void tcp_close_client(struct process *process, uint32_t socket);
/* True if a simulated client would find a listener on the port. */
bool tcp_has_listener(const struct process *process, uint32_t port);
/* True if the listener that this client would reach has a full accept queue. */
bool tcp_is_backlog_full(const struct process *process, uint32_t port, struct shm_address source);
/* The simulated client stops or resumes reading. While it does not read, it still receives the data
 * that the window allows. It may resume only while the program is idle. */
void tcp_set_client_reading(struct process *process, uint32_t socket, bool is_reading);

/* Replaces a cluster address with an endpoint of its Service. It stays if the packets are lost.
 * False: the Service rejects the connection. */
bool tcp_route_translate(struct process *process, uint32_t socket, struct shm_endpoint *to);
/* The way to an endpoint. For a published port, `to` becomes the node's own (tcp_route.c). */
struct shm_route tcp_route_find(const struct process *process, struct shm_endpoint *to);
/* The same before each connection request, and it updates the socket's stream. False: Docker's host
 * refuses the request. */
bool tcp_route_request(struct process *process, uint32_t socket, struct shm_endpoint *to);

/* Handles a KERNEL_RESET. False: the connection no longer exists. */
bool tcp_route_reset(struct process *process);

#define TCP_KUBELET_CLIENT  (1U << 20) /* the first that no load uses */
#define TCP_KUBELET_SOURCES 65536U

/* The source of a probe's connection. Such connections do not count as traffic. */
static inline struct shm_address tcp_kubelet_address(uint32_t connection)
{
    return shm_client_address(TCP_KUBELET_CLIENT + (connection % TCP_KUBELET_SOURCES));
}

/* The header of the socket's segments without payload (tcp_flow.c). */
struct flow tcp_flow_of(const struct shm_socket *socket);
/* Applies the maximum segment size of the handshake message that is being received. */
void tcp_flow_negotiate(struct process *process, struct stream *stream);
/* The payload of a full segment. */
uint32_t tcp_flow_segment_bytes(const struct flow *flow);
/* The largest IP packet of a message with this payload. */
uint16_t tcp_flow_packet_bytes(const struct flow *flow, uint32_t payload_bytes);

/* Runs the timers of a socket that are due, and schedules the next one. True: it has timed out. */
bool tcp_timer_run(struct process *process, uint32_t socket);
/* The same with the state and the options that the socket had in the last call. */
bool tcp_timer_rerun(struct process *process, uint32_t socket);

static inline struct shm_socket *tcp_socket(const struct process *process, uint32_t index)
{
    SHM_ASSERT(index != 0 && index < SHM_SOCKETS);
    return &process->shm->net.socket[index];
}

/* True if the simulated clients cannot reach the listener. Docker forwards a published port to the
 * container's own address, and a Service to the pod's. */
static inline bool tcp_is_hidden(const struct process *process, const struct shm_socket *listener)
{
    const struct spec_program *options = program_options(process->env);
    return (options->container_name[0] != '\0' || options->pod[0] != '\0') &&
           shm_address_is_loopback(listener->inet.own.address);
}

#endif
