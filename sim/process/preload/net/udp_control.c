/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The ancillary data of UDP, as in ip(7) and cmsg(3). */
#include "sim/process/preload/net/udp.h"

#include <netinet/ip.h>
#include <netinet/ip_icmp.h>
#include <time.h>

#include <linux/errqueue.h>

static long read_packet_info(const uint8_t *data, size_t size, struct shm_datagram *header)
{
    struct in_pktinfo info;
    if (size != sizeof(info)) {
        return -EINVAL;
    }
    memcpy(&info, data, sizeof(info));
    header->source = ntohl(info.ipi_spec_dst.s_addr);
    header->interface = (uint8_t)info.ipi_ifindex;
    return (uint32_t)info.ipi_ifindex <= INTERFACE_ETHERNET ? 0 : -ENODEV;
}

static long read_message(const struct cmsghdr *message, const uint8_t *data,
                         struct shm_datagram *header)
{
    const size_t size = message->cmsg_len - CMSG_LEN(0);
    const int type = message->cmsg_type;
    int value = -1;
    if (message->cmsg_level != SOL_IP || (type != IP_PKTINFO && type != IP_TTL && type != IP_TOS)) {
        return outbox_refuse(REFUSAL_UNSUPPORTED, "this ancillary data with UDP", EINVAL);
    }
    if (type == IP_PKTINFO) {
        return read_packet_info(data, size, header);
    }
    if (size == sizeof(value)) {
        memcpy(&value, data, sizeof(value));
    } else if (size == 1 && type == IP_TOS) {
        value = data[0];
    }
    *(type == IP_TTL ? &header->ttl : &header->tos) = (uint8_t)value;
    return value >= (type == IP_TTL ? 1 : 0) && value <= UINT8_MAX ? 0 : -EINVAL;
}

long udp_read_control(const struct socket_call *call, struct shm_datagram *header)
{
    struct cmsghdr message;
    long error = 0;
    for (size_t at = 0; error == 0 && at + sizeof(message) <= call->control_size;
         at += CMSG_ALIGN(message.cmsg_len)) {
        memcpy(&message, call->control + at, sizeof(message));
        if (message.cmsg_len < sizeof(message) || message.cmsg_len > call->control_size - at) {
            return -EINVAL;
        }
        error = read_message(&message, call->control + at + CMSG_LEN(0), header);
    }
    return error;
}

static void put_timestamp(const int32_t *options, struct socket_call *call, int64_t date_ns)
{
    const int64_t ns = date_ns % NS_PER_S;
    if (options[SOCKET_TIMESTAMP_NS] != 0) {
        socket_add_control(call, (struct control_type){SOL_SOCKET, SCM_TIMESTAMPNS},
                           &(struct timespec){date_ns / NS_PER_S, ns}, sizeof(struct timespec));
    } else if (options[SOCKET_TIMESTAMP_US] != 0) {
        socket_add_control(call, (struct control_type){SOL_SOCKET, SCM_TIMESTAMP},
                           &(struct timeval){date_ns / NS_PER_S, ns / NS_PER_US},
                           sizeof(struct timeval));
    }
}

static void put_header(const int32_t *options, struct socket_call *call,
                       const struct shm_datagram *header)
{
    const uint32_t local =
        shm_is_group(header->destination) ? udp_address_of(header->interface) : header->destination;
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

/* The other messages of an ICMP error describe the ICMP packet. */
static void put_error(const int32_t *options, struct socket_call *call,
                      const struct shm_udp_entry *entry)
{
    const struct shm_datagram *sent = &entry->header;
    struct {
        struct sock_extended_err error;
        struct sockaddr_in offender;
    } report = {.error = {.ee_errno = EMSGSIZE, .ee_origin = SO_EE_ORIGIN_LOCAL}};
    report.error.ee_info = entry->mtu;
    if (entry->mtu == 0) {
        report.error.ee_errno = ECONNREFUSED;
        report.error.ee_origin = SO_EE_ORIGIN_ICMP;
        report.error.ee_type = ICMP_DEST_UNREACH;
        report.error.ee_code = ICMP_PORT_UNREACH;
        report.offender.sin_family = AF_INET;
        report.offender.sin_addr.s_addr = htonl(sent->destination);
        put_header(options, call,
                   &(struct shm_datagram){.ttl = IPDEFTTL,
                                          .tos = IPTOS_PREC_INTERNETCONTROL | IPTOS_TOS(sent->tos),
                                          .interface = sent->interface,
                                          .destination = sent->source});
    }
    socket_add_control(call, (struct control_type){SOL_IP, IP_RECVERR}, &report, sizeof(report));
}

void udp_write_control(const struct shm_socket *socket, struct socket_call *call,
                       const struct shm_udp_entry *entry)
{
    put_timestamp(socket->options.value, call, entry->date_ns);
    if ((call->flags & MSG_ERRQUEUE) != 0) {
        put_error(socket->options.value, call, entry);
    } else {
        put_header(socket->options.value, call, &entry->header);
    }
}
