/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Lets a story follow the single connections and requests that traffic.h only counts. A listener
 * does not change the run. */
#ifndef SQUALL_SIM_TRAFFIC_LISTENER_H
#define SQUALL_SIM_TRAFFIC_LISTENER_H

#include "sim/host/traffic/dialogue.h"
#include "squall.h"

struct world;

/* All are seen from the caller's side. */
enum traffic_note_kind {
    TRAFFIC_OPENING, /* a program connects */
    TRAFFIC_SENT,
    TRAFFIC_RECEIVED,
    TRAFFIC_SENT_CUT, /* a reset has discarded the last `size` bytes before they were read */
    TRAFFIC_RECEIVED_CUT,
    TRAFFIC_DIALOGUE, /* it follows the bytes or the end that caused it */
    TRAFFIC_UNOPENED, /* the connection has ended before it was established */
    TRAFFIC_BROKEN,   /* by the callee or the network */
    TRAFFIC_CLOSED,   /* by the caller */
};

struct traffic_note {
    enum traffic_note_kind kind;
    uint64_t connection; /* unique in the run */
    uint32_t caller;     /* an endpoint of net.h: a node or a load */
    sq_node callee;
    uint16_t port;
    const char *protocol; /* NULL: unknown */
    bool is_built_in;     /* the caller uses a built-in client, which runs on the callee */
    /* The load's request that a built-in client is handling; else NULL. */
    const struct sq_reply_to *request;
    const void *data; /* SENT and RECEIVED */
    size_t size;
    enum dialogue_event event; /* DIALOGUE, with the time at which its request was sent */
    int64_t sent_ns;
    const struct dialogue *dialogue;
};

struct traffic_listener {
    void (*on_note)(struct traffic_listener *listener, const struct traffic_note *note);
};

/* Call after the world was reset. The listener stays until the next reset, or a call with NULL. */
void traffic_listen(struct world *world, struct traffic_listener *listener);

#endif
