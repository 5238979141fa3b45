/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Runs a request as BEGIN, one statement for each step, and COMMIT. COMMIT is sent alone, after the
 * last step has succeeded. Every failure before it is therefore definite.
 *
 * The client is on the server's node, so its statements take no time to arrive. It pauses between
 * the steps, as a remote client does. Otherwise transactions would rarely overlap. */
#include "sim/host/server_reply.h"
#include "sim/process/protocol/postgres.h"

#include "sim/process/host/net/tls.h"
#include "sim/host/program/program_load.h"
#include "sim/host/program/program_values.h"
#include "sim/process/deploy/roles.h"
#include "sim/process/protocol/postgres_sql.h"

#include <stdio.h>

#define PAUSE_NS_MIN 500000
#define PAUSE_NS_MAX 1500000
#define WORD         sizeof(uint64_t)

struct postgres_transaction *postgres_transaction_new(struct sq_env *env,
                                                      const struct sq_request *request)
{
    struct sq_kv_request asked = {.kind = 0};
    const uint32_t count = sq_steps_count(request->data, request->size, &asked);
    bool is_supported = count > 0 || sq_kv_decode(request->data, request->size, &asked);
    for (uint32_t i = 0; i < count; i++) {
        is_supported = is_supported && postgres_sql_supports(sq_steps_at(request->data, i).kind);
    }
    if (!is_supported) {
        return NULL;
    }
    const uint32_t step_count = count > 0 ? count : 1;
    struct postgres_transaction *transaction =
        env->mem->alloc(env, sizeof(*transaction) + step_count * sizeof(struct sq_step));
    *transaction = (struct postgres_transaction){.reply_to = request->reply_to,
                                                 .deadline = request->deadline,
                                                 .is_plain = count == 0,
                                                 .padding = count == 0 ? asked.padding : 0,
                                                 .step_count = step_count};
    const struct sq_step plain = {.kind = asked.kind == SQ_KV_READ ? SQ_STEP_READ : SQ_STEP_WRITE,
                                  .key = asked.key,
                                  .value = asked.value};
    for (uint32_t i = 0; i < step_count; i++) {
        const struct sq_step step = count > 0 ? sq_steps_at(request->data, i) : plain;
        transaction->steps[i] = step;
        transaction->has_write |= step.kind != SQ_STEP_READ && step.kind != SQ_STEP_LIST;
    }
    return transaction;
}

struct postgres_transaction *postgres_transaction_of_settings(struct sq_env *env,
                                                              struct sq_reply_to reply_to)
{
    struct postgres_transaction *transaction =
        env->mem->alloc(env, sizeof(*transaction) + sizeof(struct sq_step));
    *transaction = (struct postgres_transaction){
        .reply_to = reply_to, .deadline = INT64_MAX, .is_for_settings = true, .step_count = 1};
    transaction->steps[0] = (struct sq_step){.kind = SQ_STEP_LIST};
    return transaction;
}

/* -------------------------------------------------------------------------------------- results */

static uint64_t *words_of(const struct postgres_transaction *transaction)
{
    return (uint64_t *)(void *)transaction->results.data;
}

static void add_word(struct postgres_link *link, uint64_t word)
{
    http_buffer_add(link->process->env, &link->transaction->results, &word, WORD);
}

static void set_failure(struct postgres_transaction *transaction, enum sq_status status)
{
    transaction->status = transaction->status == SQ_OK ? status : transaction->status;
}

/* The table or the database does not exist, so no key has a value. The status stands for this
 * until the transaction ends. */
static void set_empty(struct postgres_transaction *transaction)
{
    SHM_ASSERT(!transaction->has_write);
    set_failure(transaction, SQ_E_KEY_NOT_FOUND);
}

void postgres_transaction_end(struct postgres_link *link, enum sq_status status)
{
    struct postgres_transaction *transaction = link->transaction;
    struct sq_env *env = link->process->env;
    if (status != SQ_OK && link->phase == POSTGRES_COMMIT && transaction->has_write) {
        status = SQ_E_CRASH;
    }
    set_failure(transaction, status);
    if (transaction->status == SQ_E_KEY_NOT_FOUND) {
        transaction->status = SQ_OK;
        transaction->results.size = 0;
        for (uint32_t i = 0; i <= transaction->step_count; i++) {
            add_word(link, 0);
        }
    }
    size_t size = 0;
    if (transaction->status == SQ_OK) {
        uint64_t *words = words_of(transaction);
        size = transaction->is_plain ? WORD : transaction->results.size;
        words[0] = !transaction->is_plain ? size / WORD - 1 : words[1] > 0 ? words[2] : 0;
    }
    if (transaction->is_for_settings) { /* two counts precede the numbers */
        const bool is_known = size == (2 * WORD) + sizeof(struct peer_settings);
        protocol_reply_settings(link->process, transaction->reply_to,
                                is_known ? (const void *)(words_of(transaction) + 2) : NULL);
    } else {
        env->call->reply(env, transaction->reply_to, transaction->status, SQ_NODE_NONE,
                         transaction->results.data, size);
    }
    env->mem->free(env, transaction->results.data);
    env->mem->free(env, transaction);
    link->transaction = NULL;
    link->connection.due = 0;
}

