/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Client connections and their queues of pending commands, for every protocol over TCP. Sessions
 * share as many connections as the option `connections` allows. One more carries signals. */
#include "sim/base/order.h"
#include "sim/host/pod/endpoints.h"
#include "sim/host/program/first_reply.h"
#include "sim/process/protocol/protocol.h"

#include "sim/host/program/program.h"
#include "sim/host/program/program_load.h"
#include "sim/host/program/request_window.h"
#include "sim/process/host/net/tcp.h"
#include "sim/process/host/net/tcp_message.h"
#include "sim/process/host/net/tls.h"

#include <stdio.h>

#define REDIS_PORT     6379
#define SIGN_BYTES_MAX 60

static uint32_t session_connections(const struct process *process)
{
    SHM_ASSERT(program_options(process->env)->connections > 0);
    return program_options(process->env)->connections;
}

uint32_t connection_port_of(const struct process *process, sq_node node)
{
    const uint32_t port = program_node_options(process->env, node)->port;
    return port != 0 ? port : REDIS_PORT;
}

uint32_t connection_port(const struct process *process)
{
    return connection_port_of(process, process->env->self);
}

bool connection_open(struct process *process, struct connection *connection, uint32_t port,
                     struct shm_address source)
{
    connection->size = 0;
    connection->response_bytes = 0;
    connection->due = 0;
    connection->socket = tcp_open_client(process, port, source, connection);
    return connection->socket != SHM_SOCKETS;
}

static struct connection *connect_at(struct process *process, const struct protocol_ops *protocol,
                                     uint32_t index)
{
    struct sq_env *env = process->env;
    const uint32_t count = session_connections(process) + 1;
    SHM_ASSERT(index < count);
    if (process->connections == NULL) {
        process->connections = env->mem->alloc(env, count * sizeof(struct connection));
        for (uint32_t i = 0; i < count; i++) {
            process->connections[i] =
                (struct connection){.socket = SHM_SOCKETS, .closed_ns = INT64_MIN};
        }
    }
    struct connection *connection = &process->connections[index];
    if (connection->socket != SHM_SOCKETS) {
        return connection;
    }
    connection->protocol = protocol;
    if (!connection_open(process, connection, connection_port(process),
                         shm_client_address(index))) {
        return nullptr;
    }
    if (tls_options(env)->uses_tls) {
        tls_begin(process, connection->socket, (struct tls_start){});
    }
    if (protocol->opened != NULL) {
        protocol->opened(process, connection);
    }
    return connection;
}

struct connection *connection_for_session(struct process *process,
                                          const struct protocol_ops *protocol, uint64_t session)
{
    return connect_at(process, protocol, (uint32_t)(session % session_connections(process)));
}

struct connection *connection_for_signals(struct process *process,
                                          const struct protocol_ops *protocol)
{
    return connect_at(process, protocol, session_connections(process));
}

bool connection_loses_request(struct process *process, int64_t closed_ns)
{
    const bool is_lost = request_window_has(request_window_of(process->env), closed_ns);
    if (is_lost) {
        program_print(process->env,
                      "[squall] a request arrived on a connection that the server had just closed");
    }
    return is_lost;
}

bool connection_loses_session_request(struct process *process, uint64_t session)
{
    const uint64_t index = session % session_connections(process);
    return process->connections != NULL &&
           connection_loses_request(process, process->connections[index].closed_ns);
}

uint32_t connection_room(struct process *process, const struct connection *connection)
{
    SHM_ASSERT(connection->socket < SHM_SOCKETS);
    const uint32_t used = shm_unread(&process->shm->net.socket[connection->socket]) +
                          tls_held_bytes(process, connection->socket);
    return used < SHM_RING ? SHM_RING - used : 0;
}

bool connection_send(struct process *process, struct connection *connection, const void *data,
                     size_t size)
{
    if (size > connection_room(process, connection)) {
        return false;
    }
    SHM_ASSERT(process->shm->net.socket[connection->socket].state != SOCKET_FREE);
    tcp_send_client(process, connection->socket, (struct sq_buffer){data, size}, false);
    return true;
}

