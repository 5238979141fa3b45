/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Maelstrom's services: lin-kv, seq-kv and lww-kv store values, and lin-tso issues timestamps.
 * Another group of the scenario implements them. It can be any store that supports multi-step
 * operations, and it determines the consistency. A failed `cas` reads the key to find the cause,
 * and retries if the cause has gone.
 *
 * Stores hold integers, but nodes store any JSON. An integer n is encoded as 2n + 2, and any
 * other value as the odd hash of its canonical text. A table maps hashes back to texts. A hash has
 * the same text in every run, so the table carries no information between runs. */
#include "sim/base/json.h"
#include "sim/process/protocol/maelstrom.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define TIMER_SERVICES 1 /* tag of the timer for GREETING_NS */
#define NUMBER_MAX     (UINT64_C(1) << 61)
#define KEYS           (UINT64_C(1) << 59)
#define TEXTS          65536 /* a power of two */
#define TRIES_MAX      16
#define GREETING_NS    10000000 /* retry interval while the store is unavailable */
#define LINE_SIZE      65536

struct service_call {
    char service[16];
    uint64_t id; /* msg_id of the node's message */
    uint64_t key;
    uint64_t from;
    uint64_t to;
    uint32_t kind; /* kind of the last step sent */
    uint32_t tries;
    bool is_cas;
    bool creates;
};

/* The texts of values, by hash. */
static struct {
    uint64_t hash;
    char *text;
} texts[TEXTS];

static uint32_t place_of(uint64_t hash)
{
    uint32_t place = (uint32_t)(hash >> 1) % TEXTS;
    for (uint32_t i = 0; i < TEXTS && texts[place].hash != 0 && texts[place].hash != hash; i++) {
        place = (place + 1) % TEXTS;
    }
    return place;
}

/* Encodes a value for the store; 0: the table of texts is full. */
static uint64_t encode(const char *value)
{
    uint64_t number = 0;
    value = value != NULL ? value : "null";
    if (strspn(value, "0123456789") == json_length(value) && json_integer(value, &number) &&
        number < NUMBER_MAX) {
        return 2 * number + 2;
    }
    const uint64_t hash = json_hash(value);
    const uint32_t place = place_of(hash);
    if (texts[place].hash == 0) {
        texts[place].text = json_canonical(value);
        texts[place].hash = hash;
    }
    return texts[place].hash == hash ? hash : 0;
}

static int decode(uint64_t word, char *text, size_t room)
{
    SHM_ASSERT(word != 0);
    if (word % 2 == 0) {
        return snprintf(text, room, "%" PRIu64, word / 2 - 1);
    }
    const uint32_t place = place_of(word);
    return snprintf(text, room, "%s", texts[place].hash == word ? texts[place].text : "null");
}

/* ------------------------------------------------------------------------------------- replies */

static void answer(struct sq_env *env, struct service_call *call, const char *body)
{
    static char line[LINE_SIZE + 256];
    const int length =
        snprintf(line, sizeof(line),
                 "{\"src\":\"%s\",\"dest\":\"%s\",\"body\":{\"in_reply_to\":%" PRIu64 ",%s}}",
                 call->service, env->name, call->id, body);
    maelstrom_deliver(process_of(env), line, (size_t)length);
    env->mem->free(env, call);
    run_until_idle(process_of(env));
}

/* Maelstrom's services never fail. An unreachable or silent store therefore appears to the node
 * as a lost message. */
static bool is_silent(enum sq_status status)
{
    return status == SQ_E_TIMEOUT || status == SQ_E_NODE_NOT_FOUND || status == SQ_E_UNAVAILABLE ||
           status == SQ_E_CRASH || status >= SQ_E_NOT_LEADER;
}

static void answer_error(struct sq_env *env, struct service_call *call, enum sq_status status)
{
#define NUMBER(status, number, name, definite) [status] = (number),
#define NAME(status, number, name, definite)   [status] = (name),
    static const int numbers[] = {SQ_STATUS_MAP(NUMBER)};
    static const char *const names[] = {SQ_STATUS_MAP(NAME)};
#undef NUMBER
#undef NAME
    char body[128];
    SHM_ASSERT(status != SQ_OK);
    if (is_silent(status)) {
        env->mem->free(env, call);
        return;
    }
    snprintf(body, sizeof(body), "\"type\":\"error\",\"code\":%d,\"text\":\"%s\"", numbers[status],
             names[status]);
    answer(env, call, body);
}

static void send_step(struct sq_env *env, struct service_call *call, enum sq_step_kind kind,
                      uint64_t other);

/* Handles a failed `cas`. `word` is the current value; 0: the key does not exist. */
static void look_why(struct sq_env *env, struct service_call *call, uint64_t word)
{
    SHM_ASSERT(call->is_cas && call->tries < TRIES_MAX);
    if (word != 0 && word != call->from) {
        answer_error(env, call, SQ_E_PRECONDITION);
    } else if (word == 0 && !call->creates) {
        answer_error(env, call, SQ_E_KEY_NOT_FOUND);
    } else if (++call->tries == TRIES_MAX) {
        answer_error(env, call, SQ_E_CONFLICT);
    } else {
        send_step(env, call, SQ_STEP_COMPARE, word);
    }
}

