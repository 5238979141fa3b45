/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/observations.h"

#include "analysis/run/result.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/client/load.h"
#include "sim/client/load_tally.h"
#include "sim/core/world.h"
#include "sim/host/program/lifecycle.h"
#include "sim/host/program/services.h"
#include "sim/host/program/templates.h"
#include "sim/spec/cluster.h"
#include "sim/spec/program.h"

#define SERVED_NS_MIN       NS_PER_S
#define MILD_SLOWDOWN_MILLI 2000
#define MILD_ONE_IN         10 /* of the packets, or of the timeout */

static_assert(PART_METRIC_SIZE == RESULT_METRIC_SIZE, "an observation is a metric");
static_assert(PART_NAME_SIZE == RESULT_TARGET_SIZE, "the name of a part is the subject of a note");

static void add_metric(void *context, enum part_kind kind, const char *name, int64_t value)
{
    char metric[PART_METRIC_SIZE];
    part_metric(kind, name, metric);
    result_add_metric(context, metric, (double)value);
}

/* False for a mild fault, under which a correct system keeps serving. */
static bool can_block(const struct spec_fault *fault, const struct spec_load *load)
{
    const enum spec_fault_action action = fault->action;
    if (action == SPEC_ACTION_DELAY || action == SPEC_ACTION_IO_LATENCY) {
        return dist_mean(&fault->delay) > load->client.timeout_ns / MILD_ONE_IN;
    }
    if (action == SPEC_ACTION_LOSS || action == SPEC_ACTION_CORRUPT) {
        return fault->probability > RNG_ALWAYS / MILD_ONE_IN || fault->bursts.loss_bad > 0;
    }
    if (action == SPEC_ACTION_CPU) {
        return fault->slowdown_milli > MILD_SLOWDOWN_MILLI;
    }
    return action != SPEC_ACTION_CLOCK && action != SPEC_ACTION_DUPLICATE &&
           action != SPEC_ACTION_SHORT_IO;
}

struct faults {
    const struct run_spec *spec;
    const struct run_result *result;
    struct node_set reach; /* of the load that is being observed */
};

static struct node_set nodes_named(const struct run_spec *spec, const char *name)
{
    const struct spec_group *group = spec_find_part(spec, name);
    return group != NULL ? node_set_range(group->first, group->count) : node_set_all();
}

/* The load's target, and all nodes that have exchanged traffic with it, even indirectly. */
static struct node_set reach_of(const struct faults *faults, const struct spec_load *load)
{
    const struct spec_group *target = &faults->spec->groups[load->client.target_group];
    const struct vec *hops = &faults->result->hops;
    struct node_set reach = node_set_range(target->first, target->count);
    if (!spec_runs_only_programs(faults->spec) || load->client.copies > 0) {
        return node_set_all();
    }
    for (uint32_t count = 0; count != node_set_count(&reach);) {
        count = node_set_count(&reach);
        for (uint32_t i = 0; i < hops->count; i++) {
            const struct result_hop *hop = vec_at(hops, i);
            struct node_set ends = nodes_named(faults->spec, hop->callee);
            const struct node_set caller = nodes_named(faults->spec, hop->caller);
            node_set_join(&ends, &caller);
            if (!hop->is_load && node_set_meets(&ends, &reach)) {
                node_set_join(&reach, &ends);
            }
        }
    }
    return reach;
}

/* True for a fault whose effect is constant, so that requests that succeed under it show that it
 * does not block them. */
static bool is_steady(const struct spec_fault *fault)
{
    const enum spec_fault_action action = fault->action;
    return fault->mode != SPEC_MODE_ROLLING &&
           (action == SPEC_ACTION_DELAY || action == SPEC_ACTION_IO_LATENCY ||
            action == SPEC_ACTION_BANDWIDTH || action == SPEC_ACTION_CPU ||
            action == SPEC_ACTION_PARTITION || action == SPEC_ACTION_SHORT_WRITE ||
            action == SPEC_ACTION_LOST_FSYNC || fault->kind == SPEC_TIME_CHAOS);
}

static bool is_elsewhere(const struct spec_fault *fault, const struct node_set *reach)
{
    const bool is_local = fault->kind == SPEC_NODE_CHAOS || fault->kind == SPEC_IO_CHAOS ||
                          fault->kind == SPEC_STRESS_CHAOS ||
                          (fault->kind == SPEC_NETWORK_CHAOS && fault->selector.regions == 0);
    return is_local && !node_set_meets(&fault->selector.nodes, reach);
}

static bool is_blocking(const struct faults *faults, const struct result_fault *injection,
                        const struct spec_load *load, int64_t success_ns)
{
    const bool was_served = success_ns - injection->start_ns >= SERVED_NS_MIN;
    for (uint32_t i = 0; i < faults->spec->fault_count; i++) {
        const struct spec_fault *fault = &faults->spec->faults[i];
        if (strcmp(fault->name, injection->name) == 0) {
            return can_block(fault, load) && !is_elsewhere(fault, &faults->reach) &&
                   !(was_served && is_steady(fault));
        }
    }
    return true; /* a load spike */
}

/* struct load_context. The result has the faults in the order of their starts, up to a limit. */
static int64_t calm_ns(const void *context, const struct spec_load *load, struct load_gap gap,
                       int64_t success_ns)
{
    const struct faults *faults = context;
    const struct vec *list = &faults->result->faults;
    int64_t calm = 0;
    for (uint32_t i = 0; i < list->count && gap.from_ns < gap.until_ns; i++) {
        const struct result_fault *fault = vec_at(list, i);
        /* Virtual time stops at the last event, so a fault may end before the time limit. */
        const int64_t end_ns = fault->end_ns < faults->result->sim_ns ? fault->end_ns : INT64_MAX;
        if (end_ns > gap.from_ns && fault->start_ns < gap.until_ns &&
            is_blocking(faults, fault, load, success_ns)) {
            calm += max_i64(fault->start_ns - gap.from_ns, 0);
            gap.from_ns = end_ns;
        }
    }
    const bool is_complete = faults->result->fault_total == list->count;
    return calm + (is_complete ? max_i64(gap.until_ns - gap.from_ns, 0) : 0);
}

void observations_export(struct world *world, struct run_result *result)
{
    const struct part_observer observer = {add_metric, result};
    if (!part_is_observed(world->spec)) {
        return;
    }
    struct faults faults = {.spec = world->spec, .result = result};
    struct load_context context = {.calm_ns = calm_ns, .faults = &faults};
    for (uint32_t i = 0; i < world->load_count; i++) {
        const int64_t success_ns = load_tally_success_ns(load_tally(world->loads[i]));
        context.success_ns = max_i64(context.success_ns, success_ns);
    }
    for (uint32_t i = 0; i < world->load_count; i++) {
        faults.reach = reach_of(&faults, &world->spec->loads[i]);
        load_tally_observe(load_tally(world->loads[i]), &context, &observer);
    }
    if (world->services != NULL) {
        services_observe(world, &observer);
        lifecycle_observe(world, &observer);
        templates_observe(world, &observer);
    }
}
