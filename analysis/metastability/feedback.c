/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Only windows that lie entirely within a period count, so the trigger affects neither period
 * directly. */
#include "analysis/metastability/feedback.h"

#include "analysis/metastability/metastability.h"
#include "analysis/recovery/fault_span.h"
#include "analysis/run/usage_names.h"
#include "sim/spec/verdict.h"

#include <math.h>
#include <stdio.h>
#include <string.h>

#define WINDOWS_MIN 6   /* to tell a limit and a trend */
#define AT_LIMIT    0.9 /* the mean of the in-flight requests, as a fraction of their maximum */
#define GROWTH      1.1 /* of a queue, from the first to the last third of the period */

struct period {
    const struct run_result *run;
    int64_t from_ns;
    int64_t until_ns;
};

/* The traffic of a period. The figures of requests are NaN if any window lacks them. */
struct sums {
    uint32_t windows;
    double seconds;
    double connections;
    double bytes_sent;
    double bytes_received;
    double requests;
    double ended; /* requests with a response or a failure */
    double failures;
    double abandoned;
    double in_flight; /* mean */
    double in_flight_last;
    double in_flight_max;
};

static bool contains(struct period period, int64_t t_ns, int64_t duration_ns)
{
    return t_ns >= period.from_ns && t_ns + duration_ns <= period.until_ns;
}

static double known(int64_t figure)
{
    return figure == TRAFFIC_UNKNOWN ? NAN : (double)figure;
}

/* Two runs can number their hops differently. Returns the count if the run lacks this hop. */
static uint32_t find_hop(const struct run_result *run, const struct result_hop *wanted)
{
    uint32_t index = 0;
    for (; index < run->hops.count; index++) {
        const struct result_hop *hop = vec_at(&run->hops, index);
        if (hop->is_load == wanted->is_load && hop->port == wanted->port &&
            strcmp(hop->caller, wanted->caller) == 0 && strcmp(hop->callee, wanted->callee) == 0) {
            break;
        }
    }
    return index;
}

static struct sums sums_of(const struct result_hop *hop, struct period period)
{
    const struct run_result *result = period.run;
    const uint32_t index = find_hop(result, hop);
    struct sums sums = {0};
    for (uint32_t i = 0; i < result->hop_windows.count; i++) {
        const struct result_hop_window *window = vec_at(&result->hop_windows, i);
        const struct traffic_counts *counts = &window->counts;
        if (window->hop != index || !contains(period, window->t_ns, window->duration_ns)) {
            continue;
        }
        sums.windows++;
        sums.seconds += (double)window->duration_ns / 1e9;
        sums.connections += (double)counts->connections;
        sums.bytes_sent += (double)counts->bytes_sent;
        sums.bytes_received += (double)counts->bytes_received;
        sums.requests += known(counts->requests);
        sums.ended += known(counts->responses) + known(counts->failures) - known(counts->errors);
        sums.failures += known(counts->failures);
        sums.abandoned += known(counts->abandoned);
        sums.in_flight += known(counts->in_flight);
        sums.in_flight_last = known(counts->in_flight);
        sums.in_flight_max = fmax(sums.in_flight_max, known(counts->in_flight_max));
    }
    sums.in_flight = sums.windows > 0 ? sums.in_flight / sums.windows : NAN;
    return sums;
}

/* The sums of the hops into a group from outside it. `windows` is 0 if there are none. */
static struct sums sums_into(const char *group, struct period period)
{
    const struct run_result *result = period.run;
    struct sums all = {0};
    for (uint32_t i = 0; i < result->hops.count; i++) {
        const struct result_hop *hop = vec_at(&result->hops, i);
        if (strcmp(hop->callee, group) == 0 && (hop->is_load || strcmp(hop->caller, group) != 0)) {
            const struct sums sums = sums_of(hop, period);
            all.windows += sums.windows;
            all.seconds = fmax(all.seconds, sums.seconds);
            all.requests += sums.requests;
            all.in_flight += sums.in_flight;
            all.in_flight_last += sums.in_flight_last;
        }
    }
    return all;
}

