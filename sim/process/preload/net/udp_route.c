/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The interface and the source address of a datagram, and the options that select interfaces and
 * multicast groups. The rules follow Linux's net/ipv4/route.c, ip_sockglue.c and igmp.c. */
#include "sim/process/preload/net/udp.h"

enum shm_interface udp_interface_of(uint32_t address)
{
    if (shm_address_is_loopback(shm_address_from_ipv4(address))) {
        return INTERFACE_LOOPBACK;
    }
    return address == udp_address_of(INTERFACE_ETHERNET) ? INTERFACE_ETHERNET : INTERFACE_NONE;
}

uint32_t udp_address_of(enum shm_interface interface)
{
    SHM_ASSERT(interface != INTERFACE_NONE);
    return interface == INTERFACE_LOOPBACK ? INADDR_LOOPBACK
                                           : shm_address_to_ipv4(shm_own_address(shm));
}

static enum shm_interface choose_interface(const struct shm_datagram *header)
{
    if (!IN_MULTICAST(header->destination) && header->destination != INADDR_BROADCAST) {
        return udp_interface_of(header->destination) == INTERFACE_LOOPBACK ? INTERFACE_LOOPBACK
                                                                           : INTERFACE_ETHERNET;
    }
    if (header->interface != INTERFACE_NONE) {
        return header->interface;
    }
    return header->source != INADDR_ANY ? udp_interface_of(header->source) : INTERFACE_ETHERNET;
}

long udp_route(const struct shm_socket *socket, struct shm_datagram *header)
{
    const uint32_t bound = shm_address_to_ipv4(socket->inet.own.address);
    if (header->source == INADDR_ANY && !shm_is_group(bound)) {
        header->source = bound;
    }
    if (IN_MULTICAST(header->destination) && header->source == INADDR_ANY) {
        header->source = socket->udp.multicast_source;
    }
    if (IN_MULTICAST(header->destination) && header->interface == INTERFACE_NONE) {
        header->interface = (uint8_t)socket->udp.multicast_interface;
    }
    if (header->source != INADDR_ANY && udp_interface_of(header->source) == INTERFACE_NONE) {
        return -ENETUNREACH;
    }
    if (header->destination == INADDR_ANY) {
        header->destination = header->source != INADDR_ANY ? header->source : INADDR_LOOPBACK;
    }
    const bool wants_loopback = header->interface == INTERFACE_LOOPBACK ||
                                udp_interface_of(header->source) == INTERFACE_LOOPBACK;
    header->interface = (uint8_t)choose_interface(header);
    if (header->source == INADDR_ANY) {
        header->source = udp_address_of(header->interface);
    }
    if (wants_loopback && header->interface == INTERFACE_ETHERNET &&
        udp_interface_of(header->destination) == INTERFACE_NONE) {
        return -EINVAL;
    }
    return shm_is_broadcast(header->destination) && socket->options.value[SOCKET_BROADCAST] == 0
               ? -EACCES
               : 0;
}

uint32_t udp_mtu(const struct shm_datagram *header)
{
    const bool is_local = header->interface == INTERFACE_LOOPBACK ||
                          udp_interface_of(header->destination) != INTERFACE_NONE;
    return is_local ? SHM_IP_MAX : SHM_ETHERNET_MTU;
}

/* ------------------------------------------------------------------------------------- options */

/* Reads a struct ip_mreqn, a struct ip_mreq, or for IP_MULTICAST_IF also an address. */
static long read_request(int name, struct iovec value, struct ip_mreqn *request)
{
    struct group_req general;
    struct sockaddr_in group;
    const bool is_general = name == MCAST_JOIN_GROUP || name == MCAST_LEAVE_GROUP;
    const size_t size_min = is_general                ? sizeof(general)
                            : name == IP_MULTICAST_IF ? sizeof(struct in_addr)
                                                      : sizeof(struct ip_mreq);
    if (value.iov_len < size_min || value.iov_base == NULL) {
        return value.iov_len < size_min ? -EINVAL : -EFAULT;
    }
    if (is_general) {
        memcpy(&general, value.iov_base, sizeof(general));
        memcpy(&group, &general.gr_group, sizeof(group));
        request->imr_multiaddr = group.sin_addr;
        request->imr_ifindex = (int)general.gr_interface;
        return group.sin_family == AF_INET ? 0 : -EINVAL;
    }
    if (value.iov_len < sizeof(struct ip_mreq)) {
        memcpy(&request->imr_address, value.iov_base, sizeof(request->imr_address));
    } else {
        memcpy(request, value.iov_base,
               value.iov_len < sizeof(*request) ? sizeof(struct ip_mreq) : sizeof(*request));
    }
    return 0;
}

