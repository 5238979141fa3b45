/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Downtime in a year against the number of machines, in four pictures of the same numbers. On a
 * logarithmic axis the promise can be read; on a linear one, as people know it, everything past the
 * third machine looks like nothing (fleet_downtime.c); then the ratio to the exact model, and the
 * price of each estimator. This file has the frame, the places and the legend that they share.
 *
 * Lines join the most reliable values: of the real code, else of the exact model, else estimates.
 * Points are estimates: their shape says the method, hollow ones have not reached the precision
 * that the scenario asks for, and where no outage was seen an arrow hangs down from the bound; zero
 * is never drawn. Where clients measured availability in runs of the real code, that stands beside
 * it.
 *
 * When cells do not differ in machines, the first axis of the sweep takes their place. */
#include "reports/plot/fleet_curves.h"
#include "reports/plot/fleet_story.h"

#include "sim/base/base.h"

#include <math.h>

#define WIDTH      960u
#define HEIGHT     600u
#define HEIGHT_FEW 400u /* of a chart with few points */
#define PANEL_LEFT 104u
#define KEY_ITEMS_MAX (2 * ESTIMATE_METHOD_COUNT + 2)

const struct curve_shape curve_shapes[ESTIMATE_METHOD_COUNT] = {
    [ESTIMATE_CRUDE] = {9, 8},
    [ESTIMATE_IS] = {7, 6},
    [ESTIMATE_RESTART] = {5, 4},
    [ESTIMATE_DECOMPOSE] = {13, 12},
};

bool curves_have_gaps(const struct curves *curves)
{
    const struct fleet_axis *axis = &curves->fleet->first;
    return curves->fleet->counts_machines &&
           axis->positions[axis->count - 1] - axis->positions[0] >= axis->count;
}

static void add_x_axis(const struct curves *curves, struct figure *figure)
{
    const struct fleet_axis *axis = &curves->fleet->first;
    struct text *script = &figure->script;
    const double first = axis->positions[0];
    const double last = axis->positions[axis->count - 1];
    text_printf(script, "set xrange [%.9g:%.9g]\nset xlabel ", first - 0.5,
                last + 0.5 + curves->x_room);
    gnuplot_quote(script, axis->title, 60);
    text_add(script, " noenhanced offset 0,0.3\n");
    if (curves->fleet->counts_machines && !curves->fleet->has_codes && !curves_have_gaps(curves)) {
        text_printf(script, "set xtics %.9g,%d,%.9g\nset format x '%%.0f'\n",
                    last - first > 20 ? ceil(first / 5) * 5 : first, last - first > 20 ? 5 : 1,
                    last);
        return;
    }
    plot_tics_add(script, "x", axis->labels, axis->positions, axis->count, CURVES_WIDTH);
}

bool curves_are_few(const struct curves *curves)
{
    return curves->line_count <= 2 && curves->fleet->first.count <= 4;
}

void curves_heading(struct figure *figure, const char *finding, const char *below)
{
    plot_label_add(figure, 40, 20, 15, "left", finding);
    plot_label_add(figure, 40, 40, 12, "left textcolor rgb '#555555'", below);
}

void curves_add_limit(struct figure *figure, double y)
{
    text_printf(&figure->script,
                "set arrow from graph 0, first %.9e to graph 1, first %.9e nohead dashtype (8,4) "
                "linewidth 1.5 linecolor rgb '" GNUPLOT_MARK "'\n",
                y, y);
}

struct plot_panel curves_begin(struct curves *curves, struct figure *figure, const char *name,
                               const struct plot_key *key)
{
    const uint32_t plot_height = curves_are_few(curves) ? HEIGHT_FEW : HEIGHT;
    const uint32_t height = plot_height + plot_key_height(key);
    figure_init(figure, curves->context->folder, name, curves->context->format, WIDTH, height);
    struct plot_panel panel = {PANEL_LEFT, 72, PANEL_LEFT + CURVES_WIDTH, plot_height - 76};
    plot_panel_add(figure, &panel);
    plot_key_add(figure, key, panel.left);
    add_x_axis(curves, figure);
    return panel;
}

bool curves_end(struct curves *curves, struct figure *figure, const char *title,
                const char *caption, struct err *err)
{
    struct plot_figure about = {.title = title, .caption = caption};
    bool is_fine = plot_finish(curves->context, figure, &about, err);
    figure_release(figure);
    return is_fine;
}

const char *curves_places(const struct curves *curves)
{
    return curves->fleet->counts_machines ? "Points of one replica count are drawn side by side."
                                          : "Points of one configuration are drawn side by side.";
}

/* ------------------------------------------- the legend */

bool curves_have(const struct curves *curves, enum estimate_method method, int kind)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < curves->line_count; i++) {
        for (int k = 0; k < CURVE_KINDS; k++) {
            count += kind < 0 || k == kind ? curves->lines[i].points[method][k] : 0;
        }
    }
    return count > 0;
}

