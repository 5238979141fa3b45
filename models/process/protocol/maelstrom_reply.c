/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checks that a Maelstrom reply belongs to its request: the type, the members that carry the
 * result, and each step of a transaction. The checkers decide whether the result is correct. */
#include "json.h"
#include "maelstrom.h"

#include <stdio.h>

static char difference[96];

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
static const char *step_mismatch(const char *sent, const char *got)
{
    const char *function = json_first(sent);
    const char *key = next_item(function);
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
    return json_is(function, "r") || is_same_number(next_item(key), got_value) ? NULL
                                                                               : "another value";
}

static const char *transaction_mismatch(const char *request, const char *reply)
{
    const char *sent = json_first(json_find(request, "txn"));
    const char *got = json_first(json_find(reply, "txn"));
    for (uint32_t step = 1; sent != NULL && got != NULL; step++) {
        const char *part = step_mismatch(sent, got);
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

const char *maelstrom_reply_mismatch(const char *request, const char *reply)
{
    /* No checker would notice that these results are missing. */
    static const struct {
        const char *type;
        const char *member;
    } results[] = {{"generate", "id"}, {"send", "offset"}};
    const char *type = json_find(request, "type");
    char expected[32];
    (void)snprintf(expected, sizeof(expected), "%.*s_ok", (int)json_length(type) - 2, type + 1);
    if (!json_is(json_find(reply, "type"), expected)) {
        (void)snprintf(difference, sizeof(difference), "its type is not %s", expected);
        return difference;
    }
    for (size_t i = 0; i < sizeof(results) / sizeof(results[0]); i++) {
        const char *value = json_find(reply, results[i].member);
        if (json_is(type, results[i].type) && (value == NULL || *value == 'n')) {
            (void)snprintf(difference, sizeof(difference), "it has no %s", results[i].member);
            return difference;
        }
    }
    return json_is(type, "txn") ? transaction_mismatch(request, reply) : NULL;
}
