/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/idle_costs.h"

#include "sim/fault/fault.h"
#include "sim/host/node.h"
#include "sim/spec/cluster.h"
#include "sim/spec/group_title.h"
#include "sim/spec/interference.h"
#include "sim/spec/program.h"
#include "sim/spec/verdict.h"

#include <stdio.h>

static uint32_t paid_costs(const struct world *world, const struct spec_group *group)
{
    uint32_t costs = 0;
    for (uint32_t i = 0; i < group->count; i++) {
        costs |= world->nodes[group->first + i].paid_costs;
    }
    return costs;
}

/* --------------------------------------------------------------------------------------- costs */

/* Measured time and `squall calibrate` set the costs of the kernel together, whichever of them a
 * program needs. They therefore count as one. */
static uint32_t effective_costs(const struct world *world, const struct spec_group *group)
{
    const uint32_t kernel = cpu_cost_bit(COST_CALL) | cpu_cost_bit(COST_SEND) |
                            cpu_cost_bit(COST_WAKEUP) | cpu_cost_bit(COST_KIB) |
                            cpu_cost_bit(COST_CONNECTION);
    const uint32_t costs = paid_costs(world, group) & spec_written_costs(group);
    return (costs & cpu_cost_bit(COST_CALL)) != 0 ? costs | kernel : costs;
}

/* True if both groups have the cost from one key, or are replicas of one store. Copies of a group
 * share its options. */
static bool share_cost(const struct spec_parts *one, const struct spec_parts *other, uint32_t cost)
{
    const struct spec_group *left = one->part;
    const struct spec_group *right = other->part;
    const bool is_copy = left->model == right->model && left->options == right->options;
    return (spec_written_costs(right) & cost) != 0 &&
           (one->group == other->group || is_copy ||
            (left->host.shared_costs & right->host.shared_costs & cost) != 0);
}

/* Only the first of the groups that share a cost reports it. */
static bool reports_cost(const struct world *world, const struct spec_parts *own, uint32_t cost)
{
    for (struct spec_parts at = {.spec = world->spec}; spec_next_part(&at);) {
        if (share_cost(own, &at, cost) &&
            (at.part->first < own->part->first || (effective_costs(world, at.part) & cost) != 0)) {
            return false;
        }
    }
    return true;
}

static struct result_note new_note(void)
{
    return (struct result_note){.kind = interference_note(INTERFERENCE_NO_CPU_COST), .count = 1};
}

static void add_cost(const struct world *world, const struct spec_group *group, int cost,
                     struct run_result *result)
{
    struct result_note note = new_note();
    (void)snprintf(note.subject, sizeof(note.subject), "%.63s.%s", group->name, cpu_cost_key(cost));
    (void)snprintf(note.text, sizeof(note.text),
                   "the CPU cost '%s' had no effect on %s, which was never charged "
                   "for it",
                   cpu_cost_key(cost), spec_group_title(world->spec, group->name).text);
    result_add_note(result, &note);
    const uint32_t own = cpu_cost_bit(CPU_COST_WORK) | cpu_cost_bit(CPU_COST_PASS);
    if ((paid_costs(world, group) & own) != 0) {
        char metric[RESULT_METRIC_SIZE];
        (void)snprintf(metric, sizeof(metric), CPU_COST_OWN_METRIC "%.127s", note.subject);
        result_add_metric(result, metric, 1);
    }
}

/* ----------------------------------------------------------------------------------- slowdowns */

/* The costs that stand for the group's computation, and that the fault lengthens. */
static uint32_t slowed_costs(const struct spec_group *group, const struct spec_fault *fault)
{
    uint32_t costs =
        spec_written_costs(group) | cpu_cost_bit(CPU_COST_OPERATION) | cpu_cost_bit(CPU_COST_WORK);
    if (spec_runs_programs(group) && group->host.per_message_ns < VERDICT_COSTLY_MESSAGE_NS) {
        costs &= ~cpu_cost_bit(CPU_COST_MESSAGE);
    }
    return fault->action == SPEC_ACTION_CAPACITY ? costs | cpu_cost_bit(CPU_COST_PASS) : costs;
}

static void add_slowdown(const struct world *world, const struct spec_fault *fault,
                         struct run_result *result)
{
    const struct spec_group *idle = NULL;
    for (struct spec_parts at = {.spec = world->spec}; spec_next_part(&at);) {
        const struct node_set nodes = node_set_range(at.part->first, at.part->count);
        if (fault_has_slowed(world->faults, fault, &nodes)) {
            if ((paid_costs(world, at.part) & slowed_costs(at.part, fault)) != 0) {
                return;
            }
            idle = idle != NULL ? idle : at.part;
        }
    }
    if (idle != NULL) {
        struct result_note note = new_note();
        result_copy_text(note.node, sizeof(note.node), world->nodes[idle->first].env.name);
        (void)snprintf(note.subject, sizeof(note.subject), CPU_COST_FAULT_PREFIX "%.100s",
                       fault->name);
        (void)snprintf(note.text, sizeof(note.text),
                       "the slowdown '%.63s' had no effect on the computation of %s, "
                       "which was charged no CPU cost",
                       fault->name, spec_group_title(world->spec, idle->name).text);
        result_add_note(result, &note);
    }
}

void idle_costs_export(const struct world *world, struct run_result *result)
{
    const struct run_spec *spec = world->spec;
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
        const uint32_t unpaid = spec_written_costs(at.part) & ~effective_costs(world, at.part);
        for (int cost = 0; cost < CPU_COST_COUNT; cost++) {
            if ((unpaid & cpu_cost_bit(cost)) != 0 &&
                reports_cost(world, &at, cpu_cost_bit(cost))) {
                add_cost(world, at.part, cost, result);
            }
        }
    }
    /* A fault that changed nothing at all is untested anyway. */
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        const struct spec_fault *fault = &spec->faults[i];
        const bool is_slowdown =
            fault->action == SPEC_ACTION_CPU || fault->action == SPEC_ACTION_CAPACITY;
        if (is_slowdown && fault->mixed == NULL && fault_counts(world->faults)[i].changed > 0) {
            add_slowdown(world, fault, result);
        }
    }
}
