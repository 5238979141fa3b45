/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Operations on the sockets in the shared memory, for the model and the library. */
#ifndef SQUALL_MODELS_PROCESS_SHM_SOCKET_H
#define SQUALL_MODELS_PROCESS_SHM_SOCKET_H

#include "shm.h"

static inline uint32_t shm_unread(const struct shm_socket *socket)
{
    SHM_ASSERT(socket->last - socket->first <= SHM_RING);
    return socket->last - socket->first;
}

/* Appends to the receive ring of a socket. The data must fit. */
static inline void shm_put(struct shm *shm, uint32_t index, const void *data, uint32_t size)
{
    SHM_ASSERT(index < SHM_SOCKETS);
    struct shm_socket *socket = &shm->net.socket[index];
    SHM_ASSERT(size <= SHM_RING - shm_unread(socket));
    if (socket->first == socket->last) {
        socket->first = socket->last = 0; /* reuse the same pages */
    }
    const uint32_t at = socket->last % SHM_RING;
    const uint32_t until_end = SHM_RING - at < size ? SHM_RING - at : size;
    memcpy(shm->net.ring[index] + at, data, until_end);
    memcpy(shm->net.ring[index], (const char *)data + until_end, size - until_end);
    socket->last += size;
    socket->changes++;
    shm->events++;
}

/* Copies up to `size` received bytes without consuming them. */
static inline uint32_t shm_peek(const struct shm *shm, uint32_t index, void *data, uint32_t size)
{
    SHM_ASSERT(index < SHM_SOCKETS);
    const struct shm_socket *socket = &shm->net.socket[index];
    const uint32_t count = shm_unread(socket) < size ? shm_unread(socket) : size;
    const uint32_t at = socket->first % SHM_RING;
    const uint32_t until_end = SHM_RING - at < count ? SHM_RING - at : count;
    memcpy(data, shm->net.ring[index] + at, until_end);
    memcpy((char *)data + until_end, shm->net.ring[index], count - until_end);
    return count;
}

/* Allocates and initializes a socket; SHM_SOCKETS: none is free. */
static inline uint32_t shm_socket_new(struct shm *shm, enum shm_socket_state state)
{
    SHM_ASSERT(state == SOCKET_NEW || state == SOCKET_OPEN);
    uint32_t index = 0;
    while (index < SHM_SOCKETS && shm->net.socket[index].state != SOCKET_FREE) {
        index++;
    }
    if (index < SHM_SOCKETS) {
        shm->net.socket[index] =
            (struct shm_socket){.state = (uint32_t)state, .is_blocking = 1, .window = SHM_RING};
    }
    return index;
}

#endif
