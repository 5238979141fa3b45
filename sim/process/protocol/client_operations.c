/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Each operation is a row of `operations`. Its name alone determines the types of its values, so
 * one client can serve several workloads. Only `txn` reads depend on the workload. */
#include "sim/process/protocol/client_operations.h"

#include "sim/base/json.h"
#include "sim/host/program/peer.h"
#include "sim/host/program/program_load.h"
#include "sim/host/program/program_values.h"
#include "sim/process/protocol/http.h"
#include "sim/process/shm/shm_base.h"

#include <inttypes.h>
#include <stdio.h>

struct line {
    struct sq_env *env;
    struct http_buffer text;
};

struct client_operation {
    const char *name;     /* the member "f" */
    const char *workload; /* NULL: any */
    uint32_t kind;        /* of the first step; 0: any */
    /* Appends the members after "f", each with a leading comma. */
    void (*write)(struct line *line, const struct client_request *request);
    /* Adds a count and the results for each step. `value` is the member "value", or NULL if the
     * response has none. Returns NULL, or what is wrong with the value. */
    const char *(*read)(struct client_results *results, const struct client_request *request,
                        const char *value);
    uint64_t (*pin)(const struct client_request *request); /* NULL: none */
};

/* ------------------------------------------------------------------------------------ requests */

__attribute__((format(printf, 2, 3))) static void put(struct line *line, const char *format, ...)
{
    char text[128];
    va_list arguments;
    va_start(arguments, format);
    const int length = vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    SHM_ASSERT(length > 0 && (size_t)length < sizeof(text));
    http_buffer_add(line->env, &line->text, text, (size_t)length);
}

/* Steps use 0 for "none". */
static void put_optional(struct line *line, uint64_t value)
{
    if (value == 0) {
        put(line, "null");
    } else {
        put(line, "%" PRIu64, value);
    }
}

/* The value or element of a step, in the format of its load. */
static void put_stored(struct line *line, const struct sq_step *step)
{
    struct value value;
    if (program_value_as_text(line->env, step, &value)) {
        put(line, "\"");
        value_write(&value, http_buffer_extend(line->env, &line->text, value.size));
        put(line, "\"");
    } else {
        put(line, "%" PRId64, (int64_t)step->value);
    }
}

static void write_nothing(struct line *, const struct client_request *)
{
}

static void write_key(struct line *line, const struct client_request *request)
{
    put(line, ",\"key\":%" PRIu64, request->steps[0].key);
}

static void write_value(struct line *line, const struct client_request *request)
{
    write_key(line, request);
    put(line, ",\"value\":%" PRId64, (int64_t)request->steps[0].value);
}

static void write_stored(struct line *line, const struct client_request *request)
{
    write_key(line, request);
    put(line, ",\"value\":");
    put_stored(line, &request->steps[0]);
}

static void write_pair(struct line *line, const struct client_request *request)
{
    write_key(line, request);
    put(line, ",\"value\":[%" PRIu64 ",", request->steps[0].value);
    put_optional(line, request->steps[0].other);
    put(line, "]");
}

static void write_cas(struct line *line, const struct client_request *request)
{
    write_key(line, request);
    put(line, ",\"value\":[");
    const struct sq_step *step = &request->steps[0];
    if (step->other == 0) {
        put(line, "null");
    } else {
        put_stored(line, &(struct sq_step){.key = step->key, .value = step->other});
    }
    put(line, ",");
    put_stored(line, step);
    put(line, "]");
}

static void write_transfer(struct line *line, const struct client_request *request)
{
    const struct sq_step *steps = request->steps;
    put(line, ",\"value\":[%" PRIu64 ",%" PRIu64 ",%" PRIu64 "]", steps[0].key, steps[1].key,
        steps[1].value);
}

static bool is_read(const struct sq_step *step)
{
    return step->kind == SQ_STEP_READ || step->kind == SQ_STEP_LIST;
}

static const char *step_name(const struct sq_step *step)
{
    return is_read(step) ? "r" : step->kind == SQ_STEP_APPEND ? "append" : "w";
}

