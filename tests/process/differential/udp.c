/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Addresses and ancillary data of UDP. On Linux, the sequences run in a network namespace that has
 * only the loopback interface. They send only to fixed ports, because ephemeral ones are random. */
#include "differential.h"

#include <net/if.h>

#define PORT        7001
#define PORTS       2
#define GROUP       0xe0010101 /* 224.1.1.1 */
#define BROADCAST   0x7fffffff /* of the loopback interface */
#define CONTROL_MAX 256

void udp_init(void)
{
    struct ifreq loopback = {.ifr_name = "lo"};
    const int file = socket(AF_INET, SOCK_DGRAM, 0);
    require(ioctl(file, SIOCGIFFLAGS, &loopback) == 0 && (loopback.ifr_flags & IFF_UP) == 0,
            "find a new network namespace");
    loopback.ifr_flags |= IFF_UP;
    require(ioctl(file, SIOCSIFFLAGS, &loopback) == 0, "start the loopback interface");
    close(file);
}

void udp_adopt(long file)
{
    const struct in_addr loopback = {htonl(INADDR_LOOPBACK)};
    setsockopt((int)file, SOL_IP, IP_MULTICAST_IF, &loopback, sizeof(loopback));
}

/* No socket connects to the multicast group, because Linux then caches whether it has members. */
long udp_make_address(struct sockaddr_in *address, long number, bool is_invalid)
{
    static const uint32_t hosts[] = {
        INADDR_ANY, INADDR_ANY, INADDR_LOOPBACK, INADDR_LOOPBACK, INADDR_LOOPBACK + 1,
        BROADCAST,  GROUP};
    const uint32_t host = hosts[below(COUNT(hosts) - (number == SYS_connect ? 1 : 0))];
    const unsigned port =
        below(12) == 0 && number != SYS_connect ? 0 : PORT + (below(4) == 0 ? 1 : 0);
    const sa_family_t type = below(number == SYS_connect ? 5 : 30) == 0 ? AF_UNSPEC : AF_INET;
    *address = (struct sockaddr_in){type, htons((uint16_t)port), {htonl(host)}, {0}};
    printf(" %d:%x:%u%s", type, host, port, is_invalid ? ":short" : "");
    return is_invalid ? 8 : sizeof(*address);
}

long udp_make_membership(void *request, long option, bool is_invalid)
{
    const struct sockaddr_in group = {AF_INET, 0, {htonl(GROUP + (below(4) == 0 ? 1 : 0))}, {0}};
    const unsigned index = is_invalid ? 99 : 1;
    printf(" %x:%u", ntohl(group.sin_addr.s_addr), index);
    if (option == MCAST_JOIN_GROUP || option == MCAST_LEAVE_GROUP) {
        struct group_req *general = request;
        general->gr_interface = index;
        memcpy(&general->gr_group, &group, sizeof(group));
        return sizeof(*general);
    }
    *(struct ip_mreqn *)request =
        (struct ip_mreqn){group.sin_addr, {htonl(INADDR_LOOPBACK)}, (int)index};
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

void udp_make_message(struct msghdr *header, int index, bool sends)
{
    static struct sockaddr_in names[2];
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
        udp_make_address(&names[index], SYS_sendmsg, false);
    }
    if (below(3) == 0) {
        make_control(header);
    }
}

void udp_show_address(const struct sockaddr_in *address, socklen_t size)
{
    const unsigned port = ntohs(address->sin_port);
    printf(" name:%u:%x:%d", size, ntohl(address->sin_addr.s_addr),
           port < PORT + PORTS ? (int)port : -1);
}

/* Timestamps and the headers of ICMP packets are shown without their contents. */
void udp_show_message(struct msghdr *header)
{
    udp_show_address(header->msg_name, header->msg_namelen);
    for (struct cmsghdr *control = CMSG_FIRSTHDR(header); control != NULL;
         control = CMSG_NXTHDR(header, control)) {
        if ((header->msg_flags & MSG_ERRQUEUE) != 0 && control->cmsg_type == IP_ORIGDSTADDR) {
            continue; /* Linux omits it if the error quotes too few bytes */
        }
        const bool is_shown =
            control->cmsg_level == SOL_IP &&
            ((header->msg_flags & MSG_ERRQUEUE) == 0 || control->cmsg_type == IP_RECVERR);
        printf(" control:%d:%d:%zu:", control->cmsg_level, control->cmsg_type, control->cmsg_len);
        for (size_t i = CMSG_LEN(0); is_shown && i < control->cmsg_len; i++) {
            printf("%02x", ((const unsigned char *)control)[i]);
        }
    }
}
