/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The parsers of sim/host/traffic find the ends of the messages. A field that is incomplete is left
 * out, because a part of a secret could not be masked. */
#include "sim/worker/story/message_text.h"

#include "sim/base/hash.h"
#include "sim/base/order.h"
#include "sim/base/secrets.h"

#include <ctype.h>
#include <inttypes.h>
#include <string.h>

#define VALUE_SIZE     72
#define STATEMENT_SIZE 124 /* leaves room for the parameters */
#define LINE_SIZE      256
#define SQL_BYTES_MAX  (UINT32_C(1) << 26)

enum { MYSQL_QUERY = 0x03, MYSQL_PREPARE = 0x16, MYSQL_EXECUTE = 0x17, MYSQL_ERROR = 0xff };

void message_text_excerpt(char *out, size_t room, const char *text)
{
    static const char more[] = "...";
    size_t length = 0;
    bool has_gap = false;
    for (const char *at = secrets_mask(text); *at != '\0'; at++) {
        if (*at <= ' ' || *at > '~') {
            has_gap = length > 0;
            continue;
        }
        if (length + 1 + sizeof(more) >= room) {
            memcpy(out + length, more, sizeof(more));
            return;
        }
        if (has_gap) {
            out[length++] = ' ';
        }
        out[length++] = *at;
        has_gap = false;
    }
    out[length] = '\0';
}

/* -------------------------------------------------------------------------------------- fields */

/* Removes the next bytes. If there are too few, it removes all and returns none. */
static struct message_bytes take(struct message_bytes *rest, uint64_t size)
{
    const struct message_bytes field = {rest->data, size <= rest->size ? size : 0};
    rest->data += min_u64(size, rest->size);
    rest->size -= min_u64(size, rest->size);
    return field;
}

/* The same up to a delimiter, which is also removed. "" stands for a NUL byte. */
static struct message_bytes take_until(struct message_bytes *rest, const char *end)
{
    const size_t size = max_u64(strlen(end), 1);
    const char *found = memmem(rest->data, rest->size, end, size);
    const struct message_bytes field =
        take(rest, found != NULL ? (uint64_t)(found - rest->data) : UINT64_MAX);
    take(rest, size);
    return field;
}

static uint64_t take_big_endian(struct message_bytes *rest, size_t size)
{
    const struct message_bytes field = take(rest, size);
    uint64_t value = 0;
    for (size_t i = 0; i < field.size; i++) {
        value = value << 8 | (uint8_t)field.data[i];
    }
    return value;
}

static bool starts_with(struct message_bytes bytes, const char *prefix)
{
    return bytes.size >= strlen(prefix) && strncasecmp(bytes.data, prefix, strlen(prefix)) == 0;
}

static bool contains(struct message_bytes bytes, const char *part)
{
    return memmem(bytes.data, bytes.size, part, strlen(part)) != NULL;
}

static bool is_text(struct message_bytes bytes)
{
    for (size_t i = 0; i < bytes.size; i++) {
        const uint8_t byte = (uint8_t)bytes.data[i];
        if ((byte < ' ' && byte != '\t' && byte != '\r' && byte != '\n') || byte == UINT8_MAX) {
            return false;
        }
    }
    return true;
}

static void add_field(struct text *out, struct message_bytes field, size_t room)
{
    char excerpt[LINE_SIZE];
    struct text whole;
    if (!is_text(field)) {
        text_printf(out, "(%zu bytes)", field.size);
        return;
    }
    text_init(&whole);
    text_add_bytes(&whole, field.data, field.size);
    message_text_excerpt(excerpt, room, text_of(&whole));
    text_add(out, excerpt);
    text_release(&whole);
}

/* ------------------------------------------------------------------------------ HTTP and Redis */

bool message_text_starts_http(struct message_bytes bytes)
{
    struct message_bytes rest = bytes;
    return contains(contains(bytes, "\r\n") ? take_until(&rest, "\r\n") : bytes, "HTTP/1.");
}

/* Header fields often hold credentials, and markup says little in its first line. */
static void add_body(struct message_text *text, struct message_bytes rest)
{
    if (contains(take_until(&rest, "\r\n\r\n"), ": chunked")) {
        take_until(&rest, "\r\n");
        rest = take_until(&rest, "\r\n");
    }
    if (text->has_bodies && rest.size > 0 && !starts_with(rest, "<")) {
        text_add(&text->line, " ");
        add_field(&text->line, rest, LINE_SIZE);
    }
}

