/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/figures/query.h"

#include "analysis/outcome/outcome.h"
#include "analysis/results/facts.h"
#include "sim/base/base.h"
#include "sim/base/text.h"
#include "sim/base/vec.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

struct query query_of(struct results *results, const struct asked *asked, struct arena *arena,
                      struct err *err)
{
    struct query_place *places = arena_alloc_array(arena, asked->cell_count, sizeof(*places));
    for (uint32_t i = 0; i < asked->cell_count; i++) {
        places[i] = (struct query_place){asked->cells[i].id, i};
    }
    sort_stable(places, asked->cell_count, sizeof(*places), compare_i64);
    return (struct query){results, asked, arena, err, true, places};
}

const char *query_text(struct query *query, const char *text)
{
    return arena_strdup(query->arena, text);
}

size_t query_fact(struct query *query, uint32_t cell, const char *seed, enum fact fact,
                  const char *subject)
{
    const int64_t run_id = results_run_id(query->asked->cells[cell].id, strtoull(seed, NULL, 16));
    size_t value = 0;
    query->is_fine =
        query->is_fine &&
        facts_read(query->results, (struct fact_key){run_id, fact, subject}, &value, query->err);
    return value;
}

const char *query_literal(struct query *query, const char *text)
{
    static const struct text_escape quotes[] = {{'\'', "''"}, {0, NULL}};
    struct text literal;
    text_init(&literal);
    text_add_escaped(&literal, text, quotes);
    const char *copy = arena_printf(query->arena, "'%s'", text_of(&literal));
    text_release(&literal);
    return copy;
}

/* The number of the cell with this identity; OUTCOME_WHOLE: it is none of those asked for. */
static uint32_t find_cell(const struct query *query, int64_t id)
{
    const struct query_place wanted = {.id = id};
    const struct query_place *found =
        bsearch(&wanted, query->places, query->asked->cell_count, sizeof(wanted), compare_i64);
    return found == NULL ? OUTCOME_WHOLE : found->index;
}

struct query_rows query_select(struct query *query, uint32_t cell, const char *format, ...)
{
    struct query_rows rows = {query, .is_of_all = cell == OUTCOME_WHOLE, .cell = cell};
    char *sql = NULL;
    va_list arguments;
    va_start(arguments, format);
    const int length = vasprintf(&sql, format, arguments);
    va_end(arguments);
    ASSERT(length > 0);
    if (query->is_fine) {
        const int64_t id = rows.is_of_all ? 0 : query->asked->cells[cell].id;
        rows.cursor = results_select(query->results, sql, id, NULL, query->err);
    }
    free(sql);
    return rows;
}

bool query_next(struct query_rows *rows)
{
    while (results_next(&rows->cursor)) {
        rows->values = rows->cursor.values;
        rows->cell = rows->is_of_all ? find_cell(rows->query, rows->values[0].integer) : rows->cell;
        if (rows->cell != OUTCOME_WHOLE) {
            return true;
        }
    }
    rows->query->is_fine &= rows->cursor.is_fine;
    return false;
}

int64_t query_sum(struct query_rows rows)
{
    int64_t sum = 0;
    while (query_next(&rows)) {
        sum += rows.values[rows.cursor.count - 1].integer;
    }
    return sum;
}

int64_t query_highest(struct query *query, uint32_t cell, const char *metric)
{
    return query_sum(query_select(
        query, cell,
        "SELECT CAST(coalesce(max(m.value), -1) AS INTEGER) FROM run r CROSS JOIN metric m "
        "USING(run_id) WHERE r.cell_id=?1 AND m.name=%s",
        query_literal(query, metric)));
}
