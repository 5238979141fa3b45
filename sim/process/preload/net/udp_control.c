/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The ancillary data of UDP, as in ip(7), ipv6(7) and cmsg(3). */
#include "sim/process/preload/net/udp.h"

#include <netinet/icmp6.h>
#include <netinet/ip.h>
#include <netinet/ip_icmp.h>
#include <time.h>

#include <linux/errqueue.h>

/* ------------------------------------------------------------------------------------- sending */

static long refuse_message(void)
{
    return outbox_refuse(REFUSAL_UNSUPPORTED, "this ancillary data with UDP", EINVAL);
}

static long use_interface(uint32_t index, struct udp_packet *packet)
{
    if (index > INTERFACE_ETHERNET) {
        return -ENODEV;
    }
    packet->interface = index != 0 ? (enum shm_interface)index : packet->interface;
    return 0;
}

static long read_ipv4_message(int type, const uint8_t *data, size_t size, struct udp_packet *packet)
{
    struct in_pktinfo info;
    int value = -1;
    if (type == IP_PKTINFO) {
        if (size != sizeof(info)) {
            return -EINVAL;
        }
        memcpy(&info, data, sizeof(info));
        packet->source = shm_address_from_ipv4(ntohl(info.ipi_spec_dst.s_addr));
        return use_interface((uint32_t)info.ipi_ifindex, packet);
    }
    if (type != IP_TTL && type != IP_TOS) {
        return refuse_message();
    }
    if (size == sizeof(value)) {
        memcpy(&value, data, sizeof(value));
    } else if (size == 1 && type == IP_TOS) {
        value = data[0];
    }
    *(type == IP_TTL ? &packet->hops : &packet->traffic_class) = (uint8_t)value;
    return value >= (type == IP_TTL ? 1 : 0) && value <= UINT8_MAX ? 0 : -EINVAL;
}

/* It also applies to an IPv4 packet, whose source must then be a mapped address. */
static long read_ipv6_packet_info(const uint8_t *data, size_t size, struct udp_packet *packet)
{
    struct in6_pktinfo info;
    if (size < sizeof(info)) {
        return -EINVAL;
    }
    memcpy(&info, data, sizeof(info));
    const struct shm_address source = shm_address_from_in6(&info.ipi6_addr);
    const long error = use_interface(info.ipi6_ifindex, packet);
    if (error != 0 || source.family != packet->destination.family) {
        return error != 0 ? error : -EINVAL;
    }
    if (source.family == AF_INET6 && shm_address_is_any(source)) {
        return 0;
    }
    packet->source = source;
    return source.family == AF_INET || inet_interface_of(source) != INTERFACE_NONE ? 0 : -EINVAL;
}

static long read_ipv6_message(int type, const uint8_t *data, size_t size, struct udp_packet *packet)
{
    int value = 0;
    if (type != IPV6_HOPLIMIT && type != IPV6_TCLASS && type != IPV6_DONTFRAG) {
        return refuse_message();
    }
    if (size != sizeof(value)) {
        return -EINVAL;
    }
    memcpy(&value, data, sizeof(value));
    if (type == IPV6_DONTFRAG) {
        packet->may_fragment = packet->may_fragment && value == 0;
        return value == 0 || value == 1 ? 0 : -EINVAL;
    }
    if (value >= 0) { /* -1 keeps the value of the socket */
        *(type == IPV6_HOPLIMIT ? &packet->hops : &packet->traffic_class) = (uint8_t)value;
    }
    return value >= -1 && value <= UINT8_MAX ? 0 : -EINVAL;
}

/* Linux ignores the messages of other protocols, and those for Unix sockets. */
static long read_message(const struct shm_socket *socket, const struct cmsghdr *message,
                         const uint8_t *data, struct udp_packet *packet)
{
    const size_t size = message->cmsg_len - CMSG_LEN(0);
    const int level = message->cmsg_level;
    const int type = message->cmsg_type;
    if (level == SOL_IPV6 && type == IPV6_PKTINFO && socket->family == AF_INET6) {
        return read_ipv6_packet_info(data, size, packet);
    }
    if (level == (packet->destination.family == AF_INET6 ? SOL_IPV6 : SOL_IP)) {
        return (level == SOL_IP ? read_ipv4_message : read_ipv6_message)(type, data, size, packet);
    }
    return level == IPPROTO_UDP ||
                   (level == SOL_SOCKET && type != SCM_RIGHTS && type != SCM_CREDENTIALS)
               ? refuse_message()
               : 0;
}

long udp_read_control(const struct shm_socket *socket, const struct socket_call *call,
                      struct udp_packet *packet)
{
    struct cmsghdr message;
    long error = 0;
    for (size_t at = 0; error == 0 && at + sizeof(message) <= call->control_size;
         at += CMSG_ALIGN(message.cmsg_len)) {
        memcpy(&message, call->control + at, sizeof(message));
        if (message.cmsg_len < sizeof(message) || message.cmsg_len > call->control_size - at) {
            return -EINVAL;
        }
        error = read_message(socket, &message, call->control + at + CMSG_LEN(0), packet);
    }
    return error;
}

/* ----------------------------------------------------------------------------------- receiving */

