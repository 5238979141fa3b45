/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The summary's few lines on what the runs reached. The report and JSON have the full lists. */
#ifndef SQUALL_REPORTS_TEXT_REACH_H
#define SQUALL_REPORTS_TEXT_REACH_H

#include "analysis/outcome/outcome.h"

#include <stdio.h>

void text_reach(const struct outcome *outcome, bool is_quiet, FILE *out);
/* The two parts of it that the default summary has. */
void text_missed_assertions(const struct outcome *outcome, FILE *out);
void text_reach_warning(const struct outcome *outcome, FILE *out);

#endif
