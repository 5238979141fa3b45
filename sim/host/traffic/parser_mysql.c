/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The client/server protocol 4.1 of MySQL and MariaDB. Every command that has a response is a
 * request. The capabilities that both sides announce decide the form of a result set. */
#include "sim/host/traffic/parser.h"

#include <stdio.h>
#include <string.h>

#define HEAD_SIZE        4
#define PAYLOAD_MAX      0xffffff /* a packet of this size continues in the next one */
#define GREETING_MAX     1024
#define PROTOCOL_VERSION 10
#define PACKET_OK        0x00
#define PACKET_INFILE    0xfb
#define PACKET_EOF       0xfe
#define PACKET_ERROR     0xff
#define ERROR_PROGRESS   0xffff /* MariaDB's progress report */
#define MORE_RESULTS     0x08
#define CURSOR_EXISTS    0x40

/* The dialogue's `session` holds the capabilities. The upper half is MariaDB's. */
#define CLIENT_MYSQL          (UINT64_C(1) << 0)
#define CLIENT_COMPRESS       (UINT64_C(1) << 5)
#define CLIENT_PROTOCOL_41    (UINT64_C(1) << 9)
#define CLIENT_SSL            (UINT64_C(1) << 11)
#define CLIENT_DEPRECATE_EOF  (UINT64_C(1) << 24)
#define CLIENT_OPTIONAL_META  (UINT64_C(1) << 25)
#define CLIENT_ZSTD           (UINT64_C(1) << 26)
#define CLIENT_CACHE_METADATA (UINT64_C(1) << 36)

enum state { HEAD, PAYLOAD, CONTINUATION };
enum tag { TAG_SINGLE = 1, TAG_RESULT, TAG_PREPARE, TAG_ROWS, TAG_LOGIN, TAG_STREAM };
enum flag { IS_CONTINUED = 1 };

/* A reader's `kind` is its phase, and `index` the sequence number of its packet. The callee's
 * `count` is the number of missing definitions. */
enum caller_phase { CALLER_HANDSHAKE, CALLER_COMMANDS, CALLER_FILE };
enum callee_phase {
    CALLEE_GREETING,
    CALLEE_LOGIN,
    CALLEE_FIRST,       /* the first packet of a result */
    CALLEE_COLUMNS,     /* definitions, which rows follow */
    CALLEE_COLUMNS_EOF, /* the packet between them */
    CALLEE_ROWS,
    CALLEE_DEFINITIONS, /* the rest of the response to COM_STMT_PREPARE */
};

static uint64_t integer_at(const struct dialogue_reader *reader, uint64_t at, uint32_t size)
{
    uint64_t value = 0;
    for (uint32_t i = 0; i < size; i++) {
        value |= (uint64_t)parser_byte(reader, at + i) << (8 * i);
    }
    return value;
}

/* Reads a length-encoded integer, and moves *at past it. */
static uint64_t read_encoded(const struct dialogue_reader *reader, uint64_t *at)
{
    const uint32_t first = parser_byte(reader, (*at)++);
    const uint32_t size = first == 0xfc ? 2 : first == 0xfd ? 3 : first == 0xfe ? 8 : 0;
    *at += size;
    return size == 0 ? first : integer_at(reader, *at - size, size);
}

static bool has(const struct dialogue *dialogue, uint64_t capabilities)
{
    return (dialogue->session & capabilities) != 0;
}

/* -------------------------------------------------------------------------------------- caller */

static uint32_t tag_of(uint32_t command)
{
    switch (command) {
    case 0x01: /* COM_QUIT */
    case 0x18: /* COM_STMT_SEND_LONG_DATA */
    case 0x19: /* COM_STMT_CLOSE */
        return PARSER_NO_TAG;
    case 0x03: /* COM_QUERY */
    case 0x0a: /* COM_PROCESS_INFO */
    case 0x17: /* COM_STMT_EXECUTE */
    case 0xfa: /* COM_STMT_BULK_EXECUTE */
        return TAG_RESULT;
    case 0x04: /* COM_FIELD_LIST */
    case 0x1c: /* COM_STMT_FETCH */
        return TAG_ROWS;
    case 0x11: /* COM_CHANGE_USER */
        return TAG_LOGIN;
    case 0x12: /* COM_BINLOG_DUMP */
    case 0x1e: /* COM_BINLOG_DUMP_GTID */
        return TAG_STREAM;
    case 0x16: /* COM_STMT_PREPARE */
        return TAG_PREPARE;
    default:
        return TAG_SINGLE;
    }
}

/* In MariaDB, this id stands for the statement that was prepared last. */
static const struct sq_buffer latest_id = {"\xff\xff\xff\xff", 4};

/* The id that follows the first byte of a packet. */
static struct sq_buffer statement_id(const struct dialogue_reader *reader)
{
    return (struct sq_buffer){reader->head + 1, reader->length > 4 ? 4 : 0};
}

