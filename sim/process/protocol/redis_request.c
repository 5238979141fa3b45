/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Turns the requests of simulated clients into Redis commands, and keeps the epochs of the role
 * cache. */
#include "sim/base/order.h"
#include "sim/host/program/program_load.h"
#include "sim/host/program/program_values.h"
#include "sim/process/host/net/tcp.h"
#include "sim/process/protocol/redis.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define TEXT_SIZE     4096
#define WAIT_SIZE     64
#define PRELUDES_SIZE 48 /* of the commands before a read, at most */
#define NS_PER_MS     1000000
#define SET_SIZE      128 /* of ASKING and a SET command without its padding, at most */
#define STEP_SIZE     192 /* of the arguments of the script for one step, at most */
#define VALUE_MAX     (1U << 20)

/* Runs the steps of a request (squall.h). KEYS holds the key of each, by which Redis Cluster routes
 * the script. ARGV holds the kind, value and `other` of each. The first pass checks all
 * preconditions, and the second applies the steps. */
static const char script[] =
    "local v={} local out={} "
    "local function get(k) if v[k]==nil then "
    "v[k]=string.match(redis.call('GET',k) or '','^%-?%d+') or false end return v[k] end "
    "for i,k in ipairs(KEYS) do local s,a,b=ARGV[3*i-2],ARGV[3*i-1],ARGV[3*i] "
    "if s=='2' then v[k]=a elseif s=='3' then "
    "if (get(k) or '0')~=b then return redis.error_reply('-PRECONDITION') end v[k]=a "
    "elseif s=='4' then local x=tonumber(get(k) or '0')+tonumber(a) "
    "if b=='1' and x<0 then return redis.error_reply('-PRECONDITION') end "
    "v[k]=string.format('%.0f',x) end end "
    "v={} for i,k in ipairs(KEYS) do local s,a,b=ARGV[3*i-2],ARGV[3*i-1],ARGV[3*i] "
    "local r={} "
    "if s=='1' then local x=get(k) if x then r={x} end "
    "elseif s=='2' or s=='3' then redis.call('SET',k,a) v[k]=a "
    "elseif s=='4' then v[k]=string.format('%.0f',tonumber(get(k) or '0')+tonumber(a)) "
    "redis.call('SET',k,v[k]) "
    "elseif s=='5' then r={tostring(redis.call('RPUSH',k,a)-1)} "
    "elseif s=='6' then r=redis.call('LRANGE',k,a,b=='0' and -1 or tonumber(a)+tonumber(b)-1) "
    "elseif s=='7' then local x=redis.call('LPOP',k) if x then r={x} end "
    "elseif s=='8' then if not redis.call('LPOS',k,a) then redis.call('RPUSH',k,a) end "
    "elseif s=='10' then r={tostring(redis.call('INCR',k))} end "
    "out[#out+1]=tostring(#r) for _,x in ipairs(r) do out[#out+1]=x end end return out";

/* Commands are first written inline, where keys have no quotes. */
const char *redis_refuse(const struct spec_program *options)
{
    const char *database = spec_find_entry(options->credentials, "database");
    if (database != NULL && database[strspn(database, "0123456789")] != '\0' &&
        strstr(database, "${{") == NULL) {
        return "credentials: a Redis database is a number, such as 0";
    }
    const char *prefix = options->key_prefix;
    bool is_valid = strlen(prefix) <= REDIS_PREFIX_MAX;
    for (const char *at = prefix; *at != '\0'; at++) {
        is_valid = is_valid && *at > ' ' && *at <= '~' && strchr("\"'$", *at) == NULL;
    }
    return is_valid ? NULL
                    : "keyPrefix: write at most 32 ASCII characters, without spaces, quotes or '$'";
}

/* -------------------------------------------------------------------------------------- epochs */

void redis_start(struct process *process)
{
    SHM_ASSERT(process->protocol_state == NULL);
    process->protocol_state = process->env->mem->alloc(process->env, sizeof(struct redis_state));
    *redis_state_of(process) = (struct redis_state){.roles = {.epoch = 1}};
}

/* Redis may notice an expired FAILOVER timeout while it serves a request. It then connects to its
 * new primary, so connections count at any time. */
uint64_t redis_current_epoch(const struct process *process)
{
    struct role_cache *cache = redis_role_cache_of(process);
    SHM_ASSERT(cache->primary_epoch <= cache->epoch);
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
        redis_role_cache_of(process)->epoch++;
    }
}

/* ------------------------------------------------------------------------------------ requests */

