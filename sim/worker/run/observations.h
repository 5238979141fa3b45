/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Collects what a run has seen of its scenario's parts (sim/spec/part.h). */
#ifndef SQUALL_WORKER_OBSERVATIONS_H
#define SQUALL_WORKER_OBSERVATIONS_H

#include "sim/spec/part.h"

#include "analysis/recovery/fault_span.h"

struct reference_run;
struct run_result;
struct world;

/* Adds the observations to the result's metrics, including what the run has left broken. `result`
 * must have its verdict and its hops. */
void observations_export(struct world *world, struct reference_run *reference,
                         struct run_result *result);

/* A model with one steady load and no fault records no flows, but may still collapse. */
void observations_add_stop(struct world *world, struct fault_gap stop, struct run_result *result);

/* A diagnosis has decided what the run could only note: the outages of the loads that its arms
 * continue. Those that the `longer` run has too stay, unless it is NULL. */
void observations_clear_outages(const struct run_spec *spec, const struct run_result *longer,
                                struct run_result *result);
/* The diagnosis of a harmed run has no result, so those loads are untested. */
void observations_doubt_recovery(const struct run_spec *spec, struct run_result *result);

#endif
