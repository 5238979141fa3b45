/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Loads client results by region. Their rows are read like those of whole runs, so that thresholds
 * and tables evaluate both in the same way. */
#include "analysis/outcome/judging.h"
#include "analysis/outcome/threshold_data.h"
#include "sim/base/base.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

/* {"38010880":3,"38535168":1}: bins as add_latency of results/write_run.c has them. */
void threshold_data_add_bins(struct histogram_sum *latency, const char *text)
{
    for (const char *at = strchr(text, '"'); at != NULL; at = strchr(at, '"')) {
        char *end = NULL;
        const uint64_t from = strtoull(at + 1, &end, 10);
        if (end[0] != '"' || end[1] != ':') {
            return;
        }
        histogram_sum_add_bin(latency, from, strtoull(end + 2, &end, 10));
        at = end;
    }
}

bool threshold_data_load_region(struct threshold_data *data, struct results *results,
                                int64_t cell_id, const char *region, struct err *err)
{
    threshold_data_clear(data);
    struct results_cursor row =
        results_select(results,
                       "SELECT g.offered, g.attempts, g.ok, g.cut_off, g.up_ns, g.measured_ns, "
                       "r.faults, g.recovered, g.recovery_ns, g.latency, " BOOT_ROWS_OF_RUN
                       ", r.seed FROM region g JOIN run r "
                       "USING(run_id) WHERE r.cell_id=CAST(?1 AS INTEGER) AND g.name=?2 ORDER BY "
                       "r.seed",
                       cell_id, region, err);
    while (results_next(&row)) {
        const struct results_value *values = row.values;
        const struct threshold_run run = {
            .seed = strtoull(values[11].text, NULL, 16),
            .boot = boot_rows_read(&values[10]),
            .offered = (uint64_t)values[0].integer,
            .attempts = (uint64_t)values[1].integer,
            .ok = (uint64_t)values[2].integer,
            .failed = (uint64_t)(values[0].integer - values[2].integer),
            .cut_off = (uint64_t)values[3].integer,
            .up_ns = values[4].integer,
            .measured_ns = values[5].integer,
            .recovery_ns = values[6].integer == 0           ? RESULT_RECOVERY_NO_FAULT
                           : values[7].type == RESULTS_NULL ? RESULT_RECOVERY_UNKNOWN
                           : values[7].integer == 0         ? RESULT_RECOVERY_NEVER
                                                            : values[8].integer,
        };
        vec_append(&data->runs, &run);
        threshold_data_add_bins(&data->latency, values[9].text);
    }
    return row.is_fine;
}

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

static void add_row(struct judging *judging, uint32_t cell, const char *name,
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
    outcome_table_add(judging->table, &judging->outcome->arena, cell, values, ARRAY_COUNT(values));
}

static void load(struct judging *judging, uint32_t cell)
{
    const struct run_spec *spec = judging->asked->cells[cell].spec;
    struct threshold_data data;
    threshold_data_init(&data);
    for (uint32_t i = 0; i < spec->region_count && judging->is_fine; i++) {
        const char *name = spec->regions[i].name;
        judging->is_fine = threshold_data_load_region(
            &data, judging->results, judging->outcome->cells[cell].id, name, judging->err);
        if (judging->is_fine && data.runs.count > 0) {
            add_row(judging, cell, name, &data);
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
