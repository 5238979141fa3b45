/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Loads the success rates of a store's shards per cell: means over its runs, and the worst
 * shard. */
#include "analysis/tables/tabling.h"
#include "sim/base/base.h"

#include <math.h>
#include <stdlib.h>

/* The worst shard is listed twice, because JSON has it before the median and the others after. */
static const struct table_column columns[] = {
    {COLUMN_SHARE, "worst", NULL, NULL, 0},
    {COLUMN_SHARE, "median", "median success rate", "success rate, median shard",
     COLUMN_DECIMALS_AUTO},
    {COLUMN_SHARE, NULL, "worst success rate", "success rate, worst shard", COLUMN_DECIMALS_AUTO},
    {COLUMN_SHARE, "whole", "shards without failures", "shards without failures", 2},
    {COLUMN_SHARE, "out", "down simultaneously", "down simultaneously", 2},
    {COLUMN_WORST, "least", "worst of all runs", "worst of all runs", COLUMN_DECIMALS_AUTO},
};

static void take_means(struct tabling *tabling, uint32_t cell, const struct results_row *row)
{
    const struct results_value *means = row->values;
    if (means[0].type == RESULTS_NULL) {
        return;
    }
    const union table_value values[] = {
        {.number = means[0].real},
        {.number = means[1].real},
        {.number = means[0].real},
        {.number = means[2].real},
        {.number = means[3].type == RESULTS_NULL ? NAN : means[3].real}, /* older results lack it */
        {.worst = {.name = "", .has_failures = means[2].real < 1}},
    };
    outcome_table_add(tabling->table, tabling->arena, cell, values, ARRAY_COUNT(values));
}

static void take_worst(struct tabling *tabling, uint32_t cell, const struct results_row *row)
{
    const struct run_spec *spec = tabling->asked->cells[cell].spec;
    struct table_worst *worst = &tabling->table->last->values[ARRAY_COUNT(columns) - 1].worst;
    const double group = row->values[0].real;
    if (group >= 0 && group < spec->group_count) {
        worst->name = spec->groups[(uint32_t)group].name;
        worst->share = row->values[1].real;
        worst->seed = strtoull(row->values[2].text, NULL, 0);
    }
}

static void load(struct tabling *tabling, uint32_t cell)
{
    const uint32_t before = tabling->table->row_count;
    if (!spec_has_shards(tabling->asked->cells[cell].spec)) {
        return;
    }
    tabling_ask_cell(tabling,
                     "SELECT avg(CASE m.name WHEN 'worst_shard' THEN m.value END),"
                     " avg(CASE m.name WHEN 'median_shard' THEN m.value END),"
                     " avg(CASE m.name WHEN 'whole_shards' THEN m.value END),"
                     " max(CASE m.name WHEN 'shards_out' THEN m.value END)"
                     " FROM metric m JOIN run r USING(run_id)"
                     " WHERE r.cell_id=CAST(?1 AS INTEGER)",
                     cell, take_means);
    if (tabling->table->row_count > before) {
        tabling_ask_cell(tabling,
                         "SELECT g.value, m.value, r.seed FROM metric m"
                         " JOIN metric g USING(run_id) JOIN run r USING(run_id)"
                         " WHERE r.cell_id=CAST(?1 AS INTEGER)"
                         " AND m.name='worst_shard' AND g.name='worst_shard_group'"
                         " ORDER BY m.value, r.seed LIMIT 1",
                         cell, take_worst);
    }
}

const struct table_schema shards_table = {
    .name = "shards",
    .text_title = "RESULTS BY SHARD",
    .html_title = "Results by shard",
    .columns = columns,
    .column_count = ARRAY_COUNT(columns),
    .load = load,
};
