/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The length of an outage is divided between the two nearest steps of the budget. That keeps its
 * mean, however short it is. */
#include "analysis/fleet/objective.h"

#include "analysis/fleet/estimators.h"
#include "analysis/fleet/failure_kinds.h"
#include "analysis/fleet/fleet_tiers.h"
#include "analysis/fleet/markov.h"

#include <gsl/gsl_cdf.h>
#include <math.h>

#define STEPS     512
#define QUANTILES 128
#define HOUR_NS   3.6e12

struct period {
    double hours;
    double step_h;
    double counts[STEPS + 1]; /* the expected outages of each length in steps */
    double longer;            /* those that exceed the budget alone */
    double fixed_h;           /* of steady errors */
    struct {
        double count;
        double cost_h;
    } planned[2];
    uint32_t planned_count;
};

/* Outages that end with the first of several repairs. */
struct source {
    double per_h;
    double mean_h;             /* of their cost */
    const struct dist *repair; /* gives only the shape; NULL: exponential */
    uint32_t repairs;
};

/* For each step, the share of the source's cost that accrues later in an outage. */
static void find_tails(const struct period *period, const struct source *source, double *tails)
{
    const bool is_exponential = source->repair == NULL || source->repair->kind == DIST_EXPONENTIAL;
    double times[QUANTILES];
    double sum = 0;
    for (uint64_t k = 0; k < QUANTILES && !is_exponential; k++) {
        times[k] =
            (double)dist_quantile(source->repair, (2 * k + 1) * (RNG_ALWAYS / QUANTILES / 2));
        sum += times[k];
    }
    for (uint32_t i = 0; i <= STEPS + 1; i++) {
        if (is_exponential || sum == 0) {
            tails[i] = gsl_cdf_exponential_Q(i * period->step_h, source->mean_h);
            continue;
        }
        const double time = i * period->step_h / source->mean_h / source->repairs * sum / QUANTILES;
        double later = 0;
        for (uint32_t k = 0; k < QUANTILES; k++) {
            later += fmax(0, times[k] - time);
        }
        tails[i] = pow(later / sum, source->repairs);
    }
}

/* The second term of each sum is an outage that is in progress when the period begins. */
static void add_source(struct period *period, struct source source)
{
    const double share = source.per_h * source.mean_h;
    const double steps = period->hours / period->step_h;
    double tails[STEPS + 2];
    if (!(source.per_h > 0 && source.mean_h > 0)) {
        return;
    }
    find_tails(period, &source, tails);
    for (uint32_t i = 1; i <= STEPS; i++) {
        period->counts[i] +=
            share * (steps * fmax(0, tails[i - 1] - (2 * tails[i]) + tails[i + 1]) + tails[i] -
                     tails[i + 1]);
    }
    period->longer += share * (steps * (tails[STEPS] - tails[STEPS + 1]) + tails[STEPS + 1]);
}

static void add_outage(struct period *period, struct source source)
{
    const double steps = source.mean_h / period->step_h;
    const double count = source.per_h * period->hours;
    if (steps >= STEPS) {
        period->longer += count;
    } else if (steps > 0) {
        period->counts[(uint32_t)steps] += count * (floor(steps) + 1 - steps);
        period->counts[(uint32_t)steps + 1] += count * (steps - floor(steps));
    }
}

/* ---------------------------------------------------------------------------- the failure model */

/* The share of the requests that fail while the group lacks its quorum. */
static double failing_without(const struct decompose_report *report, uint32_t group)
{
    double rates = 0;
    double served = 0;
    for (uint32_t i = 0; report != NULL && i < report->fleet.class_count; i++) {
        const struct decompose_class *class_ = &report->fleet.classes[i];
        const struct decompose_state *state = &report->states[i];
        if (class_->group == group && !decompose_is_up(class_, report->fleet.needed) &&
            report->sums[i].count > 0) {
            rates += class_->rate;
            served += class_->rate * ((double)state->episodes - state->failing) /
                      (double)report->sums[i].count;
        }
    }
    return rates > 0 ? 1 - (served / rates) : 1;
}

/* The outages that `all` has beyond those of `known`, which it then replaces. */
static struct source further(struct fleet_product *known, struct fleet_product all, double failing)
{
    const double per_h = all.outages_per_h - known->outages_per_h;
    const double down = all.unavailability - known->unavailability;
    *known = all;
    return (struct source){.per_h = per_h, .mean_h = failing * down / per_h, .repairs = 1};
}

/* The causes have outages of very different lengths, so they are added one at a time. */
static bool add_first_group(struct period *period, const struct spec_fleet *fleet,
                            struct spec_service service, const struct decompose_report *report)
{
    const uint32_t states_max =
        fleet->objective.is_stated ? MARKOV_STATES_MAX : ESTIMATE_QUICK_STATES;
    const double failing = failing_without(report, 0);
    const int64_t failover_ns = report == NULL ? service.failover_ns : 0;
    struct fleet_product known = {0};
    struct spec_fleet stage = failure_kinds_merge(fleet);
    service.failover_ns = 0;
    stage.services = &service;
    stage.service_count = 1;
    stage.node_group_count = stage.external_count = 0;
    for (uint32_t k = 0; k < SPEC_GROUP_KINDS; k++) {
        stage.groups[k].count = 0;
    }
    struct source source = further(&known, estimate_quickly(&stage, states_max), failing);
    source.repair = &fleet->repair;
    source.repairs = fleet->machines - service.needed + 1;
    add_source(period, source);
    for (uint32_t k = 0; fleet->groups[k].count > 0; k++) {
        stage.groups[k] = fleet->groups[k];
        source = further(&known, estimate_quickly(&stage, states_max), failing);
        const uint32_t members =
            (fleet->machines + stage.groups[k].count - 1) / stage.groups[k].count;
        const bool is_fatal = fleet->machines - members < service.needed;
        source.repair = is_fatal ? &fleet->groups[k].repair : NULL;
        add_source(period, source);
    }
    if (failover_ns > 0) {
        service.failover_ns = failover_ns;
        const struct fleet_product all = estimate_quickly(&stage, states_max);
        const double mean_h = (double)failover_ns / HOUR_NS;
        add_source(period, (struct source){(all.unavailability - known.unavailability) / mean_h,
                                           .mean_h = mean_h});
        known = all;
    }
    return !isnan(known.outages_per_h);
}

