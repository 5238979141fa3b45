/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The advice predicts a half-width in Bernstein's form: one term for the variance, and one for the
 * largest contribution of a single episode. The prediction must meet the target for every plausible
 * true value. A value above the estimate is attributed to outages as long as the window, which add
 * the most variance. */
#include "analysis/fleet/precision.h"

#include "analysis/fleet/estimators.h"
#include "sim/base/base.h"
#include "sim/base/units.h"

#include <math.h>

#define FREEDOM_MANY 1e6
#define SEEDS_MAX    100000
#define CANDIDATES   32 /* plausible true values */

/* Half-widths of the parts that do not come from the classes' episodes. */
static double steady_half(const struct decompose_report *report, double confidence)
{
    const double freedom = fmin(fmax(2 * (double)report->steady.hits, 1), FREEDOM_MANY);
    return report->estimate.steady_error * estimators_quantile_t(confidence, freedom);
}

static double fleet_half(const struct decompose_report *report, double confidence)
{
    const double freedom = report->fleet.down_freedom;
    return report->estimate.fleet_error *
           estimators_quantile_t(confidence, freedom > 0 ? freedom : FREEDOM_MANY);
}

struct estimate precision_estimate(const struct decompose_report *report,
                                   const struct estimate_sums *sums, double confidence)
{
    struct estimate estimate = estimate_of(sums, confidence);
    if (report == NULL) {
        return estimate;
    }
    ASSERT(sums->method == ESTIMATE_DECOMPOSE);
    double observed = 0;
    for (uint32_t i = 0; i < report->fleet.class_count; i++) {
        const struct decompose_sums *own = &report->sums[i];
        observed += report->fleet.classes[i].rate * own->outage_h / fmax((double)own->count, 1);
    }
    const struct interval outages =
        stratified_interval(report->strata, report->fleet.class_count, confidence);
    const double rest = hypot(steady_half(report, confidence), fleet_half(report, confidence)) +
                        report->extras[EXTRA_EXTRAPOLATED];
    const double value = estimate.unavailability;
    const double high =
        value + fmax(0, outages.high - observed) + rest + report->extras[EXTRA_UNTRIED];
    estimate.interval.low = fmax(0, value - fmax(0, observed - outages.low) - rest);
    estimate.interval.high = decompose_is_lower_bound(sums) ? 1 : fmin(1, high);
    estimate.interval_method = "stratified betting";
    estimate.half_width =
        value > 0 ? fmax(estimate.interval.high - value, value - estimate.interval.low) / value
                  : (double)INFINITY;
    return estimate;
}

struct estimate precision_requests(const struct decompose_report *report,
                                   const struct estimate_sums *sums, double confidence)
{
    if (report == NULL || report->requests == report) {
        return precision_estimate(report, sums, confidence);
    }
    if (report->requests == NULL) {
        return (struct estimate){.unavailability = NAN, .interval = {NAN, NAN}};
    }
    struct estimate_sums own = *sums;
    decompose_deliver(&report->requests->estimate, &own);
    own.weight_max = sums->weight_max;
    return precision_estimate(report->requests, &own, confidence);
}

double precision_discarded(const struct decompose_report *report)
{
    double sum = 0;
    for (uint32_t i = 0; i < report->fleet.class_count; i++) {
        const struct stratum *stratum = &report->strata[i];
        const uint64_t discarded = report->sums[i].unsettled + report->sums[i].idle;
        sum += stratum->weight * stratum->max * (double)discarded / fmax(stratum->count, 1);
    }
    return sum;
}

/* The inputs of a prediction that do not depend on the new number of episodes. */
struct forecast {
    const struct decompose_report *report;
    double confidence;
    double target; /* relative half-width */
    double value;  /* the estimate */
    double low;    /* the plausible true values */
    double high;
    double seeds;    /* of the estimate */
    double reserved; /* episodes per seed that the classes get in any case */
    uint32_t floors[DECOMPOSE_CLASSES_MAX];
    double shares[DECOMPOSE_CLASSES_MAX]; /* of the other episodes, at least */
};

