/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Keeps a worker and its programs on one CPU. Only one of them runs at a time, and passing the turn
 * takes three times as long if it has to wake another CPU.
 *
 * An instruction that squall has not replaced, such as cpuid, can tell a program its CPU. Runs that
 * are compared must therefore use the same one, so a process keeps its first choice until it calls
 * cpu_pin_begin_order. */
#ifndef SQUALL_BASE_CPU_PIN_H
#define SQUALL_BASE_CPU_PIN_H

#include <sys/types.h>

/* Lets a worker choose again. If it `repeats` a run, all runs of the order use one CPU. */
void cpu_pin_begin_order(bool repeats);
/* Called before a node starts its programs, which inherit the CPU. The first call chooses it. */
void cpu_pin_acquire(void);
/* Called when a node's programs have ended. After the last call, the worker may move again. */
void cpu_pin_release(void);
/* Chooses the CPU again, unless it is kept. Existing programs stay there until they join. */
void cpu_pin_renew(void);
void cpu_pin_join(pid_t pid);

#endif
