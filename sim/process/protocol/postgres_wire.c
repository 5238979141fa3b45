/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The formats are those of "Message Formats" and "PostgreSQL Error Codes" in PostgreSQL's manual.
 */
#include "sim/process/protocol/postgres_wire.h"

#include "sim/base/base.h"

#define BODY_MAX (64U << 20)

uint32_t postgres_read_integer(const char *data)
{
    uint32_t number = 0;
    for (int i = 0; i < 4; i++) {
        number = number << 8 | (unsigned char)data[i];
    }
    return number;
}

void postgres_write_integer(char *data, uint32_t number)
{
    for (int i = 0; i < 4; i++) {
        data[i] = (char)(number >> (24 - 8 * i) & 0xff);
    }
}

enum postgres_framing postgres_read_message(const char *data, size_t size,
                                            struct postgres_message *message)
{
    /* The types that can follow a startup message or a simple query without COPY. */
    if (size > 0 && (data[0] == '\0' || strchr("RKSZTDCIENAv", data[0]) == NULL)) {
        return POSTGRES_MALFORMED;
    }
    if (size < POSTGRES_HEAD_SIZE) {
        return POSTGRES_INCOMPLETE;
    }
    const uint32_t length = postgres_read_integer(data + 1);
    if (length < 4 || length - 4 > BODY_MAX) {
        return POSTGRES_MALFORMED;
    }
    *message = (struct postgres_message){data[0], data + POSTGRES_HEAD_SIZE, length - 4};
    return size - POSTGRES_HEAD_SIZE < message->size ? POSTGRES_INCOMPLETE : POSTGRES_COMPLETE;
}

bool postgres_read_error(const struct postgres_message *message, struct postgres_error *error)
{
    *error = (struct postgres_error){"", "", ""};
    size_t at = 0;
    while (at < message->size && message->body[at] != '\0') {
        const char field = message->body[at++];
        const char *text = message->body + at;
        const char *end = memchr(text, '\0', message->size - at);
        if (end == NULL) {
            return false;
        }
        if (field == 'V' || (field == 'S' && error->severity[0] == '\0')) {
            error->severity = text;
        }
        error->code = field == 'C' ? text : error->code;
        error->text = field == 'M' ? text : error->text;
        at += (size_t)(end - text) + 1;
    }
    return at + 1 == message->size;
}

bool postgres_read_column(const struct postgres_message *message, struct sq_buffer *column)
{
    const size_t head = 6; /* the number of columns, and the length of the first */
    if (message->size < head || message->body[0] != 0 || message->body[1] != 1) {
        return false;
    }
    const uint32_t length = postgres_read_integer(message->body + 2);
    *column = (struct sq_buffer){message->body + head, length == UINT32_MAX ? 0 : length};
    return column->size == message->size - head;
}

bool postgres_take_number(struct sq_buffer *column, uint64_t *number)
{
    ASSERT(column->size > 0);
    const char *text = column->data;
    const size_t first = text[0] == '-' ? 1 : 0;
    const uint64_t most = (uint64_t)INT64_MAX + first;
    uint64_t magnitude = 0;
    size_t at = first;
    for (; at < column->size && text[at] != ','; at++) {
        const uint64_t digit = (uint64_t)(unsigned char)text[at] - '0';
        if (digit > 9 || magnitude > (most - digit) / 10) {
            return false;
        }
        magnitude = 10 * magnitude + digit;
    }
    const size_t used = at < column->size ? at + 1 : at;
    const bool has_final_comma = at + 1 == column->size;
    *number = first == 1 ? 0 - magnitude : magnitude;
    *column = (struct sq_buffer){text + used, column->size - used};
    return at > first && !has_final_comma;
}

/* ---------------------------------------------------------------------------------- error codes */

/* `start` is a whole SQLSTATE, or the two characters of a class. */
static bool is_code(const char *code, const char *start)
{
    return strncmp(code, start, strlen(start)) == 0;
}

enum sq_status postgres_status_of(const char *code)
{
    static const struct {
        const char *start;
        enum sq_status status;
    } rows[] = {
#define SERVER_ERROR(code, status, meaning) {(code), (status)},
#include "sim/process/protocol/postgres_errors.def"
#undef SERVER_ERROR
    };
    for (size_t i = 0; i < ARRAY_COUNT(rows); i++) {
        if (is_code(code, rows[i].start)) {
            return rows[i].status;
        }
    }
    return SQ_E_ABORT;
}

/* Class 40 is "transaction rollback", but includes statement_completion_unknown. Class 23 is for
 * deferred constraints. Any other error may come after the commit record was written. */
bool postgres_is_rollback(const char *code)
{
    return (is_code(code, "40") && !is_code(code, "40003")) || is_code(code, "23");
}

bool postgres_is_rejection(const char *code)
{
    static const char *const starts[] = {
        "28",    /* the role, its password or pg_hba.conf */
        "3D000", /* the database does not exist */
        "42501", /* the role lacks the privilege CONNECT */
        "55000", /* the database does not allow connections */
        "08004", /* the server has rejected the connection */
        "08P01", /* PgBouncer's code for a wrong password or database */
    };
    bool is_found = false;
    for (size_t i = 0; i < ARRAY_COUNT(starts); i++) {
        is_found = is_found || is_code(code, starts[i]);
    }
    return is_found;
}
