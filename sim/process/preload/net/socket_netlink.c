/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The network interfaces of a node: lo, and eth0 with the node's addresses. Programs list them with
 * the dumps of rtnetlink(7) or the requests of netdevice(7). Only addresses change (addresses.h),
 * so the other groups of notifications stay silent.
 *
 * sock_diag(7) responds like a kernel without its modules, so ss reads /proc/net instead. */
#include "sim/process/preload/net/addresses.h"
#include "sim/process/shm/shm_raw.h"

#include <net/if.h>
#include <net/if_arp.h>
#include <sys/ioctl.h>
#include <sys/poll.h>

#include <linux/rtnetlink.h>

#define INTERFACES    INTERFACE_ETHERNET
#define LINK_COUNTERS 24   /* of struct rtnl_link_stats64 in Linux 5.10 */
#define RESPONSE_SIZE 3072 /* of a datagram; programs read at least a page */
#define MESSAGE_MAX   512
#define GROUPS        64
#define QUEUE_LENGTH  1000 /* txqueuelen */
#define STATE_UP      6    /* IF_OPER_UP of <linux/if.h>, which conflicts with <net/if.h> */

struct interface {
    const char *name;
    int32_t index;
    uint32_t flags;
    uint32_t mtu;
    uint32_t address; /* these two are in network order */
    uint32_t broadcast;
    uint8_t prefix_bits;
    uint16_t type;
    uint8_t hardware[SHM_HARDWARE_SIZE];
};

static uint32_t mask_of(uint32_t prefix_bits)
{
    return __builtin_bswap32((uint32_t)(UINT64_MAX << (32 - prefix_bits)));
}

static void assign(struct interface *interface, struct shm_own_address own)
{
    interface->prefix_bits = (uint8_t)(own.prefix_bits != 0 ? own.prefix_bits : SHM_PREFIX_BITS);
    interface->address = __builtin_bswap32(own.address);
    interface->broadcast = interface->address | ~mask_of(interface->prefix_bits);
}

static struct interface interface_at(int32_t index)
{
    SHM_ASSERT(index >= 1 && index <= INTERFACES);
    if (index == INTERFACE_LOOPBACK) {
        return (struct interface){.name = "lo",
                                  .index = index,
                                  .flags = IFF_UP | IFF_RUNNING | IFF_LOOPBACK,
                                  .mtu = SHM_LOOPBACK_MTU,
                                  .address = __builtin_bswap32(INADDR_LOOPBACK),
                                  .prefix_bits = SHM_PREFIX_BITS,
                                  .type = ARPHRD_LOOPBACK};
    }
    const uint32_t own = shm_address_to_ipv4(shm_own_address(shm));
    struct interface ethernet = {.name = "eth0",
                                 .index = index,
                                 .flags = IFF_UP | IFF_RUNNING | IFF_BROADCAST | IFF_MULTICAST,
                                 .mtu = SHM_ETHERNET_MTU,
                                 .type = ARPHRD_ETHER};
    assign(&ethernet, (struct shm_own_address){own, shm->hosts.prefix_bits});
    shm_raw_hardware_of(own, ethernet.hardware);
    return ethernet;
}

/* An added address, as an interface that is named after its label. */
static struct interface alias_of(const struct shm_added *added)
{
    struct interface alias = interface_at(added->interface);
    alias.name = added->label;
    alias.prefix_bits = added->prefix_bits;
    alias.address = __builtin_bswap32(added->address);
    alias.broadcast = __builtin_bswap32(added->broadcast);
    return alias;
}

const char *interface_name(enum shm_interface interface)
{
    return interface_at((int32_t)interface).name;
}

enum shm_interface interface_find(const char *name)
{
    enum shm_interface interface = INTERFACES;
    while (interface != INTERFACE_NONE && strcmp(name, interface_name(interface)) != 0) {
        interface--;
    }
    return interface;
}

/* ----------------------------------------------------------------------------------- responses */

/* It precedes each datagram in the queue of a socket. */
struct datagram {
    uint32_t size;
    uint32_t groups; /* the bit of a notification's group; 0: it is a response */
};

