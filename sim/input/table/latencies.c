/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/input/table/latencies.h"

#include "sim/base/units.h"
#include "sim/input/table/cell.h"

#include <string.h>

#define PROBED_ROWS 100

struct reader {
    struct latencies *latencies;
    struct sheet *table;
    struct spec_place place;
    diag_report *doubt;
    struct diag *diag;
    uint32_t outcome; /* the column that has "false" for failed requests */
    uint32_t metric;  /* k6's column of metric names */
};

/* ------------------------------------------------------------------------------------- columns */

static bool is_latency_name(const struct sheet *table, uint32_t column)
{
    const char *name = sheet_cell(&table->header, column);
    return cell_has_word(name, LATENCIES_WORDS) &&
           !cell_has_word(name, "code|status|size|bytes|count|id|seq|number|loss|message");
}

/* "min" is a minimum in "ping_min", and next to "max". A column "day" or "hour" has dates. */
static int64_t unit_of(const struct sheet *table, uint32_t column)
{
    const char *name = sheet_cell(&table->header, column);
    size_t length = 0;
    const int64_t unit_ns = cell_unit_of(name, &length);
    bool is_other = is_latency_name(table, column) || (length == 0 && table->width > 1);
    for (uint32_t i = 0; i < table->header.count; i++) {
        is_other = is_other || cell_has_word(table->header.cells[i], "max");
    }
    return unit_ns > NS_PER_S && is_other ? 0 : unit_ns;
}

/* The first duration in the column, or else CELL_NO_UNIT if it has bare numbers. */
static int64_t probe(const struct sheet *table, uint32_t column)
{
    const struct cell_style style = {.unit_ns = unit_of(table, column), .point = '.'};
    int64_t found = CELL_NO_TIME;
    for (uint32_t i = 0; i < table->rows.count && i < PROBED_ROWS && found < 0; i++) {
        const char *cell = sheet_cell(sheet_row(table, i), column);
        const int64_t ns = strchr(cell, ':') != NULL ? CELL_NO_TIME : cell_duration(cell, &style);
        found = ns == CELL_NO_TIME ? found : ns;
    }
    return found;
}

static bool is_histogram_log(const struct sheet *table)
{
    return sheet_column(table, LATENCIES_HISTOGRAM) != SHEET_NO_COLUMN;
}

bool latencies_fit(const struct sheet *table)
{
    bool is_fit = sheet_column(table, "metric_value") != SHEET_NO_COLUMN || is_histogram_log(table);
    for (uint32_t column = 0; column < table->width && !is_fit; column++) {
        const int64_t ns = probe(table, column);
        const bool is_long =
            unit_of(table, column) > NS_PER_S ||
            (table->rows.count > 0 && cell_has_word(sheet_cell(sheet_row(table, 0), column),
                                                    "m|min|mins|minutes|h|hr|hrs|hours|d|days"));
        is_fit = (ns >= 0 && !is_long) ||
                 (ns == CELL_NO_UNIT && (is_latency_name(table, column) || table->width == 1));
    }
    return is_fit;
}

/* JMeter writes its columns in milliseconds (user manual, "CSV Log format"). So does k6 for
 * durations (documentation, "Results output: CSV"). */
static bool find_tool(struct reader *reader)
{
    const struct sheet *table = reader->table;
    struct latencies *latencies = reader->latencies;
    const uint32_t elapsed = sheet_column(table, "elapsed");
    const uint32_t value = sheet_column(table, "metric_value");
    if (elapsed != SHEET_NO_COLUMN && sheet_column(table, "timeStamp") != SHEET_NO_COLUMN &&
        sheet_column(table, "label|responseCode|threadName") != SHEET_NO_COLUMN &&
        unit_of(table, elapsed) == 0) {
        latencies->tool = "JMeter";
        latencies->column = elapsed;
        reader->outcome = sheet_column(table, "success");
    } else if (value != SHEET_NO_COLUMN && sheet_column(table, "metric_name") != SHEET_NO_COLUMN &&
               unit_of(table, value) == 0) {
        latencies->tool = "k6";
        latencies->column = value;
        reader->metric = sheet_column(table, "metric_name");
        reader->outcome = sheet_column(table, "expected_response");
    }
    return latencies->tool != NULL;
}

/* Columns of one sort. */
struct candidates {
    uint32_t count;
    uint32_t column; /* the last one */
    const char *labels;
};

static void add_candidate(struct sheet *table, struct candidates *candidates, uint32_t column)
{
    const char *label = sheet_label(table, column);
    candidates->column = column;
    candidates->labels = candidates->count++ == 0
                             ? label
                             : arena_printf(&table->arena, "%s, %s", candidates->labels, label);
}

