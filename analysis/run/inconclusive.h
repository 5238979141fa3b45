/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Marks the undecided checks of a run that only random faults have left without evidence. The run
 * keeps its verdict. analysis/figures/inconclusive_runs.c decides what such runs do to a campaign.
 */
#ifndef SQUALL_ANALYSIS_INCONCLUSIVE_H
#define SQUALL_ANALYSIS_INCONCLUSIVE_H

#include "analysis/check/gap.h"
#include "analysis/run/result.h"
#include "sim/spec/request_flow.h"
#include "sim/spec/run.h"

/* Records why a check is undecided. GAP_OTHER removes the mark. */
void inconclusive_mark(struct run_result *result, const char *check, enum gap_kind gap);
enum gap_kind inconclusive_gap(const struct run_result *result, const char *check);
/* Removes the marks that random faults do not explain. It needs the result's faults and hops. */
void inconclusive_review(const struct run_spec *spec, const struct flows *flows,
                         struct run_result *result);

#endif
