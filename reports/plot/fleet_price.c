/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Chart of the simulation effort that each estimator needs for a confidence interval of 10%. */
#include "reports/plot/fleet_curves.h"
#include "reports/plot/fleet_story.h"

#include <math.h>

static const char *price_title(const struct curves *curves, uint32_t line,
                               enum estimate_method method)
{
    const char *title = fleet_method_title(method);
    return curves->line_count == 1 ? title
                                   : arena_printf(&curves->context->data->arena, "%s, %s", title,
                                                  curves->lines[line].series->title);
}

/* One line for each method and series, as far as there are styles. */
static bool next_price(const struct curves *curves, uint32_t *line, int *method)
{
    while (++*method < ESTIMATE_METHOD_COUNT || *line + 1 < curves->line_count) {
        if (*method == ESTIMATE_METHOD_COUNT) {
            *method = ESTIMATE_CRUDE;
            ++*line;
        }
        if (curves->lines[*line].prices[*method] > 0) {
            return true;
        }
    }
    return false;
}

static void add_prices(const struct curves *curves, struct figure *figure)
{
    uint32_t line = 0;
    int method = ESTIMATE_CRUDE - 1;
    for (uint32_t style = 1; style <= GNUPLOT_LINES && next_price(curves, &line, &method);
         style++) {
        text_printf(&figure->script,
                    "%s'data/fleet-%u-price-%s.csv' using 1:2 with %s linestyle %u "
                    "pointtype %d pointsize 0.9 title ",
                    style == 1 ? "plot " : ", \\\n", line + 1,
                    estimate_method_name((enum estimate_method)method),
                    curves_have_gaps(curves) ? "points" : "linespoints", style,
                    curve_shapes[method].filled);
        plot_key_title(&figure->script, price_title(curves, line, (enum estimate_method)method));
    }
    text_add(&figure->script, "\n");
}

/* The cheapest and the dearest method at the last place. */
static const char *price_finding(const struct curves *curves)
{
    struct report_data *data = curves->context->data;
    const struct fleet_point *low = NULL;
    const struct fleet_point *high = NULL;
    uint32_t last = 0;
    for (uint32_t i = 0; i < curves->fleet->point_count; i++) {
        const struct fleet_point *point = &curves->fleet->points[i];
        last = isfinite(curve_price(point)) && point->column > last ? point->column : last;
    }
    for (uint32_t i = 0; i < curves->fleet->point_count; i++) {
        const struct fleet_point *point = &curves->fleet->points[i];
        const double price = curve_price(point);
        if (point->column == last && isfinite(price)) {
            low = low == NULL || price < curve_price(low) ? point : low;
            high = high == NULL || price > curve_price(high) ? point : high;
        }
    }
    if (low == NULL) {
        return "Simulation effort for a precision of 10%";
    }
    const char *cheap = arena_printf(
        &data->arena, "%s: a precision of 10%% needs %.2g events with %s",
        fleet_place(curves->fleet, data, last), curve_price(low), fleet_method_title(low->method));
    return low->method == high->method
               ? cheap
               : arena_printf(&data->arena, "%s, %.2g with %s", cheap, curve_price(high),
                              fleet_method_title(high->method));
}

bool fleet_draw_price(struct curves *curves, struct err *err)
{
    struct figure figure;
    struct plot_key key = {0};
    uint32_t line = 0;
    int method = ESTIMATE_CRUDE - 1;
    while (key.entries < GNUPLOT_LINES && next_price(curves, &line, &method)) {
        plot_key_count(&key, price_title(curves, line, (enum estimate_method)method));
    }
    struct plot_panel panel = curves_begin(curves, &figure, "fleet-price", &key);
    plot_axis_label(&figure, &panel, "simulated events");
    curves_heading(&figure, price_finding(curves),
                   "failures and repairs that each estimator must simulate; lower is better");
    const double low = pow(10, floor(log10(curves->price_low)));
    const double high = pow(10, ceil(log10(curves->price_high * 1.001)));
    text_printf(&figure.script, "set logscale y\nset yrange [%.9e:%.9e]\nset format y '10^{%%L}'\n",
                low, high);
    plot_decades_add(&figure.script, "y", low, high);
    add_prices(curves, &figure);
    return curves_end(
        curves, &figure, "Simulation effort by estimator",
        "The number of failures and repairs needed for a confidence interval of 10% and at least "
        "30 outages. It is extrapolated from the simulated events and the precision that they "
        "reached. There is no value where an estimator observed no outage.",
        err);
}
