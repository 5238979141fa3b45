/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The rows of a cell, for both ways to find its id. */
#ifndef SQUALL_ANALYSIS_RESULTS_WRITE_PLAN_H
#define SQUALL_ANALYSIS_RESULTS_WRITE_PLAN_H

#include "analysis/results/results.h"

/* Id of a cell that is known by its identity; each attempt gives another one. */
int64_t write_cell_id(const struct results_identity *identity, int64_t attempt);
/* Adds the cell, or updates the description of the existing one. */
[[nodiscard]] bool write_cell(struct results *results, int64_t cell_id,
                              const struct results_cell *cell, struct err *err);

/* Deletes the outcome of the newest campaign. Its cells are points of an experiment, which has no
 * expectations. */
[[nodiscard]] bool write_no_outcome(struct results *results, struct err *err);

#endif
