/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/program/request_window.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/host/node.h"
#include "sim/host/program/program_load.h"

struct request_window request_window_of(struct sq_env *env)
{
    const struct node *node = node_of(env);
    const struct world *world = node->world;
    ASSERT(node->current != NULL && node->current->kind == ITEM_REQUEST);
    const struct packet *packet = node->current->packet;
    const int64_t seen_ns =
        program_is_own_request(env, packet->reply_to)
            ? world_now(world)
            : packet->asked_ns -
                  net_reply_ns(world->net, (struct net_way){packet->to, packet->from});
    return (struct request_window){.seen_ns = world->startup_ns + seen_ns,
                                   .arrival_ns = world->startup_ns + packet->arrived_ns};
}

/* A lost segment delays only its own message, so the quicker direction counts. */
int64_t request_round_trip_ns(struct sq_env *env)
{
    const struct node *node = node_of(env);
    const struct run_spec *spec = node->world->spec;
    const struct packet *packet = node->current->packet;
    const uint32_t load = packet->from - spec->node_count;
    if (program_is_own_request(env, packet->reply_to) ||
        (load < spec->load_count && spec->loads[load].client.connection.is_enabled)) {
        return 0;
    }
    return 2 * min_i64(packet->arrived_ns - packet->asked_ns,
                       net_reply_ns(node->world->net, (struct net_way){packet->to, packet->from}));
}

uint32_t request_swap_response_bytes(struct sq_env *env, uint32_t bytes)
{
    const uint32_t before = node_of(env)->response_bytes;
    node_of(env)->response_bytes = bytes;
    return before;
}
