/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A block has the names of the configurations on the left, and a column of bars for each of its
 * metrics. Each bar has its figure next to it, so the columns need no axes. */
#include "reports/html/figures_draw.h"

#include "analysis/figures/setting_names.h"
#include "reports/html/number.h"
#include "reports/html/svg.h"
#include "reports/plot/limits.h"
#include "reports/plot/sweep_chart.h"
#include "sim/base/order.h"

#include <math.h>
#include <string.h>

#define FONT         13
#define LINE         15U
#define GAP          12U
#define COLUMN_MAX   320U
#define STACKED_ROWS 12   /* with more configurations, a phone shows only the first metric */
#define LINEAR_MAX   50.0 /* the ratio of estimates from which small ones vanish */
#define SUCCESS_GAP  0.05 /* between success rates that are the price of a configuration */

struct column {
    const struct question_metric *metric;
    double origin; /* of a logarithmic scale; 0: it is linear */
    double most;
    uint32_t left;
    uint32_t width;
    uint32_t bar; /* the longest one */
};

struct figures {
    const struct plot_context *context;
    const struct question *question;
    struct arena *arena;
    struct column columns[SWEEP_METRICS_MAX];
    uint32_t count;
    uint32_t omitted; /* metrics */
    uint32_t names;   /* their width */
};

/* NULL: the rates are similar, or the question has them already. */
static const struct question_metric *success_of(const struct figures *figures)
{
    const struct outcome *outcome = figures->context->outcome;
    struct question_figure *all =
        arena_alloc_array(figures->arena, outcome->cell_count, sizeof(*all));
    struct interval range = {1, 0};
    for (uint32_t i = 0; i < outcome->cell_count; i++) {
        const struct outcome_cell *cell = &outcome->cells[i];
        if (cell->offered > 0) {
            const double rate = (double)cell->ok / (double)cell->offered;
            all[i] = (struct question_figure){
                .text = chart_percent(figures->arena, rate), .value = rate, .cell = i};
            range = (struct interval){fmin(range.low, rate), fmax(range.high, rate)};
        }
    }
    bool is_new = range.high - range.low >= SUCCESS_GAP && outcome->downtime_count == 0;
    for (uint32_t i = 0; i < figures->count; i++) {
        const struct question_figure *own = figures->columns[i].metric->figures;
        is_new =
            is_new && !(own[0].value == all[0].value &&
                        own[outcome->cell_count - 1].value == all[outcome->cell_count - 1].value &&
                        figures->columns[i].metric->is_share);
    }
    const struct question_metric metric = {
        .title = "success rate", .source = QUESTION_MEASURED, .is_share = true, .figures = all};
    return is_new ? arena_memdup(figures->arena, &metric, sizeof(metric)) : NULL;
}

static struct figures figures_of(const struct plot_context *context)
{
    const struct question *question =
        context->outcome != NULL ? context->outcome->answer.data : NULL;
    struct figures figures = {
        .context = context, .question = question, .arena = &context->data->arena};
    if (question == NULL || question_point_count(question) < 2 ||
        question_point_count(question) > QUESTION_ROWS_MAX) {
        return figures;
    }
    for (const struct question_metric *metric = question->metrics; metric != NULL;
         metric = metric->next) {
        if (figures.count > 0 && sweep_is_even(question, metric)) {
            continue;
        }
        if (metric->source == QUESTION_DETAIL || figures.count == SWEEP_METRICS_MAX) {
            figures.omitted++;
        } else {
            figures.columns[figures.count++].metric = limits_add(context, metric);
        }
    }
    const struct question_metric *success = success_of(&figures);
    if (success != NULL && figures.count > 0 && figures.count < SWEEP_METRICS_MAX) {
        figures.columns[figures.count++].metric = success;
    }
    return figures;
}

bool figures_are_whole(const struct plot_context *context)
{
    const struct figures figures = figures_of(context);
    return figures.count > 0 && figures.omitted == 0;
}

/* ---------------------------------------------------------------------------------------- scales
 */

static void measure(struct column *column, uint32_t points)
{
    const struct question_metric *metric = column->metric;
    double least = INFINITY;
    uint32_t longest = 0;
    column->most = sweep_extent(metric);
    for (uint32_t i = 0; i < points; i++) {
        const struct question_figure *figure = &metric->figures[i];
        if (figure->text != NULL && isfinite(figure->value)) {
            least = figure->value > 0 ? fmin(least, figure->value) : least;
            column->most = fmax(column->most, figure->value);
        }
        longest = max_u32(longest, svg_text_width(figure->text != NULL ? figure->text : "", FONT));
    }
    for (uint32_t i = 0; i < metric->limit_count && metric->source == QUESTION_ESTIMATE; i++) {
        least = metric->limits[i].value > 0 ? fmin(least, metric->limits[i].value) : least;
    }
    const bool is_logarithmic =
        metric->source == QUESTION_ESTIMATE && column->most > LINEAR_MAX * least;
    column->origin = is_logarithmic ? least / 3 : 0;
    column->bar = column->width - GAP - 6 - min_u32(max_u32(longest, 20), column->width * 3 / 5);
}

/* A value without an end has the full length, and all others then at most half of it. */
static double length_of(const struct column *column, double value, bool has_endless)
{
    const double share = column->origin > 0 ? log(fmax(value / column->origin, 1)) /
                                                  log(column->most / column->origin)
                                            : value / column->most;
    return isinf(value) ? column->bar : share > 0 ? column->bar * share / (has_endless ? 2 : 1) : 0;
}

