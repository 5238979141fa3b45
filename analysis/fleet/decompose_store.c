/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The fleet by itself is computed anew from the spec, or simulated anew with the same seeds: the
 * file has only what was measured.
 *
 * The plain comparison of a validation is made only when the quorum should have been lost often
 * enough: a mean of five outages has no interval. The other one holds the excess of outages over
 * lost quorums against that of the decomposition, so the share without a quorum cancels out. */
#include "analysis/fleet/decompose_store.h"

#include "analysis/fleet/episode_judge.h"
#include "analysis/fleet/episode_validation.h"
#include "analysis/fleet/estimators.h"
#include "analysis/fleet/failure_kinds.h"
#include "analysis/fleet/fleet_quorum.h"
#include "sim/base/base.h"
#include "sim/base/vec.h"
#include "sim/spec/verdict.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define CYCLES_MIN   10 /* of a validation: fewer say nothing */
#define LOSSES_MIN   20 /* of the quorum: with fewer, plain sums of what clients saw say nothing */
#define SEEDS_MAX    64 /* whose fleets are simulated again, where they are */
#define ALONE_CYCLES 20000 /* of the fleet by itself */
#define ERRORS_MAX   4
#define FREEDOM_MANY 1e6 /* of a variance that is known */
#define METRIC_NAMED ", (SELECT value FROM metric m WHERE m.run_id=e.run_id AND m.name='"

struct loader {
    struct decompose_report *report;
    uint64_t seeds[SEEDS_MAX]; /* the first ones */
    uint32_t seed_count;
    uint64_t rows;
    bool counts_requests;
    bool has_other_costs; /* the failed requests of some episode are not its downtime */
    bool lacks_shares;
    double steady_error;
    struct vec flags[DECOMPOSE_CLASSES_MAX];   /* bool, for decompose_state.is_lasting */
    struct vec samples[DECOMPOSE_CLASSES_MAX]; /* struct stratum_sample, of each class */
    struct {
        struct decompose_stuck worst;
        double worst_h;
        double lasting_h_max;  /* the most that an outage until a repair can cost */
        double share_errors_h; /* the sum of EPISODE_METRIC_FAILED_ERROR */
    } classes[DECOMPOSE_CLASSES_MAX];
};

static bool look_for_leader(void *context, const struct results_row *row)
{
    struct loader *loader = context;
    loader->report->has_leader = row->values[0].integer == 0;
    loader->rows = (uint64_t)row->values[1].integer;
    return true;
}

static bool on_seed(void *context, const struct results_row *row)
{
    struct loader *loader = context;
    loader->seeds[loader->seed_count++] = strtoull(row->values[0].text, NULL, 16);
    return loader->seed_count < SEEDS_MAX;
}

static struct decompose_sums *sums_of(struct decompose_report *report, const char *name)
{
    for (uint32_t i = 0; i < report->fleet.class_count; i++) {
        char own[DECOMPOSE_NAME_SIZE];
        decompose_class_name(&report->fleet.classes[i], own);
        if (strcmp(own, name) == 0) {
            return &report->sums[i];
        }
    }
    return NULL;
}

static void name_episode(const struct results_value *values, struct decompose_stuck *finding)
{
    snprintf(finding->label, sizeof(finding->label), "%.31s#%lld", values[0].text,
             (long long)values[1].integer);
    finding->seed = strtoull(values[8].text, NULL, 16);
}

enum {
    AT_FAILED = 10,
    AT_SHARE,
    AT_STEADY,
    AT_STEADY_ERROR,
    AT_OVERLOADED,
    AT_FAILED_ERROR,
    AT_LOST
};

