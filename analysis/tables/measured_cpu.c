/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The table of the CPU time that measured runs were charged, with the speed of their hosts. */
#include "analysis/tables/tabling.h"
#include "sim/base/base.h"
#include "sim/base/units.h"

static const struct table_column columns[] = {
    {COLUMN_NAME, "group", NULL, "group", 0},
    {COLUMN_SECONDS, "charged_s", "charged per run", "charged per run", 2},
    {COLUMN_RATIO, "reference_ms", "benchmark (ms)", "reference benchmark (ms)", 2},
    {COLUMN_RATIO, "reference_ms_min", "fastest", "fastest (ms)", 2},
    {COLUMN_RATIO, "reference_ms_max", "slowest", "slowest (ms)", 2},
};

static void load_groups(struct tabling *tabling, uint32_t cell)
{
    const struct cell_figures *figures = &tabling->figures->cells[cell];
    for (uint32_t i = 0; i < figures->charged_count; i++) {
        const union table_value values[] = {
            {.text = figures->charged[i].name},
            {.number = figures->charged[i].seconds},
            {.number = figures->host.mean_ns / NS_PER_MS},
            {.number = figures->host.min_ns / NS_PER_MS},
            {.number = figures->host.max_ns / NS_PER_MS},
        };
        outcome_table_add(tabling->table, tabling->arena, cell, values, ARRAY_COUNT(values));
    }
}

const struct table_schema measured_cpu_table = {
    .name = "measured_cpu",
    .text_title = "MEASURED CPU TIME BY NODE GROUP",
    .html_title = "Measured CPU time",
    .text_rows_max = 24,
    .columns = columns,
    .column_count = ARRAY_COUNT(columns),
    .load = load_groups,
};