struct response {
    struct shm_socket *socket;
    uint32_t groups; /* as in struct datagram */
    bool is_dump;
    struct nlmsghdr header; /* of the last message */
    size_t start;           /* the same */
    size_t size;
    uint8_t data[RESPONSE_SIZE];
};

/* Queues the messages as one datagram. A full buffer loses a notification, and reports that. */
static void flush(struct response *response)
{
    struct shm_socket *socket = response->socket;
    const struct datagram datagram = {(uint32_t)response->size, response->groups};
    if (datagram.groups != 0 &&
        socket->queue.size > (uint32_t)socket->options.value[SOCKET_RECEIVE_BUFFER]) {
        socket->error = ENOBUFS;
    } else if (datagram.size > 0) {
        shm_queue_append(shm, &socket->queue, &datagram, sizeof(datagram));
        shm_put(shm, socket_index(socket), response->data, datagram.size);
    }
    memset(response->data, 0, response->size);
    response->size = 0;
}

static void append(struct response *response, const void *data, size_t size)
{
    SHM_ASSERT(response->size + NLMSG_ALIGN(size) <= RESPONSE_SIZE);
    memcpy(response->data + response->size, data, size);
    response->size += NLMSG_ALIGN(size);
    response->header.nlmsg_len = (uint32_t)(response->size - response->start);
    memcpy(response->data + response->start, &response->header, sizeof(response->header));
}

static void add_message(struct response *response, uint16_t type, const void *body, size_t size)
{
    SHM_ASSERT(response->size == NLMSG_ALIGN(response->size));
    if (response->size + MESSAGE_MAX > RESPONSE_SIZE) {
        flush(response);
    }
    response->start = response->size;
    response->size += sizeof(response->header);
    response->header.nlmsg_type = type;
    response->header.nlmsg_flags = type == NLMSG_ERROR ? NLM_F_CAPPED
                                   : response->is_dump ? NLM_F_MULTI
                                                       : 0;
    append(response, body, size);
}

static void add_attribute(struct response *response, uint16_t type, const void *data, size_t size)
{
    SHM_ASSERT(response->size > response->start);
    append(response, &(struct rtattr){(uint16_t)RTA_LENGTH(size), type}, sizeof(struct rtattr));
    append(response, data, size);
}

static void add_link(struct response *response, const struct interface *interface)
{
    const struct ifinfomsg link = {
        .ifi_type = interface->type, .ifi_index = interface->index, .ifi_flags = interface->flags};
    add_message(response, RTM_NEWLINK, &link, sizeof(link));
    add_attribute(response, IFLA_IFNAME, interface->name, strlen(interface->name) + 1);
    add_attribute(response, IFLA_MTU, &interface->mtu, sizeof(interface->mtu));
    add_attribute(response, IFLA_ADDRESS, interface->hardware, SHM_HARDWARE_SIZE);
    uint8_t broadcast[SHM_HARDWARE_SIZE];
    const bool is_ethernet = interface->index == INTERFACE_ETHERNET;
    memset(broadcast, is_ethernet ? UINT8_MAX : 0, sizeof(broadcast));
    add_attribute(response, IFLA_BROADCAST, broadcast, sizeof(broadcast));
    add_attribute(response, IFLA_TXQLEN, &(uint32_t){QUEUE_LENGTH}, sizeof(uint32_t));
    add_attribute(response, IFLA_OPERSTATE, &(uint8_t){is_ethernet ? STATE_UP : 0}, 1);
    const struct shm_net_counters *all = &shm->net.counters;
    const struct shm_count in = is_ethernet ? all->in.ethernet : all->in.loopback;
    const struct shm_count out = is_ethernet ? all->out.ethernet : all->out.loopback;
    const int64_t counters[LINK_COUNTERS] = {in.items, out.items, in.bytes, out.bytes};
    add_attribute(response, IFLA_STATS64, counters, sizeof(counters));
}

