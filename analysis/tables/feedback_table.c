/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A figure is unknown unless more than half of the runs that did not recover have it. */
#include "analysis/tables/feedback_table.h"

#include "analysis/metastability/feedback.h"
#include "analysis/tables/tabling.h"
#include "sim/base/base.h"

#include <math.h>
#include <string.h>

#define TEXT_ROWS_MAX 24
#define FAILED_MIN    0.1

/* In SQL: the metrics `m` of cell ?1 with this prefix, one group per subject. */
#define FROM_METRICS(prefix)                                                                       \
    " FROM run r CROSS JOIN metric m ON m.run_id=r.run_id AND m.name>'" prefix "'"                 \
    " AND m.name<'" prefix "'||char(1114111) WHERE r.cell_id=CAST(?1 AS INTEGER) GROUP BY m.name"
#define SUBJECT(prefix) "substr(m.name, length('" prefix "')+1)"
#define VALUE(prefix)                                                                              \
    "(SELECT value FROM metric o WHERE o.run_id=m.run_id AND o.name='" prefix                      \
    "'||" SUBJECT(FEEDBACK_CONNECTIONS_AFTER) ")"
#define MEAN(prefix) ", iif(2*count(" VALUE(prefix) ")>count(*), avg(" VALUE(prefix) "), NULL)"
/* A column of the hop that the metric `m` is named after. */
#define OF_HOP(column)                                                                             \
    ", (SELECT h." column " FROM hop h WHERE h.run_id=m.run_id AND "                               \
    "h.caller||' -> '||h.callee||':'||h.port=" SUBJECT(FEEDBACK_CONNECTIONS_AFTER) ")"

static const struct table_column columns[FEEDBACK_COLUMN_COUNT] = {
    {COLUMN_NAME, "hop", NULL, "hop", 0},
    {COLUMN_RATE, "connections_per_s_before", NULL, NULL, 0},
    {COLUMN_RATE, "connections_per_s_after", NULL, NULL, 0},
    {COLUMN_RATE, "requests_per_s_before", NULL, "requests before", 0},
    {COLUMN_RATE, "requests_per_s_after", NULL, "requests after", 0},
    {COLUMN_RATIO, "amplification_before", "amplification before", "amplification before", 1},
    {COLUMN_RATIO, "amplification_after", "after", "amplification after", 1},
    {COLUMN_SHARE, "failed", "failed", "failed", 0},
    {COLUMN_SHARE, "abandoned", "abandoned", "abandoned", 0},
    {COLUMN_RATIO, "in_flight_limit", NULL, NULL, 0},
    {COLUMN_RATIO, "queue", NULL, NULL, 0},
    {COLUMN_RATIO, "sent_growth", NULL, NULL, 0},
    {COLUMN_RATIO, "received_growth", NULL, NULL, 0},
    {COLUMN_TEXT, "resource", NULL, "busiest resource", 0},
    {COLUMN_SHARE, "utilization", NULL, "utilization", 0},
    {COLUMN_RATIO, "multiplier", NULL, NULL, 0},
    {COLUMN_TEXT, NULL, NULL, NULL, 0},
    {COLUMN_TEXT, NULL, NULL, NULL, 0},
    {COLUMN_TEXT, NULL, NULL, NULL, 0},
};

/* The ratio also grows if the caller receives fewer requests while its background traffic, such as
 * health checks, continues. Such a hop neither sends more requests nor has failures to retry, and
 * no full pool limits its rate. */
double feedback_table_multiplier(const union table_value *values)
{
    const double multiplier =
        values[FEEDBACK_COLUMN_RATIO_AFTER].number / values[FEEDBACK_COLUMN_RATIO_BEFORE].number;
    const bool is_busier = values[FEEDBACK_COLUMN_RATE_AFTER].number >=
                           FEEDBACK_MULTIPLIER_MIN * values[FEEDBACK_COLUMN_RATE_BEFORE].number;
    const bool is_failing = values[FEEDBACK_COLUMN_FAILED].number >= FAILED_MIN;
    const bool is_limited = !isnan(values[FEEDBACK_COLUMN_LIMIT].number);
    return isfinite(multiplier) && multiplier >= FEEDBACK_MULTIPLIER_MIN &&
                   (is_busier || is_failing || is_limited)
               ? multiplier
               : NAN;
}

