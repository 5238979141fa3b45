/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A run is suspect if its requests or calls may not have recovered from a temporary trouble
 * (recovery_unchecked.c), unless its scenario allows that. If the faults have left enough time, it
 * is also suspect for a lagging replica, and under the fault mix for extra work. Those are first
 * compared with the time before the faults, and then with one run without faults that all seeds
 * share.
 *
 * 1. The suspect run is repeated for at least twice as long, with steady loads and no further
 *    fault. It is extended to the least time for a recovery, and further while its backlog drains.
 *    If it recovers, the recovery was only slow.
 * 2. It is repeated at that length without the temporary trouble. If that run suffers too, a
 *    lasting fault can explain the harm, and the verdict stays. Without such a fault, the load is
 *    untested.
 * 3. Otherwise the run fails. The other arms of a recovery test, with a tenth of the load as the
 *    mitigation, tell whether the failure is metastable.
 *
 * Example: after a partition, a replica reconnects every 2 s until the end of the run. It still
 * does so in the longer run, but not after 40 s of less load. The seed fails as `metastable`. */
#include "sim/worker/run/diagnosis.h"

#include "analysis/metastability/arm_plan.h"
#include "analysis/metastability/arm_spec.h"
#include "analysis/metastability/loop_rule.h"
#include "analysis/metastability/metastability.h"
#include "analysis/metastability/trigger.h"
#include "analysis/metastability/work_summary.h"
#include "analysis/outcome/asked.h"
#include "analysis/recovery/recovery_review.h"
#include "analysis/recovery/recovery_rule.h"
#include "analysis/run/fact.h"
#include "analysis/run/run_verdict.h"
#include "sim/base/order.h"
#include "sim/host/program/work.h"
#include "sim/spec/fault_background.h"
#include "sim/spec/judging.h"
#include "sim/spec/load_shape.h"
#include "sim/spec/part.h"
#include "sim/spec/threshold.h"
#include "sim/spec/verdict.h"
#include "sim/worker/run/control/replica_reference.h"
#include "sim/worker/run/observations.h"

#include <stdlib.h>

/* The runs without the trigger keep the scenario's lasting faults, unless it has no others. */
struct run_spec *diagnosis_derive(const struct run_spec *spec, struct arena *arena)
{
    ASSERT(part_has_diagnosis(spec));
    struct run_spec *test = arena_memdup(arena, spec, sizeof(*spec));
    test->faults = arena_memdup(arena, spec->faults, spec->fault_count * sizeof(*spec->faults));
    test->loads = arena_memdup(arena, spec->loads, spec->load_count * sizeof(*spec->loads));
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

/* ------------------------------------------------------------------------------------ suspicion */

static bool is_recovery_check(const struct run_spec *spec, const char *name)
{
    const struct spec_check *check = asked_check(spec, name);
    return check != NULL && check->word == SPEC_EVENTUALLY;
}

/* Another bug explains a missing recovery. A failed check of recovery gets its cause, unless the
 * scenario's own faults are meant to fail it. */
static bool is_explained(const struct run_spec *spec, const struct run_result *result)
{
    bool is_any = result->is_cut || result->verdict == VERDICT_ERROR;
    for (uint32_t i = 0; i < result->violations.count; i++) {
        const struct result_violation *violation = vec_at(&result->violations, i);
        is_any |= violation->is_known || !is_recovery_check(spec, violation->check) ||
                  (spec->mix == NULL && spec->expect == SPEC_EXPECT_VIOLATED);
    }
    return is_any;
}

static bool limits_recovery_time(const struct run_spec *spec)
{
    bool has_any = false;
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        has_any |= spec->thresholds[i].limit.metric == THRESHOLD_RECOVERY;
    }
    return has_any;
}

/* True if the scenario allows all harm that the run has shown. */
static bool is_allowed(const struct run_result *result)
{
    return result->has_allowed_harm && result->suspect_until_ns == 0;
}

/* Leaves the usual work in the result, for the longer run. */
static bool has_extra_work(const struct control_subject *subject, const struct fault_span *faults,
                           struct run_result *result)
{
    const struct world *world = subject->runner->world;
    work_summary_add(work_series_of(world), (struct fault_gap){faults->end_ns, world->limit_ns},
                     ARM_TRIGGER, &result->work);
    work_summary_add(work_series_of(world),
                     (struct fault_gap){faults->start_ns / 3, faults->start_ns}, ARM_CONTROL,
                     &result->work);
    if (!loop_rule_suspects(&result->work, ARM_TRIGGER)) {
        return false;
    }
    result_remove_arm(result, ARM_CONTROL);
    replica_reference_add_work(subject->runner, &subject->cell->spec, &result->work);
    return loop_rule_suspects(&result->work, ARM_TRIGGER);
}

