/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * RESP, the protocol of Redis. A request becomes one or more commands on a client connection,
 * and responses arrive in order. Key 7 is `k7`, and its list is `l7`. Steps that must be atomic
 * run as one Lua script. With the option `wait`, WAIT follows each write. If too few replicas
 * acknowledge in time, the outcome is unknown: the write is applied, but may be lost.
 *
 * Redis has no read command that only replicas reject. With `reads: primary`, ROLE therefore
 * precedes a read in the same write to the socket, and a replica's response is discarded. A GET
 * omits ROLE while the node is known to be a primary (struct role_cache). */
#include "sim/process/protocol/protocol.h"
#include "sim/process/deploy/roles.h"
#include "sim/process/shm/shm_socket.h"
#include "sim/process/host/tcp.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define TEXT_SIZE 4096
#define WAIT_SIZE 64
#define NS_PER_MS 1000000
#define VALUE_MAX (1U << 20)
#define ITEMS_MAX 65536
#define BULK_MAX  (INT64_C(1) << 31) /* of a bulk string or an array */
#define SHOWN_MAX 80                 /* bytes of a response in a message */

enum expected {
    EXPECT_VALUE, /* a bulk string or nil */
    EXPECT_DONE,
    EXPECT_STEP_DONE,
    EXPECT_ROLE,
    EXPECT_COPIES, /* the replica count from WAIT */
    EXPECT_STEPS,  /* the script's results, in the format of squall.h */
    EXPECT_PLACE,  /* the length of a list */
    EXPECT_SUM,
    EXPECT_ITEMS,
    EXPECT_ITEM,
    EXPECT_WORDS, /* the response to a `tell`, which is only logged */
};

/* The command and its valid response, for the check and the message of process.replies. */
static const struct {
    const char *command;
    char kind;
    const char *response;
} expectations[EXPECT_WORDS] = {
    [EXPECT_VALUE] = {"GET", '$', "a number in a bulk string, or nil"},
    [EXPECT_DONE] = {"SET", '+', "+OK"},
    [EXPECT_STEP_DONE] = {"SET", '+', "+OK"},
    [EXPECT_ROLE] = {"ROLE", '*', "an array that starts with the role"},
    [EXPECT_COPIES] = {"WAIT", ':', "an integer from 0"},
    [EXPECT_STEPS] = {"EVAL", '*', "an array with the results of each step"},
    [EXPECT_PLACE] = {"RPUSH", ':', "an integer from 1"},
    [EXPECT_SUM] = {"INCRBY", ':', "an integer"},
    [EXPECT_ITEMS] = {"LRANGE", '*', "an array of numbers"},
    [EXPECT_ITEM] = {"GET or LPOP", '$', "a number in a bulk string, or nil"},
};

/* A command that awaits its response. */
struct awaited {
    struct pending pending;
    enum expected expected;
    bool is_followed;    /* the next command, a WAIT or a read, completes the request */
    uint32_t steps;      /* EXPECT_STEPS */
    const char *command; /* EXPECT_WORDS: the command from the option `tell` */
    uint64_t epoch;      /* in which a ROLE, or a GET without ROLE, was sent; otherwise 0 */
    uint64_t key;        /* EXPECT_VALUE */
};

/* Data commands do not change the role of a node. Anything else that happens on the node may, and
 * starts a new epoch: a timer, a disk response, a signal, data from a peer or a new connection.
 * The response to ROLE is valid for the epoch in which ROLE was sent. If the epoch ends before a
 * GET without ROLE has its response, that response is discarded and the read is repeated. */
struct role_cache {
    uint64_t epoch;
    uint64_t primary_epoch; /* the latest in which the node was a primary; 0: none */
    uint64_t activity;      /* tcp_activity when the epoch began */
    uint32_t turns;         /* process->turns after the latest request or the start of the epoch */
    bool is_serving;        /* the program is running because of a request */
};

