/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The port table of a node. A port belongs to one transport, and the sockets of that transport
 * that hold it are its entries. The conflict rules are those of Linux's inet_csk_bind_conflict. */
#ifndef SQUALL_PRELOAD_PORTS_H
#define SQUALL_PRELOAD_PORTS_H

#include "sim/process/shm/shm.h"

#define PORTS_FIRST 32768 /* net.ipv4.ip_local_port_range */
#define PORTS_COUNT 28232

/* bind(2) of a socket that is not bound. Port 0 selects an ephemeral port. False: the endpoint is
 * in use, and the socket is unchanged. */
bool ports_bind(struct shm *shm, struct shm_socket *socket, struct shm_endpoint wanted);
/* Give an idle socket the port on which it listens, or from which it connects. An unbound socket
 * gets an ephemeral port. False: the port is in use, or none is free. */
bool ports_listen(struct shm *shm, struct shm_socket *socket);
bool ports_connect(struct shm *shm, struct shm_socket *socket);
/* Call it before a TCP socket is closed. It puts the port in TIME_WAIT if the close requires it. */
void ports_close(struct shm *shm, const struct shm_socket *socket);

#endif
