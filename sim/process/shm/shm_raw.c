/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The choice of sockets follows Linux's raw.c and ping.c in net/ipv4, and net/packet/af_packet.c.
 */
#include "sim/process/shm/shm_raw.h"

#include <net/ethernet.h>
#include <net/if_arp.h>
#include <netinet/icmp6.h>
#include <netinet/ip.h>
#include <netinet/ip_icmp.h>

#define HARDWARE_PREFIX 2 /* a locally administered address */

/* The first bytes of an ICMP message, in which a reply differs from its request. */
struct icmp_start {
    uint8_t type;
    uint8_t code;
    uint16_t checksum;
};

void shm_raw_hardware_of(uint32_t address, uint8_t hardware[SHM_HARDWARE_SIZE])
{
    hardware[0] = HARDWARE_PREFIX;
    hardware[1] = 0;
    memcpy(hardware + 2, shm_address_from_ipv4(address).bytes, sizeof(address));
}

uint32_t shm_raw_address_of(const uint8_t hardware[SHM_HARDWARE_SIZE])
{
    uint32_t address;
    memcpy(&address, hardware + 2, sizeof(address));
    if ((hardware[0] & 1) != 0) {
        return INADDR_BROADCAST;
    }
    return hardware[0] == HARDWARE_PREFIX && hardware[1] == 0 ? ntohl(address) : 0;
}

/* ----------------------------------------------------------------------------------- checksums */

static uint32_t sum_of(const void *data, size_t size)
{
    const uint8_t *bytes = data;
    uint32_t sum = 0;
    for (size_t i = 0; i < size; i += 2) {
        uint16_t word = 0;
        memcpy(&word, bytes + i, size - i == 1 ? 1 : sizeof(word));
        sum += ntohs(word);
    }
    return sum;
}

/* RFC 1071. The result is in network order, and is 0 for a sum that has a valid checksum. */
static uint16_t checksum_of(uint32_t sum)
{
    while (sum > UINT16_MAX) {
        sum = (sum & UINT16_MAX) + (sum >> 16);
    }
    return htons((uint16_t)~sum);
}

/* `start` replaces the first bytes of the message. ICMPv6 also covers a part of the IP header. */
static uint16_t icmp_checksum(const struct shm_udp_entry *entry, struct icmp_start start,
                              const uint8_t *message)
{
    uint32_t sum = sum_of(&start, sizeof(start)) +
                   sum_of(message + sizeof(start), entry->header.size - sizeof(start));
    if (entry->header.is_ipv6 != 0) {
        const struct shm_address source = shm_udp_source(entry).address;
        sum += sum_of(source.bytes, sizeof(source.bytes)) +
               sum_of(&entry->ipv6.destination, sizeof(entry->ipv6.destination)) +
               entry->header.size + IPPROTO_ICMPV6;
    }
    return checksum_of(sum);
}

void shm_raw_set_checksum(const struct shm_udp_entry *entry, uint8_t *message)
{
    struct icmp_start start = {message[0], message[1], 0};
    start.checksum = icmp_checksum(entry, start, message);
    memcpy(message, &start, sizeof(start));
}

uint8_t shm_raw_echo_type(const struct shm_datagram *header, bool is_reply)
{
    if (header->is_ipv6 != 0) {
        return is_reply ? ICMP6_ECHO_REPLY : ICMP6_ECHO_REQUEST;
    }
    return is_reply ? ICMP_ECHOREPLY : ICMP_ECHO;
}

static struct icmp_start start_of(const struct shm_udp_entry *entry, const uint8_t *payload)
{
    struct icmp_start start = {0};
    SHM_ASSERT(!shm_raw_is_icmp(&entry->header) || entry->header.size >= SHM_ICMP_HEADER);
    if (shm_raw_is_icmp(&entry->header)) {
        memcpy(&start, payload, sizeof(start));
    }
    return start;
}

bool shm_raw_is_answered(const struct shm *shm, const struct shm_udp_entry *entry,
                         const uint8_t *payload)
{
    return shm_raw_is_icmp(&entry->header) &&
           payload[0] == shm_raw_echo_type(&entry->header, false) &&
           !shm_is_group(&shm->hosts, entry->header.destination) &&
           icmp_checksum(entry, start_of(entry, payload), payload) == 0;
}

/* ------------------------------------------------------------------------------------------ IP */

static struct ip ipv4_header_of(const struct shm_datagram *header)
{
    struct ip ip = {.ip_v = IPVERSION,
                    .ip_hl = sizeof(ip) / 4,
                    .ip_tos = header->tos,
                    .ip_len = htons((uint16_t)(sizeof(ip) + header->size)),
                    .ip_id = htons(header->id),
                    .ip_off = htons(header->is_whole ? IP_DF : 0),
                    .ip_ttl = header->ttl,
                    .ip_p = header->protocol,
                    .ip_src = {htonl(header->source)},
                    .ip_dst = {htonl(header->destination)}};
    ip.ip_sum = checksum_of(sum_of(&ip, sizeof(ip)));
    return ip;
}

/* An ICMP socket receives the valid echo replies that have its port as their identifier. */
static bool takes_icmp(const struct shm_socket *socket, const struct shm_udp_entry *entry,
                       struct icmp_start start, const uint8_t *message)
{
    if (socket->type == SOCK_RAW) {
        return (socket->udp.raw.blocked_types[start.type / 32] >> start.type % 32 & 1) == 0;
    }
    return start.type == shm_raw_echo_type(&entry->header, true) && socket->inet.is_port_bound &&
           socket->inet.own.port == (message[4] << 8 | message[5]) &&
           icmp_checksum(entry, start, message) == 0;
}

