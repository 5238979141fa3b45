/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A run is suspect if its requests or calls may not have recovered from a temporary trouble
 * (recovery_unchecked.c), unless its scenario allows that. If the faults have left enough time, it
 * is also suspect for a lagging replica, and under the fault mix for extra work. Those are first
 * compared with the time before the faults, and then with one run without faults that all seeds
 * share.
 *
 * A suspect run gets the arms of a recovery test, with a tenth of the load as the mitigation. If it
 * recovers there, it was only slow. If the run without the temporary trouble suffers too, a lasting
 * fault can explain the harm, and otherwise the load is untested. In all other cases, it fails.
 *
 * Example: after a partition, a replica reconnects every 2 s until the end of the run. It still
 * does so in the longer run, but not after 40 s of less load. The seed fails as `metastable`. */
#include "sim/worker/run/diagnosis.h"

#include "analysis/metastability/arm_spec.h"
#include "analysis/metastability/feedback.h"
#include "analysis/metastability/loop_cause.h"
#include "analysis/metastability/metastability.h"
#include "analysis/metastability/work_summary.h"
#include "analysis/outcome/asked.h"
#include "analysis/recovery/failure_cause.h"
#include "analysis/recovery/loop_rule.h"
#include "analysis/run/fact.h"
#include "analysis/run/run_verdict.h"
#include "sim/host/program/work.h"
#include "sim/spec/judging.h"
#include "sim/spec/load_shape.h"
#include "sim/spec/part.h"
#include "sim/spec/threshold.h"
#include "sim/spec/verdict.h"
#include "sim/worker/computation_export.h"
#include "sim/worker/run/control/replica_reference.h"
#include "sim/worker/run/limit_note.h"
#include "sim/worker/run/observations.h"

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
    result_remove_work(result, ARM_CONTROL);
    replica_reference_add_work(subject->runner, &subject->cell->spec, &result->work);
    return loop_rule_suspects(&result->work, ARM_TRIGGER);
}

void diagnosis_suspect(const struct control_subject *subject, struct run_result *result)
{
    const struct run_spec *spec = &subject->cell->spec;
    const struct world *world = subject->runner->world;
    /* A run without a recovery time must not pass before a longer one has found that time. */
    const bool is_unchecked = spec->outage == NULL;
    const bool is_low = is_unchecked && result->recovery_ns == RESULT_RECOVERY_NEVER &&
                        (spec->mix != NULL ||
                         (result->violations.count == 0 && fault_span_is_followed(spec, result)));
    const bool is_harmed = is_unchecked && (result->suspect_until_ns > 0 ||
                                            (spec->mix != NULL && result->violations.count > 0));
    const bool needs_time = is_low && part_has_threshold(spec, THRESHOLD_RECOVERY);
    /* A load that squall could never deliver has its doubt, and nothing to recover to. */
    const bool is_locked_out = result->ok == 0 && limit_note_has_lost_program(world);
    result->is_suspect = false;
    if (is_locked_out || (!is_harmed && !is_low && world->work == NULL) ||
        (is_allowed(result) && !needs_time) || !part_has_diagnosis(spec) ||
        is_explained(spec, result)) {
        return;
    }
    const struct fault_span faults = fault_span_of(&(struct fault_span_options){.spec = spec},
                                                   &result->faults, result->fault_total);
    if (faults.count > 0 && fault_span_is_over(&faults) &&
        world->limit_ns - faults.end_ns >= VERDICT_LONG_GRACE_NS) {
        result->is_suspect =
            (world->work != NULL && has_extra_work(subject, &faults, result)) || is_low;
    }
    result->is_suspect |= (is_harmed || needs_time) && fault_span_is_followed(spec, result);
    if (!result->is_suspect) {
        vec_clear(&result->work);
    }
}

/* ----------------------------------------------------------------------------------------- arms */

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
static bool may_fail(const struct run_spec *spec, const struct diagnosis *diagnosis,
                     const struct run_result *result)
{
    if (diagnosis->label == METASTABILITY_UNSTABLE ||
        diagnosis->arms[ARM_CONTROL].outcome != ARM_HELD) {
        return false;
    }
    if (diagnosis->time_ns >= 0) {
        return diagnosis->lag.hidden > RESULT_HIDDEN_HARMLESS;
    }
    return !result->has_allowed_harm &&
           (diagnosis->label == METASTABILITY_METASTABLE ||
            (fault_span_is_followed(spec, result) && !has_lasting_change(spec, result)));
}