/* Do all loads, apart from a load spike that is the trigger, consist of or call this caller? */
static bool gets_all_load(const struct run_spec *spec, const struct result_hop *hop)
{
    for (uint32_t i = 0; i < spec->load_count; i++) {
        const struct spec_load *load = &spec->loads[i];
        const char *name = hop->is_load ? load->name : spec->groups[load->client.target_group].name;
        if (!load->is_trigger && strcmp(name, hop->caller) != 0) {
            return false;
        }
    }
    return true;
}

/* The requests per second that the caller of a hop received. A load receives its new requests. A
 * group that no hop leads to, such as a client program, receives the attempts of the loads. */
static double rate_in(const struct run_spec *spec, const struct result_hop *hop,
                      struct period period)
{
    const struct run_result *result = period.run;
    struct sums sums = hop->is_load ? (struct sums){0} : sums_into(hop->caller, period);
    const bool is_from_loads = sums.windows == 0 && gets_all_load(spec, hop);
    for (uint32_t i = 0; is_from_loads && i < result->windows.count; i++) {
        const struct result_window *window = vec_at(&result->windows, i);
        if (contains(period, window->t_ns, window->duration_ns)) {
            sums.requests += hop->is_load ? window->offered : window->attempts;
            sums.seconds += (double)window->duration_ns / 1e9;
        }
    }
    return sums.requests >= VERDICT_REQUESTS_MIN ? sums.requests / sums.seconds : NAN;
}

static void add(struct run_result *result, const char *prefix, const char *subject, double value)
{
    char name[RESULT_METRIC_SIZE];
    if (snprintf(name, sizeof(name), "%s%s", prefix, subject) < (int)sizeof(name)) {
        result_add_metric(result, name, value);
    }
}

/* A constant rate with a timeout also holds the in-flight requests constant. Only a growing queue
 * in the caller shows that a limit holds requests back. */
static void add_limit(struct run_result *result, uint32_t index, const char *subject,
                      struct period after)
{
    const struct result_hop *hop = vec_at(&result->hops, index);
    const int64_t third_ns = (after.until_ns - after.from_ns) / 3;
    const struct period early = {result, after.from_ns, after.from_ns + third_ns};
    const struct period late = {result, after.until_ns - third_ns, after.until_ns};
    const struct sums own = sums_of(hop, after);
    const struct sums first = sums_into(hop->caller, early);
    const struct sums last = sums_into(hop->caller, late);
    const bool is_pinned = own.windows >= WINDOWS_MIN && own.in_flight_max > 0 &&
                           own.in_flight >= AT_LIMIT * own.in_flight_max;
    const bool is_growing = last.in_flight > (GROWTH * first.in_flight) + 1 &&
                            last.in_flight_last > 2 * own.in_flight_max;
    if (!hop->is_load && is_pinned && is_growing) {
        add(result, FEEDBACK_LIMIT, subject, own.in_flight_max);
        add(result, FEEDBACK_QUEUE, subject, last.in_flight_last);
    }
}

/* A load's hop counts attempts, as the verdict does. Its traffic would give more than the load's
 * limit, because one attempt can have several commands, and retries outlast the trigger. */
static double attempts_per_request(struct period period)
{
    double offered = 0;
    double attempts = 0;
    for (uint32_t i = 0; i < period.run->windows.count; i++) {
        const struct result_window *window = vec_at(&period.run->windows, i);
        if (contains(period, window->t_ns, window->duration_ns)) {
            offered += window->offered;
            attempts += window->attempts;
        }
    }
    return attempts / offered;
}

/* Bytes show the extra work of a hop whose protocol is unknown. */
static void add_growth(struct run_result *result, const char *subject, const struct sums sums[2])
{
    if (sums[0].bytes_sent > 0 && sums[0].bytes_received > 0 && sums[1].windows > 0) {
        const double scale = sums[0].seconds / sums[1].seconds;
        add(result, FEEDBACK_SENT_GROWTH, subject, scale * sums[1].bytes_sent / sums[0].bytes_sent);
        add(result, FEEDBACK_RECEIVED_GROWTH, subject,
            scale * sums[1].bytes_received / sums[0].bytes_received);
    }
}

