/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What the judge itself takes from the rule for recovery: the `eventually` checks, the run's
 * recovery time, and the part of the traffic at which the search for a cause begins. */
#include "analysis/check/signature.h"
#include "analysis/recovery/call_notes.h"
#include "analysis/run/fact.h"
#include "analysis/run/inconclusive.h"
#include "analysis/run/judge_hidden.h"
#include "analysis/run/judge_state.h"
#include "sim/spec/outage_test.h"
#include "sim/spec/program.h"
#include "sim/spec/verdict.h"

/* If total goodput has not recovered, the rule has yet to find the load. It needs no other run. */
static void keep_unrecovered(struct judge *judge, const struct goodput_recovery *recovery)
{
    struct unrecovered found = {recovery->terms, recovery->answer.finding};
    if (found.finding.flow == NULL && found.terms.flows != NULL &&
        spec_has_programs(judge->run.spec)) {
        found.terms.is_measurement = true;
        found.finding = recovery_of_run(&found.terms);
    }
    if (found.finding.answer.state >= RECOVERY_LATE) {
        judge->unrecovered = found;
    }
}

static struct goodput_recovery decide_check(struct judge *judge, const struct spec_check *asked,
                                            const struct judge_end *end, struct result_check *row)
{
    const struct goodput_recovery recovery =
        goodput_recovery_judge(&judge->measures.run.metrics, end->flows, asked);
    const bool has_recovered = recovery.state == GOODPUT_RECOVERY_REACHED;
    if (recovery.state == GOODPUT_RECOVERY_NO_FAULT || recovery.is_early_by_chance) {
        return recovery; /* it has compared nothing, so another run must */
    }
    struct text why;
    text_init(&why);
    goodput_recovery_explain(&recovery, &why);
    const bool is_excused = end->has_lost_program && !has_recovered;
    if (is_excused) {
        text_clear(&why);
        text_add(&why, "squall made a program fail, or could not log in");
    }
    const int64_t due_ns = recovery.terms.due_ns;
    const struct check_place place = {.time = due_ns < end->sim_ns ? due_ns : end->sim_ns,
                                      .event = RESULT_EVENT_NONE,
                                      .node = SQ_NODE_NONE};
    const struct judge_finding finding = {asked->name, &place, text_of(&why),
                                          signature_of_check(asked->name, "")};
    if (is_excused || goodput_recovery_is_open(&recovery) ||
        (!has_recovered && judge_is_prevented(judge, &finding, &why))) {
        row->is_unknown = true;
        judge->undecided = judge->undecided != NULL ? judge->undecided : asked->name;
        result_copy_text(row->why, sizeof(row->why), text_of(&why));
    } else {
        row->comparisons = 1;
    }
    if (!has_recovered && !row->is_unknown) {
        if (recovery.answer.finding.answer.state == RECOVERY_NEVER &&
            recovery.answer.finding.flow->role != FLOW_LOAD) {
            judge_hidden_eventually(judge, asked, &recovery, place, row);
        } else {
            const bool is_known = judge_is_accepted(judge, &finding, NULL);
            if (!is_known && judge_first_violation(judge) == NULL) {
                keep_unrecovered(judge, &recovery);
            }
            judge_add_violation(judge, &finding, is_known);
        }
    }
    text_release(&why);
    return recovery;
}

/* Returns true if a random fault has left the check too little time. */
static bool mark_late(const struct goodput_recovery *recovery, const struct spec_check *asked,
                      struct run_result *result)
{
    const bool is_late =
        recovery->is_late_by_chance &&
        (recovery->state == GOODPUT_RECOVERY_SHORT || recovery->state == GOODPUT_RECOVERY_FAULTY);
    if (is_late) {
        inconclusive_mark(result, asked->name, GAP_LATE_FAULT);
    }
    return is_late;
}

static void take_recovery_time(const struct goodput_recovery *recovery, struct run_result *result)
{
    result->baseline_per_1000s = recovery->baseline_per_1000s;
    result->recovery_ns = goodput_recovery_recovery_ns(recovery);
}

