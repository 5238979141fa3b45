/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * TCP connections between programs: the part of the kernel that works without the process. It
 * accepts connections, buffers data and answers probes while the process is paused, and closes the
 * connections of a process that was killed.
 *
 * A connection is a socket on each node, and each knows the id of the other. With `transport: tcp`,
 * each direction has its own order and retransmission timer (sim/host/program/kernel.h). Over
 * datagrams, a lost message resets its connection. A sender may have as many bytes in flight as the
 * receiver's buffer holds. Messages within one node take no time and do not enter the network.
 *
 * The request of a simulated client has already crossed the network, so its data arrives without
 * further delay. */
#include "sim/process/host/net/tcp.h"
#include "sim/process/host/kept_state.h"
#include "sim/process/host/net/time_wait.h"
#include "sim/host/program/backlog.h"
#include "sim/host/program/lifecycle.h"
#include "sim/host/program/services.h"

#include <errno.h>
#include <netinet/in.h>
#include <poll.h>
#include <stdio.h>

#define CLIENT_PORT 40000
#define PORT_BITS   16
#define LOCAL_MAX   4 /* messages to this node that wait at a time */

enum message_kind {
    MESSAGE_OPEN, /* word and to: see request_message */
    MESSAGE_OPENED,
    MESSAGE_DATA,  /* word: enum data_kind */
    MESSAGE_TAKEN, /* word: bytes */
    MESSAGE_END,
    MESSAGE_RESET, /* this one and the following have no number */
    MESSAGE_PROBE,
    MESSAGE_ALIVE,
};

enum data_kind { DATA_FIRST, DATA_CONTINUED, DATA_QUEUED };

struct message {
    uint16_t kind;    /* enum message_kind */
    uint16_t is_ipv6; /* of MESSAGE_OPEN */
    uint32_t word;
    uint64_t from; /* stream->id of the sender */
    uint64_t to;
    uint64_t number; /* sequence number */
};

struct streams {
    uint64_t made;
    uint64_t changes; /* messages that it has received, and connections that have failed */
    uint32_t end;     /* higher entries are not initialized */
    uint32_t local_count;
    struct {
        struct message message;
        struct sq_buffer data;
    } local[LOCAL_MAX];
    struct stream stream[SHM_SOCKETS];
};

static struct shm_socket *socket_at(const struct process *process, uint32_t index)
{
    SHM_ASSERT(index != 0 && index < SHM_SOCKETS);
    return &process->shm->net.socket[index];
}

struct stream *tcp_stream(struct process *process, uint32_t socket)
{
    struct streams *streams = process->streams;
    SHM_ASSERT(socket < SHM_SOCKETS);
    while (streams->end <= socket) {
        streams->stream[streams->end++] = (struct stream){.kind = STREAM_NONE};
    }
    return &streams->stream[socket];
}

/* An id holds the socket index, and differs from those of earlier sockets at that index. */
static struct stream *start_stream(struct process *process, uint32_t socket, struct shm_route route)
{
    struct stream *stream = tcp_stream(process, socket);
    SHM_ASSERT(stream->kind == STREAM_NONE);
    socket_at(process, socket)->tcp.has_program = true;
    *stream = (struct stream){.kind = STREAM_NODE,
                              .peer = route.node,
                              .flow = tcp_flow_of(socket_at(process, socket)),
                              .address = route.address,
                              .id = (uint64_t)process->env->incarnation << 48 |
                                    ++process->streams->made * SHM_SOCKETS | socket,
                              .active_ns = kernel_now(process->env)};
    return stream;
}

uint64_t tcp_activity(const struct process *process)
{
    return process->streams->made + process->streams->changes;
}

/* 0: the connection no longer exists. */
static uint32_t find_socket(struct process *process, uint64_t id)
{
    const uint32_t index = (uint32_t)(id % SHM_SOCKETS);
    const struct stream *stream = &process->streams->stream[index];
    return index < process->streams->end && stream->kind == STREAM_NODE && stream->id == id ? index
                                                                                            : 0;
}

/* ------------------------------------------------------------------------------------- sending */

