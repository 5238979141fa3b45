/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checks the responses of Redis and turns them into replies. redis.h describes the protocol. */
#include "sim/process/protocol/redis.h"

#include "sim/host/program/first_reply.h"
#include "sim/host/program/program_load.h"
#include "sim/host/program/program_values.h"
#include "sim/host/server_reply.h"
#include "sim/process/deploy/roles.h"
#include "sim/process/host/net/tcp.h"
#include "sim/spec/check_kind.h"

#include <stdio.h>
#include <stdlib.h>

#define SHOWN_MAX 80 /* bytes of a response in a message */

/* The command and its valid response, for the check and the message of process.replies. */
static const struct {
    const char *command;
    char kind;
    const char *response;
} expectations[EXPECT_WORDS] = {
    [EXPECT_VALUE] = {"GET", '$', "a number in a bulk string, or nil"},
    [EXPECT_DONE] = {"SET", '+', "+OK"},
    [EXPECT_STEP_DONE] = {"SET", '+', "+OK"},
    [EXPECT_DELETED] = {"DEL", ':', "an integer from 0"},
    [EXPECT_STEP_DELETED] = {"DEL", ':', "an integer from 0"},
    [EXPECT_ROLE] = {"ROLE", '*', "an array that starts with the role"},
    [EXPECT_COPIES] = {"WAIT", ':', "an integer from 0"},
    [EXPECT_STEPS] = {"EVAL", '*', "an array with the results of each step"},
    [EXPECT_PLACE] = {"RPUSH", ':', "an integer from 1"},
    [EXPECT_SUM] = {"INCRBY", ':', "an integer"},
    [EXPECT_ITEMS] = {"LRANGE", '*', "an array of numbers"},
    [EXPECT_ITEM] = {"GET or LPOP", '$', "a number in a bulk string, or nil"},
};

/* The state of a connection: what a command leaves for the next one of its request. */
struct connection_state {
    enum sq_status role; /* not SQ_OK: the status of the read after ROLE */
    bool is_for_tell;
    enum sq_status status;
    char *result;
    size_t result_size;
};

static void answer(struct process *process, const struct awaited *awaited, enum sq_status status,
                   const struct sq_buffer *result)
{
    SHM_ASSERT(awaited->pending.owes_reply);
    struct sq_env *env = process->env;
    env->call->reply(env, awaited->pending.reply_to, status, SQ_NODE_NONE, result->data,
                     result->size);
}

static bool has_all_steps(const struct resp_value *answer, const uint64_t *words, uint32_t steps)
{
    const uint64_t count = (uint64_t)answer->number;
    uint64_t at = 0;
    for (uint32_t i = 0; i < steps; i++) {
        if (at >= count || words[at] >= count - at) {
            return false;
        }
        at += 1 + words[at];
    }
    return at == count;
}

/* True if the command can have this response, which is not an error. */
static bool fits(const struct awaited *awaited, const struct resp_value *answer,
                 const uint64_t *words)
{
    SHM_ASSERT(awaited->expected < EXPECT_WORDS);
    if (answer->kind != expectations[awaited->expected].kind) {
        return false;
    }
    switch (awaited->expected) {
    case EXPECT_VALUE:
    case EXPECT_ITEM:
        return answer->number < 0 || resp_is_number(answer);
    case EXPECT_DONE:
    case EXPECT_STEP_DONE:
        return resp_is_text(answer, "OK");
    case EXPECT_ROLE:
        return resp_first_of(answer).kind == '$';
    case EXPECT_DELETED:
    case EXPECT_STEP_DELETED:
    case EXPECT_COPIES:
        return answer->number >= 0;
    case EXPECT_PLACE:
        return answer->number >= 1;
    case EXPECT_STEPS:
        return answer->has_only_numbers &&
               (answer->number > RESP_ITEMS_MAX || has_all_steps(answer, words, awaited->steps));
    case EXPECT_ITEMS:
        return answer->has_only_numbers;
    case EXPECT_SUM:
    case EXPECT_WORDS:
    case EXPECT_NOTHING:
    case EXPECT_LOGIN:
    case EXPECT_SLOTS:
    case EXPECT_SETTINGS:
        break;
    }
    return true;
}

