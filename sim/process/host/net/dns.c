/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The transports of the name server. A TCP connection to it has only the program's socket, and no
 * stream in tcp.c. */
#include "sim/process/host/net/dns.h"

#include "sim/base/time.h"
#include "sim/host/program/dns_zone.h"
#include "sim/host/program/kernel.h"
#include "sim/process/host/net/dns_answer.h"
#include "sim/process/host/net/hosts.h"
#include "sim/process/shm/shm_udp.h"

#include <poll.h>
#include <stdio.h>

#define DELAYED_MAX 65536 /* responses; further ones are lost, as at an overloaded server */
#define HOP_LIMIT   64

struct dns_connection {
    struct dns_connection *next;
    uint32_t socket;
    uint32_t delayed; /* responses */
    bool is_closing;  /* it takes no more queries, and ends after the last response */
    size_t size;
    uint8_t query[NS_INT16SZ + NS_MAXMSG]; /* the received part of one, after its length */
};

/* Where a response goes. */
struct route {
    struct dns_connection *connection; /* NULL: UDP */
    struct shm_datagram query;
};

struct dns_delayed {
    struct dns_delayed *next; /* in order of time */
    sq_time due;
    struct route route;
    size_t size;
    uint8_t data[];
};

struct dns_server {
    struct dns_connection *connections;
    struct dns_delayed *delayed;
    uint32_t delayed_count;
    sq_timer timer;
    struct dns_refusal refusal;
    struct dns_reply reply;
};

void dns_configure(struct process *process)
{
    struct shm_dns *shared = &process->shm->dns;
    const struct dns_settings settings = dns_zone_settings(process->env);
    SHM_ASSERT(strlen(settings.domain) < SHM_DNS_TEXT && strlen(settings.options) < SHM_DNS_TEXT);
    shared->lists_nodes = settings.lists_nodes;
    shared->has_ipv6 = settings.has_ipv6;
    (void)snprintf(shared->domain, sizeof(shared->domain), "%s", settings.domain);
    (void)snprintf(shared->options, sizeof(shared->options), "%s", settings.options);
    hosts_configure(process);
}

static struct dns_server *server_of(struct process *process)
{
    if (process->dns == NULL) {
        process->dns = process->env->mem->alloc(process->env, sizeof(*process->dns));
        memset(process->dns, 0, offsetof(struct dns_server, reply));
    }
    return process->dns;
}

/* ----------------------------------------------------------------------------------- responses */

static void end_if_done(struct process *process, const struct dns_connection *connection)
{
    struct shm_socket *socket = &process->shm->net.socket[connection->socket];
    if (connection->is_closing && connection->delayed == 0 && socket->state == SOCKET_OPEN) {
        socket->tcp.has_fin = socket->is_ended = true;
        socket->state = socket->is_shut ? SOCKET_IDLE : SOCKET_OPEN;
        shm_notify(process->shm, socket->description, SHM_ALL_EVENTS);
    }
}

static void send_now(struct process *process, const struct route *route, struct sq_buffer response)
{
    if (route->connection != NULL) {
        uint8_t length[NS_INT16SZ];
        ns_put16((unsigned)response.size, length);
        shm_put_part(process->shm, route->connection->socket, length, sizeof(length));
        shm_put(process->shm, route->connection->socket, response.data, (uint32_t)response.size);
        return;
    }
    const struct shm_udp_entry entry = {.header = {.ttl = HOP_LIMIT,
                                                   .interface = INTERFACE_LOOPBACK,
                                                   .source = route->query.destination,
                                                   .destination = route->query.source,
                                                   .source_port = route->query.destination_port,
                                                   .destination_port = route->query.source_port,
                                                   .size = (uint32_t)response.size},
                                        .date_ns = kernel_date(process->env)};
    shm_udp_deliver(process->shm, &entry, response.data);
}

static void set_timer(struct process *process)
{
    struct sq_env *env = process->env;
    struct dns_server *server = process->dns;
    if (server->timer != 0) {
        env->clock->cancel(env, server->timer);
        server->timer = 0;
    }
    if (server->delayed != NULL) {
        const sq_time wait = server->delayed->due - env->clock->monotonic(env);
        server->timer = env->clock->start(env, wait > 0 ? wait : 0, TIMER_DNS);
    }
}

static void send_later(struct process *process, const struct route *route,
                       const struct dns_reply *reply)
{
    struct sq_env *env = process->env;
    struct dns_server *server = process->dns;
    struct dns_delayed *delayed = env->mem->alloc(env, sizeof(*delayed) + reply->size);
    struct dns_delayed **link = &server->delayed;
    const sq_time due = time_add(env->clock->monotonic(env), reply->delay_ns);
    while (*link != NULL && (*link)->due <= due) {
        link = &(*link)->next;
    }
    *delayed = (struct dns_delayed){*link, due, *route, reply->size};
    memcpy(delayed->data, reply->data, reply->size);
    *link = delayed;
    server->delayed_count++;
    if (route->connection != NULL) {
        route->connection->delayed++;
    }
    if (link == &server->delayed) {
        set_timer(process);
    }
}

static void remove_delayed(struct process *process, struct dns_delayed **link)
{
    struct dns_delayed *delayed = *link;
    SHM_ASSERT(process->dns->delayed_count > 0);
    *link = delayed->next;
    process->dns->delayed_count--;
    process->env->mem->free(process->env, delayed);
}

