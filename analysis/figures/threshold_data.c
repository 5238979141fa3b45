/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A threshold with `@` is judged one-sided: at 95 % the end of the 90 % interval that is worse for
 * the claim, or the exact one-sided bound for a share of runs. If the end holds, the threshold
 * held; if even the estimate does not, it is crossed; in between it is undecided, and more seeds
 * will tell.
 *
 * Runs are the units of all intervals. Operations of one run share its faults and queues, so
 * treating them as independent would give intervals that are far too short; where only operations
 * could be counted there is no interval. Runs that share a boot form one unit (boot_sample.h). */
#include "analysis/figures/threshold_data.h"

#include "analysis/fleet/data_loss.h"
#include "analysis/fleet/decompose.h"
#include "analysis/fleet/estimate_store.h"
#include "analysis/fleet/fleet_store.h"
#include "analysis/fleet/precision.h"
#include "analysis/figures/compare.h"
#include "analysis/results/cursor.h"
#include "sim/base/base.h"
#include "sim/base/mistakes.h"
#include "sim/base/order.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#define RUNS_MAX (UINT32_C(1) << 26)

void threshold_data_init(struct threshold_data *data)
{
    ASSERT(data != NULL);
    vec_init(&data->runs, sizeof(struct threshold_run), RUNS_MAX);
    vec_init(&data->values, sizeof(double), RUNS_MAX);
    vec_init(&data->wholes, sizeof(double), RUNS_MAX);
    vec_init(&data->boots, sizeof(uint64_t), RUNS_MAX);
    vec_init(&data->seeds, sizeof(uint64_t), RUNS_MAX);
    vec_init(&data->waits, sizeof(struct threshold_wait), UINT32_MAX);
    boot_sample_init(&data->readers);
    threshold_data_clear(data);
}

void threshold_data_release(struct threshold_data *data)
{
    ASSERT(data != NULL);
    vec_release(&data->runs);
    vec_release(&data->values);
    vec_release(&data->wholes);
    vec_release(&data->boots);
    vec_release(&data->seeds);
    vec_release(&data->waits);
    boot_sample_release(&data->readers);
}

void threshold_data_clear(struct threshold_data *data)
{
    ASSERT(data != NULL);
    vec_clear(&data->runs);
    vec_clear(&data->values);
    vec_clear(&data->boots);
    vec_clear(&data->seeds);
    vec_clear(&data->wholes);
    vec_clear(&data->waits);
    data->abandoned = 0;
    data->is_of_hop = false;
    data->why_absent = NULL;
    histogram_sum_clear(&data->latency);
    histogram_sum_clear(&data->visibility);
    boot_sample_release(&data->readers);
    boot_sample_init(&data->readers);
    data->has_estimate = false;
    data->episodes = NULL;
    data->difference = (struct mean){.count = 0};
}

void threshold_data_add(struct threshold_data *data, const struct run_result *result)
{
    const struct result_arm *doubled = result_arm_find(result, ARM_DOUBLED);
    struct threshold_run run = {
        .is_failed = result->verdict == VERDICT_FAIL || result->verdict == VERDICT_ERROR,
        .four_arms = tally_class(metastability_name(result->metastability),
                                 doubled == NULL ? "" : arm_outcome_name(doubled->outcome)),
        .offered = result->offered,
        .attempts = result->attempts,
        .ok = result->ok,
        .failed = result->offered - result->ok,
        .dropped = result->dropped,
        .cut_off = result->cut_off,
        .up_ns = result->up_ns,
        .measured_ns = result->measured_ns,
        .gaps_ns = result->gaps_ns,
        .recovery_ns =
            result->verdict == VERDICT_ERROR ? RESULT_RECOVERY_UNKNOWN : result->recovery_ns,
    };
    vec_append(&data->runs, &run);
    histogram_sum_add(&data->latency, &result->latency);
    histogram_sum_add(&data->visibility, &result->visibility);
    threshold_data_add_waits(data, result, NULL);
}

