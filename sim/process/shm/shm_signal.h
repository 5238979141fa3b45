/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Signal generation and timers, as in signal(7). Both squall and the node's kernel link this
 * module, and the holder of the turn may call it. The node's kernel delivers the signals
 * (core/signal.c). */
#ifndef SQUALL_PROCESS_SHM_SIGNAL_H
#define SQUALL_PROCESS_SHM_SIGNAL_H

#include "sim/process/shm/shm.h"

#include <signal.h>

enum signal_effect {
    SIGNAL_IS_IGNORED,
    SIGNAL_IS_HANDLED,
    SIGNAL_STOPS,
    SIGNAL_TERMINATES,
};

/* What the current disposition of a signal does to the process. */
enum signal_effect shm_signal_effect(const struct shm_process *process, int signal);

/* Makes a signal pending and wakes a thread that can take it. False: the queue is full. */
bool shm_signal_send(struct shm *shm, const struct shm_signal *signal);
/* The signals that are pending for the thread in this slot, or for its process. */
uint64_t shm_signal_pending(const struct shm *shm, uint32_t slot);
/* Removes the next pending signal of the set for a thread. False: there is none. */
bool shm_signal_take(struct shm *shm, uint32_t slot, uint64_t signals, siginfo_t *info);
/* Discards these signals for a process and all of its threads. */
void shm_signal_discard(struct shm *shm, uint32_t process, uint64_t signals);
/* Wakes other threads for the process's pending signals, after a thread blocked them or exited. */
void shm_signal_retarget(struct shm *shm, uint32_t process);

/* True for the signals with which a program's own bug ends it. */
static inline bool shm_is_crash_signal(int signal)
{
    return signal == SIGSEGV || signal == SIGBUS || signal == SIGFPE || signal == SIGILL ||
           signal == SIGTRAP || signal == SIGABRT;
}

/* Stops all threads of a process until SIGCONT or SIGKILL. */
void shm_process_stop(struct shm *shm, struct shm_process *process, int signal);
/* Tells the parent about process->event: wakes wait(2), and sends SIGCHLD. */
void shm_process_notify(struct shm *shm, const struct shm_process *process);

/* Sends the signals of expired timers, and updates shm->timer_ns and each cpu_timer_ns. */
void shm_timers_update(struct shm *shm);

#endif
