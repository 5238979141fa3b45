/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The client's side of a PostgreSQL login, with the methods trust, password, md5 and scram-sha-256.
 * It does no I/O, and the caller supplies the nonce. */
#ifndef SQUALL_PROCESS_PROTOCOL_POSTGRES_LOGIN_H
#define SQUALL_PROCESS_PROTOCOL_POSTGRES_LOGIN_H

#include "sim/process/protocol/postgres_wire.h"

#define POSTGRES_CREDENTIAL_MAX 1000 /* bytes of a user, password or database */
#define POSTGRES_NONCE_SIZE     25   /* with the NUL */
#define POSTGRES_PROOF_SIZE     45   /* a SHA-256 hash in base64, with the NUL */

enum postgres_login_stage {
    POSTGRES_LOGIN_STARTED,
    POSTGRES_LOGIN_AWAITS_CHALLENGE, /* of SCRAM, like the next */
    POSTGRES_LOGIN_AWAITS_SIGNATURE,
    POSTGRES_LOGIN_ANSWERED,
    POSTGRES_LOGIN_ACCEPTED,
};

/* The caller sets the members up to `nonce`, and zeroes the rest. */
struct postgres_login {
    const char *user;
    const char *password; /* "": none */
    const char *database;
    const char *scram_user;          /* PostgreSQL ignores this name, so it is usually "" */
    char nonce[POSTGRES_NONCE_SIZE]; /* printable, without a comma */
    enum postgres_login_stage stage;
    char signature[POSTGRES_PROOF_SIZE]; /* with which the server must end SCRAM */
};

/* The client's next move. */
struct postgres_login_reply {
    bool is_malformed;   /* the server has violated the protocol */
    const char *problem; /* why the login cannot continue, or NULL */
    size_t size;         /* 0: there is nothing to send */
    char data[2 * POSTGRES_CREDENTIAL_MAX + 128];
};

/* Writes the StartupMessage. */
void postgres_login_start(const struct postgres_login *login, struct postgres_login_reply *reply);
/* Answers an authentication request, which is a message of the type 'R'. */
void postgres_login_answer(struct postgres_login *login, const struct postgres_message *request,
                           struct postgres_login_reply *reply);

#endif
