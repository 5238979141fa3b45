/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Socket I/O between two squall processes. */
#ifndef SQUALL_WORKER_SOCKET_H
#define SQUALL_WORKER_SOCKET_H

#include <stddef.h>

/* Transfers all bytes, in as many calls as needed. Returns false if the peer is gone or missing. */
bool socket_write(int socket, const void *data, size_t size);
bool socket_read(int socket, void *data, size_t size);

#endif
