/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Copies a run's utilization and tier traffic into its result (analysis/run/usage_names.h). */
#ifndef SQUALL_WORKER_USAGE_EXPORT_H
#define SQUALL_WORKER_USAGE_EXPORT_H

#include "analysis/run/result.h"
#include "sim/core/world.h"

/* Call after world_finish and judge_finish. Time series are added only if the result keeps its
 * own. */
void usage_export(const struct world *world, struct run_result *result);

#endif
