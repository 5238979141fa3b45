/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the arm64 hosts on which squall cannot provide the machine that cpu.c describes. */
#include "sim/process/arch/host.h"

#include "sim/process/arch/aarch64/decode.h"
#include "sim/process/shm/shm_layout.h"

#include <stddef.h>
#include <sys/auxv.h>
#include <sys/prctl.h>

#define LINE_64_BYTES 4 /* the logarithm of a cache line's words */

const char *arch_host_obstacle(void)
{
    uint64_t caches = 0;
    __asm__("mrs %0, ctr_el0" : "=r"(caches));
    if (getauxval(AT_PAGESZ) != PAGE_BYTES) {
        return "the host's page size is not 4 KiB. Use a kernel or a virtual machine with pages of "
               "4 KiB";
    }
    if (getauxval(AT_RANDOM) < KERNEL_START) { /* it points into the first stack */
        return "the host's virtual addresses have fewer than 48 bits. Use a kernel with "
               "CONFIG_ARM64_VA_BITS_48";
    }
    if ((getauxval(AT_HWCAP) & HWCAP_PACA) != 0 && prctl(PR_PAC_GET_ENABLED_KEYS, 0, 0, 0, 0) < 0) {
        return "the host cannot turn off pointer authentication, whose keys are random. Use Linux "
               "5.13 or later";
    }
    if (decode_bits((uint32_t)caches, 3, 0) < LINE_64_BYTES ||
        decode_bits((uint32_t)caches, 19, 16) < LINE_64_BYTES) {
        return "the CPU's cache lines are shorter than 64 bytes. Use another machine";
    }
    return NULL;
}
