/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The interface through which `squall calibrate` measures a running node (shm_meter.h). */
#include "models/models.h"
#include "sim/process/host/process.h"

#include <sys/epoll.h>

bool models_meter_begin(struct sq_env *env)
{
    const struct process *process = process_of(env);
    if (process->is_client) {
        return false;
    }
    /* has_costs keeps threads from sleeping after many calls, which would add context switches. */
    process->shm->compute.has_costs = true;
    memset(process->shm->compute.cost_ns, 0, sizeof(process->shm->compute.cost_ns));
    process->shm->meter.is_on = true;
    return true;
}

/* Sockets take turns. */
void models_meter_release(struct sq_env *env, void *count)
{
    struct shm *shm = process_of(env)->shm;
    const uint32_t sockets = shm->net.socket_end + 1;
    uint32_t left = *(const uint32_t *)count;
    for (uint32_t i = 0; i < sockets && left > 0; i++) {
        const uint32_t index = shm->meter.next_socket++ % sockets;
        struct shm_socket *socket = &shm->net.socket[index];
        if (socket->is_held) {
            socket->is_held = false;
            shm_notify(shm, socket->description, EPOLLIN | EPOLLRDNORM);
            left--;
        }
    }
    run_until_idle(process_of(env));
}

const struct meter_totals *models_meter_read(const struct sq_env *env)
{
    return &process_of(env)->shm->meter.totals;
}
