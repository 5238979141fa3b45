/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Applies the rule for calls (call_rule.h) to each kind and each calling node of a hop. It asks for
 * the run without faults, and for longer runs until a finding is proven or has gone. */
#ifndef SQUALL_ANALYSIS_CALL_REVIEW_H
#define SQUALL_ANALYSIS_CALL_REVIEW_H

#include "analysis/recovery/recovery_review.h"

#define CALL_REVIEW_RARE_MAX 3

struct call_review {
    struct recovery_finding finding; /* the worst */
    /* The kind whose silence outlasted the faults longest, and its end; NULL and 0: none did. */
    const struct call_kind *slowest;
    int64_t resumed_ns;
    /* The kinds that were not seen again, without a proof of a failure. Only the first are kept. */
    const struct call_kind *rare[CALL_REVIEW_RARE_MAX];
    uint32_t rare_count;
    bool is_unused; /* both ends are running, but no call has succeeded since the faults */
};

/* The kinds stay valid as long as the flows do. */
struct call_review call_review_of(const struct recovery_terms *terms,
                                  const struct request_flow *hop);

/* A question whose calls are lacking or lost, as it was asked of the longest run. */
struct call_deficit {
    struct call_question question;
    struct recovery_finding finding;
};

/* Appends each struct call_deficit of the hop, where call_review_of keeps only the worst. */
void call_review_deficits(const struct recovery_terms *terms, const struct request_flow *hop,
                          struct vec *deficits);
/* Needs no second run. True if each kind that the hop has had is back, at about its earlier rate.
 */
bool call_review_has_resumed(const struct recovery_terms *terms, const struct request_flow *hop);
/* The run without faults, if it is made even without a suspicion; else NULL. */
const struct flows *call_review_reference(const struct recovery_terms *terms);

#endif
