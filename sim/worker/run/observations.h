/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Collects what a run has seen of its scenario's parts (sim/spec/part.h). */
#ifndef SQUALL_WORKER_OBSERVATIONS_H
#define SQUALL_WORKER_OBSERVATIONS_H

#include "sim/spec/part.h"

struct run_result;
struct world;

/* Adds the observations to the result's metrics, including what the run has left broken. `result`
 * must have its verdict and its hops. */
void observations_export(struct world *world, struct run_result *result);

#endif
