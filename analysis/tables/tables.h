/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The fourth phase of an evaluation: the tables and remarks that explain the final claims. It may
 * read details from the results file, but it changes no claim and no figure. */
#ifndef SQUALL_ANALYSIS_TABLES_H
#define SQUALL_ANALYSIS_TABLES_H

#include "analysis/figures/figures.h"
#include "analysis/outcome/outcome.h"
#include "analysis/tables/outage_review.h"

/* An empty table for each row of tables.def, in the arena. */
struct outcome_table *outcome_table_list(struct arena *arena, uint32_t *count);
/* Sets the tables and remarks of the outcome. The answer needs the returned review. */
struct outage_review tables_fill(struct outcome *outcome, const struct figures *figures,
                                 struct query *query);

#endif
