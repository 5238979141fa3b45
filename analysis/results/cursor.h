/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the rows of a query in a loop, which must run to its end:
 *
 *     struct results_cursor row = results_select(results, sql, cell_id, NULL, err);
 *     while (results_next(&row)) { ... }
 *     return row.is_fine; */
#ifndef SQUALL_ANALYSIS_RESULTS_CURSOR_H
#define SQUALL_ANALYSIS_RESULTS_CURSOR_H

#include "analysis/results/results.h"

struct results_cursor {
    struct results *results;
    struct err *err;
    struct store_question *question; /* NULL: the query has ended */
    struct results_value *values;    /* of the current row. Numbers have no text. */
    uint32_t count;                  /* of the values */
    bool is_fine;                    /* false: `err` is set */
};

/* The query may use `id` as ?1, and `name` as ?2. */
struct results_cursor results_select(struct results *results, const char *sql, int64_t id,
                                     const char *name, struct err *err);
bool results_next(struct results_cursor *cursor);

#endif