static bool put(const struct writing *writing, const char *data, size_t size)
{
    return connection_send(writing->process, writing->connection, data, size);
}

static struct awaited *expect(const struct writing *writing, enum expected expected,
                              bool is_followed)
{
    SHM_ASSERT(writing->connection->socket != SHM_SOCKETS);
    struct sq_env *env = writing->process->env;
    struct awaited *awaited = env->mem->alloc(env, sizeof(*awaited));
    *awaited = (struct awaited){.pending = {.reply_to = writing->reply_to,
                                            .owes_reply = expected != EXPECT_WORDS && !is_followed},
                                .expected = expected,
                                .is_followed = is_followed};
    connection_push(writing->connection, &awaited->pending);
    return awaited;
}

/* Sends a command that prepares the next one. cpuPerRequest does not count it. */
static struct awaited *put_prelude(const struct writing *writing, const char *command,
                                   enum expected expected)
{
    SHM_ASSERT(strlen(command) <= connection_room(writing->process, writing->connection));
    tcp_send_client(writing->process, writing->connection->socket,
                    (struct sq_buffer){command, strlen(command)}, true);
    return expect(writing, expected, true);
}

/* Sends a data command, or nothing if the connection lacks room for it, ASKING and WAIT. */
static bool put_command(const struct writing *writing, const char *data, size_t size)
{
    static const char asking[] = "ASKING\r\n";
    if (sizeof(asking) + size + WAIT_SIZE >
        connection_room(writing->process, writing->connection)) {
        return false;
    }
    if (writing->is_asking) {
        put_prelude(writing, asking, EXPECT_NOTHING);
    }
    return put(writing, data, size);
}

