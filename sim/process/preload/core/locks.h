/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Keeps the work under a program's locks serial on a node with several CPUs. A thread computes in
 * no virtual time and pays later, so it would otherwise pay after it has released the lock. */
#ifndef SQUALL_PRELOAD_LOCKS_H
#define SQUALL_PRELOAD_LOCKS_H

#include <stdint.h>

/* True if the process pays its measured time in locks_on_call. */
extern bool locks_are_timed;

/* True for CPython and Ruby, once they have created a thread. */
bool locks_have_global_lock(void);
/* The process creates a thread. Sets its enum shm_locks. */
void locks_on_thread(void);
/* The process may have loaded a library. */
void locks_on_code(void);
/* Call it on the program's stack before a lock is taken or released, if locks_are_timed. NULL
 * stands for the locks inside libc's output functions. */
void locks_on_call(const void *lock);
/* Others would spin while the holder pays, so a spin lock is not timed. */
void locks_on_spin_lock(void);
/* The process uses a file lock. Measured time is paid under it, but fixed costs are not. */
void locks_on_file_lock(void);
/* A wait for a futex has timed out. An interpreter's thread then asks for the global lock. */
void locks_on_timeout(int64_t waited_ns);
/* Call these around each payment. Under a global lock, the first waits for the earlier threads. */
void locks_begin_payment(void);
void locks_end_payment(void);

#endif
