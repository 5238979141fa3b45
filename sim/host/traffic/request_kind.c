/* SPDX-License-Identifier: GPL-3.0-or-later */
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

/* Returns the text after the verb. */
static const char *take_verb(char *name, const char *text)
{
    const size_t length = strspn(text, LETTERS);
    append(name, "", text, length);
    for (; *name != '\0'; name++) {
        *name = (char)(*name & ~' ');
    }
    return text + length;
}

static bool is_http(const char *text)
{
    const size_t length = strspn(text, CAPITALS);
    return length > 0 && strncmp(text + length, " /", 2) == 0;
}

/* A segment of the path that is not a word is taken for a value. */
static void name_http(char *name, const char *text)
{
    text = take_verb(name, text) + 1;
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

/* The object is the first word of the key. Passwords and scripts are no keys. */
static void name_redis(char *name, const char *text)
{
    text = skip_lengths(take_verb(name, skip_lengths(text)));
    const size_t length = strspn(text, LETTERS "_");
    if (name[0] != '\0' && strcmp(name, "AUTH") != 0 && parser_skip(name, "eval") == NULL &&
        strspn(text + length, DIGITS) == 0) {
        append(name, " ", text, length);
    }
}

static void name_sql(char *name, const char *text)
{
    const struct call_name call = call_name_of_table(text);
    append(name, "", call.text, strlen(call.text));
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
        take_verb(name, "quit");
    }
}

static void name_mysql(char *name, const char *packet)
{
    const char *body = packet + SQL_HEADER_BYTES;
    const int command = packet[3] == 0 ? body[-1] : 0; /* a command has the sequence number 0 */
    if (command == MYSQL_QUERY || command == MYSQL_PREPARE) {
        name_sql(name, body[0] == '\0' ? body + 2 : body); /* an empty list of attributes */
    } else if (command == MYSQL_EXECUTE) {
        take_verb(name, "execute");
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
    name[0] = '\0';
    if (is_protocol(protocol, "postgresql")) {
        name_postgresql(name, text);
    } else if (is_protocol(protocol, "mysql")) {
        name_mysql(name, text);
    } else if (!is_protocol(protocol, "redis") && is_http(text)) {
        name_http(name, text);
    } else if (!is_protocol(protocol, "http") && (text[0] == '*' || is_inline)) {
        name_redis(name, text);
    }
    return name[0] != '\0';
}
