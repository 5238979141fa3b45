/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Delivery of UDP datagrams and ICMP errors to the sockets of a node. squall delivers those from
 * other nodes, and the node's kernel delivers local ones. */
#ifndef SQUALL_PROCESS_SHM_UDP_H
#define SQUALL_PROCESS_SHM_UDP_H

#include "sim/process/shm/shm_socket.h"

#define SHM_UDP_QUOTED      520  /* bytes of payload in an ICMP error */
#define SHM_UDP_IPV6_QUOTED 1184 /* the same for a local ICMPv6 error */

/* It precedes the payload. It has the size of the IP and UDP headers, so that a datagram needs the
 * same bandwidth as on a real link. The addresses are those of shm_address_route, and 224.0.0.0
 * stands for every IPv6 multicast group. */
struct shm_datagram {
    uint8_t kind; /* between nodes: enum kernel_datagram */
    uint8_t ttl;
    uint8_t tos;
    uint8_t interface; /* enum shm_interface, on which it arrives */
    uint32_t source;
    uint32_t destination;
    uint16_t source_port;
    uint16_t destination_port;
    uint32_t size;    /* of the payload */
    uint32_t is_ipv6; /* struct shm_datagram_ipv6 follows */
    uint8_t protocol; /* 0: UDP. The others, and the members below, belong to shm_raw.h. */
    bool is_whole;    /* it must not be fragmented */
    uint16_t id;
};

struct shm_datagram_ipv6 {
    struct in6_addr destination;
    uint32_t padding;
};

static_assert(sizeof(struct shm_datagram) == 28, "the IP and UDP headers have 28 bytes");
static_assert(sizeof(struct shm_datagram_ipv6) == 20, "an IPv6 header has 20 more bytes");

/* It precedes each payload in the receive queue and the error queue of a socket. */
struct shm_udp_entry {
    struct shm_datagram header;
    struct shm_datagram_ipv6 ipv6;
    uint32_t mtu; /* of an EMSGSIZE error; 0: it is a datagram or an ECONNREFUSED error */
    int64_t date_ns;
};

enum shm_udp_result {
    UDP_QUEUED,
    UDP_DROPPED, /* the receive buffer is full, or no socket receives the group */
    UDP_REFUSED, /* no socket has the port */
};

static inline bool shm_udp_is_connected(const struct shm_socket *socket)
{
    return !shm_address_is_any(socket->inet.peer.address);
}

/* The bytes that precede the payload on a link. They are the first bytes of an entry. */
static inline uint32_t shm_udp_header_size(const struct shm_datagram *header)
{
    return (uint32_t)(sizeof(*header) +
                      (header->is_ipv6 != 0 ? sizeof(struct shm_datagram_ipv6) : 0));
}

struct shm_endpoint shm_udp_source(const struct shm_udp_entry *entry);
struct shm_endpoint shm_udp_destination(const struct shm_udp_entry *entry);

/* The bytes of SO_RCVBUF that an entry with this payload uses. */
uint32_t shm_udp_charge(uint32_t size);
/* The groups of which every interface is a member: 224.0.0.1, ff02::1 and ff01::1. */
#define SHM_ALL_HOSTS 3
extern const struct shm_address shm_udp_all_hosts[SHM_ALL_HOSTS];
bool shm_udp_is_all_hosts(struct shm_address group);
/* The index of the first membership in socket->udp.group that has the same group and interface,
 * and an overlapping source. It is group_count if there is none. */
uint32_t shm_udp_find_group(const struct shm_socket *socket, struct shm_membership wanted);

/* True if the interface accepts a multicast, and the socket's memberships allow it. */
bool shm_udp_takes_multicast(const struct shm *shm, const struct shm_socket *socket,
                             const struct shm_udp_entry *entry);

/* A payload in two parts. */
struct shm_udp_data {
    const void *head;
    uint32_t head_size;
    const void *rest;
};

/* Appends to the receive queue of a socket. False: its buffer is full. */
bool shm_udp_put(struct shm *shm, struct shm_socket *socket, const struct shm_udp_entry *entry,
                 struct shm_udp_data data);
/* True if a socket is bound to the endpoint, whatever its peer. */
bool shm_udp_has_socket(const struct shm *shm, struct shm_endpoint to);
/* Gives a datagram to its socket, or to all sockets of its group. */
enum shm_udp_result shm_udp_deliver(struct shm *shm, const struct shm_udp_entry *entry,
                                    const void *payload);
/* Reports ECONNREFUSED to the socket that sent a datagram. False: no socket wants the error. */
bool shm_udp_report_refusal(struct shm *shm, const struct shm_udp_entry *entry,
                            const void *payload);
/* Appends to the error queue, if the socket has IP_RECVERR or IPV6_RECVERR for its family. */
void shm_udp_queue_error(struct shm *shm, struct shm_socket *socket,
                         const struct shm_udp_entry *entry, const void *payload);

#endif
