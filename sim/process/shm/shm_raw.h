/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Delivery to raw IP sockets, ICMP sockets and packet sockets. Their packets travel as datagrams
 * (shm_udp.h) whose header has a protocol. The payload is what follows the IP header, or a whole
 * Ethernet frame for SHM_PROTOCOL_ARP. Functions that deliver return true if a socket has received
 * the packet. */
#ifndef SQUALL_PROCESS_SHM_RAW_H
#define SQUALL_PROCESS_SHM_RAW_H

#include "sim/process/shm/shm_udp.h"

#define SHM_PROTOCOL_ARP  IPPROTO_RAW /* which no IP packet has */
#define SHM_HARDWARE_SIZE 6
#define SHM_ICMP_HEADER   8

/* An ARP packet for IPv4 with its Ethernet header. Numbers are in network order. */
struct shm_arp_frame {
    uint8_t destination[SHM_HARDWARE_SIZE];
    uint8_t source[SHM_HARDWARE_SIZE];
    uint16_t type;
    uint8_t format[6]; /* the types and sizes of the addresses */
    uint16_t operation;
    uint8_t sender_hardware[SHM_HARDWARE_SIZE];
    uint8_t sender[4];
    uint8_t target_hardware[SHM_HARDWARE_SIZE];
    uint8_t target[4];
};

/* The hardware address of eth0 is 02:00, followed by the node's main address. */
void shm_raw_hardware_of(uint32_t address, uint8_t hardware[SHM_HARDWARE_SIZE]);
/* The inverse. It gives INADDR_BROADCAST for a group address, and 0 if no node can have it. */
uint32_t shm_raw_address_of(const uint8_t hardware[SHM_HARDWARE_SIZE]);

static inline bool shm_raw_is_icmp(const struct shm_datagram *header)
{
    return header->protocol == (header->is_ipv6 != 0 ? IPPROTO_ICMPV6 : IPPROTO_ICMP);
}

/* The ICMP type of an echo request or an echo reply. */
uint8_t shm_raw_echo_type(const struct shm_datagram *header, bool is_reply);
/* Writes the checksum of an ICMP message. */
void shm_raw_set_checksum(const struct shm_udp_entry *entry, uint8_t *message);
/* True for an echo request that its receiver answers. Linux ignores those for IPv4 groups. */
bool shm_raw_is_answered(const struct shm *shm, const struct shm_udp_entry *entry,
                         const uint8_t *payload);

bool shm_raw_deliver(struct shm *shm, const struct shm_udp_entry *entry, const uint8_t *payload);
/* Delivers the reply to an echo request of this node. */
bool shm_raw_deliver_echo_reply(struct shm *shm, const struct shm_udp_entry *request,
                                const uint8_t *payload);
/* The same for an ARP request. `replier` is the main address of the node that has answered. */
bool shm_raw_deliver_arp_reply(struct shm *shm, const struct shm_udp_entry *request,
                               const uint8_t *payload, uint32_t replier);

#endif
