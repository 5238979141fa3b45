/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Keeps the work under a program's locks serial on a node with several CPUs. A thread computes in
 * no virtual time and pays later, so it would otherwise pay after it has released the lock. */
#ifndef SQUALL_PRELOAD_LOCKS_H
#define SQUALL_PRELOAD_LOCKS_H

#include <stdbool.h>

/* True if the process pays its measured time in locks_on_call. */
extern bool locks_are_timed;

/* The process creates a thread. Sets its enum shm_locks. */
void locks_on_thread(void);
/* Call it on the program's stack before a lock is taken or released, if locks_are_timed. */
void locks_on_call(const void *lock);
/* Call these around each payment. Under a global lock, the first waits for the earlier threads. */
void locks_begin_payment(void);
void locks_end_payment(void);

#endif
