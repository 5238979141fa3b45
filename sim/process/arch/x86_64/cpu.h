/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What the other files for x86-64 need to know about the virtual CPU. */
#ifndef SQUALL_PROCESS_ARCH_X86_64_CPU_H
#define SQUALL_PROCESS_ARCH_X86_64_CPU_H

#include <stdint.h>

#define X86_STATE_SSE 3 /* with the x87 registers */
#define X86_STATE_AVX 4

/* Its registers, as bits of XCR0. 0: programs see the host's CPU. */
uint64_t x86_virtual_state(void);

#endif
