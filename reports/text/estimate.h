/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The part of a summary that shows availability estimates. */
#ifndef SQUALL_REPORTS_TEXT_ESTIMATE_H
#define SQUALL_REPORTS_TEXT_ESTIMATE_H

#include "analysis/outcome/outcome.h"

#include <stdio.h>

/* Prints the downtime or data loss of all cells, and then the methods; nothing if there are no
 * estimates. */
void text_estimates(const struct asked *asked, const struct outcome *outcome, FILE *out);

#endif
