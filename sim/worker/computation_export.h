/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Adds the programs' uncharged CPU time (sim/spec/computation.h) to the result of a run. */
#ifndef SQUALL_WORKER_COMPUTATION_EXPORT_H
#define SQUALL_WORKER_COMPUTATION_EXPORT_H

#include "analysis/run/result.h"
#include "sim/worker/cpu_reference.h"

struct run_spec;
struct world;

void computation_export(const struct world *world, struct run_result *result);
/* Raises the peak utilization and the figures on probes to those of another arm. */
void computation_adopt(const struct run_result *arm, struct run_result *result);
/* Adds the reference benchmarks from before and after a run with measured CPU time. */
void computation_add_references(const struct cpu_reference references[2],
                                struct run_result *result);
/* The group that would have stalled for that long, and beyond an open load's timeout; or NULL. */
const char *computation_find_overload(const struct run_spec *spec, const struct run_result *result,
                                      int64_t length_ns);
/* Adds to the group's figure EPISODE_FIGURE_OVERLOAD. */
void computation_add_overload(struct run_result *result, const char *group, double seconds);

#endif