static struct kernel_peer peer_of(const struct stream *route, enum message_kind kind)
{
    struct kernel_peer peer = {route->peer, route->address, route->flow};
    peer.flow.purpose = kind == MESSAGE_OPEN                             ? FLOW_OPENING
                        : kind == MESSAGE_PROBE || kind == MESSAGE_ALIVE ? FLOW_PROBE
                                                                         : FLOW_DATA;
    if (kind == MESSAGE_DATA) {
        peer.flow.packet_bytes = tcp_flow_packet_bytes(&route->flow, route->write_bytes);
    }
    return peer;
}

static void transmit(struct process *process, const struct stream *route,
                     const struct message *message, struct sq_buffer data)
{
    SHM_ASSERT(data.size == 0 || message->kind == MESSAGE_DATA);
    struct streams *streams = process->streams;
    if (route->peer != process->env->self) {
        kernel_send(process->env, peer_of(route, (enum message_kind)message->kind), route->tcp,
                    (const struct sq_buffer[]){{message, sizeof(*message)}, data});
        return;
    }
    if (route->address != 0 &&
        !shm_hosts_is_own(&process->shm->hosts, shm_address_from_ipv4(route->address))) {
        return; /* an old address of this node, or an address on another network */
    }
    SHM_ASSERT(streams->local_count < LOCAL_MAX);
    streams->local[streams->local_count].message = *message;
    streams->local[streams->local_count++].data = data;
}

/* Responds to the message that is being received. The response is not retransmitted. */
static void send_once(struct process *process, sq_node peer, struct message message)
{
    transmit(process, &(struct stream){.peer = peer, .flow = kernel_reply_flow(process->env)},
             &message, (struct sq_buffer){NULL, 0});
}

/* Sends a message of a connection that is not retransmitted. */
static void send_unnumbered(struct process *process, const struct stream *stream,
                            struct message message)
{
    struct stream route = *stream;
    route.tcp = NULL;
    transmit(process, &route, &message, (struct sq_buffer){NULL, 0});
}

/* Sends the next message of a connection. */
static void send_next(struct process *process, struct stream *stream, struct message message,
                      struct sq_buffer data)
{
    SHM_ASSERT(stream->kind == STREAM_NODE);
    message.from = stream->id;
    message.to = stream->peer_id;
    message.number = stream->sent++;
    transmit(process, stream, &message, data);
}

static void send_kind(struct process *process, struct stream *stream, enum message_kind kind)
{
    send_next(process, stream, (struct message){.kind = (uint16_t)kind},
              (struct sq_buffer){NULL, 0});
}

static void open_route(struct process *process, struct stream *stream)
{
    const bool is_local = stream->peer == process->env->self;
    stream->tcp =
        is_local ? NULL : kernel_connect(process->env, peer_of(stream, MESSAGE_OPEN), stream->id);
}

/* The size of a message affects its transmission time, so a request holds IPv4 endpoints in its
 * header. `word` has both ports and `to` has both addresses, with the source in the upper half. */
static struct message request_message(const struct shm_inet *ends, uint64_t from)
{
    return (struct message){.kind = MESSAGE_OPEN,
                            .is_ipv6 = ends->peer.address.family == AF_INET6,
                            .word = (uint32_t)ends->own.port << PORT_BITS | ends->peer.port,
                            .from = from,
                            .to = (uint64_t)shm_address_route(ends->own.address) << 32 |
                                  shm_address_route(ends->peer.address)};
}

/* The endpoints in a request, as its receiver sees them. */
static struct shm_inet request_ends(const struct message *message)
{
    SHM_ASSERT(message->kind == MESSAGE_OPEN);
    const uint32_t family = message->is_ipv6 != 0 ? AF_INET6 : AF_INET;
    const struct shm_address own = shm_address_from_ipv4((uint32_t)message->to);
    const struct shm_address peer = shm_address_from_ipv4((uint32_t)(message->to >> 32));
    return (struct shm_inet){
        .own = {shm_address_in_family(own, family), (uint16_t)message->word},
        .peer = {shm_address_in_family(peer, family), (uint16_t)(message->word >> PORT_BITS)}};
}

