/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The server side of a connection handshake. The kernel replies to every round trip but the last,
 * even while the process is paused. The last is work for the process (a TLS handshake, PostgreSQL's
 * fork): it waits in the input queue, which acts as the backlog, and takes cpu.perConnection. If
 * that cost is zero, the kernel replies to it too.
 *
 * Connection limit. PostgreSQL checks max_connections after the TLS handshake
 * (src/backend/tcop/backend_startup.c, BackendInitialize), reports "too many clients already" and
 * closes. nginx closes a connection beyond worker_connections as soon as it has accepted it
 * (ngx_event_accept.c). Neither queues the connection, and nor does squall. A refusal has the same
 * cost as in PostgreSQL.
 *
 * Each caller has one connection: a new one replaces the previous one, which the caller has
 * abandoned. Data on a connection that this process does not know gets a reset. */
#include "sim/host/acceptor.h"

#include "sim/host/node.h"

/* Identifies the connection's caller. The key is the same across restarts of a calling node. */
static uint64_t key_of(const struct node *node, const struct packet *packet)
{
    const uint32_t caller = packet->reply_to.caller;
    return packet->from < node->world->node_count ? caller & 0xffffff : caller;
}

static bool is_open(const struct node *node, const struct packet *packet)
{
    const uint64_t *channel = map_find(&node->acceptor.open, key_of(node, packet));
    return channel != NULL && *channel == packet->channel;
}

static void answer(const struct node *node, const struct packet *packet, enum sq_status status)
{
    struct sq_reply_to to = packet->reply_to;
    if (to.attempt != 0) {
        to.attempt = 0;
        to.call = net_channel_call(packet->channel, 0);
    }
    net_answer(node->world->net, node->index,
               &(struct sq_reply_options){.to = to, .status = status}, 0);
}

uint32_t acceptor_limit(const struct node *node)
{
    const uint32_t limit = node->group->host.connections_max;
    return limit > 0 ? limit : UINT32_MAX;
}

bool acceptor_is_meant(const struct packet *packet)
{
    return packet->channel != 0 && packet->reply_to.attempt == 0;
}

void acceptor_accept(struct node *node, const struct packet *packet)
{
    struct acceptor *acceptor = &node->acceptor;
    const uint64_t key = key_of(node, packet);
    if (world_now(node->world) >= packet->deadline_ns) {
        return; /* the caller has given up */
    }
    map_remove(&acceptor->open, key);
    acceptor->asked++;
    if (acceptor->open.count >= acceptor->limit) {
        acceptor->refused++;
        answer(node, packet, SQ_E_OVERLOADED);
        return;
    }
    map_put(&acceptor->open, key, packet->channel);
    answer(node, packet, SQ_OK);
}

void acceptor_refuse(struct node *node, const struct packet *packet)
{
    answer(node, packet, SQ_E_REFUSED);
}

bool acceptor_receive(struct node *node, const struct packet *packet)
{
    const uint32_t round_trips = net_channel_trips(packet->reply_to.call);
    if (!acceptor_is_meant(packet)) {
        const bool is_known = is_open(node, packet);
        if (!is_known) {
            answer(node, packet, SQ_E_REFUSED);
        }
        return !is_known;
    }
    if (round_trips == 0) {
        if (is_open(node, packet)) {
            map_remove(&node->acceptor.open, key_of(node, packet));
        }
        return true;
    }
    if (round_trips > 1) {
        answer(node, packet, SQ_OK);
        return true;
    }
    if (node->group->host.per_accept_ns == 0) {
        acceptor_accept(node, packet);
        return true;
    }
    return false;
}