/* Notes what the state after the episode costs, and returns the episode's whole cost in hours. */
static double take_cost(struct loader *loader, ptrdiff_t index, const struct results_value *values,
                        bool is_lasting)
{
    struct decompose_state *state = &loader->report->states[index];
    const bool has_other = values[AT_FAILED].type != RESULTS_NULL;
    const bool has_share = values[AT_SHARE].type != RESULTS_NULL;
    const bool lasts = loader->counts_requests ? has_share : is_lasting;
    const double cost_h = (loader->counts_requests && has_other ? values[AT_FAILED].real
                                                                : (double)values[4].integer) /
                          3.6e12;
    loader->has_other_costs |= has_other || has_share || values[AT_STEADY].type != RESULTS_NULL;
    loader->lacks_shares |= is_lasting && !has_share;
    state->is_overloaded |= values[AT_OVERLOADED].type != RESULTS_NULL;
    state->read_back += values[AT_LOST].type != RESULTS_NULL;
    if (values[AT_LOST].type != RESULTS_NULL && values[AT_LOST].real > 0 && state->lost++ == 0) {
        name_episode(values, &state->first_loss);
    }
    vec_append(&loader->flags[index], &lasts);
    if (loader->counts_requests && values[AT_FAILED_ERROR].type != RESULTS_NULL) {
        loader->classes[index].share_errors_h += values[AT_FAILED_ERROR].real / 3.6e12;
    }
    if (lasts) {
        /* A share is itself an estimate, so the interval allows for twice as much. */
        const double most_h =
            loader->counts_requests ? cost_h / fmax(values[AT_SHARE].real, 0.5) : cost_h;
        state->episodes++;
        state->failing += has_share ? values[AT_SHARE].real : 1;
        state->cost_h += cost_h;
        loader->classes[index].lasting_h_max = fmax(loader->classes[index].lasting_h_max, most_h);
    }
    return cost_h;
}

static void take_steady(struct loader *loader, const struct results_value *values)
{
    const double hours = (double)values[6].integer / 3.6e12;
    double down_h = (double)values[7].integer / 3.6e12;
    if (values[AT_STEADY].type != RESULTS_NULL) {
        down_h = loader->counts_requests ? values[AT_STEADY].real * hours : down_h;
        loader->steady_error =
            down_h > 0 && down_h < hours ? values[AT_STEADY_ERROR].real : loader->steady_error;
    }
    decompose_add_steady(&loader->report->steady, hours, down_h);
}

static bool on_row(void *context, const struct results_row *row)
{
    struct loader *loader = context;
    struct decompose_report *report = loader->report;
    const struct results_value *values = row->values;
    struct decompose_sums *sums = sums_of(report, values[0].text);
    const bool has_struck = values[2].integer != 0;
    const bool is_settled = values[3].type != RESULTS_NULL;
    const bool is_lasting = is_settled && values[3].integer == 0 && values[9].type != RESULTS_NULL;
    /* unsettled: not stored */
    const bool is_recovered = !is_settled || values[3].integer != 0 || is_lasting;
    report->idle += has_struck ? 0 : 1;
    if (sums == NULL) {
        return true;
    }
    const ptrdiff_t index = sums - report->sums;
    const double cost_h = take_cost(loader, index, values, is_lasting);
    const struct stratum_sample sample = {
        has_struck && is_settled ? cost_h : (double)NAN,
        values[1].integer % decompose_round_size(&report->fleet.classes[index]) != 0};
    vec_append(&loader->samples[index], &sample);
    if (!has_struck) {
        sums->idle++;
        return true;
    }
    const struct decompose_episode episode = {
        .outage_h = cost_h,
        .up_h = (double)values[5].integer / 3.6e12,
        .recovery_h = values[9].type == RESULTS_INTEGER ? (double)values[9].integer / 3.6e12 : 0,
        .is_settled = is_settled,
        .is_recovered = is_recovered,
    };
    struct decompose_episode counted = episode;
    counted.recovery_h = is_lasting ? 0 : episode.recovery_h; /* the next transition ends it */
    decompose_add(sums, &counted);
    report->lasting += is_lasting;
    if (is_settled && (sums->count == 1 || episode.outage_h > loader->classes[index].worst_h)) {
        loader->classes[index].worst_h = episode.outage_h;
        name_episode(values, &loader->classes[index].worst);
    }
    report->longest_h = fmax(report->longest_h, fmax(episode.outage_h, episode.recovery_h));
    take_steady(loader, values);
    struct decompose_stuck *finding = NULL;
    if (!is_settled && report->unsettled.label[0] == '\0') {
        finding = &report->unsettled;
    } else if (is_settled && !is_recovered && report->stuck_count < DECOMPOSE_STUCK_MAX) {
        finding = &report->stuck[report->stuck_count++];
    }
    if (finding != NULL) {
        name_episode(values, finding);
    }
    return true;
}

