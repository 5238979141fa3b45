/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * An exchange connects as a probe of the kubelet does. */
#include "sim/host/program/exchange.h"

#include "sim/process/host/net/tcp.h"
#include "sim/process/host/net/tls.h"
#include "sim/process/protocol/protocol.h"

struct exchange_link {
    struct connection connection; /* first, so that the two pointers convert */
    struct exchange *exchange;
};

static size_t on_receive(struct process *, struct connection *connection, const char *data,
                         size_t size)
{
    struct exchange *exchange = ((struct exchange_link *)connection)->exchange;
    exchange->on_data(exchange, data, size);
    return size;
}

static void on_closed(struct process *, struct connection *connection)
{
    ((struct exchange_link *)connection)->exchange->is_closed = true;
}

void exchange_open(struct sq_env *env, void *argument)
{
    static const struct protocol_ops ops = {
        .name = "exchange", .receive = on_receive, .closed = on_closed};
    struct exchange *exchange = argument;
    struct process *process = process_of(env);
    struct exchange_link *link = env->mem->alloc(env, sizeof(*link));
    *link = (struct exchange_link){{.protocol = &ops}, exchange};
    exchange->link = link;
    link->connection.socket = tcp_open_client(
        process, exchange->port, tcp_kubelet_address(exchange->number), &link->connection);
    exchange->is_closed = link->connection.socket == SHM_SOCKETS;
    if (!exchange->is_closed) {
        tcp_stream(process, link->connection.socket)->ends_at_fin = true;
        if (exchange->uses_tls) {
            tls_begin(process, link->connection.socket, (struct tls_start){});
        }
        tcp_send_client(process, link->connection.socket, exchange->request, false);
        run_until_idle(process);
    }
}

void exchange_close(struct sq_env *env, void *argument)
{
    struct exchange *exchange = argument;
    if (!exchange->is_closed) {
        tcp_close_client(process_of(env), exchange->link->connection.socket);
        run_until_idle(process_of(env));
    }
    env->mem->free(env, exchange->link->connection.data);
    env->mem->free(env, exchange->link);
}
