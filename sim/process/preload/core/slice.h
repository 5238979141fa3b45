/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Measures the real CPU time of a program's code between two system calls, and charges it through
 * the recording (shm_recording.h). Without `system.cpuTime: measured`, these functions do nothing.
 */
#ifndef SQUALL_PRELOAD_SLICE_H
#define SQUALL_PRELOAD_SLICE_H

#include <stdint.h>

struct loop;

/* Call these whenever the running thread enters and leaves the program's code. */
void slice_resume(void);
void slice_suspend(bool has_trapped);
/* After slice_suspend: waits until the simulated CPU has done the slice's work. Every run of a seed
 * must call it at the same points. */
void slice_pay(void);
/* Suspends and pays between two system calls. The same rule applies. */
void slice_split(void);

/* A sample has found the running thread at this instruction. */
void slice_on_sample(uint64_t instruction);
/* Replaces slice_suspend for a thread that spins. It drops the time that the detection has taken.
 */
void slice_suspend_in_loop(const struct loop *loop);

#endif
