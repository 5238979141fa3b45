/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Arranges the figures of a question as a table. */
#include "analysis/answer/question_build.h"

#include "analysis/figures/setting_names.h"

#include <string.h>

#define GRID_COLUMNS_MAX  8
#define SPACED_ROWS       24
#define KEYED_COLUMNS_MAX 3 /* of more columns, only the first names their common key */

static struct question_table table_new(struct arena *arena, uint32_t rows, uint32_t columns)
{
    return (struct question_table){
        .rows = arena_alloc_array(arena, rows, sizeof(const char *)),
        .columns = arena_alloc_array(arena, columns, sizeof(const char *)),
        .figures = arena_alloc_array(arena, (size_t)rows * columns,
                                     sizeof(const struct question_figure *)),
        .row_count = rows,
        .column_count = columns};
}

static bool is_stated(const struct question *question, const struct question_figure *figure)
{
    const struct question_statement *at = question->statements;
    while (at != NULL && (&at->metric->figures[at->point] != figure || at->kind > STATEMENT_MOST)) {
        at = at->next;
    }
    return at != NULL;
}

/* Keeps the rows with a figure of the headline or an extreme, and evenly spaced others. */
static struct question_table shortened(const struct question *question, struct question_table table)
{
    uint32_t count = 0;
    for (uint32_t row = 0; row < table.row_count; row++) {
        const struct question_figure **figures = &table.figures[(size_t)row * table.column_count];
        bool is_kept = table.row_count <= QUESTION_ROWS_MAX ||
                       (uint64_t)row * SPACED_ROWS % table.row_count < SPACED_ROWS;
        for (uint32_t i = 0; i < table.column_count && !is_kept; i++) {
            is_kept = is_stated(question, figures[i]);
        }
        if (is_kept && count < QUESTION_ROWS_MAX) {
            memmove((void *)&table.figures[(size_t)count * table.column_count],
                    (const void *)figures, table.column_count * sizeof(struct question_figure *));
            table.rows[count++] = table.rows[row];
        }
    }
    table.omitted = table.row_count - count;
    table.row_count = count;
    return table;
}

struct question_table question_list_of(const struct question *question, struct arena *arena)
{
    uint32_t columns = 0;
    for (const struct question_metric *metric = question->metrics; metric != NULL;
         metric = metric->next) {
        columns++;
    }
    struct question_table table = table_new(arena, question_point_count(question), columns);
    for (uint32_t point = 0; point < table.row_count; point++) {
        uint32_t column = 0;
        table.rows[point] = names_unquoted(arena, question_point_name(question, point, arena));
        for (const struct question_metric *metric = question->metrics; metric != NULL;
             metric = metric->next, column++) {
            table.columns[column] = metric->title;
            table.figures[point * columns + column] = &metric->figures[point];
        }
    }
    return shortened(question, table);
}

struct question_table question_table_of(const struct question *question, struct arena *arena)
{
    if (question == NULL || question->metrics == NULL) {
        return (struct question_table){0};
    }
    const struct question_metric *metric = question->metrics;
    const uint32_t positions = question->position_count;
    const uint32_t variants = question->variant_count;
    const bool is_estimate = metric->source == QUESTION_ESTIMATE;
    if (positions * variants == 1 && !is_estimate) {
        return (struct question_table){0};
    }
    const bool are_positions_rows =
        positions > variants || (is_estimate && variants <= GRID_COLUMNS_MAX);
    const uint32_t columns = are_positions_rows ? variants : positions;
    /* Only a grid has room for all points of a large sweep. */
    const bool has_others = metric->next != NULL &&
                            (!metric->next->is_row || positions * variants <= QUESTION_ROWS_MAX);
    if (has_others || columns == 1 || columns > GRID_COLUMNS_MAX) {
        return question_list_of(question, arena);
    }
    struct question_table table = table_new(arena, positions * variants / columns, columns);
    table.title = metric->title;
    const char *const *names = are_positions_rows ? question->variants : question->positions;
    const size_t key = strcspn(names[0], "=") + 1;
    bool has_one_key = columns > KEYED_COLUMNS_MAX;
    for (uint32_t i = 0; i < columns && has_one_key; i++) {
        has_one_key =
            strncmp(names[i], names[0], key) == 0 && strrchr(names[i], '=') == names[i] + key - 1;
    }
    for (uint32_t i = 0; i < columns; i++) {
        table.columns[i] = names_unquoted(arena, names[i] + (has_one_key && i > 0 ? key : 0));
    }
    for (uint32_t row = 0; row < table.row_count; row++) {
        table.rows[row] = names_unquoted(
            arena, (are_positions_rows ? question->positions : question->variants)[row]);
        for (uint32_t i = 0; i < columns; i++) {
            table.figures[row * columns + i] =
                &metric->figures[are_positions_rows ? i * positions + row : row * positions + i];
        }
    }
    return shortened(question, table);
}
