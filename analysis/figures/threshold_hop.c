/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Loads the data of a threshold on a hop. Without the tag `port`, the hops to all ports of the
 * called group count together. If a single run did not measure the figure, there is no value. */
#include "analysis/figures/threshold_data.h"

#include "analysis/results/cursor.h"
#include "sim/base/base.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

struct loading {
    struct threshold_data *data;
    uint64_t seed; /* of the current run */
    uint64_t boot;
    bool is_seen;
    bool is_unparsed;
    bool lacks_whole;
};

static const char *why_absent(const struct loading *loading, const struct threshold *threshold)
{
    if (!loading->is_seen) {
        return "no run had traffic on this hop";
    }
    if (loading->is_unparsed && threshold->metric != THRESHOLD_CONNECTIONS) {
        return "requests were not counted on this hop, because its traffic could not be parsed";
    }
    return loading->lacks_whole ? "the requests that the caller received were not counted" : NULL;
}

/* ---------------------------------------------------------------------------------- a single run
 */

static double add_part(const struct threshold *threshold, double part,
                       const struct traffic_counts *counts)
{
    const enum threshold_metric metric = threshold->metric;
    if (metric == THRESHOLD_LATENCY) {
        return threshold->aggregation == THRESHOLD_AVG
                   ? part + (double)counts->latency_ns_mean * (double)counts->responses
                   : fmax(part, (double)(threshold->aggregation == THRESHOLD_MED
                                             ? counts->latency_ns_p50
                                             : counts->latency_ns_p99));
    }
    return part + (double)(metric == THRESHOLD_IN_FLIGHT     ? counts->in_flight_max
                           : metric == THRESHOLD_CONNECTIONS ? counts->connections
                           : metric == THRESHOLD_FAILURES    ? counts->failures
                           : metric == THRESHOLD_ABANDONED   ? counts->abandoned
                                                             : counts->requests);
}

static bool is_selected(const struct result_hop *hop, const struct spec_hop_tags *tags)
{
    return strcmp(hop->caller, tags->from) == 0 && strcmp(hop->callee, tags->to) == 0 &&
           (tags->port == 0 || tags->port == hop->port);
}

/* NaN: it was not measured. */
static double whole_of(const struct vec *hops, const struct spec_threshold *asked)
{
    const enum threshold_metric metric = asked->limit.metric;
    double whole = 0;
    bool is_called = false;
    if (metric == THRESHOLD_IN_FLIGHT || asked->limit.aggregation == THRESHOLD_COUNT) {
        return 1;
    }
    for (uint32_t i = 0; i < hops->count; i++) {
        const struct result_hop *hop = vec_at(hops, i);
        const struct traffic_counts *counts = &hop->counts;
        if (metric == THRESHOLD_REQUESTS || metric == THRESHOLD_CONNECTIONS) {
            whole = fmax(whole, (double)hop->duration_ns / 1e9);
        } else if (metric == THRESHOLD_AMPLIFICATION) {
            if (strcmp(hop->callee, asked->hop.from) == 0 &&
                (hop->is_load || strcmp(hop->caller, hop->callee) != 0)) {
                is_called = true;
                whole += counts->requests == TRAFFIC_UNKNOWN ? NAN : (double)counts->requests;
            }
        } else if (is_selected(hop, &asked->hop)) {
            whole +=
                (double)(counts->responses +
                         (metric == THRESHOLD_LATENCY ? 0 : counts->failures - counts->errors));
        }
    }
    return metric == THRESHOLD_AMPLIFICATION && !is_called ? NAN : whole;
}

static void add_run(struct loading *loading, const struct vec *hops,
                    const struct spec_threshold *asked)
{
    struct threshold_data *data = loading->data;
    const double whole = whole_of(hops, asked);
    double part = 0;
    double abandoned = 0; /* only latency needs it */
    for (uint32_t i = 0; i < hops->count; i++) {
        const struct result_hop *hop = vec_at(hops, i);
        if (is_selected(hop, &asked->hop)) {
            loading->is_seen = true;
            loading->is_unparsed |= hop->counts.requests == TRAFFIC_UNKNOWN;
            loading->lacks_whole |= isnan(whole);
            part = add_part(&asked->limit, part, &hop->counts);
            abandoned += (double)hop->counts.abandoned;
        }
    }
    data->why_absent = why_absent(loading, &asked->limit);
    if (!isnan(whole)) {
        data->abandoned = fmax(data->abandoned, abandoned / fmax(abandoned + whole, 1));
        vec_append(&data->values, &part);
        vec_append(&data->wholes, &whole);
        vec_append(&data->boots, &loading->boot);
        vec_append(&data->seeds, &loading->seed);
    }
}

void threshold_data_set_hop(struct threshold_data *data, const struct run_result *result,
                            const struct spec_threshold *asked)
{
    threshold_data_clear(data);
    data->is_of_hop = true;
    add_run(&(struct loading){.data = data, .boot = BOOT_UNSHARED}, &result->hops, asked);
}

static bool load_hops(struct results *results, int64_t run_id, struct vec *hops, struct err *err)
{
    static const char sql[] =
        "SELECT caller, callee, is_load, port, dur_ns, connections, requests, responses, failures, "
        "errors, abandoned, in_flight_max, mean_ns, p50_ns, p99_ns FROM hop WHERE run_id=?1";
    struct results_cursor row = results_select(results, sql, run_id, NULL, err);
    vec_clear(hops);
    while (results_next(&row)) {
        struct result_hop *hop = vec_push(hops);
        struct traffic_counts *counts = &hop->counts;
        int64_t *const figures[] = {
            &hop->duration_ns,       &counts->connections,   &counts->requests,
            &counts->responses,      &counts->failures,      &counts->errors,
            &counts->abandoned,      &counts->in_flight_max, &counts->latency_ns_mean,
            &counts->latency_ns_p50, &counts->latency_ns_p99};
        result_copy_text(hop->caller, sizeof(hop->caller), row.values[0].text);
        result_copy_text(hop->callee, sizeof(hop->callee), row.values[1].text);
        hop->is_load = row.values[2].integer != 0;
        hop->port = (uint32_t)row.values[3].integer;
        for (uint32_t i = 0; i < ARRAY_COUNT(figures); i++) {
            const struct results_value *value = &row.values[4 + i];
            *figures[i] = value->type == RESULTS_NULL ? TRAFFIC_UNKNOWN : value->integer;
        }
    }
    return row.is_fine;
}

bool threshold_data_load_hop(struct threshold_data *data, struct results *results, int64_t cell_id,
                             const struct spec_threshold *asked, struct err *err)
{
    static const char sql[] = "SELECT r.run_id, r.seed, " BOOT_ROWS_OF_RUN " FROM run r WHERE "
                              "r.cell_id=?1 AND r.verdict<>'error' ORDER BY r.seed";
    struct results_cursor row = results_select(results, sql, cell_id, NULL, err);
    struct loading loading = {.data = data};
    struct vec hops;
    vec_init(&hops, sizeof(struct result_hop), UINT32_MAX);
    threshold_data_clear(data);
    data->is_of_hop = true;
    while (results_next(&row)) {
        loading.seed = strtoull(row.values[1].text, NULL, 16);
        loading.boot = boot_rows_read(&row.values[2]);
        row.is_fine = row.is_fine && load_hops(results, row.values[0].integer, &hops, err);
        add_run(&loading, &hops, asked);
    }
    vec_release(&hops);
    return row.is_fine;
}
