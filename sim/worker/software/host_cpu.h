/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The vendor and model of the host's real CPU. They enter no digest, and only help to explain why a
 * run differs on another machine. */
#ifndef SQUALL_WORKER_HOST_CPU_H
#define SQUALL_WORKER_HOST_CPU_H

#include "sim/base/arena.h"

/* Describes the first CPU of a text in the format of /proc/cpuinfo, as in "AuthenticAMD, AMD
 * EPYC 7763, family 25, model 1". NULL: the text names none. */
const char *host_cpu_describe(const char *cpuinfo, struct arena *arena);
/* True if this host answers a cpuid that squall has not replaced. */
bool host_cpu_exposes_cpuid(void);
/* Describes this host's CPU, with HOST_CPU_UNTRAPPED if that applies. */
const char *host_cpu_read(struct arena *arena);

#endif
