/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Pauses inside computation, for the fault `stall`. A thread that reaches a breakpoint
 * (pause_points.h) or a lock sleeps there, so that others run between two of its instructions.
 *
 * A breakpoint fires once, and its first hit pauses only sometimes. System calls put spent
 * breakpoints back at random, and these pause at one of their next hits. Hot code therefore costs a
 * few traps for each pause, and rare code is nearly always armed. */
#ifndef SQUALL_PRELOAD_PAUSE_H
#define SQUALL_PRELOAD_PAUSE_H

#include <signal.h>
#include <stdint.h>
#include <ucontext.h>

/* The process has created a thread, or has mapped writable shared memory. Without either, a pause
 * could do no more than a stall after a system call. */
void pause_on_thread(void);
void pause_on_shared(uint64_t address, uint64_t size);
/* Call it at the end of each counted system call. */
void pause_after_call(void);
/* The process is about to exit. Its other threads may get time to see what it has torn down. */
void pause_before_exit(void);
/* A breakpoint of BREAKPOINT_PAUSE has fired. */
void pause_at_breakpoint(ucontext_t *context);
/* Only one of BREAKPOINT_MAP has. */
void pause_in_map(ucontext_t *context);
/* Selects one of the places inside an operation, from 1 to `count`; 0: the one before it. */
uint64_t pause_draw_inside(uint64_t count);

/* The calls of locks until the next pause at one; 0: none is planned. */
extern uint32_t pause_locks_left;
/* Call it on the program's stack if pause_locks_left is not 0. `address` lies in the instruction of
 * the caller before which the thread would pause. */
void pause_count_lock(uintptr_t address);
/* Handles the signal with which that function enters the node's kernel. False: it is another. */
bool pause_at_lock(const siginfo_t *info, ucontext_t *context);

#endif