static void write_transaction(struct line *line, const struct client_request *request)
{
    put(line, ",\"value\":[");
    for (uint32_t i = 0; i < request->step_count; i++) {
        const struct sq_step *step = &request->steps[i];
        put(line, "%s[\"%s\",%" PRIu64 ",", i > 0 ? "," : "", step_name(step), step->key);
        if (is_read(step)) {
            put(line, "null");
        } else {
            put_stored(line, step);
        }
        put(line, "]");
    }
    put(line, "]");
}

/* ----------------------------------------------------------------------------------- responses */

static void add(struct client_results *results, uint64_t word)
{
    SHM_ASSERT(results->count <= results->capacity);
    if (results->count == results->capacity) {
        struct sq_env *env = results->env;
        results->capacity = 2 * results->capacity + 64;
        results->words = env->mem->realloc(env, results->words, results->capacity * sizeof(word));
    }
    results->words[results->count++] = word;
}

static bool add_integer(struct client_results *results, const char *value)
{
    uint64_t integer = 0;
    const bool is_integer = json_integer(value, &integer);
    add(results, integer);
    return is_integer;
}

static bool add_stored(struct client_results *results, uint64_t key, const char *value)
{
    uint64_t number = 0;
    const bool is_value = program_value_read_json(results->env, results->node, key, value, &number);
    add(results, number);
    return is_value;
}

static bool is_null(const char *value)
{
    return value != NULL && *value == 'n';
}

/* Many languages write an empty array as null. */
static bool is_array(const char *value)
{
    return is_null(value) || (value != NULL && *value == '[');
}

static const char *read_nothing(struct client_results *results,
                                const struct client_request *request, const char *)
{
    for (uint32_t i = 0; i < request->step_count; i++) {
        add(results, 0);
    }
    return NULL;
}

/* A driver's `false` must not be taken for an update that happened. */
static const char *read_conditional(struct client_results *results,
                                    const struct client_request *request, const char *value)
{
    if (value != NULL && (*value == 'f' || *value == '0')) {
        return "if the condition does not hold, respond with \"type\":\"fail\" and "
               "\"error\":\"precondition-failed\"";
    }
    return read_nothing(results, request, value);
}

static bool add_optional(struct client_results *results, uint64_t key, const char *value)
{
    add(results, is_null(value) ? 0 : 1);
    return is_null(value) || add_stored(results, key, value);
}

static const char *read_optional(struct client_results *results,
                                 const struct client_request *request, const char *value)
{
    return add_optional(results, request->steps[0].key, value) ? NULL
           : program_values_have_text(results->env)
               ? "\"value\" must be the stored string, or null if there is none"
               : "\"value\" must be an integer, or null if there is none";
}

static const char *read_offset(struct client_results *results, const struct client_request *,
                               const char *value)
{
    add(results, 1);
    return add_integer(results, value) && *value != '-'
               ? NULL
               : "\"value\" must be the record's offset, an integer from 0";
}

static const char *read_id(struct client_results *results, const struct client_request *,
                           const char *value)
{
    add(results, 1);
    add(results, json_number(value));
    return value != NULL && !is_null(value) ? NULL : "\"value\" must be the generated ID";
}

static bool add_list(struct client_results *results, uint64_t key, const char *value)
{
    const size_t head = results->count;
    bool is_valid = is_array(value);
    add(results, 0);
    for (const char *item = json_first(value); item != NULL && is_valid; item = json_next(item)) {
        is_valid = add_stored(results, key, item);
    }
    results->words[head] = results->count - head - 1;
    return is_valid;
}

static const char *read_list(struct client_results *results, const struct client_request *request,
                             const char *value)
{
    return add_list(results, request->steps[0].key, value)
               ? NULL
               : "\"value\" must be an array of the stored elements";
}

static const char *read_records(struct client_results *results,
                                const struct client_request *request, const char *value)
{
    const size_t head = results->count;
    const uint64_t limit = request->steps[0].other;
    const char *wrong = read_list(results, request, value);
    return wrong == NULL && limit > 0 && results->words[head] > limit
               ? "\"value\" has more records than the limit"
               : wrong;
}

