/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The committed memory of a node's real programs, and the limits that faults put on it. Faults
 * write the limits between events, and the model `process` writes the rest. This state outlives the
 * boots of a node. */
#ifndef SQUALL_SIM_PROGRAM_MEMORY_H
#define SQUALL_SIM_PROGRAM_MEMORY_H

#include <stdint.h>

struct sq_env;

struct program_memory {
    /* Above these limits, an allocation fails or the largest process is killed. 0: no limit. */
    uint64_t fail_bytes;
    uint64_t kill_bytes;
    uint64_t committed_bytes; /* when the programs last ran */
    uint64_t peak_bytes;
    uint32_t zombies;     /* when the programs were last idle */
    uint64_t allocations; /* under a limit */
    uint64_t exceeded;    /* of these, the ones that failed or caused a kill */
    /* See struct shm_sizes. The first is an input of the run, and the second a result. */
    bool has_host_sizes;
    int64_t size_error_kib;
    bool has_low_estimate; /* a program has read a resident size below the host's figure */
};

/* The memory limit of the node's pod, in bytes. 0: it has none, because a container has none. */
uint64_t program_memory_pod_limit(struct sq_env *env);

#endif