void dns_expire(struct process *process)
{
    struct dns_server *server = server_of(process);
    const sq_time now = process->env->clock->monotonic(process->env);
    while (server->delayed != NULL && server->delayed->due <= now) {
        const struct dns_delayed *first = server->delayed;
        send_now(process, &first->route, (struct sq_buffer){first->data, first->size});
        if (first->route.connection != NULL) {
            first->route.connection->delayed--;
            end_if_done(process, first->route.connection);
        }
        remove_delayed(process, &server->delayed);
    }
    set_timer(process);
}

static void respond(struct process *process, const struct route *route, struct sq_buffer query)
{
    struct dns_server *server = server_of(process);
    struct dns_reply *reply = &server->reply;
    dns_answer(process, &server->refusal, query, route->connection != NULL, reply);
    if (reply->size > 0 && reply->delay_ns == 0) {
        send_now(process, route, (struct sq_buffer){reply->data, reply->size});
    } else if (reply->size > 0 && server->delayed_count < DELAYED_MAX) {
        send_later(process, route, reply);
    }
}

void dns_receive_datagram(struct process *process, const void *data, size_t size)
{
    struct route route = {.connection = NULL};
    SHM_ASSERT(size >= sizeof(route.query));
    memcpy(&route.query, data, sizeof(route.query));
    SHM_ASSERT(size == sizeof(route.query) + route.query.size);
    respond(process, &route,
            (struct sq_buffer){(const char *)data + sizeof(route.query), route.query.size});
}

/* ----------------------------------------------------------------------------------------- TCP */

static bool has_listener(const struct shm *shm, struct shm_endpoint to)
{
    for (uint32_t i = 1; i <= shm->net.socket_end; i++) {
        const struct shm_socket *socket = &shm->net.socket[i];
        if (socket->state == SOCKET_LISTENING && shm_is_tcp(socket) &&
            socket->inet.own.port == to.port &&
            shm_address_overlaps(socket->inet.own.address, to.address)) {
            return true;
        }
    }
    return false;
}

/* False: the connection is not for the name server. */
static bool accept_connection(struct process *process, uint32_t index)
{
    struct shm_socket *socket = &process->shm->net.socket[index];
    const struct shm_endpoint to = socket->inet.peer;
    if (!shm_dns_may_serve(to) || (!shm_dns_is_server(to) && has_listener(process->shm, to))) {
        return false;
    }
    struct dns_server *server = server_of(process);
    struct dns_connection *connection = process->env->mem->alloc(process->env, sizeof(*connection));
    memset(connection, 0, offsetof(struct dns_connection, query));
    connection->next = server->connections;
    connection->socket = index;
    server->connections = connection;
    if (socket->state == SOCKET_CONNECTING) {
        socket->state = SOCKET_OPEN;
        shm_notify(process->shm, socket->description, SHM_ALL_EVENTS);
    }
    return true;
}

/* The server closes the connection of a client that does not read its responses. */
static void receive(struct process *process, struct dns_connection *connection,
                    struct sq_buffer data)
{
    struct shm_socket *socket = &process->shm->net.socket[connection->socket];
    const uint8_t *bytes = data.data;
    for (size_t i = 0; i < data.size && !connection->is_closing; i++) {
        connection->query[connection->size++] = bytes[i];
        if (connection->size >= NS_INT16SZ &&
            connection->size == NS_INT16SZ + ns_get16(connection->query)) {
            const struct sq_buffer query = {connection->query + NS_INT16SZ,
                                            connection->size - NS_INT16SZ};
            connection->size = 0;
            respond(process, &(struct route){.connection = connection}, query);
            connection->is_closing = shm_unread(socket) > SHM_RING;
        }
    }
    if (socket->tcp.window == 0) {
        shm_notify(process->shm, socket->description, POLLOUT | POLLWRNORM);
    }
    socket->tcp.window += (uint32_t)data.size;
}

static void remove_connection(struct process *process, struct dns_connection **link)
{
    struct dns_connection *connection = *link;
    for (struct dns_delayed **delayed = &process->dns->delayed; *delayed != NULL;) {
        if ((*delayed)->route.connection == connection) {
            remove_delayed(process, delayed);
        } else {
            delayed = &(*delayed)->next;
        }
    }
    *link = connection->next;
    process->env->mem->free(process->env, connection);
}

bool dns_take_record(struct process *process, const struct shm_record *record, const void *data)
{
    if (record->kind == RECORD_CONNECT) {
        return accept_connection(process, record->net.socket);
    }
    if (process->dns == NULL) {
        return false;
    }
    struct dns_connection **link = &process->dns->connections;
    while (*link != NULL && (*link)->socket != record->net.socket) {
        link = &(*link)->next;
    }
    if (*link == NULL) {
        return false;
    }
    if (record->kind == RECORD_DISCONNECT || record->kind == RECORD_CLOSE) {
        remove_connection(process, link);
        return false;
    }
    if (record->kind == RECORD_SEND) {
        receive(process, *link, (struct sq_buffer){data, record->size});
    } else if (record->kind == RECORD_END) {
        (*link)->is_closing = true;
    }
    end_if_done(process, *link);
    return true;
}