static bool refuse_columns(const struct reader *reader, const struct candidates *timed,
                           const struct candidates *bare)
{
    if (timed->count > 0) {
        return diag_error(reader->diag, reader->place, 1, MISTAKE_AMBIGUOUS_COLUMN,
                          "more than one column contains times (%s): keep only one, or name "
                          "exactly one of them 'latency_ms'",
                          timed->labels);
    }
    if (bare->count > 0) {
        return diag_error(reader->diag, reader->place, 1, MISTAKE_MISSING_UNIT,
                          "the times have no unit (column %s): add it to each value ('38.2ms') or "
                          "to the header ('rtt_ms')",
                          bare->labels);
    }
    return diag_error(reader->diag, reader->place, 1, MISTAKE_MISSING_COLUMN,
                      "no column has times such as '38.2ms'");
}

static bool find_column(struct reader *reader)
{
    struct sheet *table = reader->table;
    struct candidates timed[3] = {{0}}; /* named as latencies, in seconds or less, all */
    struct candidates symbol = {0};     /* with a unit symbol such as "ms" in the name */
    struct candidates bare[2] = {{0}};  /* named as latencies, all */
    for (uint32_t column = 0; column < table->width; column++) {
        const int64_t ns = probe(table, column);
        if (ns == CELL_NO_TIME) {
            continue;
        }
        if (is_latency_name(table, column)) {
            add_candidate(table, ns >= 0 ? &timed[0] : &bare[0], column);
        }
        if (ns >= 0 && unit_of(table, column) <= NS_PER_S) {
            add_candidate(table, &timed[1], column);
        }
        if (ns >= 0 && cell_has_word(sheet_cell(&table->header, column), "ns|us|ms|s")) {
            add_candidate(table, &symbol, column);
        }
        add_candidate(table, ns >= 0 ? &timed[2] : &bare[1], column);
    }
    const struct candidates *best = &timed[timed[0].count > 0 ? 0 : timed[1].count > 0 ? 1 : 2];
    if (symbol.count == 1 && (best->count != 1 || best->column != symbol.column)) {
        reader->latencies->column = symbol.column;
        return reader->doubt(reader->diag, reader->place, 1, MISTAKE_AMBIGUOUS_COLUMN,
                             "more than one column contains times (%s), and only %s has a unit "
                             "symbol: keep only one",
                             timed[2].labels, symbol.labels);
    }
    if (best->count != 1) {
        return refuse_columns(reader, best, &bare[bare[0].count > 0 ? 0 : 1]);
    }
    reader->latencies->column = best->column;
    if (best != &timed[0] && bare[0].count > 0) {
        return reader->doubt(reader->diag, reader->place, 1, MISTAKE_AMBIGUOUS_COLUMN,
                             "only column %s has a unit, but column %s is named like a latency: "
                             "add its unit to the header ('latency_ms'), or remove that column",
                             best->labels, bare[0].labels);
    }
    if (best != &timed[0] &&
        cell_has_word(sheet_cell(&table->header, best->column), "timestamp|stamp|epoch|unix|ts")) {
        return reader->doubt(reader->diag, reader->place, 1, MISTAKE_AMBIGUOUS_COLUMN,
                             "only column %s has a unit, but it is named like a timestamp: add "
                             "the unit of the latencies to their header ('latency_ms')",
                             best->labels);
    }
    return true;
}

/* ---------------------------------------------------------------------------------------- rows */

static const char *text_of_row(struct sheet *table, const struct sheet_row *row)
{
    const char *text = row->cells[0];
    for (uint32_t i = 1; i < row->count; i++) {
        text = arena_printf(&table->arena, "%s,%s", text, row->cells[i]);
    }
    return arena_one_line(&table->arena, text);
}

/* Without a header, "71,5 ms" may be a number with a decimal comma. */
static bool check_first_row(struct reader *reader)
{
    const struct cell_style style = {.point = ','};
    const struct sheet_row *row = sheet_row(reader->table, 0);
    const char *text = text_of_row(reader->table, row);
    const bool has_comma = reader->table->separator == ',' || reader->table->width == 1;
    reader->place.line = reader->table->header.count > 0 ? reader->table->header.line : row->line;
    return reader->table->header.count > 0 || !has_comma || strchr(text, ',') == NULL ||
           cell_duration(text, &style) == CELL_NO_TIME ||
           diag_error(reader->diag, reader->place, 1, MISTAKE_AMBIGUOUS_NUMBER,
                      "'%s' could be one number or two columns: use '.' as the decimal separator, "
                      "or add a header line",
                      text);
}

/* k6 writes all its metrics to one table. */
static bool is_other_metric(const struct reader *reader, const struct sheet_row *row)
{
    const char *metric = sheet_cell(row, reader->metric);
    return reader->metric != SHEET_NO_COLUMN && strcasecmp(metric, "http_req_duration") != 0 &&
           strcasecmp(metric, "grpc_req_duration") != 0;
}

/* Why the row is not a measurement, or NULL. */
static const char *omission_of(const struct reader *reader, const struct sheet_row *row)
{

    if (strcasecmp(sheet_cell(row, reader->outcome), "false") == 0) {
        return "a failed request";
    }
    return *sheet_cell(row, reader->latencies->column) == '\0' ? "the time is missing" : NULL;
}

