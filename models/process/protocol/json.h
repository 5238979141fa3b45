/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A minimal JSON reader for Maelstrom messages: it locates values and converts numbers. The
 * input is one NUL-terminated value. Invalid JSON has no values, and nothing is read past the
 * NUL. */
#ifndef SQUALL_MODELS_PROCESS_PROTOCOL_JSON_H
#define SQUALL_MODELS_PROCESS_PROTOCOL_JSON_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The value of a member of the object at `object`, or NULL. */
const char *json_find(const char *object, const char *key);
/* The first and the next element of an array, or NULL. */
const char *json_first(const char *list);
const char *json_next(const char *item);
/* The value of a number, or a hash of any other value. The hash of a string is never 0. */
uint64_t json_number(const char *value);
/* The length of a value in bytes, without trailing whitespace. */
size_t json_length(const char *value);
/* True if the value is this string. */
bool json_is(const char *value, const char *text);
bool json_is_true(const char *value);

#endif
