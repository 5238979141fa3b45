/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A confidence interval for a weighted sum of the means of bounded variables, from a stratified
 * sample. It holds for every distribution and sample size, so it allows for rare extreme values
 * that the sample does not contain.
 *
 * Each stratum has a betting martingale (Waudby-Smith and Ramdas, "Estimating means of bounded
 * random variables by betting", arXiv:2010.09686). Their product tests one vector of stratum means.
 * A sum is rejected if all vectors with that sum are (Spertus, Sridhar and Stark, "Sequential
 * stratified inference for the mean", arXiv:2409.06680). */
#ifndef SQUALL_ANALYSIS_STRATIFIED_H
#define SQUALL_ANALYSIS_STRATIFIED_H

#include "analysis/statistics/statistics.h"

#include <stdint.h>

/* The largest fraction of its capital that a martingale bets on one sample. */
#define STRATIFIED_STAKE_MAX 0.9

struct stratum_sample {
    double value; /* NaN: it was discarded, and could have had any value */
    /* Samples are independent, except that a round may draw subpopulations of equal size without
     * replacement. True for all samples of a round but the first. */
    bool continues_round;
};

struct stratum {
    double weight; /* positive */
    double min;    /* of any value; min <= 0 <= max */
    double max;
    struct stratum_sample *samples; /* their order must not depend on their values */
    uint32_t count;
};

/* Each end is a one-sided bound at the confidence (1 + confidence) / 2. The interval is narrowest
 * if most values are near 0. */
struct interval stratified_interval(const struct stratum *strata, uint32_t count,
                                    double confidence);

#endif
