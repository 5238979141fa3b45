/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A node that a fault has stopped forever must not answer the final reads with its old data. Nor
 * may a replica catch up through it. */
#ifndef SQUALL_SIM_FAULT_PERMANENT_H
#define SQUALL_SIM_FAULT_PERMANENT_H

#include "sim/base/node_set.h"

struct fault_set;

/* As fault_heal, but such nodes stay down. */
void fault_heal_temporary(struct fault_set *set);
/* A loss is a fault without an end that stops, freezes or isolates its nodes, or drops their idle
 * connections. Returns the start of the latest active one, or INT64_MAX. */
int64_t fault_latest_loss_ns(const struct fault_set *set);
/* As fault_heal, but the losses last until fault_end_permanent. */
void fault_heal_but_losses(struct fault_set *set);
bool fault_has_kept_losses(const struct fault_set *set);
/* Ends the faults that a healing has left. False: there are none. If the final reads
 * need their nodes, a pass would rest on disks that were to be lost, so it is put in doubt. */
bool fault_end_permanent(struct fault_set *set, bool is_needed);

/* The nodes that a fault without an end has stopped or cut off, or whose disk or memory it has
 * broken. They owe no recovery, although the end of the run heals them. */
struct node_set fault_lost_nodes(const struct fault_set *set);
/* Kills the node's program for the rest of the run, after the faults have healed. */
void fault_leave_down(struct fault_set *set, uint32_t node);
/* Likewise partitions the node from `peers`. */
void fault_leave_cut_off(struct fault_set *set, uint32_t node, const struct node_set *peers);

#endif
