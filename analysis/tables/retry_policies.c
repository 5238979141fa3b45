/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Lists the effective retry policy of each load and each calling group: what remains after presets,
 * sweeps and overrides. Faults that change a policy during the run are not shown. */
#include "analysis/tables/tabling.h"
#include "sim/base/base.h"
#include "sim/base/units.h"

#include <string.h>

#define CALLERS_MAX 16 /* per configuration */

static const struct table_column columns[] = {
    {COLUMN_NAME, "caller", NULL, "caller", 0},
    {COLUMN_TEXT, "attempts", "max attempts", "max attempts", 0},
    {COLUMN_TEXT, "timeout", "attempt timeout", "attempt timeout", 0},
    {COLUMN_TEXT, "deadline", "request deadline", "request deadline", 0},
    {COLUMN_TEXT, "backoff", "backoff", "backoff", 0},
    {COLUMN_TEXT, "budget", "retry budget", "retry budget", 0},
};

static const char *duration_text(struct arena *arena, int64_t ns)
{
    char text[32];
    return ns == INT64_MAX ? "none"
                           : arena_strdup(arena, units_format_duration(ns, text, sizeof(text)));
}

static const char *attempts_text(struct arena *arena, const struct spec_client *policy)
{
    if (policy->hedging.is_enabled) {
        return arena_printf(arena, "%u, hedged", policy->hedging.attempts_max);
    }
    return policy->attempts_max == UINT32_MAX ? "unlimited"
                                              : arena_printf(arena, "%u", policy->attempts_max);
}

static const char *backoff_text(struct arena *arena, const struct spec_client *policy)
{
    const char *initial = duration_text(arena, policy->backoff_initial_ns);
    const char *jitter = policy->jitter == SPEC_JITTER_NONE ? "" : ", jitter";
    switch (policy->backoff) {
    case SPEC_BACKOFF_NONE:
        return "none";
    case SPEC_BACKOFF_FIXED:
        return arena_printf(arena, "%s%s", initial, jitter);
    case SPEC_BACKOFF_EXPONENTIAL:
        return arena_printf(arena, "%s to %s%s", initial,
                            duration_text(arena, policy->backoff_max_ns), jitter);
    }
    UNREACHABLE();
}

static const char *budget_text(struct arena *arena, const struct spec_client *policy)
{
    const double percent = (double)policy->budget_share / 1e4;
    switch (policy->budget) {
    case SPEC_BUDGET_NONE:
        return policy->limits.retries > 0
                   ? arena_printf(arena, "%u concurrent retries", policy->limits.retries)
                   : "none";
    case SPEC_BUDGET_TOKENS:
        return arena_printf(arena, "%u tokens", policy->budget_capacity);
    case SPEC_BUDGET_GRPC:
        return arena_printf(arena, "%u gRPC tokens", policy->budget_tokens_max);
    case SPEC_BUDGET_CONCURRENCY:
        return arena_printf(arena, "%g%% of in-flight", percent);
    case SPEC_BUDGET_RATIO:
        return arena_printf(arena, "%g%% + %u/s", percent, policy->budget_retries_per_s);
    }
    UNREACHABLE();
}

static void add_policy(struct tabling *tabling, uint32_t cell, const char *caller,
                       const struct spec_client *policy)
{
    struct arena *arena = tabling->arena;
    const union table_value values[] = {
        {.text = query_text(tabling->query, caller)},
        {.text = attempts_text(arena, policy)},
        {.text = duration_text(arena, policy->timeout_ns)},
        {.text = duration_text(arena, policy->deadline_ns)},
        {.text = backoff_text(arena, policy)},
        {.text = budget_text(arena, policy)},
    };
    tabling_minor_row(tabling, policy->attempts_max == 1 && !policy->hedging.is_enabled);
    outcome_table_add(tabling->table, arena, cell, values, ARRAY_COUNT(values));
}

/* True if every cell repeats the rows of the first. */
static bool is_uniform(const struct outcome_table *table, uint32_t cell_count)
{
    const uint32_t per_cell = table->row_count / cell_count;
    const struct table_row *model = table->first;
    uint32_t index = 0;
    if (per_cell == 0 || table->row_count % cell_count != 0) {
        return false;
    }
    for (const struct table_row *row = table->first; row != NULL; row = row->next, index++) {
        model = index % per_cell == 0 ? table->first : model->next;
        for (uint32_t i = 0; i < ARRAY_COUNT(columns); i++) {
            if (row->cell != index / per_cell ||
                strcmp(row->values[i].text, model->values[i].text) != 0) {
                return false;
            }
        }
    }
    return true;
}

static void load(struct tabling *tabling, uint32_t cell)
{
    const struct run_spec *spec = tabling->asked->cells[cell].spec;
    struct outcome_table *table = tabling->table;
    const uint32_t end = table->row_count + (asked_is_estimate(spec) ? 0 : CALLERS_MAX);
    for (uint32_t i = 0; i < spec->load_count && table->row_count < end; i++) {
        add_policy(tabling, cell, spec->loads[i].name, &spec->loads[i].client);
    }
    for (uint32_t i = 0; i < spec->group_count; i++) {
        const struct spec_group *group = &spec->groups[i];
        for (uint32_t k = 0; k < group->client_count && table->row_count < end; k++) {
            const struct spec_client *policy = &group->clients[k];
            const char *callee =
                policy->copies > 0 ? policy->target : spec->groups[policy->target_group].name;
            add_policy(tabling, cell, arena_printf(tabling->arena, "%s -> %s", group->name, callee),
                       policy);
        }
    }
    if (cell + 1 == tabling->outcome->cell_count) {
        table->is_uniform = is_uniform(table, cell + 1);
    }
}

const struct table_schema retry_policies_table = {
    .name = "retry_policies",
    .text_title = "RETRY POLICY BY CALLER",
    .html_title = "Effective retry policy",
    .text_rows_max = 48,
    .columns = columns,
    .column_count = ARRAY_COUNT(columns),
    .load = load,
};
