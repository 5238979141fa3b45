/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Loads the success rates of a store's shards per cell: means over its runs, and the worst
 * shard. */
#include "analysis/outcome/judging.h"
#include "sim/base/base.h"

#include <math.h>
#include <stdlib.h>

static void take_means(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    struct outcome *outcome = judging->outcome;
    if (row->values[0].type != RESULTS_NULL) {
        outcome->shards[outcome->shards_count++] = (struct outcome_shards){
            .cell = cell,
            .worst = row->values[0].real,
            .median = row->values[1].real,
            .whole = row->values[2].real,
            .out = row->values[3].type == RESULTS_NULL ? NAN /* recorded before it was measured */
                                                       : row->values[3].real,
            .name = ""};
    }
}

static void take_worst(struct judging *judging, uint32_t cell, const struct results_row *row)
{
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    struct outcome_shards *shards = &judging->outcome->shards[judging->outcome->shards_count - 1];
    const double group = row->values[0].real;
    if (group >= 0 && group < spec->group_count) {
        shards->name = spec->groups[(uint32_t)group].name;
        shards->least = row->values[1].real;
        shards->seed = strtoull(row->values[2].text, NULL, 0);
    }
}

void load_shards(struct judging *judging)
{
    struct outcome *outcome = judging->outcome;
    outcome->shards =
        arena_alloc_array(&outcome->arena, outcome->cell_count + 1, sizeof(*outcome->shards));
    for (uint32_t cell = 0; cell < outcome->cell_count; cell++) {
        const uint32_t before = outcome->shards_count;
        if (!spec_has_shards(judging->asked->cells[cell].spec)) {
            continue;
        }
        judging_ask_cell(judging,
                         "SELECT avg(CASE m.name WHEN 'worst_shard' THEN m.value END),"
                         " avg(CASE m.name WHEN 'median_shard' THEN m.value END),"
                         " avg(CASE m.name WHEN 'whole_shards' THEN m.value END),"
                         " max(CASE m.name WHEN 'shards_out' THEN m.value END)"
                         " FROM metric m JOIN run r USING(run_id)"
                         " WHERE r.cell_id=CAST(?1 AS INTEGER)",
                         cell, take_means);
        if (outcome->shards_count > before) {
            judging_ask_cell(judging,
                             "SELECT g.value, m.value, r.seed FROM metric m"
                             " JOIN metric g USING(run_id) JOIN run r USING(run_id)"
                             " WHERE r.cell_id=CAST(?1 AS INTEGER)"
                             " AND m.name='worst_shard' AND g.name='worst_shard_group'"
                             " ORDER BY m.value, r.seed LIMIT 1",
                             cell, take_worst);
        }
    }
}