/* The state of a connection: what a command leaves for the next one of its request. */
struct connection_state {
    enum sq_status role; /* not SQ_OK: the status of the read after ROLE */
    bool is_for_tell;
    enum sq_status status;
    char *result;
    size_t result_size;
};

/* Runs the steps of a request (squall.h). ARGV holds the kind, key, value and `other` of each.
 * The first pass checks all preconditions, and the second applies the steps. */
static const char script[] =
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

/* -------------------------------------------------------------------------------------- epochs */

static struct role_cache *role_cache_of(const struct process *process)
{
    return process->protocol_state;
}

static void redis_start(struct process *process)
{
    process->protocol_state = process->env->mem->alloc(process->env, sizeof(struct role_cache));
    *role_cache_of(process) = (struct role_cache){.epoch = 1};
}

/* Redis may notice an expired FAILOVER timeout while it serves a request. It then connects to its
 * new primary, so connections count at any time. */
static uint64_t current_epoch(const struct process *process)
{
    struct role_cache *cache = role_cache_of(process);
    const uint64_t activity = tcp_activity(process);
    if ((cache->turns != process->turns && !cache->is_serving) || cache->activity != activity) {
        cache->epoch++;
        cache->activity = activity;
        cache->turns = process->turns;
    }
    return cache->epoch;
}

