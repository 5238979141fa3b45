/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Counts the host's CPUs that this process can use for parallel work. No simulation may depend on
 * this number. */
#ifndef SQUALL_BASE_HOST_CPUS_H
#define SQUALL_BASE_HOST_CPUS_H

#include <stdint.h>

/* The smallest of the affinity mask's size, the CPU quota and `maximum`, but at least 1. */
uint32_t host_cpus_usable(uint32_t maximum);
/* The smallest CPU quota of a process's cgroups (v1 or v2) and their ancestors, rounded up to whole
 * CPUs, or UINT32_MAX if there is none. `process` is a directory such as /proc/self. */
uint32_t host_cpus_quota(const char *process);

#endif
