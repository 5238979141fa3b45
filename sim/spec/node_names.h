/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The names of nodes, and the groups as placeholders see them. The nodes of a system with one group
 * are n1, n2 and so on. Otherwise they are named after the scenario's group, as in store-1. The
 * containers of pods always are, and count from 0 as the pods of a StatefulSet do. */
#ifndef SQUALL_SPEC_NODE_NAMES_H
#define SQUALL_SPEC_NODE_NAMES_H

#include "sim/base/arena.h"
#include "sim/base/placeholder.h"
#include "sim/spec/pod.h"

#include <stdio.h>

#define SPEC_NODE_NAME_SIZE 96

/* Returns `name`. */
static inline const char *spec_node_name(const struct run_spec *spec,
                                         const struct spec_group *group, sq_node node,
                                         char name[SPEC_NODE_NAME_SIZE])
{
    const struct spec_group *part = spec_part_of(group, node);
    const bool is_pod = spec_is_container(part);
    const bool is_alone = spec->group_count == 1 && group->part_count == 0 && !is_pod;
    (void)snprintf(name, SPEC_NODE_NAME_SIZE, "%s%s%u", is_alone ? "n" : part->name,
                   is_alone ? "" : "-", node - part->first + (is_pod ? 0 : 1));
    return name;
}

static inline struct placeholder_group *spec_convert_groups(const struct spec_group *groups,
                                                            uint32_t count, struct arena *arena)
{
    struct placeholder_group *converted = arena_alloc_array(arena, count + 1, sizeof(*converted));
    for (uint32_t i = 0; i < count; i++) {
        converted[i] = (struct placeholder_group){.name = groups[i].name,
                                                  .first = groups[i].first,
                                                  .count = groups[i].count,
                                                  .spare_count = groups[i].spare_count,
                                                  .counts_from_zero = spec_is_container(&groups[i]),
                                                  .part_count = groups[i].part_count};
    }
    return converted;
}

/* One for each group of the spec. */
static inline const struct placeholder_group *spec_placeholder_groups(const struct run_spec *spec,
                                                                      struct arena *arena)
{
    struct placeholder_group *groups = spec_convert_groups(spec->groups, spec->group_count, arena);
    for (uint32_t i = 0; i < spec->group_count; i++) {
        if (groups[i].part_count > 0) {
            groups[i].parts =
                spec_convert_groups(spec->groups[i].parts, groups[i].part_count, arena);
        }
    }
    return groups;
}

#endif
