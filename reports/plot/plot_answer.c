/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The figures that answer a sweep's question. Two axes get a grid, and a numeric one gets curves
 * (sweep_chart.h). Other sweeps get bars: one row for each configuration, and one panel for each of
 * the first metrics. Each bar has its figure next to it, so the panels need no
 * axes. Without a sweep, the rows are the metrics with captions, if they share a unit.
 * A validated estimate has bars of its own. */
#include "reports/plot/plot.h"

#include "analysis/answer/chart_facts.h"
#include "analysis/tables/outages.h"
#include "analysis/answer/question.h"
#include "reports/plot/sweep_chart.h"
#include "sim/base/base.h"
#include "sim/base/order.h"

#include <math.h>
#include <string.h>

#define PANELS_MAX   SWEEP_METRICS_MAX
#define WIDTH        SWEEP_WIDTH
#define MARGIN       SWEEP_MARGIN
#define TITLES       40u /* the height of the panels' titles */
#define ROW          30u
#define LETTER       7u  /* the width of a character, at most */
#define NO_END_WIDTH 84u /* of the words before an arrow */

struct bars {
    struct figure figure;
    struct report_data *data;
    struct question_table table;
    uint32_t columns[PANELS_MAX];                      /* of the table, for each panel */
    const struct question_metric *metrics[PANELS_MAX]; /* NULL: the panel has several, or none */
    uint32_t panel_count;
    uint32_t top;  /* of the first row */
    uint32_t left; /* of the first panel */
    double origin; /* of a logarithmic scale; 0: the scale is linear */
    const char *heading;
    struct plot_figure about;
    struct text csv;
};

static const struct question_figure *figure_at(const struct bars *bars, uint32_t row,
                                               uint32_t panel)
{
    return bars->table.figures[row * bars->table.column_count + bars->columns[panel]];
}

/* Where to break a text into two lines of similar length; its end if it fits or has no space. */
static size_t break_of(const char *text, size_t room)
{
    const size_t length = strlen(text);
    size_t best = length;
    for (size_t i = 0; i < length && length > room; i++) {
        best = text[i] == ' ' && max_u64(i, length - i) < max_u64(best, length - best) ? i : best;
    }
    return best;
}

struct text_box {
    uint32_t x;
    uint32_t y;
    size_t room; /* characters in a line */
    const char *align;
};

static void add_text(struct bars *bars, struct text_box box, const char *text)
{
    const size_t end = break_of(text, box.room);
    const bool is_broken = text[end] != '\0';
    plot_label_add(&bars->figure, box.x, box.y - (is_broken ? 6 : 0), is_broken ? 11 : 12,
                   box.align, arena_strndup(&bars->data->arena, text, end));
    if (is_broken) {
        plot_label_add(&bars->figure, box.x, box.y + 6, 11, box.align, text + end + 1);
    }
}

static void add_names(struct bars *bars)
{
    const size_t room = WIDTH / (bars->panel_count > 1 ? 3 : 2) / LETTER;
    size_t longest = 0;
    for (uint32_t row = 0; row < bars->table.row_count; row++) {
        const char *name = bars->table.rows[row];
        const size_t end = break_of(name, room);
        longest = max_u64(longest, max_u64(end, strlen(name) - end));
    }
    bars->left = 2 * MARGIN + (uint32_t)min_u64(LETTER * longest, WIDTH / 2);
    for (uint32_t row = 0; row < bars->table.row_count; row++) {
        add_text(bars,
                 (struct text_box){bars->left - 10, bars->top + row * ROW + ROW / 2, room, "right"},
                 bars->table.rows[row]);
    }
}

/* Estimates that span more than three decades get a logarithmic scale. */
static double origin_of(const struct bars *bars)
{
    double least = INFINITY;
    double most = 0;
    for (uint32_t row = 0; row < bars->table.row_count && bars->panel_count == 1; row++) {
        const struct question_figure *figure = figure_at(bars, row, 0);
        if (figure->estimate != NULL && figure->value > 0) {
            least = fmin(least, figure->value);
            most = fmax(most, figure->value);
        }
    }
    return most > 1e3 * least ? least / 10 : 0;
}