static void add_run(struct threshold_data *data, const struct results_value *values)
{
    const char *verdict = values[0].text;
    bool is_error = strcmp(verdict, verdict_name(VERDICT_ERROR)) == 0;
    const bool is_known = !is_error && values[10].type == RESULTS_NULL;
    int64_t recovery_ns =
        values[8].type == RESULTS_NULL ? RESULT_RECOVERY_NEVER : values[8].integer;
    struct threshold_run run = {
        .seed = strtoull(values[14].text, NULL, 16),
        .boot = boot_rows_read(&values[13]),
        .is_failed = is_error || strcmp(verdict, verdict_name(VERDICT_FAIL)) == 0,
        .four_arms = tally_class(values[1].text, values[9].text),
        .offered = (uint64_t)values[2].integer,
        .attempts = (uint64_t)values[3].integer,
        .ok = (uint64_t)values[4].integer,
        .dropped = (uint64_t)values[12].integer,
        .cut_off = (uint64_t)values[11].integer,
        .up_ns = values[5].integer,
        .measured_ns = values[6].integer,
        .gaps_ns = values[15].integer,
        .recovery_ns = values[7].integer == 0 ? RESULT_RECOVERY_NO_FAULT
                       : is_known             ? recovery_ns
                                              : RESULT_RECOVERY_UNKNOWN,
    };
    vec_append(&data->runs, &run);
}

bool threshold_data_load_times(struct threshold_data *data, struct results *results,
                               int64_t cell_id, struct err *err)
{
    threshold_data_clear(data);
    struct results_cursor row =
        results_select(results,
                       "SELECT lo, n, metric FROM hist WHERE cell_id=CAST(?1 AS INTEGER) AND "
                       "metric IN('latency','visibility') AND phase=''",
                       cell_id, NULL, err);
    while (results_next(&row)) {
        struct histogram_sum *histogram =
            strcmp(row.values[2].text, "latency") == 0 ? &data->latency : &data->visibility;
        histogram_sum_add_bin(histogram, (uint64_t)row.values[0].integer,
                              (uint64_t)row.values[1].integer);
    }
    return row.is_fine &&
           (data->visibility.count == 0 ||
            boot_rows_load(results, cell_id, &boot_figure_runs, &data->readers, err));
}

bool threshold_data_load(struct threshold_data *data, struct results *results, int64_t cell_id,
                         struct err *err)
{
    if (!threshold_data_load_times(data, results, cell_id, err)) {
        return false;
    }
    struct results_cursor row =
        results_select(results,
                       "SELECT r.verdict, m.verdict, r.offered, r.attempts, r.ok, r.up_ns, "
                       "r.measured_ns, r.faults, r.recovery_ns, d.outcome, "
                       "iif(r.faults>0, (SELECT value FROM metric u WHERE u.run_id=r.run_id AND "
                       "u.name='" RESULT_UNKNOWN_RECOVERY
                       "'), NULL), k.value, x.value, " BOOT_ROWS_OF_RUN ", r.seed, "
                       THRESHOLD_GAPS_OF_RUN " FROM run r "
                       "LEFT JOIN metastability m USING(run_id) "
                       "LEFT JOIN arm d ON d.run_id=r.run_id AND d.arm='doubled' "
                       "LEFT JOIN metric k ON k.run_id=r.run_id AND k.name='cut_off' "
                       "LEFT JOIN metric x ON x.run_id=r.run_id AND x.name='dropped' "
                       "WHERE r.cell_id=CAST(?1 AS INTEGER) ORDER BY r.seed",
                       cell_id, NULL, err);
    while (results_next(&row)) {
        add_run(data, row.values);
    }
    return row.is_fine && threshold_data_load_waits(data, results, cell_id, NULL, err);
}

bool threshold_data_load_values(struct threshold_data *data, struct results *results,
                                int64_t cell_id, const char *name, struct err *err)
{
    vec_clear(&data->values);
    vec_clear(&data->boots);
    vec_clear(&data->seeds);
    struct results_cursor row = results_select(
        results,
        "SELECT m.value, " BOOT_ROWS_OF_RUN ", r.seed FROM metric m JOIN run r USING(run_id) WHERE "
        "r.cell_id=CAST(?1 AS INTEGER) AND m.name=?2 AND m.value IS NOT NULL "
        "ORDER BY r.seed",
        cell_id, name, err);
    while (results_next(&row)) {
        vec_append(&data->values, &row.values[0].real);
        vec_append(&data->boots, &(uint64_t){boot_rows_read(&row.values[1])});
        vec_append(&data->seeds, &(uint64_t){strtoull(row.values[2].text, NULL, 16)});
    }
    return row.is_fine;
}

