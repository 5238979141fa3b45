/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Shows the CPU time that measured runs were charged, with the speed of their hosts. Warns if that
 * speed varied. */
#include "analysis/doubt/host_speed.h"

#include "analysis/doubt/interference.h"
#include "analysis/outcome/baseline.h"
#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/spec/computation.h"
#include "sim/spec/program.h"

#include <math.h>

#define VARIATION_MAX (COMPUTATION_NOISE_THOUSANDTHS / 1000.0)

#define FIGURE(name) "iif(c.figure='" name "', c.value, NULL)"
#define OF_CELL                                                                                    \
    " FROM run r CROSS JOIN computation c USING(run_id) WHERE r.cell_id=CAST(?1 AS INTEGER)"

bool host_speed_load(struct results *results, int64_t cell_id, struct host_speed *speed,
                     struct err *err)
{
    static const char sql[] =
        "SELECT count(DISTINCT machine), max(machine), avg(ns), 1.0*min(ns), 1.0*max(ns), "
        "avg(spread)/1000 FROM (SELECT " FIGURE(COMPUTATION_MACHINE) " machine, " //
        FIGURE(COMPUTATION_REFERENCE) " ns, " FIGURE(COMPUTATION_SPREAD) " spread" OF_CELL ")";
    *speed = (struct host_speed){0};
    struct results_cursor row = results_select(results, sql, cell_id, NULL, err);
    while (results_next(&row)) {
        const struct results_value *values = row.values;
        *speed = (struct host_speed){values[0].integer, values[1].integer, values[2].real,
                                     values[3].real,    values[4].real,    values[5].real};
    }
    return row.is_fine;
}

static struct host_speed speed_of(struct judging *judging, uint32_t cell)
{
    struct host_speed speed = {0};
    const struct asked_cell *asked = &judging->asked->cells[cell];
    if (judging->is_fine && spec_measures_cpu(asked->spec)) {
        judging->is_fine = host_speed_load(judging->results, asked->id, &speed, judging->err);
    }
    return speed;
}

/* --------------------------------------------------------------------------------------- table */

enum { CHARGED_COLUMN = 1 };

static const struct table_column columns[] = {
    {COLUMN_NAME, "group", NULL, "group", 0},
    {COLUMN_SECONDS, "charged_s", "charged per run", "charged per run", 2},
    {COLUMN_RATIO, "reference_ms", "benchmark (ms)", "reference benchmark (ms)", 2},
    {COLUMN_RATIO, "reference_ms_min", "fastest", "fastest (ms)", 2},
    {COLUMN_RATIO, "reference_ms_max", "slowest", "slowest (ms)", 2},
};

static void load_groups(struct judging *judging, uint32_t cell)
{
    struct host_speed speed = speed_of(judging, cell);
    if (speed.machines > 0) {
        struct judging_rows row =
            judging_select(judging, cell,
                           "SELECT c.group_name, avg(c.value)" OF_CELL
                           " AND c.figure='" COMPUTATION_CHARGED "' GROUP BY 1 ORDER BY 1");
        while (judging_next(&row)) {
            const union table_value values[] = {
                {.text = judging_text(judging, row.values[0].text)},
                {.number = row.values[1].real / NS_PER_S},
                {.number = speed.mean_ns / NS_PER_MS},
                {.number = speed.min_ns / NS_PER_MS},
                {.number = speed.max_ns / NS_PER_MS},
            };
            outcome_table_add(judging->table, &judging->outcome->arena, row.cell, values,
                              ARRAY_COUNT(values));
        }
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

/* ------------------------------------------------------------------------------------ warnings */

/* NULL: there is no baseline, or its machine was like this one. */
static const char *baseline_difference(struct judging *judging, uint32_t cell,
                                       const struct host_speed *speed)
{
    const struct baseline *baseline = judging->asked->baseline;
    const struct host_speed *before = baseline != NULL ? &baseline->hosts[cell] : NULL;
    if (before == NULL || before->machines == 0) {
        return NULL;
    }
    const bool is_other_model = before->machines > 1 || before->machine != speed->machine;
    const double ratio =
        fmax(before->mean_ns, speed->mean_ns) / fmin(before->mean_ns, speed->mean_ns);
    if (!is_other_model && ratio <= 1 + VARIATION_MAX) {
        return NULL;
    }
    return arena_printf(
        &judging->outcome->arena,
        "the baseline is from %s (reference benchmark: %.1f ms there, %.1f ms here)",
        is_other_model ? "another CPU model" : "a host of another speed",
        before->mean_ns / NS_PER_MS, speed->mean_ns / NS_PER_MS);
}

static void warn(struct judging *judging, uint32_t cell, const struct host_speed *speed)
{
    struct arena *arena = &judging->outcome->arena;
    const char *other = speed->machines == 1
                            ? baseline_difference(judging, cell, speed)
                            : arena_printf(arena,
                                           "the runs are from %lld CPU models (reference "
                                           "benchmark: %.1f ms to %.1f ms)",
                                           (long long)speed->machines, speed->min_ns / NS_PER_MS,
                                           speed->max_ns / NS_PER_MS);
    if (other != NULL) {
        judging_interference(
            judging, cell,
            &(struct interference){.kind = INTERFERENCE_OTHER_MACHINE, .text = other});
    }
    const double variation =
        fmax(speed->spread, speed->machines == 1 ? (speed->max_ns / speed->min_ns) - 1 : 0);
    if (variation > VARIATION_MAX) {
        const char *text = arena_printf(
            arena, "the host's speed varied by %.0f%%, and so did the measured CPU time",
            100 * variation);
        judging_interference(judging, cell,
                             &(struct interference){.kind = INTERFERENCE_NOISY_HOST, .text = text});
    }
}

void judge_host_speed(struct judging *judging)
{
    const struct outcome *outcome = judging->outcome;
    double reference_ns = 0;
    double charged_s = 0;
    uint32_t cells = 0;
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        const struct host_speed speed = speed_of(judging, i);
        if (speed.machines > 0) {
            warn(judging, i, &speed);
            reference_ns += speed.mean_ns;
            cells++;
        }
    }
    for (uint32_t i = 0; i < outcome->table_count; i++) {
        const struct outcome_table *table = &outcome->tables[i];
        const struct table_row *row = table->schema == &measured_cpu_table ? table->first : NULL;
        for (; row != NULL; row = row->next) {
            charged_s += row->values[CHARGED_COLUMN].number;
        }
    }
    if (cells > 0) {
        judging_observation(
            judging, "measured-cpu",
            arena_printf(&judging->outcome->arena,
                         "%.2f s of CPU time per run was charged; reference benchmark: %.1f ms",
                         charged_s / cells, reference_ns / cells / NS_PER_MS));
    }
}
