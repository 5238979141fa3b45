/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Writes and reads the JSON of etcd's gateway, in the encoding that etcd.h describes. */
#include "sim/process/protocol/etcd.h"

#include "sim/host/program/program_load.h"
#include "sim/host/program/program_values.h"

#include <resolv.h>
#include <stdio.h>
#include <stdlib.h>

#define DIGITS      "0123456789"
#define LETTERS     "abcdefghijklmnopqrstuvwxyz"
#define KEY_LENGTH  18
#define PADDING_MAX (4U << 20) /* above the size of the largest request that etcd accepts */

static const struct {
    const char *path;
    const char *request;
    const char *response;
} operations[] = {
    [ETCD_RANGE] = {"/v3/kv/range", "request_range", "response_range"},
    [ETCD_PUT] = {"/v3/kv/put", "request_put", "response_put"},
    [ETCD_DELETE] = {"/v3/kv/deleterange", "request_delete_range", "response_delete_range"},
};

/* ------------------------------------------------------------------------------------ requests */

void etcd_write(struct etcd *etcd, const char *format, ...)
{
    struct http_buffer *body = &etcd->body;
    char text[160];
    va_list arguments;
    va_start(arguments, format);
    const int size = vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    SHM_ASSERT(size > 0 && (size_t)size < sizeof(text));
    if (body->size > 0 && strchr("[{:", body->data[body->size - 1]) == NULL &&
        strchr("]}", text[0]) == NULL) {
        http_buffer_add(etcd->env, body, ",", 1);
    }
    http_buffer_add(etcd->env, body, text, (size_t)size);
}

static void write_bytes(struct etcd *etcd, const char *name, const char *data, size_t size)
{
    const size_t length = (size + 2) / 3 * 4;
    etcd_write(etcd, "\"%s\":\"", name);
    char *encoded = http_buffer_extend(etcd->env, &etcd->body, length + 1);
    const int written = b64_ntop((const unsigned char *)data, size, encoded, length + 1);
    SHM_ASSERT((size_t)written == length);
    encoded[length] = '"';
}

void etcd_write_key(struct etcd *etcd, struct etcd_key key)
{
    char text[KEY_LENGTH + 1];
    snprintf(text, sizeof(text), "%c/%016" PRIx64, (char)key.space, key.number);
    write_bytes(etcd, "key", text, KEY_LENGTH);
}

void etcd_write_rest_of_space(struct etcd *etcd, struct etcd_key key)
{
    write_bytes(etcd, "range_end", (const char[]){(char)key.space, '/' + 1}, 2);
}

void etcd_write_value(struct etcd *etcd, const uint64_t *numbers, size_t count)
{
    SHM_ASSERT(numbers != NULL || count == 0);
    struct http_buffer *plain = &etcd->plain;
    plain->size = 0;
    for (size_t i = 0; i < count; i++) {
        char text[24];
        const int length = snprintf(text, sizeof(text), "%s%" PRIu64, i > 0 ? "," : "", numbers[i]);
        http_buffer_add(etcd->env, plain, text, (size_t)length);
    }
    write_bytes(etcd, "value", plain->data, plain->size);
}

void etcd_write_padded(struct etcd *etcd, const struct sq_step *step, uint64_t size)
{
    if (size > PADDING_MAX) {
        program_interfere(etcd->env, INTERFERENCE_LARGE_VALUE,
                          "squall cut values to 4 MiB for the group");
        size = PADDING_MAX;
    }
    const struct value value = program_value_padded(etcd->env, step, (uint32_t)size);
    etcd->plain.size = 0;
    value_write(&value, http_buffer_extend(etcd->env, &etcd->plain, value.size));
    write_bytes(etcd, "value", etcd->plain.data, etcd->plain.size);
}

void etcd_write_consistency(const struct etcd_call *call)
{
    if (protocol_reads_any(call->etcd->env, call->reply_to)) {
        etcd_write(call->etcd, "\"serializable\":true");
    }
}

void etcd_begin(struct etcd_call *call, enum etcd_operation operation, struct etcd_key key)
{
    SHM_ASSERT(call->is_transaction == (call->etcd->body.size > 0));
    if (call->is_transaction) {
        etcd_write(call->etcd, "{\"%s\":", operations[operation].request);
    } else {
        call->path = operations[operation].path;
    }
    call->may_change = call->may_change || operation != ETCD_RANGE;
    etcd_write(call->etcd, "{");
    etcd_write_key(call->etcd, key);
}

void etcd_end(struct etcd_call *call)
{
    etcd_write(call->etcd, "%s", call->is_transaction ? "}}" : "}");
}

void etcd_begin_transaction(struct etcd_call *call)
{
    SHM_ASSERT(call->etcd->body.size == 0);
    call->is_transaction = true;
    call->path = "/v3/kv/txn";
    etcd_write(call->etcd, "{\"compare\":[");
}

void etcd_write_guard(struct etcd *etcd, struct etcd_key key, bool is_create, uint64_t revision)
{
    etcd_write(etcd, "{\"target\":\"%s\",\"%s_revision\":\"%" PRIu64 "\"",
               is_create ? "CREATE" : "MOD", is_create ? "create" : "mod", revision);
    etcd_write_key(etcd, key);
    etcd_write(etcd, "}");
}

/* ----------------------------------------------------------------------------------- responses */

void etcd_expect(struct etcd *etcd, bool holds, const char *problem)
{
    if (!holds && etcd->problem == NULL) {
        etcd->problem = problem;
    }
}