static void put_ipv4_header(const int32_t *options, struct socket_call *call,
                            const struct shm_datagram *header)
{
    const uint32_t local = shm_is_group(&shm->hosts, header->destination)
                               ? shm_address_to_ipv4(inet_address_of(header->interface, AF_INET))
                               : header->destination;
    if (options[SOCKET_RECEIVE_PACKET_INFO] != 0) {
        const struct in_pktinfo info = {
            header->interface, {htonl(local)}, {htonl(header->destination)}};
        socket_add_control(call, (struct control_type){SOL_IP, IP_PKTINFO}, &info, sizeof(info));
    }
    if (options[SOCKET_RECEIVE_TTL] != 0) {
        socket_add_control(call, (struct control_type){SOL_IP, IP_TTL}, &(int){header->ttl},
                           sizeof(int));
    }
    if (options[SOCKET_RECEIVE_TOS] != 0) {
        socket_add_control(call, (struct control_type){SOL_IP, IP_TOS}, &header->tos,
                           sizeof(header->tos));
    }
    if (options[SOCKET_RECEIVE_DESTINATION] != 0) {
        const struct sockaddr_in destination = shm_endpoint_to_sockaddr((struct shm_endpoint){
            shm_address_from_ipv4(header->destination), header->destination_port});
        socket_add_control(call, (struct control_type){SOL_IP, IP_ORIGDSTADDR}, &destination,
                           sizeof(destination));
    }
}

static void put_ipv6_header(const struct shm_socket *socket, struct socket_call *call,
                            const struct shm_udp_entry *entry)
{
    const int32_t *options = socket->options.value;
    struct socket_address destination;
    if (options[SOCKET_IPV6_RECEIVE_HOPS] != 0) {
        socket_add_control(call, (struct control_type){SOL_IPV6, IPV6_HOPLIMIT},
                           &(int){entry->header.ttl}, sizeof(int));
    }
    if (options[SOCKET_IPV6_RECEIVE_CLASS] != 0) {
        socket_add_control(call, (struct control_type){SOL_IPV6, IPV6_TCLASS},
                           &(int){entry->header.tos}, sizeof(int));
    }
    if (options[SOCKET_IPV6_RECEIVE_DESTINATION] != 0) {
        inet_write_endpoint(socket, shm_udp_destination(entry), entry->header.interface,
                            &destination);
        socket_add_control(call, (struct control_type){SOL_IPV6, IPV6_ORIGDSTADDR},
                           &destination.inet6, sizeof(destination.inet6));
    }
}

/* IPV6_PKTINFO also describes an IPv4 packet. */
static void put_header(const struct shm_socket *socket, struct socket_call *call,
                       const struct shm_udp_entry *entry)
{
    if (socket->options.value[SOCKET_IPV6_RECEIVE_PACKET_INFO] != 0) {
        const struct in6_pktinfo info = {shm_address_to_in6(shm_udp_destination(entry).address),
                                         entry->header.interface};
        socket_add_control(call, (struct control_type){SOL_IPV6, IPV6_PKTINFO}, &info,
                           sizeof(info));
    }
    if (entry->header.is_ipv6 != 0) {
        put_ipv6_header(socket, call, entry);
    } else {
        put_ipv4_header(socket->options.value, call, &entry->header);
    }
}

/* The ICMP packet that has returned a datagram. */
static struct shm_udp_entry icmp_packet(const struct shm_udp_entry *entry)
{
    const struct shm_datagram *sent = &entry->header;
    return (struct shm_udp_entry){
        .header = {.ttl = IPDEFTTL,
                   .tos =
                       sent->is_ipv6 != 0 ? 0 : IPTOS_PREC_INTERNETCONTROL | IPTOS_TOS(sent->tos),
                   .interface = sent->interface,
                   .destination = sent->source,
                   .is_ipv6 = sent->is_ipv6},
        .ipv6.destination = shm_address_to_in6(shm_udp_source(entry).address)};
}

/* The other messages of an ICMP error describe the ICMP packet. */
static void put_error(const struct shm_socket *socket, struct socket_call *call,
                      const struct shm_udp_entry *entry)
{
    const bool is_ipv6 = entry->header.is_ipv6 != 0;
    struct socket_address offender = {.size = 0};
    struct {
        struct sock_extended_err error;
        struct sockaddr_in6 offender;
    } report = {.error = {.ee_errno = EMSGSIZE, .ee_origin = SO_EE_ORIGIN_LOCAL}};
    report.error.ee_info = entry->mtu;
    inet_write_endpoint(socket,
                        (struct shm_endpoint){.address = shm_udp_destination(entry).address},
                        entry->header.interface, &offender);
    if (entry->mtu == 0) {
        const struct shm_udp_entry packet = icmp_packet(entry);
        report.error.ee_errno = ECONNREFUSED;
        report.error.ee_origin = is_ipv6 ? SO_EE_ORIGIN_ICMP6 : SO_EE_ORIGIN_ICMP;
        report.error.ee_type = is_ipv6 ? ICMP6_DST_UNREACH : ICMP_DEST_UNREACH;
        report.error.ee_code = is_ipv6 ? ICMP6_DST_UNREACH_NOPORT : ICMP_PORT_UNREACH;
        memcpy(&report.offender, &offender.storage, offender.size);
        put_header(socket, call, &packet);
    }
    socket_add_control(call,
                       socket->family == AF_INET6 ? (struct control_type){SOL_IPV6, IPV6_RECVERR}
                                                  : (struct control_type){SOL_IP, IP_RECVERR},
                       &report, sizeof(report.error) + offender.size);
}

void udp_write_control(const struct shm_socket *socket, struct socket_call *call,
                       const struct shm_udp_entry *entry)
{
    socket_add_timestamp(socket, call, entry->date_ns);
    if ((call->flags & MSG_ERRQUEUE) != 0) {
        put_error(socket, call, entry);
    } else {
        put_header(socket, call, entry);
    }
}
