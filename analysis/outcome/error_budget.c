/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/outcome/error_budget.h"

#include "analysis/fleet/episode.h"
#include "analysis/fleet/objective.h"
#include "analysis/outcome/judging.h"
#include "analysis/outcome/outages.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#define SAME_SHARE       0.05 /* figures that differ by less need no explanation */
#define SAVING_SHARE_MIN 0.02 /* of the downtime */

static const struct table_column budget_columns[] = {
    {COLUMN_NAME, "service", NULL, "service", 0},
    {COLUMN_SHARE, "failed_requests", NULL, NULL, 0},
    {COLUMN_TEXT, NULL, "failed requests", "failed requests", 0},
    {COLUMN_TEXT, NULL, "as time/year", "as time per year", 0},
    {COLUMN_TEXT, NULL, "CI", "confidence interval", 0},
    {COLUMN_TEXT, "objective", "objective", "objective", 0},
    {COLUMN_SHARE, "miss_chance", NULL, NULL, 0},
    {COLUMN_TEXT, NULL, "chance of a miss", "chance of a miss", 0},
    {COLUMN_TEXT, "note", NULL, "note", 0},
};
const struct table_schema error_budgets_table = {
    .name = "error_budgets",
    .text_title = "ERROR BUDGET",
    .html_title = "Error budget",
    .is_prominent = true,
    .columns = budget_columns,
    .column_count = ARRAY_COUNT(budget_columns),
};

static const struct table_column saving_columns[] = {
    {COLUMN_NAME, NULL, NULL, "rank and service", 0},
    {COLUMN_TEXT, "service", NULL, NULL, 0},
    {COLUMN_TEXT, "change", NULL, NULL, 0},
    {COLUMN_TEXT, "group", NULL, NULL, 0},
    {COLUMN_TEXT, "text", "change", "change", 0},
    {COLUMN_SECONDS, "seconds_per_year", NULL, NULL, 0},
    {COLUMN_SECONDS, "low", NULL, NULL, 0},
    {COLUMN_SECONDS, "high", NULL, NULL, 0},
    {COLUMN_TEXT, NULL, "saves/year", "saves per year", 0},
    {COLUMN_TEXT, NULL, NULL, "range", 0},
    {COLUMN_TEXT, "setting", "setting", "setting", 0},
};
const struct table_schema savings_table = {
    .name = "savings",
    .text_title = "WHAT SAVES DOWNTIME",
    .html_title = "What saves downtime",
    .is_prominent = true,
    .columns = saving_columns,
    .column_count = ARRAY_COUNT(saving_columns),
};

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

