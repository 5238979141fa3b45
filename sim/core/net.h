/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Network: one directed link for each pair of endpoints, with latency, jitter, loss, duplication,
 * bandwidth and a bounded queue for the wire. Faults are filters in front of a link. A node's
 * messages to itself take no time and are never lost. Where a link says so, what it carries is sent
 * over TCP (sim/core/tcp.h). */
#ifndef SQUALL_SIM_NET_H
#define SQUALL_SIM_NET_H

#include "sim/core/flow.h"
#include "sim/core/world.h"

/* Address on the network: a node, or node_count + index of a load. */
typedef uint32_t endpoint;

struct net_way {
    endpoint from;
    endpoint to;
};

enum packet_kind {
    PACKET_MESSAGE, /* node to node */
    PACKET_REQUEST, /* caller to node */
    PACKET_REPLY,   /* node to caller */
    PACKET_HANG_UP, /* to a caller: what it asked `from` before sent_ns is not answered any more */
};

#define NET_SLOT_KERNEL 1 /* packet.slot of a message for a network stack (program/kernel.h) */

/* What travels. Reference-counted, from the world's pool; the payload follows. */
struct packet {
    struct packet *next;       /* free list; over TCP: sent after it and not acknowledged */
    struct packet *all;        /* every packet that exists */
    struct packet *all_before; /* NULL: the first of them */
    endpoint from;
    endpoint to;
    uint16_t kind; /* enum packet_kind */
    uint16_t references;
    uint32_t capacity;
    uint32_t size;
    uint32_t wire_bytes; /* at least `size`; a reply may stand for a program's longer response */
    uint32_t status;     /* REPLY: enum sq_status */
    sq_node leader;      /* REPLY: hint */
    bool is_turned_away; /* REPLY: by a full inbox; the process never saw the request */
    bool has_retry_after;
    int64_t retry_after_ns; /* REPLY, with has_retry_after: pushback; negative = never again */
    int64_t deadline_ns;    /* REQUEST: when the caller stops waiting for it; INT64_MAX = never */
    int64_t asked_ns;       /* REQUEST: its first transmission */
    int64_t arrived_ns;     /* REQUEST: when it entered the inbox */
    uint32_t previous_attempts; /* REQUEST: as in struct sq_request */
    enum sq_priority priority;  /* REQUEST */
    uint32_t slot;              /* REQUEST, REPLY: which stub of the caller (group called) */
    uint32_t channel; /* REQUEST: the connection of the caller, from 1; 0: those are not made */
    uint32_t address; /* NET_SLOT_KERNEL: the IPv4 destination; 0: any address of `to` */
    struct flow flow;
    struct sq_reply_to reply_to;
    uint64_t number;       /* of the record of its sending (sim/core/trace.h); 0: it was not sent */
    uint64_t sequence;     /* from here on: of sim/core/tcp.c, which sets them */
    int64_t sent_ns;       /* the transmission that arrived */
    int64_t acked_ns;      /* when the sender knows that it did, INT64_MAX: not yet known */
    uint64_t transmission; /* numbers its last transmission among those of the connection */
    uint32_t connection;
    bool has_arrived;
    bool is_in_flight; /* it counts against the congestion window */
    uint8_t data[];
};

/* What filters may change about one message. */
struct net_verdict {
    bool is_dropped;
    bool is_ahead; /* it skipped a delay, so a UDP datagram may overtake others */
    int64_t extra_ns;
    int64_t own_ns;    /* a further delay, for which other connections do not wait */
    int64_t queued_ns; /* the part of own_ns that it waits for bandwidth */
    uint32_t copies;   /* 1, or more when duplicated */
    int64_t bandwidth; /* bytes/s, 0 = infinite */
};

/* A message as filters see it. */
struct net_frame {
    const struct flow *flow;
    uint32_t size; /* 0: a signal (net_carry_signal) */
};

struct net_filter {
    void (*apply)(struct net_filter *filter, struct net_verdict *verdict, struct net_frame frame);
    uint32_t rank; /* the lowest is asked first, of equal ones that which was added first */
    struct net_filter *next;
};

