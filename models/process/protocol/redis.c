/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * RESP, the protocol of Redis. A request becomes one or more commands on a client connection,
 * and responses arrive in order. Key 7 is `k7`, and its list is `l7`. Steps that must be atomic
 * run as one Lua script. With the option `wait`, WAIT follows each write. If too few replicas
 * acknowledge in time, the outcome is unknown: the write is applied, but may be lost. */
#include "protocol.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define TEXT_SIZE 4096
#define NS_PER_MS 1000000
#define VALUE_MAX (1U << 20)
#define ITEMS_MAX 65536

enum expected {
    EXPECT_VALUE, /* a bulk string or nil */
    EXPECT_DONE,
    EXPECT_COPIES, /* the replica count from WAIT */
    EXPECT_STEPS,  /* the script's results, in the format of squall.h */
    EXPECT_PLACE,  /* the length of a list */
    EXPECT_SUM,
    EXPECT_ITEMS,
    EXPECT_ITEM,
    EXPECT_WORDS, /* the response to a `tell`, which is only logged */
};

/* A command that awaits its response. */
struct awaited {
    struct pending pending;
    enum expected expected;
    bool is_followed;    /* a WAIT follows, and decides the outcome */
    const char *command; /* EXPECT_WORDS: the command from the option `tell` */
};

/* The state of a connection: the outcome of the last write, until its WAIT returns. */
struct last_write {
    enum sq_status status;
    char *result;
    size_t result_size;
};

/* Runs the steps of a request (squall.h). ARGV holds the kind, key, value and `other` of each.
 * The first pass checks all preconditions, and the second applies the steps. */
static const char script[] =
    "#!lua\n" /* marks it as a write, so replicas reject it */
    "local n=#ARGV/4 local v={} local out={} "
    "local function get(k) if v[k]==nil then "
    "v[k]=string.match(redis.call('GET','k'..k) or '','^%-?%d+') or false end return v[k] end "
    "for i=0,n-1 do local s,k,a,b=ARGV[4*i+1],ARGV[4*i+2],ARGV[4*i+3],ARGV[4*i+4] "
    "if s=='2' then v[k]=a elseif s=='3' then "
    "if (get(k) or '0')~=b then return redis.error_reply('-PRECONDITION') end v[k]=a "
    "elseif s=='4' then local x=tonumber(get(k) or '0')+tonumber(a) "
    "if b=='1' and x<0 then return redis.error_reply('-PRECONDITION') end "
    "v[k]=string.format('%.0f',x) end end "
    "v={} for i=0,n-1 do local s,k,a,b=ARGV[4*i+1],ARGV[4*i+2],ARGV[4*i+3],ARGV[4*i+4] "
    "local r={} local l='l'..k "
    "if s=='1' then local x=get(k) if x then r={x} end "
    "elseif s=='2' or s=='3' then redis.call('SET','k'..k,a) v[k]=a "
    "elseif s=='4' then v[k]=string.format('%.0f',tonumber(get(k) or '0')+tonumber(a)) "
    "redis.call('SET','k'..k,v[k]) "
    "elseif s=='5' then r={tostring(redis.call('RPUSH',l,a)-1)} "
    "elseif s=='6' then r=redis.call('LRANGE',l,a,b=='0' and -1 or tonumber(a)+tonumber(b)-1) "
    "elseif s=='7' then local x=redis.call('LPOP',l) if x then r={x} end "
    "elseif s=='8' then if not redis.call('LPOS',l,a) then redis.call('RPUSH',l,a) end "
    "elseif s=='10' then r={tostring(redis.call('INCR','id'))} end "
    "out[#out+1]=tostring(#r) for _,x in ipairs(r) do out[#out+1]=x end end return out";

static void answer(struct process *process, const struct awaited *awaited, enum sq_status status,
                   const struct sq_buffer *result)
{
    struct sq_env *env = process->env;
    env->call->reply(env, awaited->pending.reply_to, status, SQ_NODE_NONE, result->data,
                     result->size);
}

/* ------------------------------------------------------------------------------------ requests */

/* The destination of the commands of one request. */
struct writing {
    struct process *process;
    struct connection *connection;
    struct sq_reply_to reply_to;
};

static bool put(const struct writing *writing, const char *data, size_t size)
{
    return connection_send(writing->process, writing->connection, data, size);
}

static struct awaited *expect(const struct writing *writing, enum expected expected,
                              bool is_followed)
{
    struct sq_env *env = writing->process->env;
    struct awaited *awaited = env->mem->alloc(env, sizeof(*awaited));
    *awaited = (struct awaited){.pending = {.reply_to = writing->reply_to,
                                            .owes_reply = expected != EXPECT_WORDS && !is_followed},
                                .expected = expected,
                                .is_followed = is_followed};
    connection_push(writing->connection, &awaited->pending);
    return awaited;
}

