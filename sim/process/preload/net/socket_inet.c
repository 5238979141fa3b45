/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What TCP and UDP sockets have in common, after Linux's net/ipv4/af_inet.c. */
#include "sim/process/preload/net/ports.h"
#include "sim/process/preload/net/socket.h"

static bool may_bind(const struct shm_socket *socket, struct shm_address address)
{
    return shm_address_is_any(address) || shm_address_equals(address, shm_own_address(shm)) ||
           shm_address_is_loopback(address) || shm_is_group(shm_address_to_ipv4(address)) ||
           socket->options.value[SOCKET_FREE_BIND] != 0;
}

long inet_bind(struct shm_socket *socket, const struct socket_address *address)
{
    const struct shm_endpoint wanted = shm_endpoint_from_sockaddr(&address->inet);
    if (address->size < sizeof(address->inet)) {
        return -EINVAL;
    }
    if (address->family != AF_INET &&
        (address->family != AF_UNSPEC || !shm_address_is_any(wanted.address))) {
        return -EAFNOSUPPORT;
    }
    if (!may_bind(socket, wanted.address)) {
        return -EADDRNOTAVAIL;
    }
    if (socket->state != SOCKET_IDLE || socket->inet.is_port_bound) {
        return -EINVAL;
    }
    return ports_bind(shm, socket, wanted) ? 0 : -EADDRINUSE;
}

long inet_refuse(struct shm_endpoint endpoint)
{
    char text[SHM_ENDPOINT_TEXT];
    shm_endpoint_text(endpoint, text);
    return outbox_refuse(REFUSAL_CONNECT, text, ENETUNREACH);
}