/* The columns before FEEDBACK_COLUMN_RESOURCE, then the caller and the callee. */
static void take_hop(struct tabling *tabling, uint32_t cell, const struct results_row *row)
{
    union table_value values[FEEDBACK_COLUMN_COUNT];
    ASSERT(row->count == FEEDBACK_COLUMN_RESOURCE + 2);
    values[FEEDBACK_COLUMN_HOP].text = query_text(tabling->query, row->values[0].text);
    for (uint32_t i = 1; i < FEEDBACK_COLUMN_RESOURCE; i++) {
        values[i].number = row->values[i].type == RESULTS_NULL ? NAN : row->values[i].real;
    }
    const struct results_value *ends = &row->values[FEEDBACK_COLUMN_RESOURCE];
    values[FEEDBACK_COLUMN_CALLER].text = query_text(tabling->query, ends[0].text);
    values[FEEDBACK_COLUMN_CALLEE].text = query_text(tabling->query, ends[1].text);
    values[FEEDBACK_COLUMN_RESOURCE].text = "";
    values[FEEDBACK_COLUMN_RESOURCE_KIND].text = "";
    values[FEEDBACK_COLUMN_UTILIZATION].number = NAN;
    values[FEEDBACK_COLUMN_MULTIPLIER].number = feedback_table_multiplier(values);
    outcome_table_add(tabling->table, tabling->arena, cell, values, ARRAY_COUNT(values));
}

/* "GROUP RESOURCE", utilization. The busiest resources come first. */
static void take_resource(struct tabling *tabling, uint32_t cell, const struct results_row *row)
{
    const char *resource = query_text(tabling->query, row->values[0].text);
    const char *space = strrchr(resource, ' ');
    if (space == NULL) {
        return;
    }
    const char *group = arena_strndup(tabling->arena, resource, (size_t)(space - resource));
    for (struct table_row *hop = tabling->table->first; hop != NULL; hop = hop->next) {
        union table_value *values = hop->values;
        if (hop->cell == cell && isnan(values[FEEDBACK_COLUMN_UTILIZATION].number) &&
            strcmp(values[FEEDBACK_COLUMN_CALLEE].text, group) == 0) {
            values[FEEDBACK_COLUMN_RESOURCE].text = resource;
            values[FEEDBACK_COLUMN_RESOURCE_KIND].text = space + 1;
            values[FEEDBACK_COLUMN_UTILIZATION].number = row->values[1].real;
        }
    }
}

static void load(struct tabling *tabling, uint32_t cell)
{
    static const char hops[] = "SELECT " SUBJECT(FEEDBACK_CONNECTIONS_AFTER) //
        MEAN(FEEDBACK_CONNECTIONS_BEFORE) ", avg(m.value)"                   //
        MEAN(FEEDBACK_RATE_BEFORE) MEAN(FEEDBACK_RATE_AFTER)                 //
        MEAN(FEEDBACK_RATIO_BEFORE) MEAN(FEEDBACK_RATIO_AFTER)               //
        MEAN(FEEDBACK_FAILED) MEAN(FEEDBACK_ABANDONED)                       //
        MEAN(FEEDBACK_LIMIT) MEAN(FEEDBACK_QUEUE)                            //
        MEAN(FEEDBACK_SENT_GROWTH) MEAN(FEEDBACK_RECEIVED_GROWTH)            //
        OF_HOP("caller") OF_HOP("callee")                                    //
        FROM_METRICS(FEEDBACK_CONNECTIONS_AFTER) " ORDER BY m.name";
    static const char resources[] = "SELECT " SUBJECT(FEEDBACK_UTILIZATION) ", avg(m.value)" //
        FROM_METRICS(FEEDBACK_UTILIZATION) " ORDER BY round(avg(m.value), 2) DESC, m.name";
    const uint32_t before = tabling->table->row_count;
    if (tabling->outcome->cells[cell].arms.stuck > 0) {
        tabling_ask_cell(tabling, hops, cell, take_hop);
    }
    if (tabling->table->row_count > before) {
        tabling_ask_cell(tabling, resources, cell, take_resource);
    }
}

const struct table_schema feedback_table = {
    .name = "feedback",
    .text_title = "HOPS AFTER THE TRIGGER",
    .html_title = "Hops before and after the trigger, in runs that did not recover",
    .is_prominent = true,
    .text_rows_max = TEXT_ROWS_MAX,
    .columns = columns,
    .column_count = ARRAY_COUNT(columns),
    .load = load,
};