void diagnosis_suspect(const struct control_subject *subject, struct run_result *result)
{
    const struct run_spec *spec = &subject->cell->spec;
    const struct world *world = subject->runner->world;
    /* A run without a recovery time must not pass before a longer one has found that time. */
    const bool is_low = result->recovery_ns == RESULT_RECOVERY_NEVER &&
                        (spec->mix != NULL ||
                         (result->violations.count == 0 && fault_span_is_followed(spec, result)));
    const bool is_harmed =
        result->suspect_until_ns > 0 || (spec->mix != NULL && result->violations.count > 0);
    const bool needs_time = is_low && limits_recovery_time(spec);
    result->is_suspect = false;
    if ((!is_harmed && !is_low && world->work == NULL) || (is_allowed(result) && !needs_time) ||
        !part_has_diagnosis(spec) || is_explained(spec, result)) {
        return;
    }
    const struct fault_span faults = fault_span_of(&(struct fault_span_options){.spec = spec},
                                                   &result->faults, result->fault_total);
    if (faults.count > 0 && fault_span_is_over(&faults) &&
        world->limit_ns - faults.end_ns >= VERDICT_LONG_GRACE_NS) {
        result->is_suspect =
            (world->work != NULL && has_extra_work(subject, &faults, result)) || is_low;
    }
    result->is_suspect |= is_harmed && fault_span_is_followed(spec, result);
    if (!result->is_suspect) {
        vec_clear(&result->work);
    }
}

/* ----------------------------------------------------------------------------------------- arms */

struct diagnosis {
    const struct seed_request *request;
    struct run_spec *test;
    arms_run_fn *run;
    void *context;
    struct arena arena;
    struct arms arms;
    struct run_result doubled;
    bool knows_usual_work;
};

static bool is_cut(const struct diagnosis *diagnosis)
{
    return diagnosis->doubled.is_cut || diagnosis->doubled.verdict == VERDICT_ERROR;
}

/* The rule does not count a late success as a failure, so most requests must also be in time. A
 * busy system that has recovered may end in a burst, as long as it keeps pace with its load. */
static bool is_served(const struct diagnosis *diagnosis)
{
    const struct run_result *doubled = &diagnosis->doubled;
    const struct run_spec *test = diagnosis->test;
    return !is_cut(diagnosis) && doubled->lag.state == RECOVERY_IN_TIME &&
           (2 * metastability_final_millionths(test, doubled) >= part_kept_millionths(test) ||
            (metastability_is_draining(test, doubled) &&
             metastability_recovery_ns(test, doubled) >= 0));
}

static void run_doubled(struct diagnosis *diagnosis, int64_t until_ns)
{
    struct run_spec *longer = arena_alloc(&diagnosis->arena, sizeof(*longer));
    diagnosis->test->metastability.doubled_ns = (until_ns + NS_PER_S - 1) / NS_PER_S * NS_PER_S;
    metastability_derive(diagnosis->test, ARM_DOUBLED, &diagnosis->arena, longer);
    diagnosis->run(diagnosis->context, ARM_DOUBLED, longer, &diagnosis->doubled);
}

/* Runs the control arm for as long as the doubled arm. A system that always loses some requests
 * need not lose fewer after the trouble. False: that arm shows no recovery, because it is
 * overloaded or blocked too. */
static bool has_healthy_control(struct diagnosis *diagnosis)
{
    struct spec_metastability *asked = &diagnosis->test->metastability;
    struct arms *arms = &diagnosis->arms;
    asked->ratio_millionths = diagnosis->request->cell->spec.metastability.ratio_millionths;
    asked->control_ns = asked->doubled_ns;
    arms_begin(arms, diagnosis->test, diagnosis->request->seed, diagnosis->run, diagnosis->context);
    const int64_t usual = metastability_final_millionths(diagnosis->test, arms->control);
    asked->ratio_millionths = asked->ratio_millionths * usual / UNITS_RATIO_ONE;
    return arms->control->is_cut || 2 * usual >= UNITS_RATIO_ONE ||
           metastability_is_draining(diagnosis->test, arms->control);
}

