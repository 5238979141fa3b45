/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/recovery/terms.h"

#include "sim/spec/judging.h"
#include "sim/spec/outage.h"
#include "sim/spec/part.h"
#include "sim/spec/verdict.h"

struct recovery_terms recovery_terms_of_time(const struct run_spec *spec, const struct flows *flows,
                                             const struct fault_span *faults)
{
    return (struct recovery_terms){.spec = spec,
                                   .flows = flows,
                                   .start_ns = faults->start_ns,
                                   .end_ns = faults->end_ns,
                                   .due_ns = faults->end_ns,
                                   .ratio_millionths = VERDICT_GOODPUT_MILLIONTHS,
                                   .goodput_millionths = VERDICT_GOODPUT_MILLIONTHS,
                                   .has_no_deadline = true,
                                   .is_measurement = true,
                                   .checks_relapse =
                                       spec->outage == nullptr && !spec->fleet.is_asked};
}

struct recovery_terms recovery_terms_of_check(const struct run_spec *spec,
                                              const struct flows *flows,
                                              const struct fault_span *faults,
                                              const struct spec_check *check)
{
    return (struct recovery_terms){.spec = spec,
                                   .flows = flows,
                                   .start_ns = faults->start_ns,
                                   .end_ns = faults->end_ns,
                                   .due_ns = faults->end_ns + check->within_ns,
                                   .relapse_ns = check->hold_ns > 0 ? check->hold_ns
                                                                    : spec->availability.window_ns,
                                   .ratio_millionths = check->ratio_millionths,
                                   .goodput_millionths = check->ratio_millionths,
                                   .is_check = true,
                                   .limits_average = true,
                                   .has_predicate = true};
}

struct recovery_terms recovery_terms_of_arm(const struct run_spec *spec, const struct flows *flows,
                                            const struct fault_span *trigger)
{
    const struct spec_metastability *test = &spec->metastability;
    const int64_t since_ns = max_i64(trigger->end_ns, spec->relief.until_ns);
    const int64_t ratio = test->is_implied ? part_kept_millionths(spec) : test->ratio_millionths;
    return (struct recovery_terms){.spec = spec,
                                   .flows = flows,
                                   .start_ns = trigger->start_ns,
                                   .end_ns = since_ns,
                                   .due_ns = since_ns,
                                   .relapse_ns = test->hold_ns,
                                   .ratio_millionths = ratio,
                                   .goodput_millionths = min_i64(ratio, test->ratio_millionths),
                                   .has_no_deadline = true,
                                   .is_check = true,
                                   .limits_average = !test->is_implied};
}

/* An episode gets the margin of `availability.up`. */
struct recovery_terms recovery_terms_unasked(const struct run_spec *spec, const struct flows *flows,
                                             int64_t start_ns, int64_t rest_ns)
{
    const bool is_episode = spec->fleet.episodes.checks_return;
    const int64_t up = (int64_t)((spec->availability.success_min * UNITS_RATIO_ONE) >> 32);
    const bool has_margin = is_episode && up < UNITS_RATIO_ONE - VERDICT_MARGIN_MILLIONTHS;
    return (struct recovery_terms){.spec = spec,
                                   .flows = flows,
                                   .start_ns = start_ns,
                                   .end_ns = rest_ns,
                                   .due_ns = rest_ns + recovery_grace_ns(spec),
                                   .relapse_ns = recovery_grace_ns(spec),
                                   .ratio_millionths = has_margin ? up : UNITS_RATIO_ONE,
                                   .may_be_late = true,
                                   .is_check = is_episode};
}

struct recovery_terms recovery_terms_of_outage(struct recovery_terms terms)
{
    terms.ratio_millionths = UNITS_RATIO_ONE;
    terms.is_check = true;
    return terms;
}

int64_t recovery_grace_ns(const struct run_spec *spec)
{
    bool has_drawn_time = false;
    for (uint32_t i = 0; i < spec->fault_count && !spec->fleet.episodes.checks_return; i++) {
        has_drawn_time |= !spec->faults[i].has_at;
    }
    return has_drawn_time ? VERDICT_LONG_GRACE_NS : VERDICT_GRACE_NS;
}

int64_t recovery_proof_ns(const struct run_spec *spec)
{
    bool has_written_limit = spec->fleet.episodes.checks_return || part_checks_recovery(spec);
    if (spec->outage != nullptr) {
        has_written_limit = !spec->outage->is_automatic;
    } else if (spec->metastability.is_asked) {
        has_written_limit = spec->metastability.is_within_required;
    }
    return has_written_limit ? VERDICT_WITHIN_NS : VERDICT_PROOF_NS;
}

int64_t recovery_shortest_watch_ns(const struct run_spec *spec)
{
    return spec->metastability.within_ns + (2 * spec->metastability.hold_ns);
}

/* A new leader may be in a distant region. */
int64_t recovery_slack_ns(const struct run_spec *spec)
{
    return spec->region_count > 1 ? VERDICT_SLOW_NS : VERDICT_SLOWER_NS;
}

bool recovery_judges_load(const struct run_spec *spec, uint32_t load)
{
    return !spec_is_detector(spec, load) && !spec->loads[load].is_trigger;
}

/* With `allows_removal`, stopped nodes and slight delays do not count. */
static bool is_changed(const struct run_spec *spec, bool allows_removal)
{
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        const struct spec_fault *fault = &spec->faults[i];
        const bool is_allowed = spec_removes_node(fault->action) ||
                                (fault->action == SPEC_ACTION_DELAY &&
                                 dist_mean(&fault->delay) <= VERDICT_SLOW_NS / VERDICT_MILD_ONE_IN);
        const bool continues =
            spec->metastability.is_asked && !fault->is_trigger && !fault->has_no_end;
        if (!spec_fault_is_permanent(fault, spec->warmup_ns) &&
            (continues || (fault->has_no_end && !(allows_removal && is_allowed)))) {
            return true;
        }
    }
    return false;
}

bool recovery_has_lasting_fault(const struct run_spec *spec)
{
    return is_changed(spec, false);
}

bool recovery_excuses_nodes(const struct run_spec *spec)
{
    return is_changed(spec, true);
}

bool recovery_has_varying_load(const struct run_spec *spec)
{
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const struct spec_load *load = &spec->loads[i];
        if (!load->is_trigger && !spec_load_is_surge(spec, i) &&
            (load->stage_count + load->access_count > 0 || load->start_ns > spec->warmup_ns)) {
            return true;
        }
    }
    return false;
}
