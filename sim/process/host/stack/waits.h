/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds out what a thread waits for: a system call, a lock and its owner, or another thread. */
#ifndef SQUALL_PROCESS_WAITS_H
#define SQUALL_PROCESS_WAITS_H

#include "sim/host/program/stacks.h"
#include "sim/process/host/stack/threads.h"

/* Sets the members of `thread` from `state` to `needs_sibling`, except the names. */
void waits_describe(const struct threads *threads, uint32_t slot, struct stack_thread *thread);
/* Sets `is_deadlocked` for the threads in a cycle of owners, and for those whose own lock, or that
 * of an exited thread, is abandoned. Without these, it is set for the waiters for locks in a
 * process whose threads all wait for each other. While a process exits, only cycles count. The
 * report has all threads and `unserved`, and `now_ns` is the time of the node. */
void waits_find_deadlocks(const struct shm *shm, struct stack_report *report, int64_t now_ns);
/* Signs of a deadlock that prove none. The first is a long wait for the thread's own lock, or for
 * that of an exited thread. The second is a wait for most of the life of the process, while the
 * node neglects connections, or answers none while the owner is unknown and a sibling waits for
 * another lock. A known owner must not be busy with one long call. */
bool waits_seems_abandoned(const struct shm *shm, const struct stack_thread *thread,
                           const struct stack_report *report, int64_t now_ns);
bool waits_seems_deadlocked(const struct shm *shm, const struct stack_thread *thread,
                            const struct stack_report *report, int64_t now_ns);
/* Counts the frames of locking functions as a library's, also if the program contains them. */
void waits_mark_lock_frames(struct stack_thread *thread);
/* True if the thread has waited for a lock for longer than any healthy one. */
bool waits_is_stuck(const struct stack_thread *thread);
/* The same for a wait without a timeout. */
bool waits_is_endless(const struct stack_thread *thread);
/* The TCP connections of a node that are not accepted, have unread data, or that only the peer has
 * closed. An idle server has none. */
uint32_t waits_count_unserved(const struct shm *shm);
/* True if the node has such connections, and has not answered on any for SHM_STUCK_NS. */
bool waits_is_neglecting(const struct shm *shm, const struct stack_report *report, int64_t now_ns);

#endif
