/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A minimal JSON reader for the messages of programs: it locates values and converts numbers. The
 * input is one NUL-terminated value. Invalid JSON has no values, and nothing is read past the
 * NUL. */
#ifndef SQUALL_BASE_JSON_H
#define SQUALL_BASE_JSON_H

#include <stddef.h>
#include <stdint.h>

/* True if the text is exactly one value of RFC 8259, nested at most 64 deep. */
bool json_is_valid(const char *text);
/* The value of a member of the object at `object`, or NULL. */
const char *json_find(const char *object, const char *key);
/* The first and the next element of an array, or NULL. */
const char *json_first(const char *list);
const char *json_next(const char *item);
/* The first key of an object, or NULL. json_next of a key's value gives the next key. The text must
 * be valid. */
const char *json_first_key(const char *object);
const char *json_value_of(const char *key);
/* Returns the decoded text of a valid string, which the caller frees. NULL: the value is no string,
 * or it contains U+0000. */
char *json_string(const char *value);
/* True if the value is an integer of 64 bits, signed or unsigned. 7.0 and 7e0 count as 7. */
bool json_integer(const char *value, uint64_t *integer);
/* The value of such an integer, 0 for null, and json_hash of any other value. */
uint64_t json_number(const char *value);
/* Writes the form that equal values share: no whitespace, sorted members, and only the necessary
 * escapes and zeros. Returns a string that the caller frees. */
char *json_canonical(const char *value);
/* Writes a value for a message: a string without its quotes and with its escapes decoded, apart
 * from those of control characters, and any other value in canonical form. Cuts it to fit `room`.
 */
void json_display(const char *value, char *text, size_t room);
/* An odd hash of the canonical form. */
uint64_t json_hash(const char *value);
/* The length of a value in bytes, without trailing whitespace. */
size_t json_length(const char *value);
/* True if the value is this string. */
bool json_is(const char *value, const char *text);
bool json_is_true(const char *value);

#endif
