/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The rule for loops that clients may not see (loop_rule.c). `work` holds the struct result_work of
 * the arms so far, including the control. */
#ifndef SQUALL_ANALYSIS_LOOP_RULE_H
#define SQUALL_ANALYSIS_LOOP_RULE_H

#include "analysis/run/result.h"

#define LOOP_ROUNDS_PER_S_MAX 2 /* faster work has no rounds that a reader would notice */

/* True if the arm has signs of extra work or of a lagging replica. Only a longer arm can tell. */
bool loop_rule_suspects(const struct vec *work, enum run_arm arm);
/* The replica that has stayed behind in this arm, or NULL. */
const struct result_work *loop_rule_stuck_replica(const struct vec *work, enum run_arm arm);
/* True if more replicas often lag in this arm than in the control. */
bool loop_rule_has_lag(const struct vec *work, enum run_arm arm);
/* True if the doubled arm has lasting work that is large. */
bool loop_rule_has_large_work(const struct vec *work);
/* True if the mitigation has ended some of that. The probe arm must have been run. */
bool loop_rule_has_ended_work(const struct vec *work);

/* True for a row of the doubled arm with extra work until the end, even if it is only a log line.
 */
bool loop_rule_lasts(const struct vec *work, const struct result_work *row);
/* True if the probe arm lacks the extra work of that row. */
bool loop_rule_has_ended(const struct vec *work, const struct result_work *row);
/* The amount per 1,000 s after the first quarter. */
uint64_t loop_rule_rate(const struct result_work *row);
/* The row of that arm with this work, which is empty if the arm has none. */
const struct result_work *loop_rule_row(const struct vec *work, enum run_arm arm,
                                        const struct work_subject *subject);
/* True if that row of the doubled arm has grown by more than `factor`, by which retries have
 * multiplied the requests. */
bool loop_rule_outweighs_retries(const struct vec *work, const struct result_work *row,
                                 double factor);

#endif