static const char *read_pairs(struct client_results *results, const struct client_request *,
                              const char *value)
{
    const size_t head = results->count;
    bool is_valid = is_array(value);
    add(results, 0);
    for (const char *pair = json_first(value); pair != NULL && is_valid; pair = json_next(pair)) {
        const char *key = json_first(pair);
        is_valid = add_integer(results, key) &&
                   add_stored(results, json_number(key), json_next(key)) &&
                   json_next(json_next(key)) == NULL;
    }
    results->words[head] = results->count - head - 1;
    return is_valid ? NULL : "\"value\" must be an array of [key,value] pairs";
}

static bool equals(const char *value, uint64_t expected)
{
    uint64_t integer = 0;
    return json_integer(value, &integer) && integer == expected;
}

static bool repeats_write(struct sq_env *env, const struct sq_step *step, const char *value)
{
    uint64_t number = 0;
    return program_value_read_json(env, NULL, step->key, value, &number) && number == step->value;
}

static const char *read_transaction(struct client_results *results,
                                    const struct client_request *request, const char *value)
{
    static const char altered[] =
        "\"value\" must repeat the steps of the request, with the result in each \"r\" step";
    const char *item = json_first(value);
    for (uint32_t i = 0; i < request->step_count; i++, item = json_next(item)) {
        const struct sq_step *step = &request->steps[i];
        const char *name = json_first(item);
        const char *key = json_is(name, step_name(step)) ? json_next(name) : NULL;
        const char *result = equals(key, step->key) ? json_next(key) : NULL;
        if (result == NULL || (!is_read(step) && !repeats_write(results->env, step, result))) {
            return altered;
        }
        if (!is_read(step)) {
            add(results, 0);
        } else if (step->kind == SQ_STEP_LIST && !add_list(results, step->key, result)) {
            return "the result of an \"r\" step must be an array of the stored elements";
        } else if (step->kind == SQ_STEP_READ && !add_optional(results, step->key, result)) {
            return "the result of an \"r\" step must be the stored value or null";
        }
    }
    return item == NULL ? NULL : altered;
}

/* ------------------------------------------------------------- revisions, watches, leases, locks
 */

static void write_changes(struct line *line, const struct client_request *request)
{
    put(line, ",\"value\":[");
    for (uint32_t i = 0; i < request->step_count; i++) {
        const struct sq_step *step = &request->steps[i];
        const char *name = step->kind == SQ_STEP_PUT   ? "put"
                           : step->kind == SQ_STEP_GET ? "get"
                                                       : "delete";
        put(line, "%s[\"%s\",%" PRIu64 ",", i > 0 ? "," : "", name, step->key);
        put_optional(line, step->value);
        put(line, "]");
    }
    put(line, "]");
}

static void write_revision(struct line *line, const struct client_request *request)
{
    put(line, ",\"value\":%" PRIu64, request->steps[0].value);
}

static void write_watch(struct line *line, const struct client_request *request)
{
    const struct sq_step *step = &request->steps[0];
    if (step->key == SQ_KEY_ALL) {
        put(line, ",\"key\":null");
    } else {
        write_key(line, request);
    }
    put(line, ",\"watch\":%" PRIu64 ",\"progress\":%s,\"value\":", step->other,
        request->step_count > 1 ? "true" : "false");
    put_optional(line, step->value);
}

static void write_lease(struct line *line, const struct client_request *request)
{
    write_key(line, request);
    put(line, ",\"lease\":%" PRIu64 ",\"value\":", request->steps[0].value);
    put_optional(line, request->steps[0].other);
}

static uint64_t pin_watch(const struct client_request *request)
{
    return request->steps[0].other;
}

static uint64_t pin_lease(const struct client_request *request)
{
    return request->steps[0].value;
}

static const char *next_or_null(const char *item)
{
    return item != NULL ? json_next(item) : NULL;
}

static bool add_unsigned(struct client_results *results, const char *value)
{
    return add_integer(results, value) && *value != '-';
}

/* The result of a get, or of a delete. */
static bool add_found(struct client_results *results, uint32_t kind, const char *item)
{
    if (kind == SQ_STEP_DELETE) {
        add(results, *item == 't');
        return *item == 't' || *item == 'f';
    }
    if (is_null(item)) {
        add(results, 0);
        add(results, 0);
        return true;
    }
    const char *first = json_first(item);
    return add_unsigned(results, first) && add_unsigned(results, json_next(first));
}