static bool names_interface(const struct ip_mreqn *request)
{
    return request->imr_ifindex != 0 || request->imr_address.s_addr != INADDR_ANY;
}

/* INTERFACE_NONE: the node has no such interface. */
static enum shm_interface interface_in(const struct ip_mreqn *request)
{
    if (request->imr_ifindex != 0) {
        return (uint32_t)request->imr_ifindex <= INTERFACE_ETHERNET
                   ? (enum shm_interface)request->imr_ifindex
                   : INTERFACE_NONE;
    }
    return names_interface(request) ? udp_interface_of(ntohl(request->imr_address.s_addr))
                                    : INTERFACE_ETHERNET;
}

static long set_interface(struct shm_udp *udp, const struct ip_mreqn *request)
{
    if (interface_in(request) == INTERFACE_NONE) {
        return -EADDRNOTAVAIL;
    }
    udp->multicast_interface = names_interface(request) ? interface_in(request) : INTERFACE_NONE;
    udp->multicast_source = ntohl(request->imr_address.s_addr);
    return 0;
}

static long join_group(struct shm_socket *socket, const struct ip_mreqn *request)
{
    struct shm_udp *udp = &socket->udp;
    const uint32_t group = ntohl(request->imr_multiaddr.s_addr);
    const enum shm_interface interface = interface_in(request);
    if (!IN_MULTICAST(group) || interface == INTERFACE_NONE) {
        return IN_MULTICAST(group) ? -ENODEV : -EINVAL;
    }
    if (shm_udp_find_group(socket, group, interface) < udp->group_count) {
        return -EADDRINUSE;
    }
    if (udp->group_count == SHM_MEMBERSHIPS) {
        return -ENOBUFS;
    }
    udp->group[udp->group_count] = group;
    udp->group_interface[udp->group_count++] = (uint8_t)interface;
    return 0;
}

static long leave_group(struct shm_socket *socket, const struct ip_mreqn *request)
{
    struct shm_udp *udp = &socket->udp;
    const uint32_t index =
        shm_udp_find_group(socket, ntohl(request->imr_multiaddr.s_addr), interface_in(request));
    if (index == udp->group_count) {
        return -EADDRNOTAVAIL;
    }
    udp->group_count--;
    udp->group[index] = udp->group[udp->group_count];
    udp->group_interface[index] = udp->group_interface[udp->group_count];
    return 0;
}

bool udp_has_option(const struct shm_socket *socket, int level, int name)
{
    if (level == SOL_SOCKET) {
        return shm_is_udp(socket) && (name == SO_BINDTODEVICE || name == SO_RCVBUFFORCE);
    }
    return level == SOL_IP &&
           (name == IP_MTU || name == IP_MULTICAST_IF || name == IP_ADD_MEMBERSHIP ||
            name == IP_DROP_MEMBERSHIP || name == MCAST_JOIN_GROUP || name == MCAST_LEAVE_GROUP);
}

static long refuse_other_socket(void)
{
    return outbox_refuse(REFUSAL_UNSUPPORTED, "this option without UDP", ENOPROTOOPT);
}

long udp_set_option(struct shm_socket *socket, int level, int name, struct iovec value)
{
    struct ip_mreqn request = {0};
    if (level == SOL_SOCKET) {
        return name == SO_RCVBUFFORCE
                   ? -EPERM
                   : outbox_refuse(REFUSAL_UNSUPPORTED, "SO_BINDTODEVICE with UDP", ENOPROTOOPT);
    }
    if (!shm_is_udp(socket)) {
        return refuse_other_socket();
    }
    const long error = name == IP_MTU ? -ENOPROTOOPT : read_request(name, value, &request);
    if (error != 0) {
        return error;
    }
    if (name == IP_MULTICAST_IF) {
        return set_interface(&socket->udp, &request);
    }
    return name == IP_ADD_MEMBERSHIP || name == MCAST_JOIN_GROUP ? join_group(socket, &request)
                                                                 : leave_group(socket, &request);
}

long udp_get_option(const struct shm_socket *socket, int name, int *value)
{
    struct shm_datagram header = {.destination = shm_address_to_ipv4(socket->inet.peer.address)};
    if (!shm_is_udp(socket)) {
        return refuse_other_socket();
    }
    if (name == IP_MULTICAST_IF) {
        *value = (int)htonl(socket->udp.multicast_source);
        return sizeof(*value);
    }
    if (name != IP_MTU || !shm_udp_is_connected(socket)) {
        return name != IP_MTU ? -ENOPROTOOPT : -ENOTCONN;
    }
    udp_route(socket, &header); /* it has succeeded in connect */
    *value = (int)udp_mtu(&header);
    return sizeof(*value);
}