static bool has_endless(const struct column *column, uint32_t points)
{
    bool has_any = false;
    for (uint32_t i = 0; i < points; i++) {
        has_any |= isinf(column->metric->figures[i].value) != 0;
    }
    return has_any;
}

/* --------------------------------------------------------------------------------------- drawing
 */

static const char *name_of(const struct figures *figures, uint32_t point)
{
    return sweep_marked(figures->arena,
                        names_unquoted(figures->arena, question_point_name(figures->question, point,
                                                                           figures->arena)),
                        chart_point_verdict(figures->question, point));
}

/* Returns the number of lines. */
static uint32_t add_bar(const struct figures *figures, const struct column *column, uint32_t point,
                        uint32_t top, struct text *out)
{
    const struct question_figure *figure = &column->metric->figures[point];
    const bool has_bar = figure->text != NULL && !isnan(figure->value);
    const bool is_halved = has_endless(column, question_point_count(figures->question));
    const uint32_t length =
        has_bar ? (uint32_t)fmax(2, length_of(column, figure->value, is_halved)) : 0;
    if (has_bar) {
        text_printf(out, "<rect x=\"%u\" y=\"%u\" width=\"%u\" height=\"13\" fill=\"#%06X\"/>",
                    column->left, top + 2, length, sweep_color(chart_verdict_of(figure)));
    }
    const struct svg_label label = {"what",
                                    figure->text != NULL ? figure->text : DASH,
                                    column->left + length + 5,
                                    top + FONT,
                                    FONT,
                                    column->width - GAP - length - 5};
    return svg_label_wrap(out, label, LINE);
}

/* Adds the dashed lines between the two heights, and their names below. Returns the next top. */
static uint32_t add_limits(const struct figures *figures, const struct column *column,
                           struct interval rows, struct text *out)
{
    const bool is_halved = has_endless(column, question_point_count(figures->question));
    uint32_t top = (uint32_t)rows.high;
    for (uint32_t i = 0; i < column->metric->limit_count; i++) {
        const struct question_limit *limit = &column->metric->limits[i];
        const bool is_inside = limit->value <= column->most;
        if (is_inside) {
            text_printf(out, "<path class=\"limit\" d=\"M%.1f %.0fV%.0f\"/>",
                        column->left + length_of(column, limit->value, is_halved), rows.low,
                        rows.high);
        }
        const char *text = arena_printf(figures->arena, "%s: %s",
                                        is_inside ? "dashed line" : "off the scale", limit->text);
        top += LINE * svg_label_wrap(out,
                                     (struct svg_label){"when", text, column->left, top + FONT, 12,
                                                        column->width - 4},
                                     LINE);
    }
    return top;
}

/* Returns the next top. */
static uint32_t add_block(const struct figures *figures, const struct column *columns,
                          uint32_t count, uint32_t top, struct text *out)
{
    uint32_t lines = 0;
    for (uint32_t i = 0; i < count; i++) {
        const char *title = arena_printf(figures->arena, "%s%s", columns[i].metric->title,
                                         columns[i].origin > 0 ? " (log scale)" : "");
        const struct svg_label label = {"title",    title, columns[i].left,
                                        top + FONT, FONT,  columns[i].width - GAP};
        lines = max_u32(lines, svg_label_wrap(out, label, LINE));
    }
    top += lines * LINE + 5;
    const uint32_t first = top;
    for (uint32_t row = 0; row < question_point_count(figures->question); row++) {
        const struct question *question = figures->question;
        const uint32_t point =
            question->order != NULL && question->variant_count == 1 ? question->order[row] : row;
        const struct svg_label name = {"what", name_of(figures, point), 0, top + FONT,
                                       FONT,   figures->names - GAP / 2};
        lines = svg_label_wrap(out, name, LINE);
        for (uint32_t i = 0; i < count; i++) {
            lines = max_u32(lines, add_bar(figures, &columns[i], point, top, out));
        }
        top += lines * LINE + 5;
    }
    uint32_t end = top;
    for (uint32_t i = 0; i < count; i++) {
        end = max_u32(end, add_limits(figures, &columns[i], (struct interval){first, top}, out));
    }
    return end + 8;
}

uint32_t figures_draw(const struct plot_context *context, uint32_t width, struct text *out)
{
    struct figures figures = figures_of(context);
    if (figures.count == 0) {
        return 0;
    }
    const uint32_t points = question_point_count(figures.question);
    const bool is_stacked = width <= SVG_PHONE_WIDTH;
    const uint32_t across = is_stacked ? 1 : figures.count;
    const uint32_t count = is_stacked && points > STACKED_ROWS ? 1 : figures.count;
    for (uint32_t i = 0; i < points; i++) {
        figures.names = max_u32(figures.names, svg_text_width(name_of(&figures, i), FONT) + GAP);
    }
    figures.names = min_u32(figures.names, width * 2 / 5);
    for (uint32_t i = 0; i < count; i++) {
        struct column *column = &figures.columns[i];
        column->width = min_u32((width - figures.names) / across, COLUMN_MAX);
        column->left = figures.names + i % across * column->width;
        measure(column, points);
    }
    uint32_t top = 0;
    text_add(out, "<g class=\"figures\">\n");
    for (uint32_t i = 0; i < count; i += across) {
        top = add_block(&figures, &figures.columns[i], across, top, out);
    }
    text_add(out, "</g>\n");
    return top;
}
