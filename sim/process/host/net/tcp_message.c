/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * With `transport: tcp`, each direction of a connection has its own order and retransmission timer
 * (sim/host/program/kernel.h). Messages within one node take no time and do not enter the network.
 */
#include "sim/process/host/net/tcp_message.h"

#include "sim/host/program/arp.h"

#include <netinet/in.h>
#include <stdio.h>

#define PORT_BITS 16

static struct kernel_peer peer_of(const struct stream *route, enum message_kind kind, size_t size)
{
    struct kernel_peer peer = {route->peer, route->address, route->flow};
    peer.flow.purpose = kind == MESSAGE_OPEN                             ? FLOW_OPENING
                        : kind == MESSAGE_PROBE || kind == MESSAGE_ALIVE ? FLOW_PROBE
                                                                         : FLOW_DATA;
    if (kind == MESSAGE_DATA) {
        peer.flow.packet_bytes = tcp_flow_packet_bytes(&route->flow, (uint32_t)size);
    }
    return peer;
}

static void transmit(struct process *process, const struct stream *route,
                     const struct message *message, struct sq_buffer data)
{
    SHM_ASSERT(data.size == 0 || message->kind == MESSAGE_DATA);
    struct streams *streams = process->streams;
    const struct kernel_peer peer = peer_of(route, (enum message_kind)message->kind, data.size);
    if (route->peer != process->env->self) {
        kernel_send(process->env, peer, route->tcp,
                    (const struct sq_buffer[]){{message, sizeof(*message)}, data});
        return;
    }
    if (route->address != 0 &&
        (!arp_passes(process->env, route->peer, &peer.flow) ||
         !shm_hosts_is_own(&process->shm->hosts, shm_address_from_ipv4(route->address)))) {
        return; /* a former address of this node, or an address on another network */
    }
    SHM_ASSERT(streams->local_count < LOCAL_MAX);
    streams->local[streams->local_count].message = *message;
    streams->local[streams->local_count++].data = data;
}

void tcp_message_reply(struct process *process, sq_node peer, struct message message)
{
    transmit(process, &(struct stream){.peer = peer, .flow = kernel_reply_flow(process->env)},
             &message, (struct sq_buffer){NULL, 0});
}

void tcp_message_send_once(struct process *process, const struct stream *stream,
                           struct message message)
{
    struct stream route = *stream;
    route.tcp = NULL;
    transmit(process, &route, &message, (struct sq_buffer){NULL, 0});
}

void tcp_message_send_next(struct process *process, struct stream *stream, struct message message,
                           struct sq_buffer data)
{
    SHM_ASSERT(stream->kind == STREAM_NODE);
    message.from = stream->id;
    message.to = stream->peer_id;
    message.number = stream->sent++;
    message.received =
        message.kind <= MESSAGE_OPENED ? message.received : (uint32_t)stream->in.received;
    transmit(process, stream, &message, data);
}

void tcp_message_send_kind(struct process *process, struct stream *stream, enum message_kind kind)
{
    tcp_message_send_next(process, stream, (struct message){.kind = (uint8_t)kind},
                          (struct sq_buffer){NULL, 0});
}

void tcp_message_open_route(struct process *process, struct stream *stream)
{
    const bool is_local = stream->peer == process->env->self;
    kernel_abort(stream->tcp);
    stream->tcp = is_local
                      ? NULL
                      : kernel_connect(process->env, peer_of(stream, MESSAGE_OPEN, 0), stream->id);
}

/* The size of a message affects its transmission time, so a request holds IPv4 endpoints in its
 * header. `word` has both ports and `to` has both addresses, with the source in the upper half. */
void tcp_message_send_request(struct process *process, struct stream *stream,
                              const struct shm_inet *ends, uint32_t window)
{
    const struct message request = {
        .kind = MESSAGE_OPEN,
        .flags = (ends->peer.address.family == AF_INET6 ? MESSAGE_IS_IPV6 : 0) |
                 (ends->is_port_bound ? MESSAGE_IS_BOUND : 0),
        .word = (uint32_t)ends->own.port << PORT_BITS | ends->peer.port,
        .received = window,
        .from = stream->id,
        .to = (uint64_t)shm_address_route(ends->own.address) << 32 |
              shm_address_route(ends->peer.address)};
    tcp_message_open_route(process, stream);
    stream->sent = 1;
    transmit(process, stream, &request, (struct sq_buffer){NULL, 0});
}

struct shm_inet tcp_message_ends(const struct message *message)
{
    SHM_ASSERT(message->kind == MESSAGE_OPEN);
    const uint32_t family = (message->flags & MESSAGE_IS_IPV6) != 0 ? AF_INET6 : AF_INET;
    const struct shm_address own = shm_address_from_ipv4((uint32_t)message->to);
    const struct shm_address peer = shm_address_from_ipv4((uint32_t)(message->to >> 32));
    return (struct shm_inet){
        .own = {shm_address_in_family(own, family), (uint16_t)message->word},
        .peer = {shm_address_in_family(peer, family), (uint16_t)(message->word >> PORT_BITS)}};
}

void tcp_message_reply_reset(struct process *process, sq_node peer, uint64_t to)
{
    tcp_message_reply(process, peer, (struct message){.kind = MESSAGE_RESET, .to = to});
}

void tcp_describe(const void *data, size_t size, char *text, size_t room)
{
    static const char *const words[] = {"connects to port", "accepted",    "connected", "data",
                                        "window update of", "end of data", "reset",     "probe",
                                        "probe response"};
    struct message message;
    if (size > 0 && *(const char *)data == '{') { /* a line of JSON */
        (void)snprintf(text, room, "%.*s", (int)(size < 160 ? size : 160), (const char *)data);
        return;
    }
    if (udp_is_datagram(data, size)) {
        udp_describe(data, size, text, room);
        return;
    }
    if (size < sizeof(message)) {
        return;
    }
    memcpy(&message, data, sizeof(message));
    if (message.kind == MESSAGE_OPEN) {
        (void)snprintf(text, room, "%s %u", words[message.kind],
                       tcp_message_ends(&message).own.port);
    } else if (message.kind == MESSAGE_TAKEN) {
        (void)snprintf(text, room, "%s %u bytes", words[message.kind], message.word);
    } else if (message.kind == MESSAGE_DATA) {
        char shown[41];
        size_t count = 0;
        for (const char *at = (const char *)data + sizeof(message);
             count < sizeof(shown) - 1 && count < size - sizeof(message); count++) {
            shown[count] = (char)(at[count] >= ' ' && at[count] <= '~' ? at[count] : '.');
        }
        shown[count] = '\0';
        (void)snprintf(text, room, "data, %s", shown);
    } else if (message.kind <= MESSAGE_ALIVE) {
        (void)snprintf(text, room, "%s", words[message.kind]);
    }
}
