/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The entry point and system calls of a file that runs as part of a program, without libc. The
 * seccomp filter traps these calls like the program's own. One source file includes this header. */
#ifndef SQUALL_PROCESS_ARCH_STANDALONE_H
#define SQUALL_PROCESS_ARCH_STANDALONE_H

/* The including file defines this function. `stack` points to argc, which argv follows. */
[[noreturn]] __attribute__((visibility("hidden"))) void standalone_main(const long *stack);
/* Returns the result or -errno. */
static inline long standalone_call(long number, const long arguments[3]);

#ifdef __x86_64__
#include "sim/process/arch/x86_64/standalone.h"
#else
#include "sim/process/arch/aarch64/standalone.h"
#endif

#endif
