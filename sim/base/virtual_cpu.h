/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The CPU that programs see, as a set of features. Bit i stands for row i of virtual_cpu.def. A
 * virtual CPU is the same on all hosts that can provide it, so its set describes it completely. */
#ifndef SQUALL_BASE_VIRTUAL_CPU_H
#define SQUALL_BASE_VIRTUAL_CPU_H

#include <stdint.h>

/* A set without this bit describes a real CPU. */
#define VIRTUAL_CPU (UINT64_C(1) << 62)

uint64_t virtual_cpu_host(void);
/* The largest virtual CPU that a CPU with these features can provide. */
uint64_t virtual_cpu_within(uint64_t features);
/* That of the host, unless another one has been adopted. */
uint64_t virtual_cpu_current(void);
/* Gives all later runs of this process and its children the CPU of a stored run. It does nothing
 * unless that is a virtual CPU that the host can provide. */
void virtual_cpu_adopt(uint64_t stored);
/* Such as "x86-64-v3", "x86-64-v2 without AES-NI" or "host". */
const char *virtual_cpu_title(uint64_t features);

#endif
