/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Adds the terms of an SLO to the availability estimates (downtime.h): the failed requests, the
 * chance of missing the objective, and the changes that save most downtime. */
#ifndef SQUALL_ANALYSIS_ERROR_BUDGET_H
#define SQUALL_ANALYSIS_ERROR_BUDGET_H

#include "analysis/figures/downtime.h"

#define ERROR_BUDGET_SAME_SHARE 0.05 /* figures that differ by less need no explanation */

enum budget_state { BUDGET_MET, BUDGET_UNDECIDED, BUDGET_MISSED };

enum budget_state error_budget_state(const struct outcome_downtime *row,
                                     const struct spec_objective *objective);
/* The worst state of the cell's services. It is undecided if the cell has no estimate. */
enum budget_state error_budget_of_cell(const struct outcome *outcome, uint32_t cell,
                                       const struct spec_objective *objective);
/* "99.9% in 30 days" */
const char *error_budget_objective(struct arena *arena, const struct spec_objective *objective);
/* "18%", "0.021%" or "<0.0001%" */
const char *error_budget_percent(struct arena *arena, double share);

#endif
