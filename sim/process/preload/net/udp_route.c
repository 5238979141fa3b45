/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The interface and the source address of a datagram, and the options that select interfaces and
 * multicast groups. The rules follow Linux's route.c, ip_sockglue.c and igmp.c in net/ipv4, and
 * their counterparts in net/ipv6. */
#include "sim/process/preload/net/udp.h"

static bool is_group(struct shm_address address)
{
    return shm_address_is_multicast(address) || shm_is_broadcast(shm_address_route(address));
}

static enum shm_interface choose_interface(const struct udp_packet *packet)
{
    if (!shm_address_is_multicast(packet->destination) &&
        shm_address_route(packet->destination) != INADDR_BROADCAST) {
        return shm_address_interface(packet->destination);
    }
    if (packet->interface != INTERFACE_NONE) {
        return packet->interface;
    }
    return !shm_address_is_any(packet->source) && packet->source.family == AF_INET
               ? inet_interface_of(packet->source)
               : INTERFACE_ETHERNET;
}

/* Fills in the source and the interface that the address and the options of the socket select. */
static void apply_socket(const struct shm_socket *socket, struct udp_packet *packet)
{
    const struct shm_address bound = socket->inet.own.address;
    const bool is_ipv6 = packet->destination.family == AF_INET6;
    const int32_t *options = socket->options.value;
    if (shm_address_is_any(packet->source) && bound.family == packet->destination.family &&
        !is_group(bound)) {
        packet->source = bound;
    }
    if (packet->interface == INTERFACE_NONE) {
        packet->interface = (enum shm_interface)options[SOCKET_DEVICE];
    }
    if (!shm_address_is_multicast(packet->destination)) {
        return;
    }
    if (shm_address_is_any(packet->source) && !is_ipv6) {
        packet->source = shm_address_from_ipv4(socket->udp.multicast_source);
    }
    if (packet->interface == INTERFACE_NONE) {
        packet->interface = is_ipv6 ? (enum shm_interface)options[SOCKET_IPV6_MULTICAST_INTERFACE]
                                    : socket->udp.multicast_interface;
    }
}

long udp_route(const struct shm_socket *socket, struct udp_packet *packet)
{
    const uint32_t family = packet->destination.family;
    if (family == AF_INET6 && socket->inet.own.address.family == AF_INET &&
        shm_address_is_any(packet->source)) {
        return -EAFNOSUPPORT;
    }
    apply_socket(socket, packet);
    const bool has_source = !shm_address_is_any(packet->source);
    if (has_source && inet_interface_of(packet->source) == INTERFACE_NONE) {
        return -ENETUNREACH;
    }
    if (shm_address_is_any(packet->destination)) {
        packet->destination =
            has_source ? packet->source : inet_address_of(INTERFACE_LOOPBACK, family);
    }
    const bool wants_loopback =
        packet->interface == INTERFACE_LOOPBACK || shm_address_is_loopback(packet->source);
    packet->interface = choose_interface(packet);
    if (!has_source) {
        packet->source = inet_address_of(packet->interface, family);
    }
    if (wants_loopback && !udp_is_local(packet)) {
        return family == AF_INET ? -EINVAL : -ENETUNREACH;
    }
    const bool is_ipv6_group = family == AF_INET6 && is_group(packet->destination);
    if (is_ipv6_group
            ? packet->interface == INTERFACE_LOOPBACK /* it has no such route */
            : !is_group(packet->destination) && !shm_uses_interface(socket, packet->interface)) {
        return -ENETUNREACH;
    }
    return shm_is_broadcast(shm_address_route(packet->destination)) &&
                   socket->options.value[SOCKET_BROADCAST] == 0
               ? -EACCES
               : 0;
}

bool udp_is_local(const struct udp_packet *packet)
{
    return packet->interface == INTERFACE_LOOPBACK ||
           inet_interface_of(packet->destination) != INTERFACE_NONE;
}

uint32_t udp_mtu(const struct udp_packet *packet)
{
    if (!udp_is_local(packet)) {
        return SHM_ETHERNET_MTU;
    }
    return packet->destination.family == AF_INET6 ? SHM_LOOPBACK_MTU : SHM_IP_MAX;
}

/* ------------------------------------------------------------------------------------- options */

/* The argument of an option that selects a multicast group or an interface. */
struct request {
    struct shm_address group;
    struct shm_address address; /* of the interface */
    uint32_t index;             /* of the interface; 0: the address selects it */
};

static long read_general_request(int level, struct iovec value, struct request *request)
{
    struct group_req general;
    struct socket_address group;
    memcpy(&general, value.iov_base, sizeof(general));
    group.storage = general.gr_group;
    request->group = inet_read_endpoint(&group).address;
    request->index = general.gr_interface;
    if (group.family != (level == SOL_IP ? AF_INET : AF_INET6)) {
        return level == SOL_IP ? -EINVAL : -EADDRNOTAVAIL;
    }
    return 0;
}

