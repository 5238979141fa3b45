/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Loads the data of a threshold on a hop. Without the tag `port`, the hops to all ports of the
 * called group count together. If a single run did not measure the figure, there is no value. */
#include "analysis/outcome/threshold_data.h"

#include "sim/base/base.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SQL_SIZE 1024

#define SECONDS "coalesce((SELECT max(dur_ns)/1e9 FROM hop o WHERE o.run_id=r.run_id), 0)"
/* The requests that the caller received from other groups and from loads. */
#define RECEIVED                                                                                   \
    "(SELECT iif(count(*)=count(o.requests), sum(o.requests), NULL) FROM hop o WHERE "             \
    "o.run_id=r.run_id AND o.callee=?2 AND (o.is_load OR o.caller<>?2))"

/* A run's value is part / whole, as SQL over its hops `h`. */
struct figure {
    const char *part;
    const char *whole;
};

static struct figure latency_of(const struct threshold *threshold)
{
    if (threshold->aggregation == THRESHOLD_AVG) {
        return (struct figure){"total(1.0*h.mean_ns*h.responses)", "total(h.responses)"};
    }
    return (struct figure){threshold->aggregation == THRESHOLD_MED ? "max(h.p50_ns)"
                                                                   : "max(h.p99_ns)",
                           "total(h.responses)"};
}

static struct figure figure_of(const struct threshold *threshold)
{
    const enum threshold_metric metric = threshold->metric;
    const bool is_count = threshold->aggregation == THRESHOLD_COUNT;
    if (metric == THRESHOLD_LATENCY) {
        return latency_of(threshold);
    }
    if (metric == THRESHOLD_IN_FLIGHT) {
        return (struct figure){"total(h.in_flight_max)", "1"};
    }
    if (metric == THRESHOLD_AMPLIFICATION) {
        return (struct figure){"total(h.requests)", RECEIVED};
    }
    if (metric == THRESHOLD_REQUESTS || metric == THRESHOLD_CONNECTIONS) {
        return (struct figure){metric == THRESHOLD_REQUESTS ? "total(h.requests)"
                                                            : "total(h.connections)",
                               is_count ? "1" : SECONDS};
    }
    ASSERT(metric == THRESHOLD_FAILURES || metric == THRESHOLD_ABANDONED);
    return (struct figure){metric == THRESHOLD_FAILURES ? "total(h.failures)"
                                                        : "total(h.abandoned)",
                           is_count ? "1" : "total(h.responses+h.failures-h.errors)"};
}

struct loading {
    struct threshold_data *data;
    bool is_seen;
    bool is_unparsed;
    bool lacks_whole;
};

/* hops, hops whose requests were counted, part, whole, boot, seed, the abandoned share */
static bool take_run(void *context, const struct results_row *row)
{
    struct loading *loading = context;
    const struct results_value *values = row->values;
    loading->is_seen |= values[0].integer > 0;
    loading->is_unparsed |= values[1].integer < values[0].integer;
    loading->lacks_whole |= values[0].integer > 0 && values[3].type == RESULTS_NULL;
    loading->data->abandoned = fmax(loading->data->abandoned, values[6].real);
    if (values[2].type != RESULTS_NULL && values[3].type != RESULTS_NULL) {
        vec_append(&loading->data->values, &values[2].real);
        vec_append(&loading->data->wholes, &values[3].real);
        vec_append(&loading->data->boots, &(uint64_t){boot_rows_read(&values[4])});
        vec_append(&loading->data->seeds, &(uint64_t){strtoull(values[5].text, NULL, 16)});
    }
    return true;
}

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

bool threshold_data_load_hop(struct threshold_data *data, struct results *results, int64_t cell_id,
                             const struct spec_threshold *asked, struct err *err)
{
    const struct figure figure = figure_of(&asked->limit);
    struct loading loading = {.data = data};
    char sql[SQL_SIZE];
    char id[24];
    char port[16];
    (void)snprintf(id, sizeof(id), "%lld", (long long)cell_id);
    (void)snprintf(port, sizeof(port), "%u", asked->hop.port);
    const int length =
        snprintf(sql, sizeof(sql),
                 "SELECT count(h.ord), count(h.requests), 1.0*%s, 1.0*%s, " BOOT_ROWS_OF_RUN
                 ", r.seed, total(h.abandoned)/max(total(h.abandoned+h.responses), 1) "
                 "FROM run r LEFT JOIN hop "
                 "h ON h.run_id=r.run_id AND h.caller=?2 AND h.callee=?3 AND "
                 "CAST(?4 AS INTEGER) IN (0, h.port) WHERE r.cell_id=CAST(?1 AS INTEGER) AND "
                 "r.verdict<>'error' GROUP BY r.run_id ORDER BY r.seed",
                 figure.part, figure.whole);
    ASSERT(length < SQL_SIZE);
    const char *parameters[] = {id, asked->hop.from, asked->hop.to, port};
    threshold_data_clear(data);
    data->is_of_hop = true;
    const bool is_fine = results_query_runs(results, sql, parameters, ARRAY_COUNT(parameters),
                                            take_run, &loading, err);
    data->why_absent = why_absent(&loading, &asked->limit);
    return is_fine;
}

/* ---------------------------------------------------------------------------------- a single run
 */

/* These functions compute what the SQL of figure_of does. */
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
static double whole_of(const struct run_result *result, const struct spec_threshold *asked)
{
    const enum threshold_metric metric = asked->limit.metric;
    double whole = 0;
    if (metric == THRESHOLD_IN_FLIGHT || asked->limit.aggregation == THRESHOLD_COUNT) {
        return 1;
    }
    for (uint32_t i = 0; i < result->hops.count; i++) {
        const struct result_hop *hop = vec_at(&result->hops, i);
        const struct traffic_counts *counts = &hop->counts;
        if (metric == THRESHOLD_REQUESTS || metric == THRESHOLD_CONNECTIONS) {
            whole = fmax(whole, (double)hop->duration_ns / 1e9);
        } else if (metric == THRESHOLD_AMPLIFICATION) {
            if (strcmp(hop->callee, asked->hop.from) == 0 &&
                (hop->is_load || strcmp(hop->caller, hop->callee) != 0)) {
                whole += counts->requests == TRAFFIC_UNKNOWN ? NAN : (double)counts->requests;
            }
        } else if (is_selected(hop, &asked->hop)) {
            whole +=
                (double)(counts->responses +
                         (metric == THRESHOLD_LATENCY ? 0 : counts->failures - counts->errors));
        }
    }
    return whole;
}

void threshold_data_set_hop(struct threshold_data *data, const struct run_result *result,
                            const struct spec_threshold *asked)
{
    const double whole = whole_of(result, asked);
    struct loading loading = {.lacks_whole = isnan(whole)};
    double part = 0;
    double abandoned = 0;
    for (uint32_t i = 0; i < result->hops.count; i++) {
        const struct result_hop *hop = vec_at(&result->hops, i);
        if (is_selected(hop, &asked->hop)) {
            loading.is_seen = true;
            loading.is_unparsed |= hop->counts.requests == TRAFFIC_UNKNOWN;
            part = add_part(&asked->limit, part, &hop->counts);
            abandoned += (double)hop->counts.abandoned;
        }
    }
    threshold_data_clear(data);
    data->is_of_hop = true;
    data->why_absent = why_absent(&loading, &asked->limit);
    if (data->why_absent == NULL) {
        data->abandoned = abandoned / fmax(abandoned + whole, 1); /* only latency needs it */
        vec_append(&data->values, &part);
        vec_append(&data->wholes, &whole);
    }
}
