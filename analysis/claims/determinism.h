/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Evaluates the seeds that were run twice: by a recheck, or by two campaigns that were merged. */
#ifndef SQUALL_ANALYSIS_OUTCOME_DETERMINISM_H
#define SQUALL_ANALYSIS_OUTCOME_DETERMINISM_H

#include "analysis/claims/judging.h"

/* Two digests under equal conditions are nondeterminism. Two digests from hosts that differ have an
 * unknown cause, and make the outcome UNKNOWN. */
void determinism_judge(struct judging *judging);

#endif
