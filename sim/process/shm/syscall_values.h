/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The constants of the rows of syscalls.def that reach the host, and of their sets. */
#ifndef SQUALL_PROCESS_SYSCALL_VALUES_H
#define SQUALL_PROCESS_SYSCALL_VALUES_H

#include <sys/mman.h>
#include <sys/resource.h>

#include <linux/mman.h> /* after that of libc, whose enumerations it would break */
#ifdef __x86_64__
#include <asm/prctl.h>
#endif

#endif
