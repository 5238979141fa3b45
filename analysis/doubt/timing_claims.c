/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/doubt/timing_claims.h"

#include "analysis/recovery/metastability.h"

#include <string.h>

const char *timing_claims_metric(struct judging *judging, const struct speed_question *question,
                                 enum speed speed)
{
    char name[RESULT_METRIC_SIZE];
    speed_metric_name(question, speed, name);
    return judging_sql_text(judging, name);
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

bool timing_claims_may_be_withdrawn(const struct judging *judging, uint32_t cell)
{
    return judging->outcome->cells[cell].runs > 0 && !has_safety_violation(judging, cell);
}

bool timing_claim_is_failed(const struct outcome_claim *claim)
{
    return claim->status == EXIT_CHECK_FAILED || claim->status == EXIT_THRESHOLD;
}

static bool has_failed_claim(const struct judging *judging, uint32_t cell, enum outcome_kind kind)
{
    for (uint32_t i = 0; i < judging->claims.count; i++) {
        const struct outcome_claim *claim = vec_at(&judging->claims, i);
        if (claim->cell == cell && claim->kind == kind && timing_claim_is_failed(claim)) {
            return true;
        }
    }
    return false;
}

bool timing_claim_answers(struct judging *judging, const struct outcome_claim *claim, uint32_t cell,
                          const struct speed_question *question)
{
    if (claim->cell != cell) {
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

void timing_claim_withdraw(struct judging *judging, struct outcome_claim *claim)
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

void timing_claims_withdraw_findings(struct judging *judging, uint32_t cell)
{
    const bool has_failed_check = has_failed_claim(judging, cell, OUTCOME_CHECK);
    for (uint32_t i = 0; i < judging->claims.count && !has_failed_check; i++) {
        struct outcome_claim *claim = vec_at(&judging->claims, i);
        if (claim->cell == cell && claim->kind == OUTCOME_FINDING &&
            timing_claim_is_failed(claim)) {
            timing_claim_withdraw(judging, claim);
        }
    }
}

bool timing_claims_doubt_failures(struct judging *judging, uint32_t cell,
                                  const struct timing_doubt *doubt)
{
    bool is_doubted = false;
    for (struct speed_question at = {.spec = judging->asked->cells[cell].spec};
         speed_next_question(&at);) {
        for (uint32_t i = 0; i < judging->claims.count && (doubt->is_reachable || at.check != NULL);
             i++) {
            struct outcome_claim *claim = vec_at(&judging->claims, i);
            if (!timing_claim_is_failed(claim) ||
                (doubt->may_explain != NULL && !doubt->may_explain(doubt, &at, claim)) ||
                !timing_claim_answers(judging, claim, cell, &at)) {
                continue;
            }
            is_doubted = true;
            if (!doubt->is_accepted) {
                timing_claim_withdraw(judging, claim);
                claim->message = doubt->text;
            }
        }
    }
    if (is_doubted && !doubt->is_accepted) {
        timing_claims_withdraw_findings(judging, cell);
    }
    return is_doubted;
}