/* What a packet finds where it arrives. */
enum net_port {
    NET_PORT_OPEN,
    NET_PORT_CLOSED, /* no process that takes it */
    NET_PORT_OFF,    /* no machine */
};

struct net_ends {
    /* Is handed every packet that arrives, with its reference. */
    void (*deliver)(struct world *world, struct packet *packet);
    enum net_port (*port_of)(const struct world *world, const struct packet *packet);
    /* The connection from one node to another has broken; false: it wants to hear of that when it
     * sends the next time. */
    bool (*on_broken)(struct world *world, struct net_way way, enum sq_status how);
};

struct net *net_new(struct world *world, const struct net_ends *ends);
void net_free(struct net *net);
void net_reset(struct net *net, const struct run_spec *spec);
/* The run is over: nothing is sent until the next reset. */
void net_stop(struct net *net);
bool net_is_stopped(const struct net *net);

/* A packet of `size` bytes with one reference, to be filled by the caller. */
struct packet *packet_new(struct net *net, size_t size);
void packet_unref(struct net *net, struct packet *packet);
/* Sends; takes over the reference. False: the connection had broken, and it was not sent. */
bool net_send(struct net *net, struct packet *packet);
/* The same without a connection, whatever the link's transport. Nothing is retransmitted. */
void net_send_datagram(struct net *net, struct packet *packet);
bool net_tell_broken(struct net *net, struct net_way way, enum sq_status how);
/* Fixed part of the latency between two endpoints, one way. */
int64_t net_distance(const struct run_spec *spec, endpoint from, endpoint to);
/* The process of a node has died; with power it closes its connections. */
void net_hang_up(struct net *net, sq_node node, bool has_power);
/* Is the shared connection between the two endpoints open? */
bool net_is_connected(const struct net *net, endpoint one, endpoint other);
/* Resets the shared connection between two nodes. Both are notified immediately. */
void net_break(struct net *net, sq_node one, sq_node other);
/* The same for each private connection that the chooser selects. */
struct net_chooser {
    bool (*is_chosen)(void *context, const struct flow *flow);
    void *context;
};
void net_break_private(struct net *net, struct net_way way, struct net_chooser chooser);
/* Ends the retransmission backoff of those private connections, in both directions. */
void net_hurry_private(struct net *net, struct net_way way);
/* All cuts are over, and nobody is to wait for the timers that they have doubled. */
void net_hurry(struct net *net);
/* A fault has just ended. TCP backoff can keep its connections silent for much longer. */
void net_note_fault_end(struct net *net);
/* A connection has made no progress from `since_ns` until now. */
void net_note_stall(struct net *net, struct net_way way, int64_t since_ns);
/* For each node, the last time up to time.limit at which a connection with another node was still
 * stalled that had stalled before the last fault ended; 0: none was. NULL: 0 for all nodes. */
const int64_t *net_stalled_until(const struct net *net);
void net_renew_chance(struct net *net, uint64_t chance); /* rng_renew, on every link */

/* Who asks: an answer finds its way back by this. */
struct net_caller {
    endpoint from;
    uint32_t slot;        /* which stub of the caller */
    uint32_t incarnation; /* of a node: an answer to a dead one is dropped. Of a load: which of its
                             clients, each with a connection of its own */
};

struct net_request {
    struct net_caller caller;
    sq_node to;
    struct sq_reply_to reply_to; /* `caller` is filled in */
    const void *data;
    size_t size;
    int64_t deadline_ns; /* the caller waits for the answer until then */
    uint32_t previous_attempts;
    enum sq_priority priority;
    uint32_t channel; /* as in struct packet */
};

/* A request that is no attempt is about its channel: the caller makes that connection, and so many
 * round trips are to come, with this one; or it has closed it: 0. Its answer says that the round
 * trip is over, or, with another status than SQ_OK, that there is no such connection. */
#define NET_TRIPS_BITS 8
static inline uint64_t net_channel_call(uint32_t channel, uint32_t round_trips)
{
    return (uint64_t)channel << NET_TRIPS_BITS | round_trips;
}
static inline uint32_t net_channel_trips(uint64_t call)
{
    return call & ((1U << NET_TRIPS_BITS) - 1);
}

