/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The messages that the two ends of a TCP connection between programs exchange. */
#ifndef SQUALL_PROCESS_TCP_MESSAGE_H
#define SQUALL_PROCESS_TCP_MESSAGE_H

#include "sim/process/host/net/tcp.h"

#define LOCAL_MAX          16 /* messages to this node that wait at a time */
#define TCP_DELAYED_ACK_NS INT64_C(40000000)
#define TCP_CORK_NS        INT64_C(200000000)

enum message_kind {
    MESSAGE_OPEN,    /* SYN; word and to: see tcp_message_ends */
    MESSAGE_OPENED,  /* SYN and ACK */
    MESSAGE_CONFIRM, /* the ACK that completes the handshake */
    MESSAGE_DATA,    /* one or more segments; word: the number of writes that begin in them */
    MESSAGE_TAKEN,   /* a window update; word: by how many bytes the window has advanced */
    MESSAGE_END,
    MESSAGE_RESET, /* this one and the following have no number */
    MESSAGE_PROBE,
    MESSAGE_ALIVE,
};

enum message_flag {
    MESSAGE_IS_IPV6 = 1,
    MESSAGE_IS_QUEUED = 2,  /* the program has put the data into the peer's socket itself */
    MESSAGE_IS_ANSWER = 4,  /* the sender delays its acknowledgements from now on */
    MESSAGE_IS_QUICK = 8,   /* it stops delaying them */
    MESSAGE_IS_BOUND = 16,  /* the program has chosen the source port of this request */
    MESSAGE_IS_ORPHAN = 32, /* the sender is closed, and has sent data beyond the window */
};

struct message {
    uint8_t kind;  /* enum message_kind */
    uint8_t flags; /* enum message_flag */
    uint16_t unused;
    uint32_t word;
    uint64_t from; /* stream->id of the sender */
    uint64_t to;
    uint32_t number;   /* counts the messages of one direction */
    uint32_t received; /* bytes that it acknowledges, modulo 2^32. A SYN has its window here. */
};

struct streams {
    uint64_t made;
    uint64_t changes;        /* messages that it has received, and connections that have failed */
    uint64_t withheld_bytes; /* in the chunks of all connections (tcp_input.c) */
    uint32_t end;            /* higher entries are not initialized */
    uint32_t local_count;
    uint32_t hints;       /* a bit for each enum tcp_hint that the log has */
    bool has_due_clients; /* see tcp_client_on_timer */
    struct {
        struct message message;
        struct sq_buffer data; /* must stay valid until tcp.c has delivered it */
    } local[LOCAL_MAX];
    struct stream stream[SHM_SOCKETS];
};

/* Gives the stream a new connection in the network. The old one's messages are discarded. */
void tcp_message_open_route(struct process *process, struct stream *stream);
/* Sends MESSAGE_OPEN over a new connection. */
void tcp_message_send_request(struct process *process, struct stream *stream,
                              const struct shm_inet *ends, uint32_t window);
/* The endpoints in a MESSAGE_OPEN, as its receiver sees them. */
struct shm_inet tcp_message_ends(const struct message *message);

/* Sends the next numbered message of a connection. */
void tcp_message_send_next(struct process *process, struct stream *stream, struct message message,
                           struct sq_buffer data);
void tcp_message_send_kind(struct process *process, struct stream *stream, enum message_kind kind);
/* Sends a message of a connection that is not retransmitted. */
void tcp_message_send_once(struct process *process, const struct stream *stream,
                           struct message message);
/* Responds to the message that is being received. The response is not retransmitted. */
void tcp_message_reply(struct process *process, sq_node peer, struct message message);
void tcp_message_reply_reset(struct process *process, sq_node peer, uint64_t to);

#endif
