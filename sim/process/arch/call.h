/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Real system calls, for the code that runs inside programs. */
#ifndef SQUALL_PROCESS_ARCH_CALL_H
#define SQUALL_PROCESS_ARCH_CALL_H

#include <stdint.h>
#include <sys/syscall.h>

struct syscall_args {
    long arg[6];
};

/* Makes a system call that the seccomp filter lets through. No other code can. Returns the result
 * or -errno. */
long real_syscall(long number, const struct syscall_args *args);
#define REAL(number, ...)  real_syscall(number, &(struct syscall_args){__VA_OPT__({__VA_ARGS__})})
#define ARG(pointer)       ((long)(uintptr_t)(pointer))
#define POINTER(type, arg) ((type *)(uintptr_t)(arg))

#endif
