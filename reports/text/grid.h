/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Arranges the cells of a sweep as a grid. The fastest-varying axis (the last one, with those
 * zipped with it) forms the columns. All other axes form the rows. */
#ifndef SQUALL_REPORTS_TEXT_GRID_H
#define SQUALL_REPORTS_TEXT_GRID_H

#include "analysis/outcome/outcome.h"
#include "sim/base/text.h"

struct grid {
    uint32_t columns; /* cell i is in row i / columns and column i % columns */
    uint32_t rows;
    uint32_t down; /* number of label parts ("rate=9/s") that name the row; the rest, the column */
};

/* Returns false unless the cells form a grid of at least two rows and two columns. */
bool grid_find(const struct outcome_cell *cells, uint32_t count, struct grid *grid);
/* The start of the label's column parts, after the row parts and a space. */
const char *grid_column(const struct grid *grid, const char *label);
/* Adds "preset" and "none" for "preset=none", ", " between parts; `end`: of the part of a label. */
void grid_add_names(struct text *text, const char *label, const char *end);
void grid_add_values(struct text *text, const char *label, const char *end);
/* The index-th distinct explanation of a row's verdicts, or NULL after the last. `columns` receives
 * the columns that it applies to, or "" for the whole row. */
const char *grid_because(const struct grid *grid, const struct outcome_cell *cells, uint32_t row,
                         uint32_t index, struct text *columns);

#endif
