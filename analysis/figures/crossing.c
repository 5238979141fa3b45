/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Each run becomes the data of a cell with one run, so that threshold_judge computes all values. */
#include "analysis/figures/crossing.h"

#include "analysis/measure/freshness.h"
#include "analysis/results/share.h"
#include "sim/base/base.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

bool crossing_applies(const struct spec_threshold *asked)
{
    return !asked->is_elsewhere && asked->than == NULL &&
           threshold_rule(&asked->limit)->source != SOURCE_ESTIMATE;
}

bool crossing_is_of_lost_writes(const struct spec_threshold *asked)
{
    return asked->gauge.name != NULL && strcmp(asked->gauge.name, FRESHNESS_LOST) == 0;
}

bool crossing_is_named(const struct spec_threshold *asked, const char *name)
{
    const size_t length = strlen(asked->text);
    return strcmp(name, asked->metric) == 0 || strcmp(name, asked->text) == 0 ||
           (strncmp(name, asked->text, length) == 0 && strncmp(name + length, ": ", 2) == 0 &&
            strcmp(name + length + 2, asked->expression) == 0);
}

/* ---------------------------------------------------------------------------------- a fresh run */

/* Stored results have only the bins, and not the exact extremes. */
static void set_bins(struct histogram_sum *sum, const struct histogram *histogram)
{
    const struct histogram_span span = histogram_span(histogram);
    histogram_sum_clear(sum);
    for (uint32_t bin = span.first; bin < span.end; bin++) {
        if (histogram->bins[bin] > 0) {
            histogram_sum_add_bin(sum, histogram_bin_lo(bin), histogram->bins[bin]);
        }
    }
}

static void set_region(struct threshold_data *data, const struct run_result *result,
                       const char *name)
{
    for (uint32_t i = 0; i < result->regions.count; i++) {
        const struct result_region *region = vec_at(&result->regions, i);
        if (strcmp(region->name, name) == 0) {
            const struct threshold_run run = {.offered = region->offered,
                                              .attempts = region->attempts,
                                              .ok = region->ok,
                                              .failed = region->offered - region->ok,
                                              .cut_off = region->cut_off,
                                              .up_ns = region->up_ns,
                                              .measured_ns = region->measured_ns,
                                              .gaps_ns = region->gaps_ns,
                                              .recovery_ns = region->recovery_ns};
            vec_append(&data->runs, &run);
            set_bins(&data->latency, &region->latency);
            threshold_data_add_waits(data, result, name);
        }
    }
}

static uint64_t count_failures(const struct run_result *result, const char *status)
{
    uint64_t count = 0;
    for (uint32_t i = 0; i < STATUS_FAILURE_COUNT; i++) {
        if (result->unanswered[i] > 0 && strcmp(status_failure_name(i), status) == 0) {
            count += result->unanswered[i];
        }
    }
    return count;
}

static void set_run(struct threshold_data *data, const struct run_result *result,
                    const struct spec_threshold *asked)
{
    char name[RESULT_METRIC_SIZE];
    threshold_data_add(data, result);
    set_bins(&data->latency, &result->latency);
    set_bins(&data->visibility, &result->visibility);
    if (asked->status != NULL) {
        struct threshold_run *run = vec_at(&data->runs, 0);
        run->failed = count_failures(result, asked->status);
    }
    const bool has_metric = threshold_metric_of(asked, name, sizeof(name));
    for (uint32_t i = 0; has_metric && i < result->metrics.count; i++) {
        const struct result_metric *metric = vec_at(&result->metrics, i);
        if (strcmp(metric->name, name) == 0) {
            vec_append(&data->values, &metric->value);
        }
    }
}

bool crossing_is_in(const struct spec_threshold *asked, const struct run_result *result,
                    struct crossing_value *observed)
{
    struct threshold_data data;
    if (!crossing_applies(asked) || result->verdict == VERDICT_ERROR || result->is_cut) {
        return false;
    }
    threshold_data_init(&data);
    if (asked->hop.to != NULL) {
        threshold_data_set_hop(&data, result, asked);
    } else if (asked->scope != NULL) {
        set_region(&data, result, asked->scope);
    } else {
        set_run(&data, result, asked);
    }
    const struct threshold_outcome outcome = threshold_judge(&asked->limit, &data);
    if (observed != NULL) {
        observed->value = outcome.observed;
        threshold_write_observed(&asked->limit, &data, outcome.observed, observed->text);
    }
    threshold_data_release(&data);
    return outcome.verdict == THRESHOLD_CROSSED;
}

const struct spec_threshold *crossing_find(const struct run_spec *spec,
                                           const struct run_result *result, const char *name)
{
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        const struct spec_threshold *asked = &spec->thresholds[i];
        if ((name == NULL || crossing_is_named(asked, name)) &&
            crossing_is_in(asked, result, NULL)) {
            return asked;
        }
    }
    return NULL;
}

/* ---------------------------------------------------------------------------------- stored runs */