static const char *read_changes(struct client_results *results,
                                const struct client_request *request, const char *value)
{
    static const char wrong[] =
        "\"value\" must be the store's revision and a result for each step, in one array: null for "
        "a put, true or false for a delete, and [value,revision] or null for a get";
    const char *revision = json_first(value);
    const char *item = next_or_null(revision);
    for (uint32_t i = 0; i < request->step_count; i++, item = json_next(item)) {
        const uint32_t kind = request->steps[i].kind;
        add(results, kind == SQ_STEP_PUT ? 1 : kind == SQ_STEP_DELETE ? 2 : 3);
        if (item == NULL || !add_unsigned(results, revision) ||
            (kind != SQ_STEP_PUT && !add_found(results, kind, item))) {
            return wrong;
        }
    }
    return item == NULL ? NULL : wrong;
}

/* A progress step may follow. It has no results. */
static const char *read_number(struct client_results *results, const struct client_request *request,
                               const char *value)
{
    add(results, 1);
    const bool is_valid = add_unsigned(results, value);
    if (request->step_count > 1) {
        add(results, 0);
    }
    return is_valid ? NULL : "\"value\" must be an integer from 0";
}

static const char *read_old_value(struct client_results *results,
                                  const struct client_request *request, const char *value)
{
    return read_number(results, request, is_null(value) ? "0" : value) == NULL
               ? NULL
               : "\"value\" must be the old value, or null if there was none";
}

static bool add_event(struct client_results *results, const char *event)
{
    static const struct {
        const char *name;
        uint32_t kind;
        uint32_t numbers;
    } kinds[] = {{"put", SQ_EVENT_PUT, 3},
                 {"delete", SQ_EVENT_DELETE, 2},
                 {"progress", SQ_EVENT_PROGRESS, 1},
                 {"compacted", SQ_EVENT_COMPACTED, 1}};
    const char *item = json_first(event);
    for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
        if (!json_is(item, kinds[i].name)) {
            continue;
        }
        bool is_valid = true;
        add(results, kinds[i].kind);
        for (uint32_t k = 0; k + 1 < SQ_WATCH_EVENT_WORDS; k++) {
            item = next_or_null(item);
            is_valid = add_unsigned(results, k < kinds[i].numbers ? item : "0") && is_valid;
        }
        return is_valid;
    }
    return false;
}

static const char *read_events(struct client_results *results, const struct client_request *request,
                               const char *value)
{
    const size_t head = results->count;
    bool is_valid = is_array(value);
    add(results, 0);
    for (const char *item = json_first(value); item != NULL && is_valid; item = json_next(item)) {
        is_valid = add_event(results, item);
    }
    results->words[head] = results->count - head - 1;
    if (request->step_count > 1) {
        add(results, 0);
    }
    return is_valid ? NULL
                    : "\"value\" must be an array of [\"put\",revision,key,value], "
                      "[\"delete\",revision,key], [\"progress\",revision] and "
                      "[\"compacted\",revision]";
}

/* ---------------------------------------------------------------------------------- operations */

