/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The table of client results by region. */
#include "analysis/figures/threshold_data.h"
#include "analysis/tables/tabling.h"
#include "sim/base/base.h"

#include <math.h>

static double latency_s(const struct threshold_data *data, const char *expression)
{
    struct threshold threshold;
    const bool is_sound = threshold_parse("latency", expression, &threshold, NULL);
    ASSERT(is_sound);
    return threshold_judge(&threshold, data).observed / 1e9;
}

static const struct table_column columns[] = {
    {COLUMN_NAME, "name", NULL, "client region", 0},
    {COLUMN_COUNT, "offered", "requests", "requests", 0},
    {COLUMN_PART, "ok", "success rate", "success rate", 0},
    {COLUMN_SECONDS, "median_s", "median latency", "median latency", 0},
    {COLUMN_SECONDS, "p99_s", "p99 latency", "p99 latency", 0},
    {COLUMN_RECOVERY, "recovery_s", "recovery time", "recovery time", 0},
};

static void add_row(struct tabling *tabling, uint32_t cell, const char *name,
                    const struct threshold_data *data)
{
    int64_t offered = 0;
    int64_t ok = 0;
    double recovery_s = 0;
    struct table_recovery recovery = {0};
    for (uint32_t i = 0; i < data->runs.count; i++) {
        const struct threshold_run *run = vec_at(&data->runs, i);
        offered += (int64_t)run->offered;
        ok += (int64_t)run->ok;
        recovery.struck += run->recovery_ns != RESULT_RECOVERY_NO_FAULT ? 1 : 0;
        recovery.unclear += run->recovery_ns == RESULT_RECOVERY_UNKNOWN ? 1 : 0;
        recovery.recovered += run->recovery_ns >= 0 ? 1 : 0;
        recovery_s += run->recovery_ns >= 0 ? (double)run->recovery_ns / 1e9 : 0;
    }
    recovery.mean_s = recovery.recovered == 0 ? NAN : recovery_s / (double)recovery.recovered;
    const union table_value values[] = {
        {.text = name},
        {.count = offered},
        {.part = {ok, offered}},
        {.number = latency_s(data, "med >= 0s")},
        {.number = latency_s(data, "p(99) >= 0s")},
        {.recovery = recovery},
    };
    outcome_table_add(tabling->table, tabling->arena, cell, values, ARRAY_COUNT(values));
}

static void load(struct tabling *tabling, uint32_t cell)
{
    const struct run_spec *spec = tabling->asked->cells[cell].spec;
    struct threshold_data data;
    threshold_data_init(&data);
    for (uint32_t i = 0; i < spec->region_count && tabling->query->is_fine; i++) {
        const char *name = spec->regions[i].name;
        tabling->query->is_fine =
            threshold_data_load_region(&data, tabling->query->results,
                                       tabling->outcome->cells[cell].id, name, tabling->query->err);
        if (tabling->query->is_fine && data.runs.count > 0) {
            add_row(tabling, cell, name, &data);
        }
    }
    threshold_data_release(&data);
}

const struct table_schema regions_table = {
    .name = "regions",
    .text_title = "RESULTS BY CLIENT REGION",
    .html_title = "Results by client region",
    .is_prominent = true,
    .view = "v_region",
    .columns = columns,
    .column_count = ARRAY_COUNT(columns),
    .load = load,
};
