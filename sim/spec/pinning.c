/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/spec/pinning.h"

#include "sim/base/time.h"
#include "sim/spec/controller.h"

#include <string.h>

const char *pinning_machine(const struct spec_group *group)
{
    return spec_is_pod(group) && group->part_count <= 1 ? spec_controller_of(group).pinned_to
                                                        : NULL;
}

uint32_t pinning_owner(const struct run_spec *spec, uint32_t group)
{
    const struct spec_fleet *fleet = &spec->fleet;
    const char *machine = group == 0 ? fleet->pinned_to : pinning_machine(&spec->groups[group]);
    if (machine != NULL && fleet->pinned_to != NULL && strcmp(machine, fleet->pinned_to) == 0) {
        return 0;
    }
    for (uint32_t i = 0; machine != NULL && i < fleet->node_group_count; i++) {
        const char *other = pinning_machine(&spec->groups[fleet->node_groups[i].group]);
        if (other != NULL && strcmp(machine, other) == 0) {
            return fleet->node_groups[i].group;
        }
    }
    return PINNING_NO_OWNER;
}

struct node_set pinning_nodes(const struct run_spec *spec, uint32_t owner)
{
    struct node_set nodes = {{0}};
    for (uint32_t i = 0; i < spec->group_count; i++) {
        if (pinning_owner(spec, i) == owner) {
            const struct spec_group *group = &spec->groups[i];
            const struct node_set own = node_set_range(group->first, spec_replicas(group));
            node_set_join(&nodes, &own);
        }
    }
    return nodes;
}

bool pinning_group_fails(const struct run_spec *spec, uint32_t group)
{
    return group == 0 || spec_find_node_group(&spec->fleet, group) != NULL ||
           pinning_owner(spec, group) != PINNING_NO_OWNER;
}

static bool has_exclusive_claim(const struct run_spec *spec, const struct spec_group *pod)
{
    bool is_found = false;
    for (struct spec_parts at = {.spec = spec}; spec_next_container(&at, pod);) {
        is_found |= spec_program_of(at.part)->exclusive_claims.count > 0;
    }
    return is_found;
}

int64_t pinning_replacement_ns(const struct run_spec *spec, const struct spec_group *group)
{
    const struct spec_controller controller = spec_controller_of(group);
    return spec_is_pod(group) && controller.kind == SPEC_DEPLOYMENT &&
                   !has_exclusive_claim(spec, group)
               ? time_add(SPEC_MACHINE_GRACE_NS, controller.toleration_ns)
               : INT64_MAX;
}
