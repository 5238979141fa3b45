/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The entry point and the system call instruction of arch/standalone.h for arm64. */
#ifndef SQUALL_PROCESS_ARCH_AARCH64_STANDALONE_H
#define SQUALL_PROCESS_ARCH_AARCH64_STANDALONE_H

__asm__(".pushsection .text\n"
        ".balign 4; .globl standalone_start; .hidden standalone_start\n"
        "standalone_start: mov x0, sp; bl standalone_main\n"
        ".popsection");

static inline long standalone_call(long number, const long arguments[3])
{
    long result = 0;
    __asm__ volatile("mov x8, %1; mov x0, %2; mov x1, %3; mov x2, %4; svc 0; mov %0, x0"
                     : "=r"(result)
                     : "r"(number), "r"(arguments[0]), "r"(arguments[1]), "r"(arguments[2])
                     : "x0", "x1", "x2", "x8", "memory");
    return result;
}

#endif
