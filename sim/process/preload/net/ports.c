/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * bind(2) needs a port that no other owner has on that address. connect(2) needs only a unique pair
 * of endpoints, but avoids every port that was bound. */
#include "sim/process/preload/net/ports.h"

#include "sim/process/shm/shm_socket.h"

#define REUSE_DELAY_NS INT64_C(1000000000) /* net.ipv4.tcp_tw_reuse_delay */

enum reuse { REUSE_NEVER, REUSE_ALWAYS, REUSE_ON_LOOPBACK }; /* net.ipv4.tcp_tw_reuse */

/* A socket's request for an endpoint. */
struct claim {
    const struct shm_socket *socket;
    struct shm_endpoint endpoint;
    bool reuses_address;
    bool reuses_port;
};

static uint32_t index_of(const struct shm *shm, const struct shm_socket *socket)
{
    return (uint32_t)(socket - shm->net.socket);
}

/* A socket that failed to connect, or whose connection ended, has lost an automatic port. */
static bool holds_port(const struct shm_socket *socket, const struct claim *claim)
{
    return socket != claim->socket && socket->transport == claim->socket->transport &&
           socket->inet.own.port == claim->endpoint.port &&
           (shm_is_active(socket) || (socket->state == SOCKET_IDLE && socket->inet.is_port_bound));
}

/* A dual-stack socket still excludes the wildcard of an IPv4 socket after it has connected over
 * IPv6. */
static bool overlaps(const struct claim *claim, const struct shm_socket *other)
{
    const struct shm_address wanted = claim->endpoint.address;
    return shm_address_overlaps(wanted, other->inet.own.address) ||
           (claim->socket->family == AF_INET && shm_address_is_any(wanted) &&
            other->options.value[SOCKET_IPV6_ONLY] == 0);
}

static bool excludes(const struct shm *shm, uint32_t owner, const struct claim *claim)
{
    const struct shm_time_wait *wait = shm_ports_wait(&shm->ports, owner);
    if (wait != NULL) {
        return shm_is_tcp(claim->socket) &&
               shm_address_overlaps(claim->endpoint.address, wait->own.address) &&
               !(claim->reuses_address && wait->reuses_address) &&
               !(claim->reuses_port && wait->reuses_port);
    }
    const struct shm_socket *other = &shm->net.socket[owner];
    const int32_t *options = other->options.value;
    return holds_port(other, claim) && overlaps(claim, other) &&
           (options[SOCKET_DEVICE] == INTERFACE_NONE ||
            shm_uses_interface(claim->socket, (enum shm_interface)options[SOCKET_DEVICE])) &&
           !(claim->reuses_port && options[SOCKET_REUSE_PORT] != 0) &&
           !(claim->reuses_address && options[SOCKET_REUSE_ADDRESS] != 0 &&
             other->state != SOCKET_LISTENING);
}

/* `lists` is LIST_BOUND or LIST_CONNECTED. */
static bool is_excluded_by(const struct shm *shm, uint32_t lists, const struct claim *claim)
{
    SHM_ASSERT(claim->socket->transport != 0 && claim->endpoint.port != 0);
    uint32_t owner = shm->ports.first[lists + claim->endpoint.port];
    while (owner != 0 && !excludes(shm, owner, claim)) {
        owner = shm_ports_next(&shm->ports, owner, INDEX_PORT);
    }
    return owner != 0;
}

static bool is_taken(const struct shm *shm, const struct claim *claim)
{
    return is_excluded_by(shm, LIST_BOUND, claim) || is_excluded_by(shm, LIST_CONNECTED, claim);
}

static bool conflicts(struct shm *shm, const struct shm_socket *socket,
                      struct shm_endpoint endpoint)
{
    const int32_t *options = socket->options.value;
    shm_ports_expire(&shm->ports, shm->now_ns);
    return is_taken(shm, &(struct claim){.socket = socket,
                                         .endpoint = endpoint,
                                         .reuses_address = options[SOCKET_REUSE_ADDRESS] != 0,
                                         .reuses_port = options[SOCKET_REUSE_PORT] != 0});
}

static bool is_reusable(const struct shm *shm, const struct shm_time_wait *wait)
{
    const bool is_loopback =
        shm_address_is_loopback(wait->own.address) || shm_address_is_loopback(wait->peer.address);
    const int32_t reuse = shm->settings.tcp_tw_reuse;
    return (reuse == REUSE_ALWAYS || (reuse == REUSE_ON_LOOPBACK && is_loopback)) &&
           !wait->awaits_fin && shm->now_ns > wait->until_ns - SHM_TIME_WAIT_NS + REUSE_DELAY_NS;
}

/* True if an unbound socket may connect with these endpoints. */
static bool can_connect(const struct shm *shm, const struct shm_socket *socket,
                        const struct shm_inet *ends)
{
    const struct shm_time_wait *wait =
        shm_ports_wait(&shm->ports, shm_ports_find_wait(&shm->ports, ends));
    return (wait == NULL || is_reusable(shm, wait)) && !shm_ports_is_connected(shm, ends) &&
           !is_excluded_by(shm, LIST_BOUND,
                           &(struct claim){.socket = socket, .endpoint.port = ends->own.port});
}

/* Chooses an ephemeral port for ends.own, and for a connection if it has a peer. 0: none is free.
 */
static uint16_t choose_port(struct shm *shm, const struct shm_socket *socket, struct shm_inet ends)
{
    const uint32_t first = (uint32_t)shm->settings.ip_local_port_range[0];
    const uint32_t count = (uint32_t)shm->settings.ip_local_port_range[1] - first + 1;
    const bool has_peer = !shm_address_is_any(ends.peer.address);
    shm_ports_expire(&shm->ports, shm->now_ns);
    for (uint32_t i = 0; i < count; i++) {
        ends.own.port = (uint16_t)(first + ((uint64_t)shm->net.ports_chosen + i) % count);
        if (!sysctl_is_reserved(&shm->settings, ends.own.port) &&
            (has_peer ? can_connect(shm, socket, &ends)
                      : !is_taken(shm, &(struct claim){.socket = socket, .endpoint = ends.own}))) {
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
