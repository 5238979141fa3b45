/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The summary's list of unmet requests (sim/spec/unmet.h). */
#ifndef SQUALL_REPORTS_TEXT_UNMET_H
#define SQUALL_REPORTS_TEXT_UNMET_H

#include "analysis/outcome/outcome.h"

#include <stdio.h>

/* Prints each unmet request once, however many cells have it. Quiet: only those that decide the
 * exit status, without a heading. */
void text_unmet(const struct outcome *outcome, bool is_quiet, FILE *out);
/* The warnings about interference, which belong next to the verdict. */
void text_warnings(const struct outcome *outcome, bool is_quiet, FILE *out);

#endif
