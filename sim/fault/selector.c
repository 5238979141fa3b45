/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The nodes that a selector of a fault matches at this moment. */
#include "sim/fault/membership.h"
#include "sim/fault/process.h"
#include "sim/host/node.h"
#include "sim/host/program/lifecycle.h"

#include <string.h>

/* Did the fault of this name affect the node last time? */
static bool was_struck_by(const struct fault_set *set, const char *name, sq_node node)
{
    const struct run_spec *spec = set->world->spec;
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        if (strcmp(spec->faults[i].name, name) == 0) {
            return node_set_has(&set->last[i], node);
        }
    }
    return false;
}

/* `name` is the value of `as` or `except`. */
static bool is_referred_to(const struct fault_process *process, const char *name, sq_node node)
{
    return strcmp(name, SPEC_AS_EVENT) == 0 ? process->source == node
                                            : was_struck_by(process->set, name, node);
}

bool fault_is_selected(const struct fault_process *process, const struct spec_selector *selector,
                       sq_node node)
{
    const struct world *world = process->set->world;
    const bool has_role =
        selector->role == SQ_ROLE_NONE || world->nodes[node].role == selector->role;
    const bool is_spared = process->fault->is_swarm && selector == &process->fault->selector &&
                           node_set_has(&process->set->spared, node);
    if (!has_role || !node_set_has(&selector->nodes, node) || is_spared ||
        lifecycle_is_beyond_faults(&world->nodes[node]) ||
        !membership_allows(process, selector, &world->nodes[node])) {
        return false;
    }
    return (selector->as == NULL || is_referred_to(process, selector->as, node)) &&
           (selector->except == NULL || !is_referred_to(process, selector->except, node));
}

struct node_set fault_selected(const struct fault_process *process,
                               const struct spec_selector *selector)
{
    struct node_set selected = {{0}};
    for (sq_node i = 0; i < process->set->world->node_count; i++) {
        if (fault_is_selected(process, selector, i)) {
            node_set_add(&selected, i);
        }
    }
    return selected;
}
