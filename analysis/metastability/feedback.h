/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Measures what keeps real programs overloaded in a run that did not recover. It compares the
 * traffic of each hop in two periods of the trigger arm: from the end of the warm-up to the start
 * of the trigger ("before"), and from the end of the trigger to the time limit ("after").
 *
 * The results are metrics of the run. A figure that was not measured has no metric. */
#ifndef SQUALL_ANALYSIS_FEEDBACK_H
#define SQUALL_ANALYSIS_FEEDBACK_H

#include "analysis/run/result.h"
#include "sim/spec/run.h"

/* The prefix, then "CALLER -> GROUP:PORT". Every hop has the first, which is per second. */
#define FEEDBACK_CONNECTIONS_AFTER  "feedback.connections_after "
#define FEEDBACK_CONNECTIONS_BEFORE "feedback.connections_before "
#define FEEDBACK_RATE_AFTER         "feedback.rate_after " /* requests per second */
#define FEEDBACK_RATE_BEFORE        "feedback.rate_before "
/* Requests of the hop, divided by the requests that its caller received. */
#define FEEDBACK_RATIO_AFTER  "feedback.amplification_after "
#define FEEDBACK_RATIO_BEFORE "feedback.amplification_before "
/* Fractions of the requests that ended after the trigger. */
#define FEEDBACK_FAILED    "feedback.failed "
#define FEEDBACK_ABANDONED "feedback.abandoned "
/* Only if the in-flight requests of the hop stay at a limit while those of its caller grow. */
#define FEEDBACK_LIMIT "feedback.in_flight_limit "
#define FEEDBACK_QUEUE "feedback.queue " /* the caller's in-flight requests at the end */
/* The factors by which the caller's bytes per second have grown. */
#define FEEDBACK_SENT_GROWTH     "feedback.sent_growth "
#define FEEDBACK_RECEIVED_GROWTH "feedback.received_growth "
/* The prefix, then "GROUP RESOURCE": the mean utilization of the busiest node after the trigger. */
#define FEEDBACK_UTILIZATION "feedback.utilization "

/* From this growth of its amplification on, a hop multiplies the load. */
#define FEEDBACK_MULTIPLIER_MIN 1.25

/* `result` has its arms and time series. It gets no metrics if it recovered or has no hops. Returns
 * the largest factor by which a hop has multiplied the load, or 0 if none has. The fault mix leaves
 * little time before its first fault, so it passes its `control` arm in place of that period.
 * Otherwise `control` is NULL. */
double feedback_measure(const struct run_spec *spec, const struct run_result *control,
                        struct run_result *result);

#endif
