/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The table of what episodes show besides the downtime: lost data, latency, and reads and writes
 * apart. */
#include "analysis/figures/error_budget.h"
#include "analysis/tables/tabling.h"

static const struct table_column columns[] = {
    {COLUMN_NAME, "service", NULL, "service", 0},
    {COLUMN_SHARE, "chance", NULL, NULL, 0},
    {COLUMN_SHARE, "chance_low", NULL, NULL, 0},
    {COLUMN_SHARE, "chance_high", NULL, NULL, 0},
    {COLUMN_RATIO, "per_year", NULL, NULL, 0},
    {COLUMN_TEXT, NULL, "chance/year", "chance per year", 0},
    {COLUMN_TEXT, NULL, "CI", "confidence interval", 0},
    {COLUMN_TEXT, NULL, "episodes", "episodes with a loss", 0},
    {COLUMN_TEXT, "cause", "main cause", "main cause", 0},
    {COLUMN_TEXT, "episode", NULL, "episode to replay", 0},
};

static const struct table_column access_columns[] = {
    {COLUMN_NAME, "requests", NULL, "requests", 0},
    {COLUMN_SECONDS, "downtime_s", NULL, NULL, 0},
    {COLUMN_TEXT, NULL, "downtime/year", "downtime per year", 0},
    {COLUMN_SECONDS, "latency_s", NULL, NULL, 0},
    {COLUMN_TEXT, NULL, "median latency without faults", "median latency without faults", 0},
};

static void load_losses(struct tabling *tabling)
{
    struct arena *arena = tabling->arena;
    for (uint32_t i = 0; i < tabling->outcome->downtime_count; i++) {
        const struct outcome_downtime *row = &tabling->outcome->downtimes[i];
        const struct data_loss *loss = &row->lost_data;
        if (loss->episodes == 0) {
            continue;
        }
        const union table_value values[] = {
            {.text = row->service},
            {.number = loss->chance},
            {.number = loss->interval.low},
            {.number = loss->interval.high},
            {.number = loss->per_year},
            {.text = downtime_loss_text(arena, loss)},
            {.text = arena_printf(
                 arena, "%s to %s",
                 loss->interval.low > 0 ? error_budget_percent(arena, loss->interval.low) : "0%",
                 error_budget_percent(arena, loss->interval.high))},
            {.text = arena_printf(arena, "%llu of %llu", (unsigned long long)loss->lost,
                                  (unsigned long long)loss->episodes)},
            {.text = loss->cause},
            {.text = loss->first != NULL ? loss->first->label : ""}};
        outcome_table_add(tabling->table, arena, row->cell, values, ARRAY_COUNT(values));
    }
}

static void load_accesses(struct tabling *tabling)
{
    for (uint32_t i = 0; i < tabling->outcome->downtime_count * EPISODE_ACCESSES; i++) {
        const struct outcome_downtime *row = &tabling->outcome->downtimes[i / EPISODE_ACCESSES];
        const enum episode_access access = i % EPISODE_ACCESSES;
        if (row->extras == NULL || row->extras[EXTRA_LATENCY_S + access] == 0) {
            continue;
        }
        const double down_s = downtime_s_per_year(row->extras[EXTRA_UNAVAILABILITY + access]);
        const double latency_s = row->extras[EXTRA_LATENCY_S + access];
        const union table_value values[] = {{.text = access == EPISODE_READS ? "reads" : "writes"},
                                            {.number = down_s},
                                            {.text = downtime_brief(tabling->arena, down_s)},
                                            {.number = latency_s},
                                            {.text = downtime_brief(tabling->arena, latency_s)}};
        outcome_table_add(tabling->table, tabling->arena, row->cell, values, ARRAY_COUNT(values));
    }
}

const struct table_schema data_loss_table = {
    .name = "data_loss",
    .text_title = "LOST WRITES",
    .html_title = "Lost writes",
    .is_prominent = true,
    .columns = columns,
    .column_count = ARRAY_COUNT(columns),
    .load_all = load_losses,
};

const struct table_schema accesses_table = {
    .name = "accesses",
    .text_title = "READS AND WRITES",
    .html_title = "Reads and writes",
    .columns = access_columns,
    .column_count = ARRAY_COUNT(access_columns),
    .load_all = load_accesses,
};
