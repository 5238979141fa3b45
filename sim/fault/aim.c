/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A random choice takes a visit with a probability that is proportional to the mean time between
 * the visits of its step. All distinct steps are thus hit at the same rate. The choice needs no
 * earlier run, and includes the steps that only another fault brings about. */
#include "sim/fault/aim.h"

#include "sim/base/order.h"
#include "sim/base/text.h"
#include "sim/fault/process.h"
#include "sim/host/node.h"
#include "sim/spec/fault_step.h"
#include "sim/spec/outage_test.h"

/* A server that calls no other group has the weight 1. Its gaps are mostly between disk calls. */
#define APPLICATION_WEIGHT 8
#define WAITS_PER_WINDOW   2 /* so that some injections still come at an arbitrary moment */
#define CHANCE_MAX         (RNG_ALWAYS / 4)

void aim_begin(struct fault_set *set)
{
    const struct run_spec *spec = set->world->spec;
    bool is_needed =
        spec->fault_count > 0 && !spec->fleet.is_asked && spec_has_several_services(spec);
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        /* The cases of an outage test share their beginning, in which all or none count steps. */
        is_needed |= spec->faults[i].when.kind == SPEC_EVENT_MESSAGE &&
                     world_now(set->world) >= spec_case_start_ns(spec);
        is_needed |= spec->faults[i].aim_window_ns > 0 && spec->outage == NULL;
    }
    set->steps = is_needed ? traffic_steps(set->world) : NULL;
}

static const struct spec_selector *sources_of(const struct spec_fault *fault)
{
    return fault->when.kind == SPEC_EVENT_MESSAGE ? &fault->when.selector : &fault->selector;
}

static bool has_group(const struct node_set *nodes, const struct spec_group *group)
{
    for (sq_node i = group->first; i < group->first + group->count; i++) {
        if (node_set_has(nodes, i)) {
            return true;
        }
    }
    return false;
}

/* True from the send of a request until its response is read. */
static bool is_in_use(struct step step)
{
    return step.is_callee ? step.point != STEP_AFTER_SEND
                          : step.point == STEP_AFTER_SEND || step.point == STEP_BEFORE_RECEIVE;
}

static bool has_point(const struct spec_event *when, struct step step)
{
    const uint32_t points = when->what & ~STEP_OUTLASTS_EXPIRY;
    if (points != when->what && (step.is_callee || step.kind->sets_expiry)) {
        return false; /* it is less likely to hold a lock than in its other calls */
    }
    return points == STEP_IN_USE ? is_in_use(step) : points == 0 || (points >> step.point & 1) != 0;
}

static bool matches(const struct run_spec *spec, const struct spec_fault *fault, struct step step)
{
    const struct spec_event *when = &fault->when;
    const struct traffic_hop *hop = step.kind->hop;
    const uint32_t peer = step.is_callee ? hop->caller : hop->callee;
    const bool is_client = hop->is_load || spec_is_client_group(&spec->groups[peer]);
    if (!has_group(&sources_of(fault)->nodes, &spec->groups[steps_group(step)]) ||
        (is_client && fault->action == SPEC_ACTION_RESET && !fault->targets_clients)) {
        return false;
    }
    return when->kind != SPEC_EVENT_MESSAGE ||
           (has_point(when, step) &&
            (when->peers == NULL ||
             (!hop->is_load && has_group(when->peers, &spec->groups[peer]))) &&
            text_glob(when->name, step.kind->name));
}

/* A request that fails on its way to an application causes none of that application's calls, and a
 * proxy may then avoid it for long. So only the last hops count in the second half of the time. */
static uint64_t weight_in_use(const struct fault_process *process, struct step step)
{
    const struct world *world = process->set->world;
    const struct spec_fault *fault = process->fault;
    const int64_t until_ns = min_i64(fault->until_ns, world->spec->limit_ns);
    const bool is_late = 2 * world_now(world) >= fault->from_ns + until_ns;
    if (is_late && process->set->steps->calls_others[step.kind->hop->callee]) {
        return 0;
    }
    /* The callee's other steps lose only the response, as those of the caller do. */
    const bool loses_request = step.point == STEP_BEFORE_RECEIVE && !step.kind->hop->is_load;
    return step.is_callee && !loses_request ? 1 : APPLICATION_WEIGHT;
}

/* A window spares servers, whose callers must also meet the loss of an idle connection. */
static uint64_t weight_of(const struct fault_process *process, struct step step)
{
    if (!matches(process->set->world->spec, process->fault, step)) {
        return 0;
    }
    if (spec_trigger_has(process->fault, STEP_IN_USE) && process->fault->when.mean_wait_ns > 0) {
        return weight_in_use(process, step);
    }
    return process->set->steps->calls_others[steps_group(step)]
               ? APPLICATION_WEIGHT
               : process->fault->aim_window_ns == 0;
}

