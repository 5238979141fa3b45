/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What TCP and UDP sockets have in common, after Linux's net/ipv4/af_inet.c and
 * net/ipv6/af_inet6.c. */
#include "sim/process/preload/core/kernel.h"
#include "sim/process/preload/net/ports.h"
#include "sim/process/preload/net/socket.h"

/* ----------------------------------------------------------------------------------- addresses */

struct shm_address inet_wildcard(const struct shm_socket *socket)
{
    const bool is_dual = socket->family == AF_INET6 && socket->options.value[SOCKET_IPV6_ONLY] == 0;
    return (struct shm_address){.family = is_dual ? AF_UNSPEC : (uint16_t)socket->family};
}

enum shm_interface inet_interface_of(struct shm_address address)
{
    if (shm_address_is_loopback(address)) {
        return INTERFACE_LOOPBACK;
    }
    if (address.family == AF_INET6 &&
        shm_added_has(&shm->hosts.added, shm_address_route(address))) {
        return INTERFACE_NONE;
    }
    return shm_hosts_is_own(&shm->hosts, shm_address_ipv4_of(address)) ? INTERFACE_ETHERNET
                                                                       : INTERFACE_NONE;
}

struct shm_address inet_address_of(enum shm_interface interface, uint32_t family)
{
    SHM_ASSERT(interface != INTERFACE_NONE);
    return shm_address_in_family(interface == INTERFACE_LOOPBACK
                                     ? shm_address_from_ipv4(INADDR_LOOPBACK)
                                     : shm_own_address(shm),
                                 family);
}

struct shm_address inet_source_for(enum shm_interface interface, struct shm_address to)
{
    return interface == INTERFACE_LOOPBACK
               ? inet_address_of(interface, to.family)
               : shm_address_in_family(shm_hosts_source(&shm->hosts, to), to.family);
}

bool inet_needs_scope(struct shm_address address)
{
    const struct in6_addr in6 = shm_address_to_in6(address);
    return IN6_IS_ADDR_LINKLOCAL(&in6) || IN6_IS_ADDR_MC_NODELOCAL(&in6) ||
           IN6_IS_ADDR_MC_LINKLOCAL(&in6);
}

struct shm_endpoint inet_read_endpoint(const struct socket_address *address)
{
    if (address->family != AF_INET6) {
        return shm_endpoint_from_sockaddr(&address->inet);
    }
    return (struct shm_endpoint){shm_address_from_in6(&address->inet6.sin6_addr),
                                 ntohs(address->inet6.sin6_port)};
}

uint32_t inet_read_scope(const struct socket_address *address)
{
    return address->size >= sizeof(address->inet6) &&
                   inet_needs_scope(inet_read_endpoint(address).address)
               ? address->inet6.sin6_scope_id
               : 0;
}

void inet_write_endpoint(const struct shm_socket *socket, struct shm_endpoint endpoint,
                         enum shm_interface scope, struct socket_address *address)
{
    if (socket->family == AF_INET) {
        address->size = sizeof(address->inet);
        address->inet = shm_endpoint_to_sockaddr(endpoint);
        return;
    }
    address->size = sizeof(address->inet6);
    address->inet6 =
        (struct sockaddr_in6){.sin6_family = AF_INET6,
                              .sin6_port = htons(endpoint.port),
                              .sin6_addr = shm_address_to_in6(endpoint.address),
                              .sin6_scope_id = inet_needs_scope(endpoint.address) ? scope : 0};
}

void inet_name(const struct shm_socket *socket, bool of_peer, struct socket_address *address)
{
    inet_write_endpoint(socket, of_peer ? socket->inet.peer : socket->inet.own,
                        (enum shm_interface)socket->options.value[SOCKET_DEVICE], address);
}

long inet_read_destination(const struct shm_socket *socket, const struct socket_address *address,
                           struct shm_endpoint *endpoint)
{
    const uint32_t own_family = socket->inet.own.address.family;
    *endpoint = inet_read_endpoint(address);
    if (endpoint->address.family == AF_INET) {
        return socket->options.value[SOCKET_IPV6_ONLY] != 0 ? -ENETUNREACH : 0;
    }
    if (shm_address_is_any(endpoint->address)) {
        endpoint->address =
            inet_address_of(INTERFACE_LOOPBACK, own_family == AF_INET ? AF_INET : AF_INET6);
    }
    return 0;
}