static void sum_up(struct decompose_report *report)
{
    const struct decompose_fleet *fleet = &report->fleet;
    for (uint32_t kind = 0; kind < DECOMPOSE_KIND_COUNT; kind++) {
        struct decompose_part part = {.kind = (enum decompose_kind)kind};
        double variance = 0;
        for (uint32_t i = 0; i < fleet->class_count; i++) {
            const struct decompose_term *term = &report->estimate.terms[i];
            if (fleet->classes[i].kind != part.kind) {
                continue;
            }
            part.rate_per_h += fleet->classes[i].rate;
            part.episodes += report->sums[i].count + report->sums[i].unsettled;
            part.share += term->share;
            variance += isnan(term->error) ? 0 : term->error * term->error;
        }
        part.error = sqrt(variance);
        part.outage_h = part.episodes > 0 ? part.share / part.rate_per_h : (double)NAN;
        if (part.rate_per_h > 0) {
            report->parts[report->part_count++] = part;
        }
    }
}

/* An outage until a repair continues through the transitions of other nodes. It occurs only in the
 * episodes that begin with the right node down, which the few episodes of such a class can miss. */
static double lasting_h_max(const struct loader *loader, const struct spec_fleet *spec,
                            uint32_t index)
{
    const struct decompose_fleet *fleet = &loader->report->fleet;
    const struct decompose_class *own = &fleet->classes[index];
    const uint32_t machines = episode_machines_of(spec, own);
    double most_h = loader->classes[index].lasting_h_max;
    if (most_h > 0 || own->before == machines || own->after == machines ||
        !decompose_is_up(own, fleet->needed)) {
        return most_h;
    }
    for (uint32_t i = 0; i < fleet->class_count; i++) {
        const struct decompose_class *other = &fleet->classes[i];
        if (other->group == own->group && other->after >= own->after &&
            decompose_is_up(other, fleet->needed)) {
            most_h = fmax(most_h, loader->classes[i].lasting_h_max);
        }
    }
    return most_h;
}

/* The order of the seeds does not depend on how the runs were scheduled or merged. */
static bool load_episodes(struct results *results, int64_t cell_id, const struct run_spec *spec,
                          struct arena *arena, struct loader *loader, struct err *err)
{
    struct decompose_report *report = loader->report;
    for (uint32_t i = 0; i < report->fleet.class_count; i++) {
        vec_init(&loader->samples[i], sizeof(struct stratum_sample), UINT32_MAX);
        vec_init(&loader->flags[i], sizeof(bool), UINT32_MAX);
    }
    const bool is_fine = results_query_id(
        results,
        "SELECT class, number, struck, recovered, outage_ns, e.up_ns, steady_ns, "
        "steady_down_ns, seed, e.recovery_ns" METRIC_NAMED EPISODE_METRIC_FAILED
        "'||e.ord)" METRIC_NAMED EPISODE_METRIC_SHARE "'||e.ord)" METRIC_NAMED EPISODE_METRIC_STEADY
        "')" METRIC_NAMED EPISODE_METRIC_STEADY_ERROR "')" METRIC_NAMED EPISODE_METRIC_OVERLOADED
        "'||e.class)" METRIC_NAMED EPISODE_METRIC_FAILED_ERROR
        "'||e.ord)" METRIC_NAMED EPISODE_METRIC_LOST "'||e.ord) "
        "FROM episode e JOIN run USING(run_id) WHERE "
        "cell_id=CAST(?1 AS INTEGER) ORDER BY seed, ord",
        cell_id, on_row, loader, err);
    for (uint32_t i = 0; i < report->fleet.class_count; i++) {
        struct vec *samples = &loader->samples[i];
        const struct episode_limits limits = episode_limits_of(spec, &report->fleet.classes[i]);
        report->strata[i] = (struct stratum){
            .weight = report->fleet.classes[i].rate,
            .min = (double)limits.outage_ns_min / 3.6e12,
            .max = (double)limits.outage_ns_max / 3.6e12 + lasting_h_max(loader, &spec->fleet, i),
            .samples =
                arena_memdup(arena, samples->items, samples->count * sizeof(struct stratum_sample)),
            .count = samples->count};
        for (uint32_t k = 0; k < samples->count; k++) { /* an automatic window may have grown */
            struct stratum *stratum = &report->strata[i];
            stratum->min = fmin(stratum->min, stratum->samples[k].value);
            stratum->max = fmax(stratum->max, stratum->samples[k].value);
        }
        report->states[i].is_lasting =
            arena_memdup(arena, loader->flags[i].items, samples->count * sizeof(bool));
        vec_release(&loader->flags[i]);
        vec_release(samples);
    }
    return is_fine;
}

