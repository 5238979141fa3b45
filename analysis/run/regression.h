/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The part of a regression test (sim/spec/regression.h) that one run decides. */
#ifndef SQUALL_ANALYSIS_REGRESSION_H
#define SQUALL_ANALYSIS_REGRESSION_H

#include "analysis/run/result.h"
#include "sim/spec/request_flow.h"
#include "sim/spec/run.h"

/* Followed by a load: the start of its first request. */
#define REGRESSION_METRIC_SENT "regression.sent:"
/* Followed by a kind of request other than a read: the time by which a success before the first
 * fault has cleared both that fault and the start of the run. A fix may well reject an early read,
 * which a node has answered from its own state. */
#define REGRESSION_METRIC_SERVED "regression.served:"

/* Adds those metrics. In a regression test, it also clears the gaps that shrinking can cause, and
 * notes what has not happened. `result` must have its faults and its checks. */
void regression_review(const struct run_spec *spec, const struct flows *flows,
                       struct run_result *result);

#endif
