/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A request to the node's ARP cache (sim/host/program/arp.h). It is the data of a RECORD_ADDRESSES
 * that changes no address. The response is the `result` of the thread's shm_disk. */
#ifndef SQUALL_PROCESS_SHM_NEIGHBOR_H
#define SQUALL_PROCESS_SHM_NEIGHBOR_H

#include <stdint.h>

enum shm_neighbor_op {
    NEIGHBOR_LOOK_UP, /* the main address of the cached holder; 0: there is none */
    NEIGHBOR_DELETE,  /* 0 or -ENOENT */
    NEIGHBOR_AWAIT,   /* 1 if the address has become virtual (arp_await), or else 0 */
};

struct shm_neighbor_request {
    uint32_t op; /* enum shm_neighbor_op */
    uint32_t thread;
    uint32_t address; /* IPv4, in host order */
    uint32_t port;    /* of NEIGHBOR_AWAIT */
};

#endif
