/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * bind(2) needs a port that no other owner has on that address. connect(2) needs only a unique pair
 * of endpoints, but avoids every port that was bound. */
#include "sim/process/preload/net/ports.h"

#include "sim/process/shm/shm_claim.h"
#include "sim/process/shm/shm_neighbor.h"

static uint32_t index_of(const struct shm *shm, const struct shm_socket *socket)
{
    return (uint32_t)(socket - shm->net.socket);
}

/* True if the socket cannot bind to ends->own, or cannot connect if `ends` has a peer. */
static bool is_taken(const struct shm *shm, const struct shm_socket *socket,
                     const struct shm_inet *ends, bool may_reuse)
{
    const int32_t *options = socket->options.value;
    const struct shm_claim claim = {socket, ends->own,
                                    may_reuse && options[SOCKET_REUSE_ADDRESS] != 0,
                                    may_reuse && options[SOCKET_REUSE_PORT] != 0};
    if (shm_address_is_any(ends->peer.address) ? shm_claim_is_taken(shm, &claim)
                                               : shm_claim_blocks_connection(shm, socket, ends)) {
        return true;
    }
    return shm->hosts.has_siblings &&
           neighbor_ask((struct shm_neighbor_request){.op = NEIGHBOR_CLAIM,
                                                      .socket = index_of(shm, socket),
                                                      .ends = *ends,
                                                      .reuses_address = claim.reuses_address,
                                                      .reuses_port = claim.reuses_port}) != 0;
}

static bool conflicts(struct shm *shm, const struct shm_socket *socket,
                      struct shm_endpoint endpoint)
{
    shm_ports_expire(&shm->ports, shm->now_ns);
    return is_taken(shm, socket, &(struct shm_inet){.own = endpoint}, true);
}

/* Chooses an ephemeral port for ends.own, and for a connection if it has a peer. 0: none is free.
 */
static uint16_t choose_port(struct shm *shm, const struct shm_socket *socket, struct shm_inet ends)
{
    const uint32_t first = (uint32_t)shm->settings.ip_local_port_range[0];
    const uint32_t count = (uint32_t)shm->settings.ip_local_port_range[1] - first + 1;
    shm_ports_expire(&shm->ports, shm->now_ns);
    for (uint32_t i = 0; i < count; i++) {
        ends.own.port = (uint16_t)(first + ((uint64_t)shm->net.ports_chosen + i) % count);
        if (!sysctl_is_reserved(&shm->settings, ends.own.port) &&
            !is_taken(shm, socket, &ends, false)) {
            shm->net.ports_chosen += i + 1;
            return ends.own.port;
        }
    }
    return 0;
}

static bool bind_port(struct shm *shm, struct shm_socket *socket, struct shm_endpoint wanted)
{
    SHM_ASSERT(socket->state == SOCKET_IDLE && !socket->inet.is_port_bound);
    const uint16_t port =
        wanted.port == 0 ? choose_port(shm, socket, (struct shm_inet){.own = wanted}) : wanted.port;
    if (port == 0 || (wanted.port != 0 && conflicts(shm, socket, wanted))) {
        return false;
    }
    socket->inet.own.port = port;
    socket->inet.is_port_bound = true;
    socket->inet.is_port_automatic = wanted.port == 0;
    shm_ports_add_socket(shm, index_of(shm, socket), true);
    return true;
}

bool ports_bind(struct shm *shm, struct shm_socket *socket, struct shm_endpoint wanted)
{
    const bool is_deferred = wanted.port == 0 && socket->options.value[SOCKET_BIND_NO_PORT] != 0;
    if (!is_deferred && !bind_port(shm, socket, wanted)) {
        return false;
    }
    socket->inet.own.address = wanted.address;
    socket->inet.is_address_bound =
        !shm_address_is_any(wanted.address) ||
        (socket->family == AF_INET6 && wanted.address.family == AF_INET);
    return true;
}

bool ports_bind_ephemeral(struct shm *shm, struct shm_socket *socket)
{
    return bind_port(shm, socket, (struct shm_endpoint){.address = socket->inet.own.address});
}

bool ports_listen(struct shm *shm, struct shm_socket *socket)
{
    struct shm_inet *inet = &socket->inet;
    if (inet->is_port_bound ? conflicts(shm, socket, inet->own)
                            : !ports_bind_ephemeral(shm, socket)) {
        return false;
    }
    inet->is_port_bound = !inet->is_port_automatic;
    return true;
}

/* A bound socket takes over its endpoints from TIME_WAIT, whatever tcp_tw_reuse says. */
bool ports_connect(struct shm *shm, struct shm_socket *socket, struct shm_address source,
                   struct shm_endpoint peer)
{
    SHM_ASSERT(socket->state == SOCKET_IDLE && shm_is_tcp(socket));
    struct shm_inet ends = socket->inet;
    const bool is_bound = ends.is_port_bound;
    ends.own.address = shm_address_is_any(ends.own.address) ? source : ends.own.address;
    ends.peer = peer;
    ends.own.port = is_bound ? ends.own.port : choose_port(shm, socket, ends);
    if (is_bound ? shm_ports_is_connected(shm, &ends) : ends.own.port == 0) {
        return false;
    }
    const uint32_t old = shm_ports_find_wait(&shm->ports, &ends);
    if (old != 0) {
        shm_ports_remove(&shm->ports, old);
    }
    ends.is_port_bound = is_bound && !ends.is_port_automatic;
    socket->inet = ends;
    shm_ports_add_socket(shm, index_of(shm, socket), is_bound);
    return true;
}
