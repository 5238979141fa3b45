/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What raw IP sockets and ICMP sockets do differently from UDP sockets, after raw(7) and icmp(7).
 * A protocol or a message that Linux itself would act on is refused, except for ICMP echo. */
#include "sim/process/preload/net/raw.h"

#include <netinet/icmp6.h>
#include <netinet/ip.h>

#include <linux/capability.h>
#include <linux/filter.h>

#define ICMP_FILTER     1 /* of <linux/icmp.h>, which conflicts with the headers of libc */
#define CHECKSUM_OFFSET 2 /* in an ICMPv6 message */

static bool is_simulated(uint32_t family, uint32_t protocol)
{
    if (family == AF_INET6) {
        return protocol == IPPROTO_ICMPV6;
    }
    return protocol != IPPROTO_IP && protocol != IPPROTO_IGMP && protocol != IPPROTO_TCP &&
           protocol != IPPROTO_UDP && protocol <= IPPROTO_RAW;
}

long raw_check(uint32_t family, uint32_t type, uint32_t protocol)
{
    if (type != SOCK_RAW) {
        return 0;
    }
    if (protocol == IPPROTO_IP) {
        return -EPROTONOSUPPORT;
    }
    if (!socket_can(CAP_NET_RAW)) {
        return -EPERM;
    }
    return is_simulated(family, protocol)
               ? 0
               : outbox_refuse(REFUSAL_UNSUPPORTED, "a raw socket for this protocol",
                               EPROTONOSUPPORT);
}

void raw_init(struct shm_socket *socket, uint32_t protocol)
{
    if (socket->family == AF_PACKET) {
        socket->inet.own.port = ntohs((uint16_t)protocol);
        return;
    }
    socket->transport = protocol;
    socket->inet.own.port = socket->type == SOCK_RAW ? (uint16_t)protocol : 0;
    socket->udp.raw.includes_header = protocol == IPPROTO_RAW;
}

/* ---------------------------------------------------------------------------------------- bind */

static bool take_port(struct shm_socket *socket, uint16_t port)
{
    for (uint32_t i = 1; i <= shm->net.socket_end; i++) {
        const struct shm_socket *other = &shm->net.socket[i];
        if (other->state != SOCKET_FREE && other->family == socket->family &&
            other->transport == socket->transport && other->inet.is_port_bound &&
            other->inet.own.port == port) {
            return false;
        }
    }
    socket->inet.own.port = port;
    socket->inet.is_port_bound = true;
    return true;
}

bool raw_choose_port(struct shm_socket *socket)
{
    for (uint32_t i = 0; i < UINT16_MAX && !socket->inet.is_port_bound; i++) {
        take_port(socket, (uint16_t)(1 + shm->net.echo_ports++ % UINT16_MAX));
    }
    return socket->inet.is_port_bound;
}

long raw_bind(struct shm_socket *socket, const struct socket_address *address)
{
    const bool is_raw = socket->type == SOCK_RAW;
    if (address->size < (socket->family == AF_INET6 ? INET6_SIZE_MIN : sizeof(address->inet)) ||
        socket->inet.is_port_bound || shm_udp_is_connected(socket)) {
        return -EINVAL;
    }
    const struct shm_endpoint wanted = inet_read_endpoint(address);
    if (wanted.address.family != socket->family) {
        return -EAFNOSUPPORT;
    }
    if (!inet_may_bind(socket, wanted.address) ||
        (!is_raw && shm_is_group(&shm->hosts, shm_address_route(wanted.address)))) {
        return -EADDRNOTAVAIL;
    }
    if (!is_raw && !(wanted.port != 0 ? take_port(socket, wanted.port) : raw_choose_port(socket))) {
        return -EADDRINUSE;
    }
    socket->inet.own.address = wanted.address;
    socket->inet.is_address_bound = !shm_address_is_any(wanted.address);
    return 0;
}

/* ------------------------------------------------------------------------------------- sending */

/* IP_HDRINCL. Linux fills in the length, the checksum, and a source or identification of 0. */
static long read_ip_header(const struct fd_io *io, struct shm_datagram *header)
{
    struct ip ip;
    if (io->size < sizeof(ip)) {
        return -EINVAL;
    }
    fd_io_gather(io, 0, &ip, sizeof(ip));
    if (ip.ip_v != IPVERSION || ip.ip_hl != sizeof(ip) / 4 || (ntohs(ip.ip_off) & ~IP_DF) != 0 ||
        ntohl(ip.ip_dst.s_addr) != header->destination || !is_simulated(AF_INET, ip.ip_p) ||
        ip.ip_p == IPPROTO_RAW) {
        return outbox_refuse(REFUSAL_UNSUPPORTED, "this IP header", EINVAL);
    }
    header->protocol = ip.ip_p;
    header->ttl = ip.ip_ttl;
    header->tos = ip.ip_tos;
    header->is_whole = ip.ip_off != 0;
    header->id = ip.ip_id != 0 ? ntohs(ip.ip_id) : header->id;
    header->source = ip.ip_src.s_addr != 0 ? ntohl(ip.ip_src.s_addr) : header->source;
    return 0;
}

