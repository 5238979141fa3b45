/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The curves of a sweep over one numeric axis: a panel for each metric, with its thresholds. The
 * tested values are evenly spaced, because people choose them on a linear or logarithmic scale
 * already, and often add 0 to the latter. */
#include "reports/plot/sweep_chart.h"

#include "sim/base/base.h"
#include "sim/base/order.h"

#include <math.h>
#include <string.h>

#define LEFT       92u
#define RIGHT      800u
#define TITLE      46u /* the room above a panel, which also has the label of its highest point */
#define AXIS       56u
#define LABEL      76u  /* the width of a figure such as "at least 1.5 s" */
#define LINEAR_MAX 20.0 /* the ratio of values from which small ones vanish on a linear scale */
#define NEAR_ALL   0.99 /* a threshold from here on is not visibly apart from 100% */
#define ENDLESS    36u  /* the height of the row for figures without an end */
#define TICKS_MAX  6

enum scale_kind {
    SCALE_LINEAR,
    SCALE_LOGARITHMIC,
    SCALE_NINES, /* logarithmic in the gap to 100% */
};

struct scale {
    enum scale_kind kind;
    double low;  /* the value at the bottom */
    double high; /* at the top; of SCALE_NINES: the gap at the top, which stands for none */
    double top;  /* pixels */
    double bottom;
};

struct drawing {
    const struct sweep_chart *chart;
    struct figure figure;
    struct text csv;
    uint32_t step; /* only every step-th position has labels */
};

/* The range of a metric's finite figures and its limits. */
static struct interval range_of(const struct question_metric *metric, uint32_t count)
{
    struct interval range = {INFINITY, -INFINITY};
    for (uint32_t i = 0; i < count + metric->limit_count; i++) {
        const double value = i >= count                        ? metric->limits[i - count].value
                             : metric->figures[i].text != NULL ? metric->figures[i].value
                                                               : NAN;
        if (isfinite(value)) {
            range = (struct interval){fmin(range.low, value), fmax(range.high, value)};
        }
    }
    return range;
}

static bool has_endless(const struct question_metric *metric, uint32_t count)
{
    bool has_any = false;
    for (uint32_t i = 0; i < count; i++) {
        has_any |= isinf(metric->figures[i].value) != 0;
    }
    return has_any;
}

static struct scale scale_of(const struct question_metric *metric, uint32_t count)
{
    const struct interval range = range_of(metric, count);
    const double limit = metric->limit_count > 0 ? metric->limits[0].value : 0;
    if (metric->is_share && limit >= NEAR_ALL && limit < 1 && range.low >= 0 && range.high <= 1) {
        double gap = 1 - limit;
        for (uint32_t i = 0; i < count; i++) {
            gap = metric->figures[i].value < 1 ? fmin(gap, 1 - metric->figures[i].value) : gap;
        }
        return (struct scale){.kind = SCALE_NINES,
                              .low = 1 - pow(10, ceil(log10(1 - range.low) - 1e-9)),
                              .high = pow(10, floor(log10(gap) + 1e-9) - 1)};
    }
    if (range.low > 0 && range.high > LINEAR_MAX * range.low) {
        const double unit = metric->source == QUESTION_ESTIMATE && !metric->is_share ? 3600 : 1;
        return (struct scale){.kind = SCALE_LOGARITHMIC,
                              .low = unit * pow(10, floor(log10(range.low / unit))),
                              .high = unit * pow(10, ceil(log10(range.high / unit)))};
    }
    const bool is_share = metric->is_share || metric->source == QUESTION_CHECK;
    const double high = plot_ceiling(range.high);
    return (struct scale){.kind = SCALE_LINEAR,
                          .low = range.low < 0 ? -plot_ceiling(-range.low) : 0,
                          .high = is_share && range.high <= 1 ? fmin(high, 1) : high};
}

/* A figure without an end has a row above the scale. */
static double y_of(const struct scale *scale, double value)
{
    if (isinf(value)) {
        return scale->top - ENDLESS;
    }
    double share = (value - scale->low) / (scale->high - scale->low);
    if (scale->kind == SCALE_NINES) {
        share = log(fmax(1 - value, scale->high) / (1 - scale->low)) /
                log(scale->high / (1 - scale->low));
    } else if (scale->kind == SCALE_LOGARITHMIC) {
        share = log(value / scale->low) / log(scale->high / scale->low);
    }
    return scale->bottom - share * (scale->bottom - scale->top);
}

