/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Groups whose nodes run the user's client (model `process` with `protocol: client`). They stand
 * between the loads and the system under test, and are not part of that system. */
#ifndef SQUALL_SPEC_CLIENT_GROUP_H
#define SQUALL_SPEC_CLIENT_GROUP_H

#include "sim/spec/program.h"
#include "sim/spec/run.h"

static inline bool spec_has_protocol(const struct spec_group *group, enum spec_protocol protocol)
{
    return spec_program_of(group)->protocol == protocol;
}

static inline bool spec_is_client_group(const struct spec_group *group)
{
    return spec_has_protocol(group, SPEC_PROTOCOL_CLIENT);
}

/* `seen` has the first node of each group that was visited. */
static inline bool spec_search_protocol(const struct run_spec *spec, const struct spec_group *group,
                                        enum spec_protocol protocol, struct node_set *seen)
{
    bool is_found = spec_has_protocol(group, protocol);
    node_set_add(seen, group->first);
    for (uint32_t i = 0; i < group->client_count && !is_found; i++) {
        const uint32_t next = group->clients[i].target_group;
        is_found = next < spec->group_count && !node_set_has(seen, spec->groups[next].first) &&
                   spec_search_protocol(spec, &spec->groups[next], protocol, seen);
    }
    return is_found;
}

/* Can a request to the group reach a program with this protocol, directly or through proxies? */
static inline bool spec_reaches_protocol(const struct run_spec *spec,
                                         const struct spec_group *group,
                                         enum spec_protocol protocol)
{
    return group->client_count == 0
               ? spec_has_protocol(group, protocol)
               : spec_search_protocol(spec, group, protocol, &(struct node_set){{0}});
}

/* Can a request to the group reach a program that would apply a repeated update again? */
static inline bool spec_applies_repeats(const struct run_spec *spec, const struct spec_group *group)
{
    for (uint32_t i = 0; i < protocol_traits_count; i++) {
        if (protocol_traits[i].applies_repeats &&
            spec_reaches_protocol(spec, group, (enum spec_protocol)i)) {
            return true;
        }
    }
    return false;
}

static inline struct node_set spec_client_nodes(const struct run_spec *spec)
{
    struct node_set nodes = {{0}};
    for (uint32_t i = 0; i < spec->group_count; i++) {
        const struct spec_group *group = &spec->groups[i];
        if (spec_is_client_group(group)) {
            const struct node_set own = node_set_range(group->first, group->count);
            node_set_join(&nodes, &own);
        }
    }
    return nodes;
}

/* Removes the client nodes from a set, unless it has no other node. */
static inline void spec_spare_clients(const struct run_spec *spec, struct node_set *nodes)
{
    const struct node_set clients = spec_client_nodes(spec);
    struct node_set rest = node_set_range(0, spec->node_count);
    node_set_keep(&rest, nodes);
    if (!node_set_is_within(&rest, &clients)) {
        node_set_take(nodes, &clients);
    }
}

#endif
