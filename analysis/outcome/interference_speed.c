/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Decides whether a timing verdict changes at half or double CPU speed (speed_question.h). Such a
 * verdict is unknown, even if it was a failure. A pass also needs a run at half speed, whereas a
 * failure stands until runs at double speed contradict it.
 *
 * A failure is also unknown if it may come from a computation that squall could not interrupt. */
#include "analysis/outcome/interference.h"

#include "analysis/outcome/speed_question.h"
#include "analysis/outcome/threshold_data.h"
#include "analysis/recovery/metastability.h"
#include "sim/base/units.h"
#include "sim/spec/program.h"

#include <math.h>
#include <string.h>

#define RERUN                                                                                      \
    "run the scenario again with --restart. If this recurs, look at a run with half of "           \
    "system.cpuSpeed"

/* The stored values of one question in one cell. */
struct answers {
    const struct speed_question *question;
    uint32_t cell;
    int64_t failures; /* runs that fail by themselves */
    int64_t faster;   /* of these, those with a value at double speed */
    int64_t persisted;
    double faster_value; /* of one that passes there */
    int64_t slower;      /* runs with a value at half speed */
    double shift;        /* the sum of their changes */
    int64_t broken;      /* those of them that pass, but fail at half speed */
};

/* A verdict in doubt. */
struct doubt {
    const char *text; /* NULL: there is none */
    const char *remedy;
    bool is_unconfirmed; /* the runs at another speed are missing */
};

/* the values at the scenario's speed, at half and at double */
static void take_values(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    struct answers *answers = judging->context;
    const struct results_value *values = row->values;
    const bool passes = speed_passes(answers->question, values[0].real);
    (void)cell;
    answers->failures += !passes;
    if (values[1].type != RESULTS_NULL && (passes || answers->question->threshold != NULL)) {
        answers->slower++;
        answers->shift += values[0].real < SPEED_NEVER ? values[1].real - values[0].real : 0;
        answers->broken += passes && !speed_passes(answers->question, values[1].real);
    }
    if (values[2].type != RESULTS_NULL && !passes) {
        answers->faster++;
        answers->persisted += !speed_passes(answers->question, values[2].real);
        answers->faster_value = values[2].real;
    }
}

static const char *metric_of(struct judging *judging, const struct speed_question *question,
                             enum speed speed)
{
    char name[RESULT_METRIC_SIZE];
    speed_metric_name(question, speed, name);
    return judging_sql_text(judging, name);
}

static struct answers load(struct judging *judging, uint32_t cell,
                           const struct speed_question *question)
{
    struct answers answers = {.question = question, .cell = cell};
    judging->context = &answers;
    judging_ask_cell(
        judging,
        arena_printf(&judging->outcome->arena,
                     "SELECT o.value, h.value, d.value FROM run r CROSS JOIN metric o ON "
                     "o.run_id=r.run_id AND o.name=%s LEFT JOIN metric h ON h.run_id=r.run_id AND "
                     "h.name=%s LEFT JOIN metric d ON d.run_id=r.run_id AND d.name=%s WHERE "
                     "r.cell_id=?1 ORDER BY r.seed",
                     metric_of(judging, question, SPEED_OWN),
                     metric_of(judging, question, SPEED_HALF),
                     metric_of(judging, question, SPEED_DOUBLE)),
        cell, take_values);
    judging->context = NULL;
    return answers;
}

static bool is_failed(const struct outcome_claim *claim)
{
    return claim->status == EXIT_CHECK_FAILED || claim->status == EXIT_THRESHOLD;
}

static bool has_failed_claim(const struct judging *judging, uint32_t cell, enum outcome_kind kind)
{
    for (uint32_t i = 0; i < judging->claims.count; i++) {
        const struct outcome_claim *claim = vec_at(&judging->claims, i);
        if (claim->cell == cell && claim->kind == kind && is_failed(claim)) {
            return true;
        }
    }
    return false;
}

