/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Charts of downtime per year against the number of machines, on a logarithmic and a linear axis.
 *
 * For episodes of real code, the line goes through the measured points, and the model is a separate
 * dotted line. A few lines are labelled at their ends; more lines get a legend. Where twenty
 * decades hide the confidence intervals of the measurements, an inset in a free corner magnifies
 * them. */
#include "reports/plot/fleet_curves.h"
#include "analysis/figures/downtime.h"
#include "analysis/answer/question.h"
#include "reports/plot/fleet_story.h"
#include "reports/plot/limits.h"

#include "sim/base/base.h"

#include <math.h>
#include <string.h>

#define FLOOR_S       1e-24 /* of a year; nothing is drawn below */
#define VISIBLE       0.01  /* of the height of a linear axis */
#define DECADES_MIN   20.0  /* between the ends of a logarithmic axis, at least */
#define NAMED_MAX     6     /* lines that have their names at their ends */
#define LABELS_MAX    12    /* points of a single line that have their values */
#define LABEL_HEIGHT  14
#define LETTER        6.5 /* of them, on average */
#define CLOSE_DECADES 8   /* on an axis that hides the intervals of what was measured */
#define CLOSE_RISE    3 /* the close look begins where the measured line is so far above its end */
#define CLOSE_WIDTH   215u
#define CLOSE_LEFT    56u
#define CLOSE_HEIGHT  155u

/* The lower end of the logarithmic axis. Close values still get a margin around them. */
static double bottom_of(const struct curves *curves)
{
    const double low = fmax(curves->lowest_s, FLOOR_S) * 0.5;
    return fmin(low, curves->highest_s * 4 / DECADES_MIN);
}

static double top_of(const struct curves *curves)
{
    return fmin(fmax(curves->highest_s * 2, bottom_of(curves) * DECADES_MIN),
                downtime_s_per_year(1) * 1.2);
}

/* "1 fs", "1 ps", ...; with 10 and 100 of each when there is room, and 2, 5, 20, ... when there is
 * more. */
static void add_human_tics(struct text *script, double low, double high)
{
    static const struct {
        const char *name;
        double s;
        int count_max; /* of them in a tic: the next unit begins */
    } units[] = {{"fs", 1e-15, 500},       {"ps", 1e-12, 500},   {"ns", 1e-9, 500},
                 {"\xc2\xb5s", 1e-6, 500}, {"ms", 1e-3, 500},    {"s", 1, 30},
                 {"min", 60, 30},          {"h", 3600, 10},      {"day", 86400, 1},
                 {"days", 86400, 200},     {"year", 31557600, 1}};
    static const int counts[] = {1, 2, 5, 10, 20, 30, 50, 100, 200, 500};
    static const int levels[] = {0, 2, 2, 1, 2, 2, 2, 1, 2, 2};
    const double decades = log10(high / low);
    const int level = decades > 9 ? 0 : decades > 3 ? 1 : 2;
    const char *comma = "";
    text_add(script, "set ytics (");
    for (uint32_t u = 0; u < ARRAY_COUNT(units); u++) {
        const bool is_plural = strcmp(units[u].name, "days") == 0;
        const bool is_decimal = units[u].count_max == 500 || is_plural;
        for (uint32_t i = is_plural ? 1 : 0; i < ARRAY_COUNT(counts); i++) {
            const double at = counts[i] * units[u].s;
            bool is_round = counts[i] != 30 || !is_decimal;
            if (counts[i] <= units[u].count_max && levels[i] <= level && is_round && at >= low &&
                at <= high) {
                text_printf(script, "%s'%d %s' %.9e", comma, counts[i], units[u].name, at);
                comma = ", ";
            }
        }
    }
    text_add(script, ")\n");
}

void curves_add_downtime_axis(struct text *script, double low, double high)
{
    const double year = downtime_s_per_year(1);
    text_printf(script,
                "set border 11\nset logscale y\nset logscale y2\nset yrange [%.9e:%.9e]\n"
                "set y2range [%.9e:%.9e]\n",
                low, high, low, high);
    add_human_tics(script, low, high);
    text_add(script, "set y2tics (");
    const char *comma = "";
    for (int nines = 0; nines <= 40; nines++) {
        const double at = year * pow(10, -nines);
        if (at >= low && at <= high) {
            text_printf(script, "%s'%d' %.9e", comma, nines, at);
            comma = ", ";
        }
    }
    text_add(script, ")\nset y2label 'nines' offset -1,0\n");
}

/* ------------------------------------- lines and points */