bool threshold_data_load_failed(struct threshold_data *data, struct results *results,
                                int64_t cell_id, const char *status, struct err *err)
{
    if (status == NULL) {
        for (uint32_t i = 0; i < data->runs.count; i++) {
            struct threshold_run *run = vec_at(&data->runs, i);
            run->failed = run->offered - run->ok;
        }
        return true;
    }
    struct results_cursor row =
        results_select(results,
                       "SELECT coalesce(u.n,0) FROM run r LEFT JOIN unanswered u ON "
                       "u.run_id=r.run_id AND u.status=?2 WHERE r.cell_id=CAST(?1 AS INTEGER) "
                       "ORDER BY r.seed",
                       cell_id, status, err);
    for (uint32_t i = 0; results_next(&row); i++) {
        struct threshold_run *run = vec_at(&data->runs, i);
        run->failed = (uint64_t)row.values[0].integer;
    }
    return row.is_fine;
}

/* What theory says of a service; NaN: nothing. */
static bool load_theory(struct results *results, int64_t cell_id, const char *service,
                        double *unavailability, struct err *err)
{
    struct fleet_store_row rows[FLEET_STORE_SERVICES];
    uint32_t count = 0;
    *unavailability = NAN;
    if (!fleet_store_load(results, cell_id, rows, &count, err)) {
        return false;
    }
    for (uint32_t i = 0; i < count; i++) {
        if (strcmp(rows[i].name, service) == 0) {
            *unavailability = rows[i].service.unavailability;
        }
    }
    return true;
}

bool threshold_data_load_estimate(struct threshold_data *data, struct results *results,
                                  int64_t cell_id, const struct spec_estimate_tags *tags,
                                  bool *is_asked, struct err *err)
{
    struct estimate_sums *sums = calloc(ESTIMATE_STORE_MAX, sizeof(*sums));
    uint32_t count = 0;
    ASSERT(sums != NULL);
    bool is_fine = estimate_load(results, cell_id, NULL, sums, &count, err);
    data->has_estimate = false;
    data->episodes = NULL;
    data->unit = 1;
    for (uint32_t i = 0; i < count && !data->has_estimate; i++) {
        bool is_method =
            tags->method == NULL || strcmp(tags->method, estimate_method_name(sums[i].method)) == 0;
        if (is_method && strcmp(sums[i].service, tags->service) == 0) {
            data->has_estimate = true;
            data->estimate = sums[i];
        }
    }
    free(sums);
    *is_asked = data->has_estimate || tags->method == NULL;
    return is_fine &&
           (!tags->is_ratio || load_theory(results, cell_id, tags->service, &data->unit, err));
}

/* Confidence of the two-sided interval whose one end is the one-sided bound. */
static double two_sided(const struct threshold *threshold)
{
    double confidence = threshold->confidence > 0 ? threshold->confidence : 0.95;
    return 2 * confidence - 1;
}

bool threshold_data_load_difference(struct threshold_data *data, struct results *results,
                                    const struct compare_question *question,
                                    const struct threshold *threshold, struct err *err)
{
    struct paired paired = {.difference = {.count = 0}};
    struct compare_question asked = *question;
    asked.confidence = two_sided(threshold);
    const bool is_fine = compare_two(results, &asked, &paired, err);
    data->difference = paired.difference;
    return is_fine;
}

/* -------------------------------------------------------------------------------------- judging */

/* To as many significant digits as the threshold has. */
static bool is_same_written(const struct threshold *threshold, double value)
{
    char texts[2][40];
    const int decimals = (int)threshold->digits - 1;
    snprintf(texts[0], sizeof(texts[0]), "%.*e", decimals, value / threshold->unit);
    snprintf(texts[1], sizeof(texts[1]), "%.*e", decimals, threshold->value / threshold->unit);
    return strcmp(texts[0], texts[1]) == 0;
}

bool threshold_holds(const struct threshold *threshold, double value)
{
    const double limit = threshold->value;
    const bool is_same = threshold->digits > 0 ? is_same_written(threshold, value) : value == limit;
    switch (threshold->comparison) {
    case THRESHOLD_LESS:
        return value < limit;
    case THRESHOLD_LESS_EQUAL:
        return value <= limit;
    case THRESHOLD_GREATER:
        return value > limit;
    case THRESHOLD_GREATER_EQUAL:
        return value >= limit;
    case THRESHOLD_EQUAL:
        return is_same;
    case THRESHOLD_NOT_EQUAL:
        return !is_same;
    }
    UNREACHABLE();
}

static bool is_upper_limit(const struct threshold *threshold)
{
    return threshold->comparison == THRESHOLD_LESS || threshold->comparison == THRESHOLD_LESS_EQUAL;
}

static struct threshold_outcome nothing(void)
{
    return (struct threshold_outcome){.observed = NAN, .interval = {NAN, NAN}};
}

static struct threshold_outcome outcome_of(struct mean estimate)
{
    struct threshold_outcome outcome = nothing();
    outcome.observed = estimate.mean;
    outcome.interval = estimate.interval;
    return outcome;
}