static double scaled(const struct bars *bars, double value)
{
    return bars->origin > 0 ? log10(fmax(value / bars->origin, 1)) : value;
}

/* The thresholds of a panel. `scale` gives pixels. One that is far beyond all bars has no line. */
static void add_limits(struct bars *bars, uint32_t panel, struct plot_panel place, double scale)
{
    const struct question_metric *metric = bars->metrics[panel];
    for (uint32_t i = 0; metric != NULL && i < metric->limit_count; i++) {
        const double value = metric->limits[i].value;
        const double x = place.left + scale * scaled(bars, value);
        const bool is_inside = x >= place.left && x <= place.right;
        if (is_inside) {
            text_printf(&bars->figure.script,
                        "set arrow from first %.1f,%u to first %.1f,%u " SWEEP_LIMIT_LINE "\n", x,
                        place.top, x, place.bottom);
        }
        plot_label_add(&bars->figure, place.left, place.bottom + 10 + 14 * i, 11, "left",
                       arena_printf(&bars->data->arena, "%s: %s",
                                    is_inside ? "dashed line" : "off the scale",
                                    metric->limits[i].text));
    }
}

static void add_panel(struct bars *bars, uint32_t panel)
{
    const uint32_t width = (WIDTH - bars->left) / bars->panel_count;
    const uint32_t left = bars->left + panel * width;
    const char *title = bars->table.columns[bars->columns[panel]];
    const struct question_metric *metric = bars->metrics[panel];
    double most = metric != NULL ? sweep_extent(metric) : 0;
    size_t longest = 0;
    bool has_endless = false;
    for (uint32_t row = 0; row < bars->table.row_count; row++) {
        const struct question_figure figure = *figure_at(bars, row, panel);
        most = isfinite(figure.value) ? fmax(most, figure.value) : most;
        has_endless |= isinf(figure.value) != 0;
        longest = max_u64(longest, figure.text == NULL ? 0 : strlen(figure.text));
    }
    const uint32_t label = (uint32_t)min_u64(LETTER * longest, width / 2);
    const double full = width - label - MARGIN;
    /* The arrow of a time without an end must be clearly longer than all bars. */
    const double scale = most > 0 ? full / scaled(bars, most) / (has_endless ? 2 : 1) : 0;
    add_text(bars, (struct text_box){left, bars->top - 18, width / LETTER, "left"}, title);
    add_limits(bars, panel,
               (struct plot_panel){left, bars->top, left + width - MARGIN,
                                   bars->top + bars->table.row_count * ROW},
               scale);
    for (uint32_t row = 0; row < bars->table.row_count; row++) {
        const struct question_figure figure = *figure_at(bars, row, panel);
        const uint32_t y = bars->top + row * ROW + ROW / 2;
        const double length =
            isinf(figure.value) ? full : fmax(2, scale * scaled(bars, figure.value));
        add_text(bars, (struct text_box){left + (uint32_t)length + 6, y, label / LETTER, "left"},
                 figure.text != NULL ? figure.text : "not measured");
        if (figure.text == NULL) {
            continue;
        }
        if (isinf(figure.value)) {
            text_printf(&bars->figure.script,
                        "set arrow from first %u,%u to first %.1f,%u head filled size first 10,25 "
                        "fixed linewidth 2 dashtype (4,3) linecolor rgb '#%06X'\n",
                        left + NO_END_WIDTH, y, left + length, y, sweep_color(CHART_FAILED));
            add_text(bars, (struct text_box){left + 8, y, SIZE_MAX, "left"}, "no recovery");
        }
        text_printf(&bars->csv, "%u,%.1f,%u,%d,", left, left + (isinf(figure.value) ? 2 : length),
                    y, sweep_color(chart_verdict_of(&figure)));
        csv_field(&bars->csv, bars->table.rows[row]);
        text_add(&bars->csv, ",");
        csv_field(&bars->csv, title);
        text_add(&bars->csv, ",");
        csv_scientific(&bars->csv, figure.value);
        text_add(&bars->csv, "\n");
    }
}

