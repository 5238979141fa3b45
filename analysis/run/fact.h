/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * If later code must know what a message says, the run also stores that as a fact. A fact is a
 * metric named "fact.KIND SUBJECT", and a missing fact counts as 0. Messages can thus be reworded
 * freely. analysis/results/facts.h reads the facts.
 *
 * Example: the check `recovers` fails because a worker has stopped calling its queue, although all
 * clients are served. The run stores "fact.partial-recovery recovers" = 1, so the summary does not
 * claim that goodput stayed low. */
#ifndef SQUALL_ANALYSIS_FACT_H
#define SQUALL_ANALYSIS_FACT_H

#include "analysis/run/result.h"

/* Each comment names the subject, and then the value. */
enum fact {
    /* A check of recovery: 1 if total goodput recovered, but some requests or calls did not. */
    FACT_PARTIAL_RECOVERY,
    /* A check that is undecided for lack of evidence: the offset of the reason in its message. */
    FACT_MISSING_EVIDENCE,
    /* An untested service: 1 if it still runs, but its calls did not recover. */
    FACT_STOPPED_CALLS,
    /* The stored `ord` of a failure, or none for the first one: 1 + the index of its episode. */
    FACT_FAILED_EPISODE,
    /* The check of a set or queue: how many acknowledged elements were lost. */
    FACT_LOST_ELEMENTS,
    /* No subject: 1 if only a longer run saw the recovery, which was slow. */
    FACT_SLOW_RECOVERY,
    /* The time of a known bug in a spoiled run, in ns: 1 + the bits of prior_faults.h. */
    FACT_SPOILED_FAULTS,
    FACT_COUNT
};

/* Writes the name of the fact's metric, and returns `name`. */
const char *fact_name(enum fact fact, const char *subject, char name[RESULT_METRIC_SIZE]);
/* Replaces any earlier value. The value 0 removes the fact. */
void fact_set(struct run_result *result, enum fact fact, const char *subject, size_t value);

#endif