static uint64_t boot_of_value(const struct threshold_data *data, uint32_t index)
{
    return data->boots.count == 0 ? BOOT_UNSHARED : *(const uint64_t *)vec_at(&data->boots, index);
}

static struct threshold_outcome share_of_runs(const struct threshold *threshold,
                                              const struct boot_sample *sample)
{
    struct threshold_outcome outcome = nothing();
    if (sample->runs == 0) {
        return outcome;
    }
    double confidence = threshold->confidence > 0 ? threshold->confidence : 0.95;
    const struct boot_trials trials = boot_sample_trials(sample);
    outcome.observed = boot_sample_share(sample).part / (double)sample->runs;
    outcome.interval = (struct interval){bound_lower(trials.hits_min, trials.count, confidence),
                                         bound_upper(trials.hits_max, trials.count, confidence)};
    if (threshold->confidence > 0 && is_upper_limit(threshold) && outcome.observed == 0 &&
        threshold->value > 0 && threshold->value < 1) {
        outcome.trials_needed = trials_to_claim(threshold->value, threshold->confidence);
    } else if (threshold->confidence > 0 && !is_upper_limit(threshold) && outcome.observed == 1 &&
               threshold->value > 0 && threshold->value < 1) {
        outcome.trials_needed = trials_to_claim(1 - threshold->value, threshold->confidence);
    }
    return outcome;
}

/* When all runs were perfect, or none was good for anything, more of the same settle it. */
static struct threshold_outcome share_of(const struct threshold *threshold,
                                         const struct boot_sample *sample)
{
    const struct share share = boot_sample_share(sample);
    const double confidence = threshold->confidence > 0 ? threshold->confidence : 0.95;
    const struct share_interval interval = share_bounds_of(&share, confidence);
    const double limit = is_upper_limit(threshold) ? threshold->value : 1 - threshold->value;
    struct threshold_outcome outcome = nothing();
    outcome.observed = interval.estimate;
    outcome.interval = (struct interval){interval.low, interval.high};
    if ((interval.estimate == 0 || interval.estimate == 1) && threshold->confidence > 0 &&
        limit > 0 && limit < 1) {
        outcome.trials_needed = trials_to_claim(limit, threshold->confidence);
    }
    return outcome;
}

static struct threshold_outcome ratio_of(const struct threshold *threshold,
                                         const struct boot_sample *sample)
{
    return threshold_is_share(threshold)
               ? share_of(threshold, sample)
               : outcome_of(boot_sample_ratio(sample, two_sided(threshold)));
}

/* sum(part) / sum(whole) over runs. */
static struct threshold_outcome ratio(const struct threshold *threshold,
                                      const struct threshold_data *data, struct boot_sample *sample)
{
    const bool is_share = threshold_is_share(threshold);
    for (uint32_t i = 0; i < data->runs.count; i++) {
        const struct threshold_run *run = vec_at(&data->runs, i);
        bool is_time = threshold->metric == THRESHOLD_AVAILABILITY;
        bool is_goodput = threshold->metric == THRESHOLD_GOODPUT;
        bool is_amplification = threshold->metric == THRESHOLD_AMPLIFICATION;
        const uint64_t dropped = threshold->metric == THRESHOLD_DROPPED ? run->dropped : 0;
        const double part = is_time                                   ? (double)run->up_ns
                            : threshold->metric == THRESHOLD_FAILURES ? (double)run->failed
                            : threshold->metric == THRESHOLD_DROPPED  ? (double)run->dropped
                            : is_amplification                        ? (double)run->attempts
                                                                      : (double)run->ok;
        const double whole = is_time      ? (double)run->measured_ns
                             : is_goodput ? (double)(run->measured_ns + run->gaps_ns) / 1e9
                             : threshold->aggregation == THRESHOLD_COUNT
                                 ? 1
                                 : (double)(run->offered + dropped);
        boot_sample_add(sample, run->boot, is_share ? fmin(part, whole) : part, whole);
    }
    return ratio_of(threshold, sample);
}

static struct threshold_outcome average(const struct threshold *threshold, const double *sorted,
                                        const struct boot_sample *sample)
{
    return outcome_of(boot_sample_is_shared(sample)
                          ? boot_sample_ratio(sample, two_sided(threshold))
                          : mean_of(sorted, sample->runs, two_sided(threshold)));
}