static uint32_t x_of(const struct drawing *drawing, uint32_t index)
{
    const uint32_t count = drawing->chart->question->position_count;
    return LEFT + (uint32_t)((RIGHT - LEFT) * (index + 0.5) / count);
}

static void add_ticks(struct drawing *drawing, const struct question_metric *metric,
                      const struct scale *scale)
{
    const double decades = scale->kind == SCALE_NINES ? log10((1 - scale->low) / scale->high)
                           : scale->kind == SCALE_LOGARITHMIC ? log10(scale->high / scale->low)
                                                              : 2;
    const uint32_t count = (uint32_t)lround(decades);
    for (uint32_t i = 0; i <= count; i += 1 + count / TICKS_MAX) {
        const double value = scale->kind == SCALE_LINEAR
                                 ? scale->low + (scale->high - scale->low) * i / count
                             : scale->kind == SCALE_LOGARITHMIC ? scale->low * pow(10, i)
                             : i < count                        ? 1 - (1 - scale->low) / pow(10, i)
                                                                : 1;
        const double y = y_of(scale, value);
        text_printf(
            &drawing->figure.script,
            "set arrow from first %u,%.1f to first %u,%.1f nohead back linecolor rgb '%s'\n", LEFT,
            y, RIGHT, y, i == 0 ? "#444444" : "#E2E2E2");
        plot_label_add(&drawing->figure, LEFT - 8, (uint32_t)y, 12, "right textcolor rgb '#555555'",
                       chart_value_text(drawing->chart->arena, metric, value));
    }
}

static void add_limits(struct drawing *drawing, const struct question_metric *metric,
                       const struct scale *scale)
{
    for (uint32_t i = 0; i < metric->limit_count; i++) {
        const double y = y_of(scale, metric->limits[i].value);
        text_printf(&drawing->figure.script,
                    "set arrow from first %u,%.1f to first %u,%.1f " SWEEP_LIMIT_LINE "\n", LEFT, y,
                    RIGHT, y);
        plot_label_add(&drawing->figure, RIGHT + 8, (uint32_t)y, 12, "left",
                       plot_short(drawing->chart->context->data, metric->limits[i].text, 28));
    }
}

/* A label is above its point, unless the line of a threshold would run through it. */
static uint32_t label_y(const struct question_metric *metric, const struct scale *scale, double y)
{
    for (uint32_t i = 0; i < metric->limit_count; i++) {
        const double line = y_of(scale, metric->limits[i].value);
        if (line < y && line > y - 24) {
            return (uint32_t)(y + 24 < scale->bottom ? y + 15 : line - 10);
        }
    }
    return (uint32_t)y - 14;
}

static void add_points(struct drawing *drawing, const struct question_metric *metric,
                       const struct scale *scale)
{
    const struct sweep_chart *chart = drawing->chart;
    const uint32_t room = drawing->step * (RIGHT - LEFT) / chart->question->position_count / 6;
    for (uint32_t i = 0; i < chart->question->position_count; i++) {
        const struct question_figure *figure = &metric->figures[chart->order[i]];
        const bool has_value = figure->text != NULL && !isnan(figure->value);
        const double y = has_value ? y_of(scale, figure->value) : scale->bottom;
        const int color = sweep_color(chart_verdict_of(figure));
        if (i % drawing->step == 0) {
            plot_label_add(&drawing->figure, x_of(drawing, i), label_y(metric, scale, y), 12,
                           arena_printf(chart->arena, "center front textcolor rgb '#%06X'", color),
                           plot_short(chart->context->data,
                                      figure->text != NULL ? figure->text : "not measured",
                                      room + 4));
        }
        if (!has_value) {
            text_add(&drawing->csv, "\n"); /* gnuplot breaks the line there */
            continue;
        }
        text_printf(&drawing->csv, "%u,%.1f,%.1f,%d,", x_of(drawing, i), y,
                    isfinite(figure->value) ? y : -1.0, color);
        csv_field(&drawing->csv, chart->question->positions[chart->order[i]]);
        text_add(&drawing->csv, ",");
        csv_field(&drawing->csv, metric->title);
        text_add(&drawing->csv, ",");
        csv_scientific(&drawing->csv, figure->value);
        text_add(&drawing->csv, "\n");
    }
    text_add(&drawing->csv, "\n");
}

