/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A full accept queue ignores a SYN, which the client repeats. It also ignores the final ACK of a
 * client that then takes itself for connected. The next attempt follows when the server repeats its
 * SYN, or when the client retransmits data (net/ipv4/tcp_minisocks.c: tcp_check_req).
 *
 * A listener that has answered with a SYN cookie remembers nothing, so it repeats nothing. A client
 * that waits for the server to speak first then waits forever. */
#include "sim/process/host/net/tcp_accept.h"

#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/host/program/services.h"
#include "sim/process/host/net/siblings.h"
#include "sim/process/host/net/tcp_input.h"

#include <errno.h>
#include <netinet/in.h>

#define CLIENT_PORT   40000
#define PORT_BITS     16
#define SYN_RETRY_NS  NS_PER_S /* the first interval; later ones double */
#define DATA_RETRY_NS (200 * NS_PER_MS)
#define RETRY_NS_MAX  (120 * NS_PER_S)
#define COOKIE_NS     (90 * NS_PER_S) /* a cookie is valid for 60 to 120 s */

enum cookies { COOKIES_NEVER, COOKIES_IF_FULL, COOKIES_ALWAYS }; /* net.ipv4.tcp_syncookies */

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

/* A cluster has only IPv4. A listener for both versions has the family AF_UNSPEC. */
static bool is_hidden(const struct process *process, const struct shm_socket *listener)
{
    return tcp_is_hidden(process, listener) || (listener->inet.own.address.family == AF_INET6 &&
                                                program_options(process->env)->pod[0] != '\0');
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
        const uint64_t match = match_of(tcp_socket(process, i), ends, is_client);
        uint64_t source = peer | i;
        uint64_t score = match == 0 ? 0 : match << 32 | shm_random(&source) >> 32;
        score = match > 0 && is_client && is_hidden(process, tcp_socket(process, i)) ? 1 : score;
        if (score > best_score) {
            best = tcp_socket(process, i);
            best_score = score;
        }
    }
    return best;
}

uint32_t tcp_accept_match(const struct process *process, struct shm_endpoint to)
{
    const struct shm_inet ends = {.own = to};
    const struct shm_socket *listener = find_listener(process, &ends, false);
    return listener != NULL ? match_of(listener, &ends, false) : 0;
}

static bool is_full(const struct shm_socket *listener)
{
    return listener->backlog_count > listener->backlog_max;
}

static void on_overflow(struct process *process, const struct shm_socket *listener)
{
    process->shm->net.counters.listen_overflows++;
    tcp_hint(process, TCP_HINT_OVERFLOW, listener->inet.own.port);
}

/* A socket that is not yet in the accept queue; 0: none is free. */
static uint32_t new_socket(struct process *process, const struct shm_socket *listener,
                           const struct shm_inet *ends)
{
    SHM_ASSERT(process->shm->holder == SHM_THREADS);
    const uint32_t index = shm_socket_new(process->shm, listener->family, SOCK_STREAM);
    if (index != 0) {
        struct shm_socket *socket = tcp_socket(process, index);
        socket->state = SOCKET_OPEN;
        socket->options = listener->options;
        socket->transport = IPPROTO_TCP;
        socket->inet = *ends;
        socket->tcp = (struct shm_tcp){.phase = CONNECT_STARTED,
                                       .window = SHM_WINDOW,
                                       .taken_max = SHM_RING / 4,
                                       .is_accepted = true};
    }
    return index;
}

/* --------------------------------------------------------------------------- simulated clients */

static struct shm_inet client_ends(const struct process *process, uint32_t port,
                                   struct shm_address source)
{
    SHM_ASSERT(port < SHM_PORTS);
    return (struct shm_inet){.own = {shm_own_address(process->shm), (uint16_t)port},
                             .peer = {source, CLIENT_PORT}};
}

bool tcp_has_listener(const struct process *process, uint32_t port)
{
    const struct shm_inet ends = client_ends(process, port, shm_client_address(0));
    return find_listener(process, &ends, true) != nullptr;
}

bool tcp_is_backlog_full(const struct process *process, uint32_t port, struct shm_address source)
{
    const struct shm_inet ends = client_ends(process, port, source);
    const struct shm_socket *listener = find_listener(process, &ends, true);
    const bool overflows = listener != NULL && is_full(listener);
    process->shm->net.counters.listen_overflows += overflows;
    return overflows;
}

