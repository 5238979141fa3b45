/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The entry point and the system call instruction of arch/standalone.h for x86-64. */
#ifndef SQUALL_PROCESS_ARCH_X86_64_STANDALONE_H
#define SQUALL_PROCESS_ARCH_X86_64_STANDALONE_H

__asm__(".pushsection .text\n"
        ".globl standalone_start; .hidden standalone_start\n"
        "standalone_start: mov %rsp, %rdi; call standalone_main\n"
        ".popsection");

static inline long standalone_call(long number, const long arguments[3])
{
    __asm__ volatile("syscall"
                     : "+a"(number)
                     : "D"(arguments[0]), "S"(arguments[1]), "d"(arguments[2])
                     : "rcx", "r11", "memory");
    return number;
}

#endif
