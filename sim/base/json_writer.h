/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Writes compact JSON into a text. Each function adds a member of the open object, or an item of
 * the open array if `name` is NULL, with the comma that it needs. The caller adds closing brackets
 * with text_add. An empty text counts as an open array. */
#ifndef SQUALL_BASE_JSON_WRITER_H
#define SQUALL_BASE_JSON_WRITER_H

#include "sim/base/text.h"

/* Adds `json` as it is: a whole value, or the opening bracket of one. */
void json_add_raw(struct text *out, const char *name, const char *json);
/* The same on a new line. */
void json_add_line(struct text *out, const char *name, const char *json);
/* A NULL value becomes null. */
void json_add_string(struct text *out, const char *name, const char *value);
/* An empty value also becomes null. */
void json_add_nonempty(struct text *out, const char *name, const char *value);
void json_add_integer(struct text *out, const char *name, int64_t value);
void json_add_count(struct text *out, const char *name, uint64_t value);
/* The value `none` becomes null. */
void json_add_optional(struct text *out, const char *name, int64_t value, int64_t none);
void json_add_bool(struct text *out, const char *name, bool value);
/* A seed is a string with "0x" and 16 digits, because many readers round large numbers. */
void json_add_seed(struct text *out, const char *name, uint64_t seed);

#endif
