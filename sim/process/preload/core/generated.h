/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Replaces the queries of the CPU (arch/cpu.h) in code that a program generates as it starts, as
 * HotSpot does. The beginning of its first writable and executable mappings is watched: it is
 * really either writable or executable, and is searched whenever it becomes executable. The watch
 * ends with the first query there, or after some faults. It has no effect on the run. */
#ifndef SQUALL_PRELOAD_GENERATED_H
#define SQUALL_PRELOAD_GENERATED_H

#include <signal.h>
#include <stdint.h>
#include <ucontext.h>

/* Takes the arguments of an mmap(2) that has succeeded, with the resulting address. */
void generated_on_map(const long *arg);
/* Call it before a call unmaps, replaces, moves or protects a range. */
void generated_forget(long address, long size);
/* Call it before each system call, because the host's kernel may write to the memory. */
void generated_before_call(void);
/* True if the watch has caused the fault. The instruction can then run again. */
bool generated_handle_fault(const siginfo_t *info, const ucontext_t *context);
void generated_on_query(uintptr_t address);

#endif
