/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The connection pool of the protocol postgres, which postgres.h describes. A connection is opened
 * when a request finds no idle one, and carries one transaction at a time. */
#include "sim/process/protocol/postgres.h"

#include "sim/host/pod/endpoints.h"
#include "sim/host/program/first_reply.h"
#include "sim/process/deploy/roles.h"
#include "sim/process/host/net/tcp.h"
#include "sim/process/host/net/tls.h"
#include "sim/spec/check_kind.h"

#define LOGIN_PAUSE_NS 1000000000
#define DEFAULT_PORT   5432
#define DEFAULT_USER   "postgres"
#define CANCEL_CODE    80877102
#define ADDRESSES      (1U << 20)

/* ---------------------------------------------------------------------------------- connections */

/* The program may have closed its socket before squall has read the record of that. */
static bool is_open(const struct postgres_link *link)
{
    const uint32_t socket = link->connection.socket;
    return socket != SHM_SOCKETS && link->process->shm->net.socket[socket].state == SOCKET_OPEN;
}

static bool open_connection(struct process *process, struct connection *connection)
{
    struct postgres *postgres = process->protocol_state;
    const uint32_t port = program_options(process->env)->port;
    const bool is_connected = connection_open(process, connection, port != 0 ? port : DEFAULT_PORT,
                                              shm_client_address(postgres->opened++ % ADDRESSES));
    if (is_connected) {
        tcp_stream(process, connection->socket)->ends_at_fin = true;
    }
    return is_connected;
}

void postgres_send(struct postgres_link *link, const char *data, size_t size)
{
    if (is_open(link)) {
        tcp_send_client(link->process, link->connection.socket, (struct sq_buffer){data, size},
                        false);
    }
}

/* Fails the link's transaction, if it has one. */
static void disconnect(struct postgres_link *link, enum sq_status status)
{
    const bool is_session = link->phase != POSTGRES_LOGIN && link->phase != POSTGRES_CLOSED;
    if (is_session && status == SQ_E_UNAVAILABLE) { /* the server has ended it with an error */
        endpoints_on_close(link->process->env);
    } else if (!is_session && link->transaction != NULL) {
        endpoints_on_final_response(link->process->env);
    }
    idle_pool_on_close(link->process, &link->connection, link->phase == POSTGRES_IDLE);
    if (link->connection.socket != SHM_SOCKETS) {
        tcp_close_client(link->process, link->connection.socket);
        link->connection.socket = SHM_SOCKETS;
    }
    if (link->transaction != NULL) {
        postgres_transaction_end(link, status);
    }
    link->phase = POSTGRES_CLOSED;
}

static void postgres_closed(struct process *process, struct connection *connection)
{
    struct postgres_link *link = (struct postgres_link *)connection;
    if (link->transaction != NULL) {
        first_reply_on_rejection(process->env, FIRST_REPLY_CLOSES);
    }
    disconnect(link, SQ_E_UNAVAILABLE);
}

/* The server signals the backend, whose statement then fails, and closes this connection. */
static void cancel_statement(struct postgres_link *link)
{
    char request[8 + sizeof(link->backend_key)];
    postgres_write_integer(request, sizeof(request));
    postgres_write_integer(request + 4, CANCEL_CODE);
    memcpy(request + 8, link->backend_key, sizeof(link->backend_key));
    if (link->canceling.socket != SHM_SOCKETS) {
        connection_abandon(link->process, &link->canceling);
    }
    if (open_connection(link->process, &link->canceling)) {
        tcp_send_client(link->process, link->canceling.socket,
                        (struct sq_buffer){request, sizeof(request)}, true);
    }
}

/* A pause ends by itself, with a ROLLBACK. */
static void postgres_expired(struct process *process, struct connection *connection)
{
    struct postgres_link *link = (struct postgres_link *)connection;
    const bool cancels = program_options(process->env)->on_timeout == SPEC_ON_TIMEOUT_CANCEL;
    if (!cancels || link->phase == POSTGRES_LOGIN) {
        disconnect(link, SQ_E_TIMEOUT);
    } else if (link->phase != POSTGRES_PAUSE && link->phase != POSTGRES_ROLLBACK) {
        cancel_statement(link);
    }
}

/* Prefers an idle link to a closed one. If the pool is full, it closes the connection of a request
 * that has timed out. NULL: there is none. */
static struct postgres_link *take_link(struct process *process)
{
    static const struct protocol_ops canceling_ops = {.name = "cancel"};
    struct postgres *postgres = process->protocol_state;
    struct sq_env *env = process->env;
    struct postgres_link *unused = NULL;
    struct postgres_link *oldest = NULL;
    uint32_t count = 0;
    for (struct postgres_link *link = postgres->links; link != NULL; link = link->next, count++) {
        if (link->phase == POSTGRES_IDLE && is_open(link)) {
            return link;
        }
        if (link->transaction == NULL) {
            unused = link;
        } else if (oldest == NULL || link->transaction->deadline < oldest->transaction->deadline) {
            oldest = link;
        }
    }
    if (unused == NULL && count < program_options(env)->connections) {
        unused = env->mem->alloc(env, sizeof(*unused));
        *unused = (struct postgres_link){
            .connection = {.protocol = &protocol_postgres, .socket = SHM_SOCKETS},
            .canceling = {.protocol = &canceling_ops, .socket = SHM_SOCKETS},
            .next = postgres->links,
            .process = process};
        postgres->links = unused;
    }
    if (unused == NULL && oldest != NULL &&
        oldest->transaction->deadline <= env->clock->monotonic(env)) {
        unused = oldest;
    }
    if (unused != NULL) {
        disconnect(unused, SQ_E_TIMEOUT);
    }
    return unused;
}

