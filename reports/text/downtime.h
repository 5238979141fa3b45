/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The summary's tables of downtime per year, the gain from more replicas, the causes and data loss.
 */
#ifndef SQUALL_REPORTS_TEXT_DOWNTIME_H
#define SQUALL_REPORTS_TEXT_DOWNTIME_H

#include "analysis/figures/downtime.h"

#include <stdio.h>

/* The outcome must have an estimate. */
void text_downtime(const struct outcome *outcome, struct arena *arena, FILE *out);
/* "nodes=3 writes", in the arena. */
const char *text_downtime_name(const struct outcome *outcome, const struct outcome_downtime *row,
                               struct arena *arena);
/* Why the confidence interval is unreliable or wide; NULL: it is not. */
const char *text_downtime_doubt(const struct outcome_downtime *row);

#endif
