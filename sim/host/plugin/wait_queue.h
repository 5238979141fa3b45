/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Futex-style wait queues for a plugin's threads. A thread is a fiber of the node. It waits on an
 * address until another thread wakes the waiters on that address. The interposed C library calls
 * are built on this (interpose_wait.c, interpose_thread.c). */
#ifndef SQUALL_SIM_WAIT_QUEUE_H
#define SQUALL_SIM_WAIT_QUEUE_H

#include "squall.h"

#include <time.h>

#define WAIT_QUEUE_FOR_EVER INT64_MAX

/* Blocks the running fiber for up to `ns` on the node's clock. False: it timed out. */
bool wait_queue_wait(struct sq_env *env, const void *address, sq_time ns);
/* Wakes up to `count` waiters on the address, in FIFO order. Returns the number woken. */
int wait_queue_wake(struct sq_env *env, const void *address, int count);
/* Time left until `time` on a clock of the node; 0 if it has passed. A NULL `time` means never. */
sq_time wait_queue_until(struct sq_env *env, clockid_t clock, const struct timespec *time);

#endif
