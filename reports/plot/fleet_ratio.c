/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Chart of the ratio of estimates to the exact model. It is separate because a confidence interval
 * of 10% is invisible on an axis of twenty decades. */
#include "reports/plot/fleet_curves.h"

#include <math.h>

#define RATIO_LOG 3 /* ratios beyond this need a logarithmic axis */

/* How many intervals hold what the exact model says; of real code, how far it is from there. */
static const char *ratio_finding(const struct curves *curves, const char **below)
{
    struct report_data *data = curves->context->data;
    uint32_t count = 0;
    uint32_t inside = 0;
    double low = INFINITY;
    double high = 0;
    bool is_code = false;
    for (uint32_t i = 0; i < curves->fleet->point_count; i++) {
        const struct fleet_point *point = &curves->fleet->points[i];
        const struct estimate *estimate = &point->estimate;
        const double exact = point->theory.unavailability;
        if (!curve_is_estimate(point) || estimate->is_bound || !(exact > 0)) {
            continue;
        }
        is_code = is_code || curve_asks_code(point);
        curve_widen(&low, &high, estimate->unavailability / exact);
        inside += estimate->interval.low <= exact && exact <= estimate->interval.high ? 1 : 0;
        count++;
    }
    if (is_code) {
        *below = "1 is the exact model, with the scenario's failover time if it has one; bars are "
                 "confidence intervals";
    }
    return is_code
               ? arena_printf(&data->arena,
                              "The real code has %.2f to %.2f times the downtime of its model", low,
                              high)
               : arena_printf(&data->arena, "%u of %u confidence intervals contain the exact value",
                              inside, count);
}

static uint32_t ratios_of(const struct curve *line)
{
    uint32_t count = 0;
    for (int m = ESTIMATE_CRUDE; m < ESTIMATE_METHOD_COUNT; m++) {
        count += line->ratios[m];
    }
    return count;
}

bool fleet_draw_ratio(struct curves *curves, struct err *err)
{
    struct figure figure;
    struct plot_key key = curves_key(curves, false, true);
    for (uint32_t i = 0; i < curves->line_count; i++) {
        if (ratios_of(&curves->lines[i]) > 0) {
            plot_key_count(&key, curves->lines[i].series->title);
        }
    }
    struct plot_panel panel = curves_begin(curves, &figure, "fleet-ratio", &key);
    struct text *script = &figure.script;
    const double reach = fmax(curves->ratio_high - 1, 1 - curves->ratio_low);
    const double span = fmin(fmax(plot_ceiling(reach), 0.02), 1);
    plot_axis_label(&figure, &panel, "estimate / exact");
    const char *below =
        "1 is the exact model; about 5 of 100 confidence intervals at 95% should miss it";
    const char *finding = ratio_finding(curves, &below);
    curves_heading(&figure, finding, below);
    if (curves->ratio_high > RATIO_LOG) {
        text_printf(script,
                    "set logscale y\nset yrange [%.9g:%.9g]\nset format y '%%.3g'\nset ytics (0.1, "
                    "0.2, 0.5, 0.7, 1, 1.5, 2, 3, 5, 10, 20, 50, 100, 1000, 10000)\n",
                    fmax(fmin(curves->ratio_low, 1) * 0.8, 1e-3), curves->ratio_high * 1.25);
    } else {
        text_printf(script, "set yrange [%.9g:%.9g]\nset format y '%%.4g'\n", 1 - span, 1 + span);
    }
    text_add(script, "plot 1 with lines linecolor rgb '#999999' linewidth 1 notitle");
    for (uint32_t i = 0; i < curves->line_count; i++) {
        if (ratios_of(&curves->lines[i]) == 0) {
            continue;
        }
        text_printf(script, ", \\\nkeyentry with lines linestyle %u dashtype 1 title ", i + 1);
        plot_key_title(script, curves->lines[i].series->title);
        for (int m = ESTIMATE_CRUDE; m < ESTIMATE_METHOD_COUNT; m++) {
            for (int kind = CURVE_REACHED; kind <= CURVE_OPEN && curves->lines[i].ratios[m] > 0;
                 kind++) {
                text_printf(
                    script,
                    ", \\\n'data/fleet-%u.csv' using ($1 + %.3f):($13 == %d && $14 == %d ? "
                    "$9 : NaN):10:11 with yerrorbars linestyle %u dashtype 1 linewidth 1.3 "
                    "pointtype %d pointsize 0.9 notitle",
                    i + 1, curves_shift(curves, i, (enum estimate_method)m, true), kind, m, i + 1,
                    kind == CURVE_REACHED ? curve_shapes[m].filled : curve_shapes[m].hollow);
            }
        }
    }
    curves_add_key(curves, &figure, false);
    text_add(script, "\n");
    return curves_end(
        curves, &figure, "Ratio of the estimates to the exact model",
        arena_printf(&curves->context->data->arena,
                     "Each estimate divided by the exact model of its configuration, with its "
                     "confidence interval. Bars that reach the edge continue beyond it. %s",
                     curves_places(curves)),
        err);
}
