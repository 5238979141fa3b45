/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checks that a Maelstrom reply belongs to its request: the type, the members that carry the
 * result, and each step of a transaction. The checkers decide whether the result is correct. */
#include "sim/base/json.h"
#include "sim/process/protocol/maelstrom.h"

#include <stdio.h>

static char difference[96];

static bool is_list(const char *value)
{
    return value != NULL && (*value == '[' || *value == 'n'); /* Maelstrom accepts null too */
}

static bool is_offset(const char *value)
{
    uint64_t offset = 0;
    return json_integer(value, &offset) && offset < INT64_MAX;
}

static bool is_same(const char *left, const char *right)
{
    return left != NULL && right != NULL && json_length(left) == json_length(right) &&
           memcmp(left, right, json_length(left)) == 0;
}

/* Some JSON libraries write the number 7 as 7.0, and some nodes keep keys as strings. */
static bool is_same_number(const char *sent, const char *got)
{
    return got != NULL && *got != 'n' &&
           json_number(sent) == json_number(*got == '"' ? got + 1 : got);
}

static const char *next_item(const char *item)
{
    return item == NULL ? NULL : json_next(item);
}

/* A step is [function, key, value]. Returns the part that differs, or NULL. */
static const char *step_mismatch(const char *sent, const char *got, bool reads_lists)
{
    const char *function = json_first(sent);
    const char *key = next_item(function);
    SHM_ASSERT(function != NULL && key != NULL);
    const char *got_function = json_first(got);
    const char *got_key = next_item(got_function);
    const char *got_value = next_item(got_key);
    if (!is_same(function, got_function)) {
        return "another function";
    }
    if (!is_same_number(key, got_key)) {
        return "another key";
    }
    if (got_value == NULL) {
        return "no value";
    }
    if (json_is(function, "r")) {
        return reads_lists && !is_list(got_value) ? "a value that is not a list" : NULL;
    }
    return is_same_number(next_item(key), got_value) ? NULL : "another value";
}

static const char *transaction_mismatch(const char *request, const char *reply, bool reads_lists)
{
    const char *sent = json_first(json_find(request, "txn"));
    const char *got = json_first(json_find(reply, "txn"));
    for (uint32_t step = 1; sent != NULL && got != NULL; step++) {
        const char *part = step_mismatch(sent, got, reads_lists);
        if (part != NULL) {
            (void)snprintf(difference, sizeof(difference), "step %u has %s", step, part);
            return difference;
        }
        sent = json_next(sent);
        got = json_next(got);
    }
    if (sent != NULL) {
        return "it has too few steps";
    }
    return got != NULL ? "it has too many steps" : NULL;
}

/* The request has {"offsets":{"KEY":OFFSET}}. The reply may omit a key without records. */
static const char *poll_mismatch(const char *request, const char *reply)
{
    SHM_ASSERT(json_find(request, "offsets") != NULL);
    const char *name = json_find(request, "offsets") + 2;
    const char *messages = json_find(reply, "msgs");
    char key[24];
    (void)snprintf(key, sizeof(key), "%.*s", (int)strcspn(name, "\""), name);
    if (messages == NULL || *messages != '{') {
        return "it has no object msgs";
    }
    const char *records = json_find(messages, key);
    if (records != NULL && !is_list(records)) {
        return "the records of the key are not a list";
    }
    uint64_t least = json_number(json_find(json_find(request, "offsets"), key));
    for (const char *item = json_first(records); item != NULL; item = json_next(item)) {
        const char *offset = json_first(item);
        if (!is_offset(offset) || json_next(offset) == NULL) {
            return "a record is not [offset, message]";
        }
        if (json_number(offset) < least) {
            return item == json_first(records) ? "it starts before the requested offset"
                                               : "its offsets do not increase";
        }
        least = json_number(offset) + 1;
    }
    return NULL;
}

static const char *read_mismatch(enum workload workload, const char *reply)
{
    const char *value = json_find(reply, "value");
    uint64_t integer = 0;
    if (workload == BROADCAST) {
        return is_list(json_find(reply, "messages")) ? NULL : "it has no list of messages";
    }
    if (value == NULL) {
        return "it has no value";
    }
    if (workload == G_SET && !is_list(value)) {
        return "its value is not a list";
    }
    return workload == G_COUNTER && !json_integer(value, &integer) ? "its value is not an integer"
                                                                   : NULL;
}

const char *maelstrom_reply_mismatch(enum workload workload, bool reads_lists, const char *request,
                                     const char *reply)
{
    const char *type = json_find(request, "type");
    SHM_ASSERT(type != NULL && *type == '"');
    char expected[32];
    (void)snprintf(expected, sizeof(expected), "%.*s_ok", (int)json_length(type) - 2, type + 1);
    if (!json_is(json_find(reply, "type"), expected)) {
        (void)snprintf(difference, sizeof(difference), "its type is not %s", expected);
        return difference;
    }
    if (json_is(type, "generate")) {
        const char *id = json_find(reply, "id");
        return id == NULL || *id == 'n' ? "it has no id" : NULL;
    }
    if (json_is(type, "send")) {
        return is_offset(json_find(reply, "offset")) ? NULL
                                                     : "it has no offset (an integer from 0)";
    }
    if (json_is(type, "poll")) {
        return poll_mismatch(request, reply);
    }
    if (json_is(type, "read")) {
        return read_mismatch(workload, reply);
    }
    return json_is(type, "txn") ? transaction_mismatch(request, reply, reads_lists) : NULL;
}
