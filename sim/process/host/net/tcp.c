/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * TCP connections between programs: the part of the kernel that works without the process. It
 * accepts connections, buffers data and answers probes while the process is paused, and closes the
 * connections of a process that was killed.
 *
 * A connection is a socket on each node, and each knows the id of the other. Over datagrams, a lost
 * message resets its connection. */
#include "sim/process/host/net/tcp.h"
#include "sim/base/units.h"
#include "sim/process/host/kept_state.h"
#include "sim/process/host/net/tcp_accept.h"
#include "sim/process/host/net/tcp_client.h"
#include "sim/process/host/net/tls.h"
#include "sim/process/host/net/tcp_ignored.h"
#include "sim/process/host/net/tcp_input.h"
#include "sim/process/host/net/tcp_output.h"
#include "sim/process/host/net/time_wait.h"
#include "sim/host/pod/endpoints.h"
#include "sim/host/program/backlog.h"
#include "sim/host/program/lifecycle.h"
#include "sim/host/program/program.h"
#include "sim/host/program/program_load.h"
#include "sim/host/program/services.h"
#include "sim/host/traffic/steps.h"

#include <errno.h>
#include <stdio.h>

struct stream *tcp_stream(struct process *process, uint32_t socket)
{
    struct streams *streams = process->streams;
    SHM_ASSERT(socket < SHM_SOCKETS);
    while (streams->end <= socket) {
        streams->stream[streams->end++] = (struct stream){.kind = STREAM_NONE};
    }
    return &streams->stream[socket];
}

static uint64_t first_id(const struct process *process)
{
    return (uint64_t)process->env->incarnation << 48;
}

/* An id holds the socket index, and differs from those of earlier sockets at that index. */
struct stream *tcp_start_stream(struct process *process, uint32_t socket, struct shm_route route)
{
    struct stream *stream = tcp_stream(process, socket);
    SHM_ASSERT(stream->kind == STREAM_NONE && stream->out.data == NULL);
    tcp_socket(process, socket)->tcp.has_program = true;
    *stream =
        (struct stream){.kind = STREAM_NODE,
                        .peer = route.node,
                        .flow = tcp_flow_of(tcp_socket(process, socket)),
                        .address = route.address,
                        .id = first_id(process) | ++process->streams->made * SHM_SOCKETS | socket,
                        .active_ns = kernel_now(process->env)};
    return stream;
}

