/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Runs SQL on the results of the requested cells. After the first error, no further query runs, so
 * a caller checks `is_fine` only once, at its end. */
#ifndef SQUALL_ANALYSIS_QUERY_H
#define SQUALL_ANALYSIS_QUERY_H

#include "analysis/outcome/asked.h"
#include "analysis/results/cursor.h"
#include "analysis/run/fact.h"
#include "sim/base/arena.h"

struct query_place {
    int64_t id; /* first, for compare_i64 */
    uint32_t index;
};

struct query {
    struct results *results;
    const struct asked *asked;
    struct arena *arena; /* the outcome's */
    struct err *err;
    bool is_fine;               /* false: `err` is set */
    struct query_place *places; /* of the cells, in the order of their ids */
};

struct query query_of(struct results *results, const struct asked *asked, struct arena *arena,
                      struct err *err);

/* The rows of a query, for a loop that must run to its end:
 *
 *     struct query_rows row = query_select(query, cell, "SELECT ...");
 *     while (query_next(&row)) { ... } */
struct query_rows {
    struct query *query;
    struct results_cursor cursor;
    bool is_of_all;
    uint32_t cell;
    const struct results_value *values;
};

/* The cell is ?1. With OUTCOME_WHOLE, the first column must be a cell, and the rows of cells that
 * were not requested are skipped. */
struct query_rows query_select(struct query *query, uint32_t cell, const char *format, ...)
    __attribute__((format(printf, 3, 4)));
bool query_next(struct query_rows *rows);
/* The sum of the last column. */
int64_t query_sum(struct query_rows rows);
/* A fact of the cell's run with this seed, such as "0x01"; 0: the run lacks it. */
size_t query_fact(struct query *query, uint32_t cell, const char *seed, enum fact fact,
                  const char *subject);
/* The text as a string literal of SQL. */
const char *query_literal(struct query *query, const char *text);
/* A copy that lasts as long as the outcome. */
const char *query_text(struct query *query, const char *text);

/* The largest value of a metric in the cell's runs, or -1. */
int64_t query_highest(struct query *query, uint32_t cell, const char *metric);

#endif
