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
static void take_latency(struct histogram_sum *latency, const char *text)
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

static bool take_run(void *context, const struct results_row *row)
{
    struct threshold_data *data = context;
    const struct results_value *values = row->values;
    const struct threshold_run run = {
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
    take_latency(&data->latency, values[9].text);
    return true;
}

bool threshold_data_load_region(struct threshold_data *data, struct results *results,
                                int64_t cell_id, const char *region, struct err *err)
{
    char id[24];
    snprintf(id, sizeof(id), "%lld", (long long)cell_id);
    const char *parameters[] = {id, region};
    threshold_data_clear(data);
    return results_query_runs(
        results,
        "SELECT g.offered, g.attempts, g.ok, g.cut_off, g.up_ns, g.measured_ns, "
        "r.faults, g.recovered, g.recovery_ns, g.latency FROM region g JOIN run r "
        "USING(run_id) WHERE r.cell_id=CAST(?1 AS INTEGER) AND g.name=?2 ORDER BY "
        "r.seed",
        parameters, 2, take_run, data, err);
}

static double latency_s(const struct threshold_data *data, const char *expression)
{
    struct threshold threshold;
    const bool is_sound = threshold_parse("latency", expression, &threshold, NULL);
    ASSERT(is_sound);
    return threshold_judge(&threshold, data).observed / 1e9;
}

static void sum_up(const struct threshold_data *data, struct outcome_region *region)
{
    double recovery_s = 0;
    for (uint32_t i = 0; i < data->runs.count; i++) {
        const struct threshold_run *run = vec_at(&data->runs, i);
        region->offered += (int64_t)run->offered;
        region->ok += (int64_t)run->ok;
        region->struck += run->recovery_ns != RESULT_RECOVERY_NO_FAULT ? 1 : 0;
        region->unclear += run->recovery_ns == RESULT_RECOVERY_UNKNOWN ? 1 : 0;
        region->recovered += run->recovery_ns >= 0 ? 1 : 0;
        recovery_s += run->recovery_ns >= 0 ? (double)run->recovery_ns / 1e9 : 0;
    }
    region->median_s = latency_s(data, "med >= 0s");
    region->p99_s = latency_s(data, "p(99) >= 0s");
    region->recovery_s = region->recovered == 0 ? NAN : recovery_s / (double)region->recovered;
}

void load_regions(struct judging *judging)
{
    struct outcome *outcome = judging->outcome;
    struct threshold_data data;
    uint32_t room = 0;
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        room += judging->asked->cells[i].spec->region_count;
    }
    outcome->regions = arena_alloc_array(&outcome->arena, room + 1, sizeof(*outcome->regions));
    threshold_data_init(&data);
    for (uint32_t cell = 0; cell < outcome->cell_count; cell++) {
        const struct run_spec *spec = judging->asked->cells[cell].spec;
        for (uint32_t i = 0; i < spec->region_count && judging->is_fine; i++) {
            struct outcome_region region = {.cell = cell, .name = spec->regions[i].name};
            judging->is_fine = threshold_data_load_region(
                &data, judging->results, outcome->cells[cell].id, region.name, judging->err);
            if (judging->is_fine && data.runs.count > 0) {
                sum_up(&data, &region);
                outcome->regions[outcome->region_count++] = region;
            }
        }
    }
    threshold_data_release(&data);
}
