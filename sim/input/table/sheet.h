/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Splits a CSV table, as spreadsheets and scripts export it, into a header and rows of cells.
 *
 * Commas, semicolons, tabs or bars separate the columns. A quoted cell may contain separators and
 * line breaks (RFC 4180). Any line ending is accepted, and '#' begins a comment line. Titles above
 * the header, totals and footnotes are not data: they are listed in `left_out`. cell.h parses the
 * values. */
#ifndef SQUALL_INPUT_SHEET_H
#define SQUALL_INPUT_SHEET_H

#include "sim/base/arena.h"
#include "sim/base/vec.h"

#include <stdint.h>

#define SHEET_NO_COLUMN UINT32_MAX

struct sheet_row {
    uint32_t line;
    uint32_t count; /* of cells, without empty ones at the end */
    const char **cells;
};

/* A row that is not used as data. */
struct sheet_omission {
    uint32_t line;
    const char *reason; /* such as "a total" */
};

struct sheet {
    struct arena arena;
    char separator;          /* '\0': there is one column */
    struct sheet_row header; /* count 0: there is none */
    uint32_t width;          /* cells in the header, or else in the first row */
    struct vec rows;         /* struct sheet_row */
    struct vec left_out;     /* struct sheet_omission */
};

/* `words`, "a|b|c", are expected in the names of columns. They tell the header from a title. */
void sheet_init(struct sheet *table, const char *text, const char *words);
void sheet_release(struct sheet *table);
const struct sheet_row *sheet_row(const struct sheet *table, uint32_t index);
/* "" if the row has no such cell. */
const char *sheet_cell(const struct sheet_row *row, uint32_t column);
/* "'rtt_ms'", or "2" for the second column if it has no name. */
const char *sheet_label(struct sheet *table, uint32_t column);
/* The first column with one of the names "a|b|c", or SHEET_NO_COLUMN. */
uint32_t sheet_column(const struct sheet *table, const char *names);
void sheet_omit(struct sheet *table, uint32_t line, const char *reason);
/* Moves totals, averages and footnotes from `rows` to `left_out`. */
void sheet_omit_summaries(struct sheet *table);
/* One sentence for each reason in `left_out`, such as "line 5 is left out: a total". NULL if there
 * are at most `index` reasons. */
const char *sheet_omissions(struct sheet *table, uint32_t index);

/* Splits off the next line that is neither empty nor a comment, and advances past it. Returns NULL
 * at the end. `line` counts all lines passed. For logs that are not tables. */
char *sheet_next_line(char **at, uint32_t *line);

#endif
