/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A node that a fault has stopped forever must not answer the final reads with its old data. */
#ifndef SQUALL_SIM_FAULT_PERMANENT_H
#define SQUALL_SIM_FAULT_PERMANENT_H

#include "sim/base/node_set.h"

struct fault_set;

/* As fault_heal, but such nodes stay down. */
void fault_heal_temporary(struct fault_set *set);
/* Ends the faults that fault_heal_temporary has left. False: there are none. If the final reads
 * need their nodes, a pass would rest on disks that were to be lost, so it is put in doubt. */
bool fault_end_permanent(struct fault_set *set, bool is_needed);

/* The nodes that a fault without an end has stopped or cut off, or whose disk or memory it has
 * broken. They owe no recovery, although the end of the run heals them. */
struct node_set fault_lost_nodes(const struct fault_set *set);
/* Kills the node's program for the rest of the run, after the faults have healed. */
void fault_leave_down(struct fault_set *set, uint32_t node);

#endif
