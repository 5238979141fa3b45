/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A seed of the fault mix is suspect if requests or calls have not recovered. If its faults have
 * left enough time, it is also suspect for extra work or a lagging replica. Those are first
 * compared with the time before the faults, and then with one run without faults that all seeds
 * share.
 *
 * A run with its own faults is suspect only for a replica that still lags when the load ends.
 *
 * A suspect seed is repeated for twice as long. If the suspicion remains, it gets the other arms of
 * a recovery test, with a tenth of the load as the mitigation. It fails if the verdict is
 * `metastable`, or if a replica stays behind despite the mitigation. Any other lasting failure
 * keeps the verdict that it had.
 *
 * Example: after a partition, a replica reconnects every 2 s until the end of the run. It still
 * does so in the longer run, but not after 40 s of less load. The seed fails as `metastable`. */
#include "sim/worker/run/mix_recovery.h"

#include "analysis/metastability/loop_rule.h"
#include "analysis/metastability/metastability.h"
#include "analysis/metastability/work_summary.h"
#include "analysis/outcome/asked.h"
#include "analysis/run/run_verdict.h"
#include "sim/host/program/work.h"
#include "sim/spec/fault_background.h"
#include "sim/spec/judging.h"
#include "sim/spec/part.h"
#include "sim/spec/program.h"
#include "sim/spec/replicas.h"
#include "sim/spec/verdict.h"
#include "sim/worker/run/control/replica_reference.h"

#include <stdlib.h>

/* An outage test and an estimate have their own rules for recovery. With measured CPU time, a
 * longer run would take another course. */
bool mix_recovery_is_possible(const struct run_spec *spec)
{
    const bool has_suspects =
        spec->mix != NULL || (spec->fault_count > 0 && spec_examines_replicas(spec));
    return has_suspects && !spec->metastability.is_asked && spec->load_count > 0 &&
           spec->outage == NULL && !spec->fleet.is_asked && !spec_measures_cpu(spec);
}

struct run_spec *mix_recovery_derive(const struct run_spec *spec, struct arena *arena)
{
    ASSERT(mix_recovery_is_possible(spec));
    struct run_spec *test = arena_memdup(arena, spec, sizeof(*spec));
    test->faults = arena_memdup(arena, spec->faults, spec->fault_count * sizeof(*spec->faults));
    test->loads = arena_memdup(arena, spec->loads, spec->load_count * sizeof(*spec->loads));
    test->metastability.is_asked = true;
    test->metastability.is_implied = true;
    spec_mark_triggers(test);
    return test;
}

/* ------------------------------------------------------------------------------------ suspicion */

static bool is_recovery_check(const struct run_spec *spec, const char *name)
{
    const struct spec_check *check = asked_check(spec, name);
    return check != NULL && check->word == SPEC_EVENTUALLY;
}

