/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The summary's list of failures: grouped by signature where that says more, and otherwise the
 * shortest runs that did not pass. */
#ifndef SQUALL_REPORTS_TEXT_FINDINGS_H
#define SQUALL_REPORTS_TEXT_FINDINGS_H

#include "analysis/outcome/outcome.h"

#include <stdio.h>

void text_findings(const struct asked *asked, const struct outcome *outcome, bool is_quiet,
                   FILE *out);
/* For the default summary: one run for each kind of failure, that of the headline first. */
void text_failures(const struct asked *asked, const struct outcome *outcome, FILE *out);
/* True if the default summary can omit this threshold's claim. The table of a decided sweep marks
 * every crossing, so each threshold needs only one run to replay: the answer's, or else the first.
 */
bool text_is_repetition(const struct outcome *outcome, const struct outcome_claim *claim);
/* The warnings about known bugs that no run showed. */
void text_unmatched(const struct outcome *outcome, FILE *out);

#endif