static void add_failed(struct judging *judging, const struct decompose_report *report,
                       struct outcome_downtime *row)
{
    struct outcome_cell *cell = &judging->outcome->cells[row->cell];
    const double year_s = downtime_s_per_year(1);
    row->failed = row->seconds;
    if (report == NULL) {
        return;
    }
    if (report->requests != report) {
        const struct estimate estimate = precision_requests(report, row->sums, row->confidence);
        row->failed = downtime_seconds(&estimate);
    }
    if (fabs(row->failed.value - row->seconds.value) > SAME_SHARE * row->seconds.value) {
        row->partial =
            explain(&judging->outcome->arena, judging->asked->cells[row->cell].spec, report);
    }
    if (cell->struck == 0) { /* the cell's own run has no failures of machines */
        cell->success = (struct outcome_range){1 - (row->failed.value / year_s),
                                               fmax(0, 1 - (row->failed.high / year_s)),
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

static void offer_restart(struct judging *judging, uint32_t cell, struct savings *savings)
{
    struct judging_rows rows = judging_select(
        judging, cell,
        "SELECT DISTINCT CAST(m.value AS INTEGER) FROM run r CROSS JOIN metric m USING(run_id) "
        "WHERE r.cell_id=?1 AND m.name='" EPISODE_METRIC_EXITED "' ORDER BY 1");
    while (judging_next(&rows)) {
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
static void add_savings(struct judging *judging, struct savings savings,
                        struct outcome_downtime *row)
{
    savings_init(&savings);
    if (downtime_is_lower_bound(row)) {
        offer_restart(judging, row->cell, &savings);
    } else if (!row->seconds.is_bound && savings.spec->group_count > 0) {
        if (savings.report == NULL || savings.report->estimate.steady < 0.5) {
            savings_predict(&savings);
        }
        if (savings.report != NULL) {
            measure_growth(judging->outcome, row, &savings);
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

/* -------------------------------------------------------------------------------------- tables */

static struct outcome_table *table_of(struct outcome *outcome, const struct table_schema *schema)
{
    return &outcome->tables[outcome_table_of(outcome, schema) - outcome->tables];
}

static const char *range_text(struct arena *arena, struct outcome_range seconds)
{
    const char *low = downtime_brief(arena, seconds.low);
    const char *high = downtime_brief(arena, seconds.high);
    return strcmp(low, high) == 0 ? low : arena_printf(arena, "%s to %s", low, high);
}

static void add_rows(struct outcome *outcome, const struct spec_objective *objective,
                     const struct outcome_downtime *row)
{
    struct arena *arena = &outcome->arena;
    const double failed = row->failed.is_bound || downtime_is_lower_bound(row)
                              ? (double)NAN
                              : row->failed.value / downtime_s_per_year(1);
    const union table_value budget[] = {
        {.text = row->service},
        {.number = failed},
        {.text = error_budget_percent(arena, failed)},
        {.text = isnan(failed) ? "unknown" : downtime_words(arena, row->failed.value)},
        {.text = isnan(failed) ? "unknown" : range_text(arena, row->failed)},
        {.text = error_budget_objective(arena, objective)},
        {.number = row->miss_chance},
        {.text = error_budget_percent(arena, row->miss_chance)},
        {.text = row->partial}};
    outcome_table_add(table_of(outcome, &error_budgets_table), arena, row->cell, budget,
                      ARRAY_COUNT(budget));
    for (uint32_t i = 0; i < row->saving_count; i++) {
        const struct saving *saving = &row->savings[i];
        const double seconds = downtime_s_per_year(saving->value);
        const double low = downtime_s_per_year(saving->interval.low);
        const double high = downtime_s_per_year(saving->interval.high);
        const union table_value values[] = {
            {.text = arena_printf(arena, "%u. %s", i + 1, row->service)},
            {.text = row->service},
            {.text = saving_name(saving->kind)},
            {.text = saving->group},
            {.text = saving->change},
            {.number = seconds},
            {.number = low},
            {.number = high},
            {.text = isnan(seconds) ? "an endless outage" : downtime_words(arena, seconds)},
            {.text = high - low > SAME_SHARE * seconds
                         ? arena_printf(arena, "%s to %s", downtime_words(arena, low),
                                        downtime_words(arena, high))
                         : ""},
            {.text = saving->setting}};
        outcome_table_add(table_of(outcome, &savings_table), arena, row->cell, values,
                          ARRAY_COUNT(values));
    }
}

void judge_error_budgets(struct judging *judging)
{
    struct outcome *outcome = judging->outcome;
    for (uint32_t i = 0; i < outcome->downtime_count; i++) {
        struct outcome_downtime *row = &outcome->downtimes[i];
        const struct run_spec *spec = judging->asked->cells[row->cell].spec;
        const struct decompose_report *report = judging_episodes(judging, row->cell, row->sums);
        uint32_t service = 0;
        row->partial = "";
        if (row->is_loss) {
            continue;
        }
        while (spec->fleet.services[service].name != row->service) {
            service++;
        }
        add_failed(judging, report, row);
        row->miss_chance = downtime_is_lower_bound(row)
                               ? (double)NAN
                               : objective_miss_chance(&spec->fleet, service, report);
        add_savings(judging, (struct savings){spec, service, report, .arena = &outcome->arena},
                    row);
        add_rows(outcome, &spec->fleet.objective, row);
    }
}
