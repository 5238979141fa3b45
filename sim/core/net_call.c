/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The packets of requests and responses, and the return address that connects them. */
#include "sim/core/net.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/core/tcp.h"

#include <string.h>

#define CLIENT_SHIFT 17 /* in struct sq_reply_to: above the endpoint and the stub of a load */

/* As struct sq_reply_to carries it: endpoint, stub and incarnation of a node, or stub and client of
 * a load. */
static uint32_t caller_word(const struct net *net, const struct net_caller *caller)
{
    ASSERT(caller->from < 0x10000);
    if (caller->from >= net_world(net)->spec->node_count) {
        ASSERT(caller->slot < 2);
        ASSERT(caller->incarnation < SPEC_CALLERS_MAX);
        return (caller->incarnation << CLIENT_SHIFT) | (caller->slot << 16) | caller->from;
    }
    return ((caller->incarnation & 0xff) << 24) | ((caller->slot & 0xff) << 16) | caller->from;
}

uint32_t packet_client(const struct packet *packet)
{
    return packet->reply_to.caller >> CLIENT_SHIFT;
}

static struct packet *packet_of(struct net *net, const void *data, size_t size)
{
    struct packet *packet = packet_new(net, size);
    if (size > 0) {
        memcpy(packet->data, data, size);
    }
    return packet;
}

void net_ask(struct net *net, const struct net_request *request)
{
    struct packet *packet = packet_of(net, request->data, request->size);
    packet->from = request->caller.from;
    packet->to = request->to;
    packet->kind = PACKET_REQUEST;
    packet->asked_ns = world_now(net_world(net));
    packet->deadline_ns = request->deadline_ns;
    packet->previous_attempts = request->previous_attempts;
    packet->priority = request->priority;
    packet->slot = request->caller.slot;
    packet->channel = request->channel;
    packet->reply_to = request->reply_to;
    packet->reply_to.caller = caller_word(net, &request->caller);
    net_send(net, packet);
}

/* The stub of a node that asked `from` is that for its group, of whose index the word has eight
 * bits. */
static uint32_t stub_of(const struct run_spec *spec, uint32_t caller, sq_node from)
{
    uint32_t slot = (caller >> 16) & 0xff;
    while (slot < spec->group_count &&
           spec->groups[slot].first + spec->groups[slot].count <= from) {
        slot += 0x100;
    }
    return slot;
}

static struct packet *reply_of(struct net *net, sq_node from,
                               const struct sq_reply_options *options)
{
    const uint32_t caller = options->to.caller;
    struct packet *packet = packet_of(net, options->data, options->size);
    packet->from = from;
    packet->to = caller & 0xffff;
    packet->kind = PACKET_REPLY;
    packet->slot = packet->to < net_world(net)->spec->node_count
                       ? stub_of(net_world(net)->spec, caller, from)
                       : (caller >> 16) & 1;
    packet->status = options->status;
    packet->leader = options->has_leader ? options->leader : SQ_NODE_NONE;
    packet->has_retry_after = options->has_retry_after;
    packet->retry_after_ns = options->retry_after;
    packet->reply_to = options->to;
    return packet;
}

void net_answer(struct net *net, sq_node from, const struct sq_reply_options *options,
                uint32_t wire_bytes)
{
    struct packet *packet = reply_of(net, from, options);
    packet->wire_bytes = max_u32(packet->wire_bytes, wire_bytes);
    net_send(net, packet);
}

int64_t net_reply_ns(struct net *net, struct net_way way)
{
    const struct tcp *tcp = way.from != way.to ? net_tcp(net, way) : NULL;
    const int64_t latest_ns = tcp != NULL ? tcp_transit_ns(tcp) : 0;
    return latest_ns > 0 ? latest_ns : net_distance(net_world(net)->spec, way.from, way.to);
}

void net_turn_away(struct net *net, sq_node from, struct sq_reply_to to)
{
    struct packet *packet =
        reply_of(net, from, &(struct sq_reply_options){.to = to, .status = SQ_E_OVERLOADED});
    packet->is_turned_away = true;
    net_send(net, packet);
}
