/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Faults that squall places late in a run: random ones that leave no time to recover, and the
 * reset that ends a fault mix. */
#ifndef SQUALL_ANALYSIS_LATE_FAULTS_H
#define SQUALL_ANALYSIS_LATE_FAULTS_H

#include "analysis/outcome/judging.h"

/* Call once the rows of the checks are loaded. */
void judge_late_faults(struct judging *judging);
/* `failure->struck`, and the fault mix's final reset if the failure closely follows that. */
const char *judging_with_reset(struct judging *judging, const struct outcome_failure *failure);

#endif
