/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/preload/net/socket_counters.h"

#define TCP_HEADER_BYTES 52 /* of IPv4, and of TCP with timestamps */

/* A receive from an unconnected socket that does not ask for the source goes by its own address. */
static bool uses_loopback(const struct shm_socket *socket, const struct socket_call *call)
{
    const bool has_address =
        shm_is_udp(socket) && call->address != NULL && call->address->size != 0;
    const struct shm_address own = socket->inet.own.address;
    const struct shm_address peer =
        has_address ? inet_read_endpoint(call->address).address : socket->inet.peer.address;
    return shm_address_is_loopback(peer) || shm_address_is_loopback(own) ||
           (!shm_address_is_any(own) && shm_address_equals(own, peer));
}

long socket_count(struct shm_traffic *traffic, struct shm_socket *socket,
                  const struct socket_call *call, long result)
{
    const bool is_tcp = shm_is_tcp(socket);
    if ((is_tcp ? result <= 0 : !shm_is_udp(socket) || result < 0) ||
        (call->flags & (MSG_PEEK | MSG_ERRQUEUE)) != 0) {
        return result;
    }
    if (is_tcp && !socket->tcp.is_classified) {
        socket->tcp.is_classified = true;
        socket->tcp.uses_loopback = uses_loopback(socket, call);
    }
    const bool is_loopback = is_tcp ? socket->tcp.uses_loopback : uses_loopback(socket, call);
    const long segment = (is_loopback ? SHM_LOOPBACK_MTU : SHM_ETHERNET_MTU) - TCP_HEADER_BYTES;
    const long packets = is_tcp ? (result + segment - 1) / segment : 1;
    struct shm_count *count = is_loopback ? &traffic->loopback : &traffic->ethernet;
    count->items += packets;
    count->bytes += result;
    *(is_tcp ? &traffic->segments : &traffic->datagrams) += packets;
    return result;
}
