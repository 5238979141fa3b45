/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The protocol postgres. Each request is one transaction, on a connection from the node's pool.
 * postgres.c has the pool and the logins, and postgres_transaction.c runs the transactions.
 *
 * The client does not use libpq. A simulated client's connection is a queue in the node's shared
 * memory, whereas libpq opens a socket of the host and has no hook for another transport. It also
 * reads the host's clock, environment and home directory, and draws SCRAM nonces from the host's
 * entropy. A crash of the node would leak its memory. */
#ifndef SQUALL_PROCESS_PROTOCOL_POSTGRES_H
#define SQUALL_PROCESS_PROTOCOL_POSTGRES_H

#include "sim/process/protocol/http.h"
#include "sim/process/protocol/postgres_login.h"

/* What a connection waits for. */
enum postgres_phase {
    POSTGRES_CLOSED,
    POSTGRES_LOGIN,
    POSTGRES_IDLE,
    POSTGRES_STEP,
    POSTGRES_PAUSE, /* the timer before the next statement */
    POSTGRES_COMMIT,
    POSTGRES_ROLLBACK,
    POSTGRES_CREATE, /* of the table; the transaction then starts again */
};

/* A request of a simulated client. */
struct postgres_transaction {
    struct sq_reply_to reply_to;
    sq_time deadline;
    bool is_plain;        /* SQ_KV_READ or SQ_KV_UPDATE, as one step */
    bool is_for_settings; /* its one step lists the members of struct peer_settings */
    bool has_write;
    bool has_role; /* the server has said whether it is a standby */
    bool is_on_standby;
    bool has_tried_create;
    bool needs_table;
    enum sq_status status;      /* the first failure, or SQ_OK */
    struct http_buffer results; /* the words of the reply */
    size_t step_start;          /* the index of the word that counts the current step's results */
    uint32_t padding;           /* of a plain update */
    uint32_t step;              /* the current one */
    uint32_t step_count;
    struct sq_step steps[];
};

struct postgres_link {
    struct connection connection; /* first, so that the two pointers convert */
    struct postgres_link *next;
    struct process *process;
    enum postgres_phase phase;
    uint64_t timer_tag; /* POSTGRES_PAUSE */
    struct postgres_login login;
    char backend_key[8];         /* the process ID and the secret, for a CancelRequest */
    struct connection canceling; /* carries the latest such request */
    struct postgres_transaction *transaction; /* NULL if the link is closed or idle */
};

/* process->protocol_state */
struct postgres {
    struct postgres_link *links;
    struct idle_pool pool;
    uint32_t opened;      /* connections so far; each has its own source address */
    uint64_t pauses;      /* so far; each has its own timer tag */
    sq_time barred_until; /* after a rejected login, no new one starts before this time */
    struct http_buffer query;
};

/* ----------------------------------------------------------------------------------- postgres.c */

/* Sends nothing if the server has closed the connection. The link learns of that later. */
void postgres_send(struct postgres_link *link, const char *data, size_t size);
/* Reports that the client has no access. Each login forks a backend, so the next one must wait. */
void postgres_on_rejection(const struct postgres_link *link, const char *cause);

/* ----------------------------------------------------------------------- postgres_transaction.c */

/* NULL: the request is not supported. */
struct postgres_transaction *postgres_transaction_new(struct sq_env *env,
                                                      const struct sq_request *request);
struct postgres_transaction *postgres_transaction_of_settings(struct sq_env *env,
                                                              struct sq_reply_to reply_to);
/* The remaining functions need a link that has a transaction. */

/* Sends the first statement. */
void postgres_transaction_begin(struct postgres_link *link);
/* Sends the statement that follows a pause. */
void postgres_transaction_resume(struct postgres_link *link);
/* Handles a DataRow, CommandComplete or ReadyForQuery. Returns NULL, or why it is invalid. */
const char *postgres_transaction_receive(struct postgres_link *link,
                                         const struct postgres_message *message);
/* Handle an ErrorResponse, even during the login, and a NoticeResponse. */
void postgres_transaction_fail(struct postgres_link *link, const struct postgres_error *error);
void postgres_transaction_warn(struct postgres_link *link, const struct postgres_error *notice);
/* Replies with the first failure so far, or else with `status`, and frees the transaction. A
 * failure becomes indefinite if COMMIT may have taken effect. */
void postgres_transaction_end(struct postgres_link *link, enum sq_status status);

#endif
