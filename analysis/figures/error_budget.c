/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/figures/error_budget.h"

#include "analysis/figures/loading.h"
#include "analysis/fleet/episode.h"
#include "analysis/fleet/objective.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#define SAVING_SHARE_MIN 0.02 /* of the downtime */

/* An estimate meets the objective if its expected failed requests, or its downtime, fit the error
 * budget. A bound on the wrong side decides nothing, and neither does an interval around the
 * budget. That of episodes is exempt, because it allows for outages that none has shown. */
enum budget_state error_budget_state(const struct outcome_downtime *row,
                                     const struct spec_objective *objective)
{
    const double spent_s =
        objective->is_by_time || isnan(row->failed.value) ? row->seconds.value : row->failed.value;
    const double budget_s = downtime_s_per_year(1 - ldexp((double)objective->target, -32));
    const bool fits = spent_s <= budget_s;
    const bool is_close = row->sums->method != ESTIMATE_DECOMPOSE && row->seconds.low < budget_s &&
                          budget_s < row->seconds.high;
    const bool is_known = !isnan(spent_s) && !is_close &&
                          !(fits ? downtime_is_lower_bound(row) : row->seconds.is_bound);
    return !is_known ? BUDGET_UNDECIDED : fits ? BUDGET_MET : BUDGET_MISSED;
}

enum budget_state error_budget_of_cell(const struct outcome *outcome, uint32_t cell,
                                       const struct spec_objective *objective)
{
    enum budget_state worst = BUDGET_MET;
    bool has_row = false;
    for (uint32_t i = 0; i < outcome->downtime_count; i++) {
        const struct outcome_downtime *row = &outcome->downtimes[i];
        if (row->cell == cell && !row->is_loss) {
            const enum budget_state state = error_budget_state(row, objective);
            worst = state > worst ? state : worst;
            has_row = true;
        }
    }
    return has_row ? worst : BUDGET_UNDECIDED;
}

const char *error_budget_objective(struct arena *arena, const struct spec_objective *objective)
{
    const double days = (double)objective->period_ns / 86400e9;
    return arena_printf(arena, "%.8g%%%s in %g day%s",
                        100 * (double)objective->target / (double)RNG_ALWAYS,
                        objective->is_by_time ? " uptime" : "", days, days == 1 ? "" : "s");
}

const char *error_budget_percent(struct arena *arena, double share)
{
    return isnan(share)   ? "unknown"
           : share < 1e-6 ? "<0.0001%"
                          : arena_printf(arena, "%.*g%%", share > 0.9 ? 3 : 2, 100 * share);
}

static const char *explain_transition(struct arena *arena, const struct decompose_report *report,
                                      uint32_t index)
{
    const struct decompose_class *class_ = &report->fleet.classes[index];
    const double down = report->estimate.terms[index].share;
    const double failed = fmax(report->requests->estimate.terms[index].share, 0);
    const char *event = decompose_is_planned(class_->kind) ? decompose_kind_name(class_->kind)
                        : class_->after < class_->before   ? "failover"
                                                           : "restart";
    return down > failed
               ? arena_printf(arena, "during a %s, %.0f%% of the requests are served", event,
                              100 * (1 - (failed / down)))
               : arena_printf(arena, "availability.up tolerates errors during a %s", event);
}

/* Names the state or transition in which the two figures differ most. */
static const char *explain(struct arena *arena, const struct run_spec *spec,
                           const struct decompose_report *report)
{
    const struct decompose_report *requests = report->requests;
    double most = fabs(report->estimate.steady - requests->estimate.steady);
    double failing = requests->estimate.steady / (1 - report->fleet.down);
    const char *when = "all nodes are up";
    const char *transition = NULL;
    bool is_overloaded = false;
    for (uint32_t i = 0; i < report->fleet.class_count; i++) {
        const struct decompose_class *class_ = &report->fleet.classes[i];
        const struct decompose_state *state = &requests->states[i];
        const double gap =
            fabs(report->estimate.terms[i].share - requests->estimate.terms[i].share);
        const uint32_t gone = episode_machines_of(&spec->fleet, class_) - class_->after;
        if (state->episodes == 0 && gap > most) {
            most = gap;
            transition = explain_transition(arena, report, i);
        } else if (gap > most) {
            transition = NULL;
            most = gap;
            failing = state->failing / (double)state->episodes;
            is_overloaded = state->is_overloaded;
            when =
                arena_printf(arena, "%u node%s%s %s gone", gone, gone == 1 ? "" : "s",
                             spec->group_count > 1
                                 ? arena_printf(arena, " of '%s'", spec->groups[class_->group].name)
                                 : "",
                             gone == 1 ? "is" : "are");
        }
    }
    if (transition != NULL) {
        return transition;
    }
    return arena_printf(arena, "while %s, %s%.*f%% of the requests are served", when,
                        is_overloaded ? "the others lack capacity, and " : "",
                        failing < 0.002  ? 2
                        : failing < 0.03 ? 1
                                         : 0,
                        100 * (1 - failing));
}

static void add_failed(struct loading *loading, const struct decompose_report *report,
                       struct outcome_downtime *row)
{
    struct outcome_cell *cell = &loading->outcome_cells[row->cell];
    const double year_s = downtime_s_per_year(1);
    row->failed = row->seconds;
    if (report == NULL) {
        return;
    }
    if (report->requests != report) {
        const struct estimate estimate = precision_requests(report, row->sums, row->confidence);
        row->failed = downtime_seconds(&estimate);
    }
    if (fabs(row->failed.value - row->seconds.value) >
        ERROR_BUDGET_SAME_SHARE * row->seconds.value) {
        row->partial =
            explain(&loading->outcome->arena, loading->asked->cells[row->cell].spec, report);
    }
    if (cell->struck == 0) { /* the cell's own run has no failures of machines */
        const double rate = downtime_is_lower_bound(row) ? NAN : 1 - (row->failed.value / year_s);
        cell->success = (struct outcome_range){rate, fmax(0, 1 - (row->failed.high / year_s)),
                                               1 - (row->failed.low / year_s), false};
    }
}

