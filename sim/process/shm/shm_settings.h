/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The options `sysctls` and `ulimits` in the shared memory (shm.h). `shm->settings` has a member
 * for each row of sim/spec/sysctl.def, such as tcp_rmem[SYSCTL_SIZE_MAX]. Programs may change them
 * at any time. */
#ifndef SQUALL_PROCESS_SHM_SETTINGS_H
#define SQUALL_PROCESS_SHM_SETTINGS_H

#include "sim/process/shm/shm_task.h"
#include "sim/spec/sysctl.h"

/* The resource limits of each process that squall starts, by resource. */
struct shm_ulimits {
    bool is_set[SHM_LIMITS];
    struct shm_limit limit[SHM_LIMITS];
};

#endif
