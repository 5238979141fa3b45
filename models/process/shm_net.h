/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Descriptors and sockets in the shared memory (shm.h). */
#ifndef SQUALL_MODELS_PROCESS_SHM_NET_H
#define SQUALL_MODELS_PROCESS_SHM_NET_H

#include "shm_base.h"

#define SHM_SOCKETS 1024
#define SHM_RING    (1U << 18) /* receive buffer of a socket, in bytes */
#define SHM_NODES   0x0a000001 /* 10.0.0.1 is the first node */
#define SHM_CLIENTS 0x0a800001 /* 10.128.0.1 is the first client */

/* Outbox records that stream_record handles. */
enum shm_net_record {
    RECORD_CONNECT = SHM_RECORDS_NET, /* address, port */
    RECORD_LISTEN,                    /* port */
    RECORD_SEND,                      /* data */
    RECORD_TAKEN,                     /* window update; word: bytes */
    RECORD_END,                       /* shutdown for writing */
    RECORD_CLOSE,                     /* the last descriptor was closed */
};

enum shm_socket_state {
    SOCKET_FREE,
    SOCKET_NEW,
    SOCKET_LISTENING,
    SOCKET_CONNECTING,
    SOCKET_OPEN,
    SOCKET_CLOSED,
};

struct shm_socket {
    uint32_t state; /* enum shm_socket_state */
    uint32_t references;
    int32_t error;
    uint32_t is_blocking;
    uint32_t is_ended; /* no more data will arrive */
    uint32_t is_shut;  /* no more data can be sent */
    uint32_t address;
    uint32_t peer_address;
    uint32_t port;
    uint32_t peer_port;
    uint32_t first; /* bytes read from the ring; `last` counts bytes written */
    uint32_t last;
    uint32_t taken;  /* bytes read since the last window update */
    uint32_t window; /* send window in bytes */
    uint32_t changes;
    uint32_t backlog; /* accept queue, linked by `next`: socket index + 1 */
    uint32_t next;
    uint32_t waiting;
};

#define FILES 4096 /* descriptors per process */

struct descriptor {
    uint8_t kind;
    uint16_t index; /* of the socket, timerfd or open file; for epoll, the number of kernel
                       descriptors watched */
};

struct shm_net {
    struct descriptor descriptor[SHM_PROCESSES][FILES];
    struct shm_socket socket[SHM_SOCKETS];
    uint8_t ring[SHM_SOCKETS][SHM_RING];
};

#endif
