/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/process/host/net/unix_bridge.h"

#include "sim/host/fs/fs_shared.h"
#include "sim/host/program/program_load.h"
#include "sim/process/shm/shm_socket.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/socket.h>

#define WAKE_NS 5000 /* until a program sees what another container has done */

/* One end of a connection, or the proxy of a listener. */
struct unix_bridge {
    struct unix_bridge *next;
    struct process *process;
    uint32_t proxy;
    struct unix_bridge *other; /* NULL: it is a listener */
};

/* A socket in another container. */
struct remote {
    struct process *process;
    struct shm_socket *socket; /* NULL: there is none */
};

static struct shm_socket *proxy_of(const struct unix_bridge *end)
{
    return &end->process->shm->net.socket[end->proxy];
}

/* The program's socket. The proxy keeps it from being freed. */
static struct shm_socket *socket_of(const struct unix_bridge *end)
{
    SHM_ASSERT(proxy_of(end)->local.peer != 0);
    return &end->process->shm->net.socket[proxy_of(end)->local.peer];
}

static struct unix_bridge *add_end(struct process *process, uint32_t proxy)
{
    struct unix_bridge *end = malloc(sizeof(*end));
    SHM_ASSERT(end != NULL);
    *end = (struct unix_bridge){.next = process->bridges, .process = process, .proxy = proxy};
    process->bridges = end;
    return end;
}

static void remove_end(struct unix_bridge *end)
{
    struct unix_bridge **link = &end->process->bridges;
    while (*link != end) {
        link = &(*link)->next;
    }
    *link = end->next;
    free(end);
}

/* A program cannot run inside another node's event, so a timer starts it. */
static void notify(struct process *process, const struct shm_socket *socket, uint32_t events)
{
    if (socket->description != 0 && !process->is_stopping) {
        shm_notify(process->shm, socket->description, events);
        process->env->clock->start(process->env, WAKE_NS, TIMER_SHARED);
    }
}

/* As close_one in preload/net/socket_unix.c. `error` may be 0. */
static void close_proxy(struct process *process, uint32_t index, int32_t error)
{
    struct shm *shm = process->shm;
    struct shm_socket *proxy = &shm->net.socket[index];
    const uint32_t peer = proxy->local.peer;
    struct shm_socket *socket = &shm->net.socket[peer];
    SHM_ASSERT(proxy->local.is_proxy && socket->local.holders > 0);
    while (proxy->queue.first != 0) {
        shm_queue_pop(shm, &proxy->queue);
    }
    proxy->state = SOCKET_CLOSED;
    proxy->local.peer = 0;
    socket->is_ended = socket->is_shut = true;
    socket->error = error != 0 ? error : socket->error;
    notify(process, socket, SHM_ALL_EVENTS);
    if (--socket->local.holders == 0 && socket->state == SOCKET_CLOSED) {
        shm_socket_free(shm, peer);
    }
    if (proxy->local.holders == 0) {
        shm_socket_free(shm, index);
    }
}

/* ---------------------------------------------------------------------------------- connecting */

static bool is_target(const struct shm_socket *socket, const struct shm_unix_target *target)
{
    const struct shm_unix *local = &socket->local;
    return socket->state != SOCKET_FREE && socket->family == AF_UNIX && local->is_bound &&
           !local->is_proxy && local->file == target->file &&
           (target->file != 0 || (socket->type == target->type &&
                                  memcmp(&local->name, &target->name, sizeof(local->name)) == 0));
}

static struct remote find_remote(const struct process *process,
                                 const struct shm_unix_target *target)
{
    struct process *other = NULL;
    for (uint32_t i = 0; (other = program_sibling_state(process->env, i)) != NULL; i++) {
        for (uint32_t k = 1; other->shm != NULL && k <= other->shm->net.socket_end; k++) {
            if (is_target(&other->shm->net.socket[k], target)) {
                return (struct remote){other, &other->shm->net.socket[k]};
            }
        }
    }
    return (struct remote){NULL, NULL};
}

static bool accepts(const struct shm_socket *socket)
{
    return socket != NULL && socket->state == SOCKET_LISTENING && !socket->is_ended;
}

/* Containers have separate process ids. */
static struct shm_identity seen_from_outside(struct shm_identity identity)
{
    return (struct shm_identity){SHM_OTHER_PID, identity.credentials};
}

void unix_bridge_record(struct process *process, const void *data)
{
    struct shm_unix_target target;
    memcpy(&target, data, sizeof(target));
    if (target.file != 0 && !fs_shared_has_inode(target.file)) {
        return;
    }
    const struct shm_socket *real = find_remote(process, &target).socket;
    if (real != NULL && real->type != SOCK_STREAM) {
        program_interfere(process->env, INTERFERENCE_SHARED_IPC,
                          "a program could not reach another container through a Unix socket that "
                          "is no stream, in the group");
        return;
    }
    const uint32_t index = accepts(real) ? shm_socket_new(process->shm, AF_UNIX, SOCK_STREAM) : 0;
    if (index != 0) {
        struct shm_socket *proxy = proxy_of(add_end(process, index));
        proxy->state = SOCKET_LISTENING;
        proxy->backlog_max = SHM_SOCKETS;
        proxy->local = (struct shm_unix){.owner = seen_from_outside(real->local.owner),
                                         .file = real->local.file,
                                         .is_bound = true,
                                         .is_proxy = true,
                                         .name = real->local.name};
    }
}