/* The time without a quorum is charged to the classes that lose it. */
static void find_costs(const struct loader *loader)
{
    struct decompose_report *report = loader->report;
    const struct decompose_fleet *fleet = &report->fleet;
    double most = 0;
    for (uint32_t i = 0; i < fleet->class_count; i++) {
        const struct decompose_class *class_ = &fleet->classes[i];
        if (report->sums[i].count == 0) {
            continue;
        }
        double cost = report->estimate.terms[i].share;
        if (!decompose_is_up(class_, fleet->needed)) {
            cost += fleet->down * class_->rate / fleet->outages_per_h;
        }
        if (cost > most || report->worst.label[0] == '\0') {
            most = cost;
            report->worst = loader->classes[i].worst;
        }
        if (class_->kind != DECOMPOSE_MACHINE_BACK) {
            const double share =
                class_->rate * report->states[i].cost_h / (double)report->sums[i].count;
            report->lasting_share += share;
            report->overload_share += report->states[i].is_overloaded ? share : 0;
        }
    }
}

/* The episodes of a class and seed pool their lasting shares, so their spread hides the sampling
 * error. It is common to them, like that of a simulated fleet, and is added to that. */
static void add_share_errors(const struct loader *loader)
{
    struct decompose_report *report = loader->report;
    for (uint32_t i = 0; i < report->fleet.class_count; i++) {
        const double error = report->fleet.classes[i].rate * loader->classes[i].share_errors_h /
                             fmax((double)report->sums[i].count, 1) / sqrt(loader->seed_count);
        report->estimate.fleet_error = hypot(report->estimate.fleet_error, error);
        report->estimate.error = hypot(report->estimate.error, error);
    }
}

struct returns_loader {
    const struct spec_fleet *fleet;
    struct decompose_returns *returns;
};

static bool take_return(void *context, const struct results_row *row)
{
    const struct returns_loader *loader = context;
    const char *label = row->values[0].text + strlen(EPISODE_METRIC_MISSED);
    char name[DECOMPOSE_NAME_SIZE];
    struct decompose_class class_;
    (void)snprintf(name, sizeof(name), "%.*s", (int)strcspn(label, "#"), label);
    if (decompose_class_parse(name, &class_) && episode_machines_of(loader->fleet, &class_) > 0) {
        struct decompose_returns *own =
            &loader->returns[fleet_slot_of(loader->fleet, class_.group)];
        own->loses_leader = class_.kind == DECOMPOSE_LEADER_LOST;
        own->read_back++;
        if (row->values[1].real > 0 && own->lost++ == 0) {
            own->first_loss.seed = 1;
            (void)snprintf(own->first_loss.label, sizeof(own->first_loss.label), "%s", label);
        }
    }
    return true;
}

