/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The congestion window of a private connection (tcp.h), as its owner uses it. */
#ifndef SQUALL_SIM_TCP_WINDOW_H
#define SQUALL_SIM_TCP_WINDOW_H

#include "sim/core/cubic.h"

struct tcp;

/* Turns the window on. A message then has a header, and as many segments
 * as the rest of it needs. Earlier messages must have only the header. */
struct tcp_window_options {
    uint32_t header_bytes;
    uint32_t segment_bytes;
    int64_t round_trip_ns;    /* of the handshake */
    bool restarts_after_idle; /* Linux's tcp_slow_start_after_idle */
};
void tcp_window_begin(struct tcp *tcp, const struct tcp_window_options *options);

/* The state of a connection with a congestion window. Sizes without a unit are in segments. */
struct tcp_status {
    uint32_t room;  /* a message of this size is transmitted immediately */
    uint32_t burst; /* the size for a message that must wait */
    uint32_t window;
    uint64_t acked_bytes; /* without headers */
    int64_t acked_ago_ns; /* since acked_bytes last grew */
    int64_t round_trip_ns;
};
struct tcp_status tcp_status(struct tcp *tcp);
/* The number of messages that the connection has sent, and of those that are acknowledged. */
uint64_t tcp_sent_count(const struct tcp *tcp);
uint64_t tcp_acknowledged_count(struct tcp *tcp);
/* The next message has data or a FIN. Any other stands for a bare acknowledgement. */
void tcp_announce_data(struct tcp *tcp);
/* Replaces the time after which retransmissions end the connection. 0: the first timeout does. */
void tcp_give_up_after(struct tcp *tcp, int64_t retransmitting_ns);
/* True from a timeout until the next acknowledgement. New messages wait in that time. */
bool tcp_is_stalled(const struct tcp *tcp);
/* Calls on_progress once, when `room` or `acked_bytes` may have grown. */
void tcp_await(struct tcp *tcp);

/* Sizes exclude headers. */
struct tcp_transmission {
    uint64_t bytes;
    uint64_t acked_bytes; /* of the connection */
    int64_t queued_ns;    /* until the link has sent its last segment */
    int64_t waited_ns;    /* for an acknowledgement */
    bool is_repeated;
};

struct tcp_watch {
    /* Gets each message with data or a FIN. It must not use the connection. */
    void (*on_transmit)(void *context, const struct tcp_transmission *transmission);
    void *context;
};

/* The watch outlasts tcp_release. It applies until the connection is claimed again. */
void tcp_set_watch(struct tcp *tcp, struct tcp_watch watch);

#endif
