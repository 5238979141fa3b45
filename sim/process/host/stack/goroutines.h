/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the goroutines of a Go process that wait for a sync.Mutex or a sync.RWMutex. It needs
 * neither symbols nor debug files. Go's locks have no owners, so they are deadlocked only if
 * nothing else in the process can continue.
 *
 * Call these functions outside the node (stacks_call_outside). No thread may run (threads.h). */
#ifndef SQUALL_PROCESS_GOROUTINES_H
#define SQUALL_PROCESS_GOROUTINES_H

#include "sim/process/host/stack/unwind.h"

#define GOROUTINES_MAX 8

/* The waiters of a node, with one goroutine for each distinct stack and lock. */
struct goroutines {
    struct goroutine {
        uint32_t process; /* index in shm->process */
        bool is_deadlocked;
        uint64_t lock;     /* the address of its semaphore */
        int64_t waited_ns; /* 0: unknown, as for a sync.RWMutex */
        struct unwound unwound;
    } waiters[GOROUTINES_MAX];
    uint32_t count;
};

/* `report` lists all threads of the node. A process in which a thread can run has no waiters here.
 * While a goroutine makes a system call, only the waits of a known, long duration count. */
void goroutines_find(struct goroutines *found, struct process *process,
                     const struct stack_report *report);
/* Appends the waiters to the threads of the report. */
void goroutines_report(const struct goroutines *found, struct process *process,
                       struct stack_report *report);

#endif