/* Starts a new epoch if the program will also run for a deadline that has passed. */
static void check_deadline(const struct process *process)
{
    if (process->timer != 0 && process->timer_at <= process->env->clock->monotonic(process->env)) {
        role_cache_of(process)->epoch++;
    }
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

/* Writes the digits without a NUL, and returns their end. snprintf is too slow for SET and GET. */
static char *append_number(char *at, uint64_t number)
{
    size_t count = 1;
    for (uint64_t rest = number; rest >= 10; rest /= 10) {
        count++;
    }
    for (size_t i = count; i-- > 0; number /= 10) {
        at[i] = (char)('0' + number % 10);
    }
    return at + count;
}

/* Writes a bulk string: the prefix, the number, and `padding` bytes that start with a space. */
static char *append_bulk(char *at, const char *prefix, uint64_t number, uint32_t padding)
{
    char head[32];
    const size_t length = (size_t)(append_number(stpcpy(head, prefix), number) - head);
    *at++ = '$';
    at = stpcpy(append_number(at, length + padding), "\r\n");
    at = mempcpy(at, head, length);
    if (padding > 0) {
        *at = ' ';
        memset(at + 1, 'x', padding - 1);
    }
    return stpcpy(at + padding, "\r\n");
}

static bool is_write(uint32_t kind)
{
    return kind != SQ_STEP_READ && kind != SQ_STEP_LIST;
}

/* Encodes one step as a plain Redis command. Returns 0 if it needs the script. */
static int write_step(const struct sq_step *step, char *text, enum expected *expected)
{
    const uint64_t key = step->key;
    const int64_t last = step->other == 0 ? -1 : (int64_t)(step->value + step->other - 1);
    switch (step->kind) {
    case SQ_STEP_READ:
        *expected = EXPECT_ITEM;
        return snprintf(text, TEXT_SIZE, "GET k%" PRIu64 "\r\n", key);
    case SQ_STEP_WRITE:
        *expected = EXPECT_STEP_DONE;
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
        return snprintf(text, TEXT_SIZE, "LRANGE l%" PRIu64 " %" PRIu64 " %" PRId64 "\r\n", key,
                        step->value, last);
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

static bool changes(const void *data, uint32_t kind, uint32_t steps)
{
    bool has_write = kind == SQ_KV_UPDATE;
    for (uint32_t i = 0; i < steps; i++) {
        has_write = has_write || is_write(sq_steps_at(data, i).kind);
    }
    return has_write;
}

static int write_script(const void *data, uint32_t count, char *text, size_t room)
{
    /* Without the flag, Redis rejects the script wherever it rejects writes. */
    const char *head = changes(data, SQ_KV_STEPS, count) ? "#!lua\n" : "#!lua flags=no-writes\n";
    int at = snprintf(text, room, "*%u\r\n$4\r\nEVAL\r\n$%zu\r\n%s%s\r\n$1\r\n0\r\n", 3 + 4 * count,
                      strlen(head) + sizeof(script) - 1, head, script);
    for (uint32_t i = 0; i < count; i++) {
        const struct sq_step step = sq_steps_at(data, i);
        at = add_word(text, at, step.kind, false);
        at = add_word(text, at, step.key, false);
        at = add_word(text, at, step.value, step.kind == SQ_STEP_ADD);
        at = add_word(text, at, step.other, false);
    }
    return at;
}

/* Sends a read, after ROLE if only a primary may serve it. */
static bool put_read(const struct writing *writing, const char *data, size_t size)
{
    static const char role[] = "*1\r\n$4\r\nROLE\r\n";
    const bool reads_any = writing->process->env->options[OPTION_READS].number == 1;
    if (!reads_any) {
        if (sizeof(role) + size > connection_room(writing->process, writing->connection)) {
            return false;
        }
        /* A real client sends no ROLE, so cpuPerRequest must not count it. */
        shm_put_part(writing->process->shm, writing->connection->socket, role, sizeof(role) - 1);
        expect(writing, EXPECT_ROLE, true)->epoch = current_epoch(writing->process);
    }
    return put(writing, data, size);
}

static bool send_steps(const struct writing *writing, const struct sq_request *request,
                       uint32_t count, bool waits)
{
    static char text[sizeof(script) + SQ_STEPS_MAX * 128UL + 256];
    const struct sq_step first = sq_steps_at(request->data, 0);
    enum expected expected = EXPECT_STEPS;
    int length = count == 1 ? write_step(&first, text, &expected) : 0;
    if (length == 0) {
        expected = EXPECT_STEPS;
        length = write_script(request->data, count, text, sizeof(text));
    }
    if (changes(request->data, SQ_KV_STEPS, count) ? !put(writing, text, (size_t)length)
                                                   : !put_read(writing, text, (size_t)length)) {
        return false;
    }
    expect(writing, expected, waits)->steps = count;
    return true;
}

static bool send_get(const struct writing *writing, uint64_t key)
{
    char text[32];
    const char *end = stpcpy(append_number(stpcpy(text, "GET k"), key), "\r\n");
    const size_t length = (size_t)(end - text);
    const uint64_t epoch = current_epoch(writing->process);
    const bool is_primary = role_cache_of(writing->process)->primary_epoch == epoch;
    if (is_primary ? !put(writing, text, length) : !put_read(writing, text, length)) {
        return false;
    }
    struct awaited *awaited = expect(writing, EXPECT_VALUE, false);
    awaited->epoch = is_primary ? epoch : 0;
    awaited->key = key;
    return true;
}

static bool send_plain(const struct writing *writing, const struct sq_kv_request *asked, bool waits)
{
    static char text[VALUE_MAX + 128];
    if (asked->kind == SQ_KV_READ) {
        return send_get(writing, asked->key);
    }
    char *end = append_bulk(stpcpy(text, "*3\r\n$3\r\nSET\r\n"), "k", asked->key, 0);
    end =
        append_bulk(end, "", asked->value, asked->padding < VALUE_MAX ? asked->padding : VALUE_MAX);
    const size_t size = (size_t)(end - text);
    if (size + WAIT_SIZE > connection_room(writing->process, writing->connection)) {
        return false;
    }
    put(writing, text, size);
    expect(writing, EXPECT_DONE, waits);
    return true;
}

static void send_wait(const struct writing *writing)
{
    const struct sq_value *values = writing->process->env->options;
    char text[WAIT_SIZE];
    const int length =
        snprintf(text, sizeof(text), "WAIT %" PRId64 " %" PRId64 "\r\n", values[OPTION_WAIT].number,
                 values[OPTION_WAIT_TIMEOUT].number / NS_PER_MS);
    put(writing, text, (size_t)length);
    expect(writing, EXPECT_COPIES, false);
}

static void send_request(struct process *process, const struct sq_request *request)
{
    struct sq_env *env = process->env;
    struct sq_kv_request asked = {.kind = 0};
    const uint32_t steps = sq_steps_count(request->data, request->size, &asked);
    const bool is_known = steps > 0 ? sq_steps_at(request->data, 0).kind <= SQ_STEP_ID
                                    : sq_kv_decode(request->data, request->size, &asked);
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

/* Runs the program itself, to tell the effects of the request from all other activity. */
static void redis_request(struct process *process, const struct sq_request *request)
{
    struct role_cache *cache = role_cache_of(process);
    const bool was_serving = cache->is_serving;
    current_epoch(process);
    check_deadline(process);
    cache->is_serving = true;
    send_request(process, request);
    run_until_idle(process);
    cache->turns = process->turns;
    cache->is_serving = was_serving;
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
    char kind;        /* + - : $ *, or 0 if the bytes are not RESP */
    const char *text; /* the line or the bulk string */
    size_t size;
    int64_t number;        /* for the kinds : $ * */
    const char *raw;       /* the whole response */
    size_t raw_size;       /* 0: it is incomplete */
    bool has_only_numbers; /* in an array */
};

/* Parses the value at `data`, without the elements of an array. Bytes that are not RESP have no
 * known end, so they extend to the end of the data. */
static struct answer read_answer(const char *data, size_t size)
{
    const struct answer incomplete = {.raw_size = 0};
    const struct answer invalid = {.text = data, .size = size, .raw = data, .raw_size = size};
    if (size > 0 && (data[0] == '\0' || strchr("+-:$*", data[0]) == NULL)) {
        return invalid;
    }
    const char *end = memchr(data, '\n', size);
    if (end == NULL) {
        return incomplete;
    }
    if (end[-1] != '\r') {
        return invalid;
    }
    const size_t line = (size_t)(end - data) + 1;
    struct answer answer = {
        .kind = data[0], .text = data + 1, .size = line - 3, .raw = data, .raw_size = line};
    if (answer.kind == '+' || answer.kind == '-') {
        return answer;
    }
    char *rest = NULL;
    answer.number = strtoll(answer.text, &rest, 10);
    if (answer.size == 0 || rest != end - 1 ||
        (answer.kind != ':' && (answer.number < -1 || answer.number > BULK_MAX))) {
        return invalid;
    }
    if (answer.kind != '$' || answer.number < 0) {
        return answer;
    }
    answer.text = data + line;
    answer.size = (size_t)answer.number;
    answer.raw_size = line + answer.size + 2;
    if (answer.raw_size > size) {
        return incomplete;
    }
    return memcmp(answer.text + answer.size, "\r\n", 2) == 0 ? answer : invalid;
}

/* True for a bulk string as SET or INCRBY leave it. */
static bool is_number(const struct answer *answer)
{
    if (answer->kind != '$' || answer->number <= 0) {
        return false;
    }
    const size_t sign = answer->text[0] == '-' ? 1 : 0;
    const size_t length = sign + strspn(answer->text + sign, "0123456789");
    return length > sign && (length == answer->size || answer->text[length] == ' ');
}

/* Also parses the elements of an array, nested ones too, and stores their numbers in `words`. */
static struct answer read_all(const char *data, size_t size, uint64_t *words)
{
    struct answer answer = read_answer(data, size);
    int64_t count = answer.kind == '*' ? answer.number : 0;
    answer.has_only_numbers = count >= 0;
    for (int64_t i = 0; i < count; i++) {
        const struct answer item = read_answer(data + answer.raw_size, size - answer.raw_size);
        if (item.raw_size == 0) {
            return item;
        }
        answer.raw_size += item.raw_size;
        if (item.kind == 0) {
            answer.kind = 0;
            break;
        }
        count += item.kind == '*' && item.number > 0 ? item.number : 0;
        answer.has_only_numbers = answer.has_only_numbers && is_number(&item);
        if (i < ITEMS_MAX) {
            words[i] = strtoull(item.text, NULL, 10);
        }
    }
    return answer;
}

static bool is_text(const struct answer *answer, const char *text)
{
    return answer->size == strlen(text) && memcmp(answer->text, text, answer->size) == 0;
}

/* The first element of an array. */
static struct answer first_of(const struct answer *array)
{
    const size_t line = array->size + 3;
    return read_answer(array->raw + line, array->raw_size - line);
}

static bool has_all_steps(const struct answer *answer, const uint64_t *words, uint32_t steps)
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
static bool fits(const struct awaited *awaited, const struct answer *answer, const uint64_t *words)
{
    if (answer->kind != expectations[awaited->expected].kind) {
        return false;
    }
    switch (awaited->expected) {
    case EXPECT_VALUE:
    case EXPECT_ITEM:
        return answer->number < 0 || is_number(answer);
    case EXPECT_DONE:
    case EXPECT_STEP_DONE:
        return is_text(answer, "OK");
    case EXPECT_ROLE:
        return first_of(answer).kind == '$';
    case EXPECT_COPIES:
        return answer->number >= 0;
    case EXPECT_PLACE:
        return answer->number >= 1;
    case EXPECT_STEPS:
        return answer->has_only_numbers &&
               (answer->number > ITEMS_MAX || has_all_steps(answer, words, awaited->steps));
    case EXPECT_ITEMS:
        return answer->has_only_numbers;
    case EXPECT_SUM:
    case EXPECT_WORDS:
        break;
    }
    return true;
}

/* Violates process.replies. `awaited` is NULL if no command awaits a response. */
static void report_mismatch(struct sq_env *env, const struct awaited *awaited,
                            const struct answer *answer)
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
    env->trace->always(env, false, "process.replies", text);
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
    if (status == SQ_E_NOT_LEADER) {
        roles_suggest(process, SQ_ROLE_FOLLOWER);
    } else if (status == SQ_OK &&
               (awaited->expected == EXPECT_DONE || awaited->expected == EXPECT_STEP_DONE)) {
        roles_suggest(process, SQ_ROLE_LEADER);
    }
}

/* Redis starts each log line with its pid and role, such as "1000:M ". M is a primary and S a
 * replica. Sentinel (X) and child processes (C) have no role. A replica also logs M while it
 * switches to another primary, so only some of those lines count. */
static void redis_read_log(struct process *process, const char *line)
{
    const char *mark = line + strspn(line, "0123456789");
    if (mark > line && strncmp(mark, ":M ", 3) == 0 &&
        (strstr(mark, "Ready to accept") != NULL || strstr(mark, "MASTER MODE enabled") != NULL)) {
        roles_suggest(process, SQ_ROLE_LEADER);
    } else if (mark > line && strncmp(mark, ":S ", 3) == 0) {
        roles_suggest(process, SQ_ROLE_FOLLOWER);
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

static struct connection_state *connection_state_of(struct sq_env *env,
                                                    struct connection *connection)
{
    if (connection->state == NULL) {
        connection->state = env->mem->alloc(env, sizeof(struct connection_state));
        memset(connection->state, 0, sizeof(struct connection_state));
    }
    return connection->state;
}

/* Checks the invariant process.replies, and returns the status that the response alone implies. */
static enum sq_status check_answer(struct process *process, const struct awaited *awaited,
                                   const struct answer *answered, const uint64_t *words)
{
    struct sq_env *env = process->env;
    if (answered->kind == '-') {
        return status_of(answered);
    }
    /* A minimal server may take any command that it does not know for a GET. */
    if (awaited->expected == EXPECT_ROLE && answered->kind != '*' && answered->kind != 0) {
        env->trace->note(env, SQ_NOTE_SERVER_ERROR, "ROLE",
                         "the server does not report its role, so it serves all reads; "
                         "set `reads: any` to omit ROLE");
        return SQ_OK;
    }
    if (!fits(awaited, answered, words)) {
        report_mismatch(env, awaited, answered);
        return SQ_E_CRASH; /* outcome unknown */
    }
    env->trace->always(env, true, "process.replies", NULL);
    if (awaited->expected == EXPECT_ROLE) {
        const struct answer role = first_of(answered);
        const bool is_primary = is_text(&role, "master");
        role_cache_of(process)->primary_epoch = is_primary ? awaited->epoch : 0;
        return is_primary ? SQ_OK : SQ_E_NOT_LEADER;
    }
    if (answered->kind == '*' && answered->number > ITEMS_MAX) {
        env->trace->note(env, SQ_NOTE_SERVER_ERROR, "too-long",
                         "a reply has more than 65536 elements, the most that squall can check");
        return SQ_E_CRASH;
    }
    return SQ_OK;
}

static void on_answer(struct process *process, struct connection_state *last,
                      const struct awaited *awaited, const struct answer *answered,
                      const uint64_t *words)
{
    static uint64_t out[ITEMS_MAX + 2];
    struct sq_env *env = process->env;
    last->is_for_tell = awaited->expected == EXPECT_WORDS;
    enum sq_status status =
        last->is_for_tell ? SQ_OK : check_answer(process, awaited, answered, words);
    struct sq_buffer result = {out, sizeof(struct sq_kv_reply)};
    if (status == SQ_E_ABORT || last->is_for_tell) {
        env->trace->log(env, "replied %.*s", (int)(answered->size < 200 ? answered->size : 200),
                        answered->text);
        if (answered->kind == '-') {
            note_error(process, answered, awaited->command);
        }
    }
    if (last->is_for_tell) {
        return;
    }
    if (awaited->expected == EXPECT_ROLE) {
        last->role = status == SQ_E_ABORT ? SQ_OK : status; /* a server without ROLE still reads */
        return;
    }
    status = last->role != SQ_OK ? last->role : status;
    last->role = SQ_OK;
    if (awaited->expected == EXPECT_COPIES) { /* for the preceding write */
        const bool is_copied =
            status == SQ_OK && answered->number >= env->options[OPTION_WAIT].number;
        status = last->status == SQ_OK && !is_copied ? SQ_E_TIMEOUT : last->status;
        result = (struct sq_buffer){last->result, last->result_size};
    } else if (status != SQ_OK) {
        result.size = 0;
    } else if (awaited->expected == EXPECT_VALUE) {
        out[0] = answered->number < 0 ? 0 : strtoull(answered->text, NULL, 10);
    } else if (awaited->expected == EXPECT_DONE) {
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
                         const struct awaited *awaited, const struct answer *answered)
{
    const struct writing writing = {process, connection, awaited->pending.reply_to};
    if (awaited->expected != EXPECT_VALUE || awaited->epoch == 0 ||
        awaited->epoch == current_epoch(process) || !fits(awaited, answered, NULL)) {
        return false;
    }
    if (!send_get(&writing, awaited->key)) {
        answer(process, awaited, SQ_E_OVERLOADED, &(struct sq_buffer){NULL, 0});
    }
    return true;
}

static size_t redis_receive(struct process *process, struct connection *connection,
                            const char *data, size_t size)
{
    static uint64_t words[ITEMS_MAX];
    struct sq_env *env = process->env;
    struct connection_state *last = connection_state_of(env, connection);
    size_t used = 0;
    for (;;) {
        const struct answer answered = read_all(data + used, size - used, words);
        if (answered.raw_size == 0) {
            return used;
        }
        used += answered.raw_size;
        if (connection->first != NULL) {
            struct awaited *awaited = (struct awaited *)connection_pop(connection);
            if (!repeats_read(process, connection, awaited, &answered)) {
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

static void redis_closed(struct process *process, struct connection *connection)
{
    connection_state_of(process->env, connection)->role = SQ_OK;
}

const struct protocol_ops protocol_redis = {
    .name = "redis",
    .transport = TRANSPORT_TCP,
    .start = redis_start,
    .request = redis_request,
    .receive = redis_receive,
    .closed = redis_closed,
    .signal = redis_tell,
    .read_log = redis_read_log,
};