static uint64_t decimal_of(struct message_bytes digits)
{
    uint64_t value = 0;
    for (size_t i = 0; i < digits.size; i++) {
        value = (value * 10) + (uint8_t)(digits.data[i] - '0');
    }
    return value;
}

/* Removes one line of RESP with its string. The start of an array has no value. */
static struct message_bytes take_redis_value(struct message_bytes *rest)
{
    const struct message_bytes line = take_until(rest, "\n");
    struct message_bytes value = line;
    const uint64_t type = take_big_endian(&value, 1);
    value.size -= value.size > 0 ? 1 : 0;
    if (type == '_' || starts_with(line, "$-1") || starts_with(line, "*-1")) {
        return (struct message_bytes){"(nil)", strlen("(nil)")};
    }
    if (starts_with(line, "*0")) {
        return (struct message_bytes){"(empty)", strlen("(empty)")};
    }
    if (type == '$' || type == '=' || type == '!') {
        value = take(rest, decimal_of(value));
        take(rest, 2);
        return value;
    }
    value.size = strchr("*%~>|", (int)type) != NULL ? 0 : value.size;
    return strchr("*%~>|+:,#(", (int)type) != NULL ? value : line;
}

/* The end of the Lua string that starts at `at`, or else the next character. */
static const char *skip_lua_token(const char *at)
{
    const char quote = *at++;
    if (quote != '\'' && quote != '"') {
        return at;
    }
    while (*at != '\0' && *at != quote) {
        at += at[0] == '\\' && at[1] != '\0' ? 2 : 1;
    }
    return *at != '\0' ? at + 1 : at;
}

/* Adds one argument of a call and returns its end. Only a plain string loses its quotes. */
static const char *add_lua_argument(struct text *out, const char *start)
{
    start += strspn(start, " \t\r\n");
    const char *end = start;
    for (int depth = 0; *end != '\0' && (depth > 0 || strchr(",)", *end) == NULL);) {
        depth += (strchr("([{", *end) != NULL) - (strchr(")]}", *end) != NULL);
        end = skip_lua_token(end);
    }
    const size_t quotes = end - start > 2 && skip_lua_token(start) == end ? 1 : 0;
    text_add_bytes(out, start + quotes, (size_t)(end - start) - (2 * quotes));
    return end;
}

/* A Lua script is too long for a line, so this lists its commands with their first arguments. */
static void add_script(struct text *out, struct message_bytes script)
{
    struct text whole;
    struct text calls;
    text_init(&whole);
    text_init(&calls);
    text_add_bytes(&whole, script.data, script.size);
    for (const char *at = secrets_mask(text_of(&whole)); (at = strstr(at, "redis.")) != NULL;) {
        at += strlen("redis.");
        at += *at == 'p' ? 1 : 0;
        if (strncmp(at, "call(", strlen("call(")) != 0) {
            continue;
        }
        text_add(&calls, calls.length > 0 ? "; " : "");
        at = add_lua_argument(&calls, at + strlen("call("));
        if (*at == ',') {
            text_add(&calls, " ");
            at = add_lua_argument(&calls, at + 1);
        }
    }
    text_add(out, "{script with ");
    add_field(out, (struct message_bytes){text_of(&calls), calls.length}, STATEMENT_SIZE);
    text_add(out, "}");
    text_release(&calls);
    text_release(&whole);
}

static void add_redis(struct text *out, struct message_bytes rest)
{
    while (rest.size > 0 && out->length < LINE_SIZE) {
        const bool is_alone = out->length == 0;
        const struct message_bytes value = take_redis_value(&rest);
        text_add(out, is_alone || value.size == 0 ? "" : " ");
        if (!is_alone && value.size >= VALUE_SIZE &&
            (contains(value, "redis.call(") || contains(value, "redis.pcall("))) {
            add_script(out, value);
        } else {
            add_field(out, value, is_alone ? LINE_SIZE : VALUE_SIZE);
        }
    }
}

