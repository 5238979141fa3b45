/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/run/run_verdict.h"

#include "analysis/check/evidence.h"

void run_verdict_worsen(struct run_result *result, enum verdict verdict, const char *reason)
{
    if (result->verdict == VERDICT_PASS ||
        (result->verdict == VERDICT_UNKNOWN && verdict == VERDICT_FAIL)) {
        result->verdict = verdict;
        result_copy_text(result->reason, sizeof(result->reason), reason);
    }
}

void run_verdict_decide(struct run_result *result, struct run_verdict_causes causes)
{
    result->verdict = VERDICT_PASS;
    result_copy_text(result->reason, sizeof(result->reason), "");
    if (causes.failure != NULL) {
        run_verdict_worsen(result, VERDICT_FAIL, causes.failure->check);
    } else if (causes.limit != NULL) {
        run_verdict_worsen(result, VERDICT_UNKNOWN, causes.limit);
    }
    for (uint32_t i = 0; i < result->checks.count; i++) {
        const struct result_check *row = vec_at(&result->checks, i);
        if (row->is_unknown) {
            run_verdict_worsen(result, VERDICT_UNKNOWN,
                               causes.undecided != NULL ? causes.undecided : EVIDENCE_REASON);
        }
    }
}