/* The points of one line by one method; `unit`: what a second is on the axis. */
static void add_points(const struct curves *curves, struct figure *figure, uint32_t index,
                       enum estimate_method method, double unit)
{
    struct text *script = &figure->script;
    const struct curve *line = &curves->lines[index];
    const double shift = curves_shift(curves, index, method, false);
    const double bottom = unit == 1 ? bottom_of(curves) : 0;
    for (int kind = CURVE_REACHED; kind <= CURVE_OPEN; kind++) {
        if (line->points[method][kind] > 0) {
            text_printf(script,
                        ", \\\n'data/fleet-%u.csv' using ($1 + %.3f):($13 == %d && $14 == %d ? $5 "
                        "* %.9g : NaN):($6 * %.9g > %.9g ? $6 * %.9g : %.9g):($7 * %.9g) with "
                        "yerrorbars linestyle %u dashtype 1 linewidth 1.3 pointtype %d pointsize "
                        "0.9 notitle",
                        index + 1, shift, kind, (int)method, unit, unit, bottom, unit, bottom, unit,
                        index + 1,
                        kind == CURVE_REACHED ? curve_shapes[method].filled
                                              : curve_shapes[method].hollow);
        }
    }
    if (line->points[method][CURVE_BOUND] > 0 && unit == 1) {
        text_printf(script,
                    ", \\\n'data/fleet-%u.csv' using ($1 + %.3f):($13 == 2 && $14 == %d ? $7 : "
                    "NaN):(0):(-$7 * 0.65) with vectors head filled size screen 0.008,25 linestyle "
                    "%u dashtype 1 linewidth 1.3 notitle",
                    index + 1, shift, (int)method, index + 1);
    }
}

/* The exact model next to measurements: a dotted line. */
static void add_model(const struct curves *curves, struct figure *figure, uint32_t index,
                      double unit)
{
    if (curves->lines[index].theories > 0) {
        text_printf(&figure->script,
                    ", \\\n'data/fleet-%u-theory.csv' using 1:($3 * %.9g) with lines linestyle %u "
                    "linecolor rgb '#333333' dashtype (2,5) linewidth 1.8 notitle",
                    index + 1, unit, index + 1);
    }
}

/* The most reliable values of a series. The line is thin if it passes replica counts that were not
 * computed, because their values need not lie on it. */
static void add_line(const struct curves *curves, struct figure *figure, uint32_t index,
                     double unit, const char *title)
{
    struct text *script = &figure->script;
    const struct curve *line = &curves->lines[index];
    if (curve_is_measured(line)) {
        add_model(curves, figure, index, unit);
    }
    if (line->measures > 0) {
        text_printf(script,
                    ", \\\n'data/fleet-%u-measured.csv' using 1:($2 * %.9g) with linespoints "
                    "linestyle %u dashtype 1 linewidth %s pointtype %s ",
                    index + 1, unit, index + 1, curves_have_gaps(curves) ? "1.2" : "2",
                    curve_is_measured(line) ? GNUPLOT_NO_POINT : "7 pointsize 0.5");
    } else {
        text_printf(script, ", \\\nkeyentry with points linestyle %u ", index + 1);
    }
    text_add(script, title == NULL ? "notitle" : "title ");
    if (title != NULL) {
        plot_key_title(script, title);
    }
}

/* All lines and points on an axis of downtime; `is_named`: the lines have names at their ends. */
static void add_downtime(const struct curves *curves, struct figure *figure, double unit,
                         bool is_named)
{
    struct text *script = &figure->script;
    text_add(script, "plot NaN notitle");
    for (uint32_t i = 0; i < curves->line_count; i++) {
        add_line(curves, figure, i, unit, is_named ? NULL : curves_title(curves, i));
    }
    for (uint32_t i = 0; i < curves->line_count; i++) {
        for (int m = ESTIMATE_CRUDE; m < ESTIMATE_METHOD_COUNT; m++) {
            add_points(curves, figure, i, (enum estimate_method)m, unit);
        }
    }
    curves_add_failed(curves, figure, unit);
    if (curves->clients > 0) {
        text_printf(script,
                    ", \\\n'data/fleet-clients.csv' using 1:($2 * %.9g):($3 * %.9g):($4 * %.9g) "
                    "with yerrorbars linecolor rgb '" GNUPLOT_DOWN
                    "' pointtype 3 pointsize 1 title 'observed by clients'",
                    unit, unit, unit);
    }
    curves_add_key(curves, figure, unit == 1);
    text_add(script, "\n");
}

