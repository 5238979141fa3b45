/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/socket.h"

#include <errno.h>
#include <sys/socket.h>
#include <sys/types.h>

bool socket_write(int socket, const void *data, size_t size)
{
    const char *at = data;
    while (size > 0) {
        ssize_t wrote = send(socket, at, size, MSG_NOSIGNAL);
        if (wrote < 0 && errno == EINTR) {
            continue;
        }
        if (wrote <= 0) {
            return false;
        }
        at += wrote;
        size -= (size_t)wrote;
    }
    return true;
}

bool socket_read(int socket, void *data, size_t size)
{
    char *at = data;
    while (size > 0) {
        ssize_t got = recv(socket, at, size, 0);
        if (got < 0 && errno == EINTR) {
            continue;
        }
        if (got <= 0) {
            return false;
        }
        at += got;
        size -= (size_t)got;
    }
    return true;
}