/* Violates process.replies. `awaited` is NULL if no command awaits a response. */
static void report_mismatch(struct sq_env *env, const struct awaited *awaited,
                            const struct resp_value *answer)
{
    char shown[4 * SHOWN_MAX + 1] = "";
    char text[512];
    for (size_t i = 0, at = 0; i < answer->raw_size && i < SHOWN_MAX; i++) {
        const unsigned char byte = (unsigned char)answer->raw[i];
        if (byte == '\r' || byte == '\n') {
            at += (size_t)snprintf(shown + at, 5, "\\%c", byte == '\r' ? 'r' : 'n');
        } else {
            at +=
                (size_t)snprintf(shown + at, 5, byte < ' ' || byte > '~' ? "\\x%02x" : "%c", byte);
        }
    }
    const char *more = answer->raw_size > SHOWN_MAX ? "..." : "";
    if (awaited == NULL) {
        snprintf(text, sizeof(text), "%s sent a reply without a request: %s%s", env->name, shown,
                 more);
    } else {
        snprintf(text, sizeof(text),
                 "the reply of %s does not match the request: %s must return %s. Reply%s: %s%s",
                 env->name, expectations[awaited->expected].command,
                 expectations[awaited->expected].response, answer->kind == 0 ? " (not RESP)" : "",
                 shown, more);
    }
    if (answer->kind == 0) {
        connection_on_foreign_reply(process_of(env), text,
                                    (struct sq_buffer){answer->raw, answer->raw_size}, NULL);
    } else {
        env->trace->always(env, false, SPEC_REPLIES_CHECK, text);
    }
}

/* Maps the error code of a response to a status. After an unlisted error, a write may have taken
 * effect: a proxy reports its own timeout in this way, and Kvrocks a failed fsync. */
static enum sq_status status_of(const struct awaited *awaited, const struct resp_value *answer)
{
    static const struct {
        const char *word;
        enum sq_status status;
    } rows[] = {
#define SERVER_ERROR(code, status, meaning) {(code), (status)},
#include "sim/process/protocol/redis_errors.def"
#undef SERVER_ERROR
    };
    for (uint32_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        const size_t length = strlen(rows[i].word);
        if (memmem(answer->text, answer->size, rows[i].word, length) != NULL) {
            return rows[i].status;
        }
    }
    return awaited->is_write ? SQ_E_CRASH : SQ_E_ABORT;
}

/* Encodes the reply to a request with steps: the word count, then for each step its result count
 * and results. */
static size_t write_results(const struct awaited *awaited, const struct resp_value *answer,
                            const uint64_t *words, uint64_t *out)
{
    SHM_ASSERT(answer->kind != '*' || (answer->number >= 0 && answer->number <= RESP_ITEMS_MAX));
    uint64_t count = 0;
    switch (awaited->expected) {
    case EXPECT_STEPS:
        count = (uint64_t)answer->number;
        memcpy(out + 1, words, count * sizeof(*out));
        break;
    case EXPECT_ITEMS:
        out[1] = (uint64_t)answer->number;
        count = out[1] + 1;
        memcpy(out + 2, words, out[1] * sizeof(*out));
        break;
    case EXPECT_ITEM:
    case EXPECT_PLACE:
        out[1] = answer->kind == '$' && answer->number < 0 ? 0 : 1;
        out[2] = answer->kind == ':' ? (uint64_t)answer->number - 1
                 : out[1] == 1       ? strtoull(answer->text, NULL, 10)
                                     : 0;
        count = 1 + out[1];
        break;
    default:
        out[1] = 0;
        count = 1;
        break;
    }
    out[0] = count;
    return (size_t)(count + 1) * sizeof(*out);
}

static void set_role(struct process *process, const struct awaited *awaited, enum sq_status status)
{
    if (status == SQ_E_NOT_LEADER) {
        roles_suggest(process, SQ_ROLE_FOLLOWER);
    } else if (status == SQ_OK &&
               (awaited->expected == EXPECT_DONE || awaited->expected == EXPECT_STEP_DONE)) {
        roles_suggest(process, SQ_ROLE_LEADER);
    }
}

