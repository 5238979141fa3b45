/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The state of both directions of a connection between programs, as a part of struct stream. A
 * position counts the bytes of one direction. Times are those of kernel_now. */
#ifndef SQUALL_PROCESS_TCP_BUFFER_H
#define SQUALL_PROCESS_TCP_BUFFER_H

#include "sim/process/host/process.h"

/* The send buffer (tcp_output.c). */
struct tcp_output {
    uint8_t *data; /* has the bytes that were written but not sent */
    uint32_t start;
    uint32_t size;
    uint32_t capacity;
    uint32_t writes;      /* that begin in these bytes */
    enum shm_push push;   /* of the last write */
    bool ends;            /* a FIN follows the bytes */
    bool is_refilling;    /* each acknowledgement may give the program more room */
    bool has_filled;      /* the program has used up its room once */
    int64_t cork_ns;      /* when a corked segment is sent anyway; 0: none waits */
    uint64_t sent;        /* position of `data + start` */
    uint64_t write_start; /* `sent` when the last write began, or a built-in client last sent */
    uint64_t limit;       /* the end of the peer's receive window */
    uint64_t granted;     /* the program may write up to this position */
    uint64_t partial_end; /* of the last segment that was not full */
    /* When the peer acknowledges, which matters only to Nagle's algorithm. */
    uint64_t arrived;
    uint64_t acknowledged;
    int64_t delayed_until_ns; /* 0: no acknowledgement is delayed */
    uint32_t segment_bytes_max;
    bool is_peer_interactive;
};

#define TCP_UPDATES_MAX 8
#define TCP_ORPHAN_RETRIES                                                                         \
    8 /* of a closed socket, with the default of Linux's tcp_orphan_retries */

/* A window update that the peer has not acknowledged. */
struct tcp_update {
    uint64_t limit;
    uint64_t messages; /* that the connection had sent, with this one */
    int64_t sent_ns;
};

/* The receive buffer (tcp_input.c). Its data is in the socket's queue. */
struct tcp_input {
    uint64_t received;
    uint64_t taken;  /* by the program */
    uint64_t limit;  /* the end of the window that the peer knows */
    int64_t data_ns; /* the last arrival of data */
    int64_t taken_ns;
    int64_t period_ns; /* the start of the current round trip */
    uint64_t period_bytes;
    /* Data beyond `limit`, which Linux would still have at the sender. */
    struct tcp_chunk *withheld;
    struct tcp_chunk *withheld_last;
    uint64_t withheld_bytes;
    struct tcp_update updates[TCP_UPDATES_MAX]; /* that admit such data, the oldest first */
    uint32_t update_count;
    int64_t stalled_ns;  /* since when the sender has waited for the window */
    int64_t orphaned_ns; /* when it was closed */
    bool is_orphan;      /* without a connection in the network: the sender is closed */
    bool is_abandoned;   /* it has given up the withheld data */
    bool withholds_fin;
    bool is_interactive; /* the peer knows that this end delays its acknowledgements */
};

#endif