static double fleet_half_after(const struct forecast *forecast, double seeds)
{
    return fleet_half(forecast->report, forecast->confidence) * sqrt(forecast->seeds / seeds);
}

static bool is_enough(const struct forecast *forecast, double count, double seeds)
{
    const struct decompose_report *report = forecast->report;
    const double evidence = log(2 / (1 - forecast->confidence));
    const double growth = count * seeds / fmax((double)report->estimate.episodes, 1);
    double rest = precision_discarded(report) +
                  hypot(steady_half(report, forecast->confidence) / sqrt(growth),
                        fleet_half_after(forecast, seeds));
    double variance = 0;
    double step = 0;
    for (uint32_t i = 0; i < report->fleet.class_count; i++) {
        const struct stratum *stratum = &report->strata[i];
        const double span = stratum->weight * (stratum->max - stratum->min);
        const double error = report->estimate.terms[i].error;
        const double episodes =
            seeds * fmax(forecast->floors[i], forecast->shares[i] * (count - forecast->reserved));
        if (forecast->floors[i] == 0) {
            rest += span;
            continue;
        }
        step = fmax(step, span / episodes);
        variance += isnan(error) ? 0 : error * error * (double)report->sums[i].count / episodes;
    }
    for (uint32_t i = 0; i <= CANDIDATES; i++) {
        const double truth =
            forecast->low * pow(forecast->high / forecast->low, (double)i / CANDIDATES);
        const double own = truth < forecast->value ? variance * truth / forecast->value
                                                   : variance + (truth - forecast->value) * step;
        if (sqrt(2 * evidence * own) + evidence * step / STRATIFIED_STAKE_MAX + rest >
            forecast->target * truth) {
            return false;
        }
    }
    return true;
}

/* The next larger integer with at most two significant digits. */
static double next_round(double number)
{
    double unit = 1;
    while (number >= 100 * unit) {
        unit *= 10;
    }
    return (floor(number / unit) + 1) * unit;
}

struct precision_advice precision_advise(const struct decompose_report *report,
                                         const struct spec_fleet *fleet,
                                         const struct estimate *estimate, uint64_t seeds)
{
    const double value = estimate->unavailability;
    struct precision_advice advice = {.longest_s = report->longest_h * 3600};
    const int64_t window_ns = (int64_t)fmax(1, ceil(2 * advice.longest_s)) * NS_PER_S;
    advice.window_ns =
        !fleet->episodes.is_window_automatic && window_ns <= fleet->episodes.window_ns / 2
            ? window_ns
            : 0;
    if (!(value > 0)) {
        return advice;
    }
    struct forecast forecast = {.report = report,
                                .confidence = (double)fleet->confidence_millionths / 1e6,
                                .target = (double)fleet->half_width_millionths / 1e6,
                                .value = value,
                                .low = fmax(value / 4, value - 2 * report->estimate.error),
                                .high = estimate->interval.high,
                                .seeds = fmax((double)seeds, 1)};
    decompose_least_shares(&report->fleet, fleet->episodes.pilot > 0, forecast.shares);
    for (uint32_t i = 0; i < report->fleet.class_count; i++) {
        forecast.floors[i] = decompose_episodes_min(&report->fleet, i);
        forecast.reserved += forecast.floors[i];
    }
    double count = fleet->episodes.count;
    double runs = forecast.seeds;
    while (runs <= SEEDS_MAX && !is_enough(&forecast, count, runs)) {
        /* Only more seeds improve a simulated failure model. */
        if (count < SPEC_EPISODES_MAX &&
            fleet_half_after(&forecast, runs) <= forecast.target * forecast.low / 2) {
            count = next_round(count);
        } else {
            runs = next_round(runs);
        }
    }
    advice.count = runs <= SEEDS_MAX ? (uint32_t)count : 0;
    advice.seeds = runs <= SEEDS_MAX ? (uint64_t)runs : 0;
    return advice;
}