/* Which client of a load a request is from, or an answer is for. */
uint32_t packet_client(const struct packet *packet);
/* Sends a request. Bytes are copied. */
void net_ask(struct net *net, const struct net_request *request);
/* Answers a request from the node `from`. Bytes are copied. The reply uses the bandwidth of at
 * least `wire_bytes`. */
void net_answer(struct net *net, sq_node from, const struct sq_reply_options *options,
                uint32_t wire_bytes);
/* The time that the latest response took from a node to a caller, with jitter and delay faults.
 * Without one over TCP, it is net_distance. A connection's close takes as long. */
int64_t net_reply_ns(struct net *net, struct net_way way);
/* Answers SQ_E_OVERLOADED in place of the process at `from`, which never sees the request. */
void net_turn_away(struct net *net, sq_node from, struct sq_reply_to to);

/* Filters in front of many links, which are made when the links are next used: of the pairs in a
 * world of thousands few ever speak. */
struct net_cover {
    /* The filter of this link, which is on no other; NULL: none. */
    struct net_filter *(*filter_of)(struct net_cover *cover, struct net_way way);
    struct net_cover *older; /* from here on: the network's own */
    struct net_cover *newer;
    uint64_t number;
};

void net_cover_add(struct net *net, struct net_cover *cover);
/* Makes no more filters; those that it has made are to be removed as well. */
void net_cover_remove(struct net *net, struct net_cover *cover);
void net_filter_remove(struct net *net, struct net_way way, struct net_filter *filter);
/* The state that faults need for one TCP connection or UDP flow between two nodes. */
struct net_connection {
    int64_t last_arrival_ns[2];       /* of a message that had `own_ns`, by direction */
    struct firewall_entry *firewalls; /* a list of sim/fault/firewall.c */
};

/* Both directions share one struct, which is zeroed at first and lasts for the run. */
struct net_connection *net_connection_of(struct net *net, struct net_way way,
                                         const struct flow *flow);
/* The settings of a link. */
const struct spec_link *net_link_spec(const struct run_spec *spec, endpoint from, endpoint to);
/* Does a link from or to this endpoint exist? Links are made when they are first used. */
bool net_is_used(const struct net *net, endpoint at);
/* The same, for links with other nodes only. */
bool net_has_peer(const struct net *net, endpoint at);
/* The link is made now, with its filters, if nothing has used it yet. */
void net_make_link(struct net *net, struct net_way way);

/* ------------------------------------------------------------------------------------------------
 * What connections are made of (sim/core/tcp.c). */

struct link; /* one way, from one endpoint to another */

struct tcp;

/* The shared connection of a link; NULL: the link carries datagrams. */
struct tcp *net_tcp(struct net *net, struct net_way way);
/* The same without making the link; NULL also if this run has not used it. */
struct tcp *net_tcp_used(const struct net *net, endpoint from, endpoint to);
/* The nodes and the loads; 0 between runs. */
uint32_t net_endpoint_count(const struct net *net);
/* net_send over a private connection. */
void net_send_over(struct net *net, struct tcp *tcp, struct packet *packet);
struct world *net_world(const struct net *net);
enum net_port net_port_of(const struct net *net, const struct packet *packet);
/* When the packet arrives that is sent now over its link, behind all before it when `is_ordered`;
 * -1: it is lost. */
int64_t net_carry(struct net *net, struct link *link, const struct packet *packet, bool is_ordered);
/* The same for a signal, such as an acknowledgement, on the way back from `there`. It has no packet
 * and takes no bandwidth. It responds to a message with the header `flow`. */
int64_t net_carry_signal(struct net *net, struct link *there, struct net_way back,
                         const struct flow *flow, struct rng *chance);
/* The time that a signal and its response take; -1: one of them is lost. */
int64_t net_round_trip_ns(struct net *net, struct net_way way, const struct flow *flow,
                          struct rng *chance);
void net_hand_over(struct net *net, struct packet *packet);
/* When the packet of the last net_carry has left the link's transmit queues. */
int64_t net_departure_ns(const struct link *link);
/* The bytes that the link transmits in this time. 0: it may lose packets, or has a fault. */
int64_t net_undisturbed_bytes(struct net *net, struct net_way way, int64_t ns);

#endif
