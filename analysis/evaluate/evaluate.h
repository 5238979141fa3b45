/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Evaluates the stored runs of a campaign. docs/internals/architecture.md describes the phases. */
#ifndef SQUALL_ANALYSIS_EVALUATE_H
#define SQUALL_ANALYSIS_EVALUATE_H

#include "analysis/outcome/outcome.h"

struct point_ramp;

/* Evaluates the stored runs of the requested cells. It prints and stores nothing. The outcome
 * refers to strings of `asked`, which must outlive it. On failure `err` is set, and there is
 * nothing to release. */
[[nodiscard]] bool outcome_judge(struct results *results, const struct asked *asked,
                                 struct outcome *outcome, struct err *err);
/* The same for the points of an experiment (points.h). */
[[nodiscard]] bool outcome_judge_points(struct results *results, const struct asked *asked,
                                        const struct point_ramp *ramps, struct outcome *outcome,
                                        struct err *err);
/* Adds the failure stories that the results file has so far. */
[[nodiscard]] bool outcome_load_stories(struct outcome *outcome, struct results *results,
                                        struct err *err);
/* True if the stored story of the failure's run is about that failure. */
bool outcome_has_story(const struct outcome *outcome, struct results *results,
                       const struct outcome_failure *failure);
/* An outcome of a campaign that could not be carried out or read: nothing but its status. */
void outcome_init_failed(struct outcome *outcome, const char *scenario, const char *file,
                         int status);
/* Stores the requested work and its claims in the results file, outside any digest. `is_whole`: all
 * runs of the cells were evaluated, so threshold values and decomposition terms are also stored as
 * rows of the cells. */
[[nodiscard]] bool outcome_store(struct results *results, const struct asked *asked,
                                 const struct outcome *outcome, bool is_whole, struct err *err);

#endif
