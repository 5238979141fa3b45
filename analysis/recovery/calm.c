/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Measures how much of a period without successful requests no fault can explain. That time is
 * called calm. A fault explains the time in which it is active, if all of these hold:
 *
 * - It is strong enough to block a request until its timeout.
 * - It hits the load's target, or a node that exchanges traffic with it, even indirectly.
 * - If its effect is constant, no request has succeeded under it after its first second.
 *
 * Example: no request succeeds from 10 s to 30 s. The database is down from 10 s to 15 s, and an
 * unrelated node from 20 s to 25 s. Only the first fault counts, so 15 s are calm. */
#include "analysis/recovery/calm.h"

#include "sim/base/order.h"
#include "sim/spec/cluster.h"
#include "sim/spec/fault_background.h"
#include "sim/spec/node_names.h"
#include "sim/spec/program.h"
#include "sim/spec/verdict.h"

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
    return fault->mode != SPEC_MODE_ROLLING &&
           fault_traits[fault->action].course == FAULT_COURSE_STEADY;
}

/* Virtual time stops at the last event, which may precede the time limit. The final reads follow
 * that limit, at which squall itself ends the faults. */
static int64_t healed_ns_of(const struct calm *calm)
{
    return min_i64(calm->result->sim_ns, calm->spec->limit_ns);
}

static int64_t end_of(const struct calm *calm, const struct result_fault *injection)
{
    return injection->end_ns < healed_ns_of(calm) ? injection->end_ns : INT64_MAX;
}

static bool is_blocking(const struct calm *calm, const struct result_fault *injection,
                        int64_t success_ns)
{
    const struct spec_fault *fault = fault_span_source(calm->spec, injection);
    if (fault == NULL) {
        return true; /* a surge can overload any node */
    }
    const bool was_served = success_ns - injection->start_ns >= VERDICT_RELAPSE_NS;
    const bool has_proved_harmless = was_served && is_steady(fault);
    return spec_fault_can_block(fault, calm->timeout_ns) &&
           fault_span_can_reach(fault, &calm->reach) && !has_proved_harmless;
}

struct calm calm_of(const struct run_spec *spec, const struct run_result *result,
                    const struct spec_load *load)
{
    struct calm calm = {spec, result, spec_shortest_timeout_ns(spec), node_set_all()};
    if (load != NULL) {
        ASSERT(load->client.target_group < spec->group_count);
        calm.timeout_ns = load->client.timeout_ns;
        calm.reach = reach_of(&calm, load);
    }
    return calm;
}

bool calm_is_disturbed(const struct calm *calm, const struct result_fault *injection,
                       struct fault_gap gap, int64_t success_ns)
{
    return end_of(calm, injection) > gap.from_ns && injection->start_ns < gap.until_ns &&
           is_blocking(calm, injection, success_ns);
}

/* The result has the faults in the order of their starts, up to a limit. */
int64_t calm_ns(const struct calm *calm, struct fault_gap gap, int64_t success_ns)
{
    const struct vec *list = &calm->result->faults;
    int64_t sum_ns = 0;
    for (uint32_t i = 0; i < list->count && gap.from_ns < gap.until_ns; i++) {
        const struct result_fault *fault = vec_at(list, i);
        if (calm_is_disturbed(calm, fault, gap, success_ns)) {
            sum_ns += max_i64(fault->start_ns - gap.from_ns, 0);
            gap.from_ns = end_of(calm, fault);
        }
    }
    const bool is_complete = calm->result->fault_total == list->count;
    return sum_ns + (is_complete ? max_i64(gap.until_ns - gap.from_ns, 0) : 0);
}

struct fault_span calm_excuses(const struct calm *calm, enum fault_span_endless endless)
{
    const struct fault_span_options options = {.spec = calm->spec,
                                               .selection = FAULT_SPAN_EXCUSES,
                                               .endless = endless,
                                               .healed_ns = healed_ns_of(calm),
                                               .reach = &calm->reach,
                                               .timeout_ns = calm->timeout_ns};
    return fault_span_of(&options, &calm->result->faults, calm->result->fault_total);
}

/* A list that was cut off may name any node. */
static bool has_hit(const struct result_fault *injection, const char *node)
{
    char list[sizeof(injection->target) + 2];
    char entry[SPEC_NODE_NAME_SIZE + 2];
    (void)snprintf(list, sizeof(list), ",%s,", injection->target);
    (void)snprintf(entry, sizeof(entry), ",%s,", node);
    return strlen(injection->target) + 1 == sizeof(injection->target) ||
           strstr(list, entry) != nullptr;
}

static bool is_lost(const struct calm *calm, const struct spec_group *group, sq_node node)
{
    char name[SPEC_NODE_NAME_SIZE];
    bool is_found = false;
    for (uint32_t i = 0; i < calm->result->faults.count && !is_found; i++) {
        const struct result_fault *injection = vec_at(&calm->result->faults, i);
        const struct spec_fault *fault = fault_span_source(calm->spec, injection);
        is_found = fault != nullptr && fault_span_loses_node(fault) &&
                   has_hit(injection, spec_node_name(calm->spec, group, node, name));
    }
    return is_found;
}

/* The load's target may be a quorum store. A pair behind it is usually a primary and a standby. */
bool calm_has_enough_nodes(const struct calm *calm, const struct spec_load *load)
{
    for (uint32_t i = 0; i < calm->spec->group_count; i++) {
        const struct spec_group *group = &calm->spec->groups[i];
        uint32_t lost = 0;
        for (sq_node node = group->first; node < group->first + group->count; node++) {
            lost += node_set_has(&calm->reach, node) && is_lost(calm, group, node) ? 1 : 0;
        }
        const bool needs_majority = i == load->client.target_group;
        if (2 * lost > group->count || (2 * lost == group->count && needs_majority)) {
            return false;
        }
    }
    return true;
}