/* Gives the listener a connection with a new proxy of the client. Returns that proxy, or 0. */
static uint32_t offer(struct remote listener, const struct shm_socket *client)
{
    struct shm *shm = listener.process->shm;
    const uint32_t proxy = shm_socket_new(shm, AF_UNIX, SOCK_STREAM);
    const uint32_t accepted = proxy != 0 ? shm_socket_new(shm, AF_UNIX, SOCK_STREAM) : 0;
    if (accepted == 0) {
        if (proxy != 0) {
            shm_socket_free(shm, proxy);
        }
        return 0;
    }
    const struct shm_identity caller = seen_from_outside(client->local.owner);
    struct shm_socket *sockets = shm->net.socket;
    sockets[proxy].state = sockets[accepted].state = SOCKET_OPEN;
    sockets[proxy].local = (struct shm_unix){.peer = accepted,
                                             .holders = 1,
                                             .owner = caller,
                                             .is_proxy = true,
                                             .name = client->local.name};
    sockets[accepted].local = (struct shm_unix){.peer = proxy,
                                                .holders = 1,
                                                .owner = listener.socket->local.owner,
                                                .peer_owner = caller,
                                                .name = listener.socket->local.name};
    memcpy(sockets[accepted].options.value, listener.socket->options.value,
           sizeof(listener.socket->options.value));
    shm_backlog_push(shm, listener.socket, accepted);
    notify(listener.process, listener.socket, POLLIN | POLLRDNORM);
    return proxy;
}

/* Passes the connections of a listener's proxy on, and removes it. */
static void hand_over(struct unix_bridge *end)
{
    struct process *process = end->process;
    struct shm *shm = process->shm;
    struct shm_socket *proxy = proxy_of(end);
    const struct remote listener = find_remote(
        process, &(struct shm_unix_target){proxy->local.file, SOCK_STREAM, proxy->local.name});
    for (uint32_t own = 0; (own = shm_backlog_pop(shm, proxy)) != 0;) {
        const struct shm_socket *client = &shm->net.socket[shm->net.socket[own].local.peer];
        const uint32_t other = accepts(listener.socket) ? offer(listener, client) : 0;
        if (other == 0) {
            close_proxy(process, own, ECONNRESET);
            continue;
        }
        struct unix_bridge *near = add_end(process, own);
        near->other = add_end(listener.process, other);
        near->other->other = near;
    }
    shm_socket_free(shm, end->proxy);
    remove_end(end);
}

static void hand_over_all(struct process *process)
{
    for (struct unix_bridge *end = process->bridges, *next = NULL; end != NULL; end = next) {
        next = end->next;
        if (end->other == NULL) {
            hand_over(end);
        }
    }
}

/* ---------------------------------------------------------------------------------------- data */

/* Moves what the program at this end has written, until the reader has a send buffer of it. */
static void forward(const struct unix_bridge *end)
{
    struct shm *shm = end->process->shm;
    struct shm_socket *proxy = proxy_of(end);
    struct shm_socket *reader = socket_of(end->other);
    const uint32_t limit = (uint32_t)socket_of(end)->options.value[SOCKET_SEND_BUFFER];
    const uint32_t before = proxy->queue.size;
    while (proxy->queue.first != 0 && !reader->is_ended && reader->state == SOCKET_OPEN &&
           (proxy->is_ended || reader->queue.size < limit)) {
        const struct shm_page *page = &shm->net.page[proxy->queue.first];
        SHM_ASSERT(page->kind == PAGE_DATA);
        (void)shm_queue_append(end->other->process->shm, &reader->queue,
                               shm->net.data[proxy->queue.first] + page->start,
                               page->end - page->start);
        shm_queue_pop(shm, &proxy->queue);
    }
    if (proxy->queue.size < before) {
        notify(end->other->process, reader, POLLIN | POLLRDNORM);
        if (before > limit / 4) { /* the writer may be waiting */
            notify(end->process, socket_of(end), POLLOUT | POLLWRNORM | POLLWRBAND);
        }
    }
    if ((proxy->is_ended && !reader->is_ended) || (proxy->is_shut && !reader->is_shut)) {
        reader->is_ended = reader->is_ended || proxy->is_ended;
        reader->is_shut = reader->is_shut || proxy->is_shut;
        notify(end->other->process, reader, SHM_ALL_EVENTS);
    }
}

/* The program at this end has gone. Its peer gets ECONNRESET if it has left data unread. */
static void disconnect(struct unix_bridge *end)
{
    struct unix_bridge *other = end->other;
    const bool resets = proxy_of(end)->error != 0 || socket_of(end)->queue.first != 0 ||
                        proxy_of(other)->queue.first != 0;
    proxy_of(end)->is_ended = true;
    forward(end);
    close_proxy(other->process, other->proxy, resets ? ECONNRESET : 0);
    close_proxy(end->process, end->proxy, 0);
    remove_end(other);
    remove_end(end);
}

void unix_bridge_pump(struct process *process)
{
    hand_over_all(process);
    for (struct unix_bridge *end = process->bridges, *next = NULL; end != NULL; end = next) {
        next = end->next;
        if (socket_of(end)->state == SOCKET_CLOSED) {
            disconnect(end);
        } else {
            forward(end);
            forward(end->other);
        }
    }
}

/* The memory of a program that squall has killed in its turn may be inconsistent. The run is over
 * then. */
void unix_bridge_end(struct process *process)
{
    process->is_stopping = true;
    if (process->shm != NULL && !process->is_killed) {
        hand_over_all(process);
    }
    while (process->bridges != NULL) {
        struct unix_bridge *end = process->bridges;
        /* NOLINTNEXTLINE(clang-analyzer-unix.Malloc): remove_end unlinks what it frees */
        struct unix_bridge *other = end->other;
        if (other != NULL && process->shm != NULL && other->process->shm != NULL &&
            !process->is_killed && !other->process->is_killed) {
            disconnect(end);
            continue;
        }
        if (other != NULL) {
            remove_end(other);
        }
        remove_end(end);
    }
}
