/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads sample files. The time column is the only one with a unit in the first row. Every
 * percentile and some tail quantiles are kept, and the distribution is linear between them.
 *
 * A comma may separate columns or be part of a number. It is the separator if the first row has a
 * comma and no other separator. A row with more commas is then refused, because half of a number
 * would be lost. */
#include "sim/input/samples.h"

#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/base/vec.h"
#include "sim/input/table.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#define COLUMNS_MAX 64
#define PARTS       10000 /* positions of quantiles are in hundredths of a percent */

struct table {
    struct spec_place place; /* of the row */
    char separator;
    int64_t units[COLUMNS_MAX]; /* of bare numbers, as the header says; 0: it does not */
    uint32_t column;            /* of the times; COLUMNS_MAX: not yet known */
    uint32_t separators;        /* in the first row */
    struct vec times;           /* int64_t */
};

/* ------------------------------------------------------------------------------- rows */

static uint32_t count_of(const char *row, char sign)
{
    uint32_t count = 0;
    while ((row = strchr(row, sign)) != NULL) {
        row++;
        count++;
    }
    return count;
}

/* What separates columns, as the first row has it. False after a report. */
static bool find_separator(struct table *table, const char *row, struct arena *arena,
                           struct diag *diag)
{
    char *whole = arena_strdup(arena, row);
    table->separator = table_separator(row);
    table->separators = count_of(row, table->separator);
    return table->separator != ',' ||
           table_read_time(table_next_field(&whole, '\n'), 0, ';') == TABLE_NO_TIME ||
           diag_error(diag, table->place, 1,
                      "'%s' could be one number or two columns: use '.' as the decimal separator, "
                      "or add a header line",
                      row);
}

/* Does a row name the columns, having no number? Then their units are kept. */
static bool read_header(struct table *table, const char *row, struct arena *arena)
{
    int64_t found[COLUMNS_MAX] = {0};
    char *rest = arena_strdup(arena, row);
    for (uint32_t column = 0; column < COLUMNS_MAX && *rest != '\0'; column++) {
        const char *name = table_next_field(&rest, table->separator);
        if (table_read_time(name, 0, table->separator) != TABLE_NO_TIME) {
            return false;
        }
        size_t length = 0;
        found[column] = table_unit_of(name, &length);
    }
    memcpy(table->units, found, sizeof(found));
    return true;
}

/* False after a report. */
static bool find_column(struct table *table, const char *row, struct arena *arena,
                        struct diag *diag)
{
    uint32_t found = 0;
    bool has_number = false;
    char *rest = arena_strdup(arena, row);
    for (uint32_t column = 0; column < COLUMNS_MAX && *rest != '\0'; column++) {
        const int64_t time = table_read_time(table_next_field(&rest, table->separator),
                                             table->units[column], table->separator);
        has_number = has_number || time == TABLE_NO_UNIT;
        table->column = time >= 0 ? column : table->column;
        found += time >= 0 ? 1 : 0;
    }
    return found == 1 || diag_error(diag, table->place, 1,
                                    found > 1 ? "more than one column contains times: keep only one"
                                    : has_number ? "the times have no unit: add it to each value "
                                                   "('38.2ms') or to the header ('rtt_ms')"
                                                 : "no column has times such as '38.2ms'");
}

static bool read_row(struct table *table, const char *row, struct arena *arena, struct diag *diag)
{
    if (table->column == COLUMNS_MAX && !find_column(table, row, arena, diag)) {
        return false;
    }
    if (table->separator == ',' && strpbrk(row, "\"'") == NULL &&
        count_of(row, ',') > table->separators) {
        return diag_error(diag, table->place, 1,
                          "'%s' has more columns than the first line: use '.' as the decimal "
                          "separator, or ';' between columns",
                          row);
    }
    char *rest = arena_strdup(arena, row);
    char *field = table_next_field(&rest, table->separator);
    for (uint32_t column = 0; column < table->column; column++) {
        field = table_next_field(&rest, table->separator);
    }
    const int64_t time = table_read_time(field, table->units[table->column], table->separator);
    if (time < 0) {
        return diag_error(diag, table->place, 1, "'%s' is not a time such as '38.2ms'%s", field,
                          *field == '\0' ? ": remove the line" : "");
    }
    vec_append(&table->times, &time);
    return true;
}

static bool read_rows(struct table *table, char *content, struct diag *diag)
{
    struct arena arena;
    arena_init(&arena);
    bool is_fine = true;
    const char *row = table_next_row(&content, &table->place.line);
    while (row != NULL && is_fine) {
        bool is_header = false;
        if (table->separator == '\0') {
            is_fine = find_separator(table, row, &arena, diag);
            is_header = is_fine && read_header(table, row, &arena);
        }
        is_fine = is_fine && (is_header || read_row(table, row, &arena, diag));
        arena_reset(&arena);
        row = table_next_row(&content, &table->place.line);
    }
    arena_release(&arena);
    return is_fine;
}

