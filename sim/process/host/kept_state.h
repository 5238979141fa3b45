/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The state of a node's kernel that outlives its programs. Only a power loss clears it. */
#ifndef SQUALL_PROCESS_KEPT_STATE_H
#define SQUALL_PROCESS_KEPT_STATE_H

#include "sim/host/program/kernel.h"
#include "sim/process/shm/shm.h"

#define KEPT_PORTS 32

/* A port in TIME_WAIT. The times are those of kernel_now. */
struct kept_port {
    uint32_t port;
    struct shm_time_wait wait;
};

struct kept_state {
    int32_t last_id; /* the latest pid or tid; 0: none */
    struct kept_port ports[KEPT_PORTS];
};

static inline struct kept_state *kept_state_of(struct sq_env *env)
{
    return kernel_memory(env, sizeof(struct kept_state));
}

#endif
