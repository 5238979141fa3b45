/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Derives the grid from the cell labels, which show the sweep as users see it and are in sweep
 * order. */
#include "reports/text/grid.h"

#include "analysis/outcome/label.h"
#include "sim/base/base.h"

#include <string.h>

const char *grid_column(const struct grid *grid, const char *label)
{
    for (uint32_t i = 0; i < grid->down; i++) {
        label = label_next(label);
    }
    return label;
}

static bool is_same_row(const struct grid *grid, const char *left, const char *right)
{
    const size_t length = (size_t)(grid_column(grid, left) - left);
    return length == (size_t)(grid_column(grid, right) - right) &&
           strncmp(left, right, length) == 0;
}

/* Does every row have the same columns? */
static bool is_whole(const struct grid *grid, const struct outcome_cell *cells)
{
    for (uint32_t i = 0; i < grid->rows * grid->columns; i++) {
        const char *label = cells[i].label;
        const char *first = cells[i - i % grid->columns].label;
        const char *above = cells[i % grid->columns].label;
        if (!is_same_row(grid, label, first) ||
            strcmp(grid_column(grid, label), grid_column(grid, above)) != 0) {
            return false;
        }
    }
    return true;
}

bool grid_find(const struct outcome_cell *cells, uint32_t count, struct grid *grid)
{
    ASSERT(grid != NULL);
    *grid = (struct grid){0};
    for (const char *at = count > 0 ? cells[0].label : ""; *at != '\0'; at = label_next(at)) {
        grid->down++;
    }
    while (grid->down > 1) {
        grid->down--;
        grid->columns = 1;
        while (grid->columns < count &&
               is_same_row(grid, cells[0].label, cells[grid->columns].label)) {
            grid->columns++;
        }
        grid->rows = count / grid->columns;
        if (grid->columns > 1 && grid->rows > 1 && grid->rows * grid->columns == count &&
            is_whole(grid, cells)) {
            return true;
        }
    }
    return false;
}

void grid_add_names(struct text *text, const char *label, const char *end)
{
    for (const char *at = label; at < end; at = label_next(at)) {
        text_add(text, at == label ? "" : ", ");
        text_add_bytes(text, at, strcspn(at, "="));
    }
}

void grid_add_values(struct text *text, const char *label, const char *end)
{
    for (const char *at = label; at < end; at = label_next(at)) {
        const char *value = at + strcspn(at, "=") + 1;
        const char *next = label_next(at);
        text_add(text, at == label ? "" : ", ");
        text_add_bytes(text, value, (size_t)(next - value) - (*next == '\0' ? 0 : 1));
    }
}

/* Is it the first cell of its row with its sentence? */
static bool is_new(const struct outcome_cell *row, uint32_t column)
{
    bool is_seen = row[column].because[0] == '\0';
    for (uint32_t i = 0; i < column; i++) {
        is_seen |= strcmp(row[i].because, row[column].because) == 0;
    }
    return !is_seen;
}

const char *grid_because(const struct grid *grid, const struct outcome_cell *cells, uint32_t row,
                         uint32_t index, struct text *columns)
{
    const struct outcome_cell *own = &cells[(size_t)row * grid->columns];
    uint32_t first = 0;
    for (; first < grid->columns; first++) {
        if (is_new(own, first) && index-- == 0) {
            break;
        }
    }
    text_clear(columns);
    if (first == grid->columns) {
        return NULL;
    }
    uint32_t count = 0;
    for (uint32_t i = first; i < grid->columns; i++) {
        if (strcmp(own[i].because, own[first].because) == 0) {
            const char *label = grid_column(grid, own[i].label);
            text_add(columns, count++ == 0 ? "" : ", ");
            grid_add_values(columns, label, label + strlen(label));
        }
    }
    if (count == grid->columns) {
        text_clear(columns);
    }
    return own[first].because;
}