/* ------------------------------------------------ names */

static bool has_names(const struct curves *curves)
{
    return curves->line_count <= NAMED_MAX;
}

static const char *name_of(const struct curves *curves, uint32_t line)
{
    struct report_data *data = curves->context->data;
    const struct fleet_value end =
        fleet_value_at_end(curves->fleet, curves->lines[line].index, NULL);
    return end.is_known ? arena_printf(&data->arena, "%s: %s", curves->lines[line].series->title,
                                       fleet_value_text(data, &end))
                        : curves->lines[line].series->title;
}

/* How far a panel of that width has to go beyond the last place, so that names fit. */
static double room_of_names(const struct curves *curves, double width)
{
    const struct fleet_axis *axis = &curves->fleet->first;
    size_t longest = 0;
    for (uint32_t i = 0; i < curves->line_count; i++) {
        const size_t length = strlen(name_of(curves, i));
        longest = length > longest ? length : longest;
    }
    const double room = fmin((double)longest * LETTER, width * 0.45);
    return (axis->positions[axis->count - 1] - axis->positions[0] + 1) * room / (width - room);
}

static double pixel_of(const struct curves *curves, const struct plot_panel *panel,
                       double downtime_s)
{
    const double low = bottom_of(curves);
    const double share = log(downtime_s / low) / log(top_of(curves) / low);
    return panel->bottom - fmin(fmax(share, 0), 1) * (panel->bottom - panel->top);
}

static void add_names(const struct curves *curves, struct figure *figure,
                      const struct plot_panel *panel)
{
    const struct fleet_axis *axis = &curves->fleet->first;
    const double last = axis->positions[axis->count - 1];
    const double span = last - axis->positions[0] + 1 + curves->x_room;
    struct plot_name names[NAMED_MAX];
    uint32_t count = 0;
    for (uint32_t i = 0; i < curves->line_count; i++) {
        uint32_t column = 0;
        const struct fleet_value end =
            fleet_value_at_end(curves->fleet, curves->lines[i].index, &column);
        names[count++] = (struct plot_name){
            .text = name_of(curves, i),
            .style = i + 1,
            .end = end.is_known ? pixel_of(curves, panel, end.downtime_s) : panel->bottom};
    }
    const double at =
        panel->left + (last - axis->positions[0] + 0.5) / span * (panel->right - panel->left);
    plot_names_add(figure, panel, (uint32_t)at + 16, names, count);
}

/* True if the label of this point would collide with that of an earlier line. */
static bool is_crowded(const struct curves *curves, const struct plot_panel *panel, uint32_t line,
                       uint32_t column)
{
    const double own = pixel_of(
        curves, panel, fleet_value_at(curves->fleet, curves->lines[line].index, column).downtime_s);
    for (uint32_t i = 0; i < line; i++) {
        const double other_s =
            fleet_value_at(curves->fleet, curves->lines[i].index, column).downtime_s;
        if (fabs(pixel_of(curves, panel, other_s) - own) < LABEL_HEIGHT) {
            return true;
        }
    }
    return false;
}

/* Labels the points before the last position, which has the name of its series. A label takes the
 * side of its point that the line leaves free. The lower of two lines has its labels below it. */
static void add_values(const struct curves *curves, struct figure *figure,
                       const struct plot_panel *panel)
{
    const struct fleet_axis *axis = &curves->fleet->first;
    for (uint32_t column = 0; column + 1 < axis->count; column++) {
        for (uint32_t i = 0; i < curves->line_count; i++) {
            const uint32_t series = curves->lines[i].index;
            const double own_s = fleet_value_at(curves->fleet, series, column).downtime_s;
            const double other_s =
                fleet_value_at(curves->fleet, curves->lines[curves->line_count - 1 - i].index,
                               column)
                    .downtime_s;
            const bool rises = fleet_value_at(curves->fleet, series, column + 1).downtime_s > own_s;
            const bool is_lower =
                curves->line_count == 2 && (own_s < other_s || (own_s == other_s && i > 0));
            if (!(own_s > 0) || (curves->line_count > 2 && is_crowded(curves, panel, i, column))) {
                continue;
            }
            const char *side = rises
                                   ? (is_lower || curves->line_count == 1 ? "left offset 0.8,-0.7"
                                                                          : "right offset -0.8,0.7")
                               : is_lower ? "right offset -0.8,-0.7"
                                          : "left offset 0.8,0.7";
            text_add(&figure->script, "set label ");
            gnuplot_quote(&figure->script, downtime_brief(&curves->context->data->arena, own_s),
                          PLOT_KEY_TITLE_MAX);
            text_printf(&figure->script,
                        " at first %.9g, first %.9e %s noenhanced textcolor linestyle %u front\n",
                        axis->positions[column], own_s, side, i + 1);
        }
    }
}