/* The system also fails without the temporary trouble. It must not pass for that reason. */
static void doubt_unless_changed(const struct diagnosis *diagnosis, struct run_result *result)
{
    if (!recovery_has_lasting_fault(&diagnosis->request->cell->spec)) {
        observations_doubt_recovery(diagnosis->test, result);
    }
}

static void await_recovery(struct diagnosis *diagnosis)
{
    int64_t until_ns = 0;
    while (!is_served(diagnosis) && !is_cut(diagnosis) &&
           (until_ns = arm_plan_patience_ns(diagnosis->test, &diagnosis->doubled)) > 0) {
        run_doubled(diagnosis, until_ns);
    }
}

static bool has_loop_signs(const struct diagnosis *diagnosis, struct run_result *result)
{
    metastability_add_work(ARM_DOUBLED, &diagnosis->doubled, result);
    return loop_rule_stuck_replica(&result->work, ARM_DOUBLED) != NULL ||
           (diagnosis->knows_usual_work && loop_rule_has_large_work(&result->work));
}

static void take(struct vec *from, struct vec *to)
{
    vec_clear(to);
    vec_append_all(to, from->items, from->count);
}

/* A run that has failed a check of recovery keeps that as its only failure. A passing run may not
 * have kept its time series. */
static void adopt(struct run_result *proof, struct result_violation violation,
                  struct run_result *result)
{
    if (result->violations.count == 0) {
        vec_append(&result->violations, &violation);
        result_check_row(result, violation.check)->comparisons = 1;
        result_mark_violated(result);
    }
    if (violation.is_known) {
        return;
    }
    run_verdict_worsen(result, VERDICT_FAIL, violation.check);
    result->metastability = proof->metastability;
    result->is_metastable = proof->is_metastable;
    result->lag = proof->lag;
    take(&proof->arms, &result->arms);
    take(&proof->arm_windows, &result->arm_windows);
    take(&proof->work, &result->work);
    take(&proof->windows, &result->windows);
    take(&proof->gauges, &result->gauges);
    take(&proof->gauge_windows, &result->gauge_windows);
    for (uint32_t i = 0; i < proof->metrics.count; i++) {
        const struct result_metric *metric = vec_at(&proof->metrics, i);
        if (text_glob("metastability.*", metric->name)) {
            result_add_metric(result, metric->name, metric->value);
        }
    }
}

static void take_recovery(const struct diagnosis *diagnosis, const struct run_result *doubled,
                          int64_t recovery_ns, struct run_result *result)
{
    observations_clear_outages(diagnosis->test, doubled, result);
    if (result->recovery_ns < 0 && recovery_ns >= 0) {
        result->recovery_ns = recovery_ns;
        const bool has_outlasted_run = trigger_of(diagnosis->test, result).end_ns + recovery_ns >
                                       load_shape_steady_until_ns(diagnosis->test);
        fact_set(result, FACT_SLOW_RECOVERY, "",
                 has_outlasted_run && recovery_ns >= VERDICT_LONG_GRACE_NS ? 1 : 0);
    }
}

/* The mix draws only faults that the system must tolerate. */
static bool has_lasting_change(const struct run_spec *spec, const struct run_result *result)
{
    bool has_any = false;
    for (uint32_t i = 0; i < result->faults.count; i++) {
        const struct spec_fault *fault = fault_span_source(spec, vec_at(&result->faults, i));
        has_any |= fault != NULL && fault->mixed == NULL &&
                   fault_traits[fault->action].leaves == FAULT_LEAVES_CHANGE;
    }
    return has_any;
}

/* Extra work or a lagging replica fails a run only as a proven loop, or as a replica that stays
 * behind. A lasting change may explain any failure that the mitigation does not end. */
static bool is_failure(const struct diagnosis *diagnosis, const struct run_result *proof,
                       const struct run_result *result)
{
    const struct run_spec *spec = &diagnosis->request->cell->spec;
    if (proof->violations.count == 0 || proof->metastability == METASTABILITY_UNSTABLE) {
        return false;
    }
    if (is_served(diagnosis)) {
        return proof->lag.hidden > RESULT_HIDDEN_HARMLESS;
    }
    return proof->is_metastable ||
           (fault_span_is_followed(spec, result) && !has_lasting_change(spec, result));
}

