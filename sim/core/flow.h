/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The transport header of a message between real programs, as a firewall sees it. Network faults
 * use it to tell the connections on one link apart. It takes no bandwidth and is not in digests. */
#ifndef SQUALL_SIM_FLOW_H
#define SQUALL_SIM_FLOW_H

#include <stddef.h>
#include <stdint.h>

#define FLOW_MTU              1500
#define FLOW_TCP_HEADER_BYTES 52 /* IPv4 and TCP with timestamps */

enum flow_protocol {
    FLOW_NONE, /* a message of a built-in model, or a request or response of a simulated client */
    FLOW_TCP,
    FLOW_UDP,
    FLOW_IP, /* another protocol, such as ICMP, which has no ports */
    FLOW_ARP,
};

enum flow_purpose {
    FLOW_DATA,
    FLOW_OPENING, /* a SYN */
    FLOW_PROBE,   /* a keepalive or window probe, or its response */
};

struct flow {
    uint8_t protocol;    /* enum flow_protocol */
    uint8_t purpose;     /* enum flow_purpose */
    bool is_from_server; /* TCP: the source accepted the connection */
    uint16_t source_port;
    uint16_t destination_port;
    uint16_t packet_bytes; /* of the largest IP packet of the message */
    uint16_t mtu; /* TCP: the largest IP packet that the connection uses, after TCP_MAXSEG */
    uint32_t source_address; /* IPv4, in host order; 0: unknown. ARP: the sender and the target. */
    uint32_t destination_address;
};

/* The largest IP packet of a message. `size` includes the headers. */
static inline uint16_t flow_packet_bytes(size_t size)
{
    return (uint16_t)(size < FLOW_MTU ? size : FLOW_MTU);
}

/* `size` includes the IP and UDP headers. */
static inline struct flow flow_udp(uint16_t source_port, uint16_t destination_port, size_t size)
{
    return (struct flow){.protocol = FLOW_UDP,
                         .source_port = source_port,
                         .destination_port = destination_port,
                         .packet_bytes = flow_packet_bytes(size)};
}

/* The header of a response without payload, such as an acknowledgement. */
static inline struct flow flow_reply(const struct flow *flow)
{
    return (struct flow){.protocol = flow->protocol,
                         .purpose = flow->purpose == FLOW_PROBE ? FLOW_PROBE : FLOW_DATA,
                         .is_from_server = !flow->is_from_server,
                         .source_port = flow->destination_port,
                         .destination_port = flow->source_port,
                         .packet_bytes = FLOW_TCP_HEADER_BYTES,
                         .mtu = flow->mtu,
                         .source_address = flow->destination_address,
                         .destination_address = flow->source_address};
}

/* True if two headers on the same link belong to one connection. */
static inline bool flow_is_same(const struct flow *one, const struct flow *other)
{
    return one->protocol == other->protocol && one->source_port == other->source_port &&
           one->destination_port == other->destination_port;
}

#endif
