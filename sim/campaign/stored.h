/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A campaign loaded from its results file, for reevaluation without the scenario file and without
 * running anything. */
#ifndef SQUALL_CAMPAIGN_STORED_H
#define SQUALL_CAMPAIGN_STORED_H

#include "analysis/outcome/outcome.h"
#include "sim/base/text.h"
#include "sim/input/plan.h"

struct stored {
    struct scenario *scenario;
    struct plan plan;
    struct asked asked;
    const char *there;  /* seeds that the file has, "1..100" */
    uint64_t vague;     /* as in struct results_choice */
    bool is_experiment; /* opening failed because it is an experiment */
    bool is_whole;      /* all runs of the file are selected */
};

/* Opens the newest campaign. `seeds` selects the seeds to evaluate; NULL: those it planned. Queries
 * on `results` then see only these. Sets `err` on failure, for example if the file contains an
 * experiment, which has no expectations. */
[[nodiscard]] bool stored_open(struct stored *stored, struct results *results, const char *seeds,
                               struct err *err);
/* Completes the outcome with data that only the file has: the original lines of the scenario and,
 * with `has_digest`, the file's digest, which requires reading all of it. Queries then see all runs
 * again. */
[[nodiscard]] bool stored_complete(struct results *results, bool has_digest,
                                   struct outcome *outcome, struct err *err);
void stored_close(struct stored *stored);

#endif