static bool is_claim_of(struct judging *judging, const struct answers *answers,
                        const struct outcome_claim *claim)
{
    const struct speed_question *question = answers->question;
    if (claim->cell != answers->cell) {
        return false;
    }
    if (question->threshold != NULL) {
        return claim->kind == OUTCOME_THRESHOLD &&
               strcmp(claim->name,
                      arena_printf(&judging->outcome->arena, "%s: %s", question->threshold->text,
                                   question->threshold->expression)) == 0;
    }
    if (claim->kind == OUTCOME_EXPECTATION) {
        return strcmp(claim->topic, "violation") == 0 || question->check == NULL;
    }
    return claim->kind == OUTCOME_CHECK &&
           (question->check != NULL ? strcmp(claim->name, question->check->name) == 0
                                    : metastability_description(claim->name) != NULL);
}

static void withdraw(struct judging *judging, struct outcome_claim *claim)
{
    claim->status = EXIT_UNKNOWN;
    claim->is_open = true;
    for (uint32_t i = 0; claim->kind == OUTCOME_THRESHOLD && i < judging->thresholds.count; i++) {
        struct results_threshold *row = vec_at(&judging->thresholds, i);
        if (row->cell_id == judging->asked->cells[claim->cell].id &&
            strcmp(row->expression, claim->name) == 0) {
            row->judgement = RESULTS_UNSETTLED;
            claim->message = "it depends on the CPU's speed";
        }
    }
}

static void withdraw_findings(struct judging *judging, uint32_t cell)
{
    const bool has_failed_check = has_failed_claim(judging, cell, OUTCOME_CHECK);
    for (uint32_t i = 0; i < judging->claims.count && !has_failed_check; i++) {
        struct outcome_claim *claim = vec_at(&judging->claims, i);
        if (claim->cell == cell && claim->kind == OUTCOME_FINDING && is_failed(claim)) {
            withdraw(judging, claim);
        }
    }
}

static struct doubt unconfirmed(struct judging *judging, const char *verdict, const char *speed)
{
    return (struct doubt){arena_printf(&judging->outcome->arena,
                                       "no run at %s CPU speed has confirmed %s", speed, verdict),
                          RERUN, true};
}

static struct doubt doubt_threshold(struct judging *judging, const struct answers *answers,
                                    const struct outcome_claim *claim)
{
    const struct threshold *limit = &answers->question->threshold->limit;
    struct arena *arena = &judging->outcome->arena;
    const char *verdict = arena_printf(arena, "the threshold '%s'", claim->name);
    const double shift = answers->slower > 0 ? answers->shift / (double)answers->slower : 0;
    const bool is_crossed = claim->status == EXIT_THRESHOLD;
    const double other = is_crossed ? answers->faster_value : claim->value + shift;
    char text[64];
    if (claim->is_open || claim->is_expected) {
        return (struct doubt){0};
    }
    if (is_crossed && answers->faster == 0) { /* the limit was edited, or the variant was cut */
        return threshold_holds(limit, claim->value - shift)
                   ? unconfirmed(judging, verdict, "double")
                   : (struct doubt){0};
    }
    if (!is_crossed && answers->slower == 0) {
        return unconfirmed(judging, verdict, "half");
    }
    if (is_crossed ? answers->persisted > 0 : threshold_holds(limit, other)) {
        return (struct doubt){0};
    }
    threshold_format(limit, other > SPEED_NEVER / 1e9 ? (double)INFINITY : other, text,
                     sizeof(text));
    return (struct doubt){.text = arena_printf(arena,
                                               is_crossed ? "%s is crossed (%s), but met at double "
                                                            "CPU speed (%s)"
                                                          : "%s is met (%s), but crossed at half "
                                                            "CPU speed (%s)",
                                               verdict, claim->observed, text)};
}

