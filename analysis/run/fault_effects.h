/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Stores the effects of a run's faults in its result. Each `counts` array has one entry per fault
 * of the spec. NULL means that nothing was counted. */
#ifndef SQUALL_ANALYSIS_FAULT_EFFECTS_H
#define SQUALL_ANALYSIS_FAULT_EFFECTS_H

#include "analysis/run/result.h"
#include "sim/spec/fault_power.h"
#include "sim/spec/run.h"

/* Returns the number of faults that changed something. */
uint32_t fault_effects_add(const struct run_spec *spec, const struct fault_count *counts,
                           struct run_result *result);
/* Adds the metrics on unsynced data for each power loss. */
void fault_effects_add_power(const struct run_spec *spec, const struct power_count *counts,
                             struct run_result *result);

#endif