static void add_address_attributes(struct response *response, const struct interface *interface)
{
    add_attribute(response, IFA_ADDRESS, &interface->address, sizeof(uint32_t));
    add_attribute(response, IFA_LOCAL, &interface->address, sizeof(uint32_t));
    if (interface->broadcast != 0) {
        add_attribute(response, IFA_BROADCAST, &interface->broadcast, sizeof(uint32_t));
    }
    add_attribute(response, IFA_LABEL, interface->name, strlen(interface->name) + 1);
}

static void add_address(struct response *response, const struct interface *interface)
{
    const struct ifaddrmsg address = {.ifa_family = AF_INET,
                                      .ifa_prefixlen = interface->prefix_bits,
                                      .ifa_flags = IFA_F_PERMANENT,
                                      .ifa_scope = interface->broadcast != 0 ? RT_SCOPE_UNIVERSE
                                                                             : RT_SCOPE_HOST,
                                      .ifa_index = (uint32_t)interface->index};
    add_message(response, RTM_NEWADDR, &address, sizeof(address));
    add_address_attributes(response, interface);
}

static void add_added(struct response *response, uint16_t type, const struct shm_added *added)
{
    const struct interface alias = alias_of(added);
    const struct ifaddrmsg address = {.ifa_family = AF_INET,
                                      .ifa_prefixlen = added->prefix_bits,
                                      .ifa_flags = (uint8_t)added->flags,
                                      .ifa_scope = added->scope,
                                      .ifa_index = added->interface};
    add_message(response, type, &address, sizeof(address));
    add_address_attributes(response, &alias);
    add_attribute(response, IFA_FLAGS, &added->flags, sizeof(added->flags));
}

static void add_default_route(struct response *response, uint8_t family)
{
    const struct shm_address own = inet_address_of(INTERFACE_ETHERNET, family);
    const struct rtmsg route = {.rtm_family = family,
                                .rtm_table = RT_TABLE_MAIN,
                                .rtm_protocol = RTPROT_BOOT,
                                .rtm_scope = RT_SCOPE_LINK,
                                .rtm_type = RTN_UNICAST};
    add_message(response, RTM_NEWROUTE, &route, sizeof(route));
    add_attribute(response, RTA_PREFSRC, own.bytes,
                  family == AF_INET ? sizeof(struct in_addr) : sizeof(struct in6_addr));
    add_attribute(response, RTA_OIF, &(int){INTERFACE_ETHERNET}, sizeof(int));
}

static void add_ipv6_address(struct response *response, enum shm_interface interface)
{
    const bool is_loopback = interface == INTERFACE_LOOPBACK;
    const struct in6_addr own = shm_address_to_in6(inet_address_of(interface, AF_INET6));
    const struct ifaddrmsg address = {.ifa_family = AF_INET6,
                                      .ifa_prefixlen = is_loopback ? 128 : SHM_IPV6_PREFIX_BITS,
                                      .ifa_flags = IFA_F_PERMANENT,
                                      .ifa_scope = is_loopback ? RT_SCOPE_HOST : RT_SCOPE_UNIVERSE,
                                      .ifa_index = interface};
    add_message(response, RTM_NEWADDR, &address, sizeof(address));
    add_attribute(response, IFA_ADDRESS, &own, sizeof(own));
}

/* Only virtual addresses have entries. */
static void add_neighbors(struct response *response)
{
    const struct ndmsg neighbor = {.ndm_family = AF_INET,
                                   .ndm_ifindex = INTERFACE_ETHERNET,
                                   .ndm_state = NUD_REACHABLE,
                                   .ndm_type = RTN_UNICAST};
    for (uint32_t i = 0; i < shm->hosts.virtual_count; i++) {
        const uint32_t holder = neighbor_look_up(shm->hosts.virtual_address[i]);
        const uint32_t address = htonl(shm->hosts.virtual_address[i]);
        uint8_t hardware[SHM_HARDWARE_SIZE];
        if (holder != 0) {
            shm_raw_hardware_of(holder, hardware);
            add_message(response, RTM_NEWNEIGH, &neighbor, sizeof(neighbor));
            add_attribute(response, NDA_DST, &address, sizeof(address));
            add_attribute(response, NDA_LLADDR, hardware, sizeof(hardware));
        }
    }
}