static struct threshold_outcome quantile(const struct threshold *threshold, const double *sorted,
                                         const struct boot_sample *sample, double p)
{
    const uint64_t count = sample->runs;
    const struct quantile_ranks ranks = boot_sample_ranks(sample, count, p, two_sided(threshold));
    struct mean estimate = quantile_of_sorted(sorted, count, p, two_sided(threshold));
    estimate.interval.low = ranks.low > 0 ? sorted[ranks.low - 1] : -INFINITY;
    estimate.interval.high = ranks.high <= count ? sorted[ranks.high - 1] : INFINITY;
    return outcome_of(estimate);
}

/* `sorted` has the values of the sample's runs in ascending order. */
static struct threshold_outcome trend(const struct threshold *threshold, const double *sorted,
                                      const struct boot_sample *sample)
{
    const uint64_t count = sample->runs;
    struct threshold_outcome outcome = nothing();
    if (count == 0) {
        return outcome;
    }
    switch (threshold->aggregation) {
    case THRESHOLD_AVG:
        if (isinf(sorted[count - 1])) {
            outcome.observed = INFINITY;
            return outcome;
        }
        return average(threshold, sorted, sample);
    case THRESHOLD_MIN:
        outcome.observed = sorted[0];
        return outcome;
    case THRESHOLD_MAX:
        outcome.observed = sorted[count - 1];
        return outcome;
    case THRESHOLD_MED:
        return quantile(threshold, sorted, sample, 0.5);
    case THRESHOLD_PERCENTILE:
        return quantile(threshold, sorted, sample, (double)threshold->percentile_milli / 100000);
    case THRESHOLD_RATE:
    case THRESHOLD_LAST:
    case THRESHOLD_COUNT:
        return average(threshold, sorted, sample);
    case THRESHOLD_VALUE:
        break;
    }
    UNREACHABLE();
}

static struct threshold_outcome shown(const struct threshold *threshold,
                                      const struct threshold_data *data, struct boot_sample *sample)
{
    const bool is_share = threshold_is_share(threshold) && threshold->aggregation == THRESHOLD_RATE;
    for (uint32_t i = 0; i < data->values.count; i++) {
        const double value = *(const double *)vec_at(&data->values, i);
        boot_sample_add(sample, boot_of_value(data, i), is_share ? fmin(fmax(value, 0), 1) : value,
                        1);
    }
    if (is_share) {
        return share_of(threshold, sample);
    }
    struct threshold mean = *threshold; /* of the percentiles of the runs */
    if (mean.aggregation == THRESHOLD_MED || mean.aggregation == THRESHOLD_PERCENTILE) {
        mean.aggregation = THRESHOLD_AVG;
    }
    struct vec values;
    vec_init(&values, sizeof(double), RUNS_MAX);
    vec_append_all(&values, data->values.items, data->values.count);
    vec_sort(&values, compare_doubles);
    struct threshold_outcome outcome = trend(&mean, values.items, sample);
    vec_release(&values);
    return outcome;
}

static struct threshold_outcome recovery(const struct threshold *threshold,
                                         const struct threshold_data *data,
                                         struct boot_sample *sample)
{
    double *values = calloc((size_t)data->runs.count + 1, sizeof(*values));
    ASSERT(values != NULL);
    uint32_t count = 0;
    const bool is_rate = threshold->aggregation == THRESHOLD_RATE;
    for (uint32_t i = 0; i < data->runs.count; i++) {
        const struct threshold_run *run = vec_at(&data->runs, i);
        if (run->recovery_ns != RESULT_RECOVERY_NO_FAULT &&
            run->recovery_ns != RESULT_RECOVERY_UNKNOWN) {
            bool is_never = run->recovery_ns == RESULT_RECOVERY_NEVER;
            values[count++] = is_never ? INFINITY : (double)run->recovery_ns;
            boot_sample_add(sample, run->boot, is_rate ? !is_never : values[count - 1], 1);
        }
    }
    struct threshold_outcome outcome;
    if (is_rate) {
        outcome = share_of_runs(threshold, sample);
    } else {
        sort_stable(values, count, sizeof(*values), compare_doubles);
        outcome = trend(threshold, values, sample);
    }
    free(values);
    return outcome;
}

/* Middle of the bin of the nearest rank, within what was recorded. */
static double histogram_percentile(const struct histogram_sum *histogram, uint32_t milli)
{
    uint64_t rank = (uint64_t)(((unsigned __int128)histogram->count * milli + 99999) / 100000);
    uint64_t sum = 0;
    for (uint32_t bin = 0; bin < HISTOGRAM_BINS; bin++) {
        sum += histogram->bins[bin];
        if (sum >= rank && sum > 0) {
            const uint64_t low = histogram_bin_lo(bin);
            const uint64_t last = histogram_bin_hi(bin) - 1; /* a bin of one value is known */
            double middle = low == last ? (double)low : ((double)low + (double)last + 1) / 2;
            middle = middle < (double)histogram->minimum ? (double)histogram->minimum : middle;
            return middle > (double)histogram->maximum ? (double)histogram->maximum : middle;
        }
    }
    return (double)histogram->maximum;
}

