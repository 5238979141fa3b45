/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Addresses and ancillary data of udp, udp6 and tcp6. On Linux, the sequences run in a network
 * namespace that has only the loopback interface. They send only to fixed ports, because ephemeral
 * ones are random. */
#include "differential.h"

#include <arpa/inet.h>
#include <net/if.h>

#define PORT        7001
#define GROUP       0xe0010101 /* 224.1.1.1 */
#define BROADCAST   0x7fffffff /* of the loopback interface */
#define CONTROL_MAX 256

void inet_init(void)
{
    struct ifreq loopback = {.ifr_name = "lo"};
    const int file = socket(AF_INET, SOCK_DGRAM, 0);
    require(ioctl(file, SIOCGIFFLAGS, &loopback) == 0 && (loopback.ifr_flags & IFF_UP) == 0,
            "find a new network namespace");
    loopback.ifr_flags |= IFF_UP;
    require(ioctl(file, SIOCSIFFLAGS, &loopback) == 0, "start the loopback interface");
    close(file);
}

void inet_adopt(long file)
{
    const struct in_addr loopback = {htonl(INADDR_LOOPBACK)};
    if (family == UDP) {
        setsockopt((int)file, SOL_IP, IP_MULTICAST_IF, &loopback, sizeof(loopback));
    } else { /* limit: a port stays in TIME_WAIT also if the peer later resets the connection */
        setsockopt((int)file, SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, sizeof(struct linger));
    }
}

/* A TCP port may stay in TIME_WAIT, so each sequence has its own two. */
static uint16_t pick_port(long number)
{
    const unsigned first = PORT + (family == TCP ? 2 * (unsigned)(seed % 10000) : 0);
    return below(12) == 0 && number != SYS_connect ? 0
                                                   : (uint16_t)(first + (below(4) == 0 ? 1 : 0));
}

/* Limit: a send to AF_UNSPEC goes to the peer of an IPv6 socket, also if that is IPv4-mapped. */
static sa_family_t pick_family(sa_family_t usual, long number)
{
    const bool is_unspecified = below(number == SYS_connect ? 5 : 30) == 0;
    return is_unspecified && (!has_ipv6 || number == SYS_connect || number == SYS_bind) ? AF_UNSPEC
                                                                                        : usual;
}

/* Linux has no route for IPv6 multicasts on the loopback interface, so they are only bound. */
static long make_ipv6_address(struct sockaddr_in6 *address, long number, bool is_invalid)
{
    static const char *const hosts[] = {
        "::",      "::",      "::1",        "::1", "::ffff:127.0.0.1", "::ffff:0.0.0.0",
        "ff05::7", "ff02::7", "2001:db8::1"};
    const char *host = hosts[below(COUNT(hosts) - (number == SYS_bind && below(3) == 0 ? 0 : 3))];
    const uint16_t port = pick_port(number);
    const sa_family_t type = pick_family(AF_INET6, number);
    *address = (struct sockaddr_in6){
        .sin6_family = type, .sin6_port = htons(port), .sin6_scope_id = below(2)};
    inet_pton(AF_INET6, host, &address->sin6_addr);
    printf(" %d:[%s%%%u]:%u%s", type, host, address->sin6_scope_id, port,
           is_invalid ? ":short" : "");
    return is_invalid ? 20 : below(8) == 0 ? 24 : (long)sizeof(*address);
}

/* No socket connects to the multicast group, because Linux then caches whether it has members. */
static long make_ipv4_address(struct sockaddr_in *address, long number, bool is_invalid)
{
    static const uint32_t hosts[] = {
        INADDR_ANY, INADDR_ANY, INADDR_LOOPBACK, INADDR_LOOPBACK, INADDR_LOOPBACK + 1,
        BROADCAST,  GROUP};
    const uint32_t host = hosts[below(COUNT(hosts) - (family == TCP           ? 2
                                                      : number == SYS_connect ? 1
                                                                              : 0))];
    const uint16_t port = pick_port(number);
    const sa_family_t type = pick_family(AF_INET, number);
    *address = (struct sockaddr_in){type, htons(port), {htonl(host)}, {0}};
    printf(" %d:%x:%u%s", type, host, port, is_invalid ? ":short" : "");
    return is_invalid ? 8 : sizeof(*address);
}

