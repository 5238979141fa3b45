/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The goodput over time of the run that an answer is about. */
#ifndef SQUALL_ANALYSIS_EVALUATE_GOODPUT_H
#define SQUALL_ANALYSIS_EVALUATE_GOODPUT_H

#include "analysis/figures/query.h"
#include "analysis/outcome/outcome.h"

/* Sets the answer's `goodput` and its row. It follows the answer, which has no access to SQL. */
void goodput_load(struct outcome *outcome, struct query *query);

#endif
