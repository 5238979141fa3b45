/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Measures the real CPU time of a node's programs between their turns, and reports it to the engine
 * (sim/host/program/backlog.h). Nothing in the run depends on the readings. */
#ifndef SQUALL_PROCESS_STOPWATCH_H
#define SQUALL_PROCESS_STOPWATCH_H

#include "sim/process/shm/shm_base.h"

#include <stdint.h>
#include <sys/types.h>

struct process;
struct shm_process;

/* The latest readings of the process in one slot. */
struct stopwatch_clocks {
    int32_t pid;
    int32_t real_pid;
    int64_t total_ns;
    int64_t user_ns;
    int64_t charged_ns;
};

struct stopwatch {
    bool is_started;
    uint16_t spins;        /* of the shared memory, at the latest reading */
    uint32_t stride;       /* turns between two readings */
    int64_t turn_began_ns; /* the node's clock */
    int64_t user_left_ns;  /* user time that no report has included */
    /* Since the latest report: */
    uint32_t turns;
    uint32_t steps; /* timers that the node has handled by running ahead */
    uint32_t processes;
    int64_t total_ns;
    int64_t charged_ns;
    struct stopwatch_clocks clocks[SHM_PROCESSES];
};

void stopwatch_before_turn(struct process *process);
/* Call it before the host reaps a process. */
void stopwatch_on_end(struct process *process, pid_t real_pid);
/* `is_long`: squall has had to wait for the turn to end. */
void stopwatch_after_turn(struct process *process, bool is_long);
/* Records interference if CPU time without a cost could bring the process to its RLIMIT_CPU. */
void stopwatch_check_limit(struct process *process, const struct shm_process *own);

#endif