long inet_make_address(void *address, long number, long file, bool is_invalid)
{
    const bool is_ipv6 = option_of(file, SOL_SOCKET, SO_DOMAIN) == AF_INET6;
    return has_ipv6 && is_ipv6 != (below(12) == 0) ? make_ipv6_address(address, number, is_invalid)
                                                   : make_ipv4_address(address, number, is_invalid);
}

/* Returns 0 if the option takes no struct group_req or group_source_req. */
static long make_general_membership(struct group_source_req *request, long option, unsigned index,
                                    const struct sockaddr_storage addresses[2])
{
    *request = (struct group_source_req){index, addresses[0], addresses[1]};
    return option == MCAST_JOIN_GROUP || option == MCAST_LEAVE_GROUP
               ? (long)sizeof(struct group_req)
           : option == MCAST_JOIN_SOURCE_GROUP || option == MCAST_LEAVE_SOURCE_GROUP
               ? (long)sizeof(*request)
               : 0;
}

static long make_ipv6_membership(void *request, long option, unsigned index)
{
    struct sockaddr_storage addresses[2] = {0};
    struct sockaddr_in6 group = {.sin6_family = AF_INET6};
    const struct sockaddr_in6 source = {.sin6_family = AF_INET6,
                                        .sin6_addr = IN6ADDR_LOOPBACK_INIT};
    const char *name = below(6) == 0 ? "::1" : below(4) == 0 ? "ff02::7" : "ff05::7";
    inet_pton(AF_INET6, name, &group.sin6_addr);
    printf(" %s:%u", name, index);
    memcpy(&addresses[0], &group, sizeof(group));
    memcpy(&addresses[1], &source, sizeof(source));
    const long size = make_general_membership(request, option, index, addresses);
    if (size == 0) {
        *(struct ipv6_mreq *)request = (struct ipv6_mreq){group.sin6_addr, index};
    }
    return size != 0 ? size : (long)sizeof(struct ipv6_mreq);
}

long inet_make_membership(void *request, const long *arg, bool is_invalid)
{
    const unsigned index = is_invalid ? 99 : 1;
    if (arg[1] == SOL_IPV6) {
        return make_ipv6_membership(request, arg[2], index);
    }
    struct sockaddr_storage addresses[2] = {0};
    const struct in_addr loopback = {htonl(INADDR_LOOPBACK)};
    const struct sockaddr_in group = {AF_INET, 0, {htonl(GROUP + (below(4) == 0 ? 1 : 0))}, {0}};
    const struct sockaddr_in source = {AF_INET, 0, {htonl(INADDR_LOOPBACK + below(2))}, {0}};
    printf(" %x:%x:%u", ntohl(group.sin_addr.s_addr), ntohl(source.sin_addr.s_addr), index);
    memcpy(&addresses[0], &group, sizeof(group));
    memcpy(&addresses[1], &source, sizeof(source));
    const long size = make_general_membership(request, arg[2], index, addresses);
    if (size != 0) {
        return size;
    }
    if (arg[2] == IP_ADD_SOURCE_MEMBERSHIP || arg[2] == IP_DROP_SOURCE_MEMBERSHIP) {
        *(struct ip_mreq_source *)request =
            (struct ip_mreq_source){group.sin_addr, loopback, source.sin_addr};
        return sizeof(struct ip_mreq_source);
    }
    *(struct ip_mreqn *)request = (struct ip_mreqn){group.sin_addr, loopback, (int)index};
    return below(2) == 0 ? sizeof(struct ip_mreq) : sizeof(struct ip_mreqn);
}

static void make_control(struct msghdr *header)
{
    static const int types[] = {IP_TTL, IP_TOS, IP_PKTINFO};
    const struct in_pktinfo info = {.ipi_spec_dst = {htonl(INADDR_LOOPBACK + 2)}};
    const int type = types[below(COUNT(types))];
    const int value = 100 * (int)below(4);
    const size_t size = type == IP_PKTINFO ? sizeof(info) : sizeof(value);
    *(struct cmsghdr *)header->msg_control = (struct cmsghdr){CMSG_LEN(size), SOL_IP, type};
    memcpy((char *)header->msg_control + CMSG_LEN(0),
           type == IP_PKTINFO ? (const void *)&info : &value, size);
    header->msg_controllen = CMSG_SPACE(size);
    printf(" control:%d:%d", type, value);
}

