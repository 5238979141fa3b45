/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Clusters. The scenario's groups that have the same `cluster` become one group of the spec, with
 * consecutive nodes. Loads, faults and checks therefore need not know about clusters.
 *
 * The scenario's groups are the parts of the cluster. Each part keeps its name, options and hosts.
 * A group outside any cluster is its own only part. Code that reads the options or hosts of all
 * groups must iterate over the parts, because a cluster has only those of its first part.
 *
 * In the engine, `node->group` has the name and nodes of the cluster, and the options and host
 * settings of the node's own part. */
#ifndef SQUALL_SPEC_CLUSTER_H
#define SQUALL_SPEC_CLUSTER_H

#include "sim/spec/run.h"

static inline uint32_t spec_part_count(const struct spec_group *group)
{
    return group->part_count > 0 ? group->part_count : 1;
}

static inline const struct spec_group *spec_part(const struct spec_group *group, uint32_t index)
{
    return group->part_count > 0 ? &group->parts[index] : group;
}

/* The part that has a node of the group. */
static inline const struct spec_group *spec_part_of(const struct spec_group *group, sq_node node)
{
    uint32_t index = spec_part_count(group) - 1;
    while (index > 0 && spec_part(group, index)->first > node) {
        index--;
    }
    return spec_part(group, index);
}

/* An iterator over the parts of all groups, in the order of their nodes:
 *
 *     for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) { use(at.part); } */
struct spec_parts {
    const struct run_spec *spec;
    const struct spec_group *part;
    uint32_t group; /* the index of the part's group */
    uint32_t next;  /* within that group */
};

static inline bool spec_next_part(struct spec_parts *at)
{
    if (at->part != NULL && at->next == spec_part_count(&at->spec->groups[at->group])) {
        at->group++;
        at->next = 0;
    }
    at->part = at->group < at->spec->group_count
                   ? spec_part(&at->spec->groups[at->group], at->next++)
                   : NULL;
    return at->part != NULL;
}

/* The scenario's group of this name, or else the cluster. NULL: there is neither. */
static inline const struct spec_group *spec_find_part(const struct run_spec *spec, const char *name)
{
    const struct spec_group *cluster = NULL;
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
        if (strcmp(at.part->name, name) == 0) {
            return at.part;
        }
        cluster =
            strcmp(spec->groups[at.group].name, name) == 0 ? &spec->groups[at.group] : cluster;
    }
    return cluster;
}

#endif