/* All seeds have the same ones. */
static bool load_returns(struct results *results, int64_t cell_id, struct returns_loader loader,
                         struct err *err)
{
    memset(loader.returns, 0, (SPEC_NODE_GROUPS_MAX + 1) * sizeof(*loader.returns));
    return results_query_id(results,
                            "SELECT m.name, avg(m.value)" FLEET_METRICS_OF_CELL
                            "'" EPISODE_METRIC_MISSED "*' GROUP BY 1 ORDER BY 1",
                            cell_id, take_return, &loader, err);
}

struct trials_loader {
    const struct spec_fleet *fleet;
    struct decompose_report *report;
};

/* The state of the class with which the label begins, or NULL. */
static struct decompose_state *state_of(const struct trials_loader *loader, const char *label)
{
    char name[DECOMPOSE_NAME_SIZE];
    struct decompose_class class_;
    (void)snprintf(name, sizeof(name), "%.*s", (int)strcspn(label, "#"), label);
    const bool is_class = decompose_class_parse(name, &class_);
    for (uint32_t i = 0; is_class && i < loader->report->fleet.class_count; i++) {
        if (decompose_is_same(&loader->report->fleet.classes[i], &class_)) {
            return &loader->report->states[i];
        }
    }
    return NULL;
}

static bool take_worst(void *context, const struct results_row *row)
{
    struct decompose_state *state =
        state_of(context, row->values[0].text + strlen(EPISODE_METRIC_WORST));
    if (state != NULL) {
        state->is_tried_at_worst = true;
        state->loses_at_worst = row->values[1].real > 0;
    }
    return true;
}

/* An episode stands for the returns from the end of the previous step to that of its own. */
static bool take_early(void *context, const struct results_row *row)
{
    const struct trials_loader *loader = context;
    const char *label = row->values[0].text + strlen(EPISODE_METRIC_EARLY);
    struct decompose_state *state = state_of(loader, label);
    if (state == NULL) {
        return true;
    }
    const struct dist repair = failure_kinds_repair_of(
        loader->fleet, loader->report->fleet.classes[state - loader->report->states].group);
    const int64_t end_ns = (row->values[2].integer + row->values[3].integer) * NS_PER_MS;
    const double weight = fmax(failure_kinds_repaired_by(&repair, end_ns) - state->early, 0);
    state->early += weight;
    state->early_episodes++;
    if (row->values[1].real > 0) {
        state->early_lost += weight;
        if (state->early_losses++ == 0) {
            state->first_early_loss.seed = 1;
            (void)snprintf(state->first_early_loss.label, sizeof(state->first_early_loss.label),
                           "%s", label);
        }
    }
    return true;
}

/* The earliest return of a class is half a step after its failure. */
static bool load_trials(struct results *results, int64_t cell_id, struct trials_loader loader,
                        struct err *err)
{
    static const char early[] =
        "SELECT name, lost, away, min(away) OVER (PARTITION BY substr(name, 1, instr(name, '#'))) "
        "FROM (SELECT m.name, avg(m.value) AS lost, CAST(substr(m.name, instr(m.name, '+') + 1) AS "
        "INTEGER) AS away" FLEET_METRICS_OF_CELL "'" EPISODE_METRIC_EARLY "*' GROUP BY 1) "
        "ORDER BY away";
    return results_query_id(results, early, cell_id, take_early, &loader, err) &&
           results_query_id(results,
                            "SELECT m.name, avg(m.value)" FLEET_METRICS_OF_CELL
                            "'" EPISODE_METRIC_WORST "*' GROUP BY 1",
                            cell_id, take_worst, &loader, err);
}

/* The report has its fleet already. */
static bool load_costs(struct results *results, int64_t cell_id, const struct run_spec *spec,
                       struct arena *arena, struct loader *loader, struct err *err)
{
    struct decompose_report *report = loader->report;
    if (!load_episodes(results, cell_id, spec, arena, loader, err) ||
        !episode_extras_load(results, cell_id, report->extras, err) ||
        !load_trials(results, cell_id, (struct trials_loader){&spec->fleet, report}, err) ||
        !load_returns(results, cell_id, (struct returns_loader){&spec->fleet, report->returns},
                      err)) {
        return false;
    }
    decompose_combine(&report->fleet, report->sums, &report->steady,
                      (double)spec->fleet.episodes.window_ns / 3.6e12, &report->estimate);
    report->estimate.steady_error = fmax(report->estimate.steady_error, loader->steady_error);
    add_share_errors(loader);
    sum_up(report);
    find_costs(loader);
    return true;
}