/* ------------------------------------------------------------------------------------- savings */

/* The next size of the sweep, if it has at most two further replicas; NULL: there is none. */
static const struct outcome_downtime *next_size(const struct outcome *outcome,
                                                const struct outcome_downtime *row)
{
    for (uint32_t i = 0; i < outcome->downtime_count; i++) {
        const struct outcome_downtime *other = &outcome->downtimes[i];
        if (other->fewer == row && other->replicas <= row->replicas + 2 &&
            !isnan(other->gain.value) && !downtime_is_lower_bound(other)) {
            return other;
        }
    }
    return NULL;
}

/* The sweep's own episodes replace the prediction for more replicas. A gain that their variation
 * explains is none. */
static void measure_growth(const struct outcome *outcome, const struct outcome_downtime *row,
                           struct savings *savings)
{
    const double year_s = downtime_s_per_year(1);
    const struct spec_group *group = savings->spec->groups;
    const struct outcome_range own = downtime_sampled(row);
    for (const struct outcome_downtime *larger = next_size(outcome, row);
         larger != NULL && larger->replicas <= row->replicas + 2;
         larger = next_size(outcome, larger)) {
        const struct outcome_range other = downtime_sampled(larger);
        const double gain = own.value - other.value;
        const double half = hypot(own.value - own.low, other.high - other.value);
        struct saving saving =
            savings_describe_growth(savings, group, larger->replicas - row->replicas);
        for (uint32_t i = 0; i < savings->items.count; i++) {
            struct saving *old = vec_at(&savings->items, i);
            const bool is_same = strcmp(old->change, saving.change) == 0 || gain > half;
            if (old->kind <= SAVING_SECOND_COPY && old->group == group->name && is_same &&
                fabs(gain) > half) {
                old->value = 0;
            }
        }
        if (gain > half) {
            saving.value = gain / year_s;
            saving.interval = (struct interval){(gain - half) / year_s, (gain + half) / year_s};
            vec_append(&savings->items, &saving);
            return;
        }
    }
}

static void offer_restart(struct loading *loading, uint32_t cell, struct savings *savings)
{
    struct query_rows rows = query_select(
        loading->query, cell,
        "SELECT DISTINCT CAST(m.value AS INTEGER) FROM run r CROSS JOIN metric m USING(run_id) "
        "WHERE r.cell_id=?1 AND m.name='" EPISODE_METRIC_EXITED "' ORDER BY 1");
    while (query_next(&rows)) {
        if ((uint64_t)rows.values[0].integer < savings->spec->group_count) {
            const char *name = savings->spec->groups[rows.values[0].integer].name;
            const struct saving saving = {
                SAVING_RESTART,
                name,
                arena_printf(savings->arena, "a restart policy for '%s'", name),
                "restart: always",
                NAN,
                {NAN, NAN}};
            vec_append(&savings->items, &saving);
        }
    }
}

static int compare_savings(const void *left, const void *right)
{
    const struct saving *a = left;
    const struct saving *b = right;
    return a->value > b->value ? -1 : a->value < b->value ? 1 : strcmp(a->change, b->change);
}

/* No prediction holds while an outage has no end, or the service is down without any failure. */
static void add_savings(struct loading *loading, struct savings savings,
                        struct outcome_downtime *row)
{
    savings_init(&savings);
    if (downtime_is_lower_bound(row)) {
        offer_restart(loading, row->cell, &savings);
    } else if (!row->seconds.is_bound && savings.spec->group_count > 0) {
        if (savings.report == NULL || savings.report->estimate.steady < 0.5) {
            savings_predict(&savings);
        }
        if (savings.report != NULL) {
            measure_growth(loading->outcome, row, &savings);
        }
    }
    struct saving *kept = arena_alloc_array(savings.arena, savings.items.count + 1, sizeof(*kept));
    for (uint32_t i = 0; i < savings.items.count; i++) {
        const struct saving *saving = vec_at(&savings.items, i);
        if (!(saving->value <= SAVING_SHARE_MIN * row->estimate.unavailability)) {
            kept[row->saving_count++] = *saving;
        }
    }
    qsort(kept, row->saving_count, sizeof(*kept), compare_savings);
    row->savings = kept;
    vec_release(&savings.items);
}

void load_error_budgets(struct loading *loading)
{
    struct outcome *outcome = loading->outcome;
    for (uint32_t i = 0; i < outcome->downtime_count; i++) {
        struct outcome_downtime *row = &outcome->downtimes[i];
        const struct run_spec *spec = loading->asked->cells[row->cell].spec;
        const struct decompose_report *report =
            outcome_episodes(loading->outcome, row->cell, row->sums);
        uint32_t service = 0;
        row->partial = "";
        if (row->is_loss) {
            continue;
        }
        while (spec->fleet.services[service].name != row->service) {
            service++;
        }
        add_failed(loading, report, row);
        row->miss_chance = downtime_is_lower_bound(row)
                               ? (double)NAN
                               : objective_miss_chance(&spec->fleet, service, report);
        add_savings(loading, (struct savings){spec, service, report, .arena = &outcome->arena},
                    row);
    }
}
