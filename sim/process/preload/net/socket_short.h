/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The fault `short-io`. It shortens a call on a TCP socket only if Linux could have done so.
 *
 * A read is short as if the rest of the data were still on its way. It therefore returns at least
 * what the program knows to have arrived, and what it waits for (MSG_WAITALL, SO_RCVLOWAT). A
 * nonblocking write is short as if the send buffer had filled, which needs some unacknowledged
 * data. A new edge follows each short call. Until the program polls, one more nonblocking call in
 * the same direction fails with EAGAIN.
 *
 * Unix sockets and pipes have no data in flight, so their state decides the size of each call. */
#ifndef SQUALL_PRELOAD_SOCKET_SHORT_H
#define SQUALL_PRELOAD_SOCKET_SHORT_H

#include "sim/process/preload/net/socket.h"

/* They replace the methods `send` and `receive` of a TCP socket. */
long socket_short_send(struct shm_socket *socket, const struct socket_call *call);
long socket_short_receive(struct shm_socket *socket, struct socket_call *call);

/* The program may have learned these poll(2) events of a socket. */
void socket_short_on_poll(struct shm_socket *socket, uint32_t events);
/* It has learned the number of unread bytes, or of unsent ones. */
void socket_short_on_queued(struct shm_socket *socket, bool is_output);

#endif
