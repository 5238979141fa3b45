/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Arranges the figures of a question as a table. */
#include "analysis/answer/question_build.h"

#include "analysis/figures/setting_names.h"
#include "sim/base/hash.h"
#include "sim/base/map.h"
#include "sim/base/order.h"

#include <string.h>

#define GRID_COLUMNS_MAX  8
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

/* The order in which the rows of a long table are kept. */
enum interest { STATED, FAILED, DISTINCT, REPEATED };

/* `seen` has the earlier rows. */
static enum interest interest_of(const struct question *question,
                                 const struct question_table *table, uint32_t row, struct map *seen)
{
    uint64_t hash = 0;
    bool is_failed = false;
    bool is_stated = false;
    for (uint32_t i = 0; i < table->column_count; i++) {
        const struct question_figure *figure = table->figures[row * table->column_count + i];
        hash = hash_mix(hash, hash_text(figure->text == NULL ? "" : figure->text));
        is_failed |= figure->is_failed;
        for (const struct question_statement *at = question->statements; at != NULL;
             at = at->next) {
            is_stated |= &at->metric->figures[at->point] == figure;
        }
    }
    const bool is_repeated = map_find(seen, hash) != NULL;
    map_put(seen, hash, 0);
    return is_stated ? STATED : is_repeated ? REPEATED : is_failed ? FAILED : DISTINCT;
}

static struct question_table shortened(const struct question *question, struct question_table table,
                                       struct arena *arena)
{
    if (table.row_count <= QUESTION_ROWS_MAX) {
        return table;
    }
    enum interest *interests = arena_alloc_array(arena, table.row_count, sizeof(*interests));
    struct {
        uint64_t count;
        uint64_t kept;
        uint64_t visited;
    } classes[REPEATED + 1] = {0};
    struct map seen;
    map_init(&seen);
    for (uint32_t row = 0; row < table.row_count; row++) {
        interests[row] = interest_of(question, &table, row, &seen);
        classes[interests[row]].count++;
    }
    map_release(&seen);
    for (uint64_t i = STATED, room = QUESTION_ROWS_MAX; i < REPEATED; i++) {
        /* Failures leave room for the rows that show what passes. */
        const uint64_t reserved = i == FAILED ? min_u64(classes[DISTINCT].count, room / 2) : 0;
        classes[i].kept = min_u64(classes[i].count, room - reserved);
        room -= classes[i].kept;
    }
    uint32_t count = 0;
    for (uint32_t row = 0; row < table.row_count; row++) {
        const enum interest own = interests[row];
        /* The kept rows of a class are evenly spaced. */
        if (classes[own].visited++ * classes[own].kept % classes[own].count >= classes[own].kept) {
            continue;
        }
        for (uint32_t i = 0; i < table.column_count; i++) {
            table.figures[count * table.column_count + i] =
                table.figures[row * table.column_count + i];
        }
        table.rows[count++] = table.rows[row];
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
    return shortened(question, table, arena);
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
    if (metric->next != NULL || columns == 1 || columns > GRID_COLUMNS_MAX) {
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
    return shortened(question, table, arena);
}