static void dump(struct response *response, const struct netlink_request *request)
{
    const uint16_t type = request->header.nlmsg_type;
    const bool wants_ipv4 = request->body[0] != AF_INET6;
    const bool wants_ipv6 = request->body[0] != AF_INET;
    for (int32_t index = 1; index <= INTERFACES; index++) {
        const struct interface interface = interface_at(index);
        if (type == RTM_GETLINK) {
            add_link(response, &interface);
        } else if (type == RTM_GETADDR && wants_ipv4) {
            add_address(response, &interface);
        }
    }
    for (uint32_t i = 0; type == RTM_GETADDR && wants_ipv4 && i < shm->hosts.other_count; i++) {
        struct interface interface = interface_at(INTERFACE_ETHERNET);
        assign(&interface, shm->hosts.others[i]);
        add_address(response, &interface);
    }
    for (uint32_t i = 0; type == RTM_GETADDR && wants_ipv4 && i < shm->hosts.added.count; i++) {
        add_added(response, RTM_NEWADDR, &shm->hosts.added.address[i]);
    }
    const bool has_ipv6 = !shm->hosts.is_container || shm->dns.has_ipv6;
    if (type == RTM_GETADDR && wants_ipv6) {
        add_ipv6_address(response, INTERFACE_LOOPBACK);
    }
    if (type == RTM_GETADDR && wants_ipv6 && has_ipv6) {
        add_ipv6_address(response, INTERFACE_ETHERNET);
    }
    if (type == RTM_GETROUTE && wants_ipv4) {
        add_default_route(response, AF_INET);
    }
    if (type == RTM_GETROUTE && wants_ipv6 && has_ipv6) {
        add_default_route(response, AF_INET6);
    }
    if (type == RTM_GETNEIGH && (request->body[0] == AF_INET || request->body[0] == AF_UNSPEC)) {
        add_neighbors(response);
    }
    add_message(response, NLMSG_DONE, &(int){0}, sizeof(int));
}

/* The request has the interface's index, or else its name. */
static long get_link(struct response *response, struct netlink_request *request)
{
    struct ifinfomsg link;
    char name[IFNAMSIZ + 1] = "";
    const struct iovec given = netlink_attribute(request, sizeof(link), IFLA_IFNAME);
    memcpy(&link, request->body, sizeof(link));
    memcpy(name, given.iov_base, given.iov_len < IFNAMSIZ ? given.iov_len : IFNAMSIZ);
    const int32_t index = link.ifi_index > 0 ? link.ifi_index : (int32_t)interface_find(name);
    if (index == INTERFACE_NONE || index > INTERFACES) {
        return index == INTERFACE_NONE && given.iov_len == 0 ? -EINVAL : -ENODEV;
    }
    const struct interface interface = interface_at(index);
    add_link(response, &interface);
    return 0;
}

/* The route to one address, as `ip route get` asks for it. */
static long get_route(struct response *response, struct netlink_request *request)
{
    const struct iovec given = netlink_attribute(request, sizeof(struct rtmsg), RTA_DST);
    uint32_t number = 0;
    if (request->body[0] != AF_INET || given.iov_len != sizeof(number) ||
        request->size != sizeof(struct rtmsg) + RTA_SPACE(sizeof(number))) {
        return outbox_refuse(REFUSAL_UNSUPPORTED, "this netlink request", EOPNOTSUPP);
    }
    memcpy(&number, given.iov_base, sizeof(number));
    const struct shm_address to = shm_address_from_ipv4(ntohl(number));
    const struct shm_address source = inet_source_for(shm_address_interface(to), to);
    const bool is_local = inet_interface_of(to) != INTERFACE_NONE;
    const struct rtmsg route = {.rtm_family = AF_INET,
                                .rtm_dst_len = 32,
                                .rtm_table = RT_TABLE_MAIN,
                                .rtm_type = is_local ? RTN_LOCAL : RTN_UNICAST,
                                .rtm_flags = RTM_F_CLONED};
    add_message(response, RTM_NEWROUTE, &route, sizeof(route));
    add_attribute(response, RTA_DST, &number, sizeof(number));
    add_attribute(response, RTA_OIF, &(int){is_local ? INTERFACE_LOOPBACK : INTERFACE_ETHERNET},
                  sizeof(int));
    add_attribute(response, RTA_PREFSRC, source.bytes, sizeof(number));
    return 0;
}

