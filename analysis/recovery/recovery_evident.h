/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Asks the rule for recovery during a run. The answer decides the length of that run, so it uses
 * only counts, and no second run. Whatever would need a statistical test is not evident. */
#ifndef SQUALL_ANALYSIS_RECOVERY_EVIDENT_H
#define SQUALL_ANALYSIS_RECOVERY_EVIDENT_H

#include "analysis/recovery/recovery_review.h"

/* True if no request was bad in the last VERDICT_HOLD_NS of the flows, each kind of request has
 * occurred in that time, and each kind of call between programs has been seen again. */
bool recovery_is_evident(const struct recovery_terms *terms);

#endif
