/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Notes the loads, requests and services that a run left broken although no check asks about them.
 * They stay untested (sim/spec/part.h). */
#ifndef SQUALL_WORKER_FINAL_OUTAGE_H
#define SQUALL_WORKER_FINAL_OUTAGE_H

struct run_result;
struct world;

/* `result` must have its verdict, its hops and the observations of its services. */
void final_outage_observe(struct world *world, struct run_result *result);

#endif
