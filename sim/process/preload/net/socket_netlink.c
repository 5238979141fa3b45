/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The network interfaces of a node: lo, and eth0 with the node's addresses. Programs list them with
 * the dumps of rtnetlink(7) or the requests of netdevice(7). They never change, so a socket that
 * subscribes to changes receives nothing.
 *
 * sock_diag(7) responds like a kernel without its modules, so ss reads /proc/net instead. */
#include "sim/process/preload/net/socket.h"

#include <net/if.h>
#include <net/if_arp.h>
#include <sys/ioctl.h>
#include <sys/poll.h>

#include <linux/rtnetlink.h>

#define INTERFACES    INTERFACE_ETHERNET
#define PREFIX_BITS   8 /* of SHM_NETMASK */
#define HARDWARE_SIZE 6
#define LINK_COUNTERS                                                                              \
    24 /* of struct rtnl_link_stats64 in Linux 5.10, whatever the headers have                     \
        */
#define RESPONSE_SIZE 2048

struct interface {
    const char *name;
    int32_t index;
    uint32_t flags;
    uint32_t mtu;
    uint32_t address; /* these two are in network order */
    uint32_t broadcast;
    uint8_t prefix_bits;
    uint16_t type;
    uint8_t hardware[HARDWARE_SIZE];
};

static uint32_t mask_of(uint32_t prefix_bits)
{
    return __builtin_bswap32(UINT32_MAX << (32 - prefix_bits));
}

static void assign(struct interface *interface, struct shm_own_address own)
{
    interface->prefix_bits = (uint8_t)(own.prefix_bits != 0 ? own.prefix_bits : PREFIX_BITS);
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
                                  .prefix_bits = PREFIX_BITS,
                                  .type = ARPHRD_LOOPBACK};
    }
    const uint32_t own = shm_address_to_ipv4(shm_own_address(shm));
    struct interface ethernet = {.name = "eth0",
                                 .index = index,
                                 .flags = IFF_UP | IFF_RUNNING | IFF_BROADCAST | IFF_MULTICAST,
                                 .mtu = SHM_ETHERNET_MTU,
                                 .type = ARPHRD_ETHER,
                                 .hardware = {2}}; /* a locally administered address */
    assign(&ethernet, (struct shm_own_address){own, shm->hosts.prefix_bits});
    memcpy(ethernet.hardware + 2, &ethernet.address, sizeof(ethernet.address));
    return ethernet;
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

struct response {
    struct nlmsghdr header; /* of the last message */
    size_t start;           /* the same */
    size_t size;
    uint8_t data[RESPONSE_SIZE];
};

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
    response->start = response->size;
    response->size += sizeof(response->header);
    response->header.nlmsg_type = type;
    response->header.nlmsg_flags = type == NLMSG_ERROR ? 0 : NLM_F_MULTI;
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
    add_attribute(response, IFLA_ADDRESS, interface->hardware, HARDWARE_SIZE);
    /* Linux always sends the counters, and monitoring agents rely on that. squall keeps none. */
    static const uint64_t counters[LINK_COUNTERS];
    add_attribute(response, IFLA_STATS64, counters, sizeof(counters));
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
    add_attribute(response, IFA_ADDRESS, &interface->address, sizeof(uint32_t));
    add_attribute(response, IFA_LOCAL, &interface->address, sizeof(uint32_t));
    if (interface->broadcast != 0) {
        add_attribute(response, IFA_BROADCAST, &interface->broadcast, sizeof(uint32_t));
    }
    add_attribute(response, IFA_LABEL, interface->name, strlen(interface->name) + 1);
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

static void respond(struct response *response, const struct nlmsghdr *request, uint8_t family)
{
    const uint16_t type = request->nlmsg_type;
    const bool wants_ipv4 = family != AF_INET6;
    const bool wants_ipv6 = family != AF_INET;
    if ((type != RTM_GETLINK && type != RTM_GETADDR && type != RTM_GETROUTE) ||
        (request->nlmsg_flags & NLM_F_DUMP) == 0) {
        const long error = outbox_refuse(REFUSAL_UNSUPPORTED, "this netlink request", EOPNOTSUPP);
        add_message(response, NLMSG_ERROR, &(struct nlmsgerr){(int)error, *request},
                    sizeof(struct nlmsgerr));
        return;
    }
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
    add_message(response, NLMSG_DONE, &(int){0}, sizeof(int));
}

