/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Further episodes for the losses of data that ordinary episodes miss. In each group, one fails a
 * node right after the acknowledgement of a write. One fails all nodes of the first group, because
 * a store in memory loses data only with its last node. Others fail a node after another has been
 * away, because every node of a real cluster has been away at some time.
 *
 * Example: a follower skips the writes of its absence. No client notices its return, but the next
 * failover to it loses those writes. */
#ifndef SQUALL_SIM_HIDDEN_LOSSES_H
#define SQUALL_SIM_HIDDEN_LOSSES_H

#include "sim/worker/episode/episodes.h"

/* Call it after long_absences_measure. */
void hidden_losses_find(struct episodes *episodes);
/* Stores the episodes that follow a return (EPISODE_METRIC_MISSED). */
void hidden_losses_store(const struct episodes *episodes, struct run_result *result);
/* The label of the first of them that has lost a write. False: none has. */
bool hidden_losses_name(const struct episodes *episodes, char label[EPISODE_LABEL_SIZE]);

#endif