/* ------------------------------------------------------------------------------- quantiles */

static const struct yaml_node *point_of(const struct vec *times, uint32_t part,
                                        struct spec_place place, struct arena *arena)
{
    const uint64_t position = (uint64_t)part * (times->count - 1);
    const uint32_t index = (uint32_t)(position / PARTS);
    const int64_t low = *(const int64_t *)vec_at(times, index);
    const int64_t high =
        *(const int64_t *)vec_at(times, index + 1 < times->count ? index + 1 : index);
    const int64_t value = low + (int64_t)((__int128)(high - low) * (position % PARTS) / PARTS);
    char texts[2][64];
    const struct yaml_node **keys = arena_alloc_array(arena, 2, sizeof(const struct yaml_node *));
    const struct yaml_node **values = arena_alloc_array(arena, 2, sizeof(const struct yaml_node *));
    keys[0] = yaml_scalar_new(arena, place, "at");
    keys[1] = yaml_scalar_new(arena, place, "value");
    units_format(UNITS_RATIO, (int64_t)part * 100, texts[0], sizeof(texts[0]));
    units_format_duration(value, texts[1], sizeof(texts[1]));
    values[0] = yaml_scalar_new(arena, place, arena_strdup(arena, texts[0]));
    values[1] = yaml_scalar_new(arena, place, arena_strdup(arena, texts[1]));
    return yaml_mapping_new(arena, place, keys, values, 2);
}

static const struct yaml_node *points_of(const struct vec *times, struct spec_place place,
                                         struct arena *arena)
{
    static const uint32_t tail[] = {9950, 9990, 9995, 9999, PARTS};
    const uint32_t count = 100 + ARRAY_COUNT(tail);
    const struct yaml_node **items =
        arena_alloc_array(arena, count, sizeof(const struct yaml_node *));
    for (uint32_t i = 0; i < count; i++) {
        items[i] = point_of(times, i < 100 ? i * 100 : tail[i - 100], place, arena);
    }
    return yaml_sequence_new(arena, place, items, count);
}

/* ------------------------------------------------------------------------------- laws */

/* The quantiles of a file; after a report such that nothing else is said about them. */
static const struct yaml_node *load(const struct yaml_node *name, const char *folder,
                                    struct arena *arena, struct diag *diag)
{
    const bool is_plain = name->text[0] == '/' || strcmp(folder, ".") == 0;
    const char *path = is_plain ? name->text : arena_printf(arena, "%s/%s", folder, name->text);
    struct table table = {.place = {path, 0, 1}, .column = COLUMNS_MAX};
    struct text content;
    const int64_t hour_ns = 3600 * NS_PER_S;
    text_init(&content);
    vec_init(&table.times, sizeof(int64_t), UINT32_MAX);
    bool is_fine = yaml_read(path, &content, diag);
    is_fine = is_fine && read_rows(&table, arena_strdup(arena, text_of(&content)), diag);
    if (is_fine && table.times.count == 0) {
        is_fine = diag_error(diag, table.place, 1, "the file has no times");
    }
    if (!is_fine) {
        diag_error(diag, name->place, name->width, "cannot read samples from '%s'", path);
        vec_clear(&table.times);
        vec_append(&table.times, &hour_ns);
    }
    vec_sort(&table.times, compare_i64);
    const struct yaml_node *points = points_of(&table.times, name->place, arena);
    vec_release(&table.times);
    text_release(&content);
    return points;
}

/* Keys whose names are those of a user, or of a model. */
static bool is_foreign(const char *key)
{
    return strcmp(key, "options") == 0 || strcmp(key, "labels") == 0;
}

const struct yaml_node *samples_take(const struct yaml_node *tree, const char *folder,
                                     struct arena *arena, struct diag *diag)
{
    if (tree == NULL || tree->kind == YAML_SCALAR) {
        return tree;
    }
    for (uint32_t i = 0; i < tree->count; i++) {
        const struct yaml_node *key = tree->kind == YAML_MAPPING ? tree->keys[i] : NULL;
        const struct yaml_node *item = tree->items[i];
        const struct yaml_node *taken =
            key != NULL && is_foreign(key->text) ? item : samples_take(item, folder, arena, diag);
        if (taken != item) {
            tree = key != NULL ? yaml_with(arena, tree, key, taken)
                               : yaml_with_item(arena, tree, i, taken);
        }
    }
    const struct yaml_node *name = yaml_find(tree, "samples");
    if (name == NULL || name->kind != YAML_SCALAR) {
        return tree;
    }
    if (yaml_find(tree, "points") != NULL) {
        diag_error(diag, name->place, name->width, "write 'samples' or 'points', not both");
    }
    const struct yaml_node *points = load(name, folder, arena, diag);
    tree = yaml_with(arena, tree, yaml_find_key(tree, "samples"), NULL);
    return yaml_with(arena, tree, yaml_scalar_new(arena, name->place, "points"), points);
}
