/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Parses the cells of a table (sheet.h): names of columns, durations and points in time.
 *
 * "1,290" and "01/02/2024" each have two readings. The other cells of the table decide which one
 * applies (cell_style_of). A cell that remains ambiguous is never guessed silently. */
#ifndef SQUALL_INPUT_CELL_H
#define SQUALL_INPUT_CELL_H

#include "sim/input/table/sheet.h"

#include <stddef.h>

#define CELL_NO_TIME   (-1) /* the cell is not a time */
#define CELL_NO_UNIT   (-2) /* a number, but neither the cell nor its column has a unit */
#define CELL_AMBIGUOUS (-3) /* the cell has two readings */

enum cell_order { CELL_ORDER_UNKNOWN, CELL_DAY_FIRST, CELL_MONTH_FIRST };

/* How a column writes its values. */
struct cell_style {
    int64_t unit_ns;       /* of bare numbers; 0: unknown */
    char point;            /* the decimal separator; '\0': unknown */
    bool is_comma_alone;   /* a comma may be a decimal separator even if `point` is '.' */
    int64_t pair_ns;       /* the unit of the second number in "01:30"; 0: unknown */
    enum cell_order order; /* of "01/02/2024" */
};

struct cell_style cell_style_of(const struct sheet *table, uint32_t column);

/* Parses "38.2 ms", "1h 30m", "01:30:00" or a bare number to ns, or returns a CELL_ error. */
int64_t cell_duration(const char *cell, const struct cell_style *style);
/* Parses a date (calendar.h), an epoch number whose length gives its unit, or a duration. Returns
 * ns or a CELL_ error. */
int64_t cell_instant(const char *cell, const struct cell_style *style);
/* Describes a CELL_ error and its remedy. `wanted` is such as "a time such as '38.2ms'". */
const char *cell_explain(struct arena *arena, const char *cell, int64_t error, const char *wanted);
/* Is the cell a number, a duration or a date? */
bool cell_is_value(const char *cell);

/* The unit in a name such as "RTT (ms)", "rttMs" or "downtime_minutes", in ns; 0 if there is none.
 * `length`, unless NULL, receives the length of the name before the unit. */
int64_t cell_unit_of(const char *name, size_t *length);
/* Is a word of the name among "a|b|c"? Punctuation and capital letters begin new words. */
bool cell_has_word(const char *name, const char *words);
/* Is the whole text among "a|b|c", ignoring case, spaces and word separators? */
bool cell_is_among(const char *words, const char *text, size_t length);

#endif