bool decompose_load(struct results *results, int64_t cell_id, const struct run_spec *spec,
                    struct arena *arena, struct decompose_report *report, struct err *err)
{
    const struct spec_fleet *fleet = &spec->fleet;
    struct loader loader = {.report = report};
    memset(report, 0, sizeof(*report));
    if (!results_query_id(
            results,
            "SELECT count(*) FILTER (WHERE class LIKE 'machine-lost:%' AND class NOT LIKE '%@%')>0 "
            "AND NOT max(class LIKE 'leader-lost:%'), "
            "count(*) FROM "
            "episode JOIN run USING(run_id) WHERE cell_id=CAST(?1 AS INTEGER)",
            cell_id, look_for_leader, &loader, err) ||
        loader.rows == 0 ||
        !results_query_id(results,
                          "SELECT DISTINCT seed FROM run JOIN episode USING(run_id) WHERE "
                          "cell_id=CAST(?1 AS INTEGER) ORDER BY seed",
                          cell_id, on_seed, &loader, err) ||
        !decompose_fleet_mean(fleet, 0, report->has_leader, loader.seeds, loader.seed_count,
                              &report->fleet, err) ||
        !load_costs(results, cell_id, spec, arena, &loader, err)) {
        return false;
    }
    if (loader.lacks_shares || !loader.has_other_costs) {
        report->requests = loader.lacks_shares ? NULL : report;
        return true;
    }
    struct decompose_report *requests = arena_alloc(arena, sizeof(*requests));
    requests->fleet = report->fleet;
    requests->has_leader = report->has_leader;
    report->requests = requests->requests = requests;
    loader = (struct loader){
        .report = requests, .seed_count = loader.seed_count, .counts_requests = true};
    return load_costs(results, cell_id, spec, arena, &loader, err);
}

/* ----------------------------------------------------------------------------------- validation */

static const struct estimate_sums *find(const struct estimate_sums *sums, uint32_t count,
                                        const char *suffix, enum estimate_method method)
{
    for (uint32_t i = 0; i < count; i++) {
        const char *at = strchr(sums[i].service, '@');
        if (sums[i].method == method && at != NULL && strcmp(at, suffix) == 0) {
            return &sums[i];
        }
    }
    return NULL;
}

/* Half of the interval of a mean or sum, without what is not of chance. */
static double half_of(const struct estimate *estimate)
{
    return fabs(estimate->unavailability) * fabs(estimate->half_width);
}

/* The fleet with accelerated faults by itself. */
struct fast {
    struct spec_fleet spec;
    struct decompose_fleet fleet;
    struct decompose_sums sums[DECOMPOSE_CLASSES_MAX];
    bool is_right; /* without a quorum for as long as was computed */
    double error;  /* standard error of that in a run with one cycle */
};

static bool look_at_fast(const struct spec_fleet *spec, const struct decompose_report *report,
                         struct fast *fast)
{
    struct estimate_sums alone;
    struct err err = {0};
    fast->spec = decompose_accelerated(spec);
    if (!decompose_fleet(&fast->spec, 0, report->has_leader, 0, &fast->fleet, &err)) {
        return false;
    }
    decompose_translate(&report->fleet, report->sums, &fast->fleet, fast->sums);
    estimate_begin(&alone, "", ESTIMATE_CRUDE);
    episode_validation_fleet(&fast->spec, 0, ALONE_CYCLES, &alone);
    const double confidence = 0.95;
    const struct estimate estimate = estimate_of(&alone, confidence);
    if (alone.count < CYCLES_MIN || estimate.is_bound) {
        fast->is_right = true; /* nothing is known to the contrary */
        return true;
    }
    const double error =
        half_of(&estimate) / estimators_quantile_t(confidence, (double)alone.count - 1);
    fast->error = error * sqrt((double)alone.count);
    fast->is_right = fabs(estimate.unavailability - fast->fleet.down) <=
                     ERRORS_MAX * hypot(error, fast->fleet.down_error);
    return true;
}