bool tcp_send_request(struct process *process, uint32_t socket)
{
    struct stream *stream = tcp_stream(process, socket);
    SHM_ASSERT(stream->kind == STREAM_NODE && stream->peer_id == 0);
    struct shm_inet ends = socket_at(process, socket)->inet;
    if (!tcp_route_request(process, socket, &ends.peer)) {
        tcp_fail(process, socket, ECONNREFUSED);
        return false;
    }
    const struct message request = request_message(&ends, stream->id);
    kernel_abort(stream->tcp);
    open_route(process, stream);
    stream->sent = 1;
    stream->probe_ns = kernel_now(process->env);
    transmit(process, stream, &request, (struct sq_buffer){NULL, 0});
    return true;
}

void tcp_send_probe(struct process *process, uint32_t socket)
{
    const struct stream *stream = tcp_stream(process, socket);
    SHM_ASSERT(stream->kind == STREAM_NODE);
    send_unnumbered(
        process, stream,
        (struct message){.kind = MESSAGE_PROBE, .from = stream->id, .to = stream->peer_id});
}

void tcp_fail(struct process *process, uint32_t socket, int error)
{
    struct shm_socket *own = socket_at(process, socket);
    struct stream *stream = tcp_stream(process, socket);
    SHM_ASSERT(stream->kind != STREAM_NONE);
    process->streams->changes++;
    traffic_fail(stream->traffic);
    kernel_abort(stream->tcp);
    if (stream->kind == STREAM_NODE && own->state == SOCKET_CONNECTING) {
        services_on_connect(process->env, stream->peer, false);
    }
    stream->kind = STREAM_NONE;
    if (own->state != SOCKET_CONNECTING && own->state != SOCKET_OPEN) {
        return;
    }
    own->error = error != ECONNRESET               ? error
                 : own->state == SOCKET_CONNECTING ? ECONNREFUSED
                 : own->tcp.has_fin                ? EPIPE
                                                   : ECONNRESET;
    own->state = SOCKET_IDLE;
    own->is_ended = own->is_shut = true;
    own->tcp.closed_first = false;
    shm_notify(process->shm, own->description, SHM_ALL_EVENTS);
}

static void send_reset(struct process *process, sq_node peer, uint64_t to)
{
    send_once(process, peer, (struct message){.kind = MESSAGE_RESET, .to = to});
}

void tcp_time_out(struct process *process, uint32_t socket, bool resets)
{
    const struct stream *stream = tcp_stream(process, socket);
    if (resets) {
        send_unnumbered(process, stream,
                        (struct message){.kind = MESSAGE_RESET, .to = stream->peer_id});
    }
    tcp_fail(process, socket, ETIMEDOUT);
}

/* ----------------------------------------------------------------------------------- accepting */

/* How well a socket matches the destination of a connection; 0: not at all. A simulated client
 * also reaches a listener that is bound to a loopback address or only to IPv6. */
static uint32_t match_of(const struct shm_socket *socket, const struct shm_inet *ends,
                         bool is_client)
{
    const struct shm_endpoint *bound = &socket->inet.own;
    if (socket->state != SOCKET_LISTENING || !shm_is_tcp(socket) || bound->port != ends->own.port) {
        return 0;
    }
    if (shm_address_overlaps(bound->address, ends->own.address) &&
        shm_uses_interface(socket, shm_address_interface(ends->own.address))) {
        return (shm_address_is_any(bound->address) ? 3U : 5U) + (socket->family == AF_INET);
    }
    return is_client ? 1U + (socket->family == AF_INET) : 0;
}

/* Among equal listeners (SO_REUSEPORT), a hash of the source decides. One that is hidden from a
 * client comes last. NULL: nothing listens. */
static struct shm_socket *find_listener(const struct process *process, const struct shm_inet *ends,
                                        bool is_client)
{
    struct shm_socket *best = NULL;
    uint64_t best_score = 0;
    const uint64_t peer = (uint64_t)shm_address_route(ends->peer.address) << 32 |
                          (uint64_t)ends->peer.port << PORT_BITS;
    for (uint32_t i = 1; i <= process->shm->net.listener_end; i++) {
        const uint64_t match = match_of(socket_at(process, i), ends, is_client);
        uint64_t source = peer | i;
        uint64_t score = match == 0 ? 0 : match << 32 | shm_random(&source) >> 32;
        score = match > 0 && is_client && tcp_is_hidden(process, socket_at(process, i)) ? 1 : score;
        if (score > best_score) {
            best = socket_at(process, i);
            best_score = score;
        }
    }
    return best;
}