static struct call_name name_of(struct dialogue *dialogue, const struct dialogue_reader *reader)
{
    const bool has_empty_attributes = parser_byte(reader, 1) == 0;
    struct call_name name = {0};
    switch (parser_byte(reader, 0)) {
    case 0x03: /* COM_QUERY */
        return call_name_of_sql(parser_text(reader, has_empty_attributes ? 3 : 1));
    case 0x17: /* COM_STMT_EXECUTE */
    case 0xfa: /* COM_STMT_BULK_EXECUTE */
        return parser_statement(dialogue, statement_id(reader));
    case 0x16: /* COM_STMT_PREPARE */
        name = call_name_of_sql(parser_text(reader, 1));
        parser_prepare(dialogue, latest_id, name);
        name.is_preparation = true;
        return name;
    default:
        name.purpose = PURPOSE_UPKEEP;
        return name;
    }
}

static bool on_caller_packet(struct dialogue *dialogue, struct dialogue_reader *reader)
{
    switch ((enum caller_phase)reader->kind) {
    case CALLER_HANDSHAKE:
        reader->kind = CALLER_COMMANDS;
        dialogue->session &= integer_at(reader, 0, 4) | integer_at(reader, 28, 4) << 32;
        return has(dialogue, CLIENT_PROTOCOL_41) &&
               !has(dialogue, CLIENT_SSL | CLIENT_COMPRESS | CLIENT_ZSTD | CLIENT_OPTIONAL_META);
    case CALLER_FILE:
        reader->kind = reader->length > 0 ? CALLER_FILE : CALLER_COMMANDS;
        break;
    case CALLER_COMMANDS: /* later packets of an exchange belong to an authentication */
        if (reader->index == 0 && tag_of(parser_byte(reader, 0)) != PARSER_NO_TAG) {
            dialogue->origin.name = name_of(dialogue, reader);
            parser_push(dialogue, tag_of(parser_byte(reader, 0)), true);
        }
        break;
    }
    return true;
}

/* -------------------------------------------------------------------------------------- callee */

static bool read_greeting(struct dialogue *dialogue, struct dialogue_reader *reader)
{
    const uint64_t end = strlen(reader->head) + 1; /* of the server's version */
    if (parser_byte(reader, 0) != PROTOCOL_VERSION || end + 31 > reader->length ||
        end + 31 > DIALOGUE_HEAD_SIZE) {
        return false;
    }
    dialogue->protocol = "mysql";
    dialogue->session = integer_at(reader, end + 13, 2) | integer_at(reader, end + 18, 2) << 16;
    dialogue->session |= has(dialogue, CLIENT_MYSQL) ? 0 : integer_at(reader, end + 27, 4) << 32;
    reader->kind = CALLEE_LOGIN;
    return true;
}

/* The status flags of an OK or EOF packet. */
static uint64_t status_of(const struct dialogue *dialogue, const struct dialogue_reader *reader)
{
    uint64_t at = 1;
    if (parser_byte(reader, 0) == PACKET_EOF && !has(dialogue, CLIENT_DEPRECATE_EOF)) {
        return integer_at(reader, 3, 2);
    }
    read_encoded(reader, &at);
    read_encoded(reader, &at);
    return integer_at(reader, at, 2);
}

static void end_response(struct dialogue *dialogue, enum dialogue_event event)
{
    dialogue->readers[DIALOGUE_CALLEE].kind = CALLEE_FIRST;
    parser_pop(dialogue, event);
}

static void end_result(struct dialogue *dialogue, struct dialogue_reader *reader)
{
    reader->kind = CALLEE_FIRST;
    if (parser_tag(dialogue) != TAG_RESULT || (status_of(dialogue, reader) & MORE_RESULTS) == 0) {
        end_response(dialogue, DIALOGUE_SUCCESS);
    }
}

static void read_row(struct dialogue *dialogue, struct dialogue_reader *reader)
{
    if (parser_byte(reader, 0) == PACKET_EOF && reader->length < PAYLOAD_MAX) {
        end_result(dialogue, reader);
    }
}

static void expect_columns(const struct dialogue *dialogue, struct dialogue_reader *reader,
                           uint64_t count)
{
    reader->count = count;
    reader->kind = count > 0                             ? CALLEE_COLUMNS
                   : has(dialogue, CLIENT_DEPRECATE_EOF) ? CALLEE_ROWS
                                                         : CALLEE_COLUMNS_EOF;
}

static void expect_definitions(struct dialogue *dialogue, struct dialogue_reader *reader,
                               uint64_t count)
{
    reader->count = count;
    reader->kind = CALLEE_DEFINITIONS;
    if (count == 0) {
        end_response(dialogue, DIALOGUE_SUCCESS);
    }
}

static void begin_result(struct dialogue *dialogue, struct dialogue_reader *reader)
{
    uint64_t at = 0;
    if (parser_byte(reader, 0) == PACKET_OK) {
        end_result(dialogue, reader);
    } else if (parser_byte(reader, 0) == PACKET_INFILE) {
        dialogue->readers[DIALOGUE_CALLER].kind = CALLER_FILE;
    } else {
        const uint64_t count = read_encoded(reader, &at);
        const bool is_cached = has(dialogue, CLIENT_CACHE_METADATA) && at < reader->length &&
                               parser_byte(reader, at) == 0;
        expect_columns(dialogue, reader, is_cached ? 0 : count);
    }
}

