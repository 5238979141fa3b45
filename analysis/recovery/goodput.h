/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Applies the rule for recovery to all requests together, of which only those in time are good. */
#ifndef SQUALL_ANALYSIS_RECOVERY_GOODPUT_H
#define SQUALL_ANALYSIS_RECOVERY_GOODPUT_H

#include "analysis/recovery/recovery_review.h"

struct goodput {
    struct recovery_answer answer;
    int64_t first_until_ns; /* the end of the outage that began with the faults, however small */
    bool is_tentative; /* the outage lasts, but is not yet significant at the level of its seed */
    bool is_relapse;   /* the last outage followed a recovery */
    bool may_recur;    /* it has ended too, but for less time than that recovery lasted */
    bool is_without_fault; /* the reference is the run without faults */
};

struct goodput goodput_of(const struct recovery_terms *terms);
/* Adds a colon and the figures of the last outage, if there was one. */
void goodput_explain(const struct goodput *goodput, struct text *text);

#endif
