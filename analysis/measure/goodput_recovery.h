/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Asks the rule for recovery (analysis/recovery/decide.c) about a run's faults, for an `eventually`
 * check or for the run's recovery time. The answer counts only if the run was a fair test: the
 * system worked before the faults, these ended, and the load continued for long enough. */
#ifndef SQUALL_ANALYSIS_GOODPUT_RECOVERY_H
#define SQUALL_ANALYSIS_GOODPUT_RECOVERY_H

#include "analysis/measure/metrics.h"
#include "analysis/recovery/decide.h"

/* A metric of the runs whose last fault ended, at a random time, too late for the whole `within`.
 * It counts the checks that are undecided for that reason. */
#define GOODPUT_RECOVERY_METRIC_LATE "recovery.late_fault"

enum goodput_recovery_state {
    GOODPUT_RECOVERY_NO_FAULT, /* no fault was injected */
    GOODPUT_RECOVERY_REACHED,
    GOODPUT_RECOVERY_LATE,   /* recovered until the end, but too late */
    GOODPUT_RECOVERY_MISSED, /* never recovered, despite enough time */
    /* Undecided: */
    GOODPUT_RECOVERY_SHORT,       /* the load ended before the deadline */
    GOODPUT_RECOVERY_FAULTY,      /* a fault was still there at the end */
    GOODPUT_RECOVERY_NO_BASELINE, /* no request between the warm-up and the first fault */
    GOODPUT_RECOVERY_ILL,         /* the success rate was too low in that period */
    GOODPUT_RECOVERY_UNCLEAR,     /* the rule for recovery is undecided */
};

struct goodput_recovery {
    enum goodput_recovery_state state;
    int64_t baseline_per_1000s; /* goodput before the first fault; -1: none was measured */
    struct metrics_sum before;  /* totals of that time */
    bool is_early_by_chance;    /* undecided, because a random fault left no baseline */
    bool is_late_by_chance;     /* a random fault ended too late for the deadline */
    struct recovery_terms terms;
    struct recovery answer;
};

/* The check that sets the terms of the run's recovery time, or NULL. */
const struct spec_check *goodput_recovery_check(const struct run_spec *spec);
/* `check` may be NULL. The metrics of a region only measure, and so request no branch. */
struct goodput_recovery goodput_recovery_judge(const struct metrics *metrics,
                                               const struct flows *flows,
                                               const struct spec_check *check);
/* Recovery time from the end of the last fault, as stored in struct run_result. */
int64_t goodput_recovery_recovery_ns(const struct goodput_recovery *recovery);
/* True if the result is undecided. */
bool goodput_recovery_is_open(const struct goodput_recovery *recovery);
/* Explains a failed or undecided check. Adds nothing for the other states. */
void goodput_recovery_explain(const struct goodput_recovery *recovery, struct text *text);
/* True if total goodput recovered, but some requests or calls did not. */
bool goodput_recovery_is_partial(const struct goodput_recovery *recovery);

#endif