/* See feedback.h for `control`. */
static void explain(const struct run_spec *test, const struct run_result *control,
                    struct run_result *result)
{
    metastability_add_metrics(test, result);
    loop_cause_add(test, feedback_measure(test, control, result), result);
}

/* A run that has failed a check of recovery keeps that as its only failure. Only a new failure
 * keeps its arms. False: they show none. */
static bool add_failure(const struct seed_request *request, const struct branches *branches,
                        const struct diagnosis *diagnosis, struct run_result *result)
{
    const struct run_spec *test = branches->arms.of[ARM_TRIGGER].spec;
    struct result_violation violation;
    metastability_add_arms(&branches->arms, diagnosis, result);
    const bool has_failed = metastability_violation(test, result, &violation);
    if (has_failed) {
        violation.time_ns = test->limit_ns;
        violation.is_known = judge_knows(request->runner->judge, &violation);
        observations_clear_outages(test, NULL, result);
    }
    if (has_failed && result->violations.count == 0) {
        vec_append(&result->violations, &violation);
        result_check_row(result, violation.check)->comparisons = 1;
        result_mark_violated(result);
    }
    if (has_failed && !violation.is_known) {
        explain(test, branches->arms.of[ARM_CONTROL].run, result);
    } else {
        vec_clear(&result->arms);
        vec_clear(&result->arm_windows);
        result->metastability = METASTABILITY_NONE;
        result->is_metastable = false;
    }
    return has_failed;
}

static void take_recovery(const struct branches *branches, int64_t time_ns,
                          struct run_result *result)
{
    const struct run_spec *test = branches->arms.of[ARM_TRIGGER].spec;
    observations_clear_outages(test, branches->arms.of[ARM_DOUBLED].run, result);
    if (result->recovery_ns < 0) {
        result->recovery_ns = time_ns;
        const bool has_outlasted_run =
            fault_span_of_trigger(test, result).end_ns + time_ns > load_shape_steady_until_ns(test);
        fact_set(result, FACT_SLOW_RECOVERY, "",
                 has_outlasted_run && time_ns >= VERDICT_LONG_GRACE_NS ? 1 : 0);
    }
}

static void diagnose(const struct seed_request *request, struct branches *branches,
                     struct run_result *result)
{
    const struct run_spec *spec = &request->cell->spec;
    const struct run_spec *test = arm_spec_imply(spec, &branches->arena);
    const struct diagnosis diagnosis = branches_decide(branches, test, result);
    if (diagnosis.time_ns >= 0) {
        take_recovery(branches, diagnosis.time_ns, result);
    }
    if (is_allowed(result)) {
        return; /* only its recovery time was in question */
    }
    const bool has_failed =
        may_fail(spec, &diagnosis, result) && add_failure(request, branches, &diagnosis, result);
    const bool is_excused =
        diagnosis.label == METASTABILITY_UNSTABLE && recovery_has_lasting_fault(spec);
    if (!has_failed && !is_excused && diagnosis.time_ns < 0) {
        observations_doubt_recovery(test, result);
    }
}

static void test_recovery(const struct run_spec *test, struct branches *branches,
                          struct run_result *result)
{
    const struct diagnosis diagnosis = branches_decide(branches, test, result);
    for (enum run_arm arm = ARM_CONTROL; arm < ARM_COUNT; arm++) {
        const struct run_result *run = branches->arms.of[arm].run;
        if (run != NULL) {
            limit_note_adopt_of_arm(test, run, diagnosis.arms[arm].outcome == ARM_CUT, result);
            computation_adopt(run, result);
        }
    }
    if (diagnosis.label == METASTABILITY_STABLE && result_first_violation(result) == NULL &&
        diagnosis.time_ns <= test->metastability.within_ns) {
        failure_cause_remove(result); /* the run itself was too short to show the recovery */
    }
    metastability_add_arms(&branches->arms, &diagnosis, result);
    metastability_add_check(test, result);
    explain(test, NULL, result);
}

void diagnosis_run(const struct seed_request *request, struct branches *branches,
                   struct run_result *result)
{
    struct runner *runner = request->runner;
    judge_keep_windows(runner->judge, JUDGE_WINDOWS_ALL);
    if (request->cell->spec.metastability.is_asked) {
        test_recovery(&request->cell->spec, branches, result);
    } else {
        const enum cpu_purpose purpose = runner_count(runner, CPU_CONTROLS);
        diagnose(request, branches, result);
        runner_charge(runner, purpose);
    }
    vec_clear(&result->work);
    vec_clear(&result->flows);
    run_verdict_decide(result);
}