/* --------------------------------------------------------------------------------------- logins */

void postgres_on_rejection(const struct postgres_link *link, const char *cause)
{
    struct postgres *postgres = link->process->protocol_state;
    struct sq_env *env = link->process->env;
    connection_note_rejection(link->process, cause);
    if (link->phase == POSTGRES_LOGIN) {
        postgres->barred_until = env->clock->monotonic(env) + LOGIN_PAUSE_NS;
    }
}

/* Returns NULL, or how the server has violated the protocol. */
static const char *follow(struct postgres_link *link, const struct postgres_login_reply *reply)
{
    if (reply->is_malformed) {
        return reply->problem;
    }
    if (reply->problem != NULL) {
        postgres_on_rejection(link, reply->problem);
        disconnect(link, SQ_E_UNAVAILABLE);
    } else if (reply->size > 0) {
        postgres_send(link, reply->data, reply->size);
    }
    return NULL;
}

static void log_in(struct postgres_link *link)
{
    struct process *process = link->process;
    struct postgres *postgres = process->protocol_state;
    struct sq_env *env = process->env;
    if (env->clock->monotonic(env) < postgres->barred_until) {
        disconnect(link, SQ_E_UNAVAILABLE);
        return;
    }
    if (!open_connection(process, &link->connection)) {
        disconnect(link, SQ_E_REFUSED);
        return;
    }
    if (tls_options(env)->uses_tls) {
        static const char ssl_request[] = {0, 0, 0, 8, 0x04, (char)0xd2, 0x16, 0x2f};
        tls_begin(
            process, link->connection.socket,
            (struct tls_start){.request = {ssl_request, sizeof(ssl_request)}, .consent = 'S'});
    }
    const char *user = connection_credential(process, "user", DEFAULT_USER);
    link->phase = POSTGRES_LOGIN;
    link->login =
        (struct postgres_login){.user = user,
                                .password = connection_credential(process, "password", ""),
                                .database = connection_credential(process, "database", user),
                                .scram_user = ""};
    for (size_t i = 0; i + 1 < POSTGRES_NONCE_SIZE; i++) {
        link->login.nonce[i] = (char)('a' + env->rand->below(env, 26));
    }
    struct postgres_login_reply reply;
    postgres_login_start(&link->login, &reply);
    (void)follow(link, &reply);
}

static const char *continue_login(struct postgres_link *link,
                                  const struct postgres_message *message)
{
    if (message->type == 'R') {
        struct postgres_login_reply reply;
        postgres_login_answer(&link->login, message, &reply);
        return follow(link, &reply);
    }
    if (message->type != 'Z' || link->login.stage != POSTGRES_LOGIN_ACCEPTED) {
        return "the login is not complete";
    }
    postgres_transaction_begin(link);
    return NULL;
}

/* ------------------------------------------------------------------------------------- messages */

static const char *on_error(struct postgres_link *link, const struct postgres_message *message)
{
    struct postgres_error error;
    if (!postgres_read_error(message, &error)) {
        return "its fields are malformed";
    }
    if (message->type == 'N') {
        if (link->transaction != NULL) {
            postgres_transaction_warn(link, &error);
        }
        return NULL;
    }
    if (link->transaction != NULL) {
        postgres_transaction_fail(link, &error);
    }
    /* ReadyForQuery follows only an error of a statement that leaves the session alive. */
    if (link->phase == POSTGRES_LOGIN || link->phase == POSTGRES_IDLE ||
        link->phase == POSTGRES_PAUSE || strcmp(error.severity, "FATAL") == 0 ||
        strcmp(error.severity, "PANIC") == 0) {
        disconnect(link, SQ_E_UNAVAILABLE);
    }
    return NULL;
}

/* Returns NULL, or why the message is invalid. */
static const char *on_message(struct postgres_link *link, const struct postgres_message *message)
{
    if (message->type == 'E' || message->type == 'N') {
        return on_error(link, message);
    }
    if (message->type == 'K' && message->size == sizeof(link->backend_key)) {
        memcpy(link->backend_key, message->body, message->size);
    }
    if (strchr("SKAvT", message->type) != NULL) { /* parameters, keys and column names */
        return NULL;
    }
    if (link->phase == POSTGRES_LOGIN) {
        return continue_login(link, message);
    }
    return link->transaction != NULL && strchr("DCZ", message->type) != NULL
               ? postgres_transaction_receive(link, message)
               : "no statement is waiting for it";
}

