/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Counts a cell's runs by four-arm verdict (analysis/metastability/metastability.h), and estimates
 * P(stuck): the fraction of runs that a trigger puts into sustained overload.
 *
 * A run is STUCK if its control arm passed and goodput, whether zero or only reduced, recovered
 * neither in the run nor in one twice as long. Whether a mitigation then restores it (metastable)
 * or not (permanent) is a separate question. Without a probe that is not tested, and the run still
 * counts as stuck. */
#ifndef SQUALL_ANALYSIS_TALLY_H
#define SQUALL_ANALYSIS_TALLY_H

#include "analysis/statistics/statistics.h"

#include <stdint.h>

enum tally_class {
    TALLY_STABLE,
    TALLY_STUCK,
    TALLY_UNSTABLE,  /* the control arm failed: the trigger is not to blame */
    TALLY_UNDECIDED, /* the run was cut short or died */
};
/* Classifies one run by its verdict and the outcome of its doubled arm, as stored in the results
 * file ("metastable", "stuck"); "" if there is none. */
enum tally_class tally_class(const char *verdict, const char *doubled);

struct tally {
    uint64_t stable;
    uint64_t stuck;      /* with and without a probe */
    uint64_t metastable; /* stuck runs that a mitigation restores */
    uint64_t permanent;  /* stuck runs that it does not */
    uint64_t unstable;
    uint64_t undecided; /* nothing is known */
};
void tally_add(struct tally *tally, const char *verdict, const char *doubled, uint64_t runs);
/* The doubled-arm outcome to assume for runs known only by their verdict and known to be decided.
 * Without a probe, a run that is neither stable nor unstable is stuck. */
#define TALLY_ALIKE "stuck"
/* Counts all runs as undecided. */
void tally_doubt(struct tally *tally);

/* The number of conclusive runs: stable and stuck ones. */
uint64_t tally_told(const struct tally *tally);

/* P(stuck) among the conclusive runs, with Wilson's 95% confidence interval. NaN without any. */
struct tally_stuck {
    double share;
    struct interval interval;
};
struct tally_stuck tally_stuck(const struct tally *tally);

#endif
