/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Unix stream sockets between the containers of a pod, by a path in a volume or an abstract name.
 * Each container has its own shared memory. There, a program's socket is connected to a proxy: a
 * socket without a description. squall moves the data and the shutdowns from each proxy to the
 * program on the other side. */
#ifndef SQUALL_PROCESS_UNIX_BRIDGE_H
#define SQUALL_PROCESS_UNIX_BRIDGE_H

#include "sim/process/host/process.h"

/* Handles a RECORD_UNIX. If another container listens there, the node gets a proxy of the listener
 * until its programs are idle. */
void unix_bridge_record(struct process *process, const void *data);
/* Call it when the node's programs have become idle. */
void unix_bridge_pump(struct process *process);
/* Call it when the node stops, while it still has its shared memory. */
void unix_bridge_end(struct process *process);

#endif