uint32_t tcp_open_client(struct process *process, uint32_t port, struct shm_address source,
                         struct connection *client)
{
    struct shm_inet ends = client_ends(process, port, source);
    struct shm_socket *listener = find_listener(process, &ends, true);
    const bool is_probe = shm_address_route(source) >= shm_address_route(tcp_kubelet_address(0));
    if (listener == NULL && !is_probe &&
        siblings_find_listener(process, process->env->self, ends.own) != process->env->self) {
        siblings_report(process, "a built-in client connected to a port on which another container "
                                 "of the pod listens");
    }
    if (listener != NULL && is_hidden(process, listener)) {
        services_on_loopback_refusal(process->env, port);
        listener = NULL;
    }
    if (listener != NULL && listener->inet.own.address.family == AF_INET6) {
        ends.own.address = shm_address_ipv6_of(ends.own.address);
        ends.peer.address = shm_address_ipv6_of(source);
    }
    const uint32_t socket = listener != NULL ? new_socket(process, listener, &ends) : 0;
    const struct traffic_end end =
        is_probe ? (struct traffic_end){0}
                 : traffic_client_connect(process->env, (uint16_t)port, socket != 0);
    if (socket == 0) {
        return SHM_SOCKETS;
    }
    struct stream *stream = tcp_stream(process, socket);
    *stream = (struct stream){.kind = STREAM_CLIENT, .client = client, .traffic = end};
    tcp_socket(process, socket)->tcp.phase = CONNECT_DONE;
    if (process->client_round_trip_ns > 0) {
        stream->is_pending = true;
        stream->pending_ns = kernel_now(process->env) + process->client_round_trip_ns;
        stream->probe_ns = stream->pending_ns;
        kernel_set_timer(process->env, stream->probe_ns);
    } else {
        shm_backlog_push(process->shm, listener, socket);
    }
    return socket;
}

/* If the accept queue has filled during the handshake, the client retransmits its request. */
void tcp_accept_client(struct process *process, uint32_t socket)
{
    struct stream *stream = tcp_stream(process, socket);
    struct connection *client = stream->client;
    struct shm_socket *listener = find_listener(process, &tcp_socket(process, socket)->inet, true);
    const int64_t now_ns = kernel_now(process->env);
    SHM_ASSERT(stream->kind == STREAM_CLIENT && stream->is_pending);
    if (listener != nullptr && !is_full(listener)) {
        stream->is_pending = false;
        shm_backlog_push(process->shm, listener, socket);
    } else if (listener != nullptr && client != nullptr) {
        on_overflow(process, listener);
        stream->probe_ns =
            now_ns + min_i64(now_ns - stream->pending_ns + DATA_RETRY_NS, RETRY_NS_MAX);
        kernel_set_timer(process->env, stream->probe_ns);
    } else {
        tcp_fail(process, socket, ECONNRESET);
        if (client != nullptr) {
            process->hooks->on_client_close(process, client, true);
        }
    }
}

/* ------------------------------------------------------------------------------------ programs */

/* True if the request repeats one that was answered. The answer may have been lost. */
static bool answer_again(struct process *process, sq_node from, const struct message *message)
{
    for (uint32_t i = 1; i < process->streams->end; i++) {
        struct stream *stream = tcp_stream(process, i);
        if (stream->kind == STREAM_NODE && stream->peer == from &&
            stream->peer_id == message->from) {
            stream->is_repeated = true;
            stream->probe_ns = stream->is_established ? stream->probe_ns : kernel_now(process->env);
            tcp_message_reply(process, from,
                              (struct message){.kind = MESSAGE_OPENED,
                                               .from = stream->id,
                                               .to = message->from,
                                               .received = tcp_input_begin(process, i)});
            return true;
        }
    }
    return false;
}

/* A request with the endpoints of an old connection shows that the client has lost that one. Linux
 * learns this from the reset that answers its ACK (RFC 5961). It chooses ephemeral ports at random,
 * so their repetition here means nothing. */
static void reset_old_connection(struct process *process, const struct message *message)
{
    const struct shm_inet ends = tcp_message_ends(message);
    for (uint32_t i = 1; (message->flags & MESSAGE_IS_BOUND) != 0 && i < process->streams->end;
         i++) {
        const struct shm_inet *old = &tcp_socket(process, i)->inet;
        if (tcp_stream(process, i)->kind == STREAM_NODE &&
            tcp_socket(process, i)->tcp.is_accepted && old->own.port == ends.own.port &&
            old->peer.port == ends.peer.port &&
            shm_address_equals(old->own.address, ends.own.address) &&
            shm_address_equals(old->peer.address, ends.peer.address)) {
            tcp_fail(process, i, ECONNRESET);
        }
    }
}

/* An unfinished handshake with a SYN cookie needs no room. */
static bool is_syn_queue_full(struct process *process, const struct shm_socket *listener)
{
    const struct sysctls *settings = &process->shm->settings;
    int64_t count = 0;
    for (uint32_t i = 1; i < process->streams->end; i++) {
        const struct stream *stream = tcp_stream(process, i);
        count += stream->kind == STREAM_NODE && stream->is_pending &&
                 !tcp_socket(process, i)->tcp.has_cookie &&
                 stream->flow.source_port == listener->inet.own.port;
    }
    return count > listener->backlog_max ||
           (settings->tcp_syncookies == COOKIES_NEVER &&
            settings->tcp_max_syn_backlog - count < settings->tcp_max_syn_backlog / 4);
}

