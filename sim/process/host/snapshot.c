/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Implements sim/host/program/snapshot.h. */
#include "sim/host/program/snapshot.h"

#include "sim/base/cpu_pin.h"
#include "sim/process/host/children.h"
#include "sim/process/host/process.h"
#include "sim/process/host/saved_memory.h"

#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

struct snapshot_node {
    struct process *process;
    uint32_t first; /* its entries of snapshot.processes */
    uint32_t end;
    int64_t cpu_ns; /* of those processes. A copy's CPU time starts at 0. */
    pid_t group;    /* the real process group of the copies; 0: none */
};

struct snapshot {
    struct vec nodes;     /* struct snapshot_node */
    struct vec processes; /* struct frozen */
    struct saved_memory memory;
    int sockets[2]; /* of the parent and of the twin */
};

struct snapshot *snapshot_new(void)
{
    struct snapshot *snapshot = calloc(1, sizeof(*snapshot));
    SHM_ASSERT(snapshot != NULL);
    vec_init(&snapshot->nodes, sizeof(struct snapshot_node), UINT32_MAX);
    vec_init(&snapshot->processes, sizeof(struct frozen), UINT32_MAX);
    saved_memory_init(&snapshot->memory);
    snapshot->sockets[0] = snapshot->sockets[1] = -1;
    return snapshot;
}

bool snapshot_free(struct snapshot *snapshot)
{
    bool is_fine = true;
    saved_memory_release(&snapshot->memory);
    for (uint32_t i = 0; i < snapshot->processes.count; i++) {
        is_fine = frozen_release(vec_at(&snapshot->processes, i)) && is_fine;
    }
    if (snapshot->sockets[0] >= 0) {
        close(snapshot->sockets[0]);
        close(snapshot->sockets[1]);
    }
    vec_release(&snapshot->processes);
    vec_release(&snapshot->nodes);
    free(snapshot);
    return is_fine;
}

enum snapshot_obstacle snapshot_add_node(struct snapshot *snapshot, struct sq_env *env)
{
    struct process *process = process_of(env);
    if (process == NULL || process->shm == NULL) { /* its boot has not come that far */
        return SNAPSHOT_FINE;
    }
    struct shm *shm = process->shm;
    struct snapshot_node node = {.process = process, .first = snapshot->processes.count};
    if (shm->reporting != 0 || shm->unreaped != 0) {
        return SNAPSHOT_IN_TRANSITION;
    }
    for (uint32_t i = 0; shm_has_process(shm, i); i++) {
        const struct shm_process *own = &shm->process[i];
        if (own->state != PROCESS_LIVE) {
            continue;
        }
        if (own->memory.is_borrowing) {
            return SNAPSHOT_IN_TRANSITION;
        }
        node.cpu_ns += children_cpu_ns(own->real_pid);
        if (!frozen_init(vec_add(&snapshot->processes), shm, i)) {
            return SNAPSHOT_REFUSED;
        }
    }
    node.end = snapshot->processes.count;
    vec_append(&snapshot->nodes, &node);
    return SNAPSHOT_FINE;
}

bool snapshot_save(struct snapshot *snapshot)
{
    int pair[2];
    if (socketpair(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0, pair) != 0) {
        return false;
    }
    memcpy(snapshot->sockets, pair, sizeof(pair));
    return saved_memory_save(&snapshot->memory, &snapshot->processes);
}

bool snapshot_copy(struct snapshot *snapshot)
{
    bool is_fine = true;
    cpu_pin_renew();
    for (uint32_t i = 0; i < snapshot->nodes.count; i++) {
        struct snapshot_node *node = vec_at(&snapshot->nodes, i);
        SHM_ASSERT(node->group == 0);
        for (uint32_t k = node->first; k < node->end && is_fine; k++) {
            is_fine = frozen_copy(vec_at(&snapshot->processes, k), &node->group);
        }
    }
    return is_fine;
}

void snapshot_adopt(const struct snapshot *snapshot)
{
    children_delegate(snapshot->sockets[1]);
    for (uint32_t i = 0; i < snapshot->nodes.count; i++) {
        const struct snapshot_node *node = vec_at(&snapshot->nodes, i);
        node->process->shm->frozen.twin_pid = getpid();
        node->process->pid = node->group;
        node->process->reaped_cpu_ns += node->cpu_ns;
    }
}

int snapshot_socket(const struct snapshot *snapshot)
{
    return snapshot->sockets[0];
}

void snapshot_serve(const struct snapshot *snapshot)
{
    children_serve(snapshot->sockets[0]);
}

bool snapshot_restore(struct snapshot *snapshot)
{
    for (uint32_t i = 0; i < snapshot->nodes.count; i++) {
        struct snapshot_node *node = vec_at(&snapshot->nodes, i);
        children_end_group(node->group);
        node->group = 0;
    }
    bool is_fine = saved_memory_restore(&snapshot->memory);
    for (uint32_t i = 0; i < snapshot->processes.count && is_fine; i++) {
        is_fine = frozen_restore_files(vec_at(&snapshot->processes, i));
    }
    return is_fine;
}
