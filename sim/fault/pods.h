/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The NodeChaos actions delete, rollout and drain, and what other faults mean for pods.
 *
 * A deletion takes no time, unless it is rolling. A rollout or a drain lasts until Kubernetes has
 * finished it, and only then counts as an effect of its fault. One that does not finish is reported
 * as a failed command of that fault. */
#ifndef SQUALL_SIM_FAULT_PODS_H
#define SQUALL_SIM_FAULT_PODS_H

#include "sim/spec/fault.h"

struct fault_process;
struct fault_set;
struct node;
struct world;

/* For the actions that need pods: does the node's state allow the fault? */
bool pods_can_inject(const struct spec_fault *fault, const struct node *node);
/* Adds the other containers of the affected pods, if the fault is one of their machines. For a
 * rollout, it adds the other pods of their workloads. */
void pods_widen(struct fault_process *process);
/* True while a drain with a duration keeps new pods off the node's machine. */
bool pods_is_cordoned(const struct node *node);
/* True until the operations of this fault process have finished. */
bool pods_awaits(const struct fault_process *process);
/* Call after each pass of a controller. Finishes the operations that are complete. */
void pods_advance(struct fault_set *set);

/* Call at `time.limit`. Reports the operations that the load had to see finished. */
void pods_heal(struct fault_set *set);
/* A closing step of the run, which waits for the last operation of a repeated fault. */
bool pods_begin_waiting(struct world *world);
bool pods_have_finished(const struct world *world);
/* Call at the end of the run. Reports the operations that have not finished. */
void pods_finish(struct world *world);

#endif