/* Marks the downtime from failovers alone, if they are the largest cause at the end of a single
 * curve. */
static void add_floor(const struct curves *curves, struct figure *figure)
{
    const struct outcome *outcome = curves->context->outcome;
    const struct question *question = outcome != NULL ? outcome->answer.data : NULL;
    if (question == NULL || !question->is_curve || question->variant_count > 1) {
        return;
    }
    const struct outcome_downtime *last =
        question->metrics->figures[question->position_count - 1].estimate;
    const struct downtime_cause *cause = downtime_largest_cause(last);
    bool is_floor =
        cause != NULL && cause->kind == CAUSE_FAILOVER && cause->seconds > bottom_of(curves);
    for (uint32_t i = 0; i < question->position_count && is_floor; i++) {
        is_floor = downtime_sampled(question->metrics->figures[i].estimate).high >= cause->seconds;
    }
    if (is_floor) {
        text_printf(&figure->script,
                    "set arrow from graph 0, first %.9e to first %u, first %.9e nohead dashtype "
                    "(8,4) linecolor rgb '#777777'\nset label 'failover alone: %s' at graph 0.01, "
                    "first %.9e left offset 0,0.6 noenhanced textcolor rgb '#555555'\n",
                    cause->seconds, last->replicas, cause->seconds,
                    downtime_brief(&curves->context->data->arena, cause->seconds), cause->seconds);
    }
}

/* The higher of two lines has its label above it. */
static void add_limits(struct figure *figure, const struct limits *limits)
{
    for (uint32_t i = 0; i < limits->count; i++) {
        const double y = limits->items[i].value;
        curves_add_limit(figure, y);
        text_add(&figure->script, "set label ");
        gnuplot_quote(&figure->script, limits->items[i].text, PLOT_KEY_TITLE_MAX);
        text_printf(&figure->script,
                    " at graph 0.01, first %.9e left offset 0,%s noenhanced front textcolor rgb "
                    "'" GNUPLOT_MARK "'\n",
                    y, limits->count > 1 && y > limits->items[1 - i].value ? "0.7" : "-0.7");
    }
}

/* --------------------------------------- the close look */

struct closely {
    struct plot_panel panel;
    uint32_t line;   /* that was measured */
    uint32_t column; /* it begins there */
    double lowest_s; /* of the intervals from there on */
    double highest_s;
};

/* Is the corner free of lines? */
static bool is_free(const struct curves *curves, const struct plot_panel *panel,
                    const struct plot_panel *corner)
{
    const struct fleet_axis *axis = &curves->fleet->first;
    const double span = axis->positions[axis->count - 1] - axis->positions[0] + 1 + curves->x_room;
    for (uint32_t i = 0; i < curves->fleet->point_count; i++) {
        const struct fleet_point *point = &curves->fleet->points[i];
        const struct fleet_value value =
            fleet_value_at(curves->fleet, point->series, point->column);
        const double x = panel->left + (point->x - axis->positions[0] + 0.5) / span *
                                           (panel->right - panel->left);
        if (value.is_known && x < corner->right + 24 &&
            pixel_of(curves, panel, value.downtime_s) > corner->top - 36) {
            return false;
        }
    }
    return true;
}

/* Chooses the range to magnify. Returns false if there is none, or no room for it. */
static bool find_closely(const struct curves *curves, const struct plot_panel *panel,
                         struct closely *closely)
{
    const uint32_t count = curves->fleet->first.count;
    closely->line = UINT32_MAX;
    for (uint32_t i = 0; i < curves->line_count; i++) {
        closely->line = curve_is_measured(&curves->lines[i]) ? i : closely->line;
    }
    closely->panel =
        (struct plot_panel){panel->left + CLOSE_LEFT, panel->bottom - 36 - CLOSE_HEIGHT,
                            panel->left + CLOSE_LEFT + CLOSE_WIDTH, panel->bottom - 36};
    if (closely->line == UINT32_MAX || !curves->fleet->counts_machines ||
        log10(top_of(curves) / bottom_of(curves)) < CLOSE_DECADES ||
        !is_free(curves, panel, &closely->panel)) {
        return false;
    }
    const uint32_t series = curves->lines[closely->line].index;
    const struct fleet_value end = fleet_value_at_end(curves->fleet, series, NULL);
    closely->column = count;
    closely->lowest_s = INFINITY;
    closely->highest_s = 0;
    for (uint32_t at = count; at > 0 && at == closely->column; at--) {
        const struct fleet_value value = fleet_value_at(curves->fleet, series, at - 1);
        if (value.is_known && value.downtime_s < CLOSE_RISE * end.downtime_s) {
            closely->column = at - 1;
            closely->lowest_s = fmin(closely->lowest_s, value.low_s);
            closely->highest_s = fmax(closely->highest_s, value.high_s);
        }
    }
    return closely->column + 2 < count;
}

