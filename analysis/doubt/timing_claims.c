/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/doubt/timing_claims.h"

#include "analysis/figures/crossing.h"
#include "sim/spec/check_kind.h"
#include "sim/spec/program.h"

#include <string.h>

static const char *metric_of(struct judging *judging, const struct speed_question *question,
                             enum speed speed)
{
    char name[RESULT_METRIC_SIZE];
    speed_metric_name(question, speed, name);
    return query_literal(judging->query, name);
}

struct timing_answers timing_claims_compare(struct judging *judging, uint32_t cell,
                                            const struct speed_question *question, enum speed speed)
{
    struct timing_answers answers = {.question = question};
    struct query_rows row = query_select(
        judging->query, cell,
        "SELECT o.value, v.value, EXISTS (SELECT 1 FROM metric m WHERE "
        "m.run_id=r.run_id AND m.name='" SPEED_METRIC_OVERLAP "') FROM run r CROSS JOIN metric o "
        "ON o.run_id=r.run_id AND o.name=%s LEFT JOIN metric v ON v.run_id=r.run_id AND v.name=%s "
        "WHERE r.cell_id=?1 ORDER BY r.seed",
        metric_of(judging, question, SPEED_OWN), metric_of(judging, question, speed));
    while (query_next(&row)) {
        const double own = row.values[0].real;
        const bool passes = speed_passes(question, own);
        answers.failures += !passes;
        answers.persisted += !passes && speed == SPEED_PREEMPTED && row.values[2].integer == 0;
        if (row.values[1].type != RESULTS_NULL) {
            const double other = row.values[1].real;
            const bool passes_there = speed_passes(question, other);
            answers.repeated++;
            answers.shift += own < SPEED_NEVER ? other - own : 0;
            answers.cured += !passes && passes_there;
            answers.cured_value = !passes && passes_there ? other : answers.cured_value;
            answers.persisted += !passes && !passes_there;
            answers.broken += passes && !passes_there;
        }
    }
    return answers;
}

static bool has_safety_violation(const struct judging *judging, uint32_t cell)
{
    for (uint32_t i = 0; i < judging->figures->rows.count; i++) {
        const struct check_row *row = vec_at(&judging->figures->rows, i);
        if (row->cell == cell && row->violated > 0 &&
            speed_is_safety_check(judging->asked->cells[cell].spec, row->name)) {
            return true;
        }
    }
    return judging->outcome->cells[cell].error > 0;
}

void judge_timing(struct judging *judging)
{
    for (uint32_t cell = 0; cell < judging->asked->cell_count; cell++) {
        const struct run_spec *spec = judging->asked->cells[cell].spec;
        if (!spec_charges_cpu(spec) || judging->outcome->cells[cell].runs == 0 ||
            has_safety_violation(judging, cell)) {
            continue;
        }
        judge_late_interrupts(judging, cell);
        judge_unknown_cpus(judging, cell);
        if (speed_is_uncertain(spec)) {
            judge_speed(judging, cell);
        }
        if (spec_measures_cpu(spec)) {
            judge_preemption(judging, cell);
        }
    }
}

bool timing_claim_is_failed(const struct outcome_claim *claim)
{
    return claim->status == EXIT_CHECK_FAILED || claim->status == EXIT_THRESHOLD;
}

static bool answers(const struct outcome_claim *claim, const struct speed_question *question)
{
    if (question->threshold != NULL) {
        return claim->kind == OUTCOME_THRESHOLD &&
               crossing_is_named(question->threshold, claim->name);
    }
    if (claim->kind == OUTCOME_EXPECTATION) {
        return strcmp(claim->topic, "violation") == 0 || question->check == NULL;
    }
    return claim->kind == OUTCOME_CHECK &&
           (question->check != NULL ? strcmp(claim->name, question->check->name) == 0
                                    : check_has(claim->name, CHECK_OF_ARMS));
}

struct outcome_claim *timing_claims_next(const struct judging *judging, uint32_t cell,
                                         const struct speed_question *question,
                                         struct outcome_claim *claim)
{
    do {
        claim = judging_next_claim(judging, cell, claim);
    } while (claim != NULL && !answers(claim, question));
    return claim;
}

bool timing_claims_have_passed(const struct judging *judging, uint32_t cell,
                               const struct speed_question *question)
{
    if (question->threshold != NULL) {
        return interference_passed_threshold(judging, cell, question->threshold) != NULL;
    }
    if (question->check == NULL && !question->spec->metastability.is_asked) {
        return judging->outcome->cells[cell].pass > 0 &&
               !expects_violations(&judging->asked->cells[cell]);
    }
    if (question->check == NULL) {
        return interference_doubted_recovery_test(judging, cell) != NULL;
    }
    const struct check_row *row = figures_check(judging->figures, cell, question->check->name);
    return !expects_violations(&judging->asked->cells[cell]) && row != NULL && row->violated == 0 &&
           !row->is_idle && row->unknown < row->runs;
}

const char *timing_claims_name(const struct judging *judging, const struct speed_question *question)
{
    struct arena *arena = &judging->outcome->arena;
    const struct spec_threshold *threshold = question->threshold;
    if (threshold != NULL) {
        return arena_printf(arena, "the threshold '%s: %s'", threshold->text,
                            threshold->expression);
    }
    return question->check != NULL ? arena_printf(arena, "the check '%s'", question->check->name)
           : question->spec->metastability.is_asked ? "the recovery test"
                                                    : "the test of recovery";
}

bool timing_claims_withdraw(struct judging *judging, uint32_t cell,
                            const struct speed_question *question, enum interference_kind kind,
                            const char *message)
{
    bool is_found = false;
    struct outcome_claim *claim = NULL;
    while ((claim = timing_claims_next(judging, cell, question, claim)) != NULL) {
        if (timing_claim_is_failed(claim)) {
            const char *usual =
                claim->kind == OUTCOME_THRESHOLD ? "it depends on the CPU's speed" : NULL;
            judging_withdraw(judging, claim, standing_withdrawn_by(interference_row_of(kind)->word),
                             message != NULL ? message : usual);
            is_found = true;
        }
    }
    return is_found;
}

bool timing_claims_doubt_failures(struct judging *judging, uint32_t cell,
                                  const struct timing_doubt *doubt)
{
    bool is_doubted = false;
    for (struct speed_question at = {.spec = judging->asked->cells[cell].spec};
         speed_next_question(&at);) {
        struct outcome_claim *claim = NULL;
        while ((claim = timing_claims_next(judging, cell, &at, claim)) != NULL) {
            if (timing_claim_is_failed(claim) && (doubt->is_reachable || at.check != NULL) &&
                (doubt->may_explain == NULL || doubt->may_explain(doubt, &at, claim))) {
                is_doubted = true;
                if (!judging_accepts(judging, cell, doubt->found.kind, doubt->found.subject)) {
                    timing_claims_withdraw(judging, cell, &at, doubt->found.kind,
                                           doubt->found.text);
                }
            }
        }
    }
    return is_doubted;
}