/* -------------------------------------------------------------------------------------- queries */

static struct http_buffer *begin_query(const struct postgres_link *link)
{
    struct postgres *postgres = link->process->protocol_state;
    postgres->query.size = 0;
    *(char *)http_buffer_extend(link->process->env, &postgres->query, POSTGRES_HEAD_SIZE) = 'Q';
    return &postgres->query;
}

/* The buffer's NUL ends the text of the query. */
static void send_query(struct postgres_link *link, struct http_buffer *query,
                       enum postgres_phase phase)
{
    postgres_write_integer(query->data + 1, (uint32_t)query->size);
    link->phase = phase;
    postgres_send(link, query->data, query->size + 1);
}

static void send_text(struct postgres_link *link, const char *text, enum postgres_phase phase)
{
    struct http_buffer *query = begin_query(link);
    http_buffer_add(link->process->env, query, text, strlen(text));
    send_query(link, query, phase);
}

static void send_step(struct postgres_link *link)
{
    struct postgres_transaction *transaction = link->transaction;
    struct sq_env *env = link->process->env;
    struct http_buffer *query = begin_query(link);
    SHM_ASSERT(transaction->step < transaction->step_count);
    if (transaction->step == 0) {
        /* A standby rejects serializable transactions. */
        postgres_sql_add_begin(env, query,
                               peer_is_replica_read(env, transaction->reply_to) ||
                                       transaction->is_for_settings
                                   ? SPEC_ISOLATION_READ_COMMITTED
                                   : program_options(env)->isolation);
    }
    if (transaction->is_for_settings) {
        http_buffer_add(env, query, postgres_sql_settings, strlen(postgres_sql_settings));
    } else {
        postgres_sql_add_step(env, query, &transaction->steps[transaction->step],
                              transaction->padding);
    }
    transaction->step_start = transaction->results.size / WORD;
    add_word(link, 0);
    send_query(link, query, POSTGRES_STEP);
}

void postgres_transaction_begin(struct postgres_link *link)
{
    struct postgres_transaction *transaction = link->transaction;
    SHM_ASSERT(transaction->status == SQ_OK);
    transaction->step = 0;
    transaction->has_role = false;
    transaction->needs_table = false;
    transaction->results.size = 0;
    add_word(link, 0); /* struct sq_kv_reply */
    send_step(link);
}

/* A client that has timed out does not continue its transaction. */
void postgres_transaction_resume(struct postgres_link *link)
{
    struct postgres_transaction *transaction = link->transaction;
    struct sq_env *env = link->process->env;
    if (env->clock->monotonic(env) > transaction->deadline) {
        set_failure(transaction, SQ_E_TIMEOUT);
        send_text(link, "ROLLBACK", POSTGRES_ROLLBACK);
    } else if (transaction->step < transaction->step_count) {
        send_step(link);
    } else {
        send_text(link, "COMMIT", POSTGRES_COMMIT);
    }
}

static void start_pause(struct postgres_link *link)
{
    struct postgres *postgres = link->process->protocol_state;
    struct sq_env *env = link->process->env;
    const uint64_t delay_ns = PAUSE_NS_MIN + env->rand->below(env, PAUSE_NS_MAX - PAUSE_NS_MIN);
    link->phase = POSTGRES_PAUSE;
    link->timer_tag = TIMER_PROGRAM + ++postgres->pauses;
    env->clock->start(env, (sq_time)delay_ns, link->timer_tag);
}

/* --------------------------------------------------------------------------------------- errors */

static bool has_code(const struct postgres_error *error, const char *code)
{
    return strcmp(error->code, code) == 0;
}

static void note_error(const struct postgres_link *link, const struct postgres_error *error)
{
    struct sq_env *env = link->process->env;
    char subject[32];
    char text[320];
    (void)snprintf(subject, sizeof(subject), "SQLSTATE %.5s", error->code);
    (void)snprintf(text, sizeof(text), "the server replied `%.240s` (%s)", error->text, subject);
    env->trace->log(env, "%s", text);
    env->trace->note(env, SQ_NOTE_SERVER_ERROR, subject, text);
    server_reply_note(env, subject, "%.240s", error->text);
}

