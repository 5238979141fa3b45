/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/recovery/calm.h"

#include "sim/base/order.h"
#include "sim/spec/cluster.h"
#include "sim/spec/lookup.h"
#include "sim/spec/program.h"
#include "sim/spec/verdict.h"

/* False for a mild fault, under which a correct system keeps serving. */
static bool can_block(const struct spec_fault *fault, int64_t timeout_ns)
{
    const enum spec_fault_action action = fault->action;
    if (action == SPEC_ACTION_DELAY || action == SPEC_ACTION_IO_LATENCY) {
        return dist_mean(&fault->delay) > timeout_ns / VERDICT_MILD_ONE_IN;
    }
    if (action == SPEC_ACTION_LOSS || action == SPEC_ACTION_CORRUPT) {
        return fault->probability > RNG_ALWAYS / VERDICT_MILD_ONE_IN || fault->bursts.loss_bad > 0;
    }
    if (action == SPEC_ACTION_CPU) {
        return fault->slowdown_milli > 1000 * VERDICT_UNUSUAL_FACTOR;
    }
    return action != SPEC_ACTION_CLOCK && action != SPEC_ACTION_DUPLICATE &&
           action != SPEC_ACTION_SHORT_IO;
}

static struct node_set nodes_named(const struct run_spec *spec, const char *name)
{
    const struct spec_group *group = spec_find_part(spec, name);
    return group != NULL ? node_set_range(group->first, group->count) : node_set_all();
}

/* The load's target, and all nodes that have exchanged traffic with it, even indirectly. */
static struct node_set reach_of(const struct calm *calm, const struct spec_load *load)
{
    const struct spec_group *target = &calm->spec->groups[load->client.target_group];
    const struct vec *hops = &calm->result->hops;
    struct node_set reach = node_set_range(target->first, target->count);
    if (!spec_runs_only_programs(calm->spec) || load->client.copies > 0) {
        return node_set_all();
    }
    for (uint32_t count = 0; count != node_set_count(&reach);) {
        count = node_set_count(&reach);
        for (uint32_t i = 0; i < hops->count; i++) {
            const struct result_hop *hop = vec_at(hops, i);
            struct node_set ends = nodes_named(calm->spec, hop->callee);
            const struct node_set caller = nodes_named(calm->spec, hop->caller);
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

/* Virtual time stops at the last event, so a fault may end before the time limit. */
static int64_t end_of(const struct calm *calm, const struct result_fault *injection)
{
    return injection->end_ns < calm->result->sim_ns ? injection->end_ns : INT64_MAX;
}

static bool is_blocking(const struct calm *calm, const struct result_fault *injection,
                        int64_t success_ns)
{
    const struct spec_fault *fault = spec_find_fault(calm->spec, injection->name);
    const bool was_served = success_ns - injection->start_ns >= VERDICT_RELAPSE_NS;
    return fault == NULL ||
           (can_block(fault, calm->timeout_ns) && !is_elsewhere(fault, &calm->reach) &&
            !(was_served && is_steady(fault)));
}

struct calm calm_of(const struct run_spec *spec, const struct run_result *result,
                    const struct spec_load *load)
{
    struct calm calm = {spec, result, load != NULL ? load->client.timeout_ns : 0, node_set_all(),
                        false};
    calm.reach = load != NULL ? reach_of(&calm, load) : calm.reach;
    return calm;
}

/* The result has the faults in the order of their starts, up to a limit. */
int64_t calm_ns(const struct calm *calm, struct calm_span gap, int64_t success_ns)
{
    const struct vec *list = &calm->result->faults;
    int64_t sum_ns = 0;
    for (uint32_t i = 0; i < list->count && gap.from_ns < gap.until_ns; i++) {
        const struct result_fault *fault = vec_at(list, i);
        if (end_of(calm, fault) > gap.from_ns && fault->start_ns < gap.until_ns &&
            is_blocking(calm, fault, success_ns)) {
            sum_ns += max_i64(fault->start_ns - gap.from_ns, 0);
            gap.from_ns = end_of(calm, fault);
        }
    }
    const bool is_complete = calm->result->fault_total == list->count;
    return sum_ns + (is_complete ? max_i64(gap.until_ns - gap.from_ns, 0) : 0);
}

/* A lasting fault is a part of the system if the reference has it too, or if it is a mild delay. */
static bool is_background(const struct calm *calm, const struct spec_fault *fault)
{
    const bool is_delay =
        fault->action == SPEC_ACTION_DELAY || fault->action == SPEC_ACTION_IO_LATENCY;
    const bool is_mild = !can_block(fault, calm->timeout_ns);
    return spec_fault_is_permanent(fault, is_mild ? calm->spec->warmup_ns : 0) ||
           (fault->has_no_end && is_delay && is_mild);
}

struct calm_faults calm_faults_of(const struct calm *calm)
{
    const struct vec *list = &calm->result->faults;
    struct calm_faults faults = {.start_ns = INT64_MAX};
    for (uint32_t i = 0; i < list->count; i++) {
        const struct result_fault *injection = vec_at(list, i);
        const struct spec_fault *fault = spec_find_fault(calm->spec, injection->name);
        if (fault != NULL && (is_background(calm, fault) || is_elsewhere(fault, &calm->reach))) {
            continue;
        }
        if (faults.end_ns > 0 && injection->start_ns - faults.end_ns > VERDICT_LONG_GRACE_NS) {
            faults.pause = (struct calm_span){faults.end_ns, injection->start_ns};
        }
        faults.start_ns = min_i64(faults.start_ns, injection->start_ns);
        const bool is_removal =
            calm->ends_removals && fault != NULL && fault->has_no_end &&
            (fault->action == SPEC_ACTION_KILL || fault->action == SPEC_ACTION_POWER_LOSS);
        faults.has_removal |= is_removal;
        faults.end_ns =
            max_i64(faults.end_ns, is_removal ? injection->start_ns : end_of(calm, injection));
    }
    faults.start_ns = min_i64(faults.start_ns, faults.end_ns);
    faults.end_ns = calm->result->fault_total > list->count ? INT64_MAX : faults.end_ns;
    return faults;
}