static void add_closely(const struct curves *curves, struct figure *figure,
                        const struct closely *closely)
{
    static const struct {
        double s;
        const char *name;
    } units[] = {{3600, "hours"}, {60, "minutes"}, {1, "seconds"}, {1e-3, "milliseconds"}};
    struct text *script = &figure->script;
    const struct fleet_axis *axis = &curves->fleet->first;
    uint32_t unit = 0;
    while (unit + 1 < ARRAY_COUNT(units) && closely->highest_s < 2 * units[unit].s) {
        unit++;
    }
    text_add(script, "unset label\nunset logscale y\nunset logscale y2\nunset y2tics\nunset "
                     "y2label\nunset key\nset border 3\nunset xlabel\n");
    plot_panel_add(figure, &closely->panel);
    plot_label_add(figure, closely->panel.left - 36, closely->panel.top - 16, 11,
                   "left textcolor rgb '#555555'",
                   arena_printf(&curves->context->data->arena, "detail: %s per year, with CI",
                                units[unit].name));
    text_printf(script,
                "set xrange [%.9g:%.9g]\nset yrange [%.9g:%.9g]\nset ytics autofreq\nset format y "
                "'%%.3g'\nset xtics %.9g,1\nplot NaN notitle",
                axis->positions[closely->column] - 0.5, axis->positions[axis->count - 1] + 0.5,
                closely->lowest_s / units[unit].s * 0.9, closely->highest_s / units[unit].s * 1.05,
                axis->positions[closely->column]);
    add_model(curves, figure, closely->line, 1 / units[unit].s);
    /* No error bars: gnuplot leaves out what is close to the point, and they are short. */
    text_printf(script,
                ", \\\n'data/fleet-%u.csv' using ($14 == %d ? $1 : NaN):($6 * %.9g):(0):(($7 - $6) "
                "* %.9g) with vectors nohead linestyle %u dashtype 1 linewidth 2 notitle, \\\n'' "
                "using ($14 == %d ? $1 : NaN):($5 * %.9g) with points linestyle %u pointtype %d "
                "pointsize 0.3 notitle",
                closely->line + 1, ESTIMATE_DECOMPOSE, 1 / units[unit].s, 1 / units[unit].s,
                closely->line + 1, ESTIMATE_DECOMPOSE, 1 / units[unit].s, closely->line + 1,
                curve_shapes[ESTIMATE_DECOMPOSE].filled);
    text_add(script, "\nunset multiplot\n");
}

/* ----------------------------------------------- charts */

static const char *left_out_text(const struct curves *curves)
{
    return curves->left_out == 0
               ? ""
               : arena_printf(&curves->context->data->arena,
                              " The chart shows %u of %u series, and the table has all of them.",
                              curves->line_count, curves->line_count + curves->left_out);
}

/* Returns a one-line explanation of the chart. */
static const char *below_text(const struct curves *curves)
{
    struct report_data *data = curves->context->data;
    bool has_measured = false;
    bool has_estimates = false;
    bool has_theory = false;
    for (uint32_t i = 0; i < curves->line_count; i++) {
        has_theory = has_theory || curves->lines[i].theories > 0;
        has_measured = has_measured || curve_is_measured(&curves->lines[i]);
    }
    for (int m = ESTIMATE_CRUDE; m < ESTIMATE_DECOMPOSE; m++) {
        has_estimates = has_estimates || curves_have(curves, (enum estimate_method)m, -1);
    }
    const char *floor = fleet_floor(curves->fleet, data, curves->chosen, curves->line_count);
    const char *what =
        has_measured && has_theory
            ? "diamonds: real code, with confidence intervals; dotted: its exact model"
        : has_measured   ? "diamonds: real code, with confidence intervals"
        : !has_theory    ? "estimates with confidence intervals; there is no exact model"
        : !has_estimates ? "exact values"
                         : "lines: exact values; large points: estimates with confidence intervals";
    return arena_printf(&data->arena, "%s: %s%s%s", data->scenario, floor,
                        *floor == '\0' ? "" : "; ", what);
}