/* A password that is not ASCII may need SASLprep (postgres_login.c). */
static void note_rejection(const struct postgres_link *link, const struct postgres_error *error)
{
    bool is_ascii = true;
    for (const char *at = link->login.password; *at != '\0'; at++) {
        is_ascii = is_ascii && (unsigned char)*at <= '~';
    }
    const bool may_need_tls = strstr(error->text, "no encryption") != NULL ||
                              strstr(error->text, "SSL") != NULL ||
                              strstr(error->text, "TLS") != NULL;
    const char *hint = may_need_tls && !tls_options(link->process->env)->uses_tls
                           ? ", so set 'tls: true'"
                       : !is_ascii && has_code(error, "28P01")
                           ? ", and squall does not normalize Unicode in passwords"
                           : "";
    char text[256];
    (void)snprintf(text, sizeof(text), "the server replied `%.160s`%s", error->text, hint);
    server_reply_note(link->process->env, NULL, "%.160s", error->text);
    postgres_on_rejection(link, text);
}

/* squall's own reads look for acknowledged writes. They must see a loss, and not repair it. */
static bool is_own_read(const struct postgres_link *link)
{
    return !link->transaction->has_write &&
           program_is_own_request(link->process->env, link->transaction->reply_to);
}

static void fail_login(struct postgres_link *link, const struct postgres_error *error)
{
    const enum sq_status status = postgres_status_of(error->code);
    if (postgres_is_rejection(error->code)) {
        note_rejection(link, error);
    } else if (status == SQ_E_ABORT) {
        note_error(link, error);
    }
    if (has_code(error, "3D000") && is_own_read(link)) {
        set_empty(link->transaction);
    }
    set_failure(link->transaction, status == SQ_E_OVERLOADED ? status : SQ_E_UNAVAILABLE);
}

/* Handles the errors that are about the table or the server's role. False: it is another error. */
static bool is_handled(struct postgres_link *link, const struct postgres_error *error)
{
    struct postgres_transaction *transaction = link->transaction;
    if (link->phase == POSTGRES_CREATE) { /* has a concurrent client created the table? */
        return has_code(error, "23505") || has_code(error, "42P06") || has_code(error, "42P07") ||
               has_code(error, "42710");
    }
    if (has_code(error, "0A000") && !transaction->has_role) { /* a standby is not serializable */
        const bool needs_primary = transaction->has_write ||
                                   !protocol_reads_any(link->process->env, transaction->reply_to);
        set_failure(transaction, needs_primary ? SQ_E_NOT_LEADER : SQ_OK);
        return needs_primary;
    }
    if (!has_code(error, "42P01") || link->phase != POSTGRES_STEP) {
        return false;
    }
    if (transaction->is_on_standby || is_own_read(link)) {
        set_empty(transaction);
        return true;
    }
    transaction->needs_table = !transaction->has_tried_create;
    return transaction->needs_table;
}

void postgres_transaction_fail(struct postgres_link *link, const struct postgres_error *error)
{
    struct postgres_transaction *transaction = link->transaction;
    if (link->phase == POSTGRES_LOGIN) {
        fail_login(link, error);
        return;
    }
    if (transaction->status != SQ_OK || is_handled(link, error)) {
        return;
    }
    const enum sq_status status = postgres_status_of(error->code);
    if (has_code(error, "42501")) { /* no privilege */
        note_rejection(link, error);
    } else if (status == SQ_E_ABORT || has_code(error, "08P01")) {
        note_error(link, error);
    }
    const bool is_unknown = link->phase == POSTGRES_COMMIT && transaction->has_write &&
                            !postgres_is_rollback(error->code);
    set_failure(transaction, is_unknown ? SQ_E_CRASH : status);
}

/* A canceled wait for a synchronous standby is only a warning, although a failover may undo the
 * commit. */
void postgres_transaction_warn(struct postgres_link *link, const struct postgres_error *notice)
{
    if (link->phase == POSTGRES_COMMIT && link->transaction->has_write &&
        strcmp(notice->severity, "WARNING") == 0) {
        set_failure(link->transaction, SQ_E_CRASH);
    }
}

/* ------------------------------------------------------------------------------------ responses */

static void set_role(struct postgres_link *link, bool is_standby)
{
    struct postgres_transaction *transaction = link->transaction;
    transaction->has_role = true;
    transaction->is_on_standby = is_standby;
    roles_suggest(link->process, is_standby ? SQ_ROLE_FOLLOWER : SQ_ROLE_LEADER);
    if (is_standby && (transaction->has_write ||
                       !protocol_reads_any(link->process->env, transaction->reply_to))) {
        set_failure(transaction, SQ_E_NOT_LEADER);
    }
}

