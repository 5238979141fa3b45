/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Counters that only the files of /proc show (preload/fs/system_counters.c). */
#ifndef SQUALL_PROCESS_SHM_COUNTERS_H
#define SQUALL_PROCESS_SHM_COUNTERS_H

#include <stdint.h>

struct shm_count {
    int64_t items; /* calls or packets */
    int64_t bytes;
};

/* The calls of one process that read or write a descriptor. */
struct shm_io_counters {
    struct shm_count read;
    struct shm_count written;
    int64_t disk_bytes; /* of the written ones */
};

/* The data that the node's programs have received or sent through internet sockets. */
struct shm_traffic {
    struct shm_count loopback;
    struct shm_count ethernet;
    int64_t segments;
    int64_t datagrams;
};

struct shm_net_counters {
    struct shm_traffic in;
    struct shm_traffic out;
    int64_t connects; /* over TCP */
    int64_t accepts;
    int64_t retransmissions;  /* segments with data */
    int64_t listen_overflows; /* segments that a full accept queue has ignored */
    int64_t udp_drops;        /* datagrams that did not fit into a receive buffer */
};

#endif