/* A notification has the sequence number and the port of the request. */
static long change_addresses(const struct response *response, struct netlink_request *request)
{
    struct address_changes changes;
    struct response notification = {.groups = RTMGRP_IPV4_IFADDR, .header = response->header};
    const long error = addresses_change(request, &changes);
    for (uint32_t i = 1; changes.count > 0 && i <= shm->net.socket_end; i++) {
        struct shm_socket *socket = notification.socket = socket_at(i);
        const bool listens = socket->state != SOCKET_FREE && socket->family == AF_NETLINK &&
                             socket->transport == NETLINK_ROUTE &&
                             (socket->netlink_groups & notification.groups) != 0;
        for (uint32_t k = 0; listens && k < changes.count; k++) {
            add_added(&notification, request->header.nlmsg_type, &changes.changed[k]);
            flush(&notification);
        }
    }
    return error;
}

static void respond(struct response *response, struct netlink_request *request)
{
    const uint16_t type = request->header.nlmsg_type;
    const uint16_t flags = request->header.nlmsg_flags;
    long error = 0;
    response->header.nlmsg_seq = request->header.nlmsg_seq;
    response->is_dump = (type == RTM_GETLINK || type == RTM_GETADDR || type == RTM_GETROUTE ||
                         type == RTM_GETNEIGH) &&
                        (flags & NLM_F_DUMP) != 0;
    if (response->socket->transport == NETLINK_SOCK_DIAG) {
        error = -ENOENT;
    } else if (response->is_dump) {
        dump(response, request);
        return;
    } else if (type == RTM_GETLINK) {
        error = get_link(response, request);
    } else if (type == RTM_GETROUTE) {
        error = get_route(response, request);
    } else if (type == RTM_NEWADDR || type == RTM_DELADDR) {
        error = change_addresses(response, request);
    } else if (type == RTM_DELNEIGH) {
        error = neighbor_delete(request);
    } else {
        error = outbox_refuse(REFUSAL_UNSUPPORTED, "this netlink request", EOPNOTSUPP);
    }
    if (error != 0 || (flags & NLM_F_ACK) != 0) {
        if (type == RTM_GETLINK || type == RTM_GETROUTE) {
            flush(response); /* programs expect one message per datagram, except in a dump */
        }
        add_message(response, NLMSG_ERROR, &(struct nlmsgerr){(int)error, request->header},
                    sizeof(struct nlmsgerr));
    }
}

/* ---------------------------------------------------------------------------------- the family */

static void set_address(struct socket_address *address, struct sockaddr_nl own)
{
    own.nl_family = AF_NETLINK;
    memcpy(&address->storage, &own, sizeof(own));
    address->size = sizeof(own);
}

static bool is_valid(const struct socket_address *address)
{
    return address->size >= sizeof(struct sockaddr_nl) && address->family == AF_NETLINK;
}

/* The address selects the first 32 groups. */
static long bind_netlink(struct shm_socket *socket, const struct socket_address *address)
{
    struct sockaddr_nl own;
    if (!is_valid(address)) {
        return -EINVAL;
    }
    memcpy(&own, &address->storage, sizeof(own));
    socket->netlink_groups = (socket->netlink_groups & ~(uint64_t)UINT32_MAX) | own.nl_groups;
    return 0;
}

