/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Maelstrom's protocol: each message is a line of JSON on standard input or output. Messages
 * between nodes use squall's links, which lose, delay and partition them. A request of a
 * simulated client becomes the message of a Maelstrom workload (doc/workloads.md in Maelstrom).
 * Maelstrom's sets and counters have no keys, so the load must use a single key (`recordCount:
 * 1`).
 *
 * All requests to a process come from one client, whose name is unique across the nodes and
 * boots of the group. A node may forward a request to another, such as the leader, which then
 * replies to the client. That reply is routed back through the node that received the request. */
#include "sim/base/json.h"
#include "sim/process/protocol/maelstrom.h"
#include "sim/host/program/program.h"
#include "sim/spec/check_kind.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define LINE_MAX_SIZE (1U << 24)
#define BODY_SIZE     65536
#define SHOWN_MAX     180 /* bytes of a request or reply in a message */
#define ECHO_TEXT     "Please echo %" PRIu64

#define INIT_ID     1 /* ids of the messages that precede all requests */
#define TOPOLOGY_ID 2

#define ERROR_CODE_MAX 30 /* the last code that Maelstrom defines */

enum topology { TOPOLOGY_GRID, TOPOLOGY_TOTAL };

/* An in-flight request. */
struct asked {
    struct asked *next;
    uint64_t id;
    struct sq_reply_to reply_to;
    uint32_t steps; /* 0: a plain read or update */
    bool is_read;
    struct log_read log_read; /* kafka */
    struct sq_step step[SQ_STEPS_MAX];
};

static enum workload workload_of(const struct process *process)
{
    return (enum workload)program_options(process->env)->workload;
}

static uint32_t step_count(const struct asked *asked)
{
    SHM_ASSERT(asked->steps <= SQ_STEPS_MAX);
    return asked->steps == 0 ? 1 : asked->steps;
}

static bool is_poll(const struct process *process, const struct asked *asked)
{
    const uint32_t kind = asked->step[0].kind;
    return workload_of(process) == KAFKA && (kind == SQ_STEP_READ || kind == SQ_STEP_LIST);
}

static void free_asked(struct sq_env *env, struct asked *asked)
{
    if (asked->log_read.records.items != NULL) {
        env->mem->free(env, asked->log_read.records.items);
    }
    env->mem->free(env, asked);
}

/* --------------------------------------------------------------------------------------- lines */

static void write_line(struct process *process, const char *line, size_t size)
{
    const struct shm_socket *socket = &process->shm->net.socket[CONSOLE];
    if (size + 1 > SHM_RING - shm_unread(socket)) {
        process->env->trace->log(process->env, "message dropped because stdin is full: %.*s",
                                 (int)(size < 100 ? size : 100), line);
        return;
    }
    shm_put_part(process->shm, CONSOLE, line, (uint32_t)size);
    shm_put(process->shm, CONSOLE, "\n", 1);
}

/* The number of this process's client, starting at 1. */
static uint32_t own_client(const struct sq_env *env)
{
    SHM_ASSERT(env->self - env->group_first < env->group_size);
    return env->self - env->group_first + 1 + (env->incarnation - 1) * env->group_size;
}

/* Sends a message from the client. `body` holds the members after msg_id. */
static void write_message(struct process *process, uint64_t id, const char *body)
{
    static char line[BODY_SIZE + 256];
    const struct sq_env *env = process->env;
    const int length =
        snprintf(line, sizeof(line),
                 "{\"src\":\"c%u\",\"dest\":\"%s\",\"body\":{\"msg_id\":%" PRIu64 ",%s}}",
                 own_client(env), env->name, id, body);
    SHM_ASSERT(length > 0 && (size_t)length < sizeof(line));
    write_line(process, line, (size_t)length);
}

/* Maelstrom nodes know only their own group. */
static const char *member_name(const struct sq_env *env, uint32_t index)
{
    SHM_ASSERT(index < env->group_size);
    return program_node_name(env, env->group_first + index);
}

/* Maelstrom's grid is the smallest square that holds all nodes, filled row by row. */
static bool are_neighbors(const struct process *process, uint32_t one, uint32_t other)
{
    const uint32_t low = one < other ? one : other;
    const uint32_t high = one < other ? other : one;
    uint32_t side = 1;
    if (program_options(process->env)->topology == TOPOLOGY_TOTAL) {
        return one != other;
    }
    while (side * side < process->env->group_size) {
        side++;
    }
    return high - low == side || (high - low == 1 && high % side != 0);
}

/* Appends the names of the neighbors of a node, or of all nodes for SQ_NODE_NONE. */
static int add_names(const struct process *process, char *text, size_t room, sq_node node)
{
    int length = 0;
    for (uint32_t i = 0; i < process->env->group_size; i++) {
        const char *name = member_name(process->env, i);
        if ((node == SQ_NODE_NONE || are_neighbors(process, node, i)) &&
            (size_t)length + strlen(name) + 4 < room) {
            length += snprintf(text + length, room - (size_t)length, "%s\"%s\"",
                               length > 0 ? "," : "", name);
        }
    }
    return length;
}

static void maelstrom_start(struct process *process)
{
    SHM_ASSERT(process->protocol_state == NULL);
    struct sq_env *env = process->env;
    struct maelstrom *maelstrom = env->mem->alloc(env, sizeof(*maelstrom));
    *maelstrom = (struct maelstrom){.ids = TOPOLOGY_ID};
    process->protocol_state = maelstrom;
    if (program_options(env)->services[0] != '\0') {
        maelstrom_services_await(env);
    } else {
        maelstrom_greet(process);
    }
}

void maelstrom_greet(struct process *process)
{
    static char body[BODY_SIZE];
    const struct sq_env *env = process->env;
    int at = snprintf(body, sizeof(body), "\"type\":\"init\",\"node_id\":\"%s\",\"node_ids\":[",
                      env->name);
    at += add_names(process, body + at, sizeof(body) - (size_t)at, SQ_NODE_NONE);
    snprintf(body + at, sizeof(body) - (size_t)at, "]");
    write_message(process, INIT_ID, body);
}

static void tell_topology(struct process *process)
{
    static char body[BODY_SIZE];
    const struct sq_env *env = process->env;
    int at = snprintf(body, sizeof(body), "\"type\":\"topology\",\"topology\":{");
    for (uint32_t i = 0; i < env->group_size && (size_t)at + 256 < sizeof(body); i++) {
        const char *name = member_name(env, i);
        at += snprintf(body + at, sizeof(body) - (size_t)at, "%s\"%s\":[", i > 0 ? "," : "", name);
        at += add_names(process, body + at, sizeof(body) - (size_t)at - 4, i);
        at += snprintf(body + at, sizeof(body) - (size_t)at, "]");
    }
    snprintf(body + at, sizeof(body) - (size_t)at, "}");
    write_message(process, TOPOLOGY_ID, body);
}

/* ------------------------------------------------------------------------------------ requests */

static int write_transaction(const struct asked *asked, char *body, size_t room)
{
    int at = snprintf(body, room, "\"type\":\"txn\",\"txn\":[");
    for (uint32_t i = 0; i < step_count(asked) && (size_t)at + 256 < room; i++) {
        const struct sq_step *step = &asked->step[i];
        const bool is_write = step->kind == SQ_STEP_WRITE || step->kind == SQ_STEP_APPEND;
        const char *word = step->kind == SQ_STEP_WRITE ? "w" : is_write ? "append" : "r";
        char value[24] = "null";
        if (!is_write && step->kind != SQ_STEP_READ && step->kind != SQ_STEP_LIST) {
            return 0;
        }
        if (is_write) {
            snprintf(value, sizeof(value), "%" PRIu64, step->value);
        }
        at += snprintf(body + at, room - (size_t)at, "%s[\"%s\",%" PRIu64 ",%s]", i > 0 ? "," : "",
                       word, step->key, value);
    }
    return at + snprintf(body + at, room - (size_t)at, "]");
}

/* Encodes one step for the workload. Returns 0 if the workload has no such operation. */
static int write_step(enum workload workload, const struct sq_step *step, char *body)
{
    const uint64_t key = step->key;
    const bool is_read = step->kind == SQ_STEP_READ || step->kind == SQ_STEP_LIST;
    const bool has_keys = workload == LIN_KV || workload == KAFKA;
    if (key > 0 && !has_keys) {
        return 0;
    }
    if (is_read && workload != KAFKA && workload != LIN_KV) {
        return snprintf(body, BODY_SIZE, "\"type\":\"read\"");
    }
    switch (workload) {
    case LIN_KV:
        return step->kind == SQ_STEP_READ
                   ? snprintf(body, BODY_SIZE, "\"type\":\"read\",\"key\":%" PRIu64, key)
               : step->kind == SQ_STEP_WRITE
                   ? snprintf(body, BODY_SIZE,
                              "\"type\":\"write\",\"key\":%" PRIu64 ",\"value\":%" PRIu64, key,
                              step->value)
               : step->kind == SQ_STEP_COMPARE ? snprintf(body, BODY_SIZE,
                                                          "\"type\":\"cas\",\"key\":%" PRIu64
                                                          ",\"from\":%" PRIu64 ",\"to\":%" PRIu64,
                                                          key, step->other, step->value)
                                               : 0;
    case ECHO:
        return snprintf(body, BODY_SIZE, "\"type\":\"echo\",\"echo\":\"" ECHO_TEXT "\"",
                        step->value);
    case BROADCAST:
        return snprintf(body, BODY_SIZE, "\"type\":\"broadcast\",\"message\":%" PRIu64,
                        step->value);
    case G_SET:
        return snprintf(body, BODY_SIZE, "\"type\":\"add\",\"element\":%" PRIu64, step->value);
    case G_COUNTER:
        return snprintf(body, BODY_SIZE, "\"type\":\"add\",\"delta\":%" PRId64,
                        (int64_t)step->value);
    case UNIQUE_IDS:
        return snprintf(body, BODY_SIZE, "\"type\":\"generate\"");
    case KAFKA:
        return is_read ? snprintf(body, BODY_SIZE,
                                  "\"type\":\"poll\",\"offsets\":{\"%" PRIu64 "\":%" PRIu64 "}",
                                  key, step->value)
                       : snprintf(body, BODY_SIZE,
                                  "\"type\":\"send\",\"key\":\"%" PRIu64 "\",\"msg\":%" PRIu64, key,
                                  step->value);
    case TXN:
        return 0;
    }
    return 0;
}

/* The members of the request's body, without braces. 0: the workload has no such request. */
static int write_request(const struct process *process, const struct asked *asked, char *body)
{
    if (workload_of(process) == TXN) {
        return write_transaction(asked, body, BODY_SIZE - 2);
    }
    struct sq_step step = asked->step[0];
    if (is_poll(process, asked)) {
        step.value = asked->log_read.next_offset;
    }
    return asked->steps <= 1 ? write_step(workload_of(process), &step, body) : 0;
}

/* A payload that is unique in the run. */
static uint64_t payload_of(const struct sq_env *env, uint64_t id)
{
    return own_client(env) * UINT64_C(1000000000) + id;
}

static void read_steps(const struct sq_request *request, const struct sq_kv_request *plain,
                       struct asked *asked)
{
    for (uint32_t i = 0; i < asked->steps; i++) {
        asked->step[i] = sq_steps_at(request->data, i);
    }
    asked->is_read = plain->kind == SQ_KV_READ;
    if (asked->steps == 0) {
        asked->step[0] = (struct sq_step){
            .kind = asked->is_read ? SQ_STEP_READ : SQ_STEP_WRITE,
            .key = plain->key,
            .value = plain->value,
        };
    }
}

/* Sends the request's message and awaits the reply. False: the workload has no such request. */
static bool send_request(struct process *process, struct asked *asked)
{
    static char body[BODY_SIZE];
    struct maelstrom *maelstrom = maelstrom_of(process);
    SHM_ASSERT(maelstrom->is_ready && asked->id > TOPOLOGY_ID);
    if (write_request(process, asked, body) == 0) {
        return false;
    }
    asked->next = maelstrom->first;
    maelstrom->first = asked;
    write_message(process, asked->id, body);
    return true;
}

static void maelstrom_request(struct process *process, const struct sq_request *request)
{
    struct sq_env *env = process->env;
    struct maelstrom *maelstrom = maelstrom_of(process);
    struct sq_kv_request plain = {.kind = 0};
    const uint32_t steps = sq_steps_count(request->data, request->size, &plain);
    enum sq_status status = SQ_E_NOT_SUPPORTED;
    if (steps > 0 || sq_kv_decode(request->data, request->size, &plain)) {
        struct asked *asked = env->mem->alloc(env, sizeof(*asked));
        *asked =
            (struct asked){.id = ++maelstrom->ids, .reply_to = request->reply_to, .steps = steps};
        read_steps(request, &plain, asked);
        if (workload_of(process) == ECHO) {
            asked->step[0].value = payload_of(env, asked->id);
        }
        if (is_poll(process, asked)) {
            asked->log_read = maelstrom_log_begin(process, &asked->step[0]);
        }
        if (maelstrom->is_ready && send_request(process, asked)) {
            return;
        }
        free_asked(env, asked);
        status = maelstrom->is_ready ? SQ_E_NOT_SUPPORTED : SQ_E_UNAVAILABLE;
    }
    env->call->reply(env, request->reply_to, status, SQ_NODE_NONE, NULL, 0);
}

/* ------------------------------------------------------------------------------------- replies */

/* The results of a request's steps (squall.h), preceded by their count. */
struct results {
    struct sq_env *env;
    uint64_t *words; /* from env->mem */
    size_t count;
    size_t capacity;
};

static void add(struct results *results, uint64_t word)
{
    if (results->count == results->capacity) {
        struct sq_env *env = results->env;
        results->capacity = 2 * results->capacity + 16;
        results->words = env->mem->realloc(env, results->words, results->capacity * sizeof(word));
    }
    results->words[results->count++] = word;
}

/* Fills in the length of the list that starts at `at`. */
static void end_list(struct results *results, size_t at)
{
    SHM_ASSERT(at < results->count);
    results->words[at] = results->count - at - 1;
}

static void add_list(struct results *results, const char *list, const struct sq_step *step)
{
    const size_t at = results->count;
    uint64_t place = 0;
    add(results, 0);
    for (const char *item = json_first(list); item != NULL; item = json_next(item), place++) {
        if (place >= step->value && (step->other == 0 || place < step->value + step->other)) {
            add(results, json_number(item));
        }
    }
    end_list(results, at);
}

static void add_value(struct results *results, const char *value)
{
    const bool is_there = value != NULL && *value != 'n';
    add(results, is_there ? 1 : 0);
    if (is_there) {
        add(results, json_number(value));
    }
}

/* Adds the polled records at the positions that the step asked for. */
static void add_records(struct results *results, const struct log_read *read,
                        const struct sq_step *step)
{
    SHM_ASSERT(step->value >= read->first_position);
    const size_t at = results->count;
    const uint64_t first = step->value - read->first_position;
    add(results, 0);
    for (uint64_t i = first;
         i < read->records.count && (step->other == 0 || i < first + step->other); i++) {
        add(results, read->records.items[i].value);
    }
    end_list(results, at);
}

static void add_transaction(struct results *results, const char *body, const struct asked *asked)
{
    const char *item = json_first(json_find(body, "txn"));
    for (uint32_t i = 0; i < step_count(asked); i++) {
        const struct sq_step *step = &asked->step[i];
        const char *value = item;
        for (uint32_t k = 0; k < 3 && value != NULL; k++) {
            value = k == 0 ? json_first(value) : json_next(value);
        }
        if (step->kind == SQ_STEP_LIST) {
            add_list(results, value, &(struct sq_step){.value = 0});
        } else if (step->kind == SQ_STEP_READ) {
            add_value(results, value);
        } else {
            add(results, 0);
        }
        item = item == NULL ? NULL : json_next(item);
    }
}

/* The number of bytes of a value to show in a message. */
static int shown(const char *value)
{
    const size_t length = json_length(value);
    return length < 60 ? (int)length : 60;
}

/* Checks the invariant process.echoes. */
static void add_echo(struct process *process, struct results *results, const char *body,
                     const struct asked *asked)
{
    const struct sq_env *env = process->env;
    const char *found = json_find(body, "echo");
    const char *echo = found != NULL ? found : "null";
    char wanted[64];
    char text[256];
    snprintf(wanted, sizeof(wanted), ECHO_TEXT, asked->step[0].value);
    snprintf(text, sizeof(text), "%s was sent \"%s\" but echoed %.*s", env->name, wanted,
             shown(echo), echo);
    env->trace->always(process->env, json_is(echo, wanted), "process.echoes", text);
    add(results, 1);
    add(results, asked->step[0].value);
}

static void add_results(struct process *process, struct results *results, const char *body,
                        const struct asked *asked)
{
    const struct sq_step *step = &asked->step[0];
    const enum workload workload = workload_of(process);
    if (workload == TXN) {
        add_transaction(results, body, asked);
    } else if (is_poll(process, asked)) {
        add_records(results, &asked->log_read, step);
    } else if (workload == KAFKA) {
        const char *offset = json_find(body, "offset");
        add_value(results, maelstrom_log_sent(process, step, json_number(offset)) ? offset : NULL);
    } else if (step->kind == SQ_STEP_LIST) {
        add_list(results, json_find(body, workload == BROADCAST ? "messages" : "value"), step);
    } else if (step->kind == SQ_STEP_READ) {
        add_value(results, json_find(body, "value"));
    } else if (workload == ECHO) {
        add_echo(process, results, body, asked);
    } else if (step->kind == SQ_STEP_ID) {
        add_value(results, json_find(body, "id"));
    } else {
        add(results, 0);
    }
}

static enum sq_status status_of(uint64_t code)
{
#define ROW(status, number, name, definite)                                                        \
    if (code <= ERROR_CODE_MAX && (int64_t)code == (number)) {                                     \
        return status;                                                                             \
    }
    SQ_STATUS_MAP(ROW)
#undef ROW
    return SQ_E_TIMEOUT; /* other errors are indefinite */
}

/* For a cas, "no such key" means that its condition does not hold. */
static enum sq_status status_of_error(const struct asked *asked, const char *body)
{
    const enum sq_status status = status_of(json_number(json_find(body, "code")));
    const bool is_cas = asked->steps == 1 && asked->step[0].kind == SQ_STEP_COMPARE;
    return is_cas && status == SQ_E_KEY_NOT_FOUND ? SQ_E_PRECONDITION : status;
}

/* Reports errors that indicate a bug or a wrong setup, unlike conflicts and timeouts. */
static void note_error(struct sq_env *env, enum sq_status status, const char *body)
{
    const char *why = json_find(body, "text");
    char code[24];
    char text[256];
    if (status == SQ_E_NOT_SUPPORTED || status == SQ_E_MALFORMED || status == SQ_E_CRASH ||
        status == SQ_E_ABORT) {
        const size_t size = why == NULL ? 0 : json_length(why);
        snprintf(code, sizeof(code), "%" PRIu64, json_number(json_find(body, "code")));
        snprintf(text, sizeof(text), "the node replied with error %s%s%.*s", code,
                 why == NULL ? "" : " ", size < SHOWN_MAX ? (int)size : SHOWN_MAX,
                 why == NULL ? "" : why);
        env->trace->note(env, SQ_NOTE_SERVER_ERROR, code, text);
    }
}

/* Checks the invariant process.replies. */
static bool check_reply(struct process *process, const struct asked *asked, const char *body)
{
    static char request[BODY_SIZE];
    struct sq_env *env = process->env;
    char text[512] = "";
    request[0] = '{';
    const int length = 1 + write_request(process, asked, request + 1);
    SHM_ASSERT(length > 1 && (size_t)length + 2 <= sizeof(request));
    memcpy(request + length, "}", 2);
    bool reads_lists = false;
    for (uint32_t i = 0; i < asked->steps; i++) {
        reads_lists = reads_lists || asked->step[i].kind == SQ_STEP_LIST;
    }
    const char *mismatch =
        maelstrom_reply_mismatch(workload_of(process), reads_lists, request, body);
    if (mismatch != NULL) {
        const size_t size = json_length(body);
        snprintf(text, sizeof(text),
                 "the reply of %s does not match the request: %s. Request: %.*s%s Reply: %.*s%s",
                 env->name, mismatch, SHOWN_MAX, request, length >= SHOWN_MAX ? "..." : "",
                 size < SHOWN_MAX ? (int)size : SHOWN_MAX, body, size > SHOWN_MAX ? "..." : "");
    }
    env->trace->always(env, mismatch == NULL, SPEC_REPLIES_CHECK, text);
    return mismatch == NULL;
}

/* Handles the reply to a request, and frees the request unless it needs another poll. */
static void answer(struct process *process, struct asked *asked, const char *body)
{
    struct sq_env *env = process->env;
    struct results results = {.env = env};
    const bool is_error = json_is(json_find(body, "type"), "error");
    const bool is_read = workload_of(process) == LIN_KV && asked->step[0].kind == SQ_STEP_READ;
    enum sq_status status = is_error                            ? status_of_error(asked, body)
                            : check_reply(process, asked, body) ? SQ_OK
                                                                : SQ_E_CRASH; /* outcome unknown */
    if (is_error) {
        note_error(env, status, body);
    }
    if (status == SQ_OK && is_poll(process, asked) &&
        maelstrom_log_polled(process, &asked->step[0], &asked->log_read, body)) {
        asked->id = ++maelstrom_of(process)->ids;
        send_request(process, asked);
        return;
    }
    add(&results, 0);
    if (status == SQ_E_KEY_NOT_FOUND && is_read) {
        status = SQ_OK; /* no value */
        add(&results, 0);
    } else if (status == SQ_OK) {
        add_results(process, &results, body, asked);
    }
    results.words[0] = results.count - 1;
    if (asked->steps == 0) { /* a plain request gets only the value */
        const bool has_value = asked->is_read && results.count > 2 && results.words[1] == 1;
        results.words[0] = has_value ? results.words[2] : 0;
        results.count = 1;
    }
    env->call->reply(env, asked->reply_to, status, SQ_NODE_NONE, results.words,
                     status == SQ_OK ? results.count * sizeof(uint64_t) : 0);
    env->mem->free(env, results.words);
    free_asked(env, asked);
}

/* Handles the reply to `init` or `topology`. */
static void hear_beginning(struct process *process, uint64_t id, const char *body)
{
    SHM_ASSERT(id == INIT_ID || id == TOPOLOGY_ID);
    const char *found = json_find(body, "text");
    const char *why = found != NULL ? found : "null";
    const char *request = id == INIT_ID ? "init" : "topology";
    const char *type = json_find(body, "type");
    if (json_is(type, "error")) {
        snprintf(process->end, sizeof(process->end), PHRASE_ERROR_REPLY, request, shown(why), why);
    } else if (!json_is(type, id == INIT_ID ? "init_ok" : "topology_ok")) {
        char text[256];
        snprintf(text, sizeof(text),
                 "the reply of %s does not match the request: its type is not %s_ok. Reply: %.*s",
                 process->env->name, request, shown(body), body);
        process->env->trace->always(process->env, false, SPEC_REPLIES_CHECK, text);
    } else if (id == INIT_ID && workload_of(process) == BROADCAST) {
        tell_topology(process);
    } else {
        maelstrom_of(process)->is_ready = true;
    }
}

static void hear_answer(struct process *process, const char *body)
{
    struct maelstrom *maelstrom = maelstrom_of(process);
    const uint64_t id = json_number(json_find(body, "in_reply_to"));
    if (id == INIT_ID || id == TOPOLOGY_ID) {
        hear_beginning(process, id, body);
        return;
    }
    for (struct asked **at = &maelstrom->first; *at != NULL; at = &(*at)->next) {
        struct asked *asked = *at;
        if (asked->id == id) {
            *at = asked->next;
            answer(process, asked, body);
            return;
        }
    }
}

/* Handles a message to a client. For the client of another node, forwards the line with its NUL. */
static void hear_client(struct process *process, const char *line, size_t size)
{
    struct sq_env *env = process->env;
    SHM_ASSERT(env->group_size > 0);
    const uint64_t client = json_number(json_find(line, "dest") + 2);
    const uint32_t place = (uint32_t)((client - 1) % env->group_size);
    if (client == own_client(env)) {
        hear_answer(process, json_find(line, "body"));
    } else if (client > 0 && env->group_first + place != env->self) {
        env->net->send(env, env->group_first + place, &(struct sq_buffer){line, size + 1}, 1);
    }
}

static void note_undelivered(struct sq_env *env, const char *to, const char *line)
{
    char name[64];
    char text[256];
    if (to != NULL && to[0] == '"' && json_length(to) >= 2) {
        snprintf(name, sizeof(name), "%.*s", (int)json_length(to) - 2, to + 1);
        snprintf(text, sizeof(text), "a message was sent to `%s`, which is not a node or service%s",
                 name, strcmp(name, "n0") == 0 ? " (node names start at n1)" : "");
        env->trace->note(env, SQ_NOTE_REFUSED_LOOKUP, name, text);
    } else {
        snprintf(text, sizeof(text), "a line on stdout is not a message (first: `%.100s`)", line);
        env->trace->note(env, SQ_NOTE_REFUSED_CALL, "write (stdout)", text);
    }
}

static void hear_line(struct process *process, const char *line, size_t size)
{
    const char *to = json_find(line, "dest");
    struct sq_env *env = process->env;
    for (uint32_t i = 0; i < env->group_size; i++) {
        if (json_is(to, member_name(env, i))) {
            env->net->send(env, env->group_first + i, &(struct sq_buffer){line, size}, 1);
            return;
        }
    }
    if (to != NULL && to[0] == '"' && to[1] == 'c') {
        hear_client(process, line, size);
    } else if (!maelstrom_services_request(process, line)) {
        env->trace->log(env, "message dropped because its destination is unknown: %.200s", line);
        env->trace->see(env, SQ_SEE_COUNTER, 1, 0, 0, "process.refused");
        note_undelivered(env, to, line);
    }
}

void maelstrom_deliver(struct process *process, const void *data, size_t size)
{
    const char *line = data;
    if (size > 0 && line[size - 1] == '\0') {
        hear_client(process, line, size - 1);
    } else {
        write_line(process, line, size);
    }
}

static size_t maelstrom_receive(struct process *process, struct connection *connection,
                                const char *data, size_t size)
{
    struct sq_env *env = process->env;
    struct maelstrom *maelstrom = maelstrom_of(process);
    SHM_ASSERT(connection == NULL);
    if (maelstrom->size + size + 1 > maelstrom->room) {
        maelstrom->room = 2 * (maelstrom->size + size) + 4096;
        maelstrom->line = env->mem->realloc(env, maelstrom->line, maelstrom->room);
    }
    SHM_ASSERT(maelstrom->size + size < maelstrom->room);
    for (size_t i = 0; i < size; i++) {
        if (data[i] != '\n') {
            maelstrom->line[maelstrom->size++] = data[i];
            continue;
        }
        maelstrom->line[maelstrom->size] = '\0';
        hear_line(process, maelstrom->line, maelstrom->size);
        maelstrom->size = 0;
    }
    return size;
}

static void maelstrom_timer(struct process *process, uint64_t)
{
    maelstrom_services_await(process->env);
}

const struct protocol_ops protocol_maelstrom = {
    .name = "maelstrom",
    .transport = TRANSPORT_STDIO,
    .start = maelstrom_start,
    .request = maelstrom_request,
    .deliver = maelstrom_deliver,
    .receive = maelstrom_receive,
    .timer = maelstrom_timer,
};
