/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Collects what a run has seen of its scenario's parts (sim/spec/part.h). */
#ifndef SQUALL_WORKER_OBSERVATIONS_H
#define SQUALL_WORKER_OBSERVATIONS_H

struct run_result;
struct world;

/* Adds the observations to the result's metrics. Call it when the result has its faults and hops,
 * and before the world's
 * notes are copied, because it may add some. */
void observations_export(struct world *world, struct run_result *result);

#endif