/* Names only what is drawn. */
static const char *key_of(const struct bars *bars)
{
    bool has_verdict[CHART_FAILED + 1] = {false};
    bool has_endless = false;
    for (uint32_t i = 0; i < bars->table.row_count * bars->panel_count; i++) {
        const struct question_figure *figure =
            figure_at(bars, i / bars->panel_count, i % bars->panel_count);
        has_verdict[chart_verdict_of(figure)] = true;
        has_endless |= isinf(figure->value) != 0;
    }
    return arena_printf(
        &bars->data->arena, "%s%s.%s%s%s",
        bars->origin > 0 ? "The scale is logarithmic" : "Bars start at 0",
        bars->panel_count > 1 ? ", and each column has its own scale" : "", sweep_key(has_verdict),
        has_endless ? " An arrow means that a run did not recover." : "",
        bars->table.omitted > 0 ? arena_printf(&bars->data->arena, " %u further rows are left out.",
                                               bars->table.omitted)
                                : "");
}

/* Curves, placements and outage tests have their own charts. */
static bool has_metrics(const struct plot_context *context)
{
    const struct question *question =
        context->outcome != NULL ? context->outcome->answer.data : NULL;
    return question != NULL && question->metrics != NULL &&
           question->metrics->source != QUESTION_DETAIL && !question->is_curve &&
           question->unit == NULL && !context->fleet.is_loss &&
           outcome_table_of(context->outcome, &outages_table)->row_count == 0;
}

/* The end of a figure's text tells its kind of unit. */
static int unit_of(const char *text)
{
    const char last = text[strlen(text) - 1];
    return strchr(text, '/') != NULL ? '/' : last >= '0' && last <= '9' ? '0' : last;
}

/* The table of a single configuration; no rows: it has nothing to compare. */
static struct question_table metrics_table(const struct question *question, struct arena *arena)
{
    const struct question_table list = question_list_of(question, arena);
    uint32_t count = 0;
    for (const struct question_metric *metric = question->metrics;
         metric != NULL && metric->has_caption; metric = metric->next, count++) {
        if (unit_of(metric->figures->text) != unit_of(question->metrics->figures->text)) {
            return (struct question_table){0};
        }
    }
    const char **heads = arena_alloc_array(arena, 1, sizeof(*heads));
    *heads = "";
    return (struct question_table){.rows = list.columns,
                                   .columns = heads,
                                   .figures = list.figures,
                                   .row_count = count > 1 ? count : 0,
                                   .column_count = 1};
}

/* The rows name their failures, because the check that failed may have no panel. */
static void mark_rows(struct bars *bars, const struct question *question)
{
    for (uint32_t row = 0; row < bars->table.row_count; row++) {
        const struct question_figure *first =
            bars->table.figures[(size_t)row * bars->table.column_count];
        bars->table.rows[row] = sweep_marked(
            &bars->data->arena, bars->table.rows[row],
            chart_point_verdict(question, (uint32_t)(first - question->metrics->figures)));
    }
}

static void choose_metrics(struct bars *bars, const struct sweep_chart *chart)
{
    const struct question *question = chart->question;
    const bool is_single = question_point_count(question) == 1;
    struct arena *arena = &bars->data->arena;
    bars->heading = chart->heading;
    bars->about = chart->about;
    if (is_single) {
        bars->table = metrics_table(question, arena);
        bars->panel_count = 1;
        bars->heading = "Results";
        bars->about.title = "Results";
        return;
    }
    if (chart->metric_count == 0) {
        return;
    }
    bars->table = question_list_of(question, arena);
    mark_rows(bars, question);
    uint32_t column = 0;
    for (const struct question_metric *metric = question->metrics;
         bars->panel_count < chart->metric_count; metric = metric->next, column++) {
        if (metric->figures == chart->metrics[bars->panel_count]->figures) {
            const uint32_t panel = bars->panel_count++;
            bars->columns[panel] = column;
            bars->metrics[panel] = chart->metrics[panel];
        }
    }
}