static struct threshold_outcome latency(const struct threshold *threshold,
                                        const struct histogram_sum *histogram)
{
    struct threshold_outcome outcome = nothing();
    if (histogram->count == 0) {
        return outcome;
    }
    if (threshold->aggregation == THRESHOLD_MIN) {
        outcome.observed = (double)histogram->minimum;
    } else if (threshold->aggregation == THRESHOLD_MAX) {
        outcome.observed = (double)histogram->maximum;
    } else if (threshold->aggregation == THRESHOLD_MED) {
        outcome.observed = histogram_percentile(histogram, 50000);
    } else if (threshold->aggregation == THRESHOLD_PERCENTILE) {
        outcome.observed = histogram_percentile(histogram, threshold->percentile_milli);
    } else {
        double sum = 0;
        for (uint32_t bin = 0; bin < HISTOGRAM_BINS; bin++) {
            if (histogram->bins[bin] != 0) {
                double middle = ((double)histogram_bin_lo(bin) + (double)histogram_bin_hi(bin)) / 2;
                sum += middle * (double)histogram->bins[bin];
            }
        }
        outcome.observed = sum / (double)histogram->count;
    }
    return outcome;
}

/* A request that timed out could have taken any time from its wait on. `timeout_ns_min` selects an
 * end of that range. Every run ends with requests in flight, so those count only with their wait.
 */
static struct threshold_outcome latency_with_waits(const struct threshold *threshold,
                                                   const struct threshold_data *data,
                                                   uint64_t timeout_ns_min)
{
    struct histogram_sum all = data->latency;
    for (uint32_t i = 0; i < data->waits.count; i++) {
        const struct threshold_wait *wait = vec_at(&data->waits, i);
        histogram_sum_add_bin(&all, max_u64(wait->ns, wait->is_timeout ? timeout_ns_min : 0),
                              wait->count);
    }
    return latency(threshold, &all);
}

/* Lower or upper end of the bin of a rank, from 1; an infinity beyond the ends. */
static double histogram_rank(const struct histogram_sum *histogram, uint64_t rank, bool is_upper)
{
    uint64_t sum = 0;
    for (uint32_t bin = 0; bin < HISTOGRAM_BINS && rank > 0; bin++) {
        sum += histogram->bins[bin];
        if (sum >= rank) {
            return is_upper ? (double)(histogram_bin_hi(bin) - 1) : (double)histogram_bin_lo(bin);
        }
    }
    return is_upper ? INFINITY : -INFINITY;
}

static struct threshold_outcome visibility(const struct threshold *threshold,
                                           const struct threshold_data *data)
{
    const struct histogram_sum *histogram = &data->visibility;
    struct threshold_outcome outcome = latency(threshold, histogram);
    const bool is_median = threshold->aggregation == THRESHOLD_MED;
    if (histogram->count > 0 && (is_median || threshold->aggregation == THRESHOLD_PERCENTILE)) {
        const double p = is_median ? 0.5 : (double)threshold->percentile_milli / 100000;
        const struct quantile_ranks ranks =
            boot_sample_ranks(&data->readers, histogram->count, p, two_sided(threshold));
        outcome.interval.low = histogram_rank(histogram, ranks.low, false);
        outcome.interval.high = histogram_rank(histogram, ranks.high, true);
    }
    return outcome;
}

static struct threshold_outcome lost_data(const struct threshold *threshold,
                                          const struct threshold_data *data)
{
    const struct data_loss loss = data_loss_of(data->fleet, data->episodes, two_sided(threshold));
    struct threshold_outcome outcome = {.observed = loss.chance, .interval = loss.interval};
    const double highest = fmin(loss.chance_open, loss.interval.high);
    if (loss.episodes > 0 &&
        threshold_holds(threshold, loss.chance) != threshold_holds(threshold, highest)) {
        outcome.reason = "some failures may lose writes, and the episodes did not show how "
                         "often: raise availability.episodes.count";
    }
    return outcome;
}

