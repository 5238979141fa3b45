/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/program/peer.h"

#include "sim/fault/fault.h"
#include "sim/host/node.h"
#include "sim/host/program/program_load.h"
#include "sim/host/program/work.h"

constexpr uint32_t BULK_BYTES = 1024;

void peer_on_packet(const struct node *node, const struct packet *packet)
{
    const sq_node from = packet->from;
    if (node->world->services != NULL && from != node->index && from < node->world->node_count) {
        services_peer(node)->packet_count++;
        services_peer(node)->bulk_bytes += packet->size >= BULK_BYTES ? packet->size : 0;
        work_add(node, WORK_BYTES, &node->world->nodes[from], packet->size);
        node_set_add(&services_peer(node)->contacts, from);
        node_set_add(&services_peer(&node->world->nodes[from])->contacts, node->index);
    }
}

void peer_set_role(struct sq_env *env, enum sq_role role)
{
    const struct node *node = node_of(env);
    struct peer *peer = services_peer(node);
    if (node->role != role && node->world->startup == NULL) {
        peer->role_ns = world_now(node->world);
    }
    const bool begins_election =
        role == SQ_ROLE_CANDIDATE || (role == SQ_ROLE_LEADER && node->role == SQ_ROLE_FOLLOWER);
    if (begins_election && node->role != role) {
        work_add(node, WORK_ELECTIONS, node, 1);
    }
    if (fault_injections(node->world->faults) == 0 && node->world->replicas == NULL) {
        peer->led_before_faults = role == SQ_ROLE_LEADER;
    }
    peer->has_followed |= role == SQ_ROLE_FOLLOWER;
    env->trace->role(env, role);
}

void peer_on_sentinel(struct sq_env *env)
{
    services_peer(node_of(env))->is_sentinel = true;
}

enum sq_role peer_role(struct sq_env *env)
{
    return node_of(env)->role;
}

bool peer_has_followed(struct sq_env *env)
{
    return services_peer(node_of(env))->has_followed;
}

const struct spec_program *peer_read_as(struct sq_env *env)
{
    return services_peer(node_of(env))->read_as;
}

static bool is_from(struct sq_env *env, struct sq_reply_to reply_to, enum spec_reader kind)
{
    const struct world *world = node_of(env)->world;
    return world->replicas != NULL && program_is_from_reader(env, reply_to) &&
           packet_client(&(struct packet){.reply_to = reply_to}) == kind;
}

bool peer_is_replica_read(struct sq_env *env, struct sq_reply_to reply_to)
{
    return is_from(env, reply_to, SPEC_READER_REPLICA);
}

bool peer_is_settings_read(struct sq_env *env, struct sq_reply_to reply_to)
{
    return is_from(env, reply_to, SPEC_READER_SETTINGS);
}

/* replicas_call puts the member into the sequence number. */
const char *peer_to_read(struct sq_env *env, const struct sq_request *request)
{
    const struct world *world = node_of(env)->world;
    struct sq_kv_request head;
    if (!peer_is_replica_read(env, request->reply_to)) {
        return NULL;
    }
    memcpy(&head, request->data, sizeof(head));
    ASSERT(head.sequence < world->node_count);
    return world->nodes[head.sequence].env.name;
}
