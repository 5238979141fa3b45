/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The ports and packet sizes that network faults see of a TCP connection (sim/core/flow.h). */
#include "sim/process/host/net/tcp.h"

#define IPV6_EXTRA_BYTES 20 /* of its header, compared with IPv4 */
#define TIMESTAMP_BYTES  12 /* the maximum segment size includes this TCP option (RFC 6691) */

/* A socket without TCP_MAXSEG reports this value. */
#define SEGMENT_BYTES_DEFAULT (FLOW_MTU - FLOW_TCP_HEADER_BYTES)

struct flow tcp_flow_of(const struct shm_socket *socket)
{
    const bool is_ipv6 = socket->inet.peer.address.family == AF_INET6;
    const uint16_t header_bytes = FLOW_TCP_HEADER_BYTES + (is_ipv6 ? IPV6_EXTRA_BYTES : 0);
    const size_t segment_bytes = (size_t)socket->options.value[SOCKET_SEGMENT_SIZE];
    const bool is_clamped = segment_bytes != 0 && segment_bytes != SEGMENT_BYTES_DEFAULT;
    return (struct flow){
        .protocol = FLOW_TCP,
        .is_from_server = socket->tcp.is_accepted,
        .source_port = socket->inet.own.port,
        .destination_port = socket->inet.peer.port,
        .source_address = shm_address_route(socket->inet.own.address),
        .destination_address = shm_address_route(socket->inet.peer.address),
        .packet_bytes = header_bytes,
        .mtu = is_clamped ? flow_packet_bytes(header_bytes - TIMESTAMP_BYTES + segment_bytes)
                          : FLOW_MTU};
}

void tcp_flow_negotiate(struct process *process, struct stream *stream)
{
    const uint16_t peer_mtu = kernel_reply_flow(process->env).mtu;
    if (stream->peer != process->env->self && peer_mtu < stream->flow.mtu) {
        stream->flow.mtu = peer_mtu;
    }
}

uint32_t tcp_flow_segment_bytes(const struct flow *flow)
{
    return flow->mtu > flow->packet_bytes ? (uint32_t)(flow->mtu - flow->packet_bytes) : 1;
}

uint16_t tcp_flow_packet_bytes(const struct flow *flow, uint32_t payload_bytes)
{
    SHM_ASSERT(flow->protocol == FLOW_TCP);
    const uint16_t bytes = flow_packet_bytes((size_t)flow->packet_bytes + payload_bytes);
    return bytes < flow->mtu ? bytes : flow->mtu;
}
