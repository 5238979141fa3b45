/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The state of a node's kernel that outlives its programs. Only a power loss clears it. */
#ifndef SQUALL_PROCESS_KEPT_STATE_H
#define SQUALL_PROCESS_KEPT_STATE_H

#include "sim/host/program/kernel.h"
#include "sim/process/host/process.h"

struct kept_state {
    int32_t last_id;          /* the latest pid or tid; 0: none */
    uint64_t first_stream_id; /* lower ones are from before a power loss; 0: not set yet */
    uint32_t wait_count;
    uint32_t wait_room;
    struct shm_time_wait *waits;  /* their times are those of kernel_now */
    struct sysctls *settings;     /* NULL: no program has changed them */
    struct shm_segment *segments; /* that a container of a pod has left; NULL: none */
    struct shm_added_list added;
};

static inline struct kept_state *kept_state_of(struct sq_env *env)
{
    return kernel_memory(env, sizeof(struct kept_state));
}

/* The node's next start has these settings. */
void kept_state_set_settings(struct sq_env *env, const struct sysctls *settings);
/* Call it when the process has ended, before its connections are closed. */
void kept_state_save(struct process *process);

#endif
