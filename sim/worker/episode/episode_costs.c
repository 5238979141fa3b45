/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/episode/episode_costs.h"

#include "analysis/fleet/failure_kinds.h"
#include "analysis/run/own_limits.h"
#include "sim/base/order.h"
#include "sim/spec/verdict.h"
#include "sim/worker/episode/early_returns.h"
#include "sim/worker/episode/long_absences.h"

void episode_costs_add(struct episode_costs *costs, const struct run_result *record,
                       struct run_result *result)
{
    struct episode_cost cost = {
        .late = episode_requests(record, EPISODE_LATE),
        .state = episode_requests(record, EPISODE_STATE),
        .observed_ns = episodes_row(record)->outage_ns,
        .added_ns = episode_downtime_ns(record) - episodes_row(record)->outage_ns,
        .own_service = episode_state_of(&costs->episodes->spec, record),
        .is_read_back = episode_fact(record, EPISODE_IS_READ_BACK),
        .has_loss = episode_fact(record, EPISODE_HAS_LOSS),
        .has_operator = episode_fact(record, EPISODE_HAS_OPERATOR),
        .is_lasting = episode_fact(record, EPISODE_IS_LASTING),
        .has_failed_exit = episode_fact(record, EPISODE_EXITED_GROUP) > 0 &&
                           result_first_violation(record) != NULL,
        .is_spoiled = own_limits_took_server(&costs->episodes->spec, record),
        .is_overloaded = episode_fact(record, EPISODE_IS_OVERLOADED)};
    for (enum episode_access access = 0; access < EPISODE_ACCESSES; access++) {
        cost.accesses[access] =
            (struct episode_access_cost){(int64_t)episode_fact(record, EPISODE_LATENCY_NS + access),
                                         episode_fact(record, EPISODE_FAILED_MILLIONTHS + access),
                                         episode_fact(record, EPISODE_ENDS_SERVED + access)};
    }
    costs->steady_writes += episode_fact(record, EPISODE_STEADY_WRITES);
    costs->holds_data |= episode_fact(record, EPISODE_HOLDS_DATA);
    const struct warmup warmup = episode_warmup_of(record);
    if (warmup.state == WARMUP_STEADY) {
        costs->steady = warmup.steady;
        costs->steady_ns = warmup.observed_ns / 2;
    } else if (costs->steady_ns == 0) {
        episode_add_requests(&costs->steady, episode_requests(record, EPISODE_STEADY));
    }
    if (warmup.state == WARMUP_OPEN) {
        result_add_metric(result, EPISODE_METRIC_UNSTEADY, (double)warmup.observed_ns);
    }
    vec_append(&costs->items, &cost);
    vec_append(&result->episodes, episodes_row(record));
}

/* True if the steady errors are spread over the time, and are no separate outages. */
static bool is_scattered(const struct episode_costs *costs)
{
    const struct client_span steady = costs->steady;
    return 2 * (int64_t)steady.series >=
               min_i64((int64_t)steady.ok, (int64_t)episode_errors(steady)) ||
           (costs->steady_ns > 0 &&
            2 * (int64_t)steady.series >=
                costs->steady_ns / costs->episodes->spec.availability.window_ns);
}

static bool is_always_down(const struct episode_costs *costs)
{
    return costs->steady_ns > 0 && is_scattered(costs) &&
           episode_service_of(&costs->episodes->spec, costs->steady) != EPISODE_UP;
}

/* ------------------------------------------------------------------------------------- pooling */

static bool differs(struct client_span left, struct client_span right)
{
    return episode_is_worse(left, right, VERDICT_ODDS_DEAD) ||
           episode_is_worse(right, left, VERDICT_ODDS_DEAD);
}

/* A short window can miss rare errors. Such episodes get the share of the others, unless the first
 * windows together show that the nodes differ. */
static void pool_class(struct episode_cost *items, uint32_t count)
{
    struct client_span first = {0};
    struct client_span pooled = {0};
    struct client_span overloaded = {0};
    for (uint32_t k = 0; k < count; k++) {
        episode_add_requests(&first, items[k].late);
        episode_add_requests(&pooled, items[k].state);
        episode_add_requests(&overloaded,
                             items[k].is_overloaded ? items[k].state : (struct client_span){0});
    }
    const bool are_alike = !episode_is_worse(pooled, first, VERDICT_ODDS_ENDED);
    for (uint32_t k = 0; k < count; k++) {
        struct episode_cost *item = &items[k];
        /* An episode with few errors has not tested a lighter load itself. */
        const bool is_other = episode_errors(item->state) < VERDICT_SAMPLE_MIN
                                  ? episode_is_worse(item->state, overloaded, VERDICT_ODDS_DEAD)
                                  : differs(item->state, overloaded);
        item->is_overloaded |= overloaded.asked > 0 && !is_other;
        if (item->state.asked > 0
                ? !differs(item->state, pooled)
                : are_alike && item->late.asked > 0 && !differs(item->late, pooled)) {
            item->state = pooled;
        }
    }
}