void connection_note_busy(struct process *process, struct sq_reply_to reply_to)
{
    if (!program_is_own_request(process->env, reply_to)) {
        program_interfere(process->env, INTERFERENCE_BUSY_CONNECTIONS,
                          "squall rejected requests that found no free connection to the group");
    }
}

const char *connection_credential(const struct process *process, const char *key,
                                  const char *fallback)
{
    /* A replica without credentials of its own gets those of the load. */
    const struct spec_entries own = program_options(process->env)->credentials;
    const struct spec_program *target = peer_read_as(process->env);
    const char *text =
        spec_find_entry(own.count == 0 && target != NULL ? target->credentials : own, key);
    return text != NULL && text[0] != '\0' ? text : fallback;
}

void connection_show(struct sq_buffer bytes, char *shown, size_t room)
{
    const char *data = bytes.data;
    size_t count = 0;
    for (; count < bytes.size && count + 1 < room; count++) {
        shown[count] = (char)(data[count] >= ' ' && data[count] <= '~' ? data[count] : '.');
    }
    shown[count] = '\0';
}

/* A TLS record begins with its type, which is 21 for an alert, and the major version 3. */
void connection_on_foreign_reply(struct process *process, const char *violation,
                                 struct sq_buffer reply, const char *sign)
{
    char shown[SIGN_BYTES_MAX + 1];
    char text[sizeof(shown) + sizeof("replied ``")];
    const char *end = memchr(reply.data, '\n', reply.size);
    const size_t line_size = end != NULL ? (size_t)(end - (const char *)reply.data) : reply.size;
    connection_show((struct sq_buffer){reply.data, line_size}, shown, sizeof(shown));
    (void)snprintf(text, sizeof(text), "replied `%s`", shown);
    const bool is_alert = reply.size >= 2 && memcmp(reply.data, "\x15\x03", 2) == 0;
    first_reply_on_foreign(process->env, violation,
                           sign != NULL ? sign
                           : is_alert   ? FIRST_REPLY_NEEDS_TLS
                                        : text);
}

void connection_note_rejection(struct process *process, const char *cause)
{
    char plain[256];
    char text[320];
    connection_show((struct sq_buffer){cause, strlen(cause)}, plain, sizeof(plain));
    if (peer_read_as(process->env) != NULL) { /* the replica is unreadable, which spoils no load */
        process->env->trace->note(process->env, SQ_NOTE_SERVER_ERROR, "login", plain);
        return;
    }
    (void)snprintf(text, sizeof(text), "squall's client has no access (%s), in the group", plain);
    program_interfere(process->env, INTERFERENCE_REJECTED_LOGIN, text);
}

void connection_push(struct connection *connection, struct pending *pending)
{
    SHM_ASSERT((connection->first == NULL) == (connection->last == NULL));
    pending->next = NULL;
    if (connection->last == NULL) {
        connection->first = pending;
    } else {
        connection->last->next = pending;
    }
    connection->last = pending;
}

struct pending *connection_pop(struct connection *connection)
{
    SHM_ASSERT(connection->first != NULL);
    struct pending *pending = connection->first;
    connection->first = pending->next;
    if (connection->first == NULL) {
        connection->last = NULL;
        connection->due = 0;
    }
    return pending;
}

void connection_received(struct process *process, struct connection *connection, const void *data,
                         size_t size)
{
    struct sq_env *env = process->env;
    if (connection->protocol->receive == NULL) {
        return;
    }
    if (connection->size + size + 1 > connection->capacity) {
        connection->capacity = 2 * (connection->size + size) + 4096;
        connection->data = env->mem->realloc(env, connection->data, connection->capacity);
    }
    memcpy(connection->data + connection->size, data, size);
    connection->size += size;
    connection->data[connection->size] = '\0';
    (void)request_swap_response_bytes(
        env, (uint32_t)min_u64(connection->response_bytes + size, UINT32_MAX));
    const size_t used =
        connection->protocol->receive(process, connection, connection->data, connection->size);
    connection->response_bytes = request_swap_response_bytes(env, 0);
    SHM_ASSERT(used <= connection->size);
    memmove(connection->data, connection->data + used, connection->size - used);
    connection->size -= used;
}

