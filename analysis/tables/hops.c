/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Loads the table of the traffic between programs: one row per hop, summed over the runs of a cell.
 * A figure is unknown if any of these runs has not measured it. */
#include "analysis/tables/tabling.h"
#include "sim/base/base.h"
#include "sim/spec/traffic.h"

#include <math.h>
#include <string.h>

#define TEXT_ROWS_MAX 24

/* The columns of the query. */
enum field {
    IS_LOAD,
    CALLER,
    CALLEE,
    PORT,
    PROTOCOL,
    SECONDS,
    CONNECTIONS,
    FAILED_CONNECTIONS,
    BYTES_SENT,
    BYTES_RECEIVED,
    UNPARSED_BYTES,
    IS_PARSED,
    REQUESTS,
    FAILURES,
    ERRORS,
    ABANDONED,
    IN_FLIGHT_MAX,
    MEAN_NS,
    P99_NS,
};

static const struct table_column columns[] = {
    {COLUMN_NAME, "hop", NULL, "hop", 0},
    {COLUMN_TEXT, "caller", NULL, NULL, 0},
    {COLUMN_TEXT, "caller_kind", NULL, NULL, 0},
    {COLUMN_TEXT, "callee", NULL, NULL, 0},
    {COLUMN_COUNT, "port", NULL, NULL, 0},
    {COLUMN_TEXT, "protocol", "protocol", "protocol", 0},
    {COLUMN_SECONDS, "measured_s", NULL, NULL, 0},
    {COLUMN_COUNT, "connections", "connections", "connections", 0},
    {COLUMN_COUNT, "failed_connections", "not opened", "failed connections", 0},
    {COLUMN_COUNT, "bytes_sent", NULL, "bytes sent", 0},
    {COLUMN_COUNT, "bytes_received", NULL, "bytes received", 0},
    {COLUMN_COUNT, "unparsed_bytes", NULL, NULL, 0},
    {COLUMN_COUNT, "requests", "requests", "requests", 0},
    {COLUMN_COUNT, "failures", "failures", "failures", 0},
    {COLUMN_COUNT, "errors", NULL, NULL, 0},
    {COLUMN_COUNT, "abandoned", "abandoned", "abandoned", 0},
    {COLUMN_COUNT, "in_flight_max", NULL, "most in flight", 0},
    {COLUMN_SECONDS, "mean_s", "mean", "mean latency", 0},
    {COLUMN_SECONDS, "worst_p99_s", NULL, NULL, 0},
};

static union table_value parsed_count(const struct results_row *row, enum field field)
{
    const bool is_known = row->values[IS_PARSED].integer != 0;
    return (union table_value){.count = is_known ? row->values[field].integer : TRAFFIC_UNKNOWN};
}

static union table_value parsed_seconds(const struct results_row *row, enum field field)
{
    const struct results_value *value = &row->values[field];
    const bool is_known = row->values[IS_PARSED].integer != 0 && value->type != RESULTS_NULL;
    return (union table_value){.number = is_known ? value->real / 1e9 : NAN};
}

static void take_hop(struct tabling *tabling, uint32_t cell, const struct results_row *row)
{
    struct arena *arena = tabling->arena;
    const struct results_value *in = row->values;
    const bool is_load = in[IS_LOAD].integer != 0;
    const union table_value values[] = {
        {.text = arena_printf(arena, "%s -> %s:%d", in[CALLER].text, in[CALLEE].text,
                              (int)in[PORT].integer)},
        {.text = query_text(tabling->query, in[CALLER].text)},
        {.text = is_load ? "load" : "group"},
        {.text = query_text(tabling->query, in[CALLEE].text)},
        {.count = in[PORT].integer},
        {.text = query_text(tabling->query, in[PROTOCOL].text)},
        {.number = in[SECONDS].real},
        {.count = in[CONNECTIONS].integer},
        {.count = in[FAILED_CONNECTIONS].integer},
        {.count = in[BYTES_SENT].integer},
        {.count = in[BYTES_RECEIVED].integer},
        {.count = in[UNPARSED_BYTES].integer},
        parsed_count(row, REQUESTS),
        parsed_count(row, FAILURES),
        parsed_count(row, ERRORS),
        parsed_count(row, ABANDONED),
        parsed_count(row, IN_FLIGHT_MAX),
        parsed_seconds(row, MEAN_NS),
        parsed_seconds(row, P99_NS),
    };
    /* The clients' results already describe a system in which no group calls another. */
    tabling_minor_row(tabling, is_load || strcmp(in[CALLER].text, in[CALLEE].text) == 0);
    outcome_table_add(tabling->table, arena, cell, values, ARRAY_COUNT(values));
}

static void load_hops(struct tabling *tabling, uint32_t cell)
{
    static const char sql[] =
        "SELECT is_load, caller, callee, port, coalesce(max(protocol), 'unknown'), "
        "total(dur_ns)/1e9, sum(connections), sum(failed_connections), sum(bytes_sent), "
        "sum(bytes_received), sum(unparsed_bytes), count(requests)=count(*), sum(requests), "
        "sum(failures), sum(errors), sum(abandoned), max(in_flight_max), "
        "total(1.0*mean_ns*responses)/nullif(sum(responses), 0), 1.0*max(h.p99_ns) "
        "FROM (SELECT run_id FROM run WHERE cell_id=CAST(?1 AS INTEGER)) CROSS JOIN hop h "
        "USING(run_id) GROUP BY 1, 2, 3, 4 ORDER BY 1 DESC, max(ord), 2, 3, 4";
    tabling_ask_cell(tabling, sql, cell, take_hop);
}

const struct table_schema hops_table = {
    .name = "hops",
    .text_title = "TRAFFIC BY HOP",
    .html_title = "Traffic between programs",
    .view = "v_hop",
    .text_rows_max = TEXT_ROWS_MAX,
    .columns = columns,
    .column_count = ARRAY_COUNT(columns),
    .load = load_hops,
};
