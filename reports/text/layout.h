/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Lays out a table of the summary within wrap_width(), without truncating anything. The first
 * column names the rows, and its title is the table's heading. If the table is too wide, titles
 * take two lines, then long names and long phrases get their own lines, and then the columns are
 * split into several blocks. */
#ifndef SQUALL_REPORTS_TEXT_LAYOUT_H
#define SQUALL_REPORTS_TEXT_LAYOUT_H

#include "sim/base/arena.h"
#include "sim/base/vec.h"

#include <stdio.h>

enum layout_kind {
    LAYOUT_NUMBER, /* right-aligned */
    LAYOUT_WORD,   /* left-aligned */
    LAYOUT_PHRASE, /* left-aligned; a value that does not fit follows its row */
};

struct layout {
    struct arena arena;
    struct vec columns;
    struct vec values; /* const char *, row by row */
    struct vec notes;  /* const char *, one per row */
};

void layout_init(struct layout *layout, const char *heading);
/* All columns are added before the first row. */
void layout_column(struct layout *layout, enum layout_kind kind, const char *title);
/* Starts a row. One value for each column must follow. */
void layout_row(struct layout *layout, const char *name);
void layout_value(struct layout *layout, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* Adds a line below the current row. */
void layout_note(struct layout *layout, const char *note);
/* Prints a blank line and the table, if it has rows, and releases it. */
void layout_finish(struct layout *layout, FILE *out);

#endif
