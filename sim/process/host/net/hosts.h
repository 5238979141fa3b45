/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The options `hostname`, `networks` and `extraHosts`, as the node's programs see them. */
#ifndef SQUALL_PROCESS_HOSTS_H
#define SQUALL_PROCESS_HOSTS_H

#include "sim/process/host/process.h"

/* Completes the table of hosts that launch_begin has filled. */
void hosts_configure(struct process *process);

#endif
