/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Loads how long the requests without a response had waited (analysis/measure/waits.h), and decides
 * whether a short timeout explains a crossed threshold or hides a latency. */
#include "analysis/figures/threshold_data.h"

#include "analysis/measure/waits.h"
#include "analysis/results/cursor.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static void add_metric(struct threshold_data *data, const char *region, uint64_t seed,
                       const char *name, double value)
{
    const bool is_timeout = strncmp(name, WAITS_TIMEOUT, strlen(WAITS_TIMEOUT)) == 0;
    if (!is_timeout && strncmp(name, WAITS_UNFINISHED, strlen(WAITS_UNFINISHED)) != 0) {
        return;
    }
    char *rest = NULL;
    const struct threshold_wait wait = {.seed = seed,
                                        .ns = strtoull(strchr(name, ' '), &rest, 10),
                                        .count = (uint64_t)value,
                                        .is_timeout = is_timeout};
    if (strcmp(rest + (rest[0] == ' '), region != NULL ? region : "") == 0) {
        vec_append(&data->waits, &wait);
    }
}

void threshold_data_add_waits(struct threshold_data *data, const struct run_result *result,
                              const char *region)
{
    for (uint32_t i = 0; i < result->metrics.count; i++) {
        const struct result_metric *metric = vec_at(&result->metrics, i);
        add_metric(data, region, result->seed, metric->name, metric->value);
    }
}

bool threshold_data_load_waits(struct threshold_data *data, struct results *results,
                               int64_t cell_id, const char *region, struct err *err)
{
    struct results_cursor row =
        results_select(results,
                       "SELECT r.seed, m.name, m.value FROM run r CROSS JOIN metric m ON "
                       "m.run_id=r.run_id AND m.name GLOB '" WAITS_PREFIX "*' WHERE "
                       "r.cell_id=CAST(?1 AS INTEGER) ORDER BY r.seed",
                       cell_id, NULL, err);
    while (results_next(&row)) {
        add_metric(data, region, strtoull(row.values[0].text, NULL, 16), row.values[1].text,
                   row.values[2].real);
    }
    return row.is_fine;
}

bool threshold_needs_patience(const struct threshold *threshold, const struct threshold_data *data)
{
    bool has_early_timeout = false;
    double ok = 0; /* at best */
    double offered = 0;
    double measured_s = 0;
    for (uint32_t i = 0; i < data->waits.count; i++) {
        const struct threshold_wait *wait = vec_at(&data->waits, i);
        if ((double)histogram_bin_hi(histogram_bin_of(wait->ns)) <= threshold->latency_ns_allowed) {
            has_early_timeout |= wait->is_timeout;
            ok += (double)wait->count;
        }
    }
    for (uint32_t i = 0; i < data->runs.count; i++) {
        const struct threshold_run *run = vec_at(&data->runs, i);
        ok += (double)run->ok;
        offered += (double)run->offered;
        measured_s += (double)(run->measured_ns + run->gaps_ns) / 1e9;
    }
    const enum threshold_metric metric = threshold->metric;
    if (!has_early_timeout || metric == THRESHOLD_LATENCY) {
        return false;
    }
    if (metric == THRESHOLD_FAILURES) {
        const bool is_count = threshold->aggregation == THRESHOLD_COUNT;
        return threshold_holds(threshold, (offered - ok) / (is_count ? data->runs.count : offered));
    }
    if (metric == THRESHOLD_SUCCESS || metric == THRESHOLD_GOODPUT) {
        return threshold_holds(threshold,
                               ok / (metric == THRESHOLD_SUCCESS ? offered : measured_s));
    }
    /* The other shares of good service depend on when requests failed, which is not stored. */
    return threshold_rule(threshold)->is_of_operations && ok == offered &&
           threshold_holds(threshold, 1);
}

bool threshold_is_cut_by_timeouts(const struct threshold *threshold,
                                  const struct threshold_data *data, double observed)
{
    if (threshold->metric != THRESHOLD_LATENCY || threshold->is_difference || isnan(observed)) {
        return false;
    }
    struct threshold reached = *threshold;
    reached.comparison = THRESHOLD_LESS_EQUAL;
    reached.value = observed;
    return threshold_judge(&reached, data).is_timed_out;
}

void threshold_write_observed(const struct threshold *threshold, const struct threshold_data *data,
                              double observed, char out[THRESHOLD_OBSERVED_SIZE])
{
    char value[64];
    (void)snprintf(out, THRESHOLD_OBSERVED_SIZE, "%s%s",
                   threshold_is_cut_by_timeouts(threshold, data, observed) ? "at least " : "",
                   threshold_format(threshold, observed, value, sizeof(value)));
}
