/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Loads the results of the clients in one region like those of whole runs, so that thresholds and
 * tables evaluate both in the same way. */
#include "analysis/figures/threshold_data.h"
#include "analysis/results/cursor.h"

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
    struct results_cursor row = results_select(
        results,
        "SELECT g.offered, g.attempts, g.ok, g.cut_off, g.up_ns, g.measured_ns, "
        "r.faults, g.recovered, g.recovery_ns, g.latency, " BOOT_ROWS_OF_RUN
        ", r.seed, (SELECT value FROM metric m WHERE m.run_id=r.run_id AND m.name='" RESULT_GAPS
        " '||g.name) FROM region g JOIN run r "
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
            .gaps_ns = values[12].integer,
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
