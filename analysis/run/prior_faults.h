/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The kinds of fault by which the runs of one failure are divided into groups. */
#ifndef SQUALL_ANALYSIS_PRIOR_FAULTS_H
#define SQUALL_ANALYSIS_PRIOR_FAULTS_H

#include "analysis/run/result.h"

enum prior_fault { PRIOR_CRASH = 1, PRIOR_POWER_LOSS = 2, PRIOR_DISK_FAULT = 4 };

/* The bits of one injection, from its stored words. */
uint32_t prior_faults_of(const char *kind, const char *action);
/* Stores the bits of the faults of `spoiled` until `time_ns` in its repetition, whose own faults
 * differ (FACT_SPOILED_FAULTS). */
void prior_faults_keep(const struct run_result *spoiled, int64_t time_ns,
                       struct run_result *repetition);

#endif