struct search {
    const struct spec_threshold *asked;
    struct threshold_data one; /* the run that is considered next */
    struct run_result times;
    struct vec bytes;
    const struct vec *waits; /* of the cell */
    uint32_t next_wait;
    struct crossing_run *worst;
};

static double excess_of(const struct threshold *threshold, double value)
{
    switch (threshold->comparison) {
    case THRESHOLD_LESS:
    case THRESHOLD_LESS_EQUAL:
        return value - threshold->value;
    case THRESHOLD_GREATER:
    case THRESHOLD_GREATER_EQUAL:
        return threshold->value - value;
    case THRESHOLD_EQUAL:
        return fabs(value - threshold->value);
    case THRESHOLD_NOT_EQUAL:
        return -fabs(value - threshold->value);
    }
    UNREACHABLE();
}

static void consider(struct search *search, uint64_t seed)
{
    const struct threshold *threshold = &search->asked->limit;
    const double observed = threshold_judge(threshold, &search->one).observed;
    struct crossing_run *worst = search->worst;
    if (!isnan(observed) && (!worst->is_found || excess_of(threshold, observed) >
                                                     excess_of(threshold, worst->observed))) {
        *worst = (struct crossing_run){true, seed, observed};
    }
    threshold_data_clear(&search->one);
}

/* seed, and the latency of the region or the run's share in hexadecimal */
static bool take_times(void *context, const struct results_row *row)
{
    struct search *search = context;
    const char *text = row->values[1].text;
    if (search->asked->scope != NULL) {
        threshold_data_add_bins(&search->one.latency, text);
    } else {
        vec_clear(&search->bytes);
        for (; text[0] != '\0' && text[1] != '\0'; text += 2) {
            const char digits[] = {text[0], text[1], '\0'};
            vec_append(&search->bytes, &(uint8_t){(uint8_t)strtoul(digits, NULL, 16)});
        }
        result_clear(&search->times);
        if (search->bytes.count > 0 &&
            share_decode_times(search->bytes.items, search->bytes.count, &search->times)) {
            set_bins(&search->one.latency, &search->times.latency);
            set_bins(&search->one.visibility, &search->times.visibility);
        }
    }
    const uint64_t seed = strtoull(row->values[0].text, NULL, 16);
    const struct threshold_wait *waits = search->waits->items;
    while (search->next_wait < search->waits->count && waits[search->next_wait].seed <= seed) {
        vec_append(&search->one.waits, &waits[search->next_wait++]);
    }
    consider(search, seed);
    return true;
}

/* Results of early versions have only the histograms of whole cells. */
static bool search_times(struct search *search, struct results *results, int64_t cell_id,
                         struct err *err)
{
    static const char of_regions[] =
        "SELECT r.seed, g.latency FROM region g JOIN run r USING(run_id) WHERE "
        "r.cell_id=CAST(?1 AS INTEGER) AND g.name=?2 ORDER BY r.seed";
    static const char of_runs[] =
        "SELECT r.seed, hex(s.share) FROM run_share s JOIN run r "
        "USING(run_id) WHERE r.cell_id=CAST(?1 AS INTEGER) ORDER BY r.seed";
    const char *region = search->asked->scope;
    char id[24];
    (void)snprintf(id, sizeof(id), "%lld", (long long)cell_id);
    const char *parameters[] = {id, region};
    return results_query_runs(results, region != NULL ? of_regions : of_runs, parameters,
                              region != NULL ? 2 : 1, take_times, search, err);
}

static void search_values(struct search *search, const struct threshold_data *data)
{
    for (uint32_t i = 0; i < data->values.count; i++) {
        vec_append(&search->one.values, vec_at(&data->values, i));
        if (data->is_of_hop) {
            vec_append(&search->one.wholes, vec_at(&data->wholes, i));
        }
        search->one.is_of_hop = data->is_of_hop;
        consider(search, *(const uint64_t *)vec_at(&data->seeds, i));
    }
}

bool crossing_find_worst(const struct spec_threshold *asked, const struct threshold_data *data,
                         struct results *results, int64_t cell_id, struct crossing_run *worst,
                         struct err *err)
{
    const enum metric_source source = threshold_rule(&asked->limit)->source;
    struct search search = {.asked = asked, .waits = &data->waits, .worst = worst};
    bool is_fine = true;
    *worst = (struct crossing_run){.is_found = false};
    if (!crossing_applies(asked)) {
        return true;
    }
    threshold_data_init(&search.one);
    result_init(&search.times);
    vec_init(&search.bytes, 1, UINT32_MAX);
    if (data->is_of_hop || source == SOURCE_RUN_METRIC) {
        search_values(&search, data);
    } else if (source == SOURCE_LATENCY || source == SOURCE_VISIBILITY) {
        is_fine = search_times(&search, results, cell_id, err);
    } else {
        for (uint32_t i = 0; i < data->runs.count; i++) {
            const struct threshold_run *run = vec_at(&data->runs, i);
            vec_append(&search.one.runs, run);
            consider(&search, run->seed);
        }
    }
    vec_release(&search.bytes);
    result_release(&search.times);
    threshold_data_release(&search.one);
    return is_fine;
}
