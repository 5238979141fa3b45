/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What a campaign says of its variants: differences on the same seeds (compare.h). */
#ifndef SQUALL_REPORTS_TEXT_COMPARE_H
#define SQUALL_REPORTS_TEXT_COMPARE_H

#include "analysis/results/results.h"
#include "analysis/outcome/outcome.h"

#include <stdio.h>

/* Prints nothing when no cells are variants of each other, and nothing of those whose seeds all
 * came out alike. */
bool text_differences(struct results *results, const struct asked *asked,
                      const struct outcome *outcome, FILE *out, struct err *err);

#endif