/* The first row that matches a request applies. */
static const struct client_operation operations[] = {
    {"txn", "list-append", 0, write_transaction, read_transaction, NULL},
    {"txn", "rw-register", 0, write_transaction, read_transaction, NULL},
    {"txn", "bank", SQ_STEP_READ, write_transaction, read_transaction, NULL},
    {"transfer", "bank", SQ_STEP_ADD, write_transfer, read_conditional, NULL},
    {"send", "log", SQ_STEP_APPEND, write_stored, read_offset, NULL},
    {"fetch", "log", SQ_STEP_LIST, write_pair, read_records, NULL},
    {"read", NULL, SQ_STEP_READ, write_key, read_optional, NULL},
    {"write", NULL, SQ_STEP_WRITE, write_stored, read_nothing, NULL},
    {"cas", NULL, SQ_STEP_COMPARE, write_cas, read_conditional, NULL},
    {"add", NULL, SQ_STEP_ADD, write_value, read_nothing, NULL},
    {"append", NULL, SQ_STEP_APPEND, write_stored, read_nothing, NULL},
    {"list", NULL, SQ_STEP_LIST, write_key, read_list, NULL},
    {"insert", NULL, SQ_STEP_INCLUDE, write_stored, read_nothing, NULL},
    {"dequeue", NULL, SQ_STEP_TAKE, write_key, read_optional, NULL},
    {"scan", NULL, SQ_STEP_SCAN, write_value, read_pairs, NULL},
    {"generate", NULL, SQ_STEP_ID, write_nothing, read_id, NULL},
    {"mvcc", NULL, SQ_STEP_PUT, write_changes, read_changes, NULL},
    {"mvcc", NULL, SQ_STEP_DELETE, write_changes, read_changes, NULL},
    {"mvcc", NULL, SQ_STEP_GET, write_changes, read_changes, NULL},
    {"compact", NULL, SQ_STEP_COMPACT, write_revision, read_conditional, NULL},
    {"watch", NULL, SQ_STEP_WATCH, write_watch, read_number, pin_watch},
    {"poll", NULL, SQ_STEP_POLL, write_watch, read_events, pin_watch},
    {"cancel", NULL, SQ_STEP_CANCEL, write_watch, read_nothing, pin_watch},
    {"grant", NULL, SQ_STEP_GRANT, write_lease, read_number, pin_lease},
    {"renew", NULL, SQ_STEP_RENEW, write_lease, read_conditional, pin_lease},
    {"revoke", NULL, SQ_STEP_REVOKE, write_lease, read_nothing, pin_lease},
    {"lock", NULL, SQ_STEP_LOCK, write_lease, read_number, pin_lease},
    {"swap", NULL, SQ_STEP_SWAP, write_lease, read_old_value, pin_lease},
};

static const struct client_operation deletion = {"delete",  NULL,         SQ_STEP_WRITE,
                                                 write_key, read_nothing, NULL};

static const struct client_operation *find_operation(const char *workload, uint32_t kind)
{
    for (size_t i = 0; i < sizeof(operations) / sizeof(operations[0]); i++) {
        const struct client_operation *row = &operations[i];
        if ((row->kind == 0 || row->kind == kind) &&
            (row->workload == NULL || strcmp(row->workload, workload) == 0)) {
            return row;
        }
    }
    return NULL;
}

bool client_request_decode(struct sq_env *env, const struct sq_request *from,
                           struct client_request *request)
{
    struct sq_kv_request head = {.kind = 0};
    request->step_count = sq_steps_count(from->data, from->size, &head);
    request->is_plain = request->step_count == 0;
    for (uint32_t i = 0; i < request->step_count; i++) {
        request->steps[i] = sq_steps_at(from->data, i);
    }
    if (request->is_plain) {
        if (!sq_kv_decode(from->data, from->size, &head)) {
            return false;
        }
        request->steps[request->step_count++] =
            (struct sq_step){.kind = head.kind == SQ_KV_READ ? SQ_STEP_READ : SQ_STEP_WRITE,
                             .key = head.key,
                             .value = head.value};
    }
    const struct client_operation *operation =
        program_value_is_delete(env, &request->steps[0])
            ? &deletion
            : find_operation(program_workload(env, from, head.key), request->steps[0].kind);
    request->operation = operation;
    request->session = head.session;
    request->node = peer_to_read(env, from);
    request->pin = operation != NULL && operation->pin != NULL ? operation->pin(request) : 0;
    return operation != NULL;
}

char *client_request_write(struct sq_env *env, const struct client_request *request, uint64_t id)
{
    SHM_ASSERT(request->operation != NULL && request->step_count > 0);
    struct line out = {.env = env};
    put(&out, "{\"id\":%" PRIu64 ",\"f\":\"%s\"", id, request->operation->name);
    request->operation->write(&out, request);
    if (request->node != NULL) {
        put(&out, ",\"node\":\"%s\"", request->node);
    }
    put(&out, "}");
    return out.text.data;
}

const char *client_response_read(const struct client_request *request, const char *response,
                                 struct client_results *results)
{
    results->node = request->node;
    results->count = 0;
    add(results, 0);
    const char *wrong = request->operation->read(results, request, json_find(response, "value"));
    SHM_ASSERT(wrong != NULL || results->count > 1);
    results->words[0] = results->count - 1;
    if (request->is_plain) { /* the reply is only the value that was read */
        results->words[0] = results->count == 3 ? results->words[2] : 0;
        results->count = 1;
    }
    return wrong;
}