static struct threshold_outcome estimated(const struct threshold *threshold,
                                          const struct threshold_data *data)
{
    struct threshold_outcome outcome = nothing();
    if (!data->has_estimate) {
        return outcome;
    }
    if (threshold->metric == THRESHOLD_DATA_LOSS) {
        return lost_data(threshold, data);
    }
    const struct estimate estimate =
        threshold->metric == THRESHOLD_MISSED_OBJECTIVE
            ? (struct estimate){.unavailability = data->miss_chance, .interval = {NAN, NAN}}
        : threshold->metric == THRESHOLD_FAILED_REQUESTS
            ? precision_requests(data->episodes, &data->estimate, two_sided(threshold))
            : precision_estimate(data->episodes, &data->estimate, two_sided(threshold));
    const double scale =
        (threshold->metric == THRESHOLD_DOWNTIME ? downtime_s_per_year(1) : 1) / data->unit;
    if (decompose_is_lower_bound(&data->estimate) &&
        (estimate.is_bound || !is_upper_limit(threshold) ||
         threshold_holds(threshold, estimate.unavailability * scale))) {
        return outcome; /* a lower bound can only exceed an upper limit */
    }
    if (estimate.is_bound) {
        outcome.observed = is_upper_limit(threshold) ? estimate.interval.high * scale : (double)NAN;
    } else {
        outcome.observed = estimate.unavailability * scale;
    }
    outcome.interval.low = estimate.interval.low * scale;
    outcome.interval.high = estimate.interval.high * scale;
    return outcome;
}

/* Of cells that differ alike in all seeds, as a rule by nothing, the spread is zero and says
 * nothing: known is a bound on the share of seeds in which they differ otherwise, and no seed can
 * be farther away than always up is from always down. */
static struct threshold_outcome difference(const struct threshold *threshold,
                                           const struct mean *mean)
{
    struct threshold_outcome outcome = nothing();
    if (mean->count < 2) {
        return outcome;
    }
    struct interval interval = mean->interval;
    if (mean->deviation == 0) {
        const double confidence = threshold->confidence > 0 ? threshold->confidence : 0.95;
        const double different = bound_upper(0, mean->count, confidence);
        interval.low = mean->mean - different * (1 + mean->mean);
        interval.high = mean->mean + different * (1 - mean->mean);
    }
    if (threshold->metric == THRESHOLD_AVAILABILITY) {
        outcome.observed = 0 - mean->mean; /* and not the zero with a sign */
        outcome.interval = (struct interval){0 - interval.high, 0 - interval.low};
        return outcome;
    }
    const double scale = threshold->metric == THRESHOLD_DOWNTIME ? downtime_s_per_year(1) : 1;
    outcome.observed = mean->mean * scale;
    outcome.interval = (struct interval){interval.low * scale, interval.high * scale};
    return outcome;
}

/* Maxima and percentiles of a hop are those of the worst run. The rest are ratios of sums. */
static struct threshold_outcome of_hop(const struct threshold *threshold,
                                       const struct threshold_data *data,
                                       struct boot_sample *sample)
{
    const double *parts = data->values.items;
    const double *wholes = data->wholes.items;
    struct threshold_outcome worst = nothing();
    const bool is_share = threshold_is_share(threshold);
    double whole = 0;
    for (uint32_t i = 0; i < data->values.count; i++) {
        worst.observed = fmax(worst.observed, parts[i]);
        boot_sample_add(sample, boot_of_value(data, i),
                        is_share ? fmin(parts[i], wholes[i]) : parts[i], wholes[i]);
        whole += wholes[i];
    }
    if (data->why_absent != NULL || whole == 0) {
        return nothing();
    }
    if (threshold->aggregation == THRESHOLD_MAX || threshold->aggregation == THRESHOLD_MED ||
        threshold->aggregation == THRESHOLD_PERCENTILE) {
        return worst;
    }
    return ratio_of(threshold, sample);
}

/* The share of failed runs, or that of stuck runs among the conclusive ones. */
static struct threshold_outcome bad_runs(const struct threshold *threshold,
                                         const struct threshold_data *data,
                                         struct boot_sample *sample)
{
    for (uint32_t i = 0; i < data->runs.count; i++) {
        const struct threshold_run *run = vec_at(&data->runs, i);
        if (threshold_rule(threshold)->source == SOURCE_FAILED_RUNS) {
            boot_sample_add(sample, run->boot, run->is_failed, 1);
        } else if (run->four_arms == TALLY_STUCK || run->four_arms == TALLY_STABLE) {
            boot_sample_add(sample, run->boot, run->four_arms == TALLY_STUCK, 1);
        }
    }
    return share_of_runs(threshold, sample);
}

