/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Adds the terms of an SLO to the availability estimates (downtime.h): the failed requests, the
 * chance of missing the objective, and the changes that save most downtime. */
#ifndef SQUALL_ANALYSIS_ERROR_BUDGET_H
#define SQUALL_ANALYSIS_ERROR_BUDGET_H

#include "analysis/figures/downtime.h"

#define ERROR_BUDGET_SAME_SHARE 0.05 /* figures that differ by less need no explanation */

/* "99.9% in 30 days" */
const char *error_budget_objective(struct arena *arena, const struct spec_objective *objective);
/* "18%", "0.021%" or "<0.0001%" */
const char *error_budget_percent(struct arena *arena, double share);

#endif