/* Formats a value: its number, then a space and the padding that the workload specifies. */
static size_t write_value(const struct sq_kv_request *request, char *text, size_t room)
{
    size_t length = (size_t)snprintf(text, room, "%" PRIu64, request->value);
    const uint32_t padding = request->padding < VALUE_MAX ? request->padding : VALUE_MAX;
    if (padding > 0 && length + padding < room) {
        text[length] = ' ';
        memset(text + length + 1, 'x', padding - 1);
        length += padding;
    }
    return length;
}

/* True if replicas serve reads too. */
static bool reads_any(const struct process *process)
{
    return process->env->options[OPTION_READS].number == 1;
}

static bool is_write(uint32_t kind)
{
    return kind != SQ_STEP_READ && kind != SQ_STEP_LIST;
}

/* Encodes one step as a plain Redis command. Returns 0 if it needs the script. */
static int write_step(const struct sq_step *step, bool reads_any, char *text,
                      enum expected *expected)
{
    const uint64_t key = step->key;
    const int64_t last = step->other == 0 ? -1 : (int64_t)(step->value + step->other - 1);
    switch (step->kind) {
    case SQ_STEP_READ:
        *expected = EXPECT_ITEM;
        return snprintf(text, TEXT_SIZE, "%s k%" PRIu64 "\r\n", reads_any ? "GET" : "GETEX", key);
    case SQ_STEP_WRITE:
        *expected = EXPECT_DONE;
        return snprintf(text, TEXT_SIZE, "SET k%" PRIu64 " %" PRIu64 "\r\n", key, step->value);
    case SQ_STEP_ADD:
        *expected = EXPECT_SUM;
        return step->other != 0 ? 0
                                : snprintf(text, TEXT_SIZE, "INCRBY k%" PRIu64 " %" PRId64 "\r\n",
                                           key, (int64_t)step->value);
    case SQ_STEP_APPEND:
        *expected = EXPECT_PLACE;
        return snprintf(text, TEXT_SIZE, "RPUSH l%" PRIu64 " %" PRIu64 "\r\n", key, step->value);
    case SQ_STEP_LIST:
        *expected = EXPECT_ITEMS;
        return !reads_any
                   ? 0
                   : snprintf(text, TEXT_SIZE, "LRANGE l%" PRIu64 " %" PRIu64 " %" PRId64 "\r\n",
                              key, step->value, last);
    case SQ_STEP_TAKE:
        *expected = EXPECT_ITEM;
        return snprintf(text, TEXT_SIZE, "LPOP l%" PRIu64 "\r\n", key);
    default:
        return 0;
    }
}

static int add_word(char *text, int at, uint64_t word, bool is_signed)
{
    char digits[24];
    const int length = is_signed ? snprintf(digits, sizeof(digits), "%" PRId64, (int64_t)word)
                                 : snprintf(digits, sizeof(digits), "%" PRIu64, word);
    return at + snprintf(text + at, 64, "$%d\r\n%s\r\n", length, digits);
}

static int write_script(const void *data, uint32_t count, char *text, size_t room)
{
    int at = snprintf(text, room, "*%u\r\n$4\r\nEVAL\r\n$%zu\r\n%s\r\n$1\r\n0\r\n", 3 + 4 * count,
                      sizeof(script) - 1, script);
    for (uint32_t i = 0; i < count; i++) {
        const struct sq_step step = sq_steps_at(data, i);
        at = add_word(text, at, step.kind, false);
        at = add_word(text, at, step.key, false);
        at = add_word(text, at, step.value, step.kind == SQ_STEP_ADD);
        at = add_word(text, at, step.other, false);
    }
    return at;
}

static bool send_steps(const struct writing *writing, const struct sq_request *request,
                       uint32_t count, bool waits)
{
    static char text[sizeof(script) + SQ_STEPS_MAX * 128UL + 256];
    const struct sq_step first = sq_steps_at(request->data, 0);
    enum expected expected = EXPECT_STEPS;
    int length = count == 1 ? write_step(&first, reads_any(writing->process), text, &expected) : 0;
    if (length == 0) {
        expected = EXPECT_STEPS;
        length = write_script(request->data, count, text, sizeof(text));
    }
    if (!put(writing, text, (size_t)length)) {
        return false;
    }
    expect(writing, expected, waits);
    return true;
}