static void make_ipv6_control(struct msghdr *header)
{
    static const int types[] = {IPV6_HOPLIMIT, IPV6_TCLASS, IPV6_DONTFRAG, IPV6_PKTINFO};
    static const char *const sources[] = {"::", "::1", "::ffff:127.0.0.3", "2001:db8::1"};
    struct in6_pktinfo info = {.ipi6_ifindex = 0};
    const int type = types[below(COUNT(types))];
    const int choice = (int)below(COUNT(sources));
    const int value = 100 * choice;
    const size_t size = type == IPV6_PKTINFO ? sizeof(info) : sizeof(value);
    inet_pton(AF_INET6, sources[choice], &info.ipi6_addr);
    *(struct cmsghdr *)header->msg_control = (struct cmsghdr){CMSG_LEN(size), SOL_IPV6, type};
    memcpy((char *)header->msg_control + CMSG_LEN(0),
           type == IPV6_PKTINFO ? (const void *)&info : &value, size);
    header->msg_controllen = CMSG_SPACE(size);
    printf(" control6:%d:%d", type, value);
}

void inet_make_message(struct msghdr *header, long file, int index, bool sends)
{
    static struct sockaddr_in6 names[2];
    static _Alignas(struct cmsghdr) char controls[2][CONTROL_MAX];
    memset(&names[index], 0, sizeof(names[index]));
    header->msg_control = controls[index];
    if (!sends || below(3) != 0) {
        header->msg_name = &names[index];
        header->msg_namelen = sizeof(names[index]);
    }
    if (!sends) {
        header->msg_controllen = below(8) == 0 ? CMSG_LEN(2) : CONTROL_MAX;
        return;
    }
    if (header->msg_name != NULL) {
        header->msg_namelen = (socklen_t)inet_make_address(&names[index], SYS_sendmsg, file, false);
    }
    if (below(3) == 0) {
        (has_ipv6 && below(3) != 0 ? make_ipv6_control : make_control)(header);
    }
}

void inet_show_address(const void *address, socklen_t size)
{
    const struct sockaddr_in *ipv4 = address;
    const struct sockaddr_in6 *ipv6 = address;
    const bool is_ipv6 = ipv4->sin_family == AF_INET6;
    const int port = ntohs(ipv4->sin_port);
    char host[INET6_ADDRSTRLEN];
    inet_ntop(is_ipv6 ? AF_INET6 : AF_INET,
              is_ipv6 ? (const void *)&ipv6->sin6_addr : &ipv4->sin_addr, host, sizeof(host));
    printf(" name:%u:[%s%%%u]:%d", size, host, is_ipv6 ? ipv6->sin6_scope_id : 0,
           port < EPHEMERAL ? port : -1);
}

/* Timestamps and the headers of ICMP packets are shown without their contents. */
void inet_show_message(struct msghdr *header)
{
    inet_show_address(header->msg_name, header->msg_namelen);
    if ((header->msg_flags & MSG_ERRQUEUE) != 0 && (header->msg_flags & MSG_CTRUNC) != 0) {
        return; /* the only message may be one that Linux omits */
    }
    for (struct cmsghdr *control = CMSG_FIRSTHDR(header); control != NULL;
         control = CMSG_NXTHDR(header, control)) {
        const bool is_ipv6 = control->cmsg_level == SOL_IPV6;
        if ((header->msg_flags & MSG_ERRQUEUE) != 0 &&
            control->cmsg_type == (is_ipv6 ? IPV6_ORIGDSTADDR : IP_ORIGDSTADDR)) {
            continue; /* Linux omits it if the error quotes too few bytes */
        }
        const bool is_shown = control->cmsg_level != SOL_SOCKET &&
                              ((header->msg_flags & MSG_ERRQUEUE) == 0 ||
                               control->cmsg_type == (is_ipv6 ? IPV6_RECVERR : IP_RECVERR));
        printf(" control:%d:%d:%zu:", control->cmsg_level, control->cmsg_type, control->cmsg_len);
        for (size_t i = CMSG_LEN(0); is_shown && i < control->cmsg_len; i++) {
            printf("%02x", ((const unsigned char *)control)[i]);
        }
    }
}
