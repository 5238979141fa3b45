/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The names, networks and published ports of containers, as the node's programs see them. */
#ifndef SQUALL_PROCESS_HOSTS_H
#define SQUALL_PROCESS_HOSTS_H

#include "sim/process/host/process.h"

/* Completes the table of hosts that launch_begin has filled. */
void hosts_configure(struct process *process);
/* Takes over the other nodes' new addresses in subnets. */
void hosts_update(struct process *process);
/* Handles a RECORD_ADDRESSES, which may have a struct shm_neighbor_request. */
void hosts_record(struct process *process, const void *data, size_t size);

#endif