static void judge_state(const struct episode_costs *costs, const struct decompose_class *class_,
                        struct episode_cost *item)
{
    const struct run_spec *spec = &costs->episodes->spec;
    if (!decompose_is_up(class_, costs->episodes->fleet.needed)) {
        return;
    }
    const bool is_usual =
        costs->steady_ns > 0 && !episode_is_worse(item->state, costs->steady, VERDICT_ODDS_DEAD);
    if (is_usual || episode_errors(item->state) < VERDICT_FAILURES_MIN) {
        item->state = (struct client_span){0};
    }
    const enum episode_service service = episode_service_of(spec, item->state);
    item->is_defect = (item->is_lasting || service == EPISODE_DOWN) && !item->is_overloaded &&
                      !item->is_spoiled && episode_is_single_loss(&spec->fleet, class_);
    item->is_lasting = (item->is_lasting || service != EPISODE_UP) && !is_always_down(costs);
}

void episode_costs_pool(struct episode_costs *costs, struct run_result *result)
{
    const struct episodes *episodes = costs->episodes;
    bool lasts_with[SPEC_NODE_GROUPS_MAX + 1][FLEET_MACHINES + 1] = {{false}};
    struct episode_cost *item = costs->items.items;
    struct result_episode *row = result->episodes.items;
    for (uint32_t i = 0; i < episodes->fleet.class_count; i++) {
        const struct decompose_class *class_ = &episodes->fleet.classes[i];
        bool *lasts = lasts_with[fleet_slot_of(&episodes->spec.fleet, class_->group)];
        pool_class(item, episodes->allocation[i]);
        for (uint32_t k = 0; k < episodes->allocation[i]; k++, item++, row++) {
            judge_state(costs, class_, item);
            if (item->is_lasting || (is_always_down(costs) && costs->steady.ok > 0)) {
                row->is_settled = true;
                row->is_recovered = !item->is_lasting;
                row->recovery_ns = 0;
            }
            if (item->state.asked > 0 &&
                row->recovery_ns > 0) { /* its last error is a tolerated one */
                row->recovery_ns = min_i64(row->recovery_ns, max_i64(row->outage_ns, 0));
            }
            lasts[class_->after] |= item->is_lasting;
            /* A lasting outage before the transition is not a sign that `settle` is too short. */
            row->is_settled |= row->is_recovered && lasts[class_->before];
            /* Without the harmless sets, the fatal ones would weigh too much. */
            row->is_settled |= row->is_recovered && class_->kind == DECOMPOSE_MACHINE_LOST &&
                               episode_tries_sets(&episodes->spec.fleet, class_);
        }
    }
}

/* --------------------------------------------------------------------------------------- costs */

/* An episode, and the mean time in the state after it. */
struct charge {
    const struct episode_cost *item;
    struct result_episode *row;
    bool is_up;
    bool is_loss;
    int64_t stay_ns;
    double steady; /* the share that fails while all nodes are up */
};

static double failing_share(const struct episode_cost *item)
{
    return item->is_lasting && item->state.asked == 0 ? 1 : episode_error_share(item->state);
}

/* Time without a quorum already counts in full, so the requests that succeed are a credit. */
static int64_t failed_ns(const struct charge *charge)
{
    const struct episode_cost *item = charge->item;
    const double share = failing_share(item);
    if (share == 0) {
        return item->observed_ns;
    }
    if (!charge->is_up) {
        return (int64_t)((share - 1) * (double)charge->stay_ns);
    }
    const double added = share - charge->steady;
    const int64_t expected_ns = (int64_t)(share * (double)charge->row->up_ns);
    /* A small excess is chance, and the one before a repair belongs to the earlier state. */
    const bool has_failover = charge->is_loss && item->observed_ns > 2 * expected_ns;
    const int64_t window_ns = (has_failover ? item->observed_ns : expected_ns) -
                              (int64_t)(added * (double)charge->row->up_ns);
    return min_i64(window_ns + (int64_t)(added * (double)charge->stay_ns), charge->stay_ns);
}

static void set_downtime(const struct episode_costs *costs, const struct charge *charge,
                         bool is_validation)
{
    struct result_episode *row = charge->row;
    const bool is_tolerated =
        is_scattered(costs) &&
        episode_service_of(&costs->episodes->spec, costs->steady) != EPISODE_DOWN;
    const int64_t added_ns = is_validation && costs->steady_ns > 0 ? 0 : charge->item->added_ns;
    row->outage_ns = charge->item->observed_ns + added_ns;
    if (costs->steady_ns > 0) {
        row->steady_down_ns = (int64_t)(charge->steady * (double)row->steady_ns);
    }
    if (!is_validation && is_always_down(costs)) {
        row->outage_ns = row->up_ns;
        row->steady_down_ns = row->steady_ns;
    } else if (!is_validation && is_tolerated) {
        const double usual = charge->is_up && failing_share(charge->item) > 0
                                 ? failing_share(charge->item)
                                 : charge->steady;
        /* The usual errors that are not deducted yet. */
        const int64_t usual_ns = (int64_t)(usual * (double)row->up_ns) + min_i64(added_ns, 0);
        row->outage_ns -= max_i64(min_i64(row->outage_ns, usual_ns), 0);
        row->steady_down_ns = 0;
    }
    if (charge->item->is_lasting) {
        row->outage_ns = row->recovery_ns = charge->stay_ns;
    }
}

