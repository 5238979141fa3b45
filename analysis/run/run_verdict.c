/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/run/run_verdict.h"

#include "analysis/check/evidence.h"
#include "analysis/run/fact.h"
#include "analysis/run/inconclusive.h"
#include "sim/base/base.h"

#include <string.h>

void run_verdict_add_doubt(struct run_result *result, const char *reason)
{
    if (result->doubt[0] == '\0') {
        result_copy_text(result->doubt, sizeof(result->doubt), reason);
    }
}

void run_verdict_decide(struct run_result *result)
{
    const struct result_violation *failure = result_first_violation(result);
    bool lacks_evidence = false;
    for (uint32_t i = 0; i < result->checks.count; i++) {
        lacks_evidence |= ((const struct result_check *)vec_at(&result->checks, i))->is_unknown;
    }
    if (result->verdict == VERDICT_ERROR) {
        return;
    }
    const char *reason = failure != nullptr         ? failure->check
                         : result->doubt[0] != '\0' ? result->doubt
                         : lacks_evidence           ? EVIDENCE_REASON
                                                    : "";
    result->verdict = failure != nullptr  ? VERDICT_FAIL
                      : reason[0] != '\0' ? VERDICT_UNKNOWN
                                          : VERDICT_PASS;
    result_copy_text(result->reason, sizeof(result->reason), reason);
}

void run_verdict_void(struct run_result *result, uint64_t seed, const char *reason)
{
    result_clear(result);
    result->seed = seed;
    result->is_cut = true;
    run_verdict_add_doubt(result, reason);
    run_verdict_decide(result);
}

void run_verdict_withdraw(struct run_result *result, const char *check, const char *why)
{
    struct result_violation *violations = result->violations.items;
    uint32_t kept = 0;
    for (uint32_t i = 0; i < result->violations.count; i++) {
        if (strcmp(violations[i].check, check) != 0) {
            violations[kept++] = violations[i];
        }
    }
    ASSERT(kept < result->violations.count);
    result->violations.count = kept;
    struct result_check *row = result_check_row(result, check);
    row->is_violated = row->is_known = false;
    run_verdict_doubt(result, row, why);
}

void run_verdict_doubt(struct run_result *result, struct result_check *row, const char *why)
{
    row->is_unknown = true;
    result_copy_text(row->why, sizeof(row->why), why);
    fact_set(result, FACT_MISSING_EVIDENCE, row->name, 0);
    inconclusive_mark(result, row->name, GAP_OTHER);
    if (!result->is_cut) {
        result->doubt[0] = '\0'; /* this explains the other undecided checks too */
    }
    run_verdict_decide(result);
}

static void swap(struct vec *left, struct vec *right)
{
    const struct vec kept = *left;
    *left = *right;
    *right = kept;
}

void run_verdict_adopt(struct run_result *result, struct run_result *repetition)
{
    ASSERT(result_first_violation(result) == NULL && repetition->verdict == VERDICT_PASS);
    swap(&result->checks, &repetition->checks);
    swap(&result->metrics, &repetition->metrics);
    swap(&result->notes, &repetition->notes);
    result_mark_violated(result);
    result->doubt[0] = '\0';
    run_verdict_decide(result);
}
