/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The units of each family and their accepted spellings. Private to units.c. */
#ifndef SQUALL_BASE_UNITS_WORDS_H
#define SQUALL_BASE_UNITS_WORDS_H

#include "sim/base/units.h"

#define UNIT_BYTES 48 /* buffer size for a unit as the user wrote it */

struct unit {
    const char *name;
    uint64_t multiplier; /* one unit is multiplier / divisor steps */
    uint64_t divisor;
};

struct family {
    const char *noun;
    const char *example;
    const char *usual[3];  /* units to suggest for a bare number, most likely first */
    const char *step_unit; /* a value of n steps is n / 10^step_decimals of these */
    uint32_t step_decimals;
    bool may_be_negative;
    bool has_terms;           /* a value may have several terms: "2m30s" */
    bool rounds_down;         /* a fractional number of steps is rounded down */
    const struct unit *units; /* in descending order if has_terms */
    uint32_t unit_count;
    uint32_t bare_count; /* the first bare_count units are candidates for a bare number */
    uint32_t rare_count; /* the first rare_count units are rarely omitted by users */
    const struct word *words;
    uint32_t word_count;
};

/* Indexed by enum units_family. */
extern const struct family units_families[];

/* The unit with exactly this name, which is `length` bytes long, or NULL. */
const struct unit *units_find(const struct family *family, const char *name, size_t length);
/* The unit that an informal spelling stands for. `zeros` gets the power of ten that it adds to the
 * number ("10k/s"). NULL: no unit matches, or several do. */
const struct unit *units_find_word(const struct family *family, const char *word, size_t length,
                                   int32_t *zeros);
/* Normalises a unit: removes spaces and rewrites forms like "per second" as "/s". `out` has room
 * for UNIT_BYTES. False: the word is too long to be a unit. */
bool units_squeeze(const char *word, size_t length, bool is_lower, char *out);

#endif
