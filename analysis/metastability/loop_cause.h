/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Names the loop of a recovery test that has failed: the node, what it repeats, how often, and its
 * log lines. */
#ifndef SQUALL_ANALYSIS_LOOP_CAUSE_H
#define SQUALL_ANALYSIS_LOOP_CAUSE_H

#include "analysis/run/result.h"
#include "sim/base/text.h"
#include "sim/spec/run.h"

/* A sentence without a full stop. `result` has its arms and their work, and a hidden harm. */
void loop_cause_explain(struct text *out, const struct run_spec *spec,
                        const struct run_result *result);
/* If the decided result has a loop, makes that its cause, and adds the gauges for its chart. A
 * retry storm stays the cause if its factor (feedback_measure) is larger than the loop's. */
void loop_cause_add(const struct run_spec *spec, double retry_factor, struct run_result *result);

#endif