/* Redis starts each log line with its pid and role, such as "1000:M ". M is a primary and S a
 * replica. Sentinel (X) and child processes (C) have no role. A replica also logs M while it
 * switches to another primary, so only some of those lines count. After a failover in a cluster,
 * the new primary logs only its secondary replication ID. Redis enables the "MASTER MODE", and
 * Valkey the "PRIMARY MODE". */
static void redis_read_log(struct process *process, const char *line)
{
    const char *mark = line + strspn(line, "0123456789");
    if (mark > line && strncmp(mark, ":M ", 3) == 0 &&
        (strstr(mark, "Ready to accept") != NULL || strstr(mark, " MODE enabled") != NULL ||
         strstr(mark, "Setting secondary replication ID") != NULL)) {
        roles_suggest(process, SQ_ROLE_LEADER);
    } else if (mark > line && strncmp(mark, ":S ", 3) == 0) {
        roles_suggest(process, SQ_ROLE_FOLLOWER);
    }
}

/* Reports an error that has no status in squall, or any error of a `tell`. */
static void note_error(struct process *process, const struct resp_value *answered,
                       const char *command)
{
    struct sq_env *env = process->env;
    const int size = (int)(answered->size < 180 ? answered->size : 180);
    const char *more = (size_t)size < answered->size ? "..." : "";
    char code[32];
    char text[256];
    snprintf(code, sizeof(code), "%.*s", (int)strcspn(answered->text, " \r\n"), answered->text);
    if (command != NULL) {
        snprintf(text, sizeof(text), "the server rejected `%.40s` with `%.*s%s`", command, size,
                 answered->text, more);
    } else {
        snprintf(text, sizeof(text), "the server replied `%.*s%s`", size, answered->text, more);
        server_reply_note(env, code, "%.*s%s", size, answered->text, more);
    }
    env->trace->note(env, command != NULL ? SQ_NOTE_REJECTED_SIGNAL : SQ_NOTE_SERVER_ERROR, code,
                     text);
}

static void note_rejection(struct process *process, const struct resp_value *error)
{
    char text[200];
    const int size = (int)(error->size < 160 ? error->size : 160);
    (void)snprintf(text, sizeof(text), "the server replied `%.*s`", size, error->text);
    server_reply_note(process->env, NULL, "%.*s", size, error->text);
    connection_note_rejection(process, text);
}

static struct connection_state *connection_state_of(struct sq_env *env,
                                                    struct connection *connection)
{
    if (connection->state == NULL) {
        connection->state = env->mem->alloc(env, sizeof(struct connection_state));
        memset(connection->state, 0, sizeof(struct connection_state));
    }
    return connection->state;
}

/* `rename-command` makes a command unknown. */
static bool is_denial(const struct resp_value *answer)
{
    static const char unknown[] = "unknown command";
    return resp_is_error(answer, "NOPERM") ||
           (answer->kind == '-' &&
            memmem(answer->text, answer->size, unknown, strlen(unknown)) != NULL);
}

/* The response to ROLE begins with the role. That to HELLO consists of names and values. */
static bool says_primary(const struct resp_value *answer)
{
    struct resp_value item = resp_first_of(answer);
    if (!resp_is_text(&item, "server")) {
        return resp_is_text(&item, "master");
    }
    while (item.kind != 0 && !resp_is_text(&item, "role")) {
        item = resp_next_of(answer, &item);
    }
    item = item.kind != 0 ? resp_next_of(answer, &item) : item;
    return item.kind == 0 || resp_is_text(&item, "master");
}

static void note_unknown_role(struct sq_env *env)
{
    env->trace->note(env, SQ_NOTE_SERVER_ERROR, "ROLE",
                     "the server does not report its role, so it serves all reads; "
                     "set `reads: any` to omit ROLE");
}

/* Checks process.replies and process.values, and returns the status that the response alone
 * implies. */
