/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The committed memory of a node, and the out-of-memory killer. Both squall and the node's kernel
 * link this module, and the holder of the turn may call it.
 *
 * The host decides which pages are resident, so squall counts the pages that a program may write
 * instead, as Linux does with vm.overcommit_memory=2. loader/space.h counts them for one process.
 * Only the node's main program and its descendants count. The commands and clients that squall
 * starts are exempt, so that a fault cannot break the test itself. */
#ifndef SQUALL_PROCESS_SHM_MEMORY_H
#define SQUALL_PROCESS_SHM_MEMORY_H

#include <stdint.h>

#define SHM_OWN_BYTES         (UINT64_C(1) << 20) /* that squall's code touches in each process */
#define SHM_MACHINE_BYTES     (INT64_C(4) << 30)
#define SHM_OOM_SCORE_ADJ_MAX 1000 /* its negative exempts a process from the killer */

struct shm;

/* squall sets the limits, and collects and clears the counts. */
struct shm_memory {
    uint64_t fail_bytes;   /* an allocation that would exceed it fails; 0: no limit */
    uint64_t kill_bytes;   /* above it, a process is killed; 0: no limit */
    uint64_t limit_bytes;  /* that the control group shows; 0: no limit */
    uint64_t excess_bytes; /* touched memory above it sets `has_excess`; 0: nothing is watched */
    bool has_excess;       /* it comes from the host, so it must not affect the run */
    bool has_cgroup;       /* even without a CPU quota */
    bool kills_all;        /* `kill_bytes` ends the main program, as with memory.oom.group */
    uint64_t committed_bytes;
    uint64_t shared_bytes; /* of all mappings of shared memory so far, which commit nothing */
    uint64_t memfd_count;  /* that the programs have created */
    uint64_t
        grown_bytes; /* that they may have touched since the last REQUEST_SAMPLE; of the host */
    uint64_t peak_bytes;
    uint64_t allocations; /* under a limit */
    uint64_t exceeded;    /* of these, the ones that failed or caused a kill */
};

struct shm_process_memory {
    uint64_t bytes;           /* its part of shm_memory.committed_bytes */
    uint64_t peak_bytes;      /* the most that it had committed at the start of a memory call */
    int64_t peak_private_kib; /* the same without the untouched parts of stacks */
    int64_t faults;           /* the host's count of page faults that `grown_bytes` includes */
    int32_t original_pid;     /* the real process of a snapshot that this one is a copy of, or 0 */
    bool is_counted;          /* false: it is exempt, or it is ending */
    bool is_borrowing;        /* it uses its parent's memory, after vfork(2) */
    bool has_failed;          /* an allocation has failed, and the log says so */
};

/* A process that the killer has killed, or whose first allocation has failed. */
struct shm_memory_event {
    uint64_t bytes; /* of the process, or of the allocation */
    int32_t pid;
    bool is_kill;
    char name[16];
};

static inline bool shm_memory_is_limited(const struct shm_memory *memory)
{
    return memory->fail_bytes != 0 || memory->kill_bytes != 0;
}

/* Sets the committed memory of a process, unless it is exempt. */
void shm_memory_set(struct shm *shm, uint32_t process, uint64_t bytes);
/* The process no longer counts. */
void shm_memory_release(struct shm *shm, uint32_t process);
/* True if the node is above `kill_bytes`. */
bool shm_memory_is_exhausted(const struct shm_memory *memory);
/* Sends SIGKILL to the process whose size and oom_score_adj give the highest score, or to the
 * newest of equal ones. False: there is none. */
bool shm_memory_kill(struct shm *shm, struct shm_memory_event *event);

#endif
