/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The map is a list of ranges, as CLUSTER SLOTS returns it. A cluster has a few of them, whereas a
 * table of all slots would cost each of a load's clients 64 KiB. */
#include "sim/client/slot_map.h"

#include "sim/base/base.h"
#include "sim/client/request.h"
#include "sim/core/net.h"
#include "sim/host/program/redis_wire.h"
#include "sim/spec/client_group.h"

#include <string.h>

void slot_map_init(struct slot_map *map, const struct spec_group *group)
{
    *map = (struct slot_map){.group = group};
    vec_init(&map->ranges, sizeof(struct redis_range), UINT32_MAX);
}

void slot_map_release(struct slot_map *map)
{
    vec_release(&map->ranges);
}

enum slot_redirection slot_map_learn(struct slot_map *map, const struct packet *reply)
{
    struct redis_redirection redirection;
    if (reply == NULL || reply->status != SQ_E_NOT_LEADER || reply->size < sizeof(redirection) ||
        (!slot_map_is_cluster(map) && !spec_has_protocol(map->group, SPEC_PROTOCOL_REDIS))) {
        return SLOT_NOT_REDIRECTED;
    }
    if (!slot_map_is_cluster(map)) {
        map->prefix = spec_program_of(map->group)->key_prefix;
        map->reads_any = spec_program_of(map->group)->reads == SPEC_READS_ANY;
    }
    memcpy(&redirection, reply->data, sizeof(redirection));
    if (redirection.is_ask) {
        return SLOT_ASK;
    }
    struct redis_range range;
    ASSERT((reply->size - sizeof(redirection)) % sizeof(range) == 0);
    vec_clear(&map->ranges);
    for (size_t at = sizeof(redirection); at < reply->size; at += sizeof(range)) {
        memcpy(&range, reply->data + at, sizeof(range));
        ASSERT(range.node - map->group->first < map->group->count);
        vec_append(&map->ranges, &range);
    }
    return SLOT_MOVED;
}

/* Returns REDIS_SLOTS for data that is not a store request. */
static uint32_t slot_of(const struct slot_map *map, const void *data, size_t size)
{
    struct sq_kv_request request;
    struct sq_step step = {.kind = SQ_STEP_READ};
    char name[REDIS_KEY_SIZE];
    if (sq_kv_decode(data, size, &request)) {
        step.key = request.key;
    } else if (sq_steps_count(data, size, &request) > 0) {
        step = sq_steps_at(data, 0);
    } else {
        return REDIS_SLOTS;
    }
    redis_key_name(map->prefix, &step, name);
    return redis_key_slot(name);
}

static bool serves(const struct redis_range *range, uint32_t slot, bool is_write)
{
    return range->first <= slot && slot <= range->last && !(is_write && range->is_replica);
}

sq_node slot_map_choose(const struct slot_map *map, const void *request, size_t size,
                        struct rng *chance)
{
    if (map->ranges.count == 0) {
        return SQ_NODE_NONE;
    }
    const uint32_t slot = slot_of(map, request, size);
    const bool is_write = request_changes(request, size);
    uint32_t count = 0;
    for (uint32_t i = 0; i < map->ranges.count; i++) {
        count += serves(vec_at(&map->ranges, i), slot, is_write) ? 1 : 0;
    }
    /* CLUSTER SLOTS omits a replica that has not replicated yet. A later MOVED may list it. */
    if (map->reads_any && !is_write && count < 2) {
        return SQ_NODE_NONE;
    }
    uint64_t skip = count > 1 ? rng_below(chance, count) : 0;
    for (uint32_t i = 0; i < map->ranges.count; i++) {
        const struct redis_range *range = vec_at(&map->ranges, i);
        if (serves(range, slot, is_write) && skip-- == 0) {
            return range->node;
        }
    }
    return SQ_NODE_NONE;
}

void slot_map_drop(struct slot_map *map, sq_node node)
{
    for (uint32_t i = map->ranges.count; i-- > 0;) {
        struct redis_range *range = vec_at(&map->ranges, i);
        if (range->node == node) {
            *range = *(struct redis_range *)vec_pop(&map->ranges);
        }
    }
}

void slot_map_mark_asking(void *request, size_t size, bool is_asking)
{
    struct sq_kv_request head;
    if (size >= sizeof(head)) {
        memcpy(&head, request, sizeof(head));
        head.sequence = is_asking ? head.sequence | REDIS_ASKING : head.sequence & ~REDIS_ASKING;
        memcpy(request, &head, sizeof(head));
    }
}