/* Adds the runs that it uses to the empty `sample`. */
static struct threshold_outcome observe(const struct threshold *threshold,
                                        const struct threshold_data *data,
                                        struct boot_sample *sample)
{
    if (threshold->is_difference) {
        return difference(threshold, &data->difference);
    }
    switch (data->is_of_hop ? SOURCE_HOP : threshold_rule(threshold)->source) {
    case SOURCE_HOP:
        return of_hop(threshold, data, sample);
    case SOURCE_LATENCY:
        return latency_with_waits(threshold, data, 0);
    case SOURCE_VISIBILITY:
        return visibility(threshold, data);
    case SOURCE_RECOVERY:
        return recovery(threshold, data, sample);
    case SOURCE_STUCK_RUNS:
    case SOURCE_FAILED_RUNS:
        return bad_runs(threshold, data, sample);
    case SOURCE_TOTALS:
        return ratio(threshold, data, sample);
    case SOURCE_RUN_METRIC:
        return shown(threshold, data, sample);
    case SOURCE_ESTIMATE:
        return estimated(threshold, data);
    }
    UNREACHABLE();
}

/* Is the value about operations, and were most of them under way when their runs ended? */
static bool is_cut_short(const struct threshold *threshold, const struct threshold_data *data)
{
    uint64_t offered = 0;
    uint64_t cut_off = 0;
    for (uint32_t i = 0; i < data->runs.count; i++) {
        const struct threshold_run *run = vec_at(&data->runs, i);
        offered += run->offered;
        cut_off += run->cut_off;
    }
    return !threshold->is_difference && threshold_rule(threshold)->is_of_operations &&
           cut_off > offered;
}

/* Could the verdict differ if no caller had given up? */
static bool depends_on_timeouts(const struct threshold *threshold,
                                const struct threshold_data *data, bool holds)
{
    if (threshold->metric != THRESHOLD_LATENCY) {
        return !holds && !threshold->is_difference && threshold_needs_patience(threshold, data);
    }
    if (!data->is_of_hop) {
        return holds !=
               threshold_holds(threshold, latency_with_waits(threshold, data, INT64_MAX).observed);
    }
    const double tail = threshold->aggregation == THRESHOLD_AVG ? 0
                        : threshold->aggregation == THRESHOLD_MED
                            ? 0.5
                            : 1 - (threshold->percentile_milli / 100000.0);
    return data->abandoned > tail && holds != threshold_holds(threshold, INFINITY);
}

struct threshold_outcome threshold_judge(const struct threshold *threshold,
                                         const struct threshold_data *data)
{
    ASSERT(threshold != NULL);
    ASSERT(data != NULL);
    struct boot_sample sample;
    boot_sample_init(&sample);
    struct threshold_outcome outcome = observe(threshold, data, &sample);
    boot_sample_release(&sample);
    if (is_cut_short(threshold, data)) {
        outcome.reason = "most requests were in flight when their runs ended: raise time.limit";
    } else if (isnan(outcome.observed) && data->is_of_hop) {
        outcome.reason = data->why_absent != NULL
                             ? data->why_absent
                             : "the hop had no requests or responses to measure after the warm-up";
    } else if (isnan(outcome.observed) && !threshold->is_difference) {
        const struct metric_rule *rule = threshold_rule(threshold);
        outcome.reason = rule->is_of_operations && data->runs.count == 0 ? "no run has finished"
                                                                         : rule->why_absent;
    } else if (depends_on_timeouts(threshold, data, threshold_holds(threshold, outcome.observed))) {
        outcome.is_timed_out = true;
        outcome.reason = data->is_of_hop
                             ? "the caller abandoned requests, so their latency is unknown. Raise "
                               "its timeout, which for a load is client.timeout"
                             : "requests timed out too early to decide it. Raise client.timeout "
                               "and client.deadline above the limit on latency";
    }
    if (isnan(outcome.observed) || outcome.reason != NULL) {
        outcome.verdict = THRESHOLD_UNDECIDED;
        return outcome;
    }
    outcome.verdict =
        threshold_holds(threshold, outcome.observed) ? THRESHOLD_HELD : THRESHOLD_CROSSED;
    if (threshold->confidence > 0 && outcome.verdict == THRESHOLD_HELD) {
        /* A NaN fails every comparison: without an interval nothing is decided. */
        double end = is_upper_limit(threshold) ? outcome.interval.high : outcome.interval.low;
        if (!threshold_holds(threshold, end)) {
            outcome.verdict = THRESHOLD_UNDECIDED;
        }
    }
    return outcome;
}