/* Another bug explains a missing recovery, and the scenario may accept one. */
static bool is_explained(const struct run_spec *spec, const struct run_result *result)
{
    static const enum part_kind kinds[] = {PART_UNTESTED_LOAD, PART_UNTESTED_REQUEST,
                                           PART_UNTESTED_SERVICE};
    bool is_any = result->is_cut || result->verdict == VERDICT_ERROR;
    for (uint32_t i = 0; i < result->violations.count; i++) {
        const struct result_violation *violation = vec_at(&result->violations, i);
        is_any |= violation->is_known || !is_recovery_check(spec, violation->check);
    }
    for (uint32_t i = 0; i < result->notes.count; i++) {
        const struct result_note *note = vec_at(&result->notes, i);
        for (uint32_t k = 0; k < ARRAY_COUNT(kinds); k++) {
            is_any |= note->kind == interference_note(part_interference(kinds[k])) &&
                      spec_accepts(spec, note_kind_name(note->kind), note->subject);
        }
    }
    return is_any;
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

void mix_recovery_suspect(const struct control_subject *subject, struct run_result *result)
{
    const struct run_spec *spec = &subject->cell->spec;
    const struct world *world = subject->runner->world;
    const bool is_low = spec->mix != NULL && result->recovery_ns == RESULT_RECOVERY_NEVER;
    result->is_suspect = spec->mix != NULL && (result->is_suspect || result->violations.count > 0);
    if (!mix_recovery_is_possible(spec) ||
        (!result->is_suspect && !is_low && world->work == NULL) || is_explained(spec, result)) {
        result->is_suspect = false;
        return;
    }
    const struct fault_span faults = fault_span_of(&(struct fault_span_options){.spec = spec},
                                                   &result->faults, result->fault_total);
    if (faults.count > 0 && world->limit_ns - faults.end_ns >= VERDICT_LONG_GRACE_NS) {
        result->is_suspect |= is_low;
        result->is_suspect |= world->work != NULL && has_extra_work(subject, &faults, result);
    }
    result->is_suspect &= faults.count > 0 && fault_span_is_over(&faults);
    if (!result->is_suspect) {
        vec_clear(&result->work);
    }
}

/* ----------------------------------------------------------------------------------------- arms */

static bool stays_suspect(const struct run_spec *test, const struct run_result *doubled,
                          struct run_result *result)
{
    const bool knows_usual_work = test->mix != NULL && result->work.count > 0;
    metastability_add_work(ARM_DOUBLED, doubled, result);
    return !doubled->is_cut && (!metastability_is_served(test, doubled) ||
                                loop_rule_stuck_replica(&result->work, ARM_DOUBLED) != NULL ||
                                (knows_usual_work && loop_rule_has_large_work(&result->work)));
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

/* The trigger arm is repeated for its time series alone. */
static void prove(const struct seed_request *request, struct arms *arms, struct run_result *result,
                  arms_run_fn *run, void *context)
{
    struct run_spec trigger = request->cell->spec;
    struct run_result proof;
    trigger.metastability.is_implied = true;
    result_init(&proof);
    run(context, ARM_TRIGGER, &trigger, &proof);
    vec_clear(&proof.violations);
    proof.digest = result->digest;
    proof.is_suspect = true;
    arms_begin(arms, request->spec, result->seed, run, context);
    const struct run_result *control = arms->control;
    arms_complete(arms, request->spec, &proof, run, context);
    if (proof.is_metastable || (proof.metastability == METASTABILITY_DEGRADED &&
                                proof.lag.hidden == RESULT_HIDDEN_REPLICA)) {
        struct result_violation violation = *result_first_violation(&proof);
        violation.time_ns = trigger.limit_ns;
        violation.is_known = judge_knows(request->runner->judge, &violation);
        adopt(&proof, violation, result);
        arms_explain(request->spec, control, result);
    }
    result_release(&proof);
}

void mix_recovery_test(const struct seed_request *request, struct run_result *result,
                       arms_run_fn *run, void *context)
{
    if (!result->is_suspect) {
        return;
    }
    struct runner *runner = request->runner;
    struct seed_request test = *request;
    struct arms *arms = malloc(sizeof(*arms));
    struct arena arena;
    struct run_spec longer;
    struct run_result doubled;
    ASSERT(arms != NULL);
    arms_init(arms);
    arena_init(&arena);
    result_init(&doubled);
    test.spec = mix_recovery_derive(&request->cell->spec, &arena);
    metastability_derive(test.spec, ARM_DOUBLED, &arena, &longer);
    const enum cpu_purpose purpose = runner_count(runner, CPU_CONTROLS);
    judge_keep_windows(runner->judge, JUDGE_WINDOWS_ALL);
    run(context, ARM_DOUBLED, &longer, &doubled);
    if (stays_suspect(test.spec, &doubled, result)) {
        arms->doubled = &doubled;
        prove(&test, arms, result, run, context);
    }
    vec_clear(&result->work);
    world_stop(runner->world); /* it refers to the last arm's spec */
    runner_charge(runner, purpose);
    result_release(&doubled);
    arena_release(&arena);
    arms_release(arms);
    free(arms);
}
