/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Puts a thread to sleep that spins on memory, in a state that does not depend on the host.
 *
 * Samples arrive at times that the host chooses, so they only start a probe, which single-steps the
 * thread. The program cannot notice a probe that proves no endless loop (loop.h). Every endless
 * loop is proved sooner or later, and its thread is then stepped to the loop's origin. Its counters
 * skip whole periods, so the thread has a state that it would also reach on a fast CPU. */
#ifndef SQUALL_PRELOAD_SPIN_H
#define SQUALL_PRELOAD_SPIN_H

#include <signal.h>
#include <ucontext.h>

/* Handles a sample of the running thread. Where steps are interpreted, it may sleep here. */
void spin_on_sample(ucontext_t *context);
/* Call it for every other signal that interrupts the program. True: the signal is a step of a
 * probe, for spin_on_step. Any other signal ends the probe. */
bool spin_claim_signal(const siginfo_t *info, ucontext_t *context);
/* The thread may sleep here. */
void spin_on_step(int signal, siginfo_t *info, void *context);

#endif
