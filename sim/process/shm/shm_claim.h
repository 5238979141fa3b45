/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The rules by which the owners of ports (shm_ports.h) exclude a socket from an endpoint. The
 * socket may belong to another container of the pod than the owners. */
#ifndef SQUALL_PROCESS_SHM_CLAIM_H
#define SQUALL_PROCESS_SHM_CLAIM_H

#include "sim/process/shm/shm_socket.h"

/* A socket's request for an endpoint. */
struct shm_claim {
    const struct shm_socket *socket;
    struct shm_endpoint endpoint;
    bool reuses_address;
    bool reuses_port;
};

/* True if a socket or a closed connection excludes the claim. */
bool shm_claim_is_taken(const struct shm *shm, const struct shm_claim *claim);
/* True if an unbound TCP socket may not connect with these endpoints. */
bool shm_claim_blocks_connection(const struct shm *shm, const struct shm_socket *socket,
                                 const struct shm_inet *ends);

#endif
