/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Keeps a worker and its programs on one CPU. Only one of them runs at a time, and passing the turn
 * takes three times as long if it has to wake another CPU. */
#ifndef SQUALL_PROCESS_CPU_PIN_H
#define SQUALL_PROCESS_CPU_PIN_H

#include <sys/types.h>

/* Called before a node starts its programs, which inherit the CPU. The first call chooses it. */
void cpu_pin_acquire(void);
/* Called when a node's programs have ended. After the last call, the worker may move again. */
void cpu_pin_release(void);
/* Chooses the CPU again. Existing programs stay where they are, until they join. */
void cpu_pin_renew(void);
void cpu_pin_join(pid_t pid);

#endif
