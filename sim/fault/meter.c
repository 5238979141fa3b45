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
static void read_clock(const struct fault_process *process, const struct node *node,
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

static void read_cpu(const struct fault_process *process, const struct node *node,
                     struct fault_count *sum)
{
    const struct cpu *cpu = &node->host->cpu;
    const bool is_capacity = process->fault->action == SPEC_ACTION_CAPACITY;
    if (is_first(process, node)) {
        sum->passed += is_capacity ? cpu->held : cpu->met;
        sum->changed += is_capacity ? cpu->held : cpu->slowed;
    }
}

static void read_short_io(const struct spec_fault *fault, const struct short_io *io,
                          struct fault_count *sum)
{
    if ((fault->methods & SPEC_IO_READ) != 0) {
        sum->passed += io->reads.calls;
        sum->changed += io->reads.shortened;
    }
    if ((fault->methods & SPEC_IO_WRITE) != 0) {
        sum->passed += io->writes.calls;
        sum->changed += io->writes.shortened;
    }
}

static void read_loads(const struct fault_process *process, struct fault_count *sum)
{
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

static void read_callers(const struct fault_process *process, struct fault_count *sum)
{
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

void fault_read_meter(const struct fault_process *process, struct fault_count *sum)
{
    const struct world *world = process->set->world;
    const enum spec_fault_action action = process->fault->action;
    if (action == SPEC_ACTION_SCALE) {
        read_loads(process, sum);
    } else if (action == SPEC_ACTION_POLICY) {
        read_callers(process, sum);
    }
    for (sq_node i = 0; i < world->node_count; i++) {
        if (!node_set_has(&process->struck, i)) {
            continue;
        }
        if (action == SPEC_ACTION_CONNECTIONS) {
            sum->passed += world->nodes[i].acceptor.asked;
            sum->changed += world->nodes[i].acceptor.refused;
        } else if (action == SPEC_ACTION_MALLOC) {
            sum->passed += world->nodes[i].scarcity.asked;
            sum->changed += world->nodes[i].scarcity.failed;
        } else if (action == SPEC_ACTION_MEMORY) {
            sum->passed += operator_memory(&world->nodes[i])->allocations;
            sum->changed += operator_memory(&world->nodes[i])->exceeded;
        } else if (action == SPEC_ACTION_STALL) {
            const struct operator_stalls *stalls = operator_stalls(&world->nodes[i]);
            sum->passed += stalls->calls;
            sum->changed += stalls->stalled;
        } else if (action == SPEC_ACTION_SHORT_IO) {
            read_short_io(process->fault, operator_short_io(&world->nodes[i]), sum);
        } else if (process->fault->kind == SPEC_TIME_CHAOS) {
            read_clock(process, &world->nodes[i], sum);
        } else if (action == SPEC_ACTION_CPU || action == SPEC_ACTION_CAPACITY) {
            read_cpu(process, &world->nodes[i], sum);
        }
    }
}
