/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Verifies that this build of squall reproduces the runs that another build stored. */
#ifndef SQUALL_CAMPAIGN_REUSE_CHECK_H
#define SQUALL_CAMPAIGN_REUSE_CHECK_H

#include "analysis/results/results.h"
#include "sim/worker/pool.h"

#define REUSE_CHECK_PERCENT         5
#define REUSE_CHECK_DIFFERENCE_SIZE 160

enum reuse_check_outcome {
    REUSE_CHECK_PASSED, /* also if there is nothing to compare */
    REUSE_CHECK_FAILED,
    REUSE_CHECK_CUT, /* is_cancelled */
};

/* True if the cell is in the file and was last extended by another build of squall. */
bool reuse_check_is_needed(const struct results_found *found);

/* Repeats REUSE_CHECK_PERCENT of the stored runs that the plan would reuse, at least one. `found`:
 * the cells in the file. Uses all of `pool` except the callbacks for orders and deliveries. On a
 * mismatch, `difference` names the run. */
[[nodiscard]] bool reuse_check_run(struct results *results, const struct pool_options *pool,
                                   const struct results_found *found,
                                   enum reuse_check_outcome *outcome,
                                   char difference[REUSE_CHECK_DIFFERENCE_SIZE], struct err *err);

#endif
