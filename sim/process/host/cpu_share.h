/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Measures whether a worker and its programs have their CPU to themselves. Then sched_yield(2)
 * passes the turn faster than sleeping on a futex does. On a shared CPU, each yield would give a
 * whole time slice to another process. The answer affects only the speed of a run. */
#ifndef SQUALL_PROCESS_CPU_SHARE_H
#define SQUALL_PROCESS_CPU_SHARE_H

#include "sim/process/host/process.h"

/* A node counts while it has its shared memory. */
void cpu_share_add(struct process *process);
void cpu_share_remove(const struct process *process);
/* The real CPU time of a node's programs since its boot. */
int64_t cpu_share_used_ns(const struct process *process);
/* The answer for the last few milliseconds. It is cheap enough for every turn. */
bool cpu_share_is_whole(void);

#endif
