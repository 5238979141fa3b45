/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The confidence interval of a decomposition, and the number of episodes that a narrower one needs.
 *
 * Each class of transitions is a stratum (stratified.h). The interval allows any outage up to the
 * length of an episode's window. It assumes that longer outages do not occur, unless one was seen.
 * Steady-state errors and a simulated failure model add Student's t intervals. */
#ifndef SQUALL_ANALYSIS_PRECISION_H
#define SQUALL_ANALYSIS_PRECISION_H

#include "analysis/fleet/decompose_store.h"

/* Like estimate_of. `report` has the episodes behind `sums`. It is NULL if `sums` is not the
 * estimate of a decomposition. */
struct estimate precision_estimate(const struct decompose_report *report,
                                   const struct estimate_sums *sums, double confidence);

/* The same for the share of the requests that fail, which may be NaN. */
struct estimate precision_requests(const struct decompose_report *report,
                                   const struct estimate_sums *sums, double confidence);

/* The unavailability that the discarded episodes would add if each had the longest outage. */
double precision_discarded(const struct decompose_report *report);

struct precision_advice {
    uint32_t count;    /* for `episodes.count`; 0: no feasible number of episodes is enough */
    uint64_t seeds;    /* to run with that count */
    double longest_s;  /* the longest outage that was seen */
    int64_t window_ns; /* a much shorter window that still fits that outage; 0: there is none */
};

/* How to reach the fleet's `precision.halfWidth`. `estimate` is the precision_estimate of `seeds`
 * runs. The count is meant to be enough even if the new episodes reveal rare outages. */
struct precision_advice precision_advise(const struct decompose_report *report,
                                         const struct spec_fleet *fleet,
                                         const struct estimate *estimate, uint64_t seeds);

#endif