static enum sq_status check_answer(struct process *process, const struct awaited *awaited,
                                   const struct resp_value *answered, const uint64_t *words)
{
    struct sq_env *env = process->env;
    if (resp_is_error(answered, "CROSSSLOT")) {
        program_interfere(
            env, INTERFERENCE_CROSS_SLOT,
            "Redis Cluster rejected transactions over several hash slots (CROSSSLOT) in the group");
    }
    if (resp_is_error(answered, "NOAUTH") || resp_is_error(answered, "DENIED") ||
        (is_denial(answered) && awaited->expected != EXPECT_ROLE)) {
        note_rejection(process, answered);
    }
    if (answered->kind == '-') {
        return status_of(awaited, answered);
    }
    /* A minimal server may take any command that it does not know for a GET. */
    if (awaited->expected == EXPECT_ROLE && answered->kind != '*' && answered->kind != 0) {
        note_unknown_role(env);
        return SQ_OK;
    }
    if (awaited->is_get && answered->kind == '$' && answered->number >= 0) {
        uint64_t number = 0;
        (void)program_value_read(env, awaited->key,
                                 (struct sq_buffer){answered->text, answered->size}, &number);
    }
    if (!fits(awaited, answered, words)) {
        report_mismatch(env, awaited, answered);
        return SQ_E_CRASH; /* outcome unknown */
    }
    env->trace->always(env, true, SPEC_REPLIES_CHECK, NULL);
    if (awaited->expected == EXPECT_ROLE) {
        const bool is_primary = says_primary(answered);
        redis_role_cache_of(process)->primary_epoch = is_primary ? awaited->epoch : 0;
        return is_primary ? SQ_OK : SQ_E_NOT_LEADER;
    }
    /* Redis does not replicate the DEL of a missing key, so WAIT cannot confirm it. */
    if ((awaited->expected == EXPECT_DELETED || awaited->expected == EXPECT_STEP_DELETED) &&
        awaited->is_followed && answered->number == 0) {
        return SQ_E_KEY_NOT_FOUND;
    }
    if (answered->kind == '*' && answered->number > RESP_ITEMS_MAX) {
        program_interfere(env, INTERFERENCE_LONG_REPLY,
                          "squall discarded a reply with over 65,536 elements from the group");
        return SQ_E_CRASH;
    }
    return SQ_OK;
}

/* Decides whether the read that follows counts. A server that does not tell its role still reads,
 * unless its log or an earlier reply has shown that it is a replica. */
static void on_role(struct process *process, struct connection_state *last,
                    const struct awaited *awaited, enum sq_status status)
{
    struct sq_env *env = process->env;
    redis_state_of(process)->role_support = SUPPORT_ANSWERED;
    if (status == SQ_E_ABORT) {
        status = peer_role(env) == SQ_ROLE_FOLLOWER ? SQ_E_NOT_LEADER : SQ_OK;
    }
    last->role = status;
    if (status == SQ_E_NOT_LEADER && peer_is_replica_read(env, awaited->pending.reply_to)) {
        set_role(process, awaited, status);
        last->role = SQ_OK;
    }
}

/* An ACL without `@dangerous` denies ROLE, but no ACL denies HELLO. The reads that are in flight
 * rest on no role: a GET is repeated, and another read fails if the role is unknown. */
static bool switches_to_hello(struct process *process, struct connection *connection,
                              const struct awaited *awaited, const struct resp_value *answered)
{
    if (awaited->expected != EXPECT_ROLE || awaited->is_hello || !is_denial(answered)) {
        return false;
    }
    struct connection_state *last = connection_state_of(process->env, connection);
    struct awaited *read = (struct awaited *)connection->first;
    while (read->expected == EXPECT_NOTHING) {
        read = (struct awaited *)read->pending.next;
    }
    const bool may_be_replica =
        resp_is_error(answered, "NOPERM") && peer_role(process->env) == SQ_ROLE_NONE;
    redis_state_of(process)->uses_hello = true;
    read->epoch = UINT64_MAX;
    on_role(process, last, awaited, may_be_replica ? SQ_E_UNAVAILABLE : SQ_E_ABORT);
    return true;
}

