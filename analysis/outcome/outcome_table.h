/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A table of results, which the terminal summary, the HTML report and JSON all render. Its schema
 * lists typed columns, and each format decides how it writes each type. To add a table, write a
 * file with a `struct table_schema` and add a row to tables.def.
 *
 * Every row belongs to a cell of the sweep, which the formats add by themselves. Titles and keys
 * are written as they are. Values may be users' text, and are escaped. */
#ifndef SQUALL_ANALYSIS_OUTCOME_TABLE_H
#define SQUALL_ANALYSIS_OUTCOME_TABLE_H

#include "sim/base/arena.h"

#include <stdint.h>

/* Each type uses the member of union table_value that its comment names. */
enum column_type {
    COLUMN_NAME,     /* text: names the row if a cell has several; only as the first column */
    COLUMN_TEXT,     /* text */
    COLUMN_RATIO,    /* number: printed with `decimals`; NaN: unknown */
    COLUMN_RATE,     /* number: per second */
    COLUMN_COUNT,    /* count; negative: unknown */
    COLUMN_PART,     /* part: a count in JSON, and a percentage of the whole elsewhere */
    COLUMN_SHARE,    /* number: a fraction of 1; NaN: unknown */
    COLUMN_SECONDS,  /* number; NaN: unknown */
    COLUMN_RECOVERY, /* recovery: in JSON also `struck`, `recovered` and `never_recovered` */
    COLUMN_WORST,    /* worst: in JSON also `name` and `seed` */
};

/* Runs with an injected fault, as in struct outcome_cell. */
struct table_recovery {
    int64_t struck;
    int64_t recovered;
    int64_t unclear;
    double mean_s;
};

/* The lowest success rate in any run, what had it, and the seed of that run. */
struct table_worst {
    double share;
    const char *name;
    uint64_t seed;
    bool has_failures; /* false: only JSON shows the value */
};

union table_value {
    const char *text;
    int64_t count;
    double number;
    struct {
        int64_t count;
        int64_t whole;
    } part;
    struct table_recovery recovery;
    struct table_worst worst;
};

#define COLUMN_DECIMALS_AUTO (-1) /* as many as tell a share from 0% and 100% */

/* A format leaves out a column whose key or title for it is NULL. */
struct table_column {
    enum column_type type;
    const char *json_key;
    const char *text_title;
    const char *html_title;
    int decimals; /* of a percentage in the terminal */
};

struct tabling;

struct table_schema {
    const char *name;       /* the JSON member and the HTML anchor */
    const char *text_title; /* also the title of the first column */
    const char *html_title;
    bool
        is_prominent; /* in the HTML report it precedes the failures; otherwise follows the cells */
    const char *view; /* an SQL view with all rows, so that HTML may omit some; NULL: none */
    uint32_t text_rows_max; /* the terminal omits further rows; 0: no limit */
    const struct table_column *columns;
    uint32_t column_count;
    /* One of these adds the rows to tabling->table: those of one cell, or all of them. */
    void (*load)(struct tabling *tabling, uint32_t cell);
    void (*load_all)(struct tabling *tabling);
};

struct table_row {
    struct table_row *next;
    uint32_t cell;
    union table_value *values; /* one per column */
};

struct outcome_table {
    const struct table_schema *schema;
    struct table_row *first; /* NULL: empty, and only JSON mentions the table */
    struct table_row *last;
    uint32_t row_count;
    bool is_uniform; /* all cells have the same rows, so only JSON repeats them */
    bool is_minor;   /* the terminal omits it */
};

/* Appends a row. `count` must be the number of columns. The values are copied into the arena, but
 * not their strings. */
void outcome_table_add(struct outcome_table *table, struct arena *arena, uint32_t cell,
                       const union table_value *values, size_t count);

#endif
