/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The third phase of an evaluation: finds the reasons to distrust a claim (sim/spec/doubt.def). */
#ifndef SQUALL_ANALYSIS_DOUBTS_H
#define SQUALL_ANALYSIS_DOUBTS_H

#include "analysis/claims/judging.h"

/* Adds a claim for each doubt, and withdraws the failures that a doubt may explain. */
void doubts_apply(struct judging *judging);

#endif