static bool send_plain(const struct writing *writing, const struct sq_kv_request *asked, bool waits)
{
    static char value[VALUE_MAX + 32];
    char text[128];
    if (asked->kind == SQ_KV_READ) {
        const int length = snprintf(text, sizeof(text), "%s k%" PRIu64 "\r\n",
                                    reads_any(writing->process) ? "GET" : "GETEX", asked->key);
        if (put(writing, text, (size_t)length)) {
            expect(writing, EXPECT_VALUE, false);
            return true;
        }
        return false;
    }
    const size_t size = write_value(asked, value, sizeof(value));
    char key[32];
    const int key_length = snprintf(key, sizeof(key), "k%" PRIu64, asked->key);
    const int length = snprintf(text, sizeof(text), "*3\r\n$3\r\nSET\r\n$%d\r\n%s\r\n$%zu\r\n",
                                key_length, key, size);
    value[size] = '\r';
    value[size + 1] = '\n';
    if (size + sizeof(text) > connection_room(writing->process, writing->connection)) {
        return false;
    }
    put(writing, text, (size_t)length);
    put(writing, value, size + 2);
    expect(writing, EXPECT_DONE, waits);
    return true;
}

static bool changes(const void *data, uint32_t kind, uint32_t steps)
{
    bool has_write = kind == SQ_KV_UPDATE;
    for (uint32_t i = 0; i < steps; i++) {
        has_write = has_write || is_write(sq_steps_at(data, i).kind);
    }
    return has_write;
}

static void send_wait(const struct writing *writing)
{
    const struct sq_value *values = writing->process->env->options;
    char text[64];
    const int length =
        snprintf(text, sizeof(text), "WAIT %" PRId64 " %" PRId64 "\r\n", values[OPTION_WAIT].number,
                 values[OPTION_WAIT_TIMEOUT].number / NS_PER_MS);
    put(writing, text, (size_t)length);
    expect(writing, EXPECT_COPIES, false);
}

static void redis_request(struct process *process, const struct sq_request *request)
{
    struct sq_env *env = process->env;
    struct sq_kv_request asked = {.kind = 0};
    const uint32_t steps = sq_steps_count(request->data, request->size, &asked);
    const bool is_known = steps > 0 || sq_kv_decode(request->data, request->size, &asked);
    struct writing writing = {.process = process, .reply_to = request->reply_to};
    enum sq_status status = is_known ? SQ_E_REFUSED : SQ_E_NOT_SUPPORTED;
    if (is_known) {
        writing.connection = connection_for_session(process, &protocol_redis, asked.session);
    }
    if (writing.connection != NULL) {
        const bool waits =
            env->options[OPTION_WAIT].number > 0 && changes(request->data, asked.kind, steps);
        const bool is_sent = steps > 0 ? send_steps(&writing, request, steps, waits)
                                       : send_plain(&writing, &asked, waits);
        if (is_sent && waits) {
            send_wait(&writing);
        }
        status = is_sent ? SQ_OK : SQ_E_OVERLOADED;
    }
    if (status != SQ_OK) {
        env->call->reply(env, request->reply_to, status, SQ_NODE_NONE, NULL, 0);
    }
}

static void redis_tell(struct process *process, int64_t which)
{
    struct sq_env *env = process->env;
    const struct sq_value *commands = &env->options[OPTION_TELL];
    const char *command = commands->text;
    struct writing writing = {.process = process};
    if (which < 1 || which > commands->number) {
        env->trace->refuse(env);
        return;
    }
    for (int64_t i = 1; i < which; i++) {
        command += strlen(command) + 1;
    }
    writing.connection = connection_for_signals(process, &protocol_redis);
    if (writing.connection == NULL || !put(&writing, command, strlen(command))) {
        env->trace->refuse(env);
        return;
    }
    put(&writing, "\r\n", 2);
    expect(&writing, EXPECT_WORDS, false)->command = command;
}

/* ----------------------------------------------------------------------------------- responses */

/* A RESP value: its first line and, for a bulk string, the data. */
struct answer {
    char kind;        /* + - : $ * */
    const char *text; /* the line or the bulk string */
    size_t size;
    int64_t number; /* for the kinds : $ * */
};

/* Parses the value at `data`. Returns its size in bytes; 0: it is incomplete. */
static size_t read_answer(const char *data, size_t size, struct answer *answer)
{
    const char *end = memchr(data, '\n', size);
    if (end == NULL || end == data) {
        return 0;
    }
    const size_t line = (size_t)(end - data) + 1;
    *answer = (struct answer){.kind = data[0],
                              .text = data + 1,
                              .size = line - 2 - (end[-1] == '\r' ? 1 : 0),
                              .number = strtoll(data + 1, NULL, 10)};
    if (answer->kind != '$' || answer->number < 0) {
        return line;
    }
    answer->text = data + line;
    answer->size = (size_t)answer->number;
    return line + answer->size + 2 <= size ? line + answer->size + 2 : 0;
}

/* Also parses the elements of an array, and stores their numbers in `words`. */
static size_t read_all(const char *data, size_t size, struct answer *answer, uint64_t *words)
{
    size_t used = read_answer(data, size, answer);
    for (int64_t i = 0; used > 0 && answer->kind == '*' && i < answer->number; i++) {
        struct answer item = {.kind = 0};
        const size_t more = read_answer(data + used, size - used, &item);
        if (more == 0) {
            return 0;
        }
        if (i < ITEMS_MAX) {
            words[i] = item.kind == ':' ? (uint64_t)item.number : strtoull(item.text, NULL, 10);
        }
        used += more;
    }
    return used;
}