/* Programs try the other options, and do without them as on an older kernel. */
long netlink_set_option(struct shm_socket *socket, int name, struct iovec value)
{
    uint32_t group = 0;
    if (name != NETLINK_ADD_MEMBERSHIP && name != NETLINK_DROP_MEMBERSHIP) {
        return -ENOPROTOOPT;
    }
    if (value.iov_len >= sizeof(group)) {
        memcpy(&group, value.iov_base, sizeof(group));
    }
    if (group == 0 || group > GROUPS) {
        return -EINVAL;
    }
    socket->netlink_groups &= ~(UINT64_C(1) << (group - 1));
    socket->netlink_groups |= (uint64_t)(name == NETLINK_ADD_MEMBERSHIP) << (group - 1);
    return 0;
}

static long listen_netlink(struct shm_socket *)
{
    return -EOPNOTSUPP;
}

static long connect_netlink(struct shm_socket *, const struct socket_address *address, int64_t)
{
    return is_valid(address) ? 0 : -EINVAL;
}

static long name_netlink(const struct shm_socket *socket, bool of_peer,
                         struct socket_address *address)
{
    const struct sockaddr_nl own = {.nl_pid = socket_index(socket),
                                    .nl_groups = (uint32_t)socket->netlink_groups};
    set_address(address, of_peer ? (struct sockaddr_nl){0} : own);
    return 0;
}

static long shutdown_netlink(struct shm_socket *socket, int)
{
    return listen_netlink(socket);
}

static long send_netlink(struct shm_socket *socket, const struct socket_call *call)
{
    struct response response = {.socket = socket, .header.nlmsg_pid = socket_index(socket)};
    struct nlmsghdr header;
    for (size_t at = 0; at + sizeof(header) <= call->io.size;
         at += NLMSG_ALIGN((size_t)header.nlmsg_len)) {
        fd_io_gather(&call->io, at, &header, sizeof(header));
        if (header.nlmsg_len < sizeof(header) || header.nlmsg_len > call->io.size - at) {
            break; /* Linux ignores the rest too */
        }
        const size_t size = header.nlmsg_len - sizeof(header);
        struct netlink_request request = {
            .header = header, .size = size < NETLINK_BODY_MAX ? size : NETLINK_BODY_MAX};
        fd_io_gather(&call->io, at + sizeof(header), request.body, request.size);
        respond(&response, &request);
    }
    flush(&response);
    return (long)call->io.size;
}

/* Copies the first datagram of the queue with its header. */
static struct datagram peek(const struct shm_socket *socket, uint8_t data[RESPONSE_SIZE])
{
    struct datagram datagram = {0};
    struct iovec parts[] = {{&datagram, sizeof(datagram)}, {data, RESPONSE_SIZE}};
    const struct fd_io io = {.parts = parts, .count = 2, .size = sizeof(datagram) + RESPONSE_SIZE};
    uint32_t page = socket->queue.first;
    queue_peek(&page, (struct queue_span){&io, 0, io.size});
    return datagram;
}

static long receive_netlink(struct shm_socket *socket, struct socket_call *call)
{
    uint8_t data[RESPONSE_SIZE];
    while (socket->queue.size == 0 || socket->error != 0) {
        const long error =
            socket->error != 0 ? socket_take_error(socket) : socket_wait(socket, call->until_ns);
        if (error != 0) {
            return error;
        }
    }
    const struct datagram datagram = peek(socket, data);
    const size_t got = fd_io_scatter(&call->io, 0, data, datagram.size);
    if ((call->flags & MSG_PEEK) == 0) {
        queue_read(&socket->queue, (struct queue_span){NULL, 0, sizeof(datagram) + datagram.size});
    }
    if (call->address != NULL) {
        set_address(call->address, (struct sockaddr_nl){.nl_groups = datagram.groups});
    }
    call->result_flags |= got < datagram.size ? MSG_TRUNC : 0;
    return (long)((call->flags & MSG_TRUNC) != 0 ? datagram.size : got);
}

static uint32_t poll_netlink(const struct shm_socket *socket)
{
    return POLLOUT | POLLWRNORM | (socket->queue.size > 0 ? POLLIN | POLLRDNORM : 0) |
           (socket->error != 0 ? POLLERR : 0);
}