static void add_tiers(struct period *period, const struct spec_fleet *fleet,
                      const struct spec_service *service, const struct decompose_report *report)
{
    struct spec_fleet unzoned = *fleet;
    unzoned.zones.count = 0;
    for (uint32_t i = 0; i < fleet_tier_count(fleet); i++) {
        const double failing =
            i < fleet->node_group_count ? failing_without(report, fleet->node_groups[i].group) : 1;
        struct fleet_product known = {0};
        add_source(period, further(&known, fleet_tier(&unzoned, service, i), failing));
        add_source(period, further(&known, fleet_tier(fleet, service, i), failing));
    }
}

static void add_class(struct period *period, const struct spec_fleet *fleet,
                      const struct decompose_report *report, uint32_t index)
{
    const struct decompose_class *class_ = &report->fleet.classes[index];
    const struct decompose_state *state = &report->states[index];
    const struct stratum *stratum = &report->strata[index];
    const double count = (double)report->sums[index].count;
    if (decompose_is_planned(class_->kind)) {
        ASSERT(period->planned_count < ARRAY_COUNT(period->planned));
        period->planned[period->planned_count].count = class_->rate * period->hours;
        period->planned[period->planned_count++].cost_h =
            report->estimate.terms[index].share / class_->rate;
        return;
    }
    const double usual_h = report->estimate.steady * report->sums[index].up_h / count;
    for (uint32_t k = 0; k < stratum->count; k++) {
        if (!state->is_lasting[k]) {
            add_outage(period, (struct source){class_->rate / count,
                                               .mean_h = stratum->samples[k].value - usual_h});
        }
    }
    add_source(period, (struct source){class_->rate * (double)state->episodes / count,
                                       state->cost_h / (double)state->episodes,
                                       class_->group == 0 ? &fleet->repair : NULL,
                                       fleet->machines - class_->after});
}

/* -------------------------------------------------------------------------------------- the sum */

/* For each step, the probability that the outages add up to more. */
static void find_excess(const struct period *period, double *excess)
{
    double chances[STEPS + 1];
    double count = period->longer;
    for (uint32_t i = 1; i <= STEPS; i++) {
        count += period->counts[i];
    }
    chances[0] = exp(-count);
    excess[0] = -expm1(-count);
    for (uint32_t sum = 1; sum <= STEPS; sum++) {
        double weighted = 0;
        for (uint32_t i = 1; i <= sum; i++) {
            weighted += i * period->counts[i] * chances[sum - i];
        }
        chances[sum] = weighted / sum;
        excess[sum] = fmax(excess[sum - 1] - chances[sum], -expm1(-period->longer));
    }
}

/* A period has one of two numbers of rollouts, and likewise of drains. */
static double miss_chance(const struct period *period)
{
    double excess[STEPS + 1];
    double chance = 0;
    find_excess(period, excess);
    for (uint32_t mask = 0; mask < 1U << period->planned_count; mask++) {
        double weight = 1;
        double used_h = period->fixed_h;
        for (uint32_t i = 0; i < period->planned_count; i++) {
            const double count = floor(period->planned[i].count) + (mask >> i & 1);
            weight *= 1 - fabs(count - period->planned[i].count);
            used_h += count * period->planned[i].cost_h;
        }
        const double left = STEPS - fmax(0, used_h / period->step_h);
        chance += weight * (left < 0 ? 1 : excess[(uint32_t)left]);
    }
    return chance;
}

double objective_miss_chance(const struct spec_fleet *fleet, uint32_t service,
                             const struct decompose_report *report)
{
    const struct spec_objective *objective = &fleet->objective;
    const struct decompose_report *costs =
        report == NULL || objective->is_by_time ? report : report->requests;
    struct period period = {.hours = (double)objective->period_ns / HOUR_NS};
    period.step_h = period.hours * (1 - (double)objective->target / (double)RNG_ALWAYS) / STEPS;
    if (fleet->placement.is_asked || (report != NULL && costs == NULL) ||
        !add_first_group(&period, fleet, fleet->services[service], costs)) {
        return NAN;
    }
    add_tiers(&period, fleet, &fleet->services[service], costs);
    for (uint32_t i = 0; costs != NULL && i < costs->fleet.class_count; i++) {
        if (costs->sums[i].count > 0) {
            add_class(&period, fleet, costs, i);
        }
    }
    period.fixed_h = costs != NULL ? costs->estimate.steady * period.hours : 0;
    return miss_chance(&period);
}
