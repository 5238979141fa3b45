/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The verdicts of a scenario that may depend on the speed of the CPU. With measured CPU time or
 * derived costs, some runs are repeated at half or double speed, or with preemption
 * (sim/worker/run/control/speed_variants.h). A run stores one value per question and speed as a
 * metric, and judge_speed and judge_preemption compare them. The values do not depend on the limits
 * of thresholds, so those can be edited. */
#ifndef SQUALL_ANALYSIS_SPEED_QUESTION_H
#define SQUALL_ANALYSIS_SPEED_QUESTION_H

#include "analysis/run/result.h"
#include "sim/spec/judging.h"
#include "sim/spec/run.h"
#include "sim/spec/threshold.h"

#define SPEED_NEVER 1e30 /* stands for an infinite recovery time */

/* In percent of the scenario's speed. SPEED_PREEMPTED is that speed with preemption. */
enum speed { SPEED_PREEMPTED = 0, SPEED_HALF = 50, SPEED_OWN = 100, SPEED_DOUBLE = 200 };

/* What an experiment reports on each of its points (points.h). */
enum point_figure { POINT_NONE, POINT_VERDICT, POINT_RECOVERY_TIME, POINT_GOODPUT };

/* An iterator, and its current question. A threshold's value is the one that the run has by itself.
 * Other values are 1 for a failure and 0 for a pass.
 *
 *     for (struct speed_question at = {.spec = spec}; speed_next_question(&at);) { ... } */
struct speed_question {
    const struct run_spec *spec;
    uint32_t next;
    /* Both are NULL for the recovery test, or for the diagnosis of a run without one. */
    const struct spec_threshold *threshold;
    const struct spec_check *check; /* an `eventually` */
};

/* The metric of a run whose variant at half speed violates a safety check. */
#define SPEED_METRIC_UNSAFE "speed.50 safety"
/* The same for the variant with preemption. */
#define SPEED_METRIC_RACE "speed.0 safety"
/* The metric of a run whose threads have overlapped, so that preemption could change it. */
#define SPEED_METRIC_OVERLAP "speed.0 overlap"

/* True if the programs' CPU time has been measured on the host, in each run or for derived costs.
 */
bool speed_is_uncertain(const struct run_spec *spec);
/* True if the scenario would have a question with derived costs. */
bool speed_has_question(const struct run_spec *spec);
/* True if its speed is uncertain, and it does not accept verdicts that depend on that. */
bool speed_is_confirmed(const struct run_spec *spec);
/* The same for early results. The scenario may still accept those of single groups. */
bool speed_may_preempt(const struct run_spec *spec);
bool speed_next_question(struct speed_question *at);
void speed_metric_name(const struct speed_question *question, enum speed speed,
                       char name[RESULT_METRIC_SIZE]);
/* NaN: the run does not answer the question. */
double speed_value(const struct speed_question *question, const struct run_result *result);
bool speed_is_answered(const struct speed_question *question, const struct run_result *result);
bool speed_passes(const struct speed_question *question, double value);
/* A point's figure in one run, from 0 (the best) to 1 (the worst). */
struct point_loss {
    double value; /* NaN: the run does not tell */
    double noise; /* a smaller difference between two runs means nothing */
};
struct point_loss speed_point_loss(const struct run_spec *spec, enum point_figure figure,
                                   const struct run_result *result);
/* False for `eventually` checks and for the checks of the recovery test. */
bool speed_is_safety_check(const struct run_spec *spec, const char *name);

#endif
