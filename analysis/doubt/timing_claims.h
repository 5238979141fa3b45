/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the claims on timing verdicts (speed_question.h), and turns failed ones into unknown ones.
 * Only an assumption about CPUs can put a failure in doubt. */
#ifndef SQUALL_ANALYSIS_TIMING_CLAIMS_H
#define SQUALL_ANALYSIS_TIMING_CLAIMS_H

#include "analysis/doubt/speed_question.h"
#include "analysis/outcome/judging.h"

/* The name of the question's metric at that speed, as an SQL literal. */
const char *timing_claims_metric(struct judging *judging, const struct speed_question *question,
                                 enum speed speed);
/* True if the cell has runs, and has not failed a safety check. */
bool timing_claims_may_be_withdrawn(const struct judging *judging, uint32_t cell);
bool timing_claim_is_failed(const struct outcome_claim *claim);
/* Is the claim about this question in this cell? */
bool timing_claim_answers(struct judging *judging, const struct outcome_claim *claim, uint32_t cell,
                          const struct speed_question *question);
void timing_claim_withdraw(struct judging *judging, struct outcome_claim *claim);
/* Withdraws the failed findings of the cell, unless one of its checks still fails. */
void timing_claims_withdraw_findings(struct judging *judging, uint32_t cell);

/* Something about one group that may have caused failures. */
struct timing_doubt {
    const char *text;
    /* NULL: it may explain every failure. */
    bool (*may_explain)(const struct timing_doubt *doubt, const struct speed_question *question,
                        const struct outcome_claim *claim);
    int64_t delay_ns;  /* for may_explain */
    bool is_reachable; /* by requests. If not, it can affect only checks. */
    bool is_accepted;
};
/* True if a failure is in doubt. It is withdrawn unless the scenario accepts that. */
bool timing_claims_doubt_failures(struct judging *judging, uint32_t cell,
                                  const struct timing_doubt *doubt);

#endif
