/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds out what a thread waits for: a system call, a lock and its owner, or another thread. */
#ifndef SQUALL_PROCESS_WAITS_H
#define SQUALL_PROCESS_WAITS_H

#include "sim/host/program/stacks.h"
#include "sim/process/host/stack/threads.h"

/* Sets the members of `thread` from `state` to `has_owner_exited`, except the names. */
void waits_describe(const struct threads *threads, uint32_t slot, struct stack_thread *thread);
/* Sets `is_deadlocked`. */
void waits_find_cycles(struct stack_thread *threads, uint32_t count);
/* True if the thread is deadlocked, or has waited for a lock for longer than any healthy one. */
bool waits_is_stuck(const struct stack_thread *thread);
/* The TCP connections of a node that are not accepted, have unread data, or that only the peer has
 * closed. An idle server has none. */
uint32_t waits_count_unserved(const struct shm *shm);

#endif