static const char *downtime_caption(const struct curves *curves)
{
    return arena_printf(
        &curves->context->data->arena,
        "Downtime per year of 365.25 days. Error bars are confidence intervals (95%% by default) "
        "over all seeds of a configuration. Exact values come from a Markov chain, or from the "
        "binomial or beta-binomial distribution. %s%s%s",
        curves_have_gaps(curves)
            ? "The lines only join the computed replica counts. Counts between them can be worse."
            : "",
        curves->clients > 0 ? " Stars show the downtime that clients observed in runs of the real "
                              "code, with 95% confidence intervals."
                            : "",
        left_out_text(curves));
}

bool fleet_draw_logarithmic(struct curves *curves, struct err *err)
{
    struct report_data *data = curves->context->data;
    const bool is_named = has_names(curves);
    const struct plot_key key = curves_key(curves, true, is_named);
    struct figure figure;
    struct closely closely;
    curves->x_room = is_named ? room_of_names(curves, CURVES_WIDTH) : 0;
    const struct limits limits = limits_of_downtime(curves->context);
    const struct interval values = {curves->lowest_s, curves->highest_s};
    for (uint32_t i = 0; i < limits.count; i++) {
        curve_widen(&curves->lowest_s, &curves->highest_s, limits.items[i].value);
    }
    struct plot_panel panel = curves_begin(curves, &figure, "fleet-downtime", &key);
    plot_axis_label(&figure, &panel, "downtime per year");
    curves_heading(&figure,
                   arena_printf(&data->arena, "Downtime per year by %s",
                                curves->fleet->has_codes         ? "erasure code"
                                : curves->fleet->counts_machines ? "replica count"
                                                                 : curves->fleet->first.title),
                   below_text(curves));
    curves_add_downtime_axis(&figure.script, bottom_of(curves), top_of(curves));
    if (is_named) {
        add_names(curves, &figure, &panel);
    }
    if (is_named && curves->line_count * curves->fleet->first.count <= LABELS_MAX &&
        (curves->line_count != 2 || curves_are_few(curves))) {
        add_values(curves, &figure, &panel);
    }
    add_limits(&figure, &limits);
    const bool is_close = find_closely(curves, &panel, &closely);
    if (!is_close) {
        add_floor(curves, &figure);
    }
    text_add(&figure.script, is_close ? "set multiplot\n" : "");
    add_downtime(curves, &figure, 1, is_named);
    curves->x_room = 0;
    if (is_close) {
        add_closely(curves, &figure, &closely);
    }
    curves->lowest_s = values.low;
    curves->highest_s = values.high;
    return curves_end(curves, &figure, "Downtime per year", downtime_caption(curves), err);
}

/* From which place on all lines are on the ground. */
static const char *linear_finding(const struct curves *curves, double top_s)
{
    struct report_data *data = curves->context->data;
    const uint32_t count = curves->fleet->first.count;
    uint32_t from = count;
    for (uint32_t column = count; column > 0 && from == column; column--) {
        double highest_s = 0;
        for (uint32_t i = 0; i < curves->line_count; i++) {
            highest_s =
                fmax(highest_s,
                     fleet_value_at(curves->fleet, curves->lines[i].index, column - 1).downtime_s);
        }
        from = highest_s < top_s * VISIBLE ? column - 1 : from;
    }
    return from > 0 && from < count
               ? arena_printf(&data->arena,
                              "From %s on, the downtime is too small for a linear scale",
                              fleet_place(curves->fleet, data, from))
               : "Linear scale";
}

bool fleet_draw_linear(struct curves *curves, struct err *err)
{
    struct figure figure;
    const struct plot_key key = curves_key(curves, false, false);
    struct plot_panel panel = curves_begin(curves, &figure, "fleet-linear", &key);
    plot_axis_label(&figure, &panel, "downtime per year, hours");
    const double top = plot_ceiling(curves->highest_s / 3600);
    curves_heading(&figure, linear_finding(curves, top * 3600),
                   "the same downtime on a linear axis");
    text_printf(&figure.script, "set yrange [0:%.9g]\n", top);
    add_downtime(curves, &figure, 1 / 3600.0, false);
    return curves_end(curves, &figure, "Downtime per year, linear scale",
                      "The values of the logarithmic chart, in hours. Upper bounds are omitted.",
                      err);
}
