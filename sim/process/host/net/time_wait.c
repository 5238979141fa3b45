/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A node without a process receives nothing, so a saved connection is in TIME_WAIT, as if its peer
 * had closed it immediately. */
#include "sim/process/host/net/time_wait.h"

#include "sim/process/host/kept_state.h"
#include "sim/process/host/net/tcp.h"

void time_wait_on_close(struct process *process, uint32_t socket)
{
    struct shm_ports *ports = &process->shm->ports;
    const struct shm_socket *own = &process->shm->net.socket[socket];
    const struct stream *stream = tcp_stream(process, socket);
    const uint32_t owner = stream->kind != STREAM_NONE ? shm_ports_find_wait(ports, &own->inet) : 0;
    const struct shm_time_wait *wait = shm_ports_wait(ports, owner);
    if (wait == NULL || !wait->awaits_fin || wait->id != 0) {
        return;
    }
    if (stream->kind == STREAM_NODE) {
        shm_ports_set_id(ports, owner, stream->id);
    } else { /* a simulated client closes its end immediately */
        shm_ports_receive_fin(ports, owner, kernel_monotonic(process->env));
    }
}

void time_wait_on_fin(struct process *process, uint64_t id)
{
    struct shm_ports *ports = &process->shm->ports;
    const uint32_t owner = shm_ports_find_id(ports, id);
    const int64_t now_ns = kernel_monotonic(process->env);
    if (owner != 0 && shm_ports_wait(ports, owner)->until_ns > now_ns) {
        shm_ports_receive_fin(ports, owner, now_ns);
    }
}

void time_wait_on_abort(struct process *process, uint64_t id)
{
    const uint32_t owner = shm_ports_find_id(&process->shm->ports, id);
    if (owner != 0) {
        shm_ports_remove(&process->shm->ports, owner);
    }
}

/* An unaccepted connection is reset. Of two ends on this node, the accepted one closes first. */
static void close_sockets(struct shm *shm, int64_t now_ns)
{
    for (uint32_t i = 1; i <= shm->net.socket_end; i++) {
        const struct shm_socket *socket = &shm->net.socket[i];
        if (shm_is_tcp(socket) && shm_is_active(socket) && socket->description != 0 &&
            (!socket->tcp.is_local || socket->tcp.is_accepted)) {
            shm_ports_close(shm, i, now_ns);
        }
    }
}

void time_wait_save(struct process *process)
{
    struct sq_env *env = process->env;
    struct shm_ports *ports = &process->shm->ports;
    struct kept_state *kept = kept_state_of(env);
    const int64_t now_ns = kernel_monotonic(env);
    shm_ports_expire(ports, now_ns);
    close_sockets(process->shm, now_ns);
    while (ports->first[LIST_FIN_WAIT] != 0) {
        shm_ports_receive_fin(ports, ports->first[LIST_FIN_WAIT], now_ns);
    }
    if (ports->wait_count > kept->wait_room) {
        kept->wait_room = 2 * kept->wait_room + ports->wait_count;
        kept->waits = kernel_alloc(env, kept->wait_room * sizeof(*kept->waits));
    }
    kept->wait_count = 0;
    for (uint32_t owner = ports->first[LIST_TIME_WAIT]; owner != 0;
         owner = shm_ports_next(ports, owner, INDEX_AGE)) {
        struct shm_time_wait *wait = &kept->waits[kept->wait_count++];
        *wait = ports->wait[owner - SHM_SOCKETS];
        wait->until_ns += kernel_now(env) - now_ns;
    }
}

void time_wait_restore(struct process *process)
{
    struct sq_env *env = process->env;
    const struct kept_state *kept = kept_state_of(env);
    for (uint32_t i = 0; i < kept->wait_count; i++) {
        struct shm_time_wait wait = kept->waits[i];
        if (wait.until_ns > kernel_now(env)) {
            wait.until_ns += kernel_monotonic(env) - kernel_now(env);
            shm_ports_add_wait(process->shm, &wait);
        }
    }
}
