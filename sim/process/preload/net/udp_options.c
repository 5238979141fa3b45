/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The socket options that select multicast groups and interfaces, or that read the route. The rules
 * follow Linux's ip_sockglue.c and igmp.c in net/ipv4, and their counterparts in net/ipv6. */
#include "sim/process/preload/net/udp.h"

enum action {
    ACTION_JOIN,
    ACTION_LEAVE,
    ACTION_INTERFACE,
    ACTION_MTU,
};

enum layout {
    LAYOUT_IPV4,           /* struct ip_mreq or ip_mreqn */
    LAYOUT_IPV4_SOURCE,    /* struct ip_mreq_source */
    LAYOUT_IPV6,           /* struct ipv6_mreq */
    LAYOUT_GENERAL,        /* struct group_req */
    LAYOUT_GENERAL_SOURCE, /* struct group_source_req */
};

static const struct route_option {
    int level; /* -1: SOL_IP and SOL_IPV6 */
    int name;
    enum action action;
    enum layout layout;
    size_t size_min;
} options[] = {
    {SOL_IP, IP_MTU, ACTION_MTU, LAYOUT_IPV4, 0},
    {SOL_IP, IP_MULTICAST_IF, ACTION_INTERFACE, LAYOUT_IPV4, sizeof(struct in_addr)},
    {SOL_IP, IP_ADD_MEMBERSHIP, ACTION_JOIN, LAYOUT_IPV4, sizeof(struct ip_mreq)},
    {SOL_IP, IP_DROP_MEMBERSHIP, ACTION_LEAVE, LAYOUT_IPV4, sizeof(struct ip_mreq)},
    {SOL_IP, IP_ADD_SOURCE_MEMBERSHIP, ACTION_JOIN, LAYOUT_IPV4_SOURCE,
     sizeof(struct ip_mreq_source)},
    {SOL_IP, IP_DROP_SOURCE_MEMBERSHIP, ACTION_LEAVE, LAYOUT_IPV4_SOURCE,
     sizeof(struct ip_mreq_source)},
    {SOL_IPV6, IPV6_MTU, ACTION_MTU, LAYOUT_IPV6, 0},
    {SOL_IPV6, IPV6_JOIN_GROUP, ACTION_JOIN, LAYOUT_IPV6, sizeof(struct ipv6_mreq)},
    {SOL_IPV6, IPV6_LEAVE_GROUP, ACTION_LEAVE, LAYOUT_IPV6, sizeof(struct ipv6_mreq)},
    {-1, MCAST_JOIN_GROUP, ACTION_JOIN, LAYOUT_GENERAL, sizeof(struct group_req)},
    {-1, MCAST_LEAVE_GROUP, ACTION_LEAVE, LAYOUT_GENERAL, sizeof(struct group_req)},
    {-1, MCAST_JOIN_SOURCE_GROUP, ACTION_JOIN, LAYOUT_GENERAL_SOURCE,
     sizeof(struct group_source_req)},
    {-1, MCAST_LEAVE_SOURCE_GROUP, ACTION_LEAVE, LAYOUT_GENERAL_SOURCE,
     sizeof(struct group_source_req)},
};

/* NULL: this file does not handle the option. */
static const struct route_option *find_option(int level, int name)
{
    for (size_t i = 0; i < sizeof(options) / sizeof(options[0]); i++) {
        const bool has_level =
            options[i].level < 0 ? level == SOL_IP || level == SOL_IPV6 : level == options[i].level;
        if (has_level && options[i].name == name) {
            return &options[i];
        }
    }
    return NULL;
}

bool udp_has_option(int level, int name)
{
    return find_option(level, name) != NULL;
}

/* ------------------------------------------------------------------------------------ requests */

/* The argument of an option that selects a multicast group or an interface. */
struct request {
    struct shm_address group;
    struct shm_address source;  /* AF_UNSPEC: all sources */
    struct shm_address address; /* of the interface */
    uint32_t index;             /* of the interface; 0: the address selects it */
};

static struct shm_address from_in(struct in_addr address)
{
    return shm_address_from_ipv4(ntohl(address.s_addr));
}

static struct shm_address from_storage(const struct sockaddr_storage *storage)
{
    return inet_read_endpoint(&(struct socket_address){.storage = *storage}).address;
}