/* Adds a socket to the accept queue; 0: none is free. */
static uint32_t add_accepted(struct process *process, struct shm_socket *listener,
                             const struct shm_inet *ends)
{
    SHM_ASSERT(process->shm->holder == SHM_THREADS);
    const uint32_t index = shm_socket_new(process->shm, listener->family, SOCK_STREAM);
    if (index != 0) {
        struct shm_socket *socket = socket_at(process, index);
        socket->state = SOCKET_OPEN;
        socket->options = listener->options;
        socket->transport = IPPROTO_TCP;
        socket->inet = *ends;
        socket->tcp.phase = CONNECT_DONE;
        socket->tcp.window = SHM_WINDOW;
        socket->tcp.is_accepted = true;
        shm_backlog_push(process->shm, listener, index);
    }
    return index;
}

static struct shm_inet client_ends(const struct process *process, uint32_t port,
                                   struct shm_address source)
{
    SHM_ASSERT(port < SHM_PORTS);
    return (struct shm_inet){.own = {shm_own_address(process->shm), (uint16_t)port},
                             .peer = {source, CLIENT_PORT}};
}

bool tcp_is_backlog_full(const struct process *process, uint32_t port, struct shm_address source)
{
    const struct shm_inet ends = client_ends(process, port, source);
    const struct shm_socket *listener = find_listener(process, &ends, true);
    return listener != NULL && listener->backlog_count > listener->backlog_max;
}

uint32_t tcp_open_client(struct process *process, uint32_t port, struct shm_address source,
                         struct connection *client)
{
    struct shm_inet ends = client_ends(process, port, source);
    struct shm_socket *listener = find_listener(process, &ends, true);
    if (listener != NULL && tcp_is_hidden(process, listener)) {
        services_on_loopback_refusal(process->env, port);
        listener = NULL;
    }
    if (listener != NULL && listener->inet.own.address.family == AF_INET6) {
        ends.own.address = shm_address_ipv6_of(ends.own.address);
        ends.peer.address = shm_address_ipv6_of(source);
    }
    const uint32_t socket = listener != NULL ? add_accepted(process, listener, &ends) : 0;
    const struct traffic_end end =
        traffic_client_connect(process->env, (uint16_t)port, socket != 0);
    if (socket == 0) {
        return SHM_SOCKETS;
    }
    *tcp_stream(process, socket) =
        (struct stream){.kind = STREAM_CLIENT, .client = client, .traffic = end};
    return socket;
}

static void open_window(struct process *process, struct shm_socket *own, uint32_t size)
{
    SHM_ASSERT(shm_is_tcp(own));
    if (own->tcp.window == 0 && size > 0) {
        shm_notify(process->shm, own->description, POLLOUT | POLLWRNORM);
    }
    own->tcp.window += size;
}

void tcp_send_client(struct process *process, uint32_t socket, struct sq_buffer data, bool is_part)
{
    traffic_client_send(tcp_stream(process, socket)->traffic, data.data, data.size);
    (is_part ? shm_put_part : shm_put)(process->shm, socket, data.data, (uint32_t)data.size);
}

void tcp_reset_client(struct process *process, uint32_t socket)
{
    SHM_ASSERT(tcp_stream(process, socket)->kind == STREAM_CLIENT);
    traffic_client_close(tcp_stream(process, socket)->traffic);
    tcp_fail(process, socket, ECONNRESET);
}

static void receive_fin(struct process *process, struct shm_socket *own)
{
    own->tcp.has_fin = own->is_ended = true;
    own->state = own->is_shut ? SOCKET_IDLE : own->state;
    shm_notify(process->shm, own->description, SHM_ALL_EVENTS);
}

void tcp_close_client(struct process *process, uint32_t socket)
{
    struct stream *stream = tcp_stream(process, socket);
    SHM_ASSERT(stream->kind == STREAM_CLIENT && stream->client != NULL);
    traffic_client_close(stream->traffic);
    stream->client = NULL;
    if (socket_at(process, socket)->state == SOCKET_OPEN) {
        receive_fin(process, socket_at(process, socket));
    }
}