/* One panel, with room for `rows` calls of add_row. */
static void begin_rows(struct bars *bars, const char *title, uint32_t rows)
{
    struct arena *arena = &bars->data->arena;
    bars->panel_count = 1;
    bars->table = (struct question_table){
        .rows = arena_alloc_array(arena, rows, sizeof(const char *)),
        .columns = arena_memdup(arena, &title, sizeof(title)),
        .figures = arena_alloc_array(arena, rows, sizeof(const struct question_figure *)),
        .column_count = 1};
}

static void add_row(struct bars *bars, const char *name, struct question_figure figure)
{
    bars->table.rows[bars->table.row_count] = name;
    bars->table.figures[bars->table.row_count++] =
        arena_memdup(&bars->data->arena, &figure, sizeof(figure));
}

/* Each estimate next to the direct simulation that validates it. */
static void choose_validations(struct bars *bars, const struct outcome *outcome)
{
    struct arena *arena = &bars->data->arena;
    begin_rows(bars,
               "unavailability at the failure rates of the validation, with confidence intervals",
               2 * outcome->decomposition_count);
    for (uint32_t i = 0; i < outcome->decomposition_count; i++) {
        const struct outcome_decomposition *part = &outcome->decompositions[i];
        const char *name = outcome->cells[part->cell].name;
        const char *colon = *name != '\0' ? ": " : "";
        struct chart_validation validation;
        if (chart_validation_of(part, arena, &validation)) {
            add_row(bars, arena_printf(arena, "%s%sestimated", name, colon), validation.estimated);
            add_row(bars,
                    arena_printf(arena, "%s%ssimulated%s", name, colon,
                                 validation.is_adjusted ? ", adjusted" : ""),
                    validation.simulated);
        }
    }
    bars->heading = "The estimate compared with a direct simulation";
    bars->about = (struct plot_figure){
        .title = "Validation of the estimate",
        .caption = "A run with few losses of the quorum is adjusted: the expected time without a "
                   "quorum replaces the observed one."};
}

bool plot_answer(struct plot_context *context, struct err *err)
{
    const struct outcome *outcome = context->outcome;
    struct bars bars = {.data = context->data};
    if (has_metrics(context)) {
        const struct sweep_chart chart = sweep_chart_of(context);
        if (chart.kind != SWEEP_BARS) {
            return (chart.kind == SWEEP_GRID ? sweep_grid_draw : sweep_curves_draw)(&chart, err);
        }
        choose_metrics(&bars, &chart);
    } else if (outcome != NULL && outcome->decomposition_count > 0) {
        choose_validations(&bars, outcome);
    }
    if (bars.table.row_count == 0) {
        return true;
    }
    bars.origin = origin_of(&bars);
    struct figure *figure = &bars.figure;
    const uint32_t rows = TITLES + bars.table.row_count * ROW + 2 * MARGIN;
    bars.top = TITLES + sweep_begin(figure, context, bars.heading, key_of(&bars), rows);
    text_init(&bars.csv);
    text_add(&bars.csv, "left_px,right_px,y_px,color,configuration,metric,value\n");
    add_names(&bars);
    for (uint32_t i = 0; i < bars.panel_count; i++) {
        add_panel(&bars, i);
    }
    text_add(&figure->script,
             "plot 'data/" PLOT_ANSWER ".csv' using 1:3:1:2:($3 - 8):($3 + 8):4 with boxxyerror "
             "fillstyle solid 1 noborder linecolor rgb variable\n");
    const bool is_fine = figure_write_csv(figure, "", &bars.csv, err) &&
                         plot_finish(context, figure, &bars.about, err);
    text_release(&bars.csv);
    figure_release(figure);
    return is_fine;
}