/* Also a password that is no known secret stays hidden. */
static void hide_password(struct text *line)
{
    static const char *const commands[] = {"AUTH ", "HELLO ", "MIGRATE ", "ACL ", "CONFIG SET "};
    for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++) {
        if (starts_with((struct message_bytes){text_of(line), line->length}, commands[i])) {
            text_clear(line);
            text_printf(line, "%s***", commands[i]);
        }
    }
}

/* ----------------------------------------------------------------------------------------- SQL */

static uint64_t key_of(const struct message_text *text, struct message_bytes name)
{
    return hash_mix(text->connection, hash_bytes(name.data, name.size));
}

static void prepare(struct message_text *text, uint64_t key, struct message_bytes sql)
{
    map_remove(&text->statements, key);
    if (text->sql.length < SQL_BYTES_MAX) {
        map_put(&text->statements, key, text->sql.length);
        add_field(&text->sql, sql, STATEMENT_SIZE);
        text_add_bytes(&text->sql, "", 1);
    }
    text_add(&text->line, "PREPARE ");
    add_field(&text->line, sql, STATEMENT_SIZE);
}

static void add_statement(struct message_text *text, struct message_bytes name)
{
    const uint64_t *offset = map_find(&text->statements, key_of(text, name));
    text_add(&text->line, offset != NULL ? text_of(&text->sql) + *offset : "EXECUTE");
}

/* The parameters of a Bind, or the columns of a DataRow. A binary value has no type here, so only
 * one that looks like a small integer is decoded. */
static void add_values(struct text *out, struct message_bytes rest)
{
    const uint64_t count = take_big_endian(&rest, 2);
    for (uint64_t i = 0; i < count && out->length < LINE_SIZE; i++) {
        const uint64_t size = take_big_endian(&rest, 4);
        struct message_bytes value = take(&rest, size == UINT32_MAX ? 0 : size);
        text_add(out, i == 0 ? " [" : ", ");
        if (size == UINT32_MAX) {
            text_add(out, "NULL");
        } else if (!is_text(value) && (size <= 2 || (size <= 8 && value.data[0] == 0))) {
            text_printf(out, "%" PRIu64, take_big_endian(&value, size));
        } else {
            add_field(out, value, VALUE_SIZE);
        }
    }
    text_add(out, count > 0 ? "]" : "");
}

/* Returns the type of the next message. Those of the startup have none. */
static uint64_t take_postgresql(struct message_bytes *rest, struct message_bytes *body)
{
    const uint64_t type = rest->data[0] != 0 ? take_big_endian(rest, 1) : 0;
    const uint64_t size = take_big_endian(rest, 4) - 4;
    *body = take(rest, min_u64(size, rest->size));
    return type;
}

static void add_postgresql_request(struct message_text *text, struct message_bytes rest)
{
    while (rest.size > 0) {
        struct message_bytes body;
        const uint64_t type = take_postgresql(&rest, &body);
        if (type == 'Q') {
            add_field(&text->line, (struct message_bytes){body.data, strnlen(body.data, body.size)},
                      LINE_SIZE);
        } else if (type == 'P') {
            const uint64_t key = key_of(text, take_until(&body, ""));
            text_clear(&text->line);
            prepare(text, key, take_until(&body, ""));
        } else if (type == 'B') {
            text_clear(&text->line);
            take_until(&body, "");
            add_statement(text, take_until(&body, ""));
            take(&body, 2 * take_big_endian(&body, 2));
            add_values(&text->line, body);
        }
    }
}

/* The error, or else the last command tag with the first row. */
static void add_postgresql_response(struct text *out, struct message_bytes rest)
{
    struct message_bytes tag = {"", 0};
    struct message_bytes row = tag;
    if (rest.size > 1 && rest.data[1] != 0) { /* the reply to an SSLRequest has no length */
        take(&rest, 1);
    }
    while (rest.size > 0) {
        struct message_bytes body;
        const uint64_t type = take_postgresql(&rest, &body);
        while (type == 'E' && body.size > 0) {
            struct message_bytes field = take_until(&body, "");
            if (take_big_endian(&field, 1) == 'M') {
                add_field(out, field, LINE_SIZE);
                return;
            }
        }
        tag = type == 'C' ? take_until(&body, "") : tag;
        row = type == 'D' && row.size == 0 ? body : row;
    }
    add_field(out, tag, VALUE_SIZE);
    add_values(out, row);
}

