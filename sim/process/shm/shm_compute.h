/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The CPU costs of a program in the shared memory (shm.h).
 *
 * A thread adds the cost of its work to `owed_ns`. Once that reaches a minimum, the thread sends
 * RECORD_COMPUTE at the end of a system call, and waits until the host's simulated CPU has done the
 * work. It then continues before any other thread. While as many threads compute as the node has
 * CPUs, or while its quota throttles one, no thread runs. Input then waits in sockets and accept
 * queues. */
#ifndef SQUALL_PROCESS_SHM_COMPUTE_H
#define SQUALL_PROCESS_SHM_COMPUTE_H

#include "sim/process/shm/shm_base.h"
#include "sim/spec/cpu_quota.h"
#include "sim/spec/program_cost.h"

/* Each payment costs the simulation two context switches, so a thread collects smaller costs. */
#define COMPUTE_PAYMENT_NS 20000
/* The least cost of a call. It is the time of a clock reading on Linux, and it ends busy loops. */
#define COMPUTE_CALL_MIN_NS 25

/* What squall knows of the locks of a process with several threads. */
enum shm_locks {
    LOCKS_UNKNOWN, /* a lock may serialize work that the simulation does in parallel */
    LOCKS_TIMED,   /* measured time is paid at its calls of libc's lock functions */
    LOCKS_GLOBAL,  /* an interpreter's global lock lets one thread compute at a time */
};

/* What one lock around the work of several threads would do. */
struct shm_parallelism {
    uint32_t threads; /* that are on the simulated CPU */
    uint32_t pauses;  /* of the node, at since_ns */
    int64_t since_ns;
    int64_t delay_ns; /* the work that one CPU would have left undone by then */
};

struct shm_process_compute {
    uint32_t locks;           /* enum shm_locks */
    uint32_t switch_requests; /* counts the requests for its interpreter's global lock */
    bool shares_locks;        /* with other processes, possibly, and squall does not time them */
    bool counts_as_sharing;   /* in shm_compute.sharing, while any of its threads computes */
    struct shm_parallelism parallelism;
};

/* CFS bandwidth control. The counters are those of cpu.stat. */
struct shm_quota {
    int64_t ns;         /* per period; 0: there is no limit */
    int64_t left_ns;    /* in the current period */
    int64_t end_ns;     /* of that period, on the node's monotonic clock */
    bool has_throttled; /* in that period */
    uint32_t threads;   /* that wait for the next period */
    int64_t used_ns;
    int64_t periods;
    int64_t throttled_periods;
    int64_t throttled_ns;
};

/* What has happened out of order, because measured code runs before its time is paid. */
struct shm_misorder {
    int64_t late_ns;      /* the longest wait of a signal, a timeout or a thread switch */
    int64_t deadlines;    /* the computations that an alarm or a timeout may have cancelled */
    int64_t early_ns_max; /* the longest time by which a result may have been sent too early */
    int64_t early_ns;     /* the sum of that time over all sends */
    int64_t early_sends;  /* that may have depended on a state which a computation has skipped */
    int64_t skipped_ns;   /* the length of such computations, if they kept other threads waiting */
    int64_t overlaps;     /* the computations and outputs of other threads during a payment */
};

/* What the threads that share its memory have done while a thread pays for measured code. */
struct shm_stretch {
    bool is_paying;
    uint32_t outputs;
    int64_t timer_ns; /* the shortest wait that has timed out; SHM_NEVER: none */
};

struct shm_compute {
    int64_t cost_ns[COST_COUNT];
    bool has_costs;
    bool owes_start;
    uint32_t requests; /* that the programs have read; squall collects and clears it */
    bool is_full;      /* every CPU of the node has a computing thread, or the node is throttled */
    uint16_t spins;    /* counts the interrupted spin loops, and wraps around */
    uint32_t threads;  /* that are computing */
    uint32_t incurred; /* a bit for each cost; squall collects and clears it after each turn */
    struct shm_quota quota;
    struct shm_misorder misorder;   /* squall collects and clears it */
    struct shm_parallelism sharing; /* each process that shares locks counts as one thread */
    struct shm_process_compute process[SHM_PROCESSES];
    struct shm_stretch stretch[SHM_THREADS];
};

static inline void shm_compute_update(struct shm_compute *compute, uint32_t cpus)
{
    compute->is_full = compute->threads == cpus || compute->quota.threads > 0;
}

#endif
