/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Arms are derived, not special: an arm is a run_spec like any other, so it has a digest, can be
 * replayed and costs the engine nothing to know about. A fault of the trigger is left out of the
 * list; a load of the trigger stays in its place with no duration, because its index is part of
 * names on the wire and of the values that other loads write. Named streams do the rest: nothing
 * else moves. */
#include "analysis/metastability/arm_spec.h"

#include "analysis/measure/metrics.h"
#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/spec/fault_background.h"
#include "sim/spec/load_shape.h"
#include "sim/spec/outage.h"
#include "sim/spec/part.h"

/* The runs without the trigger keep the scenario's lasting faults, unless it has no others. */
struct run_spec *arm_spec_imply(const struct run_spec *spec, struct arena *arena)
{
    ASSERT(part_has_diagnosis(spec));
    struct run_spec *test = arena_memdup(arena, spec, sizeof(*spec));
    test->faults = arena_memdup(arena, spec->faults, spec->fault_count * sizeof(*spec->faults));
    test->loads = arena_memdup(arena, spec->loads, spec->load_count * sizeof(*spec->loads));
    if (spec->outage != NULL) { /* only the decision changes the length of an arm */
        struct spec_outage *outage = arena_memdup(arena, spec->outage, sizeof(*outage));
        outage->may_end_early = outage->is_automatic = false;
        test->outage = outage;
    }
    test->metastability.is_asked = true;
    test->metastability.is_implied = true;
    spec_mark_rises(test, false);
    spec_mark_triggers(test);
    for (uint32_t i = 0; i < test->fault_count && spec_has_temporary_trouble(spec); i++) {
        struct spec_fault *fault = &test->faults[i];
        fault->is_trigger &= fault->mixed != NULL || spec_fault_is_temporary(spec, fault);
    }
    return test;
}

void arm_spec_leave_out(const struct run_spec *spec, struct arena *arena, struct run_spec *derived)
{
    const bool is_marked = spec->metastability.is_asked;
    *derived = *spec;
    derived->check_count = 0;
    derived->counts_writes = false;
    derived->relief = (struct spec_relief){0};
    derived->faults = arena_alloc_array(arena, spec->fault_count + 1, sizeof(*derived->faults));
    derived->fault_count = 0;
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        if (is_marked ? !spec->faults[i].is_trigger
                      : spec_fault_is_permanent(&spec->faults[i], spec->warmup_ns)) {
            derived->faults[derived->fault_count++] = spec->faults[i];
        }
    }
    derived->loads = arena_alloc_array(arena, spec->load_count + 1, sizeof(*derived->loads));
    for (uint32_t i = 0; i < spec->load_count; i++) {
        derived->loads[i] = spec->loads[i];
        if (is_marked ? spec->loads[i].is_trigger : spec_load_is_surge(spec, i)) {
            derived->loads[i].duration_ns = 0;
        }
    }
    load_shape_flatten(spec, arena, derived);
}

static void add_restart(const struct run_spec *spec, struct arena *arena, struct run_spec *derived)
{
    derived->faults = arena_alloc_array(arena, spec->fault_count + 1, sizeof(*derived->faults));
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        derived->faults[i] = spec->faults[i];
    }
    derived->faults[derived->fault_count++] = (struct spec_fault){
        .name = "probe",
        .kind = SPEC_NODE_CHAOS,
        .action = SPEC_ACTION_RESTART,
        .mode = SPEC_MODE_ALL,
        .selector = {.nodes = node_set_all(), .role = SQ_ROLE_NONE},
        .has_at = true,
        .at_ns = spec->limit_ns,
        .duration = {.kind = DIST_CONSTANT, .a = 0},
    };
}

static void add_mitigation(const struct run_spec *spec, struct recovery_request request,
                           struct arena *arena, struct run_spec *derived)
{
    struct spec_metastability *test = &derived->metastability;
    test->shed_to = request.probe != test->probe ? SPEC_OWN_SHED_TO : test->shed_to;
    test->probe = request.probe;
    test->probe_ns = request.until_ns - spec->limit_ns;
    derived->relief = (struct spec_relief){
        .from_ns = spec->limit_ns,
        .until_ns = request.probe == SPEC_PROBE_RESTART ? spec->limit_ns : request.until_ns,
        .is_retries_off = request.probe == SPEC_PROBE_RETRIES_OFF,
        .is_shed = request.probe == SPEC_PROBE_SHED,
        .shed_to = test->shed_to,
    };
    derived->limit_ns = derived->relief.until_ns + recovery_shortest_watch_ns(spec);
    if (request.probe == SPEC_PROBE_RESTART) {
        add_restart(spec, arena, derived);
    }
}

void arm_spec_derive(const struct run_spec *spec, struct recovery_request request,
                     struct arena *arena, struct run_spec *derived)
{
    ASSERT(spec->metastability.is_asked);
    *derived = *spec;
    if (request.arm == ARM_TRIGGER) {
        return;
    }
    if (request.arm == ARM_CONTROL) {
        arm_spec_leave_out(spec, arena, derived);
    }
    derived->check_count = spec->metastability.is_implied ? spec->check_count : 0;
    derived->counts_writes = false;
    derived->limit_ns = request.until_ns;
    if (request.arm == ARM_PROBE) {
        add_mitigation(spec, request, arena, derived);
    }
    load_shape_hold(spec, arena, derived);
    const int64_t times = (derived->limit_ns + spec->limit_ns - 1) / spec->limit_ns;
    derived->event_limit = spec->event_limit * (uint64_t)times;
    derived->cpu_limit_ns = spec->cpu_limit_ns * times;
}

struct recovery_request arm_spec_recall(const struct run_spec *spec, enum run_arm arm,
                                        const struct run_result *result)
{
    const struct result_arm *row = result != nullptr ? result_arm_find(result, arm) : nullptr;
    const struct spec_metastability *test = &spec->metastability;
    if (arm != ARM_PROBE) {
        return (struct recovery_request){arm, row != nullptr ? row->limit_ns : 2 * spec->limit_ns,
                                         SPEC_PROBE_NONE};
    }
    return (struct recovery_request){
        arm, row != nullptr ? row->since_ns : spec->limit_ns + test->probe_ns,
        row != nullptr && row->is_shed ? SPEC_PROBE_SHED : test->probe};
}

/* Each longer arm has its own copy of a load that it holds. A repeated log may end too early.
 * The users of a closed load sleep until the end of a mitigation. */
bool arm_spec_can_continue(const struct run_spec *paused, const struct run_spec *derived)
{
    const bool is_held = paused->limit_ns > paused->metastability.watch_ns;
    bool is_same = paused->metastability.is_asked && derived->faults == paused->faults &&
                   (is_held || derived->loads == paused->loads) &&
                   metrics_are_alike(paused, derived);
    for (uint32_t i = 0; i < paused->load_count && is_same; i++) {
        const int64_t end_ns = spec_load_end(&paused->loads[i]);
        const bool awaits_relief = paused->relief.is_shed && spec_load_is_closed(&paused->loads[i]);
        is_same = !awaits_relief &&
                  spec_load_is_surge(paused, i) == spec_load_is_surge(derived, i) &&
                  (end_ns == spec_load_end(&derived->loads[i]) || end_ns > derived->limit_ns);
    }
    return is_same;
}

bool arm_spec_continue(struct run_spec *paused, const struct run_spec *derived)
{
    struct spec_load *loads = paused->loads;
    const bool can_continue = arm_spec_can_continue(paused, derived);
    if (can_continue) {
        *paused = *derived;
        paused->loads = loads;
    }
    return can_continue;
}
