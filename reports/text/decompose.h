/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The summary section on decompositions: the sources of downtime, episodes that did not recover,
 * and whether a run with accelerated faults agrees. */
#ifndef SQUALL_REPORTS_TEXT_DECOMPOSE_H
#define SQUALL_REPORTS_TEXT_DECOMPOSE_H

#include "analysis/outcome/outcome.h"

#include <stdio.h>

/* With `is_quiet`, prints only findings. */
void text_decompositions(const struct asked *asked, const struct outcome *outcome, bool is_quiet,
                         FILE *out);

#endif
