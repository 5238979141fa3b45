/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The tables of the error budgets and of the changes that save downtime. */
#include "analysis/figures/error_budget.h"
#include "analysis/tables/tabling.h"

#include <math.h>
#include <string.h>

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

static const char *range_text(struct arena *arena, struct outcome_range seconds)
{
    const char *low = downtime_brief(arena, seconds.low);
    const char *high = downtime_brief(arena, seconds.high);
    return strcmp(low, high) == 0 ? low : arena_printf(arena, "%s to %s", low, high);
}

static void add_budget(struct tabling *tabling, const struct outcome_downtime *row)
{
    struct arena *arena = tabling->arena;
    const struct spec_objective *objective =
        &tabling->asked->cells[row->cell].spec->fleet.objective;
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
    outcome_table_add(tabling->table, arena, row->cell, budget, ARRAY_COUNT(budget));
}

static void add_savings(struct tabling *tabling, const struct outcome_downtime *row)
{
    struct arena *arena = tabling->arena;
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
            {.text = high - low > ERROR_BUDGET_SAME_SHARE * seconds
                         ? arena_printf(arena, "%s to %s", downtime_words(arena, low),
                                        downtime_words(arena, high))
                         : ""},
            {.text = saving->setting}};
        outcome_table_add(tabling->table, arena, row->cell, values, ARRAY_COUNT(values));
    }
}

static void load_budgets(struct tabling *tabling)
{
    for (uint32_t i = 0; i < tabling->outcome->downtime_count; i++) {
        if (!tabling->outcome->downtimes[i].is_loss) {
            add_budget(tabling, &tabling->outcome->downtimes[i]);
        }
    }
}

static void load_savings(struct tabling *tabling)
{
    for (uint32_t i = 0; i < tabling->outcome->downtime_count; i++) {
        add_savings(tabling, &tabling->outcome->downtimes[i]);
    }
}

const struct table_schema error_budgets_table = {
    .name = "error_budgets",
    .text_title = "ERROR BUDGET",
    .html_title = "Error budget",
    .is_prominent = true,
    .columns = budget_columns,
    .column_count = ARRAY_COUNT(budget_columns),
    .load_all = load_budgets,
};

const struct table_schema savings_table = {
    .name = "savings",
    .text_title = "WHAT SAVES DOWNTIME",
    .html_title = "What saves downtime",
    .is_prominent = true,
    .columns = saving_columns,
    .column_count = ARRAY_COUNT(saving_columns),
    .load_all = load_savings,
};
