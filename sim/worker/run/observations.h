/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Collects what a run has seen of its scenario's parts (sim/spec/part.h). */
#ifndef SQUALL_WORKER_OBSERVATIONS_H
#define SQUALL_WORKER_OBSERVATIONS_H

#include "sim/spec/part.h"

struct run_result;
struct world;

/* Adds the observations to the result's metrics. */
void observations_export(struct world *world, struct run_result *result);
/* Adds or replaces one observation. */
void observations_set(struct run_result *result, enum part_kind kind, const char *name,
                      int64_t value);

#endif
