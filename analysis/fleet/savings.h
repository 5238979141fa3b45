/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Predicts the downtime that a change would save, from the failure model and the stored episodes.
 * It assumes that the change leaves all other costs of the episodes as they are. */
#ifndef SQUALL_ANALYSIS_SAVINGS_H
#define SQUALL_ANALYSIS_SAVINGS_H

#include "analysis/fleet/decompose_store.h"

enum saving_kind {
    SAVING_REPLICAS,
    SAVING_SECOND_COPY,
    SAVING_THIRD_ZONE,
    SAVING_REPAIR,
    SAVING_REPLACEMENT,
    SAVING_FAILOVER,
    SAVING_ROUTING,
    SAVING_BUDGET,
    SAVING_ROLLOUTS,
    SAVING_PRE_VOTE,
    SAVING_RESTART,
};

struct saving {
    enum saving_kind kind;
    const char *group;   /* or dependency; "": none */
    const char *change;  /* "half the repair time of 'db'" */
    const char *setting; /* "availability.mttr=2h" if `--set` can make it; "": unknown */
    double value;        /* unavailability; NaN: it ends an outage that has no bound */
    struct interval interval;
};

struct savings {
    const struct run_spec *spec;
    uint32_t service;
    const struct decompose_report *report; /* may be NULL */
    struct arena *arena;
    const struct yaml_node *scenario; /* for the spelling of settings */
    struct vec items;                 /* struct saving, in no order */
};

/* The caller has set the first four members, and releases `items`. */
void savings_init(struct savings *savings);
/* Appends the changes that apply. */
void savings_predict(struct savings *savings);
/* Has the model a pre-vote option that is switched off? */
bool savings_lacks_pre_vote(const struct spec_group *group);
/* The name in JSON, such as "more-replicas". */
const char *saving_name(enum saving_kind kind);
/* Describes the growth of a group by that many nodes. The value is unset. */
struct saving savings_describe_growth(const struct savings *savings, const struct spec_group *group,
                                      uint32_t more);

#endif
