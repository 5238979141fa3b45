/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/host/program/start_order.h"

#include "sim/host/node.h"
#include "sim/spec/cluster.h"
#include "sim/spec/program.h"

static bool waits_for(const struct world *world, struct spec_entries after, sq_node other)
{
    const struct spec_group *group = &world->spec->groups[world->nodes[other].group_index];
    return spec_find_entry(after, group->name) != NULL ||
           spec_find_entry(after, spec_part_of(group, other)->name) != NULL;
}

uint32_t *start_order_depths(struct sq_env *env)
{
    const struct world *world = node_of(env)->world;
    const size_t size = world->node_count * sizeof(uint32_t);
    uint32_t *depths = memset(env->mem->alloc(env, size), 0, size);
    bool has_changed = true;
    for (uint32_t round = 0; has_changed && round < world->node_count; round++) {
        has_changed = false;
        for (sq_node node = 0; node < world->node_count; node++) {
            const struct spec_entries after = spec_program_of(world->nodes[node].group)->after;
            for (sq_node other = 0; after.count > 0 && other < world->node_count; other++) {
                if (depths[other] >= depths[node] && waits_for(world, after, other)) {
                    depths[node] = depths[other] + 1;
                    has_changed = true;
                }
            }
        }
    }
    return depths;
}