void tcp_accept_on_request(struct process *process, sq_node from, const struct message *message)
{
    const struct shm_inet ends = tcp_message_ends(message);
    if (answer_again(process, from, message)) {
        return;
    }
    reset_old_connection(process, message);
    const struct shm_socket *listener = find_listener(process, &ends, false);
    if (listener == NULL) {
        tcp_message_reply_reset(process, from, message->from);
        return;
    }
    if (is_full(listener)) {
        on_overflow(process, listener);
        return;
    }
    const int32_t cookies = process->shm->settings.tcp_syncookies;
    const bool needs_cookie = cookies == COOKIES_ALWAYS || is_syn_queue_full(process, listener);
    const bool has_room = !needs_cookie || cookies != COOKIES_NEVER;
    const uint32_t socket = has_room ? new_socket(process, listener, &ends) : 0;
    if (socket == 0) {
        return;
    }
    tcp_socket(process, socket)->tcp.is_local = from == process->env->self;
    tcp_socket(process, socket)->tcp.has_cookie = needs_cookie;
    const uint32_t source =
        shm_address_is_loopback(ends.peer.address) ? 0 : shm_address_route(ends.peer.address);
    struct stream *stream = tcp_start_stream(process, socket, (struct shm_route){from, source});
    stream->peer_id = message->from;
    stream->received = 1;
    stream->is_pending = true;
    stream->probe_ns = stream->pending_ns = stream->active_ns;
    stream->out.limit = message->received;
    stream->traffic = traffic_accept(process->env, from, message->from);
    tcp_flow_negotiate(process, stream);
    tcp_message_open_route(process, stream);
    tcp_message_send_next(
        process, stream,
        (struct message){.kind = MESSAGE_OPENED, .received = tcp_input_begin(process, socket)},
        (struct sq_buffer){NULL, 0});
}

/* When the listener stops repeating its SYN, and forgets the client. */
static int64_t expiry_ns(struct process *process, uint32_t socket)
{
    const struct stream *stream = tcp_stream(process, socket);
    if (tcp_socket(process, socket)->tcp.has_cookie) {
        return stream->pending_ns + COOKIE_NS;
    }
    int64_t waited_ns = 0;
    for (int32_t i = 0; i <= process->shm->settings.tcp_synack_retries; i++) {
        waited_ns += min_i64(waited_ns + SYN_RETRY_NS, RETRY_NS_MAX);
    }
    return stream->pending_ns + waited_ns;
}

bool tcp_accept_on_message(struct process *process, uint32_t socket)
{
    struct shm_socket *own = tcp_socket(process, socket);
    struct stream *stream = tcp_stream(process, socket);
    SHM_ASSERT(stream->is_pending && stream->is_established);
    struct shm_socket *listener = find_listener(process, &own->inet, false);
    const int64_t now_ns = kernel_now(process->env);
    const bool has_data = stream->in.received > 0 || own->tcp.has_fin;
    const int64_t defer_ns =
        own->tcp.has_cookie ? 0 : own->options.value[SOCKET_DEFER_ACCEPT_S] * NS_PER_S;
    const int64_t due_ns = stream->pending_ns + defer_ns;
    const int64_t end_ns = max_i64(expiry_ns(process, socket), due_ns + SYN_RETRY_NS);
    if (listener != NULL && !has_data && now_ns < due_ns) {
        stream->probe_ns = due_ns;
        kernel_set_timer(process->env, due_ns);
        return false;
    }
    if (listener != NULL && !is_full(listener) && now_ns < end_ns) {
        stream->is_pending = false;
        own->tcp.phase = CONNECT_DONE;
        shm_backlog_push(process->shm, listener, socket);
        tcp_timer_run(process, socket);
        return true;
    }
    const bool is_refused = listener == NULL || process->shm->settings.tcp_abort_on_overflow != 0;
    if (is_refused || now_ns >= end_ns) {
        if (has_data || stream->active_ns == now_ns) { /* a reset only answers a segment */
            tcp_message_send_once(process, stream,
                                  (struct message){.kind = MESSAGE_RESET, .to = stream->peer_id});
        }
        tcp_fail(process, socket, ECONNRESET);
        return false;
    }
    on_overflow(process, listener);
    const int64_t interval_ns = has_data ? now_ns - stream->active_ns + DATA_RETRY_NS
                                         : now_ns - stream->pending_ns + SYN_RETRY_NS;
    stream->probe_ns = has_data || !own->tcp.has_cookie
                           ? min_i64(now_ns + min_i64(interval_ns, RETRY_NS_MAX), end_ns)
                           : end_ns;
    kernel_set_timer(process->env, stream->probe_ns);
    return false;
}

bool tcp_accept_on_timer(struct process *process, uint32_t socket)
{
    const struct stream *stream = tcp_stream(process, socket);
    if (!stream->is_established) {
        return false;
    }
    if (kernel_now(process->env) < stream->probe_ns) {
        kernel_set_timer(process->env, stream->probe_ns);
        return false;
    }
    return tcp_accept_on_message(process, socket);
}
