/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Fails process.runs if threads of a node are deadlocked. A deadlock lasts, so squall looks for one
 * only before the node's processes end. That adds no event to the run. Long waits for locks that
 * prove no deadlock are recorded as interference. */
#ifndef SQUALL_PROCESS_DEADLOCK_H
#define SQUALL_PROCESS_DEADLOCK_H

#include "sim/process/host/process.h"

/* Before the node stops or goes down, and for REQUEST_EXIT. */
void deadlock_check(struct process *process);
/* At the end of the run. It also keeps the goroutines that wait for locks, to explain a failure. */
void deadlock_finish(struct process *process);

#endif