static void keep_statement(struct dialogue *dialogue, const struct dialogue_reader *reader)
{
    struct call_name name = dialogue->first->origin.name;
    name.is_preparation = false;
    parser_prepare(dialogue, statement_id(reader), name);
}

static bool begin_response(struct dialogue *dialogue, struct dialogue_reader *reader)
{
    const uint64_t columns = integer_at(reader, 5, 2);
    const uint64_t parameters = integer_at(reader, 7, 2);
    const uint64_t eofs =
        has(dialogue, CLIENT_DEPRECATE_EOF) ? 0 : (uint64_t)(columns > 0) + (parameters > 0);
    if (parser_tag(dialogue) == PARSER_NO_TAG) {
        return false;
    }
    switch ((enum tag)parser_tag(dialogue)) {
    case TAG_SINGLE:
        end_response(dialogue, DIALOGUE_SUCCESS);
        break;
    case TAG_RESULT:
        begin_result(dialogue, reader);
        break;
    case TAG_PREPARE:
        keep_statement(dialogue, reader);
        expect_definitions(dialogue, reader, columns + parameters + eofs);
        break;
    case TAG_ROWS:
        read_row(dialogue, reader);
        break;
    case TAG_LOGIN:
        if (parser_byte(reader, 0) == PACKET_OK) {
            end_response(dialogue, DIALOGUE_SUCCESS);
        }
        break;
    case TAG_STREAM:
        end_response(dialogue, DIALOGUE_SUCCESS);
        parser_stop(dialogue, DIALOGUE_STREAMING);
        break;
    }
    return true;
}

static bool on_callee_packet(struct dialogue *dialogue, struct dialogue_reader *reader)
{
    if (parser_byte(reader, 0) == PACKET_ERROR) {
        if (reader->kind <= CALLEE_LOGIN) {
            parser_reject(dialogue);
        } else if (integer_at(reader, 1, 2) != ERROR_PROGRESS) {
            (void)snprintf(dialogue->error, sizeof(dialogue->error), "error %u",
                           (uint16_t)integer_at(reader, 1, 2));
            end_response(dialogue, DIALOGUE_ERROR);
        }
        return true;
    }
    switch ((enum callee_phase)reader->kind) {
    case CALLEE_GREETING:
        return read_greeting(dialogue, reader);
    case CALLEE_LOGIN:
        reader->kind = parser_byte(reader, 0) == PACKET_OK ? CALLEE_FIRST : CALLEE_LOGIN;
        break;
    case CALLEE_FIRST:
        return begin_response(dialogue, reader);
    case CALLEE_COLUMNS:
        expect_columns(dialogue, reader, reader->count - 1);
        break;
    case CALLEE_COLUMNS_EOF:
        reader->kind = CALLEE_ROWS;
        if ((status_of(dialogue, reader) & CURSOR_EXISTS) != 0) {
            end_response(dialogue, DIALOGUE_SUCCESS);
        }
        return parser_byte(reader, 0) == PACKET_EOF;
    case CALLEE_ROWS:
        read_row(dialogue, reader);
        break;
    case CALLEE_DEFINITIONS:
        expect_definitions(dialogue, reader, reader->count - 1);
        break;
    }
    return true;
}

static void parse(struct dialogue *dialogue, enum dialogue_side side)
{
    struct dialogue_reader *reader = &dialogue->readers[side];
    const enum state state = (enum state)reader->state;
    if (state == HEAD) {
        const uint64_t size = integer_at(reader, 0, 3);
        parser_read_bytes(reader, reader->flags == IS_CONTINUED ? CONTINUATION : PAYLOAD, size);
        reader->flags = size == PAYLOAD_MAX ? IS_CONTINUED : 0;
        reader->index = parser_byte(reader, 3);
        return;
    }
    parser_read_bytes(reader, HEAD, HEAD_SIZE);
    if (state == PAYLOAD &&
        !(side == DIALOGUE_CALLER ? on_caller_packet : on_callee_packet)(dialogue, reader)) {
        parser_stop(dialogue, DIALOGUE_OPAQUE);
    }
}

void parser_mysql_begin(struct dialogue *dialogue)
{
    if (integer_at(&dialogue->readers[DIALOGUE_CALLEE], 0, HEAD_SIZE) > GREETING_MAX ||
        dialogue->readers[DIALOGUE_CALLER].length > 0) {
        parser_stop(dialogue, DIALOGUE_OPAQUE);
        return;
    }
    dialogue->parse = parse;
    parser_read_bytes(&dialogue->readers[DIALOGUE_CALLER], HEAD, HEAD_SIZE);
    parse(dialogue, DIALOGUE_CALLEE);
}
