/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Copies the state that outlives a node's programs out of their shared memory. */
#include "sim/process/host/kept_state.h"

#include "sim/process/host/net/time_wait.h"

void kept_state_set_settings(struct sq_env *env, const struct sysctls *settings)
{
    struct kept_state *kept = kept_state_of(env);
    if (kept->settings == NULL) {
        kept->settings = kernel_alloc(env, sizeof(*kept->settings));
    }
    *kept->settings = *settings;
}

void kept_state_save(struct process *process)
{
    const struct shm *shm = process->shm;
    struct kept_state *kept = kept_state_of(process->env);
    kept->last_id = shm->last_id;
    if (shm->has_written_settings) {
        kept_state_set_settings(process->env, &shm->settings);
    }
    if (shm->hosts.has_siblings && shm->files.segments_made > 0) {
        if (kept->segments == NULL) {
            kept->segments = kernel_alloc(process->env, sizeof(shm->files.segment));
        }
        memcpy(kept->segments, shm->files.segment, sizeof(shm->files.segment));
    }
    time_wait_save(process);
}
