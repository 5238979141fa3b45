/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Verifies that this build of squall reproduces the runs that another build stored. */
#ifndef SQUALL_CAMPAIGN_PROOF_H
#define SQUALL_CAMPAIGN_PROOF_H

#include "analysis/results/results.h"
#include "sim/worker/pool.h"

#define PROOF_PERCENT         5
#define PROOF_DIFFERENCE_SIZE 160

enum proof_outcome {
    PROOF_HELD, /* or there is nothing to compare */
    PROOF_FAILED,
    PROOF_CUT, /* is_cancelled */
};

/* True if the cell is in the file and was last extended by another build of squall. */
bool proof_is_needed(const struct results_found *found);

/* Repeats PROOF_PERCENT of the stored runs that the plan would reuse, at least one. `found`: the
 * cells in the file. Uses all of `pool` except the callbacks for orders and deliveries. On a
 * mismatch, `difference` names the run. */
bool proof_run(struct results *results, const struct pool_options *pool,
               const struct results_found *found, enum proof_outcome *outcome,
               char difference[PROOF_DIFFERENCE_SIZE], struct err *err);

#endif
