/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Chooses the kind and the metrics of a sweep's chart. */
#include "reports/plot/sweep_chart.h"

#include "reports/plot/limits.h"
#include "sim/base/base.h"
#include "sim/base/order.h"

#include <ctype.h>
#include <string.h>

#define CURVE_POINTS_MIN 3
#define GRID_COLUMNS_MAX 10
#define FEW_POINTS       4 /* bars compare several metrics of so few better than a grid */
#define HEADING          60U

static bool fits_grid(const struct question *question)
{
    const uint32_t fewer = min_u32(question->position_count, question->variant_count);
    const uint32_t more = max_u32(question->position_count, question->variant_count);
    const struct question_metric *second = question->metrics->next;
    const bool has_one_metric = second == NULL || second->source == QUESTION_DETAIL;
    return fewer > 1 && fewer <= GRID_COLUMNS_MAX && more <= QUESTION_ROWS_MAX &&
           (fewer * more > FEW_POINTS || has_one_metric);
}

bool sweep_is_even(const struct question *question, const struct question_metric *metric)
{
    bool is_so = true;
    for (uint32_t i = 0; i < question_point_count(question) && is_so; i++) {
        const struct question_figure *figure = &metric->figures[i];
        is_so = figure->text != NULL && strcmp(figure->text, metric->figures[0].text) == 0 &&
                chart_verdict_of(figure) == CHART_USUAL;
    }
    return is_so;
}

struct sweep_chart sweep_chart_of(struct plot_context *context)
{
    const struct question *question = context->outcome->answer.data;
    struct arena *arena = &context->data->arena;
    const bool is_curve =
        question->variant_count == 1 && question->position_count >= CURVE_POINTS_MIN;
    struct sweep_chart chart = {.context = context,
                                .arena = arena,
                                .question = question,
                                .order = is_curve ? question->order : NULL};
    const bool is_grid = fits_grid(question);
    const char *titles = "";
    for (const struct question_metric *metric = question->metrics;
         metric != NULL && chart.metric_count < SWEEP_METRICS_MAX; metric = metric->next) {
        /* The length of a bar adds nothing to "1 of 1". */
        const bool adds_nothing = metric != question->metrics && sweep_is_even(question, metric);
        if (metric->source != QUESTION_DETAIL && !adds_nothing &&
            (is_grid || !chart_is_all_or_nothing(question, metric))) {
            chart.metrics[chart.metric_count++] = limits_add(context, metric);
            titles =
                arena_printf(arena, "%s%s%s", titles, *titles == '\0' ? "" : ", ", metric->title);
        }
    }
    chart.kind = is_grid                                         ? SWEEP_GRID
                 : chart.order != NULL && chart.metric_count > 0 ? SWEEP_CURVES
                                                                 : SWEEP_BARS;
    char *heading = arena_printf(arena, "%s by configuration", titles);
    const bool is_word = strcspn(titles, "0123456789.") >= strcspn(titles, " "); /* not "p99" */
    heading[0] = (char)(is_word ? toupper((unsigned char)heading[0]) : heading[0]);
    chart.heading = heading;
    chart.about = (struct plot_figure){.title = arena_printf(arena, "Results: %s", titles),
                                       .caption = "Each figure covers all seeds.",
                                       .is_overview = chart.kind != SWEEP_BARS};
    return chart;
}

double sweep_extent(const struct question_metric *metric)
{
    const bool is_rate = metric->source == QUESTION_MEASURED && metric->is_share &&
                         metric->figures[0].text != NULL && metric->figures[0].value > 0.5;
    const bool has_line = metric->source == QUESTION_ESTIMATE && metric->limit_count > 0;
    return metric->source == QUESTION_CHECK || is_rate ? 1 : has_line ? metric->limits[0].value : 0;
}

uint32_t sweep_begin(struct figure *figure, const struct plot_context *context, const char *heading,
                     const char *key, uint32_t height)
{
    struct report_data *data = context->data;
    figure_init(figure, context->folder, PLOT_ANSWER, context->format, SWEEP_WIDTH,
                HEADING + height);
    plot_label_add(figure, SWEEP_MARGIN, 22, 15, "left", heading);
    plot_label_add(figure, SWEEP_MARGIN, HEADING - 16, 12, "left textcolor rgb '#555555'",
                   arena_printf(&data->arena, "%s: %s", data->scenario, key));
    plot_panel_add(figure, &(struct plot_panel){0, 0, figure->width, figure->height});
    text_printf(&figure->script,
                "unset border\nunset tics\nunset grid\nunset key\nset xrange [0:%u]\n"
                "set yrange [%u:0]\n",
                figure->width, figure->height);
    return HEADING;
}

int sweep_color(enum chart_verdict verdict)
{
    static const int colors[] = {
        [CHART_USUAL] = 0x0072B2, [CHART_OPEN] = 0x8C8C8C, [CHART_FAILED] = 0xD55E00};
    return colors[verdict];
}

const char *sweep_key(const bool has_verdict[CHART_FAILED + 1])
{
    if (has_verdict[CHART_OPEN]) {
        return has_verdict[CHART_FAILED] ? " Orange fails, and grey is undecided."
                                         : " Grey is undecided.";
    }
    return has_verdict[CHART_FAILED] ? " Orange fails." : "";
}

const char *sweep_marked(struct arena *arena, const char *text, enum chart_verdict verdict)
{
    static const char *const marks[] = {
        [CHART_USUAL] = "", [CHART_OPEN] = "? ", [CHART_FAILED] = "\xe2\x9c\x97 "};
    return arena_printf(arena, "%s%s", marks[verdict], text);
}