/* ---------------------------------------------------------------------------------------- bind */

bool inet_may_bind(const struct shm_socket *socket, struct shm_address address)
{
    return shm_address_is_any(address) || inet_interface_of(address) != INTERFACE_NONE ||
           shm_address_is_multicast(address) ||
           shm_is_broadcast(&shm->hosts, shm_address_route(address)) ||
           socket->options.value[SOCKET_FREE_BIND] != 0 ||
           (address.family == AF_INET6 ? shm->settings.ipv6_nonlocal_bind
                                       : shm->settings.ip_nonlocal_bind) != 0;
}

static bool lacks_privilege(uint16_t port)
{
    return port != 0 && port < shm->settings.ip_unprivileged_port_start &&
           !credentials_can(CAP_NET_BIND_SERVICE);
}

static bool is_bound(const struct shm_socket *socket)
{
    return socket->state != SOCKET_IDLE || socket->inet.is_port_bound;
}

static long bind_ipv4(struct shm_socket *socket, const struct socket_address *address)
{
    const struct shm_endpoint wanted = shm_endpoint_from_sockaddr(&address->inet);
    if (address->size < sizeof(address->inet)) {
        return -EINVAL;
    }
    if (address->family != AF_INET &&
        (address->family != AF_UNSPEC || !shm_address_is_any(wanted.address))) {
        return -EAFNOSUPPORT;
    }
    if (!inet_may_bind(socket, wanted.address)) {
        return -EADDRNOTAVAIL;
    }
    if (lacks_privilege(wanted.port)) {
        return -EACCES;
    }
    if (is_bound(socket)) {
        return -EINVAL;
    }
    return ports_bind(shm, socket, wanted) ? 0 : -EADDRINUSE;
}

/* A socket that is bound to an IPv6 address other than `::` becomes IPv6-only. */
static long bind_ipv6(struct shm_socket *socket, const struct socket_address *address)
{
    int32_t *options = socket->options.value;
    if (address->size < INET6_SIZE_MIN || address->family != AF_INET6) {
        return address->size < INET6_SIZE_MIN ? -EINVAL : -EAFNOSUPPORT;
    }
    struct shm_endpoint wanted = inet_read_endpoint(address);
    const bool is_mapped = wanted.address.family == AF_INET;
    const bool is_wildcard = !is_mapped && shm_address_is_any(wanted.address);
    if (lacks_privilege(wanted.port)) {
        return -EACCES;
    }
    if (is_bound(socket) ||
        (is_mapped ? options[SOCKET_IPV6_ONLY] != 0
                   : shm_is_tcp(socket) && shm_address_is_multicast(wanted.address))) {
        return -EINVAL;
    }
    const long error = inet_use_scope(socket, wanted.address, inet_read_scope(address));
    if (error != 0 || !inet_may_bind(socket, wanted.address)) {
        return error != 0 ? error : -EADDRNOTAVAIL;
    }
    wanted.address = is_wildcard ? inet_wildcard(socket) : wanted.address;
    if (!ports_bind(shm, socket, wanted)) {
        return -EADDRINUSE;
    }
    options[SOCKET_IPV6_ONLY] |= !is_mapped && !is_wildcard;
    return 0;
}

long inet_use_scope(struct shm_socket *socket, struct shm_address address, uint32_t scope)
{
    int32_t *device = &socket->options.value[SOCKET_DEVICE];
    if (scope > INTERFACE_ETHERNET) {
        return -ENODEV;
    }
    *device = scope != 0 ? (int32_t)scope : *device;
    return inet_needs_scope(address) && *device == INTERFACE_NONE ? -EINVAL : 0;
}

long inet_bind(struct shm_socket *socket, const struct socket_address *address)
{
    return socket->family == AF_INET6 ? bind_ipv6(socket, address) : bind_ipv4(socket, address);
}

long inet_refuse(struct shm_endpoint endpoint)
{
    char text[SHM_ENDPOINT_TEXT];
    shm_endpoint_text(endpoint, text);
    return outbox_refuse(REFUSAL_CONNECT, text, ENETUNREACH);
}
