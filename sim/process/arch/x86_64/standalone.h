/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The entry point and system calls of a file that runs as part of a program, without libc. The
 * seccomp filter traps these calls like the program's own. One source file includes this header. */
#ifndef SQUALL_PROCESS_ARCH_STANDALONE_H
#define SQUALL_PROCESS_ARCH_STANDALONE_H

/* The including file defines this function. `stack` points to argc, which argv follows. */
__attribute__((visibility("hidden"))) _Noreturn void standalone_main(const long *stack);

__asm__(".pushsection .text\n"
        ".globl standalone_start; .hidden standalone_start\n"
        "standalone_start: mov %rsp, %rdi; call standalone_main\n"
        ".popsection");

/* Returns the result or -errno. */
static inline long standalone_call(long number, const long arguments[3])
{
    __asm__ volatile("syscall"
                     : "+a"(number)
                     : "D"(arguments[0]), "S"(arguments[1]), "d"(arguments[2])
                     : "rcx", "r11", "memory");
    return number;
}

#endif
