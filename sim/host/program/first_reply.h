/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Tells a server that squall's built-in client cannot talk to from a broken one. Until a node has
 * replied in the client's protocol, its foreign bytes violate nothing. If it never does, the run
 * gets the doubt `incompatible-server`. So does a group whose nodes only ever close the connection.
 *
 * Example: a port needs TLS, and closes each connection at the first plain request. The verdict is
 * UNKNOWN. A server that sends one valid reply and one line of garbage, in either order, fails
 * `process.replies`. */
#ifndef SQUALL_HOST_FIRST_REPLY_H
#define SQUALL_HOST_FIRST_REPLY_H

#include "squall.h"

#define FIRST_REPLY_NEEDS_TLS "has a port that needs the option 'tls: true'"
#define FIRST_REPLY_CLOSES    "closed each connection without a reply"

struct world;

struct first_reply {
    bool has_come;
    const char *sign;      /* why the node seems to speak another protocol, or NULL */
    const char *violation; /* of process.replies, which a valid reply would confirm, or NULL */
};

/* The node has sent a reply in the protocol, which may be an error. */
void first_reply_on_valid(struct sq_env *env);
/* It has sent something else. `sign` says what, and continues a sentence after the node's name. */
void first_reply_on_foreign(struct sq_env *env, const char *violation, const char *sign);
/* It has rejected a request in a way that violates nothing. `sign` must last for the run. */
void first_reply_on_rejection(struct sq_env *env, const char *sign);
/* Adds the doubts, when the run has ended. */
void first_reply_finish(struct world *world);

#endif