void tcp_set_client_reading(struct process *process, uint32_t socket, bool is_reading)
{
    struct shm_socket *own = socket_at(process, socket);
    struct stream *stream = tcp_stream(process, socket);
    SHM_ASSERT(stream->kind == STREAM_CLIENT);
    if (stream->is_unread && is_reading) {
        open_window(process, own, SHM_WINDOW - own->tcp.window);
    }
    stream->is_unread = !is_reading;
}

/* True if the request repeats one that was accepted. The reply may have been lost. */
static bool answer_again(struct process *process, sq_node from, const struct message *message)
{
    for (uint32_t i = 1; i < process->streams->end; i++) {
        const struct stream *stream = tcp_stream(process, i);
        if (stream->kind == STREAM_NODE && stream->peer == from &&
            stream->peer_id == message->from) {
            send_once(
                process, from,
                (struct message){.kind = MESSAGE_OPENED, .from = stream->id, .to = message->from});
            return true;
        }
    }
    return false;
}

/* A full accept queue ignores the request, and the peer repeats it later. */
static bool on_open(struct process *process, sq_node from, const struct message *message)
{
    const struct shm_inet ends = request_ends(message);
    if (answer_again(process, from, message)) {
        return false;
    }
    struct shm_socket *listener = find_listener(process, &ends, false);
    if (listener == NULL) {
        send_reset(process, from, message->from);
        return false;
    }
    const bool has_room = listener->backlog_count <= listener->backlog_max;
    const uint32_t socket = has_room ? add_accepted(process, listener, &ends) : 0;
    if (socket == 0) {
        return false;
    }
    socket_at(process, socket)->tcp.is_local = from == process->env->self;
    const uint32_t source =
        shm_address_is_loopback(ends.peer.address) ? 0 : shm_address_route(ends.peer.address);
    struct stream *stream = start_stream(process, socket, (struct shm_route){from, source});
    stream->peer_id = message->from;
    stream->received = 1;
    stream->traffic = traffic_accept(process->env, from, message->from);
    tcp_flow_negotiate(process, stream);
    open_route(process, stream);
    send_kind(process, stream, MESSAGE_OPENED);
    tcp_timer_run(process, socket);
    return true;
}

/* ----------------------------------------------------------------------------------- receiving */

static void reset(struct process *process, uint32_t socket, uint64_t peer_id)
{
    send_reset(process, tcp_stream(process, socket)->peer, peer_id);
    tcp_fail(process, socket, ECONNRESET);
}

static void on_numbered(struct process *process, uint32_t socket, const struct message *message,
                        struct sq_buffer data)
{
    struct shm_socket *own = socket_at(process, socket);
    struct stream *stream = tcp_stream(process, socket);
    SHM_ASSERT(stream->kind == STREAM_NODE && message->number == stream->received);
    stream->received++;
    if (message->kind == MESSAGE_OPENED) {
        stream->peer_id = message->from;
        tcp_flow_negotiate(process, stream);
        traffic_establish(stream->traffic);
        services_on_connect(process->env, stream->peer, true);
        if (stream->peer == process->env->self && shm_address_is_loopback(own->inet.peer.address)) {
            own->tcp.peer = find_socket(process, message->from);
            socket_at(process, own->tcp.peer)->tcp.peer = socket;
        }
        own->state = SOCKET_OPEN;
        shm_notify(process->shm, own->description, SHM_ALL_EVENTS);
        tcp_timer_run(process, socket);
    } else if (message->kind == MESSAGE_DATA && message->word == DATA_QUEUED) {
        traffic_receive(stream->traffic, data.data, data.size);
    } else if (message->kind == MESSAGE_DATA && own->is_ended && own->is_shut) {
        reset(process, socket, message->from);
    } else if (message->kind == MESSAGE_DATA) {
        traffic_receive(stream->traffic, data.data, data.size);
        (message->word == DATA_FIRST ? shm_put : shm_put_part)(process->shm, socket, data.data,
                                                               (uint32_t)data.size);
    } else if (message->kind == MESSAGE_TAKEN) {
        open_window(process, own, message->word);
        stream->is_full = false;
    } else if (message->kind == MESSAGE_END) {
        traffic_receive_end(stream->traffic);
        receive_fin(process, own);
    }
}

