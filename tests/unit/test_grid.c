/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "reports/text/grid.h"

#include "tests/unit/harness.h"

#define CELLS_MAX 16

/* The columns, or 0 where the labels are no table. */
static uint32_t columns_of(const char *const *labels, uint32_t count, struct grid *grid)
{
    struct outcome_cell cells[CELLS_MAX] = {{0}};
    for (uint32_t i = 0; i < count; i++) {
        cells[i].label = labels[i];
    }
    return grid_find(cells, count, grid) ? grid->columns : 0;
}

TEST(grid, the_last_axis_runs_across)
{
    static const char *const labels[] = {"a=1 b=1 c=x", "a=1 b=1 c=y", "a=1 b=2 c=x",
                                         "a=1 b=2 c=y", "a=2 b=1 c=x", "a=2 b=1 c=y"};
    struct grid grid;
    CHECK_EQUAL(columns_of(labels, 6, &grid), 2);
    CHECK_EQUAL(grid.rows, 3);
    CHECK_TEXT(grid_column(&grid, labels[3]), "c=y");
    struct text text;
    text_init(&text);
    grid_add_names(&text, labels[3], grid_column(&grid, labels[3]));
    CHECK_TEXT(text_of(&text), "a, b");
    text_clear(&text);
    grid_add_values(&text, labels[3], grid_column(&grid, labels[3]));
    CHECK_TEXT(text_of(&text), "1, 2");
    text_release(&text);
}

TEST(grid, axes_that_turn_together_run_across_together)
{
    static const char *const labels[] = {"a=1 b=10% c=1", "a=1 b=20% c=2", "a=2 b=10% c=1",
                                         "a=2 b=20% c=2"};
    struct grid grid;
    CHECK_EQUAL(columns_of(labels, 4, &grid), 2);
    CHECK_TEXT(grid_column(&grid, labels[1]), "b=20% c=2");
}

TEST(grid, a_value_may_have_spaces)
{
    static const char *const labels[] = {"a=[x, y] b=1", "a=[x, y] b=2", "a=[z] b=1", "a=[z] b=2"};
    struct grid grid;
    struct text text;
    CHECK_EQUAL(columns_of(labels, 4, &grid), 2);
    text_init(&text);
    grid_add_values(&text, labels[0], grid_column(&grid, labels[0]));
    CHECK_TEXT(text_of(&text), "[x, y]");
    text_release(&text);
}

TEST(grid, one_axis_is_no_table)
{
    static const char *const labels[] = {"a=1", "a=2", "a=3"};
    static const char *const fixed[] = {"a=1 b=1", "a=2 b=1"};
    static const char *const whole[] = {""};
    struct grid grid;
    CHECK_EQUAL(columns_of(labels, 3, &grid), 0);
    CHECK_EQUAL(columns_of(fixed, 2, &grid), 0);
    CHECK_EQUAL(columns_of(whole, 1, &grid), 0);
    CHECK_EQUAL(columns_of(NULL, 0, &grid), 0);
}
