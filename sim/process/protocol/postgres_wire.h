/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the messages that a PostgreSQL server sends in version 3.0 of its protocol. A message is a
 * type byte, a 32-bit length that counts itself, and a body. Integers are big-endian. */
#ifndef SQUALL_PROCESS_PROTOCOL_POSTGRES_WIRE_H
#define SQUALL_PROCESS_PROTOCOL_POSTGRES_WIRE_H

#include "squall.h"

#define POSTGRES_HEAD_SIZE 5

/* It points into the received data. */
struct postgres_message {
    char type;
    const char *body;
    size_t size; /* of the body */
};

enum postgres_framing {
    POSTGRES_COMPLETE,
    POSTGRES_INCOMPLETE,
    POSTGRES_MALFORMED,
};

/* An ErrorResponse or NoticeResponse. The texts point into the message. A missing field is "". */
struct postgres_error {
    const char *severity; /* not translated, except before PostgreSQL 9.6 */
    const char *code;     /* the SQLSTATE */
    const char *text;
};

uint32_t postgres_read_integer(const char *data);
void postgres_write_integer(char *data, uint32_t number);

/* Reads the first message of the data. It takes POSTGRES_HEAD_SIZE + message->size bytes. */
enum postgres_framing postgres_read_message(const char *data, size_t size,
                                            struct postgres_message *message);
/* These three return false for malformed input. */
bool postgres_read_error(const struct postgres_message *message, struct postgres_error *error);
/* A DataRow with one column. SQL's NULL is read as an empty text. */
bool postgres_read_column(const struct postgres_message *message, struct sq_buffer *column);
/* Removes the first of a column's comma-separated bigints. The column must not be empty. */
bool postgres_take_number(struct sq_buffer *column, uint64_t *number);

/* The status of a transaction that an error with this SQLSTATE has ended. SQ_E_ABORT: faults and
 * contention do not explain the error. */
enum sq_status postgres_status_of(const char *code);
/* True if this error, as the response to COMMIT, proves that the transaction was rolled back. */
bool postgres_is_rollback(const char *code);
/* True if this error, during a login, means that the server does not accept the credentials. */
bool postgres_is_rejection(const char *code);

#endif
