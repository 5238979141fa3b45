/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/fault/early_end.h"

#include "sim/base/order.h"
#include "sim/fault/pods.h"
#include "sim/fault/process.h"
#include "sim/host/node.h"
#include "sim/host/program/services.h"
#include "sim/host/program/templates.h"
#include "sim/spec/cluster.h"
#include "sim/spec/dns.h"
#include "sim/spec/lifecycle.h"
#include "sim/spec/outage_test.h"
#include "sim/spec/verdict.h"

#define POLL_NS NS_PER_S

struct early_end {
    struct deadline *deadline;
    struct world *world;
    int64_t span_ns[2]; /* the last poll before the faults, and the first one after them */
    int64_t calm_ns;    /* since when no fault has acted, and no node has waited or started */
    uint32_t injections;
    uint64_t starts;
};

/* True if a fault is active, or may still begin. */
static bool has_fault(const struct world *world)
{
    const struct fault_set *set = world->faults;
    bool has_any = fault_injections(set) == 0 || !pods_have_finished(world);
    for (uint32_t i = 0; i < set->count; i++) {
        const struct fault_process *process = &set->processes[i];
        const struct spec_fault *fault = process->fault;
        has_any |= process->is_active || process->event != 0 ||
                   (fault->when.kind != SPEC_EVENT_NONE && world_now(world) < fault->until_ns);
    }
    return has_any;
}

static void follow(struct early_end *end)
{
    struct world *world = end->world;
    const int64_t next_ns = world_now(world) + POLL_NS;
    const uint32_t injections = fault_injections(world->faults);
    bool is_waiting = !services_have_settled(world);
    uint64_t starts = 0;
    for (sq_node i = 0; i < world->node_count; i++) {
        is_waiting |= services_wait_of(&world->nodes[i]) != SERVICES_NO_WAIT;
        starts += world->nodes[i].env.incarnation;
    }
    if (injections == 0) {
        end->span_ns[0] = world_now(world);
    }
    if (injections != end->injections || has_fault(world)) {
        end->span_ns[1] = end->calm_ns = next_ns;
    }
    if (is_waiting || starts != end->starts) {
        end->calm_ns = next_ns;
    }
    end->injections = injections;
    end->starts = starts;
}

static int64_t earliest_ns(const struct early_end *end)
{
    const struct spec_outage *outage = &end->deadline->outage;
    const int64_t held_ns = end->calm_ns + VERDICT_HOLD_NS;
    if (end->world->own_seed != outage->full_seed) {
        return held_ns;
    }
    const int64_t due_ns = max_i64(end->calm_ns + outage->within_ns, outage->due_ns);
    return max_i64(max_i64(held_ns, due_ns + OUTAGES_CALM_NS), outage->full_ns_min);
}

static void poll_system(void *context, struct sched_event *event)
{
    struct early_end *end = context;
    struct world *world = end->world;
    const int64_t now_ns = world_now(world);
    if (world->is_auditing || now_ns >= world->limit_ns) {
        return;
    }
    follow(end);
    if (now_ns >= earliest_ns(end) && !templates_exist(world) &&
        world->has_recovered(world, end->span_ns)) {
        deadline_set_limit(end->deadline, world, now_ns);
        return;
    }
    event = sched_push(&world->sched, now_ns + POLL_NS, NULL);
    event->fire = poll_system;
    event->context = end;
}

/* True if something else than the faults is planned for a time of the run, or needs all of it. */
static bool has_timetable(const struct run_spec *spec)
{
    bool has_any = spec->load_count == 0;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const struct spec_load *load = &spec->loads[i];
        has_any |= load->start_ns > spec->warmup_ns || load->stage_count + load->access_count > 0;
    }
    for (uint32_t i = 0; i < spec->check_count; i++) {
        const struct spec_check *check = &spec->checks[i];
        has_any |= check->command != NULL
                       ? min_i64(check->command->at_ns, check->command->every_ns) != INT64_MAX
                       : check->word != SPEC_ALWAYS && !spec_is_outage_check(spec, check);
    }
    for (uint32_t i = 0; spec->dns != NULL && i < spec->dns->name_count; i++) {
        has_any |= spec->dns->names[i].target_count > 1;
    }
    for (struct spec_parts at = {.spec = spec}; spec_next_part(&at);) {
        has_any |= spec_is_workload(spec, at.part);
    }
    return has_any;
}

void early_end_start(struct deadline *deadline, struct world *world)
{
    const struct run_spec *spec = world->spec;
    if (spec->outage != NULL && spec->outage->may_end_early && world->services != NULL &&
        world->has_recovered != NULL && !has_timetable(spec)) {
        struct early_end *end = arena_alloc(&world->arena, sizeof(*end));
        *end = (struct early_end){.deadline = deadline, .world = world};
        poll_system(end, NULL);
    }
}