static size_t name_key(const struct writing *writing, const struct sq_step *step,
                       char name[REDIS_KEY_SIZE])
{
    return redis_key_name(program_options(writing->process->env)->key_prefix, step, name);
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

/* Writes the line that precedes a bulk string. */
static char *append_length(char *at, size_t length)
{
    *at++ = '$';
    return stpcpy(append_number(at, length), "\r\n");
}

static char *append_bulk(char *at, const char *text, size_t length)
{
    return stpcpy(mempcpy(append_length(at, length), text, length), "\r\n");
}

/* Rewrites an inline command as an array. Returns its new length. */
static int make_array(char *command)
{
    char line[STEP_SIZE];
    uint32_t count = 1;
    SHM_ASSERT(strlen(command) < sizeof(line));
    memcpy(line, command, strlen(command) + 1);
    for (const char *at = line; *at != '\0'; at++) {
        count += *at == ' ';
    }
    char *end = stpcpy(append_number(stpcpy(command, "*"), count), "\r\n");
    for (const char *word = line; count-- > 0; word += strcspn(word, " \r") + 1) {
        end = append_bulk(end, word, strcspn(word, " \r"));
    }
    return (int)(end - command);
}

/* Says whether to use the feature, and notes its first use. */
static bool try_feature(enum redis_support *support)
{
    *support = *support == SUPPORT_UNTRIED ? SUPPORT_AWAITED : *support;
    return *support != SUPPORT_CLOSES;
}

/* Minimal servers parse only inline commands, and proxies only arrays. Returns the new length. */
static int adapt_inline(struct process *process, char *command, int length)
{
    return try_feature(&redis_state_of(process)->inline_support) ? length : make_array(command);
}

/* Sends a command of the login, without waiting for the response. */
static void put_login(const struct writing *writing, const char *const *words, uint32_t count)
{
    struct sq_env *env = writing->process->env;
    size_t size = WAIT_SIZE;
    for (uint32_t i = 0; i < count; i++) {
        size += strlen(words[i]) + WAIT_SIZE;
    }
    char *text = env->mem->alloc(env, size);
    char *end = stpcpy(append_number(stpcpy(text, "*"), count), "\r\n");
    for (uint32_t i = 0; i < count; i++) {
        end = append_bulk(end, words[i], strlen(words[i]));
    }
    if (size <= connection_room(writing->process, writing->connection)) {
        put_prelude(writing, text, EXPECT_LOGIN);
    } else {
        connection_note_rejection(writing->process, "the credentials are too long");
    }
    env->mem->free(env, text);
}

/* AUTH with a user needs Redis 6. */
void redis_log_in(struct process *process, struct connection *connection)
{
    const struct writing writing = {.process = process, .connection = connection};
    const char *user = connection_credential(process, "user", NULL);
    const char *password = connection_credential(process, "password", "");
    const char *database = connection_credential(process, "database", NULL);
    if (user != NULL) {
        put_login(&writing, (const char *[]){"AUTH", user, password}, 3);
    } else if (password[0] != '\0') {
        put_login(&writing, (const char *[]){"AUTH", password}, 2);
    }
    if (database != NULL) {
        put_login(&writing, (const char *[]){"SELECT", database}, 2);
    }
}

static bool is_write(uint32_t kind)
{
    return kind != SQ_STEP_READ && kind != SQ_STEP_LIST;
}

/* Encodes one step as a plain Redis command. Returns 0 if it needs the script. */
static int write_step(const struct sq_step *step, const char *key, char *text,
                      enum expected *expected)
{
    const int64_t last = step->other == 0 ? -1 : (int64_t)(step->value + step->other - 1);
    switch (step->kind) {
    case SQ_STEP_READ:
        *expected = EXPECT_ITEM;
        return snprintf(text, TEXT_SIZE, "GET %s\r\n", key);
    case SQ_STEP_WRITE:
        *expected = EXPECT_STEP_DONE;
        return snprintf(text, TEXT_SIZE, "SET %s %" PRIu64 "\r\n", key, step->value);
    case SQ_STEP_ADD:
        *expected = EXPECT_SUM;
        return step->other != 0 ? 0
                                : snprintf(text, TEXT_SIZE, "INCRBY %s %" PRId64 "\r\n", key,
                                           (int64_t)step->value);
    case SQ_STEP_APPEND:
        *expected = EXPECT_PLACE;
        return snprintf(text, TEXT_SIZE, "RPUSH %s %" PRIu64 "\r\n", key, step->value);
    case SQ_STEP_LIST:
        *expected = EXPECT_ITEMS;
        return snprintf(text, TEXT_SIZE, "LRANGE %s %" PRIu64 " %" PRId64 "\r\n", key, step->value,
                        last);
    case SQ_STEP_TAKE:
        *expected = EXPECT_ITEM;
        return snprintf(text, TEXT_SIZE, "LPOP %s\r\n", key);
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

static int write_script(const struct writing *writing, const void *data, uint32_t count, char *text,
                        size_t room)
{
    /* Without the flag, Redis rejects the script wherever it rejects writes. */
    const char *head = changes(data, SQ_KV_STEPS, count) ? "#!lua\n" : "#!lua flags=no-writes\n";
    int at = snprintf(text, room, "*%u\r\n$4\r\nEVAL\r\n$%zu\r\n%s%s\r\n", 3 + 4 * count,
                      strlen(head) + sizeof(script) - 1, head, script);
    at = add_word(text, at, count, false);
    for (uint32_t i = 0; i < count; i++) {
        const struct sq_step step = sq_steps_at(data, i);
        char key[REDIS_KEY_SIZE];
        const size_t length = name_key(writing, &step, key);
        at = (int)(append_bulk(text + at, key, length) - text);
    }
    for (uint32_t i = 0; i < count; i++) {
        const struct sq_step step = sq_steps_at(data, i);
        at = add_word(text, at, step.kind, false);
        at = add_word(text, at, step.value, step.kind == SQ_STEP_ADD);
        at = add_word(text, at, step.other, false);
    }
    SHM_ASSERT((size_t)at < room);
    return at;
}

/* Sends a read, after ROLE if only a primary may serve it. A replica in a cluster serves reads only
 * after READONLY. */
static bool put_read(const struct writing *writing, const char *data, size_t size)
{
    struct process *process = writing->process;
    if (PRELUDES_SIZE + size + WAIT_SIZE > connection_room(process, writing->connection)) {
        return false;
    }
    struct redis_state *state = redis_state_of(process);
    if (!redis_reads_any(process) && try_feature(&state->role_support)) {
        const char *command =
            state->uses_hello ? "*2\r\n$5\r\nHELLO\r\n$1\r\n2\r\n" : "*1\r\n$4\r\nROLE\r\n";
        struct awaited *role = put_prelude(writing, command, EXPECT_ROLE);
        role->epoch = redis_current_epoch(process);
        role->is_hello = state->uses_hello;
    }
    if (state->is_cluster && protocol_reads_any(process->env, writing->reply_to)) {
        put_prelude(writing, "READONLY\r\n", EXPECT_NOTHING);
    }
    return put_command(writing, data, size);
}

static bool send_steps(const struct writing *writing, const struct sq_request *request,
                       uint32_t count, bool waits)
{
    SHM_ASSERT(count > 0 && count <= SQ_STEPS_MAX);
    static char text[sizeof(script) + SQ_STEPS_MAX * (size_t)STEP_SIZE + 256];
    const struct sq_step first = sq_steps_at(request->data, 0);
    enum expected expected = EXPECT_STEPS;
    char key[REDIS_KEY_SIZE];
    name_key(writing, &first, key);
    int length = count == 1 ? write_step(&first, key, text, &expected) : 0;
    if (count == 1 && program_value_is_delete(writing->process->env, &first)) {
        expected = EXPECT_STEP_DELETED;
        length = snprintf(text, TEXT_SIZE, "DEL %s\r\n", key);
    }
    expected = length > 0 ? expected : EXPECT_STEPS;
    length = length > 0 ? adapt_inline(writing->process, text, length)
                        : write_script(writing, request->data, count, text, sizeof(text));
    for (uint32_t i = 0; i < count; i++) {
        const struct sq_step step = sq_steps_at(request->data, i);
        if ((step.kind == SQ_STEP_WRITE || step.kind == SQ_STEP_COMPARE) && step.value != 0) {
            (void)program_value_padded(writing->process->env, &step, 0); /* a bare number */
        }
    }
    const bool has_write = changes(request->data, SQ_KV_STEPS, count);
    if (has_write ? !put_command(writing, text, (size_t)length)
                  : !put_read(writing, text, (size_t)length)) {
        return false;
    }
    struct awaited *awaited = expect(writing, expected, waits);
    awaited->steps = count;
    awaited->is_get = count == 1 && first.kind == SQ_STEP_READ;
    awaited->key = first.key;
    awaited->is_write = has_write;
    return true;
}

bool redis_send_get(const struct writing *writing, uint64_t key)
{
    char text[SET_SIZE];
    char *name = stpcpy(text, "GET ");
    const struct sq_step step = {.kind = SQ_STEP_READ, .key = key};
    const char *end = stpcpy(name + name_key(writing, &step, name), "\r\n");
    const size_t length = (size_t)adapt_inline(writing->process, text, (int)(end - text));
    const uint64_t epoch = redis_current_epoch(writing->process);
    const bool is_primary = redis_role_cache_of(writing->process)->primary_epoch == epoch;
    if (is_primary ? !put_command(writing, text, length) : !put_read(writing, text, length)) {
        return false;
    }
    struct awaited *awaited = expect(writing, EXPECT_VALUE, false);
    awaited->epoch = is_primary ? epoch : 0;
    awaited->is_get = true;
    awaited->key = key;
    awaited->is_asking = writing->is_asking;
    return true;
}

static bool send_plain(const struct writing *writing, const struct sq_kv_request *asked, bool waits)
{
    static char text[VALUE_MAX + SET_SIZE];
    if (asked->kind == SQ_KV_READ) {
        return redis_send_get(writing, asked->key);
    }
    struct sq_env *env = writing->process->env;
    const struct sq_step step = {.kind = SQ_STEP_WRITE, .key = asked->key, .value = asked->value};
    const bool is_delete = program_value_is_delete(env, &step);
    char key[REDIS_KEY_SIZE];
    const size_t length = name_key(writing, &step, key);
    char *end = stpcpy(text, is_delete ? "*2\r\n$3\r\nDEL\r\n" : "*3\r\n$3\r\nSET\r\n");
    end = append_bulk(end, key, length);
    if (!is_delete) {
        const uint32_t padding = asked->padding < VALUE_MAX ? asked->padding : VALUE_MAX;
        const struct value value =
            program_value_padded(env, &step, value_digit_count(step.value) + padding);
        end = append_length(end, value.size);
        value_write(&value, end);
        end = stpcpy(end + value.size, "\r\n");
    }
    if (!put_command(writing, text, (size_t)(end - text))) {
        return false;
    }
    expect(writing, is_delete ? EXPECT_DELETED : EXPECT_DONE, waits)->is_write = true;
    return true;
}

static void send_wait(const struct writing *writing)
{
    const struct spec_program *options = program_options(writing->process->env);
    char text[WAIT_SIZE];
    const int length = snprintf(text, sizeof(text), "WAIT %" PRIu32 " %" PRId64 "\r\n",
                                options->wait, options->wait_timeout_ns / NS_PER_MS);
    SHM_ASSERT((size_t)length < sizeof(text));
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
    struct writing writing = {.process = process,
                              .reply_to = request->reply_to,
                              .is_asking = (asked.sequence & REDIS_ASKING) != 0};
    enum sq_status status = is_known ? SQ_E_REFUSED : SQ_E_NOT_SUPPORTED;
    if (is_known && connection_loses_session_request(process, asked.session)) {
        status = SQ_E_CRASH;
    } else if (is_known) {
        writing.connection = connection_for_session(process, &protocol_redis, asked.session);
    }
    if (writing.connection != NULL) {
        const bool waits =
            program_options(env)->wait > 0 && changes(request->data, asked.kind, steps);
        const bool is_sent = steps > 0 ? send_steps(&writing, request, steps, waits)
                                       : send_plain(&writing, &asked, waits);
        if (is_sent) { /* a shared connection stays open while any caller waits */
            connection_await(process, writing.connection,
                             max_i64(writing.connection->due, request->deadline));
        }
        if (is_sent && waits) {
            send_wait(&writing);
        }
        if (!is_sent && asked.kind == SQ_KV_UPDATE &&
            asked.padding > SHM_RING - SET_SIZE - WAIT_SIZE) {
            program_interfere(env, INTERFERENCE_LARGE_VALUE,
                              "squall could not send values of 256 KiB or more to the group");
        } else if (!is_sent) {
            connection_note_busy(process, request->reply_to);
        }
        status = is_sent ? SQ_OK : SQ_E_OVERLOADED;
    }
    if (status != SQ_OK) {
        env->call->reply(env, request->reply_to, status, SQ_NODE_NONE, NULL, 0);
    }
}

/* Runs the program itself, to tell the effects of the request from all other activity. */
void redis_request(struct process *process, const struct sq_request *request)
{
    struct role_cache *cache = redis_role_cache_of(process);
    const bool was_serving = cache->is_serving;
    redis_current_epoch(process);
    check_deadline(process);
    cache->is_serving = true;
    send_request(process, request);
    run_until_idle(process);
    cache->turns = process->turns;
    cache->is_serving = was_serving;
}

bool redis_send_slots_query(struct process *process, struct sq_reply_to reply_to, sq_node target)
{
    static const char command[] = "CLUSTER SLOTS\r\n";
    const struct writing writing = {.process = process,
                                    .connection = connection_for_signals(process, &protocol_redis),
                                    .reply_to = reply_to};
    if (writing.connection == NULL || !put(&writing, command, sizeof(command) - 1)) {
        return false;
    }
    expect(&writing, EXPECT_SLOTS, false)->target = target;
    return true;
}

/* Before Redis 7, CONFIG GET takes only one pattern. */
void redis_read_settings(struct process *process, struct sq_reply_to reply_to)
{
    static const char command[] = "CONFIG GET *replica*\r\n";
    const struct writing writing = {.process = process,
                                    .connection = connection_for_signals(process, &protocol_redis),
                                    .reply_to = reply_to};
    if (writing.connection != NULL && put(&writing, command, sizeof(command) - 1)) {
        expect(&writing, EXPECT_SETTINGS, false);
    } else {
        protocol_reply_settings(process, reply_to, NULL);
    }
}

void redis_receive_settings(struct process *process, const struct awaited *awaited,
                            const struct resp_value *pairs)
{
    struct peer_settings settings = {0};
    if (pairs->kind != '*' || pairs->number <= 0) {
        protocol_reply_settings(process, awaited->pending.reply_to, NULL);
        return;
    }
    for (struct resp_value name = resp_first_of(pairs); name.kind == '$';) {
        const struct resp_value value = resp_next_of(pairs, &name);
        if (value.kind != '$') {
            break;
        }
        if (resp_is_text(&name, "min-replicas-to-write")) {
            settings.write_replicas = strtoull(value.text, NULL, 10);
        }
        settings.never_leads |=
            (resp_is_text(&name, "replica-priority") && resp_is_text(&value, "0")) ||
            (resp_is_text(&name, "cluster-replica-no-failover") && resp_is_text(&value, "yes"));
        name = resp_next_of(pairs, &value);
    }
    protocol_reply_settings(process, awaited->pending.reply_to, &settings);
}

void redis_tell(struct process *process, int64_t which)
{
    struct sq_env *env = process->env;
    const struct spec_texts commands = program_options(env)->tell;
    struct writing writing = {.process = process};
    if (which < 1 || which > commands.count) {
        env->trace->refuse(env);
        return;
    }
    const char *command = commands.items[which - 1];
    writing.connection = connection_for_signals(process, &protocol_redis);
    if (writing.connection == NULL || !put(&writing, command, strlen(command))) {
        env->trace->refuse(env);
        return;
    }
    put(&writing, "\r\n", 2);
    expect(&writing, EXPECT_WORDS, false)->command = command;
}