/* Maps the error code of a response to a status. */
static enum sq_status status_of(const struct answer *answer)
{
    static const struct {
        const char *word;
        enum sq_status status;
    } rows[] = {{"READONLY", SQ_E_NOT_LEADER},      {"LOADING", SQ_E_UNAVAILABLE},
                {"MASTERDOWN", SQ_E_UNAVAILABLE},   {"NOREPLICAS", SQ_E_UNAVAILABLE},
                {"BUSY", SQ_E_UNAVAILABLE},         {"CLUSTERDOWN", SQ_E_UNAVAILABLE},
                {"MISCONF", SQ_E_UNAVAILABLE},      {"OOM", SQ_E_OVERLOADED},
                {"PRECONDITION", SQ_E_PRECONDITION}};
    for (uint32_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        const size_t length = strlen(rows[i].word);
        if (memmem(answer->text, answer->size, rows[i].word, length) != NULL) {
            return rows[i].status;
        }
    }
    return SQ_E_ABORT;
}

/* Encodes the reply to a request with steps: the word count, then for each step its result count
 * and results. */
static size_t write_results(const struct awaited *awaited, const struct answer *answer,
                            const uint64_t *words, uint64_t *out)
{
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
    struct sq_env *env = process->env;
    if (status == SQ_E_NOT_LEADER) {
        env->trace->role(env, SQ_ROLE_FOLLOWER);
    } else if (status == SQ_OK && awaited->expected == EXPECT_DONE) {
        env->trace->role(env, SQ_ROLE_LEADER);
    }
}

/* Reports an error that has no status in squall, or any error of a `tell`. */
static void note_error(struct process *process, const struct answer *answered, const char *command)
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
    }
    env->trace->note(env, command != NULL ? SQ_NOTE_REJECTED_SIGNAL : SQ_NOTE_SERVER_ERROR, code,
                     text);
}

static struct last_write *last_write_of(struct sq_env *env, struct connection *connection)
{
    if (connection->state == NULL) {
        connection->state = env->mem->alloc(env, sizeof(struct last_write));
        memset(connection->state, 0, sizeof(struct last_write));
    }
    return connection->state;
}

static void on_answer(struct process *process, struct connection *connection,
                      const struct answer *answered, const uint64_t *words)
{
    static uint64_t out[ITEMS_MAX + 2];
    struct sq_env *env = process->env;
    struct awaited *awaited = (struct awaited *)connection_pop(connection);
    struct last_write *last = last_write_of(env, connection);
    const bool is_error = answered->kind == '-';
    enum sq_status status = is_error ? status_of(answered) : SQ_OK;
    struct sq_buffer result = {out, sizeof(struct sq_kv_reply)};
    if (status == SQ_E_ABORT || awaited->expected == EXPECT_WORDS) {
        env->trace->log(env, "answers %.*s", (int)(answered->size < 200 ? answered->size : 200),
                        answered->text);
    }
    if (is_error && (status == SQ_E_ABORT || awaited->expected == EXPECT_WORDS)) {
        note_error(process, answered, awaited->command);
    }
    if (awaited->expected == EXPECT_WORDS) {
        env->mem->free(env, awaited);
        return;
    }
    if (awaited->expected == EXPECT_COPIES) { /* for the preceding write */
        status = last->status != SQ_OK                                             ? last->status
                 : is_error || answered->number < env->options[OPTION_WAIT].number ? SQ_E_TIMEOUT
                                                                                   : SQ_OK;
        result = (struct sq_buffer){last->result, last->result_size};
    } else if (is_error) {
        result.size = 0;
    } else if (awaited->expected == EXPECT_VALUE) {
        out[0] = answered->number < 0 ? 0 : strtoull(answered->text, NULL, 10);
    } else if (awaited->expected == EXPECT_DONE && answered->kind == '+') {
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
    env->mem->free(env, awaited);
}

static size_t redis_receive(struct process *process, struct connection *connection,
                            const char *data, size_t size)
{
    static uint64_t words[ITEMS_MAX];
    struct answer answered = {.kind = 0};
    size_t used = 0;
    while (connection->first != NULL) {
        const size_t more = read_all(data + used, size - used, &answered, words);
        if (more == 0) {
            break;
        }
        on_answer(process, connection, &answered, words);
        used += more;
    }
    return used;
}

const struct protocol_ops protocol_redis = {
    .name = "redis",
    .transport = TRANSPORT_TCP,
    .request = redis_request,
    .receive = redis_receive,
    .signal = redis_tell,
};