static uint64_t total_weight(const struct fault_process *process)
{
    struct steps *steps = process->set->steps;
    uint64_t total = 0;
    for (uint32_t i = 0; steps != NULL && i < steps->kind_count * STEPS_PER_KIND; i++) {
        const struct step step = steps_at(steps, i);
        total += steps_occurrences(step) > 0 ? weight_of(process, step) : 0;
    }
    return total;
}

/* Without the limits, the first steps of a rare request would take all faults from its last. */
static bool is_drawn(struct fault_process *process, struct step step, int64_t wait_ns,
                     bool was_taken)
{
    const uint64_t weight = weight_of(process, step);
    const uint64_t total = max_u64(total_weight(process), weight);
    ASSERT(total > 0);
    const uint64_t gap_ns =
        (uint64_t)world_now(process->set->world) / max_u64(steps_occurrences(step), 1);
    const uint64_t share = RNG_ALWAYS * weight / total;
    const unsigned __int128 chance = (unsigned __int128)share * gap_ns / (uint64_t)wait_ns;
    const uint64_t limit = min_u64(CHANCE_MAX, share * (was_taken ? 2 : STEPS_PER_KIND));
    return rng_chance(&process->who, chance < limit ? (uint64_t)chance : limit);
}

/* An outage test prolongs its run instead of limiting the fault (deadline.h). */
static int64_t expiry_ns_of(const struct fault_process *process, sq_node node)
{
    const struct world *world = process->set->world;
    const int64_t until_ns = min_i64(process->fault->until_ns, world->spec->limit_ns);
    return steps_expiry_ns(&process->set->steps->expiries[node],
                           world->spec->outage != NULL ? INT64_MAX : until_ns - world_now(world));
}

int64_t aim_added_ns(const struct fault_process *process)
{
    return spec_trigger_has(process->fault, STEP_OUTLASTS_EXPIRY) && process->source != SQ_NODE_NONE
               ? expiry_ns_of(process, process->source)
               : 0;
}

/* True if the visit counts as an event of the fault. */
static bool takes(struct fault_process *process, const struct step_visit *visit)
{
    const struct spec_fault *fault = process->fault;
    struct aim *aim = &process->aim;
    if (weight_of(process, visit->step) == 0 ||
        (fault->when.peers != NULL && !node_set_has(fault->when.peers, visit->peer)) ||
        (spec_trigger_has(fault, STEP_OUTLASTS_EXPIRY) &&
         expiry_ns_of(process, visit->node) == 0)) {
        return false;
    }
    if (aim->was_taken == NULL) {
        aim->was_taken =
            arena_alloc_array(&process->set->world->arena, (size_t)STEPS_MAX, sizeof(bool));
    }
    bool *was_taken = &aim->was_taken[steps_number(process->set->steps, visit->step)];
    const int64_t wait_ns =
        aim->is_in_window ? fault->aim_window_ns / WAITS_PER_WINDOW : fault->when.mean_wait_ns;
    const bool is_taken = fault->when.is_distinct
                              ? !*was_taken
                              : wait_ns == 0 || is_drawn(process, visit->step, wait_ns, *was_taken);
    *was_taken |= is_taken;
    return is_taken;
}

void aim_open_window(struct fault_process *process)
{
    process->aim.is_in_window = total_weight(process) > 0;
}

static bool listens(const struct fault_process *process, sq_node node)
{
    const struct spec_fault *fault = process->fault;
    const bool is_armed =
        fault->when.kind == SPEC_EVENT_MESSAGE
            ? process->source == SQ_NODE_NONE && world_now(process->set->world) < fault->until_ns
            : process->aim.is_in_window;
    return is_armed && !process->set->is_healed && node_set_has(&sources_of(fault)->nodes, node) &&
           (process->only == SQ_NODE_NONE || process->only == node);
}

/* The other nodes must make progress, so that one of them can take the expired lock. */
static bool is_awaiting_expiry(const struct fault_set *set)
{
    bool is_found = false;
    for (uint32_t i = 0; i < set->count && !is_found; i++) {
        const struct fault_process *process = &set->processes[i];
        is_found = process->is_active && spec_trigger_has(process->fault, STEP_OUTLASTS_EXPIRY);
    }
    return is_found;
}