static size_t postgres_receive(struct process *process, struct connection *connection,
                               const char *data, size_t size)
{
    struct postgres_link *link = (struct postgres_link *)connection;
    for (size_t used = 0; link->phase != POSTGRES_CLOSED;) {
        struct postgres_message message;
        const enum postgres_framing framing =
            postgres_read_message(data + used, size - used, &message);
        if (framing == POSTGRES_INCOMPLETE) {
            return used;
        }
        /* A server that cannot fork a backend says so in the format of protocol version 2. */
        if (framing == POSTGRES_MALFORMED && link->phase == POSTGRES_LOGIN && data[used] == 'E') {
            disconnect(link, SQ_E_OVERLOADED);
            break;
        }
        if (framing == POSTGRES_MALFORMED) {
            http_report_foreign(process, "it is not PostgreSQL's protocol",
                                (struct sq_buffer){data + used, size - used}, NULL);
            disconnect(link, SQ_E_CRASH);
            break;
        }
        first_reply_on_valid(process->env);
        const char *problem = on_message(link, &message);
        if (problem != NULL) {
            http_report(process, problem, data + used, size - used);
            disconnect(link, SQ_E_CRASH);
            break;
        }
        if (message.type == 'Z') {
            process->env->trace->always(process->env, true, SPEC_REPLIES_CHECK, NULL);
        }
        used += POSTGRES_HEAD_SIZE + message.size;
    }
    return size;
}

/* ------------------------------------------------------------------------------------ callbacks */

/* `transaction` is NULL if the request is not supported. */
static void begin(struct process *process, struct sq_reply_to reply_to,
                  struct postgres_transaction *transaction)
{
    struct sq_env *env = process->env;
    struct postgres *postgres = process->protocol_state;
    /* A lost first statement is a definite failure, because no COMMIT follows it. */
    const enum sq_status status = transaction == NULL ? SQ_E_NOT_SUPPORTED
                                  : idle_pool_take(process, &postgres->pool, reply_to)
                                      ? SQ_OK
                                      : SQ_E_UNAVAILABLE;
    struct postgres_link *link = status == SQ_OK ? take_link(process) : NULL;
    if (link == NULL) {
        if (status == SQ_OK) {
            connection_note_busy(process, reply_to);
        }
        env->call->reply(env, reply_to, status == SQ_OK ? SQ_E_OVERLOADED : status, SQ_NODE_NONE,
                         NULL, 0);
        env->mem->free(env, transaction);
        return;
    }
    link->transaction = transaction;
    if (link->phase == POSTGRES_IDLE) {
        postgres_transaction_begin(link);
    } else {
        log_in(link);
    }
    if (link->transaction != NULL) {
        connection_await(process, &link->connection, link->transaction->deadline);
    }
}

static void postgres_request(struct process *process, const struct sq_request *request)
{
    begin(process, request->reply_to, postgres_transaction_new(process->env, request));
}

static void postgres_read_settings(struct process *process, struct sq_reply_to reply_to)
{
    begin(process, reply_to, postgres_transaction_of_settings(process->env, reply_to));
}

/* The pause's connection may have been closed since. */
static void postgres_timer(struct process *process, uint64_t tag)
{
    const struct postgres *postgres = process->protocol_state;
    for (struct postgres_link *link = postgres->links; link != NULL; link = link->next) {
        if (link->phase == POSTGRES_PAUSE && link->timer_tag == tag) {
            postgres_transaction_resume(link);
        }
    }
    run_until_idle(process);
}

/* The log shows the role before the first transaction does. */
static void postgres_read_log(struct process *process, const char *line)
{
    const char *ready = strstr(line, "database system is ready to ");
    if (ready != NULL && strstr(ready, "only") == NULL) { /* a standby is "read-only" */
        roles_suggest(process, SQ_ROLE_LEADER);
    } else if (ready != NULL || strstr(line, "entering standby mode") != NULL) {
        roles_suggest(process, SQ_ROLE_FOLLOWER);
    }
}

static void postgres_start(struct process *process)
{
    SHM_ASSERT(process->protocol_state == NULL);
    struct postgres *postgres = process->env->mem->alloc(process->env, sizeof(*postgres));
    *postgres = (struct postgres){.links = NULL};
    process->protocol_state = postgres;
}

static const char *postgres_refuse(const struct spec_program *options)
{
    return options->reads == SPEC_READS_ANY && options->isolation == SPEC_ISOLATION_SERIALIZABLE
               ? "reads: a standby cannot run serializable transactions; set 'reads: primary' or "
                 "'isolation: repeatable-read'"
               : NULL;
}

/* The option `tell` holds commands of Redis. */
static void postgres_signal(struct process *process, int64_t)
{
    process->env->trace->refuse(process->env);
}

const struct protocol_ops protocol_postgres = {
    .name = "postgres",
    .transport = TRANSPORT_TCP,
    .refuse = postgres_refuse,
    .start = postgres_start,
    .request = postgres_request,
    .read_settings = postgres_read_settings,
    .receive = postgres_receive,
    .closed = postgres_closed,
    .expired = postgres_expired,
    .timer = postgres_timer,
    .signal = postgres_signal,
    .read_log = postgres_read_log,
};