/* The tested values, each with the verdict of its configuration, and their key. */
static void add_axis(struct drawing *drawing, uint32_t top)
{
    const struct sweep_chart *chart = drawing->chart;
    const struct question *question = chart->question;
    const size_t key = strcspn(question->positions[0], "=");
    for (uint32_t i = 0; i < question->position_count; i += drawing->step) {
        const uint32_t point = chart->order[i];
        plot_label_add(&drawing->figure, x_of(drawing, i), top + 16, 13, "center",
                       sweep_marked(chart->arena, question->positions[point] + key + 1,
                                    chart_point_verdict(question, point)));
    }
    plot_label_add(&drawing->figure, (LEFT + RIGHT) / 2, top + 40, 13, "center",
                   arena_strndup(chart->arena, question->positions[0], key));
}

bool sweep_curves_draw(const struct sweep_chart *chart, struct err *err)
{
    static const char *const scales[] = {[SCALE_LINEAR] = "",
                                         [SCALE_LOGARITHMIC] = " (logarithmic scale)",
                                         [SCALE_NINES] = " (each step is one more nine)"};
    const uint32_t count = chart->question->position_count;
    const uint32_t panel = chart->metric_count == 1 ? 280 : 150;
    struct drawing drawing = {.chart = chart, .step = 1 + count * LABEL / (RIGHT - LEFT)};
    bool has_verdict[CHART_FAILED + 1] = {false};
    bool has_limit = false;
    for (uint32_t i = 0; i < chart->metric_count * count; i++) {
        has_verdict[chart_verdict_of(&chart->metrics[i / count]->figures[i % count])] = true;
        has_limit |= chart->metrics[i / count]->limit_count > 0;
    }
    uint32_t top = sweep_begin(
        &drawing.figure, chart->context, chart->heading,
        arena_printf(chart->arena, "The axis has one step per tested value.%s%s",
                     has_limit ? " Dashed lines are limits." : "", sweep_key(has_verdict)),
        chart->metric_count * (TITLE + panel + 12) + AXIS - 12);
    text_init(&drawing.csv);
    text_add(&drawing.csv, "x_px,y_px,line_y_px,color,configuration,metric,value\n");
    for (uint32_t i = 0; i < chart->metric_count; i++) {
        const struct question_metric *metric = chart->metrics[i];
        struct scale scale = scale_of(metric, count);
        scale.top = top + TITLE;
        scale.bottom = scale.top + panel;
        if (has_endless(metric, count)) {
            plot_label_add(&drawing.figure, LEFT - 8, top + TITLE, 12,
                           "right textcolor rgb '#555555'",
                           metric->source == QUESTION_RECOVERY ? "never" : "unbounded");
            scale.top += ENDLESS;
        }
        plot_label_add(&drawing.figure, SWEEP_MARGIN, top + 12, 13, "left",
                       arena_printf(chart->arena, "%s%s", metric->title, scales[scale.kind]));
        add_ticks(&drawing, metric, &scale);
        add_limits(&drawing, metric, &scale);
        add_points(&drawing, metric, &scale);
        top += TITLE + panel + 12;
    }
    add_axis(&drawing, top - 12);
    /* No line leads to a figure without an end, which has no place on the scale. */
    text_add(&drawing.figure.script,
             "plot 'data/" PLOT_ANSWER ".csv' using 1:($3 < 0 ? NaN : $3) with lines linewidth 1.5 "
             "linecolor rgb '#9DB8C9', \\\n"
             "'' using 1:2:4 with points pointtype 7 pointsize 1.1 linecolor rgb variable\n");
    const bool is_fine = figure_write_csv(&drawing.figure, "", &drawing.csv, err) &&
                         plot_finish(chart->context, &drawing.figure, &chart->about, err);
    text_release(&drawing.csv);
    figure_release(&drawing.figure);
    return is_fine;
}