double curves_shift(const struct curves *curves, uint32_t line, enum estimate_method method,
                    bool has_lines)
{
    uint32_t methods = 0;
    uint32_t before = 0;
    for (int m = ESTIMATE_CRUDE; m < ESTIMATE_METHOD_COUNT; m++) {
        if (curves_have(curves, (enum estimate_method)m, -1)) {
            before += m < (int)method ? 1 : 0;
            methods++;
        }
    }
    const uint32_t lines = has_lines ? curves->line_count : 1;
    const double places = (double)lines * methods;
    const double step = fmin(has_lines ? 0.1 : 0.05, 0.7 / places);
    const double place = (double)before * lines + (has_lines ? line : 0);
    return (place - (places - 1) / 2) * step;
}

const char *curves_title(const struct curves *curves, uint32_t line)
{
    const char *title = curves->lines[line].series->title;
    return arena_printf(&curves->context->data->arena, "%s%s", title,
                        curves->lines[line].theories > 0 ? "" : " (no exact model)");
}

struct key_item {
    const char *title;
    const char *what; /* behind gnuplot's keyentry */
};

/* The legend of methods, in grey: curve_shapes say the method, colours the line. */
static uint32_t key_items(const struct curves *curves, bool has_bounds,
                          struct key_item items[KEY_ITEMS_MAX])
{
    struct arena *arena = &curves->context->data->arena;
    uint32_t count = 0;
    bool is_bound = false;
    for (int m = ESTIMATE_CRUDE; m < ESTIMATE_METHOD_COUNT; m++) {
        const enum estimate_method method = (enum estimate_method)m;
        if (curves_have(curves, method, CURVE_REACHED)) {
            items[count++] = (struct key_item){
                fleet_method_title(method),
                arena_printf(arena, "points pointtype %d pointsize 0.9", curve_shapes[m].filled)};
        }
        if (curves_have(curves, method, CURVE_OPEN)) {
            items[count++] = (struct key_item){
                arena_printf(arena, "%s, wide interval", fleet_method_title(method)),
                arena_printf(arena, "points pointtype %d pointsize 0.9", curve_shapes[m].hollow)};
        }
        is_bound = is_bound || curves_have(curves, method, CURVE_BOUND);
    }
    if (curves->failed_title != NULL) {
        items[count++] =
            (struct key_item){curves->failed_title, "linespoints " CURVES_FAILED_STYLE};
    }
    if (is_bound && has_bounds) {
        items[count++] = (struct key_item){"no outage observed: 95% upper bound",
                                           "points pointtype 11 pointsize 0.9"};
    }
    return count;
}

struct plot_key curves_key(const struct curves *curves, bool has_bounds, bool is_named)
{
    struct plot_key key = {0};
    struct key_item items[KEY_ITEMS_MAX];
    const uint32_t count = key_items(curves, has_bounds, items);
    for (uint32_t i = 0; i < curves->line_count && !is_named; i++) {
        plot_key_count(&key, curves_title(curves, i));
    }
    for (uint32_t i = 0; i < count; i++) {
        plot_key_count(&key, items[i].title);
    }
    if (curves->clients > 0) {
        plot_key_count(&key, "observed by clients");
    }
    return key;
}

void curves_add_key(const struct curves *curves, struct figure *figure, bool has_bounds)
{
    struct key_item items[KEY_ITEMS_MAX];
    const uint32_t count = key_items(curves, has_bounds, items);
    for (uint32_t i = 0; i < count; i++) {
        text_printf(&figure->script, ", \\\nkeyentry with %s linecolor rgb '#777777' title ",
                    items[i].what);
        plot_key_title(&figure->script, items[i].title);
    }
}

bool plot_fleet(struct plot_context *context, struct err *err)
{
    struct curves curves = {.context = context,
                            .fleet = &context->fleet,
                            .lowest_s = INFINITY,
                            .ratio_low = 1,
                            .ratio_high = 1,
                            .price_low = INFINITY};
    if (context->fleet.point_count == 0 || context->fleet.first.count < 2 ||
        context->fleet.is_loss) {
        return true;
    }
    curves_choose(&curves);
    if (!curves_write(&curves, err) || !curves_write_failed(&curves, err)) {
        return false;
    }
    if (!(curves.highest_s > 0)) {
        return true;
    }
    bool has_ratios = false;
    for (uint32_t i = 0; i < curves.line_count; i++) {
        for (int m = ESTIMATE_CRUDE; m < ESTIMATE_METHOD_COUNT; m++) {
            has_ratios = has_ratios || curves.lines[i].ratios[m] > 0;
        }
    }
    const bool is_fine = fleet_draw_choice(&curves, err) && fleet_draw_logarithmic(&curves, err) &&
                         fleet_draw_linear(&curves, err);
    curves.failed_title = NULL; /* the other charts do not draw them */
    return is_fine && (!has_ratios || fleet_draw_ratio(&curves, err)) &&
           (!(curves.price_high > 0) || fleet_draw_price(&curves, err));
}
