/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Converts a plan to the expectations used to evaluate its results (analysis/outcome/asked.h). */
#ifndef SQUALL_CAMPAIGN_QUESTION_H
#define SQUALL_CAMPAIGN_QUESTION_H

#include "analysis/outcome/asked.h"
#include "analysis/results/results.h"
#include "sim/input/plan.h"

struct question_options {
    const int64_t *cell_ids; /* ids of the plan's cells in `results` */
    const char *const *sets; /* --set of the command line */
    uint32_t set_count;
    const char *folder; /* results directory for replay commands; NULL: the default */
};

/* Fills `asked`, whose memory belongs to the plan. Seeds that a gate or a precision target no
 * longer needs are determined from `results`, as in a campaign. Fails if they cannot be read. */
[[nodiscard]] bool question_of_plan(struct plan *plan, const struct question_options *options,
                                    struct results *results, struct asked *asked, struct err *err);

/* Stores the planned runs in the results file before any is run, so that a reader during the
 * campaign, or after a kill, knows which are missing. */
[[nodiscard]] bool question_keep(struct plan *plan, const int64_t *cell_ids,
                                 struct results *results, struct err *err);

/* The seeds of the plan as it would be written, "1..20,42", in its arena. */
const char *question_seeds(struct plan *plan);

/* True if the seed is in the plan, a struct plan. A callback for results_choose. */
bool question_is_asked(const void *plan, uint64_t seed);

#endif