static void on_answer(struct process *process, struct connection_state *last,
                      const struct awaited *awaited, const struct resp_value *answered,
                      const uint64_t *words)
{
    static uint64_t out[RESP_ITEMS_MAX + 2];
    struct sq_env *env = process->env;
    last->is_for_tell = awaited->expected == EXPECT_WORDS;
    enum sq_status status =
        last->is_for_tell ? SQ_OK : check_answer(process, awaited, answered, words);
    struct sq_buffer result = {out, sizeof(struct sq_kv_reply)};
    const bool is_unlisted_error = status == SQ_E_CRASH && answered->kind == '-';
    if (answered->kind == '-') {
        server_reply_keep(env, answered->text, answered->size);
    }
    if (status == SQ_E_ABORT || is_unlisted_error || last->is_for_tell) {
        env->trace->log(env, "replied %.*s", (int)(answered->size < 200 ? answered->size : 200),
                        answered->text);
        if (answered->kind == '-') {
            note_error(process, answered, awaited->command);
        }
    }
    if (last->is_for_tell) {
        return;
    }
    if (!awaited->is_followed && awaited->expected != EXPECT_DONE &&
        redis_state_of(process)->inline_support == SUPPORT_AWAITED) {
        redis_state_of(process)->inline_support =
            SUPPORT_ANSWERED; /* a plain SET is always an array */
    }
    if (awaited->expected == EXPECT_ROLE) {
        on_role(process, last, awaited, status);
        return;
    }
    status = last->role != SQ_OK && !resp_is_error(answered, "CLUSTERDOWN") ? last->role : status;
    last->role = SQ_OK;
    if (awaited->expected == EXPECT_COPIES) { /* for the preceding write */
        const bool is_copied = status == SQ_OK && answered->number >= program_options(env)->wait;
        status = last->status == SQ_OK && !is_copied ? SQ_E_TIMEOUT : last->status;
        result = (struct sq_buffer){last->result, last->result_size};
    } else if (status != SQ_OK) {
        result.size = 0;
    } else if (awaited->expected == EXPECT_VALUE) {
        out[0] = answered->number < 0 ? 0 : strtoull(answered->text, NULL, 10);
    } else if (awaited->expected == EXPECT_DONE || awaited->expected == EXPECT_DELETED) {
        out[0] = 0;
    } else {
        result.size = write_results(awaited, answered, words, out);
    }
    set_role(process, awaited, status);
    if (awaited->is_followed) {
        last->status = status;
        last->result = env->mem->realloc(env, last->result, result.size + 1);
        last->result_size = result.size;
        memcpy(last->result, result.data, result.size);
    } else {
        answer(process, awaited, status, &result);
    }
}

/* True if the command is a GET without ROLE that a replica may have served. It is sent again. */
static bool repeats_read(struct process *process, struct connection *connection,
                         const struct awaited *awaited, const struct resp_value *answered)
{
    const struct writing writing = {process, connection, awaited->pending.reply_to,
                                    awaited->is_asking};
    if (awaited->expected != EXPECT_VALUE || awaited->epoch == 0 ||
        awaited->epoch == redis_current_epoch(process) || !fits(awaited, answered, NULL)) {
        return false;
    }
    connection_state_of(process->env, connection)->role = SQ_OK;
    if (!redis_send_get(&writing, awaited->key)) {
        connection_note_busy(process, awaited->pending.reply_to);
        answer(process, awaited, SQ_E_OVERLOADED, &(struct sq_buffer){NULL, 0});
    }
    return true;
}

/* Handles the responses that only Redis Cluster sends. False: this is another response. */
static bool on_cluster_answer(struct process *process, struct connection *connection,
                              const struct awaited *awaited, const struct resp_value *answered)
{
    if (awaited->expected == EXPECT_SLOTS) {
        redis_receive_slots(process, awaited, answered);
        return true;
    }
    if (awaited->expected == EXPECT_NOTHING || awaited->expected == EXPECT_LOGIN) {
        return true;
    }
    if (!redis_is_redirection(answered) || awaited->expected == EXPECT_WORDS ||
        awaited->expected == EXPECT_ROLE || awaited->expected == EXPECT_COPIES) {
        return false;
    }
    connection_state_of(process->env, connection)->role = SQ_OK;
    redis_redirect(process, awaited->pending.reply_to, answered);
    return true;
}

