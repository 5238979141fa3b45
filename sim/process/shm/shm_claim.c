/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/shm/shm_claim.h"

#define REUSE_DELAY_NS INT64_C(1000000000) /* net.ipv4.tcp_tw_reuse_delay */

enum reuse { REUSE_NEVER, REUSE_ALWAYS, REUSE_ON_LOOPBACK }; /* net.ipv4.tcp_tw_reuse */

/* A socket that failed to connect, or whose connection ended, has lost an automatic port. */
static bool holds_port(const struct shm_socket *socket, const struct shm_claim *claim)
{
    return socket != claim->socket && socket->transport == claim->socket->transport &&
           socket->inet.own.port == claim->endpoint.port &&
           (shm_is_active(socket) || (socket->state == SOCKET_IDLE && socket->inet.is_port_bound));
}

/* A dual-stack socket still excludes the wildcard of an IPv4 socket after it has connected over
 * IPv6. */
static bool overlaps(const struct shm_claim *claim, const struct shm_socket *other)
{
    const struct shm_address wanted = claim->endpoint.address;
    return shm_address_overlaps(wanted, other->inet.own.address) ||
           (claim->socket->family == AF_INET && shm_address_is_any(wanted) &&
            other->options.value[SOCKET_IPV6_ONLY] == 0);
}

static bool excludes(const struct shm *shm, uint32_t owner, const struct shm_claim *claim)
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
static bool is_excluded_by(const struct shm *shm, uint32_t lists, const struct shm_claim *claim)
{
    SHM_ASSERT(shm != NULL && claim->socket->transport != 0 && claim->endpoint.port != 0);
    uint32_t owner = shm->ports.first[lists + claim->endpoint.port];
    while (owner != 0 && !excludes(shm, owner, claim)) {
        owner = shm_ports_next(&shm->ports, owner, INDEX_PORT);
    }
    return owner != 0;
}

bool shm_claim_is_taken(const struct shm *shm, const struct shm_claim *claim)
{
    return is_excluded_by(shm, LIST_BOUND, claim) || is_excluded_by(shm, LIST_CONNECTED, claim);
}

static bool is_reusable(const struct shm *shm, const struct shm_time_wait *wait)
{
    const bool is_loopback =
        shm_address_is_loopback(wait->own.address) || shm_address_is_loopback(wait->peer.address);
    const int32_t reuse = shm->settings.tcp_tw_reuse;
    return (reuse == REUSE_ALWAYS || (reuse == REUSE_ON_LOOPBACK && is_loopback)) &&
           !wait->awaits_fin && shm->now_ns > wait->until_ns - SHM_TIME_WAIT_NS + REUSE_DELAY_NS;
}

bool shm_claim_blocks_connection(const struct shm *shm, const struct shm_socket *socket,
                                 const struct shm_inet *ends)
{
    const struct shm_time_wait *wait =
        shm_ports_wait(&shm->ports, shm_ports_find_wait(&shm->ports, ends));
    return (wait != NULL && !is_reusable(shm, wait)) || shm_ports_is_connected(shm, ends) ||
           is_excluded_by(shm, LIST_BOUND,
                          &(struct shm_claim){.socket = socket, .endpoint.port = ends->own.port});
}
