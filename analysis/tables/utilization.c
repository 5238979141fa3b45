/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Loads four tables from the metrics of analysis/run/usage_names.h: the rates chosen for loads that
 * are given as a utilization, the utilization and the memory of each group, and the attempts of
 * each tier. Results without these metrics have no rows. */
#include "analysis/tables/utilization.h"

#include "analysis/run/usage_names.h"
#include "analysis/tables/tabling.h"
#include "sim/base/base.h"
#include "sim/spec/group_title.h"
#include "sim/spec/lookup.h"
#include "sim/spec/program.h"

#include <math.h>
#include <string.h>

#define TEXT_ROWS_MAX 24
#define IDLE_PEAK     0.05 /* the terminal omits the utilization if no resource is busier */

/* In SQL: the metrics `m` of cell ?1 with this prefix, and what follows it in their names. */
#define FROM_METRICS(prefix)                                                                       \
    " FROM run r CROSS JOIN metric m ON m.run_id=r.run_id AND m.name>'" prefix "'"                 \
    " AND m.name<'" prefix "'||char(1114111)"
#define SUBJECT(prefix) "substr(m.name, length('" prefix "')+1)"
/* The metric of the same run and subject as `m`, with another prefix. */
#define SIBLING(prefix, other)                                                                     \
    "(SELECT value FROM metric o WHERE o.run_id=m.run_id AND o.name='" other                       \
    "'||" SUBJECT(prefix) ")"
#define BY_SUBJECT " WHERE r.cell_id=CAST(?1 AS INTEGER) GROUP BY m.name ORDER BY m.name"

/* ------------------------------------------------------------------------------------ capacity */

static const struct table_column capacity_columns[] = {
    {COLUMN_NAME, "load", NULL, "load", 0},
    {COLUMN_RATE, "capacity_per_s", "measured capacity", "measured capacity", 0},
    {COLUMN_SHARE, "utilization", "target utilization", "target utilization", 1},
    {COLUMN_RATE, "rate_per_s", "offered load", "offered load", 0},
};

static void take_capacity(struct tabling *tabling, uint32_t cell, const struct results_row *row)
{
    const union table_value values[] = {
        {.text = query_text(tabling->query, row->values[0].text)},
        {.number = row->values[1].real},
        {.number = row->values[2].real / row->values[1].real},
        {.number = row->values[2].real},
    };
    outcome_table_add(tabling->table, tabling->arena, cell, values, ARRAY_COUNT(values));
}

static void load_capacity(struct tabling *tabling, uint32_t cell)
{
    static const char sql[] = "SELECT " SUBJECT(USAGE_CAPACITY) ", 1.0*max(m.value), 1.0*max(" //
        SIBLING(USAGE_CAPACITY, USAGE_RATE) ")" FROM_METRICS(USAGE_CAPACITY) BY_SUBJECT;
    const struct run_spec *spec = tabling->asked->cells[cell].spec;
    bool is_asked = false;
    for (uint32_t i = 0; i < spec->load_count; i++) {
        is_asked = is_asked || spec->loads[i].utilization > 0;
    }
    if (is_asked) {
        tabling_ask_cell(tabling, sql, cell, take_capacity);
    }
}

const struct table_schema capacity_table = {
    .name = "capacity",
    .text_title = "LOAD",
    .html_title = "Capacity and offered load",
    .text_rows_max = TEXT_ROWS_MAX,
    .columns = capacity_columns,
    .column_count = ARRAY_COUNT(capacity_columns),
    .load = load_capacity,
};

/* --------------------------------------------------------------------------------- utilization */

static const struct table_column utilization_columns[UTILIZATION_COLUMNS] = {
    {COLUMN_NAME, NULL, NULL, "group and resource", 0},
    {COLUMN_TEXT, "group", NULL, NULL, 0},
    {COLUMN_TEXT, "resource", NULL, NULL, 0},
    {COLUMN_SHARE, "mean", "mean", "mean", 1},
    {COLUMN_SHARE, "busiest_node", "busiest node", "busiest node", 1},
    {COLUMN_SHARE, "peak", "peak", "peak", 1},
    {COLUMN_SHARE, NULL, NULL, NULL, 0},
    {COLUMN_SHARE, NULL, NULL, NULL, 0},
};

/* Only real programs have these metrics. */
static double highest(struct tabling *tabling, uint32_t cell, const char *prefix,
                      const char *subject)
{
    double value = NAN;
    if (spec_has_programs(tabling->asked->cells[cell].spec)) {
        struct query_rows row =
            query_select(tabling->query, cell,
                         "SELECT 1.0*max(m.value) FROM run r CROSS JOIN metric m USING(run_id) "
                         "WHERE r.cell_id=?1 AND m.name='%s'||%s",
                         prefix, query_literal(tabling->query, subject));
        while (query_next(&row)) {
            value = row.values[0].real;
        }
    }
    return value;
}