/* A rejected write fails immediately. Its WAIT may block, or fail too, and tells nothing. */
static void skip_wait(struct connection *connection, struct awaited *write)
{
    struct awaited *wait = (struct awaited *)connection->first;
    SHM_ASSERT(wait != NULL && wait->expected == EXPECT_COPIES);
    wait->expected = EXPECT_NOTHING;
    wait->pending.owes_reply = false;
    write->is_followed = false;
    write->pending.owes_reply = true;
}

static size_t redis_receive(struct process *process, struct connection *connection,
                            const char *data, size_t size)
{
    static uint64_t words[RESP_ITEMS_MAX];
    struct sq_env *env = process->env;
    struct connection_state *last = connection_state_of(env, connection);
    size_t used = 0;
    for (;;) {
        const struct resp_value answered = resp_read(data + used, size - used, words);
        if (answered.raw_size == 0) {
            return used;
        }
        SHM_ASSERT(answered.raw_size <= size - used);
        used += answered.raw_size;
        if (answered.kind != 0) {
            first_reply_on_valid(env);
        }
        if (answered.kind == '-' && connection->first != NULL &&
            ((struct awaited *)connection->first)->expected == EXPECT_LOGIN) {
            /* The commands behind it may run as the default user, or in another database. */
            note_rejection(process, &answered);
            tcp_close_client(process, connection->socket);
            connection_closed(process, connection, false);
            return 0;
        }
        if (connection->first != NULL) {
            struct awaited *awaited = (struct awaited *)connection_pop(connection);
            if (answered.kind == '-' && awaited->is_followed && awaited->expected != EXPECT_ROLE &&
                awaited->expected != EXPECT_NOTHING) {
                skip_wait(connection, awaited);
            }
            if (awaited->expected == EXPECT_SETTINGS) {
                redis_receive_settings(process, awaited, &answered);
            } else if (!on_cluster_answer(process, connection, awaited, &answered) &&
                       !switches_to_hello(process, connection, awaited, &answered) &&
                       !repeats_read(process, connection, awaited, &answered)) {
                on_answer(process, last, awaited, &answered, words);
            }
            env->mem->free(env, awaited);
        } else if (answered.kind == '-') { /* a server may send one before it disconnects */
            note_error(process, &answered, NULL);
        } else if (!last->is_for_tell) { /* a command such as MONITOR has many responses */
            report_mismatch(env, NULL, &answered);
        }
    }
}

/* A replica may close a connection for another reason, and must not serve reads afterwards. */
static void redis_closed(struct process *process, struct connection *connection)
{
    connection_state_of(process->env, connection)->role = SQ_OK;
    if (process->protocol != &protocol_redis) {
        return;
    }
    struct redis_state *state = redis_state_of(process);
    if (state->inline_support == SUPPORT_AWAITED) {
        state->inline_support = SUPPORT_CLOSES;
    }
    if (state->role_support == SUPPORT_AWAITED && !peer_has_followed(process->env)) {
        state->role_support = SUPPORT_CLOSES;
        note_unknown_role(process->env);
    }
}

static void redis_expired(struct process *process, struct connection *connection)
{
    connection_state_of(process->env, connection)->role = SQ_OK;
    connection_abandon(process, connection);
}

const struct protocol_ops protocol_redis = {
    .name = "redis",
    .transport = TRANSPORT_TCP,
    .refuse = redis_refuse,
    .start = redis_start,
    .request = redis_request,
    .receive = redis_receive,
    .opened = redis_log_in,
    .closed = redis_closed,
    .expired = redis_expired,
    .signal = redis_tell,
    .read_settings = redis_read_settings,
    .read_log = redis_read_log,
};
