/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Applies the rule for recovery (recovery_rule.h) to a run. Every mode calls these functions
 * with its own terms. */
#ifndef SQUALL_ANALYSIS_RECOVERY_REVIEW_H
#define SQUALL_ANALYSIS_RECOVERY_REVIEW_H

#include "analysis/recovery/call_rule.h"
#include "analysis/recovery/recovery_rule.h"
#include "analysis/recovery/terms.h"
#include "sim/base/text.h"

/* A metric of a run: the largest recovery_unseen_percent among its loads. */
#define RECOVERY_METRIC_UNSEEN "recovery.unseen_percent"

struct recovery_finding {
    struct recovery_answer answer; /* RECOVERY_IN_TIME: nothing was found */
    const struct request_flow *flow;
    struct flow_filter filter;
    /* For missing calls on a hop, whose `filter` selects the caller. NULL: requests have failed. */
    const struct call_kind *kind;
    struct call_answer calls;
    const char *error;     /* of the latest of those calls, or "" */
    int64_t slow_until_ns; /* of a load whose latency has recovered late; else 0 */
    bool is_without_fault; /* the reference is the run without faults */
    bool is_tentative;     /* it lasts, but is not yet significant at the level of its seed */
};

/* The number of values of FLOW_KIND. */
uint32_t recovery_kind_count(const struct spec_load *load);

/* The worst finding among the kinds of request of a load. */
struct recovery_finding recovery_of_load(const struct recovery_terms *terms, uint32_t load);
/* The flows whose nodes and calls are checked, including hops that only the run without faults has.
 * `*at` starts at 0. NULL: there is no further one. */
const struct request_flow *recovery_next_flow(const struct recovery_terms *terms, uint32_t *at);
/* The worst finding among the nodes and calls of such a flow. Clients may not notice
 * these, so they may recover late. */
struct recovery_finding recovery_of_nodes(const struct recovery_terms *terms,
                                          const struct request_flow *flow);
/* The worst finding among the loads, or else among the nodes and hops. */
struct recovery_finding recovery_of_run(const struct recovery_terms *terms);
/* Compares these requests after the faults with those before them. */
struct recovery_question recovery_question_of(const struct recovery_terms *terms,
                                              const struct request_flow *flow,
                                              struct flow_filter filter);
/* True if chance explains the failures in `count`, which are a minority. Some requests of the load
 * (UINT32_MAX: of any) must then fail or be late without faults too, and `millionths` must not. */
bool recovery_is_unlucky(const struct recovery_terms *terms, uint32_t load,
                         struct recovery_count count, int64_t millionths);

/* Raises RECOVERY_METRIC_UNSEEN to the figure of this load. */
void recovery_add_unseen(const struct recovery_terms *terms, uint32_t load,
                         struct run_result *result);

/* True if the waiting requests decrease steadily, from the end of the faults to that of the run. */
bool recovery_is_draining(const struct recovery_terms *terms);
/* The flow with the same ends in another run. It is empty if that run lacks it. */
const struct request_flow *recovery_twin(const struct flows *flows,
                                         const struct request_flow *flow);
/* The end of the loads, or of the run if none follows the faults. */
int64_t recovery_loads_end_ns(const struct recovery_terms *terms);

bool recovery_is_accepted(const struct recovery_terms *terms,
                          const struct recovery_finding *finding);
/* True if a finding that no client sees counts, once it has lasted until that instant. */
bool recovery_has_waited(const struct recovery_terms *terms, int64_t until_ns);
/* A longer run, for something that was observed until that instant. NULL: there is none yet. */
const struct flows *recovery_prolong(const struct recovery_terms *terms, int64_t until_ns);

/* recovery_text.c */

/* Where a finding is reported and accepted. `kind` is an enum part_kind. */
struct recovery_subject {
    uint32_t kind;
    char name[RESULT_TARGET_SIZE];
};
struct recovery_subject recovery_subject_of(const struct run_spec *spec,
                                            const struct recovery_finding *finding);
/* "writes of the load 'users'", "requests from proxy to web-2" */
void recovery_name(const struct run_spec *spec, const struct recovery_finding *finding,
                   struct text *text);
/* "the calls 'BRPOP jobs'", "the messages on 'events'" */
void recovery_name_kind(const struct call_kind *kind, struct text *text);
/* Adds the name of a kind of call, without secrets and tokens. */
void recovery_mask_kind(const char *name, struct text *text);
/* The narrowest kind of call with the most failures at the finding's callee. NULL: there is none,
 * as for a load. */
const struct call_kind *recovery_most_failed(const struct recovery_finding *finding);
/* A sentence with the name and the figures, without a full stop. */
void recovery_explain(const struct run_spec *spec, const struct recovery_finding *finding,
                      struct text *text);
/* Sets the texts of `lag`. */
void recovery_describe_lag(const struct run_spec *spec, const struct recovery_finding *finding,
                           struct result_lag *lag);

#endif
