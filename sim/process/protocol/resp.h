/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Parses RESP, the encoding of Redis's responses. */
#ifndef SQUALL_PROCESS_PROTOCOL_RESP_H
#define SQUALL_PROCESS_PROTOCOL_RESP_H

#include <stddef.h>
#include <stdint.h>

#define RESP_ITEMS_MAX 65536

/* A RESP value: its first line and, for a bulk string, the data. */
struct resp_value {
    char kind;        /* + - : $ *, or 0 if the bytes are not RESP */
    const char *text; /* the line or the bulk string */
    size_t size;
    int64_t number;        /* for the kinds : $ * */
    const char *raw;       /* the whole response */
    size_t raw_size;       /* 0: it is incomplete */
    bool has_only_numbers; /* in an array */
};

/* Parses the value at `data`, which a NUL must follow. It stores the numbers in the first
 * RESP_ITEMS_MAX elements of an array, nested ones too, in `words`, unless that is NULL. */
struct resp_value resp_read(const char *data, size_t size, uint64_t *words);
/* True for a bulk string as SET or INCRBY leave it. */
bool resp_is_number(const struct resp_value *value);
bool resp_is_text(const struct resp_value *value, const char *text);
/* True for an error whose first word is `code`, followed by more text. */
bool resp_is_error(const struct resp_value *value, const char *code);
/* The first element of an array, and the element after `element`. At the end of the array, the
 * result has the kind 0. */
struct resp_value resp_first_of(const struct resp_value *array);
struct resp_value resp_next_of(const struct resp_value *array, const struct resp_value *element);

#endif
