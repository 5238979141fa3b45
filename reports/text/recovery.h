/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The tables of the recovery test: one row for each verdict of a configuration, and the probability
 * that a run does not recover. */
#ifndef SQUALL_REPORTS_TEXT_RECOVERY_H
#define SQUALL_REPORTS_TEXT_RECOVERY_H

#include "analysis/outcome/outcome.h"

#include <stdio.h>

/* Prints nothing for a scenario without a `metastability` block. */
[[nodiscard]] bool text_recovery(struct results *results, const struct asked *asked,
                                 const struct outcome *outcome, FILE *out, struct err *err);

#endif
