/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The functions on scalars that the schema's files share. */
#ifndef SQUALL_INPUT_SCHEMA_SCALAR_H
#define SQUALL_INPUT_SCHEMA_SCALAR_H

#include "sim/base/units.h"
#include "sim/input/schema.h"

#define KEYS_MAX 256 /* of an object, choices of a key, or names to suggest */

enum units_family schema_family_of(enum schema_type type);
/* Like schema_read. `plain`, which may be NULL, has room for UNITS_BYTES. It receives the plain
 * spelling, or "" if the text already has that spelling. */
[[nodiscard]] bool schema_read_scalar(const struct schema_key *key, const char *text,
                                      int64_t *number, char *plain, struct err *err);

/* The JSON Schema of a type that has no parameters. */
const char *schema_json_type(enum schema_type type);
/* "a|b|c" with other separators, each word in `quote`s. */
void schema_add_choices(struct text *out, const char *choices, const char *quote,
                        const char *separator);

#endif