static bool matches(const struct shm *shm, const struct shm_socket *socket,
                    const struct shm_udp_entry *entry)
{
    const struct shm_address destination = shm_udp_destination(entry).address;
    return socket->state != SOCKET_FREE && socket->family == destination.family &&
           socket->transport == entry->header.protocol && !socket->udp.raw.drops_all &&
           shm_address_overlaps(socket->inet.own.address, destination) &&
           shm_uses_interface(socket, entry->header.interface) &&
           (socket->type != SOCK_RAW || !shm_udp_is_connected(socket) ||
            shm_address_equals(socket->inet.peer.address, shm_udp_source(entry).address)) &&
           (!shm_address_is_multicast(destination) || shm_udp_takes_multicast(shm, socket, entry));
}

/* `start` replaces the first bytes of an ICMP message. Only a raw IPv4 socket gets the IP header.
 */
static bool deliver_ip(struct shm *shm, const struct shm_udp_entry *entry, struct icmp_start start,
                       const uint8_t *payload)
{
    const bool is_icmp = shm_raw_is_icmp(&entry->header);
    const uint32_t replaced = is_icmp ? sizeof(start) : 0;
    const struct {
        struct ip ip;
        struct icmp_start start;
    } head = {ipv4_header_of(&entry->header), start};
    bool is_queued = false;
    for (uint32_t i = 1; i <= shm->net.socket_end; i++) {
        struct shm_socket *socket = &shm->net.socket[i];
        if (!matches(shm, socket, entry) ||
            (is_icmp && !takes_icmp(socket, entry, start, payload))) {
            continue;
        }
        const uint32_t added =
            socket->family == AF_INET && socket->type == SOCK_RAW ? sizeof(head.ip) : 0;
        const struct shm_udp_data data = {(const uint8_t *)&head + sizeof(head.ip) - added,
                                          added + replaced, payload + replaced};
        struct shm_udp_entry own = *entry;
        own.header.size += added;
        is_queued = shm_udp_put(shm, socket, &own, data) || is_queued;
    }
    return is_queued;
}

bool shm_raw_deliver_echo_reply(struct shm *shm, const struct shm_udp_entry *request,
                                const uint8_t *payload)
{
    struct shm_udp_entry reply = *request;
    struct icmp_start start = {shm_raw_echo_type(&request->header, true), payload[1], 0};
    reply.header.source = request->header.destination;
    reply.header.destination = request->header.source;
    reply.header.ttl = IPDEFTTL;
    reply.header.is_whole = false;
    reply.ipv6.destination = shm_address_to_in6(shm_udp_source(request).address);
    start.checksum = icmp_checksum(&reply, start, payload);
    return deliver_ip(shm, &reply, start, payload);
}

/* ----------------------------------------------------------------------------------------- ARP */

/* The queued entry has the main addresses of the frame's sender and receiver. */
static bool deliver_frame(struct shm *shm, const struct shm_udp_entry *entry, const uint8_t *frame)
{
    bool is_queued = false;
    for (uint32_t i = 1; i <= shm->net.socket_end; i++) {
        struct shm_socket *socket = &shm->net.socket[i];
        if (socket->state == SOCKET_FREE || socket->family != AF_PACKET ||
            socket->inet.own.port != ETHERTYPE_ARP || socket->udp.raw.drops_all ||
            !shm_uses_interface(socket, INTERFACE_ETHERNET)) {
            continue;
        }
        const uint32_t skipped = socket->type == SOCK_DGRAM ? ETHER_HDR_LEN : 0;
        const struct shm_udp_entry own = {
            .header = {.interface = INTERFACE_ETHERNET,
                       .source = shm_raw_address_of(frame + SHM_HARDWARE_SIZE),
                       .destination = shm_raw_address_of(frame),
                       .size = entry->header.size - skipped},
            .date_ns = entry->date_ns};
        const struct shm_udp_data data = {.rest = frame + skipped};
        is_queued = shm_udp_put(shm, socket, &own, data) || is_queued;
    }
    return is_queued;
}

bool shm_raw_deliver_arp_reply(struct shm *shm, const struct shm_udp_entry *request,
                               const uint8_t *payload, uint32_t replier)
{
    struct shm_udp_entry entry = *request;
    struct shm_arp_frame asked;
    memcpy(&asked, payload, sizeof(asked));
    struct shm_arp_frame reply = asked;
    reply.operation = htons(ARPOP_REPLY);
    shm_raw_hardware_of(replier, reply.source);
    shm_raw_hardware_of(replier, reply.sender_hardware);
    memcpy(reply.destination, asked.sender_hardware, SHM_HARDWARE_SIZE);
    memcpy(reply.target_hardware, asked.sender_hardware, SHM_HARDWARE_SIZE);
    memcpy(reply.sender, asked.target, sizeof(reply.sender));
    memcpy(reply.target, asked.sender, sizeof(reply.target));
    entry.header.size = sizeof(reply);
    return deliver_frame(shm, &entry, (const uint8_t *)&reply);
}

bool shm_raw_deliver(struct shm *shm, const struct shm_udp_entry *entry, const uint8_t *payload)
{
    return entry->header.protocol == SHM_PROTOCOL_ARP
               ? deliver_frame(shm, entry, payload)
               : deliver_ip(shm, entry, start_of(entry, payload), payload);
}