/* Returns true if the program can see a change. */
static bool receive(struct process *process, sq_node from, const struct message *message,
                    struct sq_buffer data)
{
    process->streams->changes++;
    if (message->kind == MESSAGE_OPEN) {
        return on_open(process, from, message);
    }
    if (message->kind == MESSAGE_END) {
        time_wait_on_fin(process, message->to);
    } else if (message->kind == MESSAGE_DATA || message->kind == MESSAGE_RESET) {
        time_wait_on_abort(process, message->to);
    }
    const uint32_t socket = find_socket(process, message->to);
    struct stream *stream = tcp_stream(process, socket);
    const bool is_known = socket != 0 && (stream->peer_id == 0 || message->from == 0 ||
                                          stream->peer_id == message->from);
    if (!is_known) { /* a socket that was closed still accepts FIN and window updates */
        if (message->kind == MESSAGE_DATA || message->kind == MESSAGE_OPENED ||
            message->kind == MESSAGE_PROBE) {
            send_reset(process, from, message->from);
        }
        return false;
    }
    if (message->kind == MESSAGE_RESET) {
        tcp_fail(process, socket, ECONNRESET);
        return true;
    }
    if (stream->peer_id != 0 || message->kind == MESSAGE_OPENED) {
        stream->active_ns = kernel_now(process->env);
        stream->probes = 0;
    }
    if (message->kind == MESSAGE_PROBE) {
        send_once(process, from,
                  (struct message){.kind = MESSAGE_ALIVE, .from = stream->id, .to = message->from});
    }
    if (message->kind > MESSAGE_RESET || message->number < stream->received) {
        return false;
    }
    if (message->number > stream->received) { /* a datagram was lost */
        reset(process, socket, message->from);
    } else {
        on_numbered(process, socket, message, data);
    }
    return true;
}

/* Delivers the messages that this node has sent to itself. */
static bool deliver_local(struct process *process)
{
    struct streams *streams = process->streams;
    bool has_work = false;
    while (streams->local_count > 0) {
        const struct message message = streams->local[0].message;
        const struct sq_buffer data = streams->local[0].data;
        memmove(streams->local, streams->local + 1,
                --streams->local_count * sizeof(streams->local[0]));
        has_work = receive(process, process->env->self, &message, data) || has_work;
    }
    return has_work;
}

/* ---------------------------------------------------------------------------- from the program */

/* Gives up the connection of a socket. `state` is the one that it had last. */
static void close_stream(struct process *process, uint32_t socket, uint32_t state, bool resets)
{
    struct stream *stream = tcp_stream(process, socket);
    const struct stream old = *stream;
    traffic_close(old.traffic);
    stream->traffic = (struct traffic_end){0};
    if (old.kind == STREAM_NODE && old.peer_id == 0) {
        kernel_abort(old.tcp);
    } else if (old.kind == STREAM_NODE) {
        if (state == SOCKET_OPEN && (resets || !socket_at(process, socket)->is_shut)) {
            send_kind(process, stream, resets ? MESSAGE_RESET : MESSAGE_END);
        }
        kernel_close(old.tcp);
    }
    stream->kind = STREAM_NONE;
    if (old.kind == STREAM_CLIENT && old.client != NULL) {
        process->hooks->on_client_close(process, old.client, resets);
    }
}

/* Resets the connection of a socket, or those in its accept queue. */
static void on_disconnect(struct process *process, uint32_t socket)
{
    struct shm_socket *own = socket_at(process, socket);
    const uint32_t state = own->state;
    own->state = SOCKET_IDLE;
    close_stream(process, socket, state, true);
    for (uint32_t i = shm_backlog_pop(process->shm, own); i != 0;
         i = shm_backlog_pop(process->shm, own)) {
        close_stream(process, i, socket_at(process, i)->state, true);
        shm_socket_free(process->shm, i);
        deliver_local(process);
    }
}

