/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The summary's tables of downtime per year, of the gain from more replicas, and of the causes. */
#ifndef SQUALL_REPORTS_TEXT_DOWNTIME_H
#define SQUALL_REPORTS_TEXT_DOWNTIME_H

#include "analysis/figures/downtime.h"

#include <stdio.h>

/* Prints nothing if the outcome has no downtime estimate. */
void text_downtime(const struct outcome *outcome, FILE *out);
/* "nodes=3 writes", in the arena. */
const char *text_downtime_name(const struct outcome *outcome, const struct outcome_downtime *row,
                               struct arena *arena);
/* Why the confidence interval is unreliable or wide; NULL: it is not. */
const char *text_downtime_doubt(const struct outcome_downtime *row);

#endif