/* ---------------------------------------------------------------------------------- the family */

static void set_address(struct socket_address *address, uint32_t port)
{
    const struct sockaddr_nl own = {.nl_family = AF_NETLINK, .nl_pid = port};
    memcpy(&address->storage, &own, sizeof(own));
    address->size = sizeof(own);
}

static long bind_netlink(struct shm_socket *socket, const struct socket_address *address)
{
    (void)socket;
    return address->size < sizeof(struct sockaddr_nl) || address->family != AF_NETLINK ? -EINVAL
                                                                                       : 0;
}

static long listen_netlink(struct shm_socket *socket)
{
    (void)socket;
    return -EOPNOTSUPP;
}

static long connect_netlink(struct shm_socket *socket, const struct socket_address *address,
                            int64_t until_ns)
{
    (void)until_ns;
    return bind_netlink(socket, address);
}

static long name_netlink(const struct shm_socket *socket, bool of_peer,
                         struct socket_address *address)
{
    set_address(address, of_peer ? 0 : socket_index(socket));
    return 0;
}

static long shutdown_netlink(struct shm_socket *socket, int how)
{
    (void)how;
    return listen_netlink(socket);
}

static long send_netlink(struct shm_socket *socket, const struct socket_call *call)
{
    struct nlmsghdr request;
    for (size_t at = 0; at + sizeof(request) <= call->io.size;
         at += NLMSG_ALIGN((size_t)request.nlmsg_len)) {
        uint8_t family = AF_UNSPEC;
        fd_io_gather(&call->io, at, &request, sizeof(request));
        if (request.nlmsg_len < sizeof(request) || request.nlmsg_len > call->io.size - at) {
            break; /* Linux ignores the rest too */
        }
        struct response response = {
            .header = {.nlmsg_seq = request.nlmsg_seq, .nlmsg_pid = socket_index(socket)}};
        fd_io_gather(&call->io, at + sizeof(request), &family, sizeof(family));
        if (socket->transport == NETLINK_SOCK_DIAG) {
            add_message(&response, NLMSG_ERROR, &(struct nlmsgerr){-ENOENT, request},
                        sizeof(struct nlmsgerr));
        } else {
            respond(&response, &request, family);
        }
        shm_put(shm, socket_index(socket), response.data, (uint32_t)response.size);
    }
    return (long)call->io.size;
}

/* All pending responses form one datagram. */
static long receive_netlink(struct shm_socket *socket, struct socket_call *call)
{
    while (socket->queue.size == 0) {
        const long error = socket_wait(socket, call->until_ns);
        if (error != 0) {
            return error;
        }
    }
    const size_t size = socket->queue.size;
    uint32_t page = socket->queue.first;
    const size_t got = queue_peek(&page, (struct queue_span){&call->io, 0, call->io.size});
    if ((call->flags & MSG_PEEK) == 0) {
        queue_read(&socket->queue, (struct queue_span){NULL, 0, size});
    }
    if (call->address != NULL) {
        set_address(call->address, 0);
    }
    call->result_flags |= got < size ? MSG_TRUNC : 0;
    return (long)((call->flags & MSG_TRUNC) != 0 ? size : got);
}

static uint32_t poll_netlink(const struct shm_socket *socket)
{
    return POLLOUT | POLLWRNORM | (socket->queue.size > 0 ? POLLIN | POLLRDNORM : 0);
}

static long queued_netlink(const struct shm_socket *socket, bool is_output)
{
    return is_output ? 0 : socket->queue.size;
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

static long list_addresses(struct ifconf *list)
{
    const int room = list->ifc_req != NULL ? list->ifc_len / (int)sizeof(struct ifreq) : INTERFACES;
    int count = 0;
    for (; count < room && count < INTERFACES; count++) {
        const struct interface interface = interface_at(count + 1);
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
        memcpy(request->ifr_hwaddr.sa_data, interface->hardware, HARDWARE_SIZE);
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
    for (int32_t index = 1; index <= INTERFACES; index++) {
        const struct interface interface = interface_at(index);
        if (command == SIOCGIFNAME ? request->ifr_ifindex == index
                                   : strncmp(request->ifr_name, interface.name, IFNAMSIZ) == 0) {
            describe(command, &interface, request);
            return 0;
        }
    }
    return -ENODEV;
}
