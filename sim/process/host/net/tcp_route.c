/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the node that a connection request reaches. An address can pass to another container
 * between two requests, and a published port leads to another port. A virtual address can move at
 * any time. A Service picks its endpoint once for each connection. */
#include "sim/host/pod/endpoints.h"
#include "sim/host/program/arp.h"
#include "sim/host/program/neighbors.h"
#include "sim/host/program/networks.h"
#include "sim/process/host/net/siblings.h"
#include "sim/process/host/net/tcp.h"

#include <errno.h>

bool tcp_route_translate(struct process *process, uint32_t socket, struct shm_endpoint *to)
{
    if (!shm_hosts_is_service(&process->shm->hosts, to->address)) {
        return true;
    }
    struct flow flow = tcp_flow_of(tcp_socket(process, socket));
    const enum endpoints_result result = endpoints_translate(process->env, &flow);
    *to = (struct shm_endpoint){shm_address_from_ipv4(flow.destination_address),
                                flow.destination_port};
    return result != ENDPOINTS_REJECTED;
}

struct shm_route tcp_route_find(const struct process *process, struct shm_endpoint *to)
{
    const struct shm_hosts *hosts = &process->shm->hosts;
    const struct shm_published *published = shm_hosts_find_published(hosts, *to);
    if (shm_hosts_is_service(hosts, to->address)) {
        return (struct shm_route){process->env->self, shm_address_to_ipv4(to->address)};
    }
    if (published == NULL) {
        struct shm_route route = shm_hosts_find_route(hosts, to->address);
        if (route.node == SHM_SOME_NODE) {
            const sq_node holder = arp_resolve(process->env, route.address);
            route.node = holder != SQ_NODE_NONE ? holder : process->env->self;
        }
        route.node = siblings_find_listener(process, route.node, *to);
        return route;
    }
    const struct shm_host *host = &hosts->host[published->host];
    *to = (struct shm_endpoint){host->address, published->port};
    return (struct shm_route){host->node, shm_address_to_ipv4(host->address)};
}

bool tcp_route_request(struct process *process, uint32_t socket, struct shm_endpoint *to)
{
    struct stream *stream = tcp_stream(process, socket);
    const bool is_service = shm_hosts_is_service(&process->shm->hosts, to->address);
    if (is_service) {
        *to = (struct shm_endpoint){shm_address_from_ipv4(stream->address),
                                    stream->flow.destination_port};
        stream->flow.destination_address = stream->address;
    }
    const bool is_published = shm_hosts_find_published(&process->shm->hosts, *to) != NULL;
    const struct shm_route route = tcp_route_find(process, to);
    if (is_published && !networks_is_running(process->env, route.node)) {
        return false;
    }
    if (route.node != stream->peer || is_service || process->shm->hosts.has_siblings) {
        process->shm->net.socket[socket].tcp.is_local = route.node == process->env->self;
    }
    stream->peer = route.node;
    stream->address = route.address;
    stream->flow.destination_port = to->port;
    neighbors_use(process->env, (struct kernel_peer){.node = route.node, .address = route.address});
    return true;
}

bool tcp_route_reset(struct process *process)
{
    const struct flow sent = kernel_reply_flow(process->env);
    for (uint32_t i = 1; i <= process->shm->net.socket_end; i++) {
        const struct stream *stream = tcp_stream(process, i);
        if (stream->kind == STREAM_NODE && flow_is_same(&stream->flow, &sent) &&
            stream->flow.destination_address == sent.destination_address) {
            tcp_fail(process, i, ECONNRESET);
            return true;
        }
    }
    return false;
}