static void on_reply(struct sq_env *env, void *argument, enum sq_status status, const void *data,
                     size_t size)
{
    static char body[LINE_SIZE];
    static char value[LINE_SIZE - 64];
    struct service_call *call = argument;
    uint64_t words[3] = {0}; /* word count, result count, first result */
    memcpy(words, data != NULL ? data : words, size < sizeof(words) ? size : sizeof(words));
    const uint64_t word = words[1] > 0 ? words[2] : 0;
    if (call->is_cas && status == SQ_E_PRECONDITION) {
        send_step(env, call, SQ_STEP_READ, 0);
    } else if (status != SQ_OK) {
        answer_error(env, call, status);
    } else if (call->is_cas && call->kind == SQ_STEP_READ) {
        look_why(env, call, word);
    } else if (call->kind == SQ_STEP_READ && word == 0) {
        answer_error(env, call, SQ_E_KEY_NOT_FOUND);
    } else if (call->kind == SQ_STEP_READ) {
        decode(word, value, sizeof(value));
        snprintf(body, sizeof(body), "\"type\":\"read_ok\",\"value\":%s", value);
        answer(env, call, body);
    } else if (call->kind == SQ_STEP_ID) {
        snprintf(body, sizeof(body), "\"type\":\"ts_ok\",\"ts\":%" PRIu64, word);
        answer(env, call, body);
    } else {
        answer(env, call, call->is_cas ? "\"type\":\"cas_ok\"" : "\"type\":\"write_ok\"");
    }
}

/* ------------------------------------------------------------------------------------ requests */

/* Each step has its own session, so the store can deduplicate retries in any order. */
static void ask_store(struct sq_env *env, struct sq_step step,
                      void (*on_answer)(struct sq_env *env, void *argument, enum sq_status status,
                                        const void *data, size_t size),
                      struct service_call *call)
{
    SHM_ASSERT(program_options(env)->services[0] != '\0');
    const struct {
        struct sq_kv_request request;
        struct sq_step step;
    } asked = {
        .request = {.kind = SQ_KV_STEPS,
                    .padding = sizeof(struct sq_step),
                    .key = step.key,
                    .session = (UINT64_C(1) << 63) | (uint64_t)env->self << 48 |
                               (uint64_t)(env->incarnation & 0xffff) << 32 |
                               ++maelstrom_of(process_of(env))->services_asked,
                    .sequence = 1},
        .step = step,
    };
    env->call->call(env, program_options(env)->services, &asked, sizeof(asked), on_answer, call);
}

static void send_step(struct sq_env *env, struct service_call *call, enum sq_step_kind kind,
                      uint64_t other)
{
    ask_store(env, (struct sq_step){kind, 0, call->key, call->to, other}, on_reply, call);
    call->kind = kind;
}

static void on_greeted(struct sq_env *env, void *, enum sq_status status, const void *, size_t)
{
    if (status == SQ_OK) {
        maelstrom_greet(process_of(env));
        run_until_idle(process_of(env));
    } else {
        env->clock->start(env, GREETING_NS, TIMER_SERVICES);
    }
}

void maelstrom_services_await(struct sq_env *env)
{
    ask_store(env, (struct sq_step){.kind = SQ_STEP_READ}, on_greeted, NULL);
}

bool maelstrom_services_request(struct process *process, const char *line)
{
    static const char *const names[] = {"lin-kv", "seq-kv", "lww-kv", "lin-tso"};
    struct sq_env *env = process->env;
    const char *body = json_find(line, "body");
    const char *type = json_find(body, "type");
    uint32_t i = 0;
    while (i < 4 && !json_is(json_find(line, "dest"), names[i])) {
        i++;
    }
    if (i == 4 || program_options(env)->services[0] == '\0') {
        return false;
    }
    struct service_call *call = env->mem->alloc(env, sizeof(*call));
    *call = (struct service_call){
        .id = json_number(json_find(body, "msg_id")),
        .key = json_number(json_find(body, "key")) % KEYS + i * KEYS, /* a key range per service */
        .is_cas = json_is(type, "cas"),
        .creates = json_is_true(json_find(body, "create_if_not_exists")),
    };
    snprintf(call->service, sizeof(call->service), "%s", names[i]);
    if (json_is(type, "read")) {
        send_step(env, call, SQ_STEP_READ, 0);
    } else if (json_is(type, "write")) {
        call->to = encode(json_find(body, "value"));
        send_step(env, call, SQ_STEP_WRITE, 0);
    } else if (call->is_cas) {
        call->from = encode(json_find(body, "from"));
        call->to = encode(json_find(body, "to"));
        send_step(env, call, SQ_STEP_COMPARE, call->from);
    } else if (json_is(type, "ts")) {
        send_step(env, call, SQ_STEP_ID, 0);
    } else {
        answer_error(env, call, SQ_E_NOT_SUPPORTED);
    }
    return true;
}
