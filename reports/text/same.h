/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What a campaign says of keys that made no difference: cells whose runs are the same. */
#ifndef SQUALL_REPORTS_TEXT_SAME_H
#define SQUALL_REPORTS_TEXT_SAME_H

#include "analysis/results/results.h"
#include "analysis/outcome/outcome.h"

#include <stdio.h>

/* Names cells that differ in one key only and gave the same digest for every seed that both have,
 * for keys that are part of what is simulated. Prints nothing without any. */
bool text_same(struct results *results, const struct asked *asked, const struct outcome *outcome,
               uint32_t lines_max, FILE *out, struct err *err);

#endif