static void take_utilization(struct tabling *tabling, uint32_t cell, const struct results_row *row)
{
    struct arena *arena = tabling->arena;
    const char *subject = query_text(tabling->query, row->values[0].text);
    const char *space = strrchr(subject, ' ');
    if (space == NULL) {
        return;
    }
    const char *group = arena_strndup(arena, subject, (size_t)(space - subject));
    const union table_value values[] = {
        {.text = spec_is_unnamed(tabling->asked->cells[cell].spec, group) ? space + 1 : subject},
        {.text = group},
        {.text = space + 1},
        {.number = row->values[1].real},
        {.number = row->values[2].real},
        {.number = row->values[3].real},
        {.number = highest(tabling, cell, USAGE_AT_FAILURES, subject)},
        {.number = highest(tabling, cell, USAGE_AT_SLOWEST, subject)},
    };
    tabling_minor_row(tabling, row->values[3].real < IDLE_PEAK);
    outcome_table_add(tabling->table, arena, cell, values, ARRAY_COUNT(values));
}

static void load_utilization(struct tabling *tabling, uint32_t cell)
{
    static const char sql[] = "SELECT " SUBJECT(USAGE_MEAN) ", avg(m.value), avg(" //
        SIBLING(USAGE_MEAN, USAGE_BUSIEST) "), 1.0*max("                           //
        SIBLING(USAGE_MEAN, USAGE_PEAK) ")" FROM_METRICS(USAGE_MEAN) BY_SUBJECT;
    tabling_ask_cell(tabling, sql, cell, take_utilization);
}

const struct table_schema utilization_table = {
    .name = "utilization",
    .text_title = "UTILIZATION BY NODE GROUP",
    .html_title = "Utilization",
    .text_rows_max = TEXT_ROWS_MAX,
    .columns = utilization_columns,
    .column_count = ARRAY_COUNT(utilization_columns),
    .load = load_utilization,
};

/* -------------------------------------------------------------------------------------- memory */

static const struct table_column memory_columns[] = {
    {COLUMN_NAME, NULL, NULL, "group", 0},
    {COLUMN_TEXT, "group", NULL, NULL, 0},
    {COLUMN_COUNT, "peak_bytes", NULL, NULL, 0},
    {COLUMN_RATIO, NULL, "peak of one node (MiB)", "peak of one node (MiB)", 1},
};

static void take_memory(struct tabling *tabling, uint32_t cell, const struct results_row *row)
{
    const char *group = query_text(tabling->query, row->values[0].text);
    const union table_value values[] = {
        {.text = group},
        {.text = group},
        {.count = (int64_t)row->values[1].real},
        {.number = row->values[1].real / (1 << 20)},
    };
    outcome_table_add(tabling->table, tabling->arena, cell, values, ARRAY_COUNT(values));
}

static void load_memory(struct tabling *tabling, uint32_t cell)
{
    static const char sql[] = "SELECT " SUBJECT(USAGE_MEMORY) ", 1.0*max(m.value)" //
        FROM_METRICS(USAGE_MEMORY) BY_SUBJECT;
    if (spec_has_action(tabling->asked->cells[cell].spec, SPEC_ACTION_MEMORY)) {
        tabling_ask_cell(tabling, sql, cell, take_memory);
    }
}

const struct table_schema memory_table = {
    .name = "memory",
    .text_title = "COMMITTED MEMORY BY NODE GROUP",
    .html_title = "Committed memory",
    .text_rows_max = TEXT_ROWS_MAX,
    .columns = memory_columns,
    .column_count = ARRAY_COUNT(memory_columns),
    .load = load_memory,
};

/* --------------------------------------------------------------------------------------- tiers */

static const struct table_column tier_columns[] = {
    {COLUMN_NAME, "tier", NULL, "tier", 0},
    {COLUMN_COUNT, "requests", "requests", "requests", 0},
    {COLUMN_COUNT, "attempts", "attempts", "attempts", 0},
    {COLUMN_RATIO, "attempts_per_request", "attempts per request", "attempts per request", 2},
};

static void take_tier(struct tabling *tabling, uint32_t cell, const struct results_row *row)
{
    const double requests = row->values[1].real;
    const double attempts = row->values[2].real;
    const union table_value values[] = {
        {.text = query_text(tabling->query, row->values[0].text)},
        {.count = (int64_t)requests},
        {.count = (int64_t)attempts},
        {.number = requests > 0 ? attempts / requests : NAN},
    };
    tabling_minor_row(tabling, attempts <= requests);
    outcome_table_add(tabling->table, tabling->arena, cell, values, ARRAY_COUNT(values));
}

static void load_tiers(struct tabling *tabling, uint32_t cell)
{
    static const char sql[] = "SELECT " SUBJECT(USAGE_REQUESTS) ", total(m.value), total(" //
        SIBLING(USAGE_REQUESTS, USAGE_ATTEMPTS) ")" FROM_METRICS(USAGE_REQUESTS) BY_SUBJECT;
    if (tabling->asked->cells[cell].spec->group_count > 1) {
        tabling_ask_cell(tabling, sql, cell, take_tier);
    }
}

const struct table_schema tiers_table = {
    .name = "tiers",
    .text_title = "ATTEMPTS BY TIER",
    .html_title = "Attempts by tier",
    .text_rows_max = TEXT_ROWS_MAX,
    .columns = tier_columns,
    .column_count = ARRAY_COUNT(tier_columns),
    .load = load_tiers,
};