static void add_metrics(const struct charge *charge, uint32_t index, struct run_result *result)
{
    char name[RESULT_METRIC_SIZE];
    if (failed_ns(charge) != charge->row->outage_ns) {
        (void)snprintf(name, sizeof(name), EPISODE_METRIC_FAILED "%u", index);
        result_add_metric(result, name, (double)failed_ns(charge));
    }
    if (failing_share(charge->item) > 0) {
        (void)snprintf(name, sizeof(name), EPISODE_METRIC_SHARE "%u", index);
        result_add_metric(result, name, failing_share(charge->item));
    }
    if (charge->item->state.ok > 0 && charge->item->state.series > 0) {
        (void)snprintf(name, sizeof(name), EPISODE_METRIC_FAILED_ERROR "%u", index);
        result_add_metric(result, name,
                          episode_share_error(charge->item->state) * (double)charge->stay_ns);
    }
    if (charge->item->is_overloaded) {
        (void)snprintf(name, sizeof(name), EPISODE_METRIC_OVERLOADED "%s", charge->row->class_);
        result_add_metric(result, name, 1);
    }
}

/* The episode as it would be with the fleet's own times: a longer absence, the operator's whole
 * delay, and a repair that may come before the failover. */
static struct episode_cost with_real_times(const struct episodes *episodes,
                                           const struct spec_fleet *fleet,
                                           const struct decompose_class *class_,
                                           struct episode_cost item)
{
    const int64_t repair_ns = class_->group == 0 ? spec_rate_of(fleet, class_->failure).mttr_ns : 0;
    const int64_t seen_ns = item.observed_ns + item.added_ns;
    int64_t down_ns = seen_ns;
    if (!decompose_is_up(class_, episodes->fleet.needed)) {
        return item;
    }
    down_ns = early_returns_downtime_ns(episodes, fleet, class_, down_ns);
    if (repair_ns > 0 && class_->kind == DECOMPOSE_MACHINE_BACK &&
        class_->before + 1 == class_->after) {
        down_ns += long_absences_extra_ns(&episodes->found.absences, repair_ns);
    }
    if (repair_ns > 0 && item.has_operator) {
        down_ns += fleet->episodes.operator_after_ns - episode_operator_ns(&fleet->episodes);
    }
    if (repair_ns > 0 && down_ns > 0 &&
        (item.has_operator ||
         (class_->after < class_->before && class_->failure != SPEC_FAILURE_POWER))) {
        down_ns = failure_kinds_cut_ns(down_ns, repair_ns);
    }
    const double failing = seen_ns > 0 ? (double)item.observed_ns / (double)seen_ns : 1;
    item.observed_ns += (int64_t)(failing * (double)(down_ns - seen_ns));
    item.added_ns = down_ns - item.observed_ns;
    return item;
}

double episode_costs_apply(const struct episode_costs *costs, const struct spec_fleet *fleet,
                           bool is_validation, struct run_result *result)
{
    struct episodes *episodes = costs->episodes;
    const double steady = costs->steady_ns > 0 ? episode_error_share(costs->steady) : 0;
    for (uint32_t i = 0, index = 0; i < episodes->fleet.class_count; i++) {
        const struct decompose_class *class_ = &episodes->fleet.classes[i];
        struct charge charge = {.is_up = decompose_is_up(class_, episodes->fleet.needed),
                                .is_loss = class_->after < class_->before,
                                .steady = steady};
        episodes->sums[i] = (struct decompose_sums){0};
        for (uint32_t k = 0; k < episodes->allocation[i]; k++, index++) {
            const struct episode_cost item = with_real_times(
                episodes, fleet, class_, *(struct episode_cost *)vec_at(&costs->items, index));
            charge.item = &item;
            charge.row = vec_at(&result->episodes, index);
            if (charge.stay_ns == 0 && failing_share(charge.item) > 0) {
                charge.stay_ns = fleet_stay_ns(fleet, &episodes->own, class_);
            }
            set_downtime(costs, &charge, is_validation);
            struct result_episode failed = *charge.row;
            failed.outage_ns = failed_ns(&charge);
            episode_add(&episodes->sums[i], &failed);
            if (!is_validation) {
                add_metrics(&charge, index, result);
            }
        }
    }
    if (steady > 0) {
        result_add_metric(result, EPISODE_METRIC_STEADY, steady);
        result_add_metric(result, EPISODE_METRIC_STEADY_ERROR, episode_share_error(costs->steady));
    }
    decompose_translate(&episodes->fleet, episodes->sums, &episodes->own, episodes->own_sums);
    decompose_combine(&episodes->own, episodes->own_sums,
                      &(struct decompose_steady){.hours = 1, .down_h = steady}, 0,
                      &episodes->estimate);
    return episodes->estimate.unavailability;
}
