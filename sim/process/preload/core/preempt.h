/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Preempts measured code between any two instructions, if shm_recording.is_preemptive is set. The
 * thread pays its time there, so other threads see the states that it passes through. A timer of
 * the host chooses the instructions. Such a run therefore cannot be replayed. */
#ifndef SQUALL_PRELOAD_PREEMPT_H
#define SQUALL_PRELOAD_PREEMPT_H

#include <signal.h>
#include <ucontext.h>

/* Starts the timer of the calling process, unless it is running. */
void preempt_arm(void);
/* Call it for each SHM_SAMPLE_SIGNAL, even if another process has the turn. */
void preempt_on_signal(const siginfo_t *info);
/* That signal has interrupted the running thread outside the node's kernel. It may wait here. */
void preempt_thread(ucontext_t *context);

#endif
