/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A timing verdict is one that faster CPUs could change: a recovery, or a threshold such as
 * latency. If it failed, a doubt about squall's simulation of CPUs can withdraw it. Nothing is
 * withdrawn in a cell in which a safety check failed or a run died, because that is a bug at any
 * speed.
 *
 * For example, a service stays overloaded on the one CPU that squall assumed, and the failure is
 * withdrawn. If the same cell also loses a write, both failures hold. */
#ifndef SQUALL_ANALYSIS_TIMING_CLAIMS_H
#define SQUALL_ANALYSIS_TIMING_CLAIMS_H

#include "analysis/doubt/interference.h"
#include "analysis/doubt/speed_question.h"
#include "analysis/claims/judging.h"

/* How the runs of a cell answer one question, by themselves and in one variant. */
struct timing_answers {
    const struct speed_question *question;
    int64_t failures;   /* runs that fail by themselves */
    int64_t cured;      /* of these, those that pass in the variant */
    double cured_value; /* of one of them there */
    int64_t persisted;  /* those that fail there too, or have no overlap for preemption to change */
    int64_t broken;     /* runs that fail only there */
    int64_t repeated;
    double shift; /* the sum of the changes */
};
struct timing_answers timing_claims_compare(struct judging *judging, uint32_t cell,
                                            const struct speed_question *question,
                                            enum speed speed);
/* Visits the claims on the question, starting with NULL. */
struct outcome_claim *timing_claims_next(const struct judging *judging, uint32_t cell,
                                         const struct speed_question *question,
                                         struct outcome_claim *claim);
/* True if the verdict has passed, and the scenario wants that. */
bool timing_claims_have_passed(const struct judging *judging, uint32_t cell,
                               const struct speed_question *question);
/* "the check 'recovers'" */
const char *timing_claims_name(const struct judging *judging,
                               const struct speed_question *question);
/* Withdraws the question's failed claims, with this message unless it is NULL. False: it has none.
 */
bool timing_claims_withdraw(struct judging *judging, uint32_t cell,
                            const struct speed_question *question, enum interference_kind kind,
                            const char *message);
bool timing_claim_is_failed(const struct outcome_claim *claim);

/* Something about one group that may have caused failures. */
struct timing_doubt {
    struct interference found;
    /* NULL: it may explain every failure. */
    bool (*may_explain)(const struct timing_doubt *doubt, const struct speed_question *question,
                        const struct outcome_claim *claim);
    int64_t delay_ns;  /* for may_explain */
    bool is_reachable; /* by requests. If not, it can affect only checks. */
};
/* True if a failure is in doubt. It is withdrawn unless the scenario accepts that. */
bool timing_claims_doubt_failures(struct judging *judging, uint32_t cell,
                                  const struct timing_doubt *doubt);

#endif
