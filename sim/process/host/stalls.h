/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * squall's side of the fault `stall`: its settings, its counts, and the records of its pauses. */
#ifndef SQUALL_PROCESS_STALLS_H
#define SQUALL_PROCESS_STALLS_H

#include "sim/process/host/process.h"

/* These copy the settings to the shared memory, and the counts back. */
void stalls_load(struct process *process);
void stalls_save(struct process *process);
/* Handles RECORD_PAUSE, RECORD_RESUME and RECORD_NO_PAUSES. */
void stalls_record(struct process *process, const struct shm_record *record, const void *data);

/* A computation without system calls, as far as squall has seen it. It begins zeroed. */
struct stalls_stretch {
    uint64_t calls;
    uint32_t spins;
    uint32_t running;
    int64_t cpu_ns;
};

/* Call it at each look at a program that keeps the turn, with the real CPU time since the previous
 * look. On real hardware, a stall would have ended during a much longer computation. If the program
 * then fails, it has probably given up waiting for the stalled thread (blame.h). */
void stalls_watch(struct process *process, struct stalls_stretch *stretch, int64_t used_ns);

#endif
