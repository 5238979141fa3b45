/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What an HTTP load remembers of its responses: cookies, captured values, and the ids of its
 * records. The session belongs to the load, so it outlives the target's nodes.
 *
 * One attempt may need several exchanges, such as a login or the pages of a list. The session says
 * which comes next, and the target's node performs it (sim/process/protocol/http_service.c). An
 * attempt that times out leaves the remaining exchanges to the next one. */
#ifndef SQUALL_SIM_SESSION_H
#define SQUALL_SIM_SESSION_H

#include "sim/client/capture.h"

struct session;
struct world;

/* One attempt. The caller sets the first two members, and zeroes the rest. */
struct session_turn {
    const struct spec_http_request *asked;
    struct spec_http_wire wire;
    uint32_t login_step; /* of the current exchange, from 1; 0: it is no part of the login */
    uint64_t generation; /* of the login, when that exchange began */
    uint64_t lease;
    const char *redirect; /* the page that tells how an insert ended; NULL: none */
    const char *moved;    /* where a 307 or 308 has sent the insert; NULL: nowhere */
    uint32_t move_count;
    char target[256]; /* the start of the current exchange's path, for its cookies */
    bool is_find;     /* the session interprets the body */
    bool is_sample;   /* the caller sets it for a response before the first fault */
    bool was_rejected;
    bool has_fetched;
};

enum session_step {
    SESSION_SEND,
    SESSION_WAIT, /* for the exchange of another attempt */
    /* The results of a final read: */
    SESSION_FOUND,
    SESSION_PENDING,
    SESSION_LOST,
};

enum session_result {
    SESSION_CONTINUES, /* with session_next */
    SESSION_SUCCEEDED,
    SESSION_FAILED,
    SESSION_UNCAPTURED, /* the response lacks a value of `capture` */
    SESSION_UNUSUAL,    /* it seems to report an error, despite its status */
};

/* NULL: the load needs none. */
struct session *session_new(struct world *world, uint32_t load);
void session_free(struct session *session);
/* Sets the key and value of a drawn insert or find. `ordinal` is unique in the load. A find becomes
 * an insert while there is no record to ask for. */
void session_draw(const struct session *session, uint64_t ordinal, struct spec_http_wire *wire);
/* `left_ns` remain until the attempt's timeout. With SESSION_SEND, it sets the request, in which
 * only {key} and {value} are left to replace. Its path, headers and body last until the next call.
 */
enum session_step session_next(struct session *session, struct session_turn *turn, int64_t left_ns,
                               struct spec_http_request *request);
enum session_result session_receive(struct session *session, struct session_turn *turn,
                                    const struct capture_response *response);
/* The attempt's exchange is over, with or without a response. */
void session_yield(struct session *session, const struct session_turn *turn);
/* Allows final reads, which wait this long for a missing record. `session` may be NULL. */
void session_begin_audit(struct session *session, int64_t within_ns);
/* The instant until which those reads have turned pages or will wait. `session` may be NULL. */
int64_t session_busy_ns(const struct session *session);

struct session_findings {
    uint32_t found;
    uint32_t missing;
    /* If an unusual page acknowledged each missing record: a part of such a page. Else NULL. */
    const char *unusual_page;
};

/* The result of those reads. `session` may be NULL. */
struct session_findings session_findings(const struct session *session);

#endif