void connection_closed(struct process *process, struct connection *connection, bool is_reset)
{
    SHM_ASSERT(connection->socket < SHM_SOCKETS);
    struct sq_env *env = process->env;
    connection->socket = SHM_SOCKETS;
    connection->was_reset = is_reset;
    connection->closed_ns = kernel_now(env);
    if (connection->protocol == process->protocol) {
        endpoints_on_close(env);
    }
    connection->size = 0;
    while (connection->first != NULL) {
        struct pending *pending = connection_pop(connection);
        if (pending->owes_reply && connection->protocol == process->protocol) {
            first_reply_on_rejection(env, FIRST_REPLY_CLOSES);
        }
        if (pending->owes_reply) {
            env->call->reply(env, pending->reply_to, SQ_E_CRASH, SQ_NODE_NONE, NULL, 0);
        }
        env->mem->free(env, pending);
    }
    if (connection->protocol->closed != NULL) { /* the close may complete a response */
        (void)request_swap_response_bytes(env, connection->response_bytes);
        connection->protocol->closed(process, connection);
        (void)request_swap_response_bytes(env, 0);
    }
}

static void cancel_timer(struct process *process)
{
    if (process->timeout_timer != 0) {
        process->env->clock->cancel(process->env, process->timeout_timer);
        process->timeout_timer = 0;
    }
}

/* One timer serves all connections. If it is too early, it only sets the next one. */
static void set_timer(struct process *process, sq_time at)
{
    struct sq_env *env = process->env;
    if (at != INT64_MAX && (process->timeout_timer == 0 || at < process->timeout_at)) {
        cancel_timer(process);
        process->timeout_at = at;
        process->timeout_timer =
            env->clock->start(env, max_i64(at - env->clock->monotonic(env), 0), TIMER_TIMEOUT);
    }
}

void connection_await(struct process *process, struct connection *connection, sq_time deadline)
{
    SHM_ASSERT(connection->protocol->expired != nullptr);
    if (program_options(process->env)->on_timeout != SPEC_ON_TIMEOUT_WAIT) {
        connection->due = max_i64(deadline, 1);
        set_timer(process, connection->due);
    }
}

void connection_on_timer(struct process *process)
{
    const sq_time now = process->env->clock->monotonic(process->env);
    sq_time next = INT64_MAX;
    bool has_expired = false;
    cancel_timer(process); /* this call may be for an older one */
    for (uint32_t i = 1; i < process->streams->end; i++) {
        const struct stream *stream = tcp_stream(process, i);
        struct connection *connection = stream->kind == STREAM_CLIENT ? stream->client : nullptr;
        if (connection != nullptr && connection->due > now) {
            next = min_i64(next, connection->due);
        } else if (connection != nullptr && connection->due != 0) {
            connection->due = 0;
            connection->protocol->expired(process, connection);
            has_expired = true;
        }
    }
    set_timer(process, next);
    if (has_expired) {
        run_until_idle(process);
    }
}

void connection_abandon(struct process *process, struct connection *connection)
{
    tcp_close_client(process, connection->socket);
    connection->socket = SHM_SOCKETS;
    while (connection->first != nullptr) {
        process->env->mem->free(process->env, connection_pop(connection));
    }
}

void connection_failed(struct process *process, struct connection *connection,
                       enum client_failure failure)
{
    if (failure == CLIENT_REJECTED) {
        connection_note_rejection(process, tls_options(process->env)->tls_certificate[0] != '\0'
                                               ? "the server does not accept 'tlsCertificate'"
                                               : "the server demands a 'tlsCertificate'");
        first_reply_on_valid(process->env);
    }
    connection_closed(process, connection, false);
    if (failure != CLIENT_REJECTED) {
        first_reply_on_rejection(process->env,
                                 failure == CLIENT_NO_TLS
                                     ? "has a port without TLS"
                                     : "refused the handshake, as for a wrong 'tlsServerName' or a "
                                       "missing 'tlsCertificate'");
    }
}
