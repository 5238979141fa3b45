/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Port allocation. A port belongs to one transport, and shm/shm_ports.h lists its owners. The rules
 * are those of Linux's inet_csk_bind_conflict and __inet_hash_connect. */
#ifndef SQUALL_PRELOAD_PORTS_H
#define SQUALL_PRELOAD_PORTS_H

#include "sim/process/shm/shm.h"

/* bind(2) of a socket that is not bound. Port 0 selects an ephemeral port, unless the socket has
 * IP_BIND_ADDRESS_NO_PORT. False: the endpoint is in use, and the socket is unchanged. */
bool ports_bind(struct shm *shm, struct shm_socket *socket, struct shm_endpoint wanted);
/* Binds a socket without a port to an ephemeral one. False: none is free. */
bool ports_bind_ephemeral(struct shm *shm, struct shm_socket *socket);
/* Gives an idle socket the port on which it listens. False: it is in use, or none is free. */
bool ports_listen(struct shm *shm, struct shm_socket *socket);
/* Sets both endpoints of an idle TCP socket. `source` applies if it has no address. False: the
 * endpoints are in use, or no port is free for this peer. */
bool ports_connect(struct shm *shm, struct shm_socket *socket, struct shm_address source,
                   struct shm_endpoint peer);

#endif