/* Checks an ICMP message, and fills in what the kernel supplies. */
static long complete_icmp(const struct shm_socket *socket, const struct shm_udp_entry *entry,
                          uint8_t *message)
{
    const struct shm_datagram *header = &entry->header;
    const bool has_header = header->size >= SHM_ICMP_HEADER;
    const bool is_request = has_header && message[0] == shm_raw_echo_type(header, false);
    const bool is_reply = has_header && message[0] == shm_raw_echo_type(header, true);
    if (socket->type == SOCK_DGRAM && (!is_request || message[1] != 0)) {
        return -EINVAL;
    }
    if ((!is_request && !is_reply) || (header->is_ipv6 != 0 && IN_MULTICAST(header->destination))) {
        return outbox_refuse(REFUSAL_UNSUPPORTED, "this ICMP message", EOPNOTSUPP);
    }
    if (socket->type == SOCK_DGRAM) {
        message[4] = (uint8_t)(socket->inet.own.port >> 8);
        message[5] = (uint8_t)socket->inet.own.port;
    }
    if (socket->type == SOCK_DGRAM || header->is_ipv6 != 0) {
        shm_raw_set_checksum(entry, message);
    }
    return 0;
}

long raw_send(struct shm_socket *socket, const struct socket_call *call,
              const struct udp_packet *packet)
{
    const bool is_ipv6 = socket->family == AF_INET6;
    const size_t included = socket->udp.raw.includes_header ? sizeof(struct ip) : 0;
    const size_t ip_size = call->io.size - included + sizeof(struct ip) * (is_ipv6 ? 2 : 1);
    struct shm_udp_entry entry = {.date_ns = shm->now_ns + shm->date_ns};
    struct shm_datagram *header = &entry.header;
    if (packet->destination.family != socket->family) {
        return -EINVAL;
    }
    udp_write_header(packet, &entry);
    if (ip_size > (packet->may_fragment && included == 0 ? SHM_IP_MAX : udp_mtu(packet))) {
        return -EMSGSIZE;
    }
    header->protocol = (uint8_t)socket->transport;
    header->id = ++shm->net.raw_packets;
    header->is_whole = socket->options.value[SOCKET_MTU_DISCOVERY] != IP_PMTUDISC_DONT &&
                       ip_size <= udp_mtu(packet);
    long error = included != 0 ? read_ip_header(&call->io, header) : 0;
    if (error != 0) {
        return error;
    }
    uint8_t *payload = shm->net.datagram + shm_udp_header_size(header);
    header->size = (uint32_t)(call->io.size - included);
    fd_io_gather(&call->io, included, payload, header->size);
    error = shm_raw_is_icmp(header) ? complete_icmp(socket, &entry, payload) : 0;
    if (error != 0) {
        return error;
    }
    udp_transmit(socket, packet, &entry);
    return (long)call->io.size;
}

/* ------------------------------------------------------------------------------------- options */

/* The size of the socket's filter of ICMP types, if this is its option; else 0. */
static size_t filter_size(const struct shm_socket *socket, int level, int name)
{
    if (socket->family == AF_INET6) {
        return level == IPPROTO_ICMPV6 && name == ICMP6_FILTER ? sizeof(struct icmp6_filter) : 0;
    }
    return socket->transport == IPPROTO_ICMP && level == SOL_RAW && name == ICMP_FILTER
               ? sizeof(uint32_t)
               : 0;
}

/* Programs that only send attach a filter whose one instruction drops every packet. */
static long attach_filter(struct shm_socket *socket, struct iovec value)
{
    struct sock_fprog program;
    if (value.iov_len != sizeof(program)) {
        return -EINVAL;
    }
    memcpy(&program, value.iov_base, sizeof(program));
    if (program.len != 1 || program.filter->code != (BPF_RET | BPF_K) || program.filter->k != 0) {
        return FD_UNHANDLED;
    }
    socket->udp.raw.drops_all = true;
    return 0;
}

long raw_set_option(struct shm_socket *socket, int level, int name, struct iovec value)
{
    const size_t size = filter_size(socket, level, name);
    int number = 0;
    if (level == SOL_SOCKET) {
        return name == SO_ATTACH_FILTER ? attach_filter(socket, value) : FD_UNHANDLED;
    }
    if (socket->family == AF_PACKET) {
        return outbox_refuse(REFUSAL_UNSUPPORTED, "this option of a packet socket", ENOPROTOOPT);
    }
    if (level == SOL_IP && name == IP_RETOPTS) { /* no packet has IP options */
        return 0;
    }
    if (socket->type != SOCK_RAW) {
        return FD_UNHANDLED;
    }
    if (size != 0) {
        memcpy(socket->udp.raw.blocked_types, value.iov_base,
               value.iov_len < size ? value.iov_len : size);
        return 0;
    }
    if (socket->family == AF_INET ? level != SOL_IP || name != IP_HDRINCL
                                  : level != SOL_RAW || name != IPV6_CHECKSUM) {
        return FD_UNHANDLED;
    }
    memcpy(&number, value.iov_base,
           value.iov_len < sizeof(number) ? value.iov_len : sizeof(number));
    if (socket->family == AF_INET6) {
        return number == CHECKSUM_OFFSET
                   ? 0
                   : outbox_refuse(REFUSAL_UNSUPPORTED, "IPV6_CHECKSUM", EINVAL);
    }
    socket->udp.raw.includes_header = number != 0;
    return 0;
}

long raw_get_option(struct shm_socket *socket, int level, int name, void *value)
{
    const size_t size = socket->type == SOCK_RAW ? filter_size(socket, level, name) : 0;
    if (size != 0) {
        memcpy(value, socket->udp.raw.blocked_types, size);
        return (long)size;
    }
    if (socket->family != AF_INET || level != SOL_IP || name != IP_HDRINCL) {
        return FD_UNHANDLED;
    }
    memcpy(value, &(int){socket->udp.raw.includes_header}, sizeof(int));
    return sizeof(int);
}
