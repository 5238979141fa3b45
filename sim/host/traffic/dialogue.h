/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the requests and responses in the two byte streams of a TCP connection. It detects the
 * protocol from the first bytes. The events do not depend on how the streams are split into pieces.
 * Any input is allowed: a parser that cannot follow it stops, and later bytes count as unparsed.
 *
 * The parsers use constant memory. Each request that awaits its response takes one pool entry, and
 * so does each prepared statement. */
#ifndef SQUALL_SIM_DIALOGUE_H
#define SQUALL_SIM_DIALOGUE_H

#include "sim/base/arena.h"
#include "sim/host/traffic/call_name.h"

#include <stddef.h>
#include <stdint.h>

#define DIALOGUE_HEAD_SIZE   1024 /* an ORM lists many columns before the table */
#define DIALOGUE_TAIL_SIZE   12
#define DIALOGUE_PENDING_MAX (1U << 20) /* entries of a pool */

enum dialogue_side { DIALOGUE_CALLER, DIALOGUE_CALLEE };

/* Each request has one DIALOGUE_REQUEST, and later at most one of the next five events. */
enum dialogue_event {
    DIALOGUE_REQUEST,
    DIALOGUE_SUCCESS,
    DIALOGUE_ERROR,
    DIALOGUE_BROKEN,    /* the callee or the network ended the connection */
    DIALOGUE_ABANDONED, /* the caller closed the connection */
    DIALOGUE_UNTRACKED, /* the parser stopped */
    DIALOGUE_REJECTED,  /* the callee refused the connection in its handshake */
    DIALOGUE_EVENT_COUNT
};

/* Events that are neither requests nor responses. */
enum dialogue_notice {
    DIALOGUE_PUSHED,
    DIALOGUE_SUBSCRIBED,
    DIALOGUE_UNSUBSCRIBED, /* without a name: from all channels */
};

/* A request. The parser sets its name, and only copies the owner's other data. */
struct dialogue_origin {
    void *owner;
    int64_t sent_ns;
    int64_t deadline_ns;
    struct call_name name;
};

struct dialogue_pending {
    struct dialogue_pending *next;
    struct dialogue_origin origin;
    uint32_t tag;    /* tells the parser what response to expect */
    bool is_request; /* false: a marker, which has no events */
};

struct dialogue;

/* What the dialogues of a run share. */
struct dialogue_pool {
    struct arena *arena;
    void (*on_event)(struct dialogue *dialogue, enum dialogue_event event,
                     const struct dialogue_origin *origin);
    void (*on_notice)(struct dialogue *dialogue, enum dialogue_notice notice,
                      const struct call_name *name);
    struct dialogue_pending *unused;
    uint32_t count;
};

/* Cuts one stream into units. A unit is a line or a given number of bytes. */
struct dialogue_reader {
    bool is_line;
    uint64_t wanted;                   /* the length of a unit that is no line */
    uint64_t length;                   /* so far; of a complete line, without its line break */
    uint64_t consumed;                 /* the same with the line break */
    char head[DIALOGUE_HEAD_SIZE + 1]; /* the start of the unit; NUL-terminated when complete */
    char tail[DIALOGUE_TAIL_SIZE];     /* the end of a line, including its line break */
    /* The parser's state for this direction. */
    uint32_t state;
    uint32_t flags;
    uint32_t kind;
    uint64_t count;
    uint64_t index;
};

enum dialogue_mode {
    DIALOGUE_PARSING,
    DIALOGUE_STREAMING, /* no more requests follow, as in replication or WebSocket */
    DIALOGUE_OPAQUE,    /* the bytes may hold requests that cannot be seen */
};

struct dialogue {
    struct dialogue_pool *pool;
    struct dialogue_origin origin; /* of the next requests; the owner sets it */
    const char *protocol;          /* NULL: not recognized */
    enum dialogue_mode mode;
    void (*parse)(struct dialogue *dialogue, enum dialogue_side side); /* NULL: not chosen yet */
    struct dialogue_pending *first;
    struct dialogue_pending *last;
    struct dialogue_pending *statements; /* the latest used first. A tag is the hash of an id. */
    struct call_name channel;            /* of the Redis message that is being read */
    enum call_class reply;               /* refines the next DIALOGUE_SUCCESS */
    char error[CALL_ERROR_SIZE];         /* of the next response, such as "NOSCRIPT" */
    bool is_rejected;
    /* The result if the caller closes now, during a response; DIALOGUE_ABANDONED: none has begun.
     */
    enum dialogue_event partial;
    bool ends_with_close; /* the callee's close completes that response */
    uint64_t session;     /* the parser's state for both directions */
    size_t unread; /* during an event: the bytes of the current piece that follow its message */
    struct dialogue_reader readers[2];
};

void dialogue_init(struct dialogue *dialogue, struct dialogue_pool *pool);
/* No request may be pending. */
void dialogue_release(struct dialogue *dialogue);
/* Returns the number of bytes that turned out to be unparsed, which may include earlier ones. */
uint64_t dialogue_feed(struct dialogue *dialogue, enum dialogue_side side, const void *data,
                       size_t size);
/* One side has closed the connection, or it broke. Both end all pending requests. */
void dialogue_close(struct dialogue *dialogue, enum dialogue_side side);
void dialogue_break(struct dialogue *dialogue);

#endif
