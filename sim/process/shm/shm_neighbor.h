/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A request to the node's ARP cache (sim/host/program/arp.h), or about its pod's other
 * containers (host/net/siblings.h). It is the data of a RECORD_ADDRESSES
 * that changes no address. The response is the `result` of the thread's shm_disk. */
#ifndef SQUALL_PROCESS_SHM_NEIGHBOR_H
#define SQUALL_PROCESS_SHM_NEIGHBOR_H

#include "sim/process/shm/shm_net.h"

enum shm_neighbor_op {
    NEIGHBOR_LOOK_UP,     /* the main address of the cached holder; 0: there is none */
    NEIGHBOR_DELETE,      /* 0 or -ENOENT */
    NEIGHBOR_AWAIT,       /* 1 if the address has become virtual (arp_await), or else 0 */
    NEIGHBOR_CLAIM,       /* 1 if another container excludes the socket from `ends`, or else 0 */
    NEIGHBOR_LIST,        /* a program lists the sockets of `transport` */
    NEIGHBOR_SETTING,     /* a program has changed shm->settings */
    NEIGHBOR_SEGMENT_KEY, /* the node has no System V segment whose key is `segment` */
    NEIGHBOR_SEGMENT_ID,  /* or whose id is */
};

struct shm_neighbor_request {
    uint32_t op; /* enum shm_neighbor_op */
    uint32_t thread;
    uint32_t address; /* IPv4, in host order */
    uint32_t port;    /* of NEIGHBOR_AWAIT */
    uint32_t transport;
    uint32_t socket;
    int32_t segment;
    struct shm_inet ends; /* without a peer, the socket binds */
    bool reuses_address;
    bool reuses_port;
};

/* Only in the node's kernel: passes the request to squall, and returns the response. */
long neighbor_ask(struct shm_neighbor_request request);

#endif
