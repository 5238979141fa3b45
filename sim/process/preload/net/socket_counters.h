/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Counts the traffic of TCP and UDP sockets for /proc/net (shm_counters.h). */
#ifndef SQUALL_PRELOAD_SOCKET_COUNTERS_H
#define SQUALL_PRELOAD_SOCKET_COUNTERS_H

#include "sim/process/preload/net/socket.h"

/* Adds a send or a receive with this result, and returns the result. */
long socket_count(struct shm_traffic *traffic, struct shm_socket *socket,
                  const struct socket_call *call, long result);

#endif