/* Reads a struct group_req, ipv6_mreq, ip_mreqn or ip_mreq, or for IP_MULTICAST_IF an address. */
static long read_request(int level, int name, struct iovec value, struct request *request)
{
    struct ipv6_mreq ipv6;
    struct ip_mreqn ipv4 = {0};
    const bool is_general = name == MCAST_JOIN_GROUP || name == MCAST_LEAVE_GROUP;
    const size_t size_min = is_general                ? sizeof(struct group_req)
                            : level == SOL_IPV6       ? sizeof(ipv6)
                            : name == IP_MULTICAST_IF ? sizeof(struct in_addr)
                                                      : sizeof(struct ip_mreq);
    if (value.iov_len < size_min || value.iov_base == NULL) {
        return value.iov_len < size_min ? -EINVAL : -EFAULT;
    }
    if (is_general) {
        return read_general_request(level, value, request);
    }
    if (level == SOL_IPV6) {
        memcpy(&ipv6, value.iov_base, sizeof(ipv6));
        request->group = shm_address_from_in6(&ipv6.ipv6mr_multiaddr);
        request->index = ipv6.ipv6mr_interface;
        return 0;
    }
    if (value.iov_len < sizeof(struct ip_mreq)) {
        memcpy(&ipv4.imr_address, value.iov_base, sizeof(ipv4.imr_address));
    } else {
        memcpy(&ipv4, value.iov_base,
               value.iov_len < sizeof(ipv4) ? sizeof(struct ip_mreq) : sizeof(ipv4));
    }
    *request = (struct request){shm_address_from_ipv4(ntohl(ipv4.imr_multiaddr.s_addr)),
                                shm_address_from_ipv4(ntohl(ipv4.imr_address.s_addr)),
                                (uint32_t)ipv4.imr_ifindex};
    return 0;
}

static bool names_interface(const struct request *request)
{
    return request->index != 0 || !shm_address_is_any(request->address);
}

/* INTERFACE_NONE: the node has no such interface. */
static enum shm_interface interface_in(const struct request *request)
{
    if (request->index != 0) {
        return request->index <= INTERFACE_ETHERNET ? (enum shm_interface)request->index
                                                    : INTERFACE_NONE;
    }
    return names_interface(request) ? inet_interface_of(request->address) : INTERFACE_ETHERNET;
}

static long set_interface(struct shm_udp *udp, const struct request *request)
{
    if (interface_in(request) == INTERFACE_NONE) {
        return -EADDRNOTAVAIL;
    }
    udp->multicast_interface = names_interface(request) ? interface_in(request) : INTERFACE_NONE;
    udp->multicast_source = shm_address_to_ipv4(request->address);
    return 0;
}

static long join_group(struct shm_socket *socket, const struct request *request)
{
    struct shm_udp *udp = &socket->udp;
    const enum shm_interface interface = interface_in(request);
    if (interface == INTERFACE_NONE) {
        return -ENODEV;
    }
    if (shm_udp_find_group(socket, request->group, interface) < udp->group_count) {
        return -EADDRINUSE;
    }
    if (udp->group_count == SHM_MEMBERSHIPS) {
        return -ENOBUFS;
    }
    udp->group[udp->group_count] = request->group;
    udp->group_interface[udp->group_count++] = (uint8_t)interface;
    return 0;
}

static long leave_group(struct shm_socket *socket, const struct request *request)
{
    struct shm_udp *udp = &socket->udp;
    const uint32_t index = shm_udp_find_group(socket, request->group, interface_in(request));
    if (index == udp->group_count) {
        return -EADDRNOTAVAIL;
    }
    udp->group_count--;
    udp->group[index] = udp->group[udp->group_count];
    udp->group_interface[index] = udp->group_interface[udp->group_count];
    return 0;
}

static bool joins(int level, int name)
{
    return name == MCAST_JOIN_GROUP ||
           name == (level == SOL_IP ? IP_ADD_MEMBERSHIP : IPV6_JOIN_GROUP);
}

static bool is_mtu(int level, int name)
{
    return name == (level == SOL_IP ? IP_MTU : IPV6_MTU);
}

bool udp_has_option(int level, int name)
{
    return (level == SOL_IP || level == SOL_IPV6) &&
           (is_mtu(level, name) || joins(level, name) || name == MCAST_LEAVE_GROUP ||
            (level == SOL_IP ? name == IP_MULTICAST_IF || name == IP_DROP_MEMBERSHIP
                             : name == IPV6_LEAVE_GROUP));
}

static long refuse_other_socket(void)
{
    return outbox_refuse(REFUSAL_UNSUPPORTED, "this option without UDP", ENOPROTOOPT);
}

long udp_set_option(struct shm_socket *socket, int level, int name, struct iovec value)
{
    struct request request = {.index = 0};
    if (!shm_is_udp(socket)) {
        return refuse_other_socket();
    }
    const long error =
        is_mtu(level, name) ? -ENOPROTOOPT : read_request(level, name, value, &request);
    if (error != 0) {
        return error;
    }
    if (level == SOL_IP && name == IP_MULTICAST_IF) {
        return set_interface(&socket->udp, &request);
    }
    const bool is_valid = shm_address_is_multicast(request.group) &&
                          (request.group.family == AF_INET) == (level == SOL_IP);
    if (!is_valid && (joins(level, name) || level == SOL_IPV6)) {
        return -EINVAL;
    }
    return joins(level, name) ? join_group(socket, &request) : leave_group(socket, &request);
}

long udp_get_option(const struct shm_socket *socket, int level, int name, int *value)
{
    struct udp_packet packet = {.destination = socket->inet.peer.address};
    if (is_mtu(level, name)) {
        if (shm_is_udp(socket) ? !shm_udp_is_connected(socket) : socket->state != SOCKET_OPEN) {
            return -ENOTCONN;
        }
        packet.interface = shm_address_interface(packet.destination);
        if (shm_is_udp(socket)) {
            packet.interface = INTERFACE_NONE;
            udp_route(socket, &packet); /* it has succeeded in connect */
        }
        *value = (int)udp_mtu(&packet);
        return sizeof(*value);
    }
    if (level != SOL_IP || name != IP_MULTICAST_IF) {
        return -ENOPROTOOPT;
    }
    *value = shm_is_udp(socket) ? (int)htonl(socket->udp.multicast_source) : 0;
    return sizeof(*value);
}
