/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The reference benchmark: a fixed amount of integer and memory work, whose CPU time tells the
 * speed of a machine. Scenarios contain its results (`system.cpuReference`), so the work must never
 * change. */
#ifndef SQUALL_WORKER_CPU_REFERENCE_H
#define SQUALL_WORKER_CPU_REFERENCE_H

#include <stdint.h>

#define CPU_REFERENCE_REPETITIONS_MAX 64

struct cpu_reference {
    int64_t median_ns;
    int64_t spread_thousandths; /* by how much the upper quartile exceeds the lower one */
    int64_t machine;            /* a hash of the CPU's model name, below 2^32 */
};

struct cpu_reference cpu_reference_measure(uint32_t repetitions);
/* The latest short measurement of this process, which is repeated if it is a few seconds old. Its
 * median is also what measured runs scale their CPU time by (cpu_recording_host_ns). */
struct cpu_reference cpu_reference_recent(void);

#endif