static long queued_netlink(const struct shm_socket *socket, bool is_output)
{
    uint8_t data[RESPONSE_SIZE];
    return is_output ? 0 : peek(socket, data).size;
}

static void close_netlink(struct shm_socket *socket)
{
    SHM_ASSERT(socket->description == 0);
    shm_socket_free(shm, socket_index(socket));
}

const struct socket_methods netlink_methods = {.bind = bind_netlink,
                                               .listen = listen_netlink,
                                               .connect = connect_netlink,
                                               .name = name_netlink,
                                               .shutdown = shutdown_netlink,
                                               .send = send_netlink,
                                               .receive = receive_netlink,
                                               .poll = poll_netlink,
                                               .queued = queued_netlink,
                                               .close = close_netlink};

/* -------------------------------------------------------------------------------- netdevice(7) */

static void put_address(struct ifreq *request, uint32_t address)
{
    const struct sockaddr_in inet = {.sin_family = AF_INET, .sin_addr.s_addr = address};
    memcpy(&request->ifr_addr, &inet, sizeof(inet));
}

/* The interfaces, and then the added addresses. False: there are no more. */
static bool entry_at(uint32_t index, struct interface *entry)
{
    const struct shm_added_list *list = &shm->hosts.added;
    if (index < INTERFACES + list->count) {
        *entry = index < INTERFACES ? interface_at((int32_t)index + 1)
                                    : alias_of(&list->address[index - INTERFACES]);
    }
    return index < INTERFACES + list->count;
}

static long list_addresses(struct ifconf *list)
{
    const int room = list->ifc_req != NULL ? list->ifc_len / (int)sizeof(struct ifreq) : INT32_MAX;
    struct interface interface;
    int count = 0;
    for (; count < room && entry_at((uint32_t)count, &interface); count++) {
        if (list->ifc_req != NULL) {
            memset(&list->ifc_req[count], 0, sizeof(struct ifreq));
            stpcpy(list->ifc_req[count].ifr_name, interface.name);
            put_address(&list->ifc_req[count], interface.address);
        }
    }
    list->ifc_len = count * (int)sizeof(struct ifreq);
    return 0;
}

static void describe(uint32_t command, const struct interface *interface, struct ifreq *request)
{
    if (command == SIOCGIFNAME) {
        stpcpy(request->ifr_name, interface->name);
    } else if (command == SIOCGIFINDEX || command == SIOCGIFMTU) {
        request->ifr_mtu = command == SIOCGIFMTU ? (int)interface->mtu : interface->index;
    } else if (command == SIOCGIFFLAGS) {
        request->ifr_flags = (short)interface->flags;
    } else if (command == SIOCGIFHWADDR) {
        request->ifr_hwaddr = (struct sockaddr){.sa_family = interface->type};
        memcpy(request->ifr_hwaddr.sa_data, interface->hardware, SHM_HARDWARE_SIZE);
    } else {
        put_address(request, command == SIOCGIFADDR      ? interface->address
                             : command == SIOCGIFBRDADDR ? interface->broadcast
                                                         : mask_of(interface->prefix_bits));
    }
}

long interface_ioctl(const long *arg)
{
    const uint32_t command = (uint32_t)arg[1];
    struct ifreq *request = POINTER(struct ifreq, arg[2]);
    if (command < SIOCGIFNAME || command > SIOCGIFINDEX ||
        flag_class(FLAGS_IOCTL, command) != CLASS_SIMULATED) {
        return FD_UNHANDLED;
    }
    if (command == SIOCGIFCONF) {
        return list_addresses(POINTER(struct ifconf, arg[2]));
    }
    struct interface interface;
    for (uint32_t i = 0; entry_at(i, &interface); i++) {
        if (command == SIOCGIFNAME ? request->ifr_ifindex == interface.index
                                   : strncmp(request->ifr_name, interface.name, IFNAMSIZ) == 0) {
            describe(command, &interface, request);
            return 0;
        }
    }
    return -ENODEV;
}