/* Returns the factor by which the hop has multiplied the load, or 0 if that is small. */
static double add_hop(const struct run_spec *spec, struct run_result *result, uint32_t index,
                      const struct period periods[2])
{
    static const char *const names[2][3] = {
        {FEEDBACK_CONNECTIONS_BEFORE, FEEDBACK_RATE_BEFORE, FEEDBACK_RATIO_BEFORE},
        {FEEDBACK_CONNECTIONS_AFTER, FEEDBACK_RATE_AFTER, FEEDBACK_RATIO_AFTER},
    };
    const struct result_hop *hop = vec_at(&result->hops, index);
    const struct sums sums[2] = {sums_of(hop, periods[0]), sums_of(hop, periods[1])};
    double ratios[2] = {NAN, NAN};
    char subject[RESULT_METRIC_SIZE];
    (void)snprintf(subject, sizeof(subject), "%s -> %s:%u", hop->caller, hop->callee, hop->port);
    for (uint32_t i = 0; i < 2; i++) {
        if (sums[i].windows > 0) {
            const double rate = sums[i].requests / sums[i].seconds;
            add(result, names[i][0], subject, sums[i].connections / sums[i].seconds);
            add(result, names[i][1], subject, rate);
            ratios[i] = rate / rate_in(spec, hop, periods[i]);
            if (hop->is_load && ratios[i] > 0) {
                ratios[i] = i == 0 ? attempts_per_request(periods[0])
                                   : metastability_amplification(metastability_outcome(result));
            }
            add(result, names[i][2], subject, ratios[i]);
        }
    }
    if (sums[1].ended >= VERDICT_REQUESTS_MIN) {
        add(result, FEEDBACK_FAILED, subject, sums[1].failures / sums[1].ended);
        add(result, FEEDBACK_ABANDONED, subject, sums[1].abandoned / sums[1].ended);
    }
    add_limit(result, index, subject, periods[1]);
    add_growth(result, subject, sums);
    return ratios[1] >= FEEDBACK_MULTIPLIER_MIN * ratios[0] ? ratios[1] / ratios[0] : 0;
}

static void add_utilization(struct run_result *result, uint32_t index, struct period after)
{
    const struct result_gauge *gauge = vec_at(&result->gauges, index);
    double thousandths = 0;
    uint32_t count = 0;
    if (strcmp(gauge->name, USAGE_GAUGE_UTILIZATION) != 0) {
        return;
    }
    for (uint32_t i = 0; i < result->gauge_windows.count; i++) {
        const struct result_gauge_window *window = vec_at(&result->gauge_windows, i);
        if (window->gauge == index && contains(after, window->t_ns, gauge->window_ns)) {
            thousandths += (double)window->sum;
            count++;
        }
    }
    if (count > 0) {
        add(result, FEEDBACK_UTILIZATION, gauge->node, thousandths / 1000 / count);
    }
}

double feedback_measure(const struct run_spec *spec, const struct run_result *control,
                        struct run_result *result)
{
    const struct result_arm *arm = result_arm_find(result, ARM_DOUBLED);
    if (result->hops.count == 0 || arm == NULL ||
        (arm->outcome != ARM_STUCK && arm->outcome != ARM_DEGRADED)) {
        return 0;
    }
    double factor = 0;
    const struct period usual = control != NULL
                                    ? (struct period){control, spec->warmup_ns, spec->limit_ns}
                                    : (struct period){result, spec->warmup_ns,
                                                      fault_span_of_trigger(spec, result).start_ns};
    /* A paused node receives its waiting requests in the window in which the trigger ends. */
    const struct period periods[2] = {usual, {result, arm->since_ns + 1, spec->limit_ns}};
    for (uint32_t i = 0; i < result->hops.count; i++) {
        const struct result_hop *hop = vec_at(&result->hops, i);
        /* Traffic within a group, such as replication, has no requests that it could multiply. */
        if (hop->is_load || strcmp(hop->caller, hop->callee) != 0) {
            factor = fmax(factor, add_hop(spec, result, i, periods));
        }
    }
    for (uint32_t i = 0; i < result->gauges.count; i++) {
        add_utilization(result, i, periods[1]);
    }
    return factor;
}