static const char *read_row(struct postgres_link *link, const struct postgres_message *message)
{
    struct postgres_transaction *transaction = link->transaction;
    struct sq_buffer column;
    if (link->phase != POSTGRES_STEP || !postgres_read_column(message, &column)) {
        return "the statement cannot return this row";
    }
    const struct sq_step *step = &transaction->steps[transaction->step];
    uint64_t value = 0;
    if (transaction->has_role && step->kind == SQ_STEP_READ && column.size > 0 &&
        program_value_read(link->process->env, step->key, column, &value)) {
        add_word(link, value);
        return NULL;
    }
    while (column.size > 0) {
        uint64_t number = 0;
        if (!postgres_take_number(&column, &number)) {
            return "the row must contain only numbers";
        }
        if (transaction->has_role) {
            add_word(link, number);
        } else {
            set_role(link, number != 0);
        }
    }
    return NULL;
}

/* Turns the numbers that the current statement has returned into the results of its step. */
static const char *end_step(struct postgres_transaction *transaction)
{
    const struct sq_step *step = &transaction->steps[transaction->step];
    uint64_t *words = words_of(transaction) + transaction->step_start;
    uint64_t count = transaction->results.size / WORD - transaction->step_start - 1;
    const uint32_t kind = step->kind;
    const uint64_t least = kind == SQ_STEP_ADD || kind == SQ_STEP_APPEND || kind == SQ_STEP_ID;
    const uint64_t most = kind == SQ_STEP_LIST                               ? UINT64_MAX
                          : kind == SQ_STEP_WRITE || kind == SQ_STEP_INCLUDE ? 0
                                                                             : 1;
    if (!transaction->has_role || count < least || count > most) {
        return "the statement has returned the wrong number of rows";
    }
    if (kind == SQ_STEP_COMPARE || kind == SQ_STEP_ADD) {
        const bool holds =
            kind == SQ_STEP_COMPARE ? count == 1 : step->other == 0 || (int64_t)words[1] >= 0;
        set_failure(transaction, holds ? SQ_OK : SQ_E_PRECONDITION);
        transaction->results.size -= count * WORD;
        count = 0;
    }
    words[0] = count;
    transaction->step++;
    return NULL;
}

/* `state` is 'I' outside a transaction block, 'T' inside, and 'E' inside a failed one. */
static const char *on_ready(struct postgres_link *link, char state)
{
    struct postgres_transaction *transaction = link->transaction;
    if (link->phase == POSTGRES_STEP && transaction->status == SQ_OK && !transaction->needs_table) {
        const char *problem = state == 'T' ? end_step(transaction) : "the transaction is not open";
        if (problem != NULL) {
            return problem;
        }
    }
    const bool has_failed = transaction->status != SQ_OK;
    if (state != 'I' && link->phase != POSTGRES_STEP) {
        return "the transaction is still open";
    }
    if (state != 'I' && (has_failed || transaction->needs_table)) {
        send_text(link, "ROLLBACK", POSTGRES_ROLLBACK);
    } else if (has_failed || link->phase == POSTGRES_COMMIT) {
        struct postgres *postgres = link->process->protocol_state;
        idle_pool_return(link->process, &postgres->pool, transaction->reply_to, &link->connection);
        postgres_transaction_end(link, SQ_OK);
        link->phase = POSTGRES_IDLE;
    } else if (link->phase == POSTGRES_CREATE) {
        postgres_transaction_begin(link);
    } else if (transaction->needs_table) {
        transaction->has_tried_create = true;
        send_text(link, postgres_sql_create, POSTGRES_CREATE);
    } else if (transaction->step_count > 1) {
        start_pause(link);
    } else {
        postgres_transaction_resume(link);
    }
    return NULL;
}

const char *postgres_transaction_receive(struct postgres_link *link,
                                         const struct postgres_message *message)
{
    if (link->phase == POSTGRES_PAUSE) {
        return "no statement is waiting for it";
    }
    if (message->type == 'D') {
        return read_row(link, message);
    }
    if (message->type == 'Z') {
        return message->size == 1 ? on_ready(link, message->body[0]) : "it is malformed";
    }
    /* The response to COMMIT in a failed transaction is ROLLBACK. */
    if (link->phase == POSTGRES_COMMIT && message->size == sizeof("ROLLBACK") &&
        memcmp(message->body, "ROLLBACK", message->size) == 0) {
        set_failure(link->transaction, SQ_E_ABORT);
    }
    return NULL;
}
