/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/metastability/trigger.h"

#include "analysis/recovery/call_notes.h"
#include "analysis/recovery/recovery_review.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/spec/load_shape.h"
#include "sim/spec/part.h"

void trigger_leave_out(const struct run_spec *spec, struct arena *arena, struct run_spec *derived)
{
    const bool is_marked = spec->metastability.is_asked;
    *derived = *spec;
    derived->check_count = 0;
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

struct fault_span trigger_of(const struct run_spec *spec, const struct run_result *run)
{
    const struct fault_span_options options = {.spec = spec, .selection = FAULT_SPAN_TRIGGERS};
    return fault_span_of(&options, &run->faults, run->fault_total);
}

/* A load that is still overloaded needs no reference, and explains all other failures. One that is
 * overloaded again after a long recovery does, because that may be a burst of its own. */
struct unrecovered trigger_review(const struct metrics *metrics, const struct flows *flows,
                                  struct run_result *run)
{
    const struct run_spec *spec = metrics->spec;
    const struct spec_metastability *asked = &spec->metastability;
    const struct fault_span trigger = trigger_of(spec, run);
    const int64_t since_ns = max_i64(trigger.end_ns, spec->relief.until_ns);
    const int64_t last_ns = max_i64(metrics->end_ns - (2 * asked->hold_ns), since_ns);
    if (trigger.count == 0 || !fault_span_is_over(&trigger)) {
        return (struct unrecovered){0};
    }
    struct recovery_terms terms = {
        .spec = spec,
        .flows = flows,
        .start_ns = trigger.start_ns,
        .end_ns = since_ns,
        .due_ns = since_ns,
        .relapse_ns = asked->hold_ns,
        .ratio_millionths =
            asked->is_implied ? part_kept_millionths(spec) : asked->ratio_millionths,
        .is_measurement =
            !metrics_are_served(metrics, last_ns, metrics->end_ns, UNITS_RATIO_ONE / 2),
        .is_check = true,
        .has_no_deadline = true};
    struct recovery_finding finding = recovery_of_run(&terms, 0);
    if (terms.is_measurement && finding.answer.from_ns > since_ns + asked->within_ns) {
        terms.is_measurement = false;
        finding = recovery_of_run(&terms, 0);
    }
    const bool is_draining = terms.is_measurement && finding.answer.state == RECOVERY_NEVER &&
                             recovery_is_draining(&terms);
    run->lag.state = is_draining ? RECOVERY_LATE : finding.answer.state;
    run->lag.until_ns = finding.answer.is_outright ? finding.answer.until_ns : 0;
    run->lag.last_ns = finding.kind == NULL ? finding.answer.until_ns : 0;
    for (uint32_t i = 0; i < spec->load_count && !terms.is_measurement; i++) {
        recovery_add_unseen(&terms, i, run);
    }
    if (finding.answer.state != RECOVERY_IN_TIME) {
        recovery_describe_lag(spec, &finding, &run->lag);
    } else {
        call_notes_add(&terms, run);
    }
    return run->lag.state == RECOVERY_NEVER ? (struct unrecovered){terms, finding}
                                            : (struct unrecovered){0};
}