/* If the program has skipped a switch, the socket may already show what it has done later. */
static void on_send(struct process *process, struct shm_record_send send, struct sq_buffer data)
{
    const uint32_t socket = send.socket;
    const bool is_past = process->shm->skips > 0;
    SHM_ASSERT(is_past ? send.is_plain : !send.is_queued);
    process->shm->skips -= send.is_queued ? 1 : 0;
    struct shm_socket *own = socket_at(process, socket);
    struct stream *stream = tcp_stream(process, socket);
    traffic_send(stream->traffic, data.data, data.size);
    process->has_sent |= stream->kind == STREAM_CLIENT ||
                         (stream->kind == STREAM_NODE && stream->peer != process->env->self);
    if (stream->kind == STREAM_CLIENT && stream->client == NULL) {
        tcp_fail(process, socket, ECONNRESET);
    } else if (stream->kind == STREAM_CLIENT) {
        open_window(process, own, stream->is_unread ? 0 : (uint32_t)data.size);
        process->hooks->on_client_data(process, stream->client, data.data, data.size);
    } else if (stream->kind == STREAM_NODE) {
        stream->write_bytes =
            flow_packet_bytes(data.size + (send.is_continued ? stream->write_bytes : 0));
        const enum data_kind kind = send.is_queued      ? DATA_QUEUED
                                    : send.is_continued ? DATA_CONTINUED
                                                        : DATA_FIRST;
        send_next(process, stream, (struct message){.kind = MESSAGE_DATA, .word = kind}, data);
        stream->active_ns = kernel_now(process->env);
        stream->full_ns = stream->is_full ? stream->full_ns : stream->active_ns;
        stream->is_full = !is_past && own->tcp.window == 0;
        (is_past ? tcp_timer_rerun : tcp_timer_run)(process, socket);
    }
}

static void on_connect(struct process *process, uint32_t socket)
{
    struct shm_endpoint peer = socket_at(process, socket)->inet.peer;
    struct stream *stream = start_stream(process, socket, tcp_route_find(process, &peer));
    stream->traffic = traffic_connect(process->env, stream->peer, stream->id, peer.port);
    tcp_send_request(process, socket);
    deliver_local(process);
    tcp_timer_run(process, socket);
}

void tcp_record(struct process *process, const struct shm_record *record, const void *data)
{
    const uint32_t socket = record->net.socket;
    if (socket == CONSOLE) {
        process->has_sent = true;
        process->hooks->on_console(process, data, record->size);
        return;
    }
    SHM_ASSERT(shm_is_tcp(socket_at(process, socket)) &&
               socket_at(process, socket)->state != SOCKET_FREE);
    struct stream *stream = tcp_stream(process, socket);
    switch ((enum shm_net_record)record->kind) {
    case RECORD_CONNECT:
        on_connect(process, socket);
        break;
    case RECORD_LISTEN:
        backlog_on_listen(process->env);
        lifecycle_on_listen(process->env);
        break;
    case RECORD_SEND:
        on_send(process, record->send, (struct sq_buffer){data, record->size});
        break;
    case RECORD_TAKEN:
        if (stream->kind == STREAM_NODE) {
            send_next(process, stream,
                      (struct message){.kind = MESSAGE_TAKEN, .word = record->taken.bytes},
                      (struct sq_buffer){NULL, 0});
        }
        break;
    case RECORD_END:
        if (stream->kind == STREAM_NODE) {
            send_kind(process, stream, MESSAGE_END);
        } else if (stream->kind == STREAM_CLIENT && stream->ends_at_fin && stream->client != NULL) {
            struct connection *client = stream->client;
            traffic_receive_end(stream->traffic);
            tcp_close_client(process, socket);
            process->hooks->on_client_close(process, client, false);
        }
        break;
    case RECORD_OPTIONS:
        tcp_timer_run(process, socket);
        break;
    case RECORD_DISCONNECT:
        on_disconnect(process, socket);
        break;
    case RECORD_CLOSE:
        SHM_ASSERT(socket_at(process, socket)->state == SOCKET_CLOSED);
        time_wait_on_close(process, socket);
        close_stream(process, socket, record->close.state,
                     shm_close_resets(socket_at(process, socket)));
        shm_socket_free(process->shm, socket);
        break;
    }
    deliver_local(process);
}

/* ----------------------------------------------------------------------------- from the engine */