void tcp_hint(struct process *process, enum tcp_hint hint, uint16_t port)
{
    static const char *const texts[] = {
        [TCP_HINT_NAGLE] =
            "without TCP_NODELAY, Nagle's algorithm delays a small write by up to 40 ms",
        [TCP_HINT_OVERFLOW] = "the accept queue is full, so new connections must wait",
        [TCP_HINT_NO_PORT] =
            "connect fails, because all ephemeral ports are in use or in TIME_WAIT"};
    char line[256];
    if ((process->streams->hints >> hint & 1) == 0) {
        process->streams->hints |= 1U << hint;
        (void)snprintf(line, sizeof(line), "[squall] port %u: %s", port, texts[hint]);
        program_print(process->env, line);
    }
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

bool tcp_send_request(struct process *process, uint32_t socket)
{
    struct stream *stream = tcp_stream(process, socket);
    SHM_ASSERT(stream->kind == STREAM_NODE && stream->peer_id == 0);
    struct shm_inet ends = tcp_socket(process, socket)->inet;
    if (!tcp_route_request(process, socket, &ends.peer)) {
        tcp_fail(process, socket, ECONNREFUSED);
        return false;
    }
    stream->is_repeated = stream->sent > 0;
    stream->probe_ns = kernel_now(process->env);
    tcp_message_send_request(process, stream, &ends, tcp_input_begin(process, socket));
    return true;
}

void tcp_send_probe(struct process *process, uint32_t socket)
{
    const struct stream *stream = tcp_stream(process, socket);
    SHM_ASSERT(stream->kind == STREAM_NODE);
    tcp_message_send_once(
        process, stream,
        (struct message){.kind = MESSAGE_PROBE, .from = stream->id, .to = stream->peer_id});
}

static void set_error(struct process *process, struct shm_socket *own, int error)
{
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
    own->tcp.unacknowledged = own->tcp.unsent = 0;
    shm_notify(process->shm, own->description, SHM_ALL_EVENTS);
}

void tcp_fail(struct process *process, uint32_t socket, int error)
{
    struct shm_socket *own = tcp_socket(process, socket);
    struct stream *stream = tcp_stream(process, socket);
    SHM_ASSERT(stream->kind != STREAM_NONE);
    process->streams->changes++;
    traffic_fail(stream->traffic);
    kernel_abort(stream->tcp);
    if (stream->kind == STREAM_NODE && own->state == SOCKET_CONNECTING) {
        services_on_connect(process->env, stream->peer, false);
    } else if (stream->kind == STREAM_NODE && own->state == SOCKET_OPEN) {
        tcp_input_abort(process, socket);
    }
    tcp_input_release(process, socket);
    tls_release(process, socket);
    stream->kind = STREAM_NONE;
    if (stream->is_pending) {
        shm_socket_free(process->shm, socket);
        return;
    }
    set_error(process, own, error);
}

void tcp_time_out(struct process *process, uint32_t socket, bool resets)
{
    const struct stream *stream = tcp_stream(process, socket);
    if (resets) {
        tcp_message_send_once(process, stream,
                              (struct message){.kind = MESSAGE_RESET, .to = stream->peer_id});
    }
    tcp_fail(process, socket, ETIMEDOUT);
}

void tcp_receive_fin(struct process *process, struct shm_socket *own)
{
    own->tcp.has_fin = own->is_ended = true;
    own->state = own->is_shut ? SOCKET_IDLE : own->state;
    shm_notify(process->shm, own->description, SHM_ALL_EVENTS);
}

/* ----------------------------------------------------------------------------------- receiving */

static void reset(struct process *process, uint32_t socket, uint64_t peer_id)
{
    tcp_message_reply_reset(process, tcp_stream(process, socket)->peer, peer_id);
    tcp_fail(process, socket, ECONNRESET);
}

/* A repeated SYN may still wait in the connection, where it would delay the data. */
static void establish(struct process *process, uint32_t socket)
{
    struct stream *stream = tcp_stream(process, socket);
    stream->is_established = true;
    if (stream->is_repeated) {
        tcp_message_open_route(process, stream);
    }
    tcp_output_begin(process, socket, kernel_now(process->env) - stream->probe_ns);
}

static void on_opened(struct process *process, uint32_t socket, const struct message *message)
{
    struct shm_socket *own = tcp_socket(process, socket);
    struct stream *stream = tcp_stream(process, socket);
    stream->peer_id = message->from;
    stream->out.limit = message->received;
    tcp_flow_negotiate(process, stream);
    traffic_establish(stream->traffic);
    services_on_connect(process->env, stream->peer, true);
    if (stream->peer == process->env->self && shm_address_is_loopback(own->inet.peer.address)) {
        own->tcp.peer = find_socket(process, message->from);
        tcp_socket(process, own->tcp.peer)->tcp.peer = socket;
    }
    establish(process, socket);
    tcp_message_send_kind(process, stream, MESSAGE_CONFIRM);
    own->state = SOCKET_OPEN;
    shm_notify(process->shm, own->description, SHM_ALL_EVENTS);
    tcp_timer_run(process, socket);
}

/* Returns true if the program can see a change. */
static bool on_numbered(struct process *process, uint32_t socket, const struct message *message,
                        struct sq_buffer data)
{
    struct shm_socket *own = tcp_socket(process, socket);
    struct stream *stream = tcp_stream(process, socket);
    SHM_ASSERT(stream->kind == STREAM_NODE && message->number == stream->received);
    stream->received++;
    if (message->kind == MESSAGE_OPENED) {
        on_opened(process, socket, message);
        return true;
    }
    if (message->kind == MESSAGE_CONFIRM) {
        establish(process, socket);
    } else if (message->kind == MESSAGE_END) {
        traffic_receive_end(stream->traffic);
        tcp_input_end(process, socket);
    } else if (message->kind == MESSAGE_DATA) {
        if ((message->flags & MESSAGE_IS_QUEUED) == 0 && own->is_ended && own->is_shut) {
            reset(process, socket, message->from);
            return true;
        }
        tcp_input_receive(process, socket, message, data);
    } else if ((message->flags & MESSAGE_IS_ORPHAN) != 0) {
        tcp_input_orphan(process, socket);
    }
    const bool has_room = tcp_output_receive(process, socket, message);
    return stream->is_pending ? tcp_accept_on_message(process, socket)
                              : has_room || message->kind != MESSAGE_TAKEN;
}

/* A socket that was closed still accepts a FIN, unless a power loss has erased it. A window update
 * may be a retransmission, which Linux would not send. */
static bool needs_socket(struct process *process, const struct message *message)
{
    return message->kind == MESSAGE_DATA || message->kind == MESSAGE_OPENED ||
           message->kind == MESSAGE_CONFIRM || message->kind == MESSAGE_PROBE ||
           (message->kind == MESSAGE_END &&
            message->to < kept_state_of(process->env)->first_stream_id);
}

/* Returns true if the program can see a change. */
static bool receive(struct process *process, sq_node from, const struct message *message,
                    struct sq_buffer data)
{
    process->streams->changes++;
    if (message->kind == MESSAGE_OPEN) {
        tcp_accept_on_request(process, from, message);
        return false;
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
    if (!is_known) {
        if (needs_socket(process, message)) {
            tcp_message_reply_reset(process, from, message->from);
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
        tcp_message_reply(
            process, from,
            (struct message){.kind = MESSAGE_ALIVE, .from = stream->id, .to = message->from});
    }
    if (message->kind > MESSAGE_RESET || message->number < stream->received) {
        return false;
    }
    if (message->number > stream->received) { /* a datagram was lost */
        reset(process, socket, message->from);
        return true;
    }
    return on_numbered(process, socket, message, data);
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

/* Linux sends a reset immediately, and never retransmits it. */
static void send_reset(struct process *process, struct stream *stream)
{
    if (stream->tcp != NULL && tcp_is_stalled(stream->tcp)) {
        tcp_message_send_once(process, stream,
                              (struct message){.kind = MESSAGE_RESET, .to = stream->peer_id});
    } else {
        tcp_message_send_kind(process, stream, MESSAGE_RESET);
    }
    if (stream->tcp != NULL) {
        tcp_give_up_after(stream->tcp, 0);
    }
}

/* A closed socket has its own limit on retransmissions, unless it has TCP_USER_TIMEOUT. */
static void send_rest(struct process *process, uint32_t socket)
{
    struct stream *stream = tcp_stream(process, socket);
    const int64_t limit_ms = stream->options.value[SOCKET_USER_TIMEOUT_MS];
    tcp_output_flush(process, socket);
    if (stream->tcp == NULL && stream->out.sent > stream->out.limit) {
        tcp_message_send_next(process, stream,
                              (struct message){.kind = MESSAGE_TAKEN, .flags = MESSAGE_IS_ORPHAN},
                              (struct sq_buffer){NULL, 0});
    }
    kernel_set_retries(stream->tcp, TCP_ORPHAN_RETRIES);
    if (stream->tcp != NULL && limit_ms > 0) {
        tcp_give_up_after(stream->tcp, limit_ms * NS_PER_MS);
    }
}

/* Gives up the connection of a socket. `state` is the one that it had last. */
static void close_stream(struct process *process, uint32_t socket, uint32_t state, bool resets)
{
    struct stream *stream = tcp_stream(process, socket);
    if (stream->kind == STREAM_CLIENT && !resets) {
        tcp_client_release(process, socket);
    }
    const enum stream_kind kind = stream->kind;
    traffic_close(stream->traffic);
    stream->traffic = (struct traffic_end){0};
    if (kind == STREAM_NODE && stream->peer_id == 0) {
        kernel_abort(stream->tcp);
    } else if (kind == STREAM_NODE) {
        if (state == SOCKET_OPEN && resets) {
            send_reset(process, stream);
        } else {
            stream->out.ends |= state == SOCKET_OPEN && !tcp_socket(process, socket)->is_shut;
            send_rest(process, socket);
        }
        kernel_close(stream->tcp);
    }
    tcp_input_release(process, socket);
    tls_release(process, socket);
    stream->kind = STREAM_NONE;
    if (kind == STREAM_CLIENT && stream->client != NULL) {
        process->hooks->on_client_close(process, stream->client, resets);
    }
}

/* Resets the connection of a socket, or those in its accept queue. */
static void on_disconnect(struct process *process, uint32_t socket)
{
    struct shm_socket *own = tcp_socket(process, socket);
    const uint32_t state = own->state;
    own->state = SOCKET_IDLE;
    close_stream(process, socket, state, true);
    deliver_local(process);
    tcp_output_release(process, socket);
    for (uint32_t i = shm_backlog_pop(process->shm, own); i != 0;
         i = shm_backlog_pop(process->shm, own)) {
        close_stream(process, i, tcp_socket(process, i)->state, true);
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
    struct stream *stream = tcp_stream(process, socket);
    if (data.size == 0 && stream->kind != STREAM_NODE) {
        tcp_client_release(process, socket);
        return;
    }
    if (!stream->is_encrypted) {
        traffic_send(stream->traffic, data.data, data.size);
    }
    tcp_ignored_on_write(process, socket, data.size);
    process->has_sent |= stream->kind == STREAM_CLIENT ||
                         (stream->kind == STREAM_NODE && stream->peer != process->env->self);
    if (stream->kind == STREAM_CLIENT) {
        tcp_client_write(process, send, data);
    } else if (stream->kind == STREAM_NODE) {
        tcp_output_write(process, send, data);
        (is_past ? tcp_timer_rerun : tcp_timer_run)(process, socket);
    }
}

static void on_connect(struct process *process, uint32_t socket)
{
    struct shm_endpoint peer = tcp_socket(process, socket)->inet.peer;
    const bool is_rejected = !tcp_route_translate(process, socket, &peer);
    struct stream *stream = tcp_start_stream(process, socket, tcp_route_find(process, &peer));
    stream->flow.destination_port = peer.port;
    stream->traffic = traffic_connect(process->env, stream->peer, stream->id, peer.port);
    if (is_rejected) {
        tcp_fail(process, socket, ECONNREFUSED);
        return;
    }
    tcp_send_request(process, socket);
    deliver_local(process);
    tcp_timer_run(process, socket);
}

/* It counts as a connection that was not opened. */
static void on_no_port(struct process *process, const void *data)
{
    struct shm_endpoint peer;
    memcpy(&peer, data, sizeof(peer));
    const sq_node found = shm_hosts_find_route(&process->shm->hosts, peer.address).node;
    const sq_node node = found != SHM_SOME_NODE ? found : process->env->self;
    traffic_fail(traffic_connect(process->env, node, 0, peer.port));
    tcp_hint(process, TCP_HINT_NO_PORT, peer.port);
}

static void on_end(struct process *process, uint32_t socket)
{
    struct stream *stream = tcp_stream(process, socket);
    if (stream->kind == STREAM_NODE) {
        tcp_output_end(process, socket);
        return;
    }
    tcp_client_release(process, socket);
    if (stream->kind == STREAM_CLIENT && stream->ends_at_fin && stream->client != NULL) {
        struct connection *client = stream->client;
        traffic_receive_end(stream->traffic);
        tcp_close_client(process, socket);
        process->hooks->on_client_close(process, client, false);
    }
}

static void on_options(struct process *process, uint32_t socket)
{
    const struct stream *stream = tcp_stream(process, socket);
    if (stream->kind == STREAM_NODE && stream->is_established) {
        tcp_input_update(process, (struct shm_record_taken){.socket = socket});
        tcp_output_update(process, socket);
    }
    tcp_timer_run(process, socket);
}

/* A reset follows the data that was sent, and replaces all or the end of the unread data. */
static void on_step(struct process *process, struct shm_record_message step, struct sq_buffer head)
{
    struct shm_socket *own = tcp_socket(process, step.socket);
    const struct stream *stream = tcp_stream(process, step.socket);
    if (!step.is_repeated && !traffic_holds_steps(process->env)) {
        traffic_set_unread(stream->traffic, shm_unread(own));
        traffic_visit(stream->traffic, (enum step_point)step.point, head);
    }
    process->shm->holds_message = traffic_holds_steps(process->env);
    if (traffic_must_reset(stream->traffic) && own->state == SOCKET_OPEN) {
        const uint32_t kept = traffic_apply_cut(stream->traffic);
        traffic_fail(stream->traffic);
        close_stream(process, step.socket, own->state, true);
        shm_queue_truncate(process->shm, &own->queue, kept);
        own->tcp.has_fin = false;
        set_error(process, own, ECONNRESET);
    }
}

void tcp_record(struct process *process, const struct shm_record *record, const void *data)
{
    const uint32_t socket = record->net.socket;
    if (socket == CONSOLE) {
        process->has_sent = true;
        process->hooks->on_console(process, data, record->size);
        return;
    }
    SHM_ASSERT(shm_is_tcp(tcp_socket(process, socket)) &&
               tcp_socket(process, socket)->state != SOCKET_FREE);
    struct stream *stream = tcp_stream(process, socket);
    switch ((enum shm_net_record)record->kind) {
    case RECORD_CONNECT:
        on_connect(process, socket);
        break;
    case RECORD_NO_PORT:
        on_no_port(process, data);
        break;
    case RECORD_LISTEN:
        backlog_on_listen(process->env);
        lifecycle_on_listen(process->env);
        break;
    case RECORD_SEND:
        on_send(process, record->send, (struct sq_buffer){data, record->size});
        break;
    case RECORD_MESSAGE:
        on_step(process, record->message, (struct sq_buffer){data, record->size});
        break;
    case RECORD_TAKEN:
        if (stream->kind == STREAM_NODE) {
            tcp_input_update(process, record->taken);
        }
        break;
    case RECORD_QUICK_ACK:
        if (stream->kind == STREAM_NODE) {
            tcp_input_hurry(process, socket);
        }
        break;
    case RECORD_END:
        on_end(process, socket);
        break;
    case RECORD_OPTIONS:
        on_options(process, socket);
        break;
    case RECORD_DISCONNECT:
        on_disconnect(process, socket);
        break;
    case RECORD_CLOSE:
        SHM_ASSERT(tcp_socket(process, socket)->state == SOCKET_CLOSED);
        time_wait_on_close(process, socket);
        close_stream(process, socket, record->close.state,
                     shm_close_resets(tcp_socket(process, socket)));
        shm_socket_free(process->shm, socket);
        deliver_local(process);
        tcp_output_release(process, socket);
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

static bool on_progress(struct sq_env *env, uint64_t tag)
{
    const uint32_t socket = find_socket(process_of(env), tag);
    const bool has_input = socket != 0 && tcp_input_resume(process_of(env), socket);
    const bool is_open = find_socket(process_of(env), tag) != 0;
    return (is_open && tcp_output_resume(process_of(env), socket)) || has_input;
}

static void on_retransmit(struct sq_env *env, uint32_t segments)
{
    process_of(env)->shm->net.counters.retransmissions += segments;
}

/* A program that has run ahead may have changed the socket's options in the future. */
static bool run_timers(struct process *process, uint32_t socket)
{
    const struct stream *stream = tcp_stream(process, socket);
    if (stream->kind != STREAM_NODE) {
        return stream->kind == STREAM_CLIENT && tcp_client_on_timer(process, socket);
    }
    if (stream->is_pending) {
        return tcp_accept_on_timer(process, socket);
    }
    if ((process->shm->skips > 0 ? tcp_timer_rerun : tcp_timer_run)(process, socket)) {
        return true;
    }
    const bool has_input = tcp_input_resume(process, socket);
    const bool has_output =
        stream->kind == STREAM_NODE && (stream->out.size > 0 || stream->out.is_refilling);
    return (has_output && tcp_output_resume(process, socket)) || has_input;
}

static bool on_timer(struct sq_env *env)
{
    struct process *process = process_of(env);
    bool has_work = false;
    for (uint32_t i = 1; i < process->streams->end; i++) {
        has_work = run_timers(process, i) || has_work;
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
    if (process->shm->queued_writes > 0) { /* Linux would finish them */
        program_interfere(
            env, INTERFERENCE_IO_LIMIT,
            "a node was killed while direct writes waited for a thread, in the group");
    }
    for (uint32_t i = 1; i <= process->shm->net.socket_end; i++) {
        const struct shm_socket *socket = tcp_socket(process, i);
        const struct stream *stream = tcp_stream(process, i);
        if (socket->state == SOCKET_FREE || !shm_is_tcp(socket)) {
            continue;
        }
        if (stream->kind == STREAM_NODE && stream->peer != env->self) {
            close_stream(process, i, socket->state,
                         shm_close_resets(socket) || socket->description == 0);
        } else if (stream->kind == STREAM_CLIENT && stream->client != NULL &&
                   stream->traffic.tap != NULL) { /* a probe has no tap */
            endpoints_on_close(env);
        }
    }
}

static void wake(struct sq_env *env, void *)
{
    if (process_of(env)->streams->has_due_clients) {
        tcp_client_release_due(process_of(env));
    }
    run_after_handler(process_of(env));
}

void tcp_begin(struct process *process)
{
    static const struct kernel_ops ops = {on_message, on_broken,       on_progress, on_retransmit,
                                          on_timer,   on_process_exit, wake};
    struct sq_env *env = process->env;
    process->streams = env->mem->alloc(env, sizeof(*process->streams));
    memset(process->streams, 0, offsetof(struct streams, stream));
    struct kept_state *kept = kept_state_of(env);
    if (kept->first_stream_id == 0) {
        kept->first_stream_id = first_id(process) + 1;
    }
    time_wait_restore(process);
    kernel_attach(env, &ops);
}
