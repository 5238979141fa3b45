/* SPDX-License-Identifier: GPL-3.0-or-later */
#ifndef SQUALL_PRELOAD_POLL_REPORT_H
#define SQUALL_PRELOAD_POLL_REPORT_H

#include "sim/process/preload/core/fd.h"
#include "sim/process/shm/shm_socket.h"

#include <sys/poll.h>

/* Returns the poll(2) events that a program gets for a description, which may be NULL. POLLRDHUP
 * tells it that all data has arrived, so the fault `short-io` no longer shortens its reads. */
static inline uint32_t poll_report(const struct shm_description *description, uint32_t events)
{
    if ((events & POLLRDHUP) != 0 && description != NULL && description->kind == FD_SOCKET) {
        struct shm_socket *socket = &shm->net.socket[description->object];
        socket->short_io.known_bytes = shm_unread(socket);
    }
    return events;
}

#endif
