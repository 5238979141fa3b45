/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A caller's map from the hash slots of a Redis Cluster to nodes. It is empty until the first MOVED
 * redirection, and each MOVED replaces it with the map of the node that sent it. ASK leaves it
 * unchanged.
 *
 * A node that fails is dropped from the map. The next request for its slots goes to a node of the
 * policy's `route`, whose MOVED brings a fresh map. That is how a caller learns of a failover. */
#ifndef SQUALL_SIM_SLOT_MAP_H
#define SQUALL_SIM_SLOT_MAP_H

#include "sim/base/rng.h"
#include "sim/base/vec.h"
#include "sim/spec/run.h"

struct packet;

enum slot_redirection {
    SLOT_NOT_REDIRECTED,
    SLOT_MOVED,
    SLOT_ASK,
};

struct slot_map {
    const struct spec_group *group;
    const char *prefix; /* of the keys; NULL: no node has redirected a request */
    bool reads_any;     /* replicas may serve reads */
    struct vec ranges;  /* struct redis_range */
};

void slot_map_init(struct slot_map *map, const struct spec_group *group);
void slot_map_release(struct slot_map *map);
/* Classifies a reply, which may be NULL, and adopts the map that comes with MOVED. */
enum slot_redirection slot_map_learn(struct slot_map *map, const struct packet *reply);
/* The node for the request's first key, or SQ_NODE_NONE if the map has none. `chance` is used only
 * if replicas may serve the request. */
sq_node slot_map_choose(const struct slot_map *map, const void *request, size_t size,
                        struct rng *chance);
void slot_map_drop(struct slot_map *map, sq_node node);
/* Sets or clears the request's mark that makes the node send ASKING first. */
void slot_map_mark_asking(void *request, size_t size, bool is_asking);

static inline bool slot_map_is_cluster(const struct slot_map *map)
{
    return map->prefix != NULL;
}

#endif
