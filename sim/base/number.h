/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Decimal numbers as people write them: "1000", "1_000", "1 000", "1,234.5", ".5", "1e3". They are
 * exact; no double is involved. */
#ifndef SQUALL_BASE_NUMBER_H
#define SQUALL_BASE_NUMBER_H

#include <stddef.h>
#include <stdint.h>

typedef unsigned __int128 wide;

#define NUMBER_DIGITS_MAX 24 /* digit limit, before and after the point */
#define NUMBER_BYTES      64 /* buffer size for any formatted number */

struct number {
    wide digits;       /* without the point */
    uint32_t decimals; /* digits after the point; the last one is not 0 */
};

enum number_form {
    NUMBER_PLAIN,     /* digits, with at most one point between them */
    NUMBER_POINT,     /* the same, but the point may be a thousands separator: "1.000", "2.500" */
    NUMBER_RESPELT,   /* another spelling that has only one reading */
    NUMBER_COMMA,     /* "1,000": a thousand, or one with three decimals */
    NUMBER_MALFORMED, /* "1.5.2", or no number at all */
    NUMBER_LONG,      /* more digits than NUMBER_DIGITS_MAX */
};

/* Parses the unsigned number at `*at` and advances `*at` past it, except for NUMBER_MALFORMED and
 * NUMBER_LONG. If the number is ambiguous, `other` gets the second reading. */
enum number_form number_read(const char **at, struct number *number, struct number *other);
/* Multiplies by a power of ten. False: too many digits. */
bool number_shift(struct number *number, int32_t zeros);
/* Formats the number, as in "1234.5". */
const char *number_write(const struct number *number, char *out, size_t size);

#endif