/* IP_MULTICAST_IF also accepts only the address of the interface. */
static struct request read_request(enum layout layout, struct iovec value)
{
    union {
        struct ip_mreqn ipv4;
        struct ip_mreq_source ipv4_source;
        struct ipv6_mreq ipv6;
        struct group_source_req general;
    } data;
    memset(&data, 0, sizeof(data));
    memcpy(&data, value.iov_base, value.iov_len < sizeof(data) ? value.iov_len : sizeof(data));
    switch (layout) {
    case LAYOUT_IPV4:
        if (value.iov_len < sizeof(struct ip_mreq)) {
            return (struct request){.address = from_in(data.ipv4.imr_multiaddr)};
        }
        return (struct request){
            .group = from_in(data.ipv4.imr_multiaddr),
            .address = from_in(data.ipv4.imr_address),
            .index = value.iov_len < sizeof(data.ipv4) ? 0 : (uint32_t)data.ipv4.imr_ifindex};
    case LAYOUT_IPV4_SOURCE:
        return (struct request){.group = from_in(data.ipv4_source.imr_multiaddr),
                                .source = from_in(data.ipv4_source.imr_sourceaddr),
                                .address = from_in(data.ipv4_source.imr_interface)};
    case LAYOUT_IPV6:
        return (struct request){.group = shm_address_from_in6(&data.ipv6.ipv6mr_multiaddr),
                                .index = data.ipv6.ipv6mr_interface};
    case LAYOUT_GENERAL:
    case LAYOUT_GENERAL_SOURCE:
        break;
    }
    struct request request = {.group = from_storage(&data.general.gsr_group),
                              .index = data.general.gsr_interface};
    if (layout == LAYOUT_GENERAL_SOURCE) {
        request.source = from_storage(&data.general.gsr_source);
    }
    return request;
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

static void remove_membership(struct shm_udp *udp, uint32_t index)
{
    SHM_ASSERT(index < udp->group_count);
    udp->group[index] = udp->group[--udp->group_count];
}

/* A membership for no source. No packet has a group as its source. */
static struct shm_membership without_sources(struct shm_membership membership)
{
    membership.source = membership.group;
    return membership;
}

/* A membership for one source replaces a membership for all sources or for none. */
static long join_group(struct shm_socket *socket, struct shm_membership wanted)
{
    struct shm_udp *udp = &socket->udp;
    const uint32_t index = shm_udp_find_group(socket, wanted);
    if (wanted.interface == INTERFACE_NONE) {
        return -ENODEV;
    }
    if (index < udp->group_count) {
        if (wanted.source.family == AF_UNSPEC || udp->group[index].source.family != AF_UNSPEC) {
            return wanted.source.family == AF_UNSPEC ? -EADDRINUSE : -EADDRNOTAVAIL;
        }
        remove_membership(udp, index);
    }
    const uint32_t empty = shm_udp_find_group(socket, without_sources(wanted));
    if (empty < udp->group_count) {
        remove_membership(udp, empty);
    }
    if (udp->group_count == SHM_MEMBERSHIPS) {
        return -ENOBUFS;
    }
    udp->group[udp->group_count++] = wanted;
    return 0;
}

static long leave_group(struct shm_socket *socket, struct shm_membership wanted)
{
    struct shm_udp *udp = &socket->udp;
    const struct shm_membership any_source = {.group = wanted.group, .interface = wanted.interface};
    const bool has_source = wanted.source.family != AF_UNSPEC;
    uint32_t index = shm_udp_find_group(socket, wanted);
    if (has_source && shm_udp_find_group(socket, any_source) == udp->group_count) {
        return wanted.interface == INTERFACE_NONE ? -ENODEV : -EINVAL;
    }
    if (index == udp->group_count) {
        return -EADDRNOTAVAIL;
    }
    if (has_source && udp->group[index].source.family == AF_UNSPEC) {
        udp->group[index] = without_sources(wanted); /* Linux changes the mode, and then fails */
        return -EADDRNOTAVAIL;
    }
    for (; index < udp->group_count; index = shm_udp_find_group(socket, wanted)) {
        remove_membership(udp, index);
    }
    return 0;
}

/* --------------------------------------------------------------------------------------- calls */

long udp_set_option(struct shm_socket *socket, int level, int name, struct iovec value)
{
    const struct route_option *option = find_option(level, name);
    SHM_ASSERT(option != NULL);
    if (option->action == ACTION_MTU) {
        return -ENOPROTOOPT;
    }
    if (!shm_has_datagrams(socket)) {
        return outbox_refuse(REFUSAL_UNSUPPORTED, "this option without UDP", ENOPROTOOPT);
    }
    if (value.iov_len < option->size_min || value.iov_base == NULL) {
        return value.iov_len < option->size_min ? -EINVAL : -EFAULT;
    }
    const struct request request = read_request(option->layout, value);
    const struct shm_membership wanted = {request.group, request.source, interface_in(&request)};
    if (option->action == ACTION_INTERFACE) {
        return set_interface(&socket->udp, &request);
    }
    if (request.group.family != (level == SOL_IP ? AF_INET : AF_INET6) ||
        (!shm_address_is_multicast(request.group) &&
         (option->action == ACTION_JOIN || level == SOL_IPV6))) {
        return -EINVAL;
    }
    return option->action == ACTION_JOIN ? join_group(socket, wanted) : leave_group(socket, wanted);
}

long udp_get_option(const struct shm_socket *socket, int level, int name, int *value)
{
    const struct route_option *option = find_option(level, name);
    struct udp_packet packet = {.destination = socket->inet.peer.address};
    SHM_ASSERT(option != NULL);
    if (option->action == ACTION_INTERFACE) {
        *value = shm_has_datagrams(socket) ? (int)htonl(socket->udp.multicast_source) : 0;
        return sizeof(*value);
    }
    if (option->action != ACTION_MTU) {
        return -ENOPROTOOPT;
    }
    if (shm_has_datagrams(socket) ? !shm_udp_is_connected(socket) : socket->state != SOCKET_OPEN) {
        return -ENOTCONN;
    }
    if (shm_has_datagrams(socket)) {
        udp_route(socket, &packet); /* it has succeeded in connect */
    }
    *value = (int)udp_mtu(&packet);
    return sizeof(*value);
}
