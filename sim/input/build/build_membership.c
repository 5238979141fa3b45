/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads and checks the keys that change a cluster: `spares`, the actions join and leave, and
 * `newAddress`. They need real programs that use sockets. The key `recreate` needs containers. */
#include "sim/input/build/build.h"

#include "sim/base/units.h"
#include "sim/spec/client_group.h"
#include "sim/spec/cluster.h"
#include "sim/spec/lifecycle.h"
#include "sim/spec/pod.h"

#include <string.h>

static struct node_set spares_of(const struct spec_group *group)
{
    return node_set_range(group->first + group->count - group->spare_count, group->spare_count);
}

/* False after a complaint, or if the group's model is not known. */
static bool check_group(struct build *build, struct view view, const char *key,
                        const struct spec_group *group)
{
    const char *advice = build->spec->group_count > 1 && strcmp(key, "spares") != 0
                             ? ", or select another group with 'selector'"
                             : "";
    if (group->model == NULL) {
        return false;
    }
    if (!spec_runs_programs(group)) {
        build_complain(build, view, key, MISTAKE_UNSUPPORTED_BY_MODEL,
                       "'%s: %s' needs real programs, but the model is '%s': write "
                       "'model: process'%s",
                       key, view_text(view, key), group->model_name, advice);
        return false;
    }
    if (!protocol_traits[spec_program_of(group)->protocol].has_sockets) {
        build_complain(build, view, key, MISTAKE_UNSUPPORTED_BY_MODEL,
                       "'%s: %s' does not apply to 'protocol: maelstrom', whose nodes are fixed "
                       "and have no addresses: remove it%s",
                       key, view_text(view, key), advice);
        return false;
    }
    return true;
}

/* The command runs in the node's own group, unless `runOn` selects none of that group's nodes. */
static void check_command(struct build *build, struct view view, const struct spec_fault *fault,
                          const struct spec_group *own)
{
    const bool is_in_own = build_is_selected(&fault->target, own);
    for (struct spec_parts at = {.spec = build->spec}; spec_next_part(&at);) {
        const struct spec_group *group = at.part;
        const bool runs = (!is_in_own || &build->spec->groups[at.group] == own) &&
                          build_is_selected(&fault->target, group);
        if (runs && group->model != NULL && group->model->abi_version != 0 &&
            !spec_has_command(group, fault->command)) {
            build_complain(build, view, "command", MISTAKE_UNKNOWN_VALUE,
                           "the group '%s' has no command '%s': add it to the option 'commands'",
                           group->name, fault->command);
            return;
        }
    }
}

/* Leaves only the spares in the selector of a join. */
static void select_spares(struct build *build, struct view view, struct spec_fault *fault)
{
    struct node_set spares = {{0}};
    for (uint32_t i = 0; i < build->spec->group_count; i++) {
        const struct node_set own = spares_of(&build->spec->groups[i]);
        if (!spec_is_container(&build->spec->groups[i])) {
            node_set_join(&spares, &own);
        }
    }
    node_set_keep(&fault->selector.nodes, &spares);
    if (node_set_is_empty(&spares)) {
        build_complain(build, view, "action", MISTAKE_MISSING_PREREQUISITE,
                       "'action: join' needs a spare node that runs a real program: write "
                       "'spares: 1' next to 'nodes'");
    } else if (node_set_is_empty(&fault->selector.nodes) || fault->selector.role != SQ_ROLE_NONE) {
        build_complain(build, view, "selector", MISTAKE_EMPTY_SELECTION,
                       "the selector matches no spare node: select a spare, such as %s",
                       build->node_names[node_set_first(&spares)]);
    }
}

static void check_recreate(struct build *build, struct view view, const struct spec_fault *fault)
{
    for (struct spec_parts at = {.spec = build->spec}; spec_next_part(&at);) {
        const struct spec_group *group = at.part;
        if (group->model != NULL && build_is_selected(&fault->selector, group) &&
            !spec_has_image(spec_program_of(group))) {
            build_complain(build, view, "recreate", MISTAKE_MISSING_PREREQUISITE,
                           "'recreate' needs containers, but the group '%s' has no option 'image': "
                           "remove it, or select only containers with 'selector'",
                           group->name);
            return;
        }
    }
}

void build_membership_fault(struct build *build, struct view view, struct spec_fault *fault)
{
    const bool is_change = spec_changes_members(fault->action);
    if (fault->action == SPEC_ACTION_JOIN) {
        select_spares(build, view, fault);
    } else if (fault->action == SPEC_ACTION_LEAVE && !view_has(view, "gracePeriod")) {
        fault->grace_ns = SPEC_GRACE_OF_NODE;
    }
    if (fault->is_recreated != 0) {
        check_recreate(build, view, fault);
    }
    if (is_change) {
        fault->command = view_text(view, "command");
        fault->target.nodes = node_set_all();
    }
    if (is_change && view_has(view, "runOn")) {
        build_victims(build, view, view_at(view, "runOn"), &fault->target);
        if (fault->command == NULL) {
            build_complain(build, view, "runOn", MISTAKE_MISSING_PREREQUISITE,
                           "'runOn' requires 'command'");
        }
    }
    for (uint32_t i = 0; i < build->spec->group_count; i++) {
        const struct spec_group *group = &build->spec->groups[i];
        if ((is_change || fault->has_new_address) && build_is_selected(&fault->selector, group) &&
            check_group(build, view, is_change ? "action" : "newAddress", group) &&
            fault->command != NULL) {
            check_command(build, view, fault, group);
        }
    }
}

static bool has_join(const struct run_spec *spec, const struct spec_group *group)
{
    bool has = false;
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        const struct spec_fault *fault = &spec->faults[i];
        has = has ||
              (fault->action == SPEC_ACTION_JOIN && build_is_selected(&fault->selector, group));
    }
    return has;
}

void build_check_spares(struct build *build)
{
    const struct run_spec *spec = build->spec;
    for (uint32_t i = 0; i < build->entry_count; i++) {
        const struct build_entry *entry = &build->entries[i];
        const struct view view = build_part_view(build, i, entry->item_count - 1);
        if (spec->groups[entry->first].spare_count == 0 ||
            spec_is_container(spec_part(&spec->groups[entry->first], entry->item_count - 1)) ||
            !check_group(build, view, "spares", &spec->groups[entry->first])) {
            continue;
        }
        bool is_used = false;
        for (uint32_t copy = 0; copy < entry->count; copy++) {
            is_used = is_used || has_join(spec, &spec->groups[entry->first + copy]);
        }
        if (spec->fleet.is_asked) {
            build_complain(build, view, "spares", MISTAKE_CONFLICTING_KEYS,
                           "an availability estimate needs a fixed set of nodes: remove 'spares'");
        } else if (!is_used) {
            build_report(build, view, "spares", diag_warn, MISTAKE_MISSING_PREREQUISITE,
                         "no fault starts the spares: add one with 'action: join', or remove "
                         "'spares'");
        }
    }
}
