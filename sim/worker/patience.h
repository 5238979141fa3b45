/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A watchdog for a process that runs code under test and may block indefinitely. */
#ifndef SQUALL_WORKER_PATIENCE_H
#define SQUALL_WORKER_PATIENCE_H

#include <stdint.h>
#include <sys/types.h>

#define PATIENCE_TICK_NS INT64_C(1000000000) /* polling interval */

/* Zero-initialised before the first poll. */
struct patience {
    int64_t cpu_ns;         /* its CPU time at the last poll */
    uint32_t blocked_ticks; /* consecutive polls at which it slept and had used no CPU */
};

/* True if the process has slept, using no CPU time, for as long as a run with that CPU limit may
 * compute. Call it once per tick. */
bool patience_is_over(struct patience *patience, pid_t pid, int64_t cpu_limit_ns);

#endif
