/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A worker's timer of real CPU time. When it expires, the run ends after the current event, as one
 * that has reached time.cpuLimit. If that event continues for another tenth of the limit, the code
 * loops without advancing virtual time, and the worker dies of SIGPROF. A SIGPROF from another
 * process kills it immediately. */
#ifndef SQUALL_WORKER_CPU_ALARM_H
#define SQUALL_WORKER_CPU_ALARM_H

#include <stdint.h>

struct world;

/* Call it once per process, before the timer is set. */
void cpu_alarm_init(struct world *world);
/* Sets the timer for a run that has already used `spent_ns`. A limit of 0 stops the timer. */
void cpu_alarm_set(int64_t limit_ns, int64_t spent_ns);

#endif
