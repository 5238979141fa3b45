/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Port allocation. It searches the sockets, so a port is free as soon as squall or the node's
 * kernel changes the state of its socket. */
#include "sim/process/preload/net/ports.h"

#include "sim/process/shm/shm_socket.h"

/* A socket's request for an endpoint. */
struct claim {
    const struct shm_socket *socket;
    struct shm_endpoint endpoint;
    bool reuses_address;
    bool reuses_port;
};

/* A socket that failed to connect, or whose connection ended, has lost an automatic port. */
static bool holds_port(const struct shm_socket *socket, const struct claim *claim)
{
    return socket->transport == claim->socket->transport &&
           socket->inet.own.port == claim->endpoint.port && socket->state != SOCKET_FREE &&
           socket->state != SOCKET_CLOSED &&
           (socket->state != SOCKET_IDLE || socket->inet.is_port_bound);
}

static bool is_in_time_wait(const struct shm *shm, const struct claim *claim)
{
    const struct shm_time_wait *old = &shm->net.time_wait[claim->endpoint.port];
    return shm_is_tcp(claim->socket) && old->until_ns > shm->now_ns &&
           shm_address_overlaps(claim->endpoint.address, old->address) &&
           !(claim->reuses_address && old->reuses_address) &&
           !(claim->reuses_port && old->reuses_port);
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

static bool is_taken(const struct shm *shm, const struct claim *claim)
{
    SHM_ASSERT(claim->socket->transport != 0 && claim->endpoint.port != 0);
    if (is_in_time_wait(shm, claim)) {
        return true;
    }
    for (uint32_t i = 1; i <= shm->net.socket_end; i++) {
        const struct shm_socket *other = &shm->net.socket[i];
        const int32_t *options = other->options.value;
        if (other != claim->socket && holds_port(other, claim) && overlaps(claim, other) &&
            (options[SOCKET_DEVICE] == INTERFACE_NONE ||
             shm_uses_interface(claim->socket, (enum shm_interface)options[SOCKET_DEVICE])) &&
            !(claim->reuses_port && options[SOCKET_REUSE_PORT] != 0) &&
            !(claim->reuses_address && options[SOCKET_REUSE_ADDRESS] != 0 &&
              other->state != SOCKET_LISTENING)) {
            return true;
        }
    }
    return false;
}

static bool conflicts(const struct shm *shm, const struct shm_socket *socket,
                      struct shm_endpoint endpoint)
{
    const int32_t *options = socket->options.value;
    return is_taken(shm, &(struct claim){.socket = socket,
                                         .endpoint = endpoint,
                                         .reuses_address = options[SOCKET_REUSE_ADDRESS] != 0,
                                         .reuses_port = options[SOCKET_REUSE_PORT] != 0});
}

/* Chooses an ephemeral port; 0: none is free. A connection may reuse a port in TIME_WAIT. */
static uint16_t choose_port(struct shm *shm, const struct shm_socket *socket,
                            bool is_for_connection)
{
    for (uint32_t i = 0; i < PORTS_COUNT; i++) {
        const uint16_t port = (uint16_t)(PORTS_FIRST + shm->net.ports_chosen++ % PORTS_COUNT);
        if (is_for_connection && shm_is_tcp(socket)) {
            shm->net.time_wait[port].until_ns = 0;
        }
        if (!is_taken(shm, &(struct claim){.socket = socket, .endpoint.port = port})) {
            return port;
        }
    }
    return 0;
}

bool ports_bind(struct shm *shm, struct shm_socket *socket, struct shm_endpoint wanted)
{
    SHM_ASSERT(socket->state == SOCKET_IDLE && !socket->inet.is_port_bound);
    const uint16_t port = wanted.port == 0 ? choose_port(shm, socket, false) : wanted.port;
    if (port == 0 || (wanted.port != 0 && conflicts(shm, socket, wanted))) {
        return false;
    }
    socket->inet.own = (struct shm_endpoint){wanted.address, port};
    socket->inet.is_address_bound =
        !shm_address_is_any(wanted.address) ||
        (socket->family == AF_INET6 && wanted.address.family == AF_INET);
    socket->inet.is_port_bound = true;
    socket->inet.is_port_automatic = wanted.port == 0;
    return true;
}

static bool use_port(struct shm *shm, struct shm_socket *socket, bool is_for_connection)
{
    struct shm_inet *inet = &socket->inet;
    SHM_ASSERT(socket->state == SOCKET_IDLE);
    SHM_ASSERT(!inet->is_port_bound || inet->own.port != 0);
    if (!inet->is_port_bound) {
        inet->own.port = choose_port(shm, socket, is_for_connection);
    }
    if (inet->own.port == 0 || (!is_for_connection && conflicts(shm, socket, inet->own))) {
        return false;
    }
    inet->is_port_bound = inet->is_port_bound && !inet->is_port_automatic;
    return true;
}

bool ports_listen(struct shm *shm, struct shm_socket *socket)
{
    return use_port(shm, socket, false);
}

bool ports_connect(struct shm *shm, struct shm_socket *socket)
{
    return use_port(shm, socket, true);
}

void ports_close(struct shm *shm, const struct shm_socket *socket)
{
    const struct shm_time_wait wait = shm_time_wait_of(socket, shm->now_ns);
    if (wait.until_ns != 0) {
        shm->net.time_wait[socket->inet.own.port] = wait;
    }
}