static bool on_message(struct sq_env *env, sq_node from, const void *data, size_t size)
{
    struct message message;
    SHM_ASSERT(process_of(env)->shm->holder == SHM_THREADS);
    if (udp_is_datagram(data, size)) {
        return udp_receive(process_of(env), from, data, size);
    }
    SHM_ASSERT(size >= sizeof(message));
    memcpy(&message, data, sizeof(message));
    return receive(
        process_of(env), from, &message,
        (struct sq_buffer){(const char *)data + sizeof(message), size - sizeof(message)});
}

/* A connection request that times out is left to its own timer. */
static bool on_broken(struct sq_env *env, uint64_t tag, enum sq_status how)
{
    struct process *process = process_of(env);
    const uint32_t socket = find_socket(process, tag);
    if (socket == 0 || (how == SQ_E_TIMEOUT && tcp_stream(process, socket)->peer_id == 0)) {
        return false;
    }
    tcp_fail(process, socket, how == SQ_E_TIMEOUT ? ETIMEDOUT : ECONNRESET);
    return true;
}

static bool on_timer(struct sq_env *env)
{
    struct process *process = process_of(env);
    bool has_work = false;
    for (uint32_t i = 1; i < process->streams->end; i++) {
        has_work = tcp_timer_run(process, i) || has_work;
        has_work = deliver_local(process) || has_work;
    }
    return has_work;
}

/* An unaccepted connection is reset, like one with unread data. */
static void on_process_exit(struct sq_env *env)
{
    struct process *process = process_of(env);
    if (process->shm == NULL) {
        return;
    }
    kept_state_save(process);
    for (uint32_t i = 1; i <= process->shm->net.socket_end; i++) {
        const struct shm_socket *socket = socket_at(process, i);
        const struct stream *stream = tcp_stream(process, i);
        if (socket->state == SOCKET_FREE || !shm_is_tcp(socket)) {
            continue;
        }
        if (stream->kind == STREAM_NODE && stream->peer != env->self) {
            close_stream(process, i, socket->state,
                         shm_close_resets(socket) || socket->description == 0);
        }
    }
}

static void wake(struct sq_env *env, void *unused)
{
    (void)unused;
    run_after_handler(process_of(env));
}

void tcp_begin(struct process *process)
{
    static const struct kernel_ops ops = {on_message, on_broken, on_timer, on_process_exit, wake};
    struct sq_env *env = process->env;
    process->streams = env->mem->alloc(env, sizeof(*process->streams));
    memset(process->streams, 0, offsetof(struct streams, stream));
    time_wait_restore(process);
    kernel_attach(env, &ops);
}

/* --------------------------------------------------------------------------------------- trace */

void tcp_describe(const void *data, size_t size, char *text, size_t room)
{
    static const char *const words[] = {"connects to port", "accepted", "data",  "window update of",
                                        "end of data",      "reset",    "probe", "probe response"};
    struct message message;
    if (size > 0 && *(const char *)data == '{') { /* a line of JSON */
        (void)snprintf(text, room, "%.*s", (int)(size < 160 ? size : 160), (const char *)data);
        return;
    }
    if (udp_is_datagram(data, size)) {
        udp_describe(data, size, text, room);
        return;
    }
    if (size < sizeof(message)) {
        return;
    }
    memcpy(&message, data, sizeof(message));
    if (message.kind == MESSAGE_OPEN) {
        (void)snprintf(text, room, "%s %u", words[message.kind], request_ends(&message).own.port);
    } else if (message.kind == MESSAGE_TAKEN) {
        (void)snprintf(text, room, "%s %u bytes", words[message.kind], message.word);
    } else if (message.kind == MESSAGE_DATA) {
        char shown[41];
        size_t count = 0;
        for (const char *at = (const char *)data + sizeof(message);
             count < sizeof(shown) - 1 && count < size - sizeof(message); count++) {
            shown[count] = (char)(at[count] >= ' ' && at[count] <= '~' ? at[count] : '.');
        }
        shown[count] = '\0';
        (void)snprintf(text, room, "data, %s", shown);
    } else if (message.kind <= MESSAGE_ALIVE) {
        (void)snprintf(text, room, "%s", words[message.kind]);
    }
}
