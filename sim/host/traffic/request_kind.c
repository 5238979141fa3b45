/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Gives an HTTP, Redis or SQL request a short name that leaves out varying values, such as IDs.
 * Scenarios use these names to aim a fault at a request, so the names must never change.
 *
 * - HTTP: the method and the path. A path segment that is not a plain word becomes {}.
 * - Redis: the command and the first word of its first argument. That word is left out if it has a
 *   digit, and after AUTH or EVAL.
 * - SQL: the verb and the table, as call_name.c reads them.
 *
 * Example: "POST /orders/17/pay?user=ann" becomes "POST /orders/{}/pay", and "set lock:17 x"
 * becomes "SET lock". */
#include "sim/host/traffic/request_kind.h"

#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/host/traffic/parser.h"
#include "sim/spec/step.h"

#include <stdio.h>
#include <string.h>

#define CAPITALS "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
#define LETTERS  CAPITALS "abcdefghijklmnopqrstuvwxyz"
#define DIGITS   "0123456789"
#define BLANKS   " \t\r\n"

#define SQL_HEADER_BYTES 5
#define MYSQL_QUERY      0x03
#define MYSQL_PREPARE    0x16
#define MYSQL_EXECUTE    0x17

static void append(char *name, const char *before, const char *text, size_t length)
{
    const size_t used = strlen(name);
    if (length > 0) {
        (void)snprintf(name + used, REQUEST_KIND_SIZE - used, "%s%.*s", before, (int)length, text);
    }
}

static void set_name(char *name, const char *text)
{
    append(name, "", text, strlen(text));
}

static void name_http(char *name, const struct call_name *method, const char *text)
{
    set_name(name, method->text);
    append(name, "", " ", 1);
    while (*text == '/') {
        const size_t length = strcspn(text + 1, "/? ");
        const bool is_word = strspn(text + 1, LETTERS "_-.") == length;
        append(name, "", is_word ? text : "/{}", is_word ? length + 1 : strlen("/{}"));
        text += length + 1;
    }
}

static const char *skip_lengths(const char *text)
{
    text += strspn(text, BLANKS);
    while (*text == '*' || *text == '$') {
        text += 1 + strspn(text + 1, DIGITS);
        text += strspn(text, BLANKS);
    }
    return text;
}

/* The first argument need not be the key that names the call, as in "XREAD BLOCK". Passwords and
 * scripts are left out. */
static void name_redis(char *name, const char *text)
{
    struct call_name command;
    text = skip_lengths(call_name_read_verb(&command, skip_lengths(text)));
    set_name(name, command.text);
    const size_t length = strspn(text, LETTERS "_");
    if (name[0] != '\0' && strcmp(name, "AUTH") != 0 && parser_skip(name, "eval") == NULL &&
        strspn(text + length, DIGITS) == 0) {
        append(name, " ", text, length);
    }
}

static void name_sql(char *name, const char *text)
{
    const struct call_name call = call_name_of_table(text);
    set_name(name, call.text);
}

/* A Bind of the unnamed statement belongs to the Parse before it. */
static void name_postgresql(char *name, const char *message)
{
    const char *first = message + SQL_HEADER_BYTES;
    const char *second = first + strlen(first) + 1;
    if (message[1] != '\0') { /* no plausible length */
        return;
    }
    if (message[0] == 'Q' || message[0] == 'P') {
        name_sql(name, message[0] == 'Q' ? first : second);
    } else if (message[0] == 'B') {
        append(name, "EXECUTE ", second, strspn(second, LETTERS DIGITS "_"));
    } else if (message[0] == 'X') {
        set_name(name, "QUIT");
    }
}

static void name_mysql(char *name, const char *packet)
{
    const char *body = packet + SQL_HEADER_BYTES;
    const int command = packet[3] == 0 ? body[-1] : 0; /* a command has the sequence number 0 */
    if (command == MYSQL_QUERY || command == MYSQL_PREPARE) {
        name_sql(name, body[0] == '\0' ? body + 2 : body); /* an empty list of attributes */
    } else if (command == MYSQL_EXECUTE) {
        set_name(name, "EXECUTE");
    }
}

static bool is_protocol(const char *protocol, const char *name)
{
    return protocol != NULL && strcmp(protocol, name) == 0;
}

bool request_kind_of(const char *protocol, struct sq_buffer head, char name[REQUEST_KIND_SIZE])
{
    char text[STEP_HEAD_BYTES + 2] = {0}; /* a message may have two strings */
    memcpy(text, head.data, min_u64(head.size, STEP_HEAD_BYTES));
    const size_t verb = strspn(text, CAPITALS);
    const bool is_inline = verb > 2 && strspn(text + verb, BLANKS) > 0;
    struct call_name method;
    const char *path = call_name_read_method(&method, text);
    const bool is_http = verb > 0 && path == text + verb + 1; /* a method has only capitals */
    name[0] = '\0';
    if (is_protocol(protocol, "postgresql")) {
        name_postgresql(name, text);
    } else if (is_protocol(protocol, "mysql")) {
        name_mysql(name, text);
    } else if (!is_protocol(protocol, "redis") && is_http) {
        name_http(name, &method, path);
    } else if (!is_protocol(protocol, "http") && (text[0] == '*' || is_inline)) {
        name_redis(name, text);
    }
    return name[0] != '\0';
}
