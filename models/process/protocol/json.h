/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Enough of JSON to read a message of Maelstrom: where a value is, and what number it is. Texts end
 * with a NUL and are one value; what is no JSON has no values, and nothing is read behind its end.
 */
#ifndef SQUALL_MODELS_PROCESS_PROTOCOL_JSON_H
#define SQUALL_MODELS_PROCESS_PROTOCOL_JSON_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The value of a key of the object at `object`; NULL: there is none. */
const char *json_find(const char *object, const char *key);
/* The first item of a list, and the next one; NULL: there is none. */
const char *json_first(const char *list);
const char *json_next(const char *item);
/* A number, or the hash of anything else; never 0 for a text. */
uint64_t json_number(const char *value);
/* Bytes of a value, without spaces behind it. */
size_t json_length(const char *value);
/* Is it this text? */
bool json_is(const char *value, const char *text);
bool json_is_true(const char *value);

#endif