bool aim_listens_to(const struct fault_set *set, sq_node node)
{
    bool is_found = false;
    for (uint32_t i = 0; i < set->count && !is_found; i++) {
        is_found = listens(&set->processes[i], node);
    }
    return is_found;
}

bool aim_is_due(const struct fault_set *set, sq_node node)
{
    bool is_found = false;
    for (uint32_t i = 0; i < set->count && !is_found; i++) {
        const struct fault_process *process = &set->processes[i];
        is_found = process->aim.has_visit && process->aim.visit.node == node && process->event != 0;
    }
    return is_found;
}

/* True if the fault is now due at this instant. */
static bool triggers(struct fault_process *process, const struct step_visit *visit)
{
    struct world *world = process->set->world;
    const struct node *node = &world->nodes[visit->node];
    if (!process->aim.is_in_window) {
        return fault_is_waiting(process, node) && takes(process, visit) &&
               fault_count_event(process, node) && process->fault->when.after_ns == 0;
    }
    if (!fault_is_selected(process, &process->fault->selector, visit->node) ||
        !takes(process, visit)) {
        return false;
    }
    process->aim.is_in_window = false;
    sched_cancel(&world->sched, process->event);
    fault_strike_at(process, world_now(world));
    return true;
}

void aim_on_visit(struct fault_set *set, const struct step_visit *visit)
{
    if (is_awaiting_expiry(set)) {
        return;
    }
    for (uint32_t i = 0; i < set->count; i++) {
        struct fault_process *process = &set->processes[i];
        if (listens(process, visit->node) && triggers(process, visit)) {
            process->aim.has_visit = true;
            process->aim.visit = *visit;
        }
    }
}

const char *aim_count_injection(struct fault_process *process)
{
    struct fault_set *set = process->set;
    struct world *world = set->world;
    const struct step_visit *visit = process->aim.has_visit ? &process->aim.visit : NULL;
    if (set->steps != NULL && spec_is_sudden_stop(process->fault)) {
        bool is_busy = visit != NULL;
        for (sq_node i = 0; i < world->node_count && !is_busy; i++) {
            is_busy = node_set_has(&process->struck, i) && traffic_is_busy(world, i);
        }
        set->stops++;
        set->busy_stops += is_busy;
    }
    if (visit == NULL) {
        return process->io_sites.place;
    }
    visit->step.kind->hits[steps_number(set->steps, visit->step) % STEPS_PER_KIND]++;
    const char *step = steps_describe(world, visit->step, world->nodes[visit->node].env.name);
    const struct traffic_cut cut = process->fault->action == SPEC_ACTION_RESET
                                       ? network_reset_at_step(process)
                                       : (struct traffic_cut){0};
    return cut.kept == 0 ? step
                         : arena_printf(&world->arena, "%s, which is cut after %u of %u bytes",
                                        step, cut.kept, cut.unread);
}

static bool is_target(const struct run_spec *spec, const struct spec_group *group)
{
    bool is_found = false;
    for (uint32_t i = 0; i < spec->fault_count && !is_found; i++) {
        const struct spec_fault *fault = &spec->faults[i];
        is_found = (spec_is_sudden_stop(fault) || spec_awaits_steps(fault)) &&
                   has_group(&sources_of(fault)->nodes, group);
    }
    return is_found;
}

void aim_export(const struct fault_set *set,
                void (*add)(void *context, const char *metric, uint64_t value), void *context)
{
    struct world *world = set->world;
    for (uint32_t i = 0; set->steps != NULL && i < set->steps->kind_count * STEPS_PER_KIND; i++) {
        const struct step step = steps_at(set->steps, i);
        const uint32_t hits = step.kind->hits[i % STEPS_PER_KIND];
        const struct spec_group *group =
            hits + steps_occurrences(step) > 0 ? &world->spec->groups[steps_group(step)] : NULL;
        if (group != NULL && is_target(world->spec, group)) {
            add(context,
                arena_printf(&world->arena, STEP_METRIC_PREFIX "%s",
                             steps_describe(world, step, group->name)),
                hits);
        }
    }
    int64_t expiry_ns = 0;
    for (sq_node i = 0; set->steps != NULL && i < world->node_count; i++) {
        expiry_ns = max_i64(expiry_ns, steps_expiry_ns(&set->steps->expiries[i], INT64_MAX));
    }
    if (expiry_ns > 0) {
        add(context, STEP_METRIC_EXPIRY, (uint64_t)(expiry_ns / NS_PER_MS));
    }
    if (set->stops > 0) {
        add(context, STEP_METRIC_STOPS, set->stops);
        add(context, STEP_METRIC_BUSY, set->busy_stops);
    }
}
