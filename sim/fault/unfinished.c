/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/fault/unfinished.h"

#include "sim/core/world.h"
#include "sim/fault/fault.h"
#include "sim/host/node.h"
#include "sim/host/program/lifecycle.h"
#include "sim/spec/interference.h"
#include "sim/spec/judging.h"
#include "sim/spec/lookup.h"
#include "sim/spec/readiness.h"

/* Has the scenario itself injected faults on nodes, and were they all meant to end? */
static bool are_node_faults_temporary(const struct world *world)
{
    bool has_fault = false;
    for (uint32_t i = 0; i < world->spec->fault_count; i++) {
        const struct spec_fault *fault = &world->spec->faults[i];
        if (fault->kind == SPEC_NODE_CHAOS && fault_counts(world->faults)[i].began > 0) {
            if (fault->has_no_end || fault->mixed != NULL || fault->is_swarm) {
                return false;
            }
            has_fault = true;
        }
    }
    return has_fault;
}

/* A run continues until such a node is ready, or has run its command checks. */
static bool is_awaited(const struct node *node)
{
    const struct spec_program *program = spec_program_of(node->group);
    /* The image is known to have a health check only if the scenario relies on it. */
    return spec_has_command_check(node->world->spec) || spec_is_job(program) ||
           spec_readiness_of(program, SPEC_START_RESTART, program->healthcheck.is_declared, false)
               .is_awaited;
}

void unfinished_note_restarts(struct world *world)
{
    if (world->spec->check_count == 0 || world->spec->fleet.is_asked ||
        !are_node_faults_temporary(world)) {
        return;
    }
    for (uint32_t i = 0; i < world->node_count; i++) {
        if (world->nodes[i].env.incarnation > 1) {
            return;
        }
    }
    for (uint32_t i = 0; i < world->node_count; i++) {
        const struct node *node = &world->nodes[i];
        if (node->state == NODE_DOWN && node_is_member(node) && !lifecycle_has_completed(node) &&
            !node->group->host.restart.is_never && !is_awaited(node)) {
            notes_add(&world->notes, interference_note(INTERFERENCE_UNTESTED_RESTART), i,
                      node->group->name,
                      arena_printf(&world->arena, "the run ended before %s could restart",
                                   node->env.name));
        }
    }
}