/* For the recovery test and for a check. `has_failed`: one of its claims has. */
static struct doubt doubt_check(struct judging *judging, const struct answers *answers,
                                bool has_failed)
{
    const struct spec_check *check = answers->question->check;
    const struct asked_cell *asked = &judging->asked->cells[answers->cell];
    struct arena *arena = &judging->outcome->arena;
    const struct check_row *row =
        check != NULL ? judging_find_row(judging, answers->cell, check->name) : NULL;
    const char *verdict =
        check != NULL ? arena_printf(arena, "the check '%s'", check->name) : "the recovery test";
    const bool is_pass_wanted =
        check != NULL ? !expects_violations(asked) && row != NULL && row->violated == 0 &&
                            !row->is_idle && row->unknown < row->runs
                      : interference_doubted_recovery_test(judging, answers->cell) != NULL;
    if (answers->failures > 0 && (has_failed || !is_pass_wanted)) {
        const bool is_changed = answers->faster > 0 && answers->persisted == 0;
        return (struct doubt){
            .text = is_changed
                        ? arena_printf(arena, "%s fails, but passes at double CPU speed", verdict)
                        : NULL};
    }
    const bool is_failure_missed =
        has_failed && (check == NULL || expects_violation(asked->spec, check->name));
    if (answers->broken > 0 && (is_pass_wanted || is_failure_missed)) {
        return (struct doubt){
            .text = arena_printf(arena, "%s passes, but fails at half CPU speed", verdict)};
    }
    return is_pass_wanted && answers->slower == 0 ? unconfirmed(judging, verdict, "half")
                                                  : (struct doubt){0};
}

/* Also withdraws the failures that are in doubt, unless the scenario accepts that. */
static struct doubt judge_question(struct judging *judging, uint32_t cell,
                                   const struct speed_question *question)
{
    const struct answers answers = load(judging, cell, question);
    const struct outcome_claim *last = NULL;
    bool has_failed = false;
    for (uint32_t i = 0; i < judging->claims.count; i++) {
        const struct outcome_claim *claim = vec_at(&judging->claims, i);
        if (is_claim_of(judging, &answers, claim)) {
            last = claim;
            has_failed = has_failed || is_failed(claim);
        }
    }
    struct doubt doubt = {0};
    if (question->threshold == NULL) {
        doubt = doubt_check(judging, &answers, has_failed);
    } else if (last != NULL) {
        doubt = doubt_threshold(judging, &answers, last);
    }
    if (!speed_is_confirmed(question->spec)) {
        return doubt.is_unconfirmed ? (struct doubt){0} : doubt;
    }
    for (uint32_t i = 0; i < judging->claims.count && doubt.text != NULL; i++) {
        struct outcome_claim *claim = vec_at(&judging->claims, i);
        if (is_failed(claim) && is_claim_of(judging, &answers, claim)) {
            withdraw(judging, claim);
        }
    }
    return doubt;
}

static void take_unsafe(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    (void)cell;
    *(struct doubt *)judging->context = (struct doubt){
        .text = "a safety check fails at half CPU speed",
        .remedy = arena_printf(&judging->outcome->arena,
                               "to see the failure, run the seed %s with half of system.cpuSpeed",
                               row->values[0].text)};
}

static bool has_safety_violation(const struct judging *judging, uint32_t cell)
{
    for (uint32_t i = 0; i < judging->rows.count; i++) {
        const struct check_row *row = vec_at(&judging->rows, i);
        if (row->cell == cell && row->violated > 0 &&
            speed_is_safety_check(judging->asked->cells[cell].spec, row->name)) {
            return true;
        }
    }
    return judging->outcome->cells[cell].error > 0;
}

static bool is_decided_otherwise(const struct judging *judging, uint32_t cell)
{
    for (uint32_t i = 0; i < judging->claims.count; i++) {
        const struct outcome_claim *claim = vec_at(&judging->claims, i);
        if (claim->cell == cell && claim->status != EXIT_HELD) {
            return true;
        }
    }
    return false;
}

