/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The violations of a check of recovery that no client sees: those of nodes and of calls. */
#ifndef SQUALL_ANALYSIS_JUDGE_HIDDEN_H
#define SQUALL_ANALYSIS_JUDGE_HIDDEN_H

#include "analysis/check/check.h"
#include "analysis/measure/goodput_recovery.h"

struct judge;

/* A check of recovery whose loads have recovered. */
struct judge_hidden_check {
    const char *name;
    const struct recovery_terms *terms;
    struct check_place place;
    bool names_subject; /* its signatures continue with the service or load */
    /* Writes the message of a violation. */
    void (*explain)(const struct judge_hidden_check *check, const struct recovery_finding *finding,
                    struct text *message);
    const void *context;
};

/* Adds the violations of nodes and hops. True: one of them is no known bug.
 * Otherwise the check is undecided if `why`, which must be empty, has got a reason. */
bool judge_hidden(struct judge *judge, const struct judge_hidden_check *check, struct text *why);
/* The same for an `eventually` check whose finding is a node or a hop. It may make `row` unknown.
 */
void judge_hidden_eventually(struct judge *judge, const struct spec_check *asked,
                             const struct goodput_recovery *recovery, struct check_place place,
                             struct result_check *row);

#endif
