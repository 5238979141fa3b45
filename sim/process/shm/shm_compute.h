/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The CPU costs of a program in the shared memory (shm.h).
 *
 * A thread adds the cost of its work to `owed_ns`. Once that reaches a minimum, the thread sends
 * RECORD_COMPUTE at the end of a system call, and waits until the host's simulated CPU has done the
 * work. It then continues before any other thread. While as many threads compute as the node has
 * CPUs, no thread runs, so input waits in sockets and accept queues. */
#ifndef SQUALL_PROCESS_SHM_COMPUTE_H
#define SQUALL_PROCESS_SHM_COMPUTE_H

#include "sim/spec/program_cost.h"

/* Each payment costs the simulation two context switches, so a thread collects smaller costs. */
#define COMPUTE_PAYMENT_NS 20000
/* The least cost of a call. It is the time of a clock reading on Linux, and it ends busy loops. */
#define COMPUTE_CALL_MIN_NS 25

struct shm_compute {
    int64_t cost_ns[COST_COUNT];
    bool has_costs;
    bool is_full;     /* every CPU of the node has a computing thread */
    uint16_t spins;   /* counts the interrupted spin loops, and wraps around */
    uint32_t threads; /* that are computing */
};

#endif
