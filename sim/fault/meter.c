/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Activity counts for faults that only set a parameter and intercept nothing. Clocks, CPUs, loads
 * and callers keep running counters. The activity during a fault is the counter at its end minus
 * the counter at its start. Overlapping faults of one kind each get the full count. */
#include "sim/fault/process.h"

#include "sim/host/node.h"
#include "sim/host/program/operator.h"
#include "sim/host/program/short_io.h"

/* A clock jump affects only reads of the wall clock. A changed speed affects every use of the
 * clock. */
static void read_clock(const struct fault_process *process, struct node *node,
                       struct fault_count *sum)
{
    const struct clock *clock = &node->clock;
    const struct spec_fault *fault = process->fault;
    const bool is_both = fault->action == SPEC_ACTION_STOP || fault->clock_drift_ppm != 0;
    const uint64_t looks = (is_both || !fault->keeps_date ? clock->dates : 0) +
                           (is_both || fault->jumps_monotonic ? clock->spans : 0);
    sum->passed += looks;
    sum->changed += looks;
}

/* Is the node the first target node on its host? */
static bool is_first(const struct fault_process *process, const struct node *node)
{
    struct node_set all = fault_host(node->world, node->index);
    node_set_keep(&all, &process->struck);
    return node_set_first(&all) == node->index;
}

static void read_cpu(const struct fault_process *process, struct node *node,
                     struct fault_count *sum)
{
    const struct cpu *cpu = &node->host->cpu;
    const bool is_capacity = process->fault->action == SPEC_ACTION_CAPACITY;
    if (is_first(process, node)) {
        sum->passed += is_capacity ? cpu->held : cpu->met;
        sum->changed += is_capacity ? cpu->held : cpu->slowed;
    }
}

static void read_connections(const struct fault_process *, struct node *node,
                             struct fault_count *sum)
{
    sum->passed += node->acceptor.asked;
    sum->changed += node->acceptor.refused;
}

static void read_malloc(const struct fault_process *, struct node *node, struct fault_count *sum)
{
    sum->passed += node->scarcity.asked;
    sum->changed += node->scarcity.failed;
}

static void read_memory(const struct fault_process *, struct node *node, struct fault_count *sum)
{
    sum->passed += operator_memory(node)->allocations;
    sum->changed += operator_memory(node)->exceeded;
}

static void read_stalls(const struct fault_process *, struct node *node, struct fault_count *sum)
{
    sum->passed += operator_stalls(node)->calls;
    sum->changed += operator_stalls(node)->stalled;
}

static void read_short_io(const struct fault_process *process, struct node *node,
                          struct fault_count *sum)
{
    const struct spec_fault *fault = process->fault;
    const struct short_io *io = operator_short_io(node);
    if ((fault->methods & SPEC_IO_READ) != 0) {
        sum->passed += io->reads.calls;
        sum->changed += io->reads.shortened;
    }
    if ((fault->methods & SPEC_IO_WRITE) != 0) {
        sum->passed += io->writes.calls;
        sum->changed += io->writes.shortened;
    }
}

static void read_loads(const struct fault_process *process, struct node *node,
                       struct fault_count *sum)
{
    ASSERT(node == NULL);
    const struct world *world = process->set->world;
    for (uint32_t i = 0; i < world->load_count; i++) {
        if (process->fault->loads[i]) {
            const struct load_scaling scaling = load_scaling(world->loads[i]);
            sum->passed += scaling.due;
            sum->changed += scaling.changed;
        }
    }
}

static void read_calls(const struct world *world, uint32_t caller, struct fault_count *sum)
{
    const struct stub_count *counts = world_calls(world, caller);
    for (uint32_t i = 0; i < world->spec->group_count; i++) {
        sum->passed += counts[i].calls;
        sum->changed += counts[i].calls;
    }
}

static void read_callers(const struct fault_process *process, struct node *node,
                         struct fault_count *sum)
{
    ASSERT(node == NULL);
    const struct world *world = process->set->world;
    const struct run_spec *spec = world->spec;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        if (process->fault->loads[i]) {
            read_calls(world, i, sum);
        }
    }
    for (uint32_t i = 0; i < spec->group_count; i++) {
        if (process->fault->groups[i]) {
            read_calls(world, spec->load_count + i, sum);
        }
    }
}

/* The node is NULL for a fault that targets callers. */
static void (*const meters[])(const struct fault_process *process, struct node *node,
                              struct fault_count *sum) = {
#define FAULT_HOOKS(action, reader, meter, noun) [SPEC_ACTION_##action] = (meter),
#include "sim/spec/fault.def"
};

void fault_read_meter(const struct fault_process *process, struct fault_count *sum)
{
    const struct world *world = process->set->world;
    const enum spec_fault_action action = process->fault->action;
    if (meters[action] == NULL) {
        return;
    }
    if (fault_traits[action].scope == FAULT_SCOPE_CALLERS) {
        meters[action](process, NULL, sum);
        return;
    }
    for (sq_node i = 0; i < world->node_count; i++) {
        if (node_set_has(&process->struck, i)) {
            meters[action](process, &world->nodes[i], sum);
        }
    }
}
