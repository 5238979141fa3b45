/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Parses CSV tables as spreadsheets and scripts write them. Commas, semicolons or tabs separate the
 * columns, fields may be quoted, any line ending is accepted, and '#' begins a comment. */
#ifndef SQUALL_INPUT_TABLE_H
#define SQUALL_INPUT_TABLE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define TABLE_NO_TIME (-1)
#define TABLE_NO_UNIT (-2)

/* Splits off the next row that is not empty, a comment or Excel's "sep=;", and advances past it.
 * Returns NULL at the end. `line` counts all lines passed. */
char *table_next_row(char **at, uint32_t *line);
/* The column separator of a row; ';' if there is one column. */
char table_separator(const char *row);
/* Splits off the next field and advances past its separator. Surrounding spaces and quotes are
 * removed. */
char *table_next_field(char **row, char separator);
/* "RTT (ms)", "rtt_ms", "rttMs": the unit at the end of a column's name in ns, 0 when there is
 * none; `length` is that of the rest. */
int64_t table_unit_of(const char *name, size_t *length);
/* Parses "38.2 ms", or "38.2" in its column's unit, to ns. TABLE_NO_TIME: it is not a time;
 * TABLE_NO_UNIT: neither has a unit. */
int64_t table_read_time(const char *field, int64_t unit_ns, char separator);
/* Parses an instant to ns: a calendar date since 1970, "2024-05-31T12:00:00.5+02:00" or
 * "31/May/2024:12:00:00 +0200"; an epoch number, whose digit count gives its unit; or a
 * duration. */
int64_t table_read_instant(const char *field, int64_t unit_ns, char separator);
/* True if "a|b|c" contains the word, ignoring case, spaces and word separators. */
bool table_is_among(const char *words, const char *word, size_t length);

#endif
