/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The NodeChaos actions join and leave, for nodes that run real programs.
 *
 *     join    NODE_SPARE  -> the command -> NODE_JOINING: it boots and becomes ready -> NODE_MEMBER
 *     leave   NODE_MEMBER -> NODE_LEAVING: the command, then the program stops       -> NODE_LEFT
 *
 * An injection only queues a change. The changes of a group run their commands and stops one at a
 * time, in order. A change counts as an effect of its fault when it is complete. Any other outcome
 * is reported as a failed command of that fault. */
#ifndef SQUALL_SIM_FAULT_MEMBERSHIP_H
#define SQUALL_SIM_FAULT_MEMBERSHIP_H

#include "sim/host/node.h"
#include "sim/spec/fault.h"

struct fault_process;
struct fault_set;

/* Does the node's membership allow this selector of the fault to match it? */
bool membership_allows(const struct fault_process *process, const struct spec_selector *selector,
                       const struct node *node);
/* Changes the membership, and what depends on it. No program may be the caller. */
void membership_set(struct node *node, enum node_membership membership);
/* Can a join or a leave select the node now? */
bool membership_can_change(const struct fault_set *set, const struct node *node);
/* True until the changes of this fault process are complete or have failed. */
bool membership_awaits(const struct fault_process *process);
/* True while a change can still make progress by itself. */
bool membership_is_changing(const struct fault_set *set);
/* Call at `time.limit`. Changes that have not begun are dropped. */
void membership_heal(struct fault_set *set);
/* Call at the end of the run. Reports the changes that are not complete. */
void membership_finish(struct fault_set *set);

#endif