/* Returns the sequence number of the next packet. */
static uint32_t take_mysql(struct message_bytes *rest, struct message_bytes *body)
{
    const uint32_t header = __builtin_bswap32((uint32_t)take_big_endian(rest, 4));
    *body = take(rest, min_u64(header & 0xffffff, rest->size));
    return header >> 24;
}

/* A statement has the connection as its key until the response gives it a number. */
static void add_mysql_request(struct message_text *text, struct message_bytes rest)
{
    struct message_bytes body = {"", 0};
    uint32_t number = 0;
    while (rest.size > 0) {
        number = take_mysql(&rest, &body);
    }
    const uint64_t command = number == 0 ? take_big_endian(&body, 1) : 0;
    if (command == MYSQL_QUERY) {
        take(&body, body.size > 0 && body.data[0] == 0 ? 2 : 0); /* no query attributes */
        add_field(&text->line, body, LINE_SIZE);
    } else if (command == MYSQL_PREPARE) {
        prepare(text, text->connection, body);
    } else if (command == MYSQL_EXECUTE) {
        add_statement(text, take(&body, 4));
    } else {
        text_printf(&text->line, "command 0x%02" PRIx64, command);
    }
}

static void add_mysql_response(struct message_text *text, struct message_bytes rest)
{
    while (rest.size > 0) {
        struct message_bytes body;
        take_mysql(&rest, &body);
        const uint64_t *prepared = map_find(&text->statements, text->connection);
        if (take_big_endian(&body, 1) == MYSQL_ERROR) {
            take(&body, 2);
            take(&body, starts_with(body, "#") ? strlen("#HY000") : 0);
            add_field(&text->line, body, LINE_SIZE);
        } else if (prepared != NULL) {
            map_put(&text->statements, key_of(text, take(&body, 4)), *prepared);
        }
        map_remove(&text->statements, text->connection);
    }
}

/* ------------------------------------------------------------------------------------ messages */

static bool speaks(const struct message_text *text, const char *protocol)
{
    return text->protocol != NULL && strcmp(text->protocol, protocol) == 0;
}

static struct message_bytes begin(struct message_text *text, struct message_bytes bytes)
{
    text_clear(&text->line);
    return (struct message_bytes){bytes.data, min_u64(bytes.size, MESSAGE_BYTES_MAX)};
}

const char *message_text_of_request(struct message_text *text, struct message_bytes bytes)
{
    struct message_bytes rest = begin(text, bytes);
    if (speaks(text, "http")) {
        add_field(&text->line, take_until(&rest, " HTTP/1."), LINE_SIZE);
        add_body(text, rest);
    } else if (speaks(text, "postgresql")) {
        add_postgresql_request(text, rest);
    } else if (speaks(text, "mysql")) {
        add_mysql_request(text, rest);
    } else {
        add_redis(&text->line, rest);
        hide_password(&text->line);
    }
    return text_of(&text->line);
}

const char *message_text_of_response(struct message_text *text, struct message_bytes bytes)
{
    struct message_bytes rest = begin(text, bytes);
    if (speaks(text, "http")) {
        struct message_bytes status = rest;
        take_until(&status, " ");
        add_field(&text->line, take_until(&status, "\n"), VALUE_SIZE);
        add_body(text, rest);
    } else if (speaks(text, "postgresql")) {
        add_postgresql_response(&text->line, rest);
    } else if (speaks(text, "mysql")) {
        add_mysql_response(text, rest);
    } else {
        add_redis(&text->line, rest);
    }
    return text_of(&text->line);
}

const char *message_text_of_unparsed(struct message_text *text, struct message_bytes bytes)
{
    text_clear(&text->line);
    add_field(&text->line, bytes, LINE_SIZE);
    return text_of(&text->line);
}

void message_text_init(struct message_text *text)
{
    *text = (struct message_text){0};
    map_init(&text->statements);
    text_init(&text->sql);
    text_init(&text->line);
}

void message_text_release(struct message_text *text)
{
    map_release(&text->statements);
    text_release(&text->sql);
    text_release(&text->line);
}

bool message_text_has_word(const char *line, const char *word)
{
    for (const char *at = line; *at != '\0' && (at = strstr(at, word)) != NULL; at++) {
        if ((at == line || !isalnum((unsigned char)at[-1])) &&
            !isalnum((unsigned char)at[strlen(word)])) {
            return true;
        }
    }
    return false;
}
