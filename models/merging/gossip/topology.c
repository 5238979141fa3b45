/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Gossip topologies. The nodes of a group are numbered from 0. A grid is square or one column
 * wider, and its last row may be short. In a tree, node i is the parent of 2 i + 1 and 2 i + 2. */
#include "gossip.h"

#define NEIGHBOURS_MAX 4

struct neighbours {
    uint32_t nodes[NEIGHBOURS_MAX];
    uint32_t count;
};

static void add(struct neighbours *neighbours, bool is_there, uint32_t node)
{
    if (is_there) {
        neighbours->nodes[neighbours->count++] = node;
    }
}

static struct neighbours neighbours_of(enum gossip_topology topology, uint32_t self, uint32_t size)
{
    struct neighbours found = {0};
    uint32_t width = 1;
    while ((uint64_t)width * width < size) {
        width++;
    }
    switch (topology) {
    case GOSSIP_ALL:
        break;
    case GOSSIP_LINE:
        add(&found, self > 0, self - 1);
        add(&found, self + 1 < size, self + 1);
        break;
    case GOSSIP_RING:
        add(&found, size > 1, (self + 1) % size);
        add(&found, size > 2, (self + size - 1) % size);
        break;
    case GOSSIP_GRID:
        add(&found, self >= width, self - width);
        add(&found, self % width > 0, self - 1);
        add(&found, self % width + 1 < width && self + 1 < size, self + 1);
        add(&found, self + width < size, self + width);
        break;
    case GOSSIP_TREE:
        add(&found, self > 0, (self - 1) / 2);
        add(&found, 2 * self + 1 < size, 2 * self + 1);
        add(&found, 2 * self + 2 < size, 2 * self + 2);
        break;
    }
    return found;
}

uint32_t gossip_neighbour_count(const struct sq_env *env, enum gossip_topology topology)
{
    return topology == GOSSIP_ALL
               ? env->group_size - 1
               : neighbours_of(topology, env->self - env->group_first, env->group_size).count;
}

sq_node gossip_neighbour(const struct sq_env *env, enum gossip_topology topology, uint32_t index)
{
    const uint32_t self = env->self - env->group_first;
    if (topology == GOSSIP_ALL) {
        return env->group_first + index + (index >= self);
    }
    return env->group_first + neighbours_of(topology, self, env->group_size).nodes[index];
}

sq_node gossip_peer(struct sq_env *env, enum gossip_topology topology)
{
    const uint32_t count = gossip_neighbour_count(env, topology);
    return count == 0 ? SQ_NODE_NONE
                      : gossip_neighbour(env, topology, (uint32_t)env->rand->below(env, count));
}