static bool read_row(struct reader *reader, const struct sheet_row *row, struct cell_style *style)
{
    struct sheet *table = reader->table;
    const char *cell = sheet_cell(row, reader->latencies->column);
    reader->place.line = row->line;
    if (table->separator == ',' && row->count > table->width && reader->latencies->tool == NULL) {
        return diag_error(reader->diag, reader->place, 1, MISTAKE_AMBIGUOUS_NUMBER,
                          "'%s' has more columns than the first line: use '.' as the decimal "
                          "separator, or ';' between columns",
                          text_of_row(table, row));
    }
    int64_t ns = strchr(cell, ':') != NULL ? CELL_NO_TIME : cell_duration(cell, style);
    if (ns == CELL_AMBIGUOUS) {
        if (!reader->doubt(reader->diag, reader->place, 1, MISTAKE_SUSPICIOUS_VALUE, "%s",
                           cell_explain(&table->arena, cell, ns, ""))) {
            return false;
        }
        style->point = strchr(cell, ',') != NULL ? ',' : '.';
        style->is_comma_alone = false;
        ns = cell_duration(cell, style);
    }
    if (ns < 0) {
        return diag_error(reader->diag, reader->place, 1, MISTAKE_INVALID_ROW, "%s",
                          cell_explain(&table->arena, cell, ns, "a time such as '38.2ms'"));
    }
    vec_append(&reader->latencies->times, &ns);
    return true;
}

/* A spreadsheet's last row may have the sum of a column, and nothing else. */
static void omit_sum(struct reader *reader)
{
    struct vec *times = &reader->latencies->times;
    const struct sheet_row *last = sheet_row(reader->table, reader->table->rows.count - 1);
    __int128 rest = 0;
    for (uint32_t i = 0; i < times->count; i++) {
        const int64_t ns = *(const int64_t *)vec_at(times, i);
        rest += i + 1 < times->count ? ns : -ns;
    }
    if (times->count > 2 && rest == 0 && *last->cells[0] == '\0' &&
        *sheet_row(reader->table, 0)->cells[0] != '\0' && omission_of(reader, last) == NULL) {
        sheet_omit(reader->table, last->line, "a total or an average");
        times->count--;
    }
}

static bool read_rows(struct reader *reader)
{
    struct sheet *table = reader->table;
    struct cell_style style = cell_style_of(table, reader->latencies->column);
    if (reader->latencies->tool != NULL) {
        style.unit_ns = NS_PER_MS;
    } else {
        style.unit_ns = unit_of(table, reader->latencies->column);
    }
    for (uint32_t i = 0; i < table->rows.count; i++) {
        const struct sheet_row *row = sheet_row(table, i);
        const char *reason = omission_of(reader, row);
        if (is_other_metric(reader, row)) {
            continue;
        }
        if (reason != NULL) {
            sheet_omit(table, row->line, reason);
        } else if (!read_row(reader, row, &style)) {
            return false;
        }
    }
    omit_sum(reader);
    reader->place.line = 0;
    return reader->latencies->times.count > 0 ||
           diag_error(reader->diag, reader->place, 1, MISTAKE_TOO_FEW_ROWS,
                      "the file has no times; %s",
                      table->left_out.count > 0
                          ? sheet_omissions(table, 0)
                          : "no row has the metric http_req_duration or grpc_req_duration");
}

bool latencies_init(struct latencies *latencies, const char *path, const char *text,
                    diag_report *doubt, struct diag *diag)
{
    *latencies = (struct latencies){0};
    vec_init(&latencies->times, sizeof(int64_t), UINT32_MAX);
    sheet_init(&latencies->table, text, LATENCIES_WORDS "|metric|timestamp");
    sheet_omit_summaries(&latencies->table);
    struct reader reader = {.latencies = latencies,
                            .table = &latencies->table,
                            .place = {path, 0, 1},
                            .doubt = doubt,
                            .diag = diag,
                            .outcome = SHEET_NO_COLUMN,
                            .metric = SHEET_NO_COLUMN};
    if (is_histogram_log(&latencies->table)) {
        return diag_error(diag, reader.place, 1, MISTAKE_UNSUPPORTED_FORMAT,
                          "this is an HdrHistogram log, whose times are compressed: export a table "
                          "with one time per row and a header such as 'latency_ms'");
    }
    if (latencies->table.rows.count == 0) {
        return diag_error(diag, reader.place, 1, MISTAKE_EMPTY_FILE, "the file has no times");
    }
    const bool is_fine = check_first_row(&reader) && (find_tool(&reader) || find_column(&reader)) &&
                         read_rows(&reader);
    vec_sort(&latencies->times, compare_i64);
    return is_fine;
}

void latencies_release(struct latencies *latencies)
{
    sheet_release(&latencies->table);
    vec_release(&latencies->times);
}
