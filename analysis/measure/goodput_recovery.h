/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Decides whether goodput recovers after the last fault and stays recovered until the end.
 *
 * The baseline is the success rate of the requests between the warm-up and the first fault. The
 * offered load may change later by plan, so rates are compared and not counts. Users of a closed
 * load send fewer requests when responses are slow. They are expected to reach their request rate
 * from before the first fault, per second that a user is active.
 *
 *   BACK  a span of `hold` with at least `ratio` times the baseline of successes, in which as many
 *         of the operations meant to start in it succeed within one timeout: a draining backlog
 *         is not a success
 *   LOST  back, followed by a span that misses this by more than random noise: the span lasts as
 *         long as ten operations take, and three operations and four standard deviations of the
 *         number of successes are tolerated
 * Goodput has recovered if it is back and not lost again before the load ends. After a loss, it is
 * permanently back only if it stays back longer than it did before. A fault that the scenario never
 * ends counts as over once it is injected, and the time until it first lowers goodput is no such
 * recovery. These are further conditions on total goodput: the rule for recovery must hold as well
 * (recovery_review.h).
 *
 * A fault at a random time may leave too few requests for a baseline. The second half of the
 * warm-up then belongs to the baseline, and the last timeout before the fault does not. */
#ifndef SQUALL_ANALYSIS_GOODPUT_RECOVERY_H
#define SQUALL_ANALYSIS_GOODPUT_RECOVERY_H

#include "analysis/measure/metrics.h"
#include "analysis/recovery/recovery_review.h"
#include "sim/base/text.h"

#include <stdint.h>

/* A metric of the runs whose last fault ended, at a random time, too late for the whole `within`.
 * It counts the checks that are undecided for that reason. */
#define GOODPUT_RECOVERY_METRIC_LATE "recovery.late_fault"

enum goodput_recovery_state {
    GOODPUT_RECOVERY_NO_FAULT, /* no fault was injected */
    GOODPUT_RECOVERY_REACHED,
    GOODPUT_RECOVERY_LATE,   /* recovered until the end, but too late */
    GOODPUT_RECOVERY_LOST,   /* recovered, then lost again */
    GOODPUT_RECOVERY_MISSED, /* never recovered, despite enough time */
    /* Undecided: */
    GOODPUT_RECOVERY_SHORT,       /* the load ended before within_ns had passed */
    GOODPUT_RECOVERY_FAULTY,      /* a fault was still there at the end */
    GOODPUT_RECOVERY_NO_BASELINE, /* no request between the warm-up and the first fault */
    GOODPUT_RECOVERY_ILL,         /* the success rate was too low in that period */
    GOODPUT_RECOVERY_UNCLEAR,     /* the rule for recovery is undecided */
    GOODPUT_RECOVERY_NOISY,       /* a closed load sent fewer requests, which can be chance */
};

struct goodput_recovery_question {
    int64_t ratio_millionths; /* required fraction of the baseline goodput */
    int64_t within_ns;        /* deadline, from the end of the last fault */
    int64_t hold_ns;          /* how long goodput must be back; 0: one availability window */
    uint64_t baseline_min;    /* minimum success rate before the first fault, out of 2^32 */
};

struct goodput_recovery {
    enum goodput_recovery_state state;
    int64_t baseline_per_1000s; /* goodput before the first fault; -1: none was measured */
    int64_t ends_ns;            /* end of the last fault */
    int64_t after_ns;           /* REACHED, LATE: time from then to permanent recovery */
    uint32_t losses;            /* how often it was lost again */
    int64_t lost_after_ns;      /* the first time, from the end of the last fault */
    int64_t back_after_ns;      /* and the time of the recovery before that loss */
    uint32_t best_per_mille;    /* highest success rate of any tested span */
    struct metrics_sum before;  /* totals before the first fault */
    bool is_early_by_chance;    /* undecided, because a random fault left no baseline */
    bool is_late_by_chance;     /* a random fault ended less than within_ns before the load */
    /* The rule for recovery, which is applied only if total goodput has recovered: */
    struct recovery_terms terms;
    struct recovery_finding finding;
};

/* The recovery criteria of an `eventually` check. */
struct goodput_recovery_question goodput_recovery_asked(const struct spec_check *asked);
/* The criteria for a run's recovery time: those of the first `eventually`, or the default ratio. */
struct goodput_recovery_question goodput_recovery_usual(const struct run_spec *spec);
/* Recovery time from the end of the last fault, as stored in struct run_result. */
int64_t goodput_recovery_recovery_ns(const struct goodput_recovery *recovery);
/* After metrics_finish. */
struct goodput_recovery goodput_recovery_judge(const struct metrics *metrics,
                                               const struct flows *flows,
                                               const struct goodput_recovery_question *question);
/* True if the result is undecided. */
bool goodput_recovery_is_open(const struct goodput_recovery *recovery);
/* Explains a failed or undecided recovery. Adds nothing for the other states. */
void goodput_recovery_explain(const struct goodput_recovery *recovery,
                              const struct goodput_recovery_question *question,
                              const struct run_spec *spec, struct text *text);
/* True if total goodput recovered, but some requests or calls did not. */
bool goodput_recovery_is_partial(const struct goodput_recovery *recovery);

#endif
