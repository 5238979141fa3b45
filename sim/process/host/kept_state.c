/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Copies the state that outlives a node's programs out of their shared memory. */
#include "sim/process/host/kept_state.h"

#include "sim/process/host/net/time_wait.h"

void kept_state_save(struct process *process)
{
    const struct shm *shm = process->shm;
    struct kept_state *kept = kept_state_of(process->env);
    kept->last_id = shm->last_id;
    if (shm->has_written_settings) {
        if (kept->settings == NULL) {
            kept->settings = kernel_alloc(process->env, sizeof(*kept->settings));
        }
        *kept->settings = shm->settings;
    }
    time_wait_save(process);
}