/* The trigger arm is repeated for its time series alone. */
static void prove(struct diagnosis *diagnosis, struct run_result *result)
{
    const struct run_spec *test = diagnosis->test;
    const struct run_result *control = diagnosis->arms.control;
    struct run_spec *trigger =
        arena_memdup(&diagnosis->arena, &diagnosis->request->cell->spec, sizeof(*trigger));
    struct run_result proof;
    trigger->metastability.is_implied = true;
    result_init(&proof);
    diagnosis->run(diagnosis->context, ARM_TRIGGER, trigger, &proof);
    vec_clear(&proof.violations);
    proof.digest = result->digest;
    proof.is_suspect = true;
    diagnosis->arms.doubled = &diagnosis->doubled;
    arms_complete(&diagnosis->arms, test, &proof, diagnosis->run, diagnosis->context);
    if (is_failure(diagnosis, &proof, result)) {
        struct result_violation violation = *result_first_violation(&proof);
        violation.time_ns = trigger->limit_ns;
        violation.is_known = judge_knows(diagnosis->request->runner->judge, &violation);
        observations_clear_outages(test, NULL, result);
        adopt(&proof, violation, result);
        arms_explain(test, control, result);
    } else if (!is_served(diagnosis) && proof.metastability == METASTABILITY_STABLE) {
        /* Only the longest run has recovered. It was the last one. */
        take_recovery(diagnosis, &diagnosis->arms.result, metastability_outcome(&proof)->after_ns,
                      result);
    } else if (!is_served(diagnosis) && proof.metastability == METASTABILITY_UNSTABLE) {
        doubt_unless_changed(diagnosis, result);
    } else if (!is_served(diagnosis)) {
        observations_doubt_recovery(test, result);
    }
    result_release(&proof);
}

static void diagnose(struct diagnosis *diagnosis, struct run_result *result)
{
    const struct run_spec *test = diagnosis->test;
    /* A harm that outlasts the run or fails a check will probably need the probe arm. A doubled arm
     * that is shorter than that one would have to be repeated. */
    const bool needs_probe =
        result->suspect_until_ns > test->limit_ns || result->violations.count > 0;
    run_doubled(diagnosis, max_i64(result->suspect_until_ns + VERDICT_STABLE_NS,
                                   needs_probe ? arm_spec_limit_ns(test, ARM_PROBE) : 0));
    await_recovery(diagnosis);
    if (is_served(diagnosis)) {
        take_recovery(diagnosis, &diagnosis->doubled,
                      metastability_recovery_ns(test, &diagnosis->doubled), result);
    }
    if (is_allowed(result)) {
        return; /* only its recovery time was in question */
    }
    const bool needs_control = !is_served(diagnosis) && !is_cut(diagnosis);
    if (needs_control && !has_healthy_control(diagnosis)) {
        doubt_unless_changed(diagnosis, result);
        return;
    }
    /* The arms cannot tell a harm that the scenario allows from the others. */
    if (is_cut(diagnosis) || (result->has_allowed_harm && !is_served(diagnosis))) {
        observations_doubt_recovery(test, result);
        return;
    }
    if (needs_control || (has_loop_signs(diagnosis, result) && has_healthy_control(diagnosis))) {
        prove(diagnosis, result);
    }
}

void diagnosis_run(const struct seed_request *request, struct run_result *result, arms_run_fn *run,
                   void *context)
{
    if (!result->is_suspect) {
        return;
    }
    struct runner *runner = request->runner;
    struct diagnosis *diagnosis = malloc(sizeof(*diagnosis));
    ASSERT(diagnosis != NULL);
    *diagnosis = (struct diagnosis){.request = request,
                                    .run = run,
                                    .context = context,
                                    .knows_usual_work =
                                        request->cell->spec.mix != NULL && result->work.count > 0};
    arena_init(&diagnosis->arena);
    arms_init(&diagnosis->arms);
    result_init(&diagnosis->doubled);
    diagnosis->test = diagnosis_derive(&request->cell->spec, &diagnosis->arena);
    const enum cpu_purpose purpose = runner_count(runner, CPU_CONTROLS);
    judge_keep_windows(runner->judge, JUDGE_WINDOWS_ALL);
    diagnose(diagnosis, result);
    vec_clear(&result->work);
    world_stop(runner->world); /* it refers to the last arm's spec */
    runner_charge(runner, purpose);
    result_release(&diagnosis->doubled);
    arms_release(&diagnosis->arms);
    arena_release(&diagnosis->arena);
    free(diagnosis);
}