struct allowance {
    double more; /* where clients saw more */
    double coincidence;
};

/* Do they agree when the half of the interval of what clients saw is that? */
static bool agree(const struct estimate *seen, double half, const struct estimate *said,
                  const struct allowance *allowance)
{
    const double difference = seen->unavailability - said->unavailability;
    const double explained = hypot(half, half_of(said)) + allowance->coincidence +
                             (difference > 0 ? allowance->more : 0);
    return fabs(difference) <=
           fmax(explained, said->unavailability / VERDICT_VALIDATION_RESOLUTION);
}

/* Half of the interval of what clients saw, with the luck of long repairs as it is in the fleet. */
static double half_of_plain(const struct fast *fast, const struct estimate_sums *crude,
                            const struct estimate_sums *other, double confidence)
{
    const struct estimate controlled = estimate_of(other, confidence);
    const double quantile = estimators_quantile_t(confidence, FREEDOM_MANY);
    return hypot(quantile * fast->error / sqrt((double)crude->count), half_of(&controlled));
}

static bool all_agree(const struct fast *fast, const struct estimate_sums *crude,
                      const struct estimate_sums *other, const struct estimate_sums *summed,
                      double confidence, const struct decompose_validation *validation)
{
    const struct estimate controlled = estimate_of(other, confidence);
    const struct estimate said = estimate_of(summed, confidence);
    const struct allowance allowance = {decompose_is_lower_bound(summed) ? 0 : summed->weight_max,
                                        validation->coincidence};
    const double half = half_of_plain(fast, crude, other, confidence);
    return fast->is_right && agree(&controlled, half_of(&controlled), &said, &allowance) &&
           (!validation->is_plain || agree(&validation->seen, half, &said, &allowance));
}

bool decompose_validation(const struct spec_fleet *spec, const struct decompose_report *report,
                          const struct estimate_sums *sums, uint32_t count, double risk,
                          struct decompose_validation *validation)
{
    const double confidence = (double)spec->confidence_millionths / 1e6;
    const struct estimate_sums *crude = find(sums, count, DECOMPOSE_VALIDATION, ESTIMATE_CRUDE);
    const struct estimate_sums *other = find(sums, count, DECOMPOSE_CONTROLLED, ESTIMATE_CRUDE);
    const struct estimate_sums *summed =
        find(sums, count, DECOMPOSE_VALIDATION, ESTIMATE_DECOMPOSE);
    *validation = (struct decompose_validation){0};
    if (crude == NULL || other == NULL || summed == NULL) {
        return false;
    }
    validation->seen = estimate_of(crude, confidence);
    validation->controlled = estimate_of(other, confidence);
    validation->said = estimate_of(summed, confidence);
    validation->cycles = crude->count;
    struct fast *fast = calloc(1, sizeof(*fast));
    ASSERT(fast != NULL);
    if (crude->count >= CYCLES_MIN && !validation->seen.is_bound &&
        look_at_fast(spec, report, fast)) {
        validation->is_enough = true;
        validation->is_plain = fast->fleet.outages_per_h * crude->simulated_h >= LOSSES_MIN;
        validation->coincidence = decompose_coincidence(&fast->spec, &fast->fleet, fast->sums);
        validation->agrees =
            all_agree(fast, crude, other, summed, 1 - risk * (1 - confidence), validation);
        const double half = half_of_plain(fast, crude, other, confidence);
        const double value = validation->seen.unavailability;
        validation->seen.interval = (struct interval){fmax(0, value - half), value + half};
        validation->seen_half = half;
        validation->controlled_half = half_of(&validation->controlled);
        validation->said_half = half_of(&validation->said);
    }
    free(fast);
    return true;
}