static void judge_cell(struct judging *judging, uint32_t cell)
{
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    const bool could_pass = !is_decided_otherwise(judging, cell);
    struct doubt first = {0};
    judging->context = &first;
    judging_ask_cell(judging,
                     "SELECT r.seed FROM run r CROSS JOIN metric m ON m.run_id=r.run_id AND "
                     "m.name='" SPEED_METRIC_UNSAFE "' WHERE r.cell_id=?1 ORDER BY r.seed LIMIT 1",
                     cell, take_unsafe);
    for (struct speed_question at = {.spec = spec}; speed_next_question(&at);) {
        const struct doubt doubt = judge_question(judging, cell, &at);
        const bool is_needless = doubt.is_unconfirmed && !could_pass && at.threshold == NULL;
        if (doubt.text != NULL && !is_needless &&
            (first.text == NULL || (first.is_unconfirmed && !doubt.is_unconfirmed))) {
            first = doubt;
        }
    }
    judging->context = NULL;
    if (first.text == NULL) {
        return;
    }
    withdraw_findings(judging, cell);
    judging_interference(judging, cell,
                         &(struct interference){.kind = INTERFERENCE_SPEED_DEPENDENT,
                                                .text = first.text,
                                                .remedy = first.remedy});
}

/* From half of a timeout on, a delay and the queue behind it can make requests fail. */
static bool may_explain(const struct speed_question *question, const struct outcome_claim *claim,
                        int64_t delay_ns)
{
    for (uint32_t i = 0; i < question->spec->load_count; i++) {
        if (delay_ns >= question->spec->loads[i].client.timeout_ns / 2) {
            return true;
        }
    }
    const struct threshold *limit =
        question->threshold != NULL ? &question->threshold->limit : NULL;
    return limit != NULL &&
           (limit->metric == THRESHOLD_LATENCY || limit->metric == THRESHOLD_OUTAGE) &&
           threshold_holds(limit, claim->value - (double)delay_ns);
}

/* group, its longest delay of an interrupt, and the seed of that */
static void take_interrupt(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    const struct results_value *values = row->values;
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    const char *text = arena_printf(
        &judging->outcome->arena,
        "a computation in the group '%s' delayed a signal or a thread switch by %.0f ms, "
        "which Linux would not do",
        values[0].text, (double)values[1].integer / NS_PER_MS);
    const bool is_accepted =
        spec_accepts(spec, interference_row_of(INTERFERENCE_LATE_INTERRUPT)->word, values[0].text);
    bool is_doubted = false;
    for (struct speed_question at = {.spec = spec}; speed_next_question(&at);) {
        for (uint32_t i = 0; i < judging->claims.count; i++) {
            struct outcome_claim *claim = vec_at(&judging->claims, i);
            if (!is_failed(claim) || !may_explain(&at, claim, values[1].integer) ||
                !is_claim_of(judging, &(struct answers){.question = &at, .cell = cell}, claim)) {
                continue;
            }
            is_doubted = true;
            if (!is_accepted) {
                withdraw(judging, claim);
                claim->message = text;
            }
        }
    }
    if (is_doubted && !is_accepted) {
        withdraw_findings(judging, cell);
    }
    if (is_doubted) {
        judging_interference(judging, cell,
                             &(struct interference){.kind = INTERFERENCE_LATE_INTERRUPT,
                                                    .subject = values[0].text,
                                                    .text = text,
                                                    .seed = values[2].text});
    }
}

void judge_speed(struct judging *judging)
{
    for (uint32_t i = 0; i < judging->asked->cell_count; i++) {
        if (spec_measures_cpu(judging->asked->cells[i].spec) &&
            judging->outcome->cells[i].runs > 0 && !has_safety_violation(judging, i)) {
            judging_ask_cell(judging,
                             "SELECT c.group_name, max(c.value), r.seed FROM run r CROSS JOIN "
                             "computation c USING(run_id) WHERE r.cell_id=?1 AND "
                             "c.figure='interrupt_ns_max' GROUP BY 1 ORDER BY 1",
                             i, take_interrupt);
            judge_cell(judging, i);
        }
    }
}
