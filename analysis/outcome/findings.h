/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A campaign's failures, grouped by signature (analysis/check/signature.h). Every violation of
 * every run belongs to a finding, so a frequent failure cannot hide a rare one. */
#ifndef SQUALL_ANALYSIS_FINDINGS_H
#define SQUALL_ANALYSIS_FINDINGS_H

#include "analysis/outcome/outcome.h"

#include <string.h>

/* The faults before a failure that can change what a node has on its disk. Two bugs often have one
 * symptom, but need different faults. */
enum finding_cause {
    FINDING_AFTER_NONE,
    FINDING_AFTER_CRASH, /* and none of the following */
    FINDING_AFTER_POWER_LOSS,
    FINDING_AFTER_DISK_FAULT,
    FINDING_AFTER_BOTH, /* a power loss and a disk fault */
    FINDING_CAUSES
};

/* The runs of a finding that had the same kinds of fault before it. */
struct finding_group {
    int64_t runs;                   /* 0: no such group */
    struct outcome_failure example; /* only its cell, seed, events and replay command */
};

static inline const char *finding_cause_name(enum finding_cause cause)
{
    static const char *const names[FINDING_CAUSES] = {
        "no crash or disk fault", "a crash or restart", "a power loss", "a disk fault",
        "a power loss and a disk fault"};
    return names[cause];
}

struct outcome_finding {
    const char *signature;
    bool is_accepted;   /* by `knownDefects` */
    bool is_of_image;   /* only the bugs of images accept it, which an outage test reports itself */
    const char *reason; /* reason in the `knownDefects` entry that accepts it, or "" */
    /* Not accepted: the conditions of the `knownDefects` entries that list it, in words, or "". */
    const char *conditions;
    int64_t runs;        /* runs that show the finding */
    int64_t first_in;    /* of these, runs with no earlier failure */
    bool has_one_outage; /* its example took one service away, which is the easiest to understand */
    bool is_corruption;  /* a read of its runs returned a value that no client wrote */
    const char *counts;  /* both numbers in words */
    /* Of `runs`, those that a repetition has replaced. */
    int64_t spoiled_runs;
    /* The shortest run in which it came first, or else the shortest. `reason` is the check. */
    struct outcome_failure example;
    const char *stack; /* lines with the top of the program's stack in that run, or "" */
    /* Only the fault mix has groups. They divide the runs that `first_in` counts. */
    struct finding_group groups[FINDING_CAUSES];
    uint32_t group_count; /* of those with runs */
};

/* True for a known bug of the application. Those of images do not count. */
static inline bool finding_is_known_bug(const struct outcome_finding *finding)
{
    return finding->is_accepted && !finding->is_of_image;
}

struct outcome_findings {
    struct outcome_finding
        *items; /* new ones first, then by `has_one_outage` and `first_in`, the largest first */
    uint32_t count;
    const char **unmatched; /* signatures of `knownDefects` that no run showed */
    uint32_t unmatched_count;
    bool may_be_fixed; /* the runs were enough to suggest that the unmatched bugs are gone */
    /* The findings say more than the results of the checks: there are several first failures, an
     * accepted one, or a signature that is not just the name of a check. */
    bool is_informative;
};

/* True if this is the failure that the headline is about. */
static inline bool outcome_is_lead(const struct outcome *outcome,
                                   const struct outcome_failure *failure)
{
    const struct outcome_failure *lead = outcome->answer.failure;
    return lead != NULL && lead->cell == failure->cell && lead->seed == failure->seed &&
           strcmp(lead->reason, failure->reason) == 0;
}

/* The run that a crossed threshold names, for the writers of stories. Other claims have no story.
 */
static inline struct outcome_failure outcome_example_of(const struct outcome_claim *claim)
{
    return (struct outcome_failure){.cell = claim->cell,
                                    .seed = claim->seed,
                                    .reason = claim->name,
                                    .message = "the run with the worst value",
                                    .replay = claim->replay,
                                    .moments = claim->moments};
}

#endif