bool judge_eventually(struct judge *judge, const struct spec_check *asked,
                      const struct judge_end *end, bool *is_late, struct run_result *result)
{
    const struct run_spec *spec = judge->run.spec;
    const struct goodput_recovery recovery =
        decide_check(judge, asked, end, result_check_row(result, asked->name));
    if (asked == goodput_recovery_check(spec)) {
        take_recovery_time(&recovery, result);
    }
    if (recovery.state == GOODPUT_RECOVERY_REACHED) {
        for (uint32_t load = 0; load < spec->load_count; load++) {
            recovery_add_unseen(&recovery.terms, load, result);
        }
        call_notes_add(&recovery.terms, result);
    }
    if (goodput_recovery_is_partial(&recovery)) {
        fact_set(result, FACT_PARTIAL_RECOVERY, result_check_row(result, asked->name)->name, 1);
    }
    *is_late |= recovery.is_late_by_chance;
    return mark_late(&recovery, asked, result);
}

void judge_recovery_time(struct judge *judge, const struct flows *flows, struct run_result *result)
{
    if (goodput_recovery_check(judge->run.spec) == nullptr) {
        const struct goodput_recovery recovery =
            goodput_recovery_judge(&judge->measures.run.metrics, flows, nullptr);
        take_recovery_time(&recovery, result);
    }
}

struct fault_gap judge_final_stop(const struct judge *judge)
{
    const struct metrics *metrics = &judge->measures.run.metrics;
    struct metrics_sum sum = {0};
    struct fault_gap stop = {0};
    uint64_t failures = 0;
    for (int64_t i = (metrics->end_ns / metrics->window_ns) - 1; i >= 0; i--) {
        metrics_sum_add(metrics, i, &sum);
        if (sum.ok > 0) {
            break;
        }
        failures = sum.failed + sum.info;
        stop.from_ns = i * metrics->window_ns;
        stop.until_ns = failures > 0 ? max_i64(stop.until_ns, stop.from_ns) : 0;
    }
    return sum.ok > 0 && failures >= VERDICT_FAILURES_MIN ? stop : (struct fault_gap){0};
}

/* Only programs have a cause to find. A load that is still overloaded needs no reference for that.
 * The terms have no flows if the run has no recovery test, or its trigger has not ended. */
static struct unrecovered review_trigger(const struct judge *judge, const struct flows *flows)
{
    const struct run_spec *spec = judge->run.spec;
    const struct metrics *metrics = &judge->measures.run.metrics;
    const struct fault_span_options options = {.spec = spec, .selection = FAULT_SPAN_TRIGGERS};
    const struct fault_span trigger =
        spec->metastability.is_asked && flows != nullptr
            ? fault_span_of(&options, &metrics->faults, metrics->fault_total)
            : (struct fault_span){0};
    if (trigger.count == 0 || !fault_span_is_over(&trigger)) {
        return (struct unrecovered){0};
    }
    struct unrecovered found = {.terms = recovery_terms_of_arm(spec, flows, &trigger)};
    const int64_t last_ns =
        max_i64(flows->until_ns - (2 * spec->metastability.hold_ns), trigger.end_ns);
    found.terms.ends_with_run = true;
    found.terms.is_measurement =
        !metrics_are_served(metrics, last_ns, flows->until_ns, UNITS_RATIO_ONE / 2);
    found.finding = spec_has_programs(spec) ? recovery_of_run(&found.terms) : found.finding;
    return found;
}

void judge_trigger(struct judge *judge, const struct flows *flows, struct run_result *result)
{
    const struct unrecovered found = review_trigger(judge, flows);
    const struct recovery_answer *answer = &found.finding.answer;
    for (uint32_t i = 0; i < judge->run.spec->load_count && !found.terms.is_measurement; i++) {
        recovery_add_unseen(&found.terms, i, result);
    }
    if (answer->state == RECOVERY_IN_TIME) {
        call_notes_add(&found.terms, result);
    } else if (answer->until_ns > 0 && judge_first_violation(judge) == nullptr) {
        judge->unrecovered = found; /* the other arms may yet fail the run */
    }
}

void judge_request_branches(struct judge *judge, const struct judge_end *end)
{
    const struct run_spec *spec = judge->run.spec;
    if (judge->is_series_only) {
        return;
    }
    judge->measures.run.flows = end->flows;
    judge->measures.run.metrics.end_ns = min_i64(end->sim_ns, spec->limit_ns);
    for (uint32_t i = 0; i < spec->check_count; i++) {
        const struct spec_check *check = &spec->checks[i];
        if (spec_is_outage_check(spec, check)) {
            judge_outage_request(judge, end);
        } else if (check->word == SPEC_EVENTUALLY) {
            (void)goodput_recovery_judge(&judge->measures.run.metrics, end->flows, check);
        }
    }
    (void)review_trigger(judge, end->flows);
}
