/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Decides whether pods become ready and stay so, in the startup phase and after the time limit.
 * Between those, the kubelet's restarts are no violation.
 *
 * A pod may need another one, which may be in a long backoff. The wait therefore lasts as long as
 * any pod can still make progress. After that, a pod in a restart loop fails process.runs, and so
 * does one that is not ready, unless it may be a standby. */
#ifndef SQUALL_SIM_POD_WATCH_H
#define SQUALL_SIM_POD_WATCH_H

#include "sim/host/program/services.h"

struct node;
struct world;

/* All of these accept a run without pods. */

/* Call at the beginning of the startup phase, and at the time limit before the faults end. */
void pod_watch_begin(struct world *world);
/* Call at time 0. */
void pod_watch_end(struct world *world);
/* A node outside the pods has become ready. */
void pod_watch_on_progress(struct world *world);
/* True if a pod can still become ready, or has just done so. */
bool pod_watch_is_recovering(const struct world *world);

/* Two closing steps (sim/run.c). The second reports the pods that have not recovered, and returns
 * false. */
bool pod_watch_begin_waiting(struct world *world);
bool pod_watch_is_over(const struct world *world);
bool pod_watch_report(struct world *world);

/* Reports the cause of a startup phase that has failed. False: no pod explains it. */
bool pod_watch_report_startup(struct world *world);
/* For services.h, with a container. NULL: its pod is running well, or has been reported. */
const char *pod_watch_problem(const struct node *node);
enum services_wait pod_watch_wait_of(const struct node *node);

#endif