uint64_t etcd_read_number(struct etcd *etcd, const char *object, const char *name)
{
    const char *value = json_find(object, name);
    uint64_t number = 0;
    if (value != NULL) {
        const char *digits = *value == '"' ? value + 1 : value;
        const char after = digits[strspn(digits, DIGITS)];
        etcd_expect(etcd, strchr("\",} \r\n", after) != NULL && json_integer(digits, &number),
                    "a revision, count or ID is not an unsigned integer");
    }
    return number;
}

uint64_t etcd_read_revision(struct etcd *etcd, const char *result)
{
    const uint64_t revision = etcd_read_number(etcd, json_find(result, "header"), "revision");
    etcd_expect(etcd, revision > 0, "the header has no revision");
    return revision;
}

/* Decodes a member into etcd->plain, and returns the text. It is empty if the member is absent. */
static const char *read_bytes(struct etcd *etcd, const char *object, const char *name)
{
    const char *value = json_find(object, name);
    struct http_buffer *plain = &etcd->plain;
    plain->size = 0;
    etcd_expect(etcd, value == NULL || *value == '"', "a key or value is not a string");
    if (value == NULL || *value != '"') {
        return "";
    }
    /* b64_pton needs a terminated copy, which lies behind the room for its output. */
    const size_t length = strcspn(value + 1, "\"");
    char *text = http_buffer_extend(etcd->env, plain, 2 * length + 1);
    memcpy(text + length + 1, value + 1, length);
    const int size = b64_pton(text + length + 1, (unsigned char *)text, length + 1);
    etcd_expect(etcd, size >= 0, "a key or value is not base64");
    plain->size = size < 0 ? 0 : (size_t)size;
    SHM_ASSERT(plain->size <= length);
    text[plain->size] = '\0';
    return text;
}

uint64_t etcd_read_key(struct etcd *etcd, const char *pair, enum etcd_space space)
{
    const char *text = read_bytes(etcd, pair, "key");
    const bool is_valid = etcd->plain.size == KEY_LENGTH && text[0] == (char)space &&
                          text[1] == '/' && strspn(text + 2, DIGITS "abcdef") == KEY_LENGTH - 2;
    etcd_expect(etcd, is_valid, "a key is outside the requested range");
    return is_valid ? strtoull(text + 2, NULL, 16) : 0;
}

/* Reads the number at *at, and moves behind it and its comma. False: the list has ended. */
static bool read_item(struct etcd *etcd, const char **at, uint64_t *number)
{
    const size_t length = strspn(*at, DIGITS);
    if (length > 0 && strchr(", ", (*at)[length]) != NULL && json_integer(*at, number)) {
        *at += length + ((*at)[length] == ',' ? 1 : 0);
        return true;
    }
    const size_t padding = **at == ' ' ? 1 + strspn(*at + 1, LETTERS) : 0;
    etcd_expect(etcd, etcd->plain.size == 0 || *at + padding == etcd->plain.data + etcd->plain.size,
                "no client has written the value");
    return false;
}

uint64_t etcd_read_value(struct etcd *etcd, const char *pair, uint64_t key)
{
    const char *at = read_bytes(etcd, pair, "value");
    uint64_t number = 0;
    uint64_t second = 0;
    if (pair != NULL && etcd->problem == NULL) {
        (void)program_value_read(etcd->env, key, (struct sq_buffer){at, etcd->plain.size}, &number);
    }
    etcd_expect(etcd,
                pair == NULL || (read_item(etcd, &at, &number) && !read_item(etcd, &at, &second)),
                "no client has written the value");
    return number;
}

void etcd_read_list(struct etcd *etcd, const char *pair, struct http_buffer *words)
{
    const char *at = read_bytes(etcd, pair, "value");
    for (uint64_t number = 0; read_item(etcd, &at, &number);) {
        http_buffer_add(etcd->env, words, &number, sizeof(number));
    }
}

const char *etcd_read_pair(struct etcd *etcd, const char *range, struct etcd_key key)
{
    const char *pair = json_first(json_find(range, "kvs"));
    etcd_expect(etcd, pair == NULL || json_next(pair) == NULL, "one key has several values");
    etcd_expect(etcd, etcd_read_number(etcd, range, "count") == (pair != NULL ? 1 : 0),
                "`count` differs from the number of pairs");
    if (pair != NULL) {
        etcd_expect(etcd, etcd_read_key(etcd, pair, key.space) == key.number,
                    "a key is outside the requested range");
        etcd_expect(etcd, etcd_read_number(etcd, pair, "mod_revision") > 0,
                    "a pair has no mod_revision");
    }
    return pair;
}

struct etcd_responses etcd_responses_of(struct etcd_call *call, const char *result, uint32_t count)
{
    SHM_ASSERT(call->is_transaction || count == 1);
    etcd_read_revision(call->etcd, result);
    if (!call->is_transaction) {
        return (struct etcd_responses){call, result};
    }
    const char *first = json_first(json_find(result, "responses"));
    uint32_t found = 0;
    for (const char *each = first; each != NULL; each = json_next(each)) {
        found++;
    }
    etcd_expect(call->etcd, found == count, "it must have one response for each operation");
    return (struct etcd_responses){call, first};
}

const char *etcd_next_response(struct etcd_responses *responses, enum etcd_operation operation)
{
    const char *response = responses->next;
    if (responses->call->is_transaction && response != NULL) {
        responses->next = json_next(response);
        response = json_find(response, operations[operation].response);
    }
    etcd_expect(responses->call->etcd, response != NULL,
                "a response is for another kind of operation");
    return response;
}
