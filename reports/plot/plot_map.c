/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The map of `squall map`: which triggers stick at which load. Each point is a tile with the share
 * of its seeds that do not come back, in cividis, a palette whose steps look alike and that all
 * kinds of colour vision read the same way (Nunez, Anderton and Renslow, PLoS ONE 13(7), 2018).
 * Loads that fail without any trigger have no such share and are light grey. Over the tiles: the
 * size at which half of the seeds stick, and the size that theory expects. Above them a strip: the
 * class of each load.
 *
 * What is drawn over the tiles comes from the results file, as the command computed it. */
#include "reports/plot/plot.h"

#include "analysis/statistics/statistics.h"
#include "reports/plot/experiment.h"
#include "sim/base/base.h"

#include <math.h>
#include <string.h>

#define WIDTH  960u
#define HEIGHT 620u
#define LEFT   92u
#define RIGHT  700u
#define TOP    108u
#define BOTTOM 540u
#define NOTE   730u
#define STRIP  14u /* height of the classes */

#define STABLE     "#009E73"
#define VULNERABLE "#E69F00"
#define UNSTABLE   "#D8D8D8" /* unlike the grey in the middle of cividis */
#define UNKNOWN    "#FFFFFF"
#define THEORY     "#D4145A"

struct map_figure {
    struct plot_context *context;
    struct report_experiment experiment;
    const struct report_axis *loads;
    const struct report_axis *sizes;
    struct tally *runs; /* with those that were not made */
    uint64_t *alike;    /* of them, for each point: not made, as those on either side came out so */
    bool has_alike;
    uint64_t seeds_min; /* of points that were run */
    uint64_t seeds_max;
    bool has_unknown;
};

/* Half way to the neighbour; at the ends as far as to the other side. */
static double edge_of(const struct report_axis *axis, uint32_t index, bool is_upper)
{
    if (axis->count == 1) {
        double half = axis->numbers[0] == 0 ? 0.5 : fabs(axis->numbers[0]) * 0.05;
        return axis->numbers[0] + (is_upper ? half : -half);
    }
    uint32_t other = is_upper ? index + 1 : index - 1;
    bool is_end = is_upper ? other == axis->count : index == 0;
    if (is_end) {
        other = is_upper ? index - 1 : index + 1;
        return axis->numbers[index] + (axis->numbers[index] - axis->numbers[other]) / 2;
    }
    return (axis->numbers[index] + axis->numbers[other]) / 2;
}

static void add_numbers(struct text *csv, const double *values, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        text_add(csv, i > 0 ? "," : "");
        csv_number(csv, values[i]);
    }
}

static uint64_t all_of(const struct tally *runs)
{
    return runs->stable + runs->stuck + runs->unstable + runs->undecided;
}

static void add_tile(struct map_figure *map, uint32_t load, uint32_t size, struct text *csv)
{
    const struct tally *runs = &map->runs[(uint64_t)load * map->sizes->count + size];
    uint64_t told = tally_told(runs);
    uint64_t all = all_of(runs);
    /* A share of the few runs that told something would speak for the many that did not. */
    bool is_unstable = all > 0 && 2 * runs->unstable >= all;
    bool is_unknown = !is_unstable && (told == 0 || 2 * told < all);
    const struct tally_stuck stuck = tally_stuck(runs);
    const double values[] = {map->loads->numbers[load],
                             map->sizes->numbers[size],
                             edge_of(map->loads, load, false),
                             edge_of(map->loads, load, true),
                             edge_of(map->sizes, size, false),
                             edge_of(map->sizes, size, true),
                             is_unstable || is_unknown ? (double)NAN : stuck.share,
                             is_unstable ? 1 : (double)NAN,
                             is_unknown ? 1 : (double)NAN};
    const double counts[] = {(double)all,
                             (double)runs->stable,
                             (double)runs->metastable,
                             (double)runs->permanent,
                             (double)runs->stuck,
                             (double)runs->unstable,
                             (double)runs->undecided,
                             stuck.share,
                             stuck.interval.low,
                             stuck.interval.high,
                             (double)map->alike[(uint64_t)load * map->sizes->count + size]};
    add_numbers(csv, values, ARRAY_COUNT(values));
    text_add(csv, ",");
    add_numbers(csv, counts, ARRAY_COUNT(counts));
    text_add(csv, "\n");
    map->has_unknown |= is_unknown;
    map->seeds_min = all < map->seeds_min ? all : map->seeds_min;
    map->seeds_max = all > map->seeds_max ? all : map->seeds_max;
}

static bool write_tiles(struct map_figure *map, const struct figure *figure, struct err *err)
{
    struct text csv;
    text_init(&csv);
    text_add(&csv, "load,trigger,load_low,load_high,trigger_low,trigger_high,shown,is_unstable,"
                   "is_unknown,runs,stable,metastable,permanent,stuck,unstable,undecided,share,"
                   "wilson_low,wilson_high,alike\n");
    map->seeds_min = UINT64_MAX;
    for (uint32_t load = 0; load < map->loads->count; load++) {
        for (uint32_t size = 0; size < map->sizes->count; size++) {
            add_tile(map, load, size, &csv);
        }
    }
    bool is_fine = figure_write_csv(figure, "", &csv, err);
    text_release(&csv);
    return is_fine;
}

/* What a curve has at that load; NaN: nothing. */
static double value_at(const struct map_figure *map, const char *series, double load)
{
    const struct report_point *point = report_experiment_point_at(&map->experiment, series, load);
    return point != NULL ? point->y : (double)NAN;
}

/* One row for each load: what the curves and the strip show. */
static bool write_rows(struct map_figure *map, const struct figure *figure, struct err *err)
{
    struct text csv;
    text_init(&csv);
    text_add(&csv, "load,load_low,load_high,half,half_low,half_high,theory,theory_with_service,"
                   "method,class\n");
    for (uint32_t i = 0; i < map->loads->count; i++) {
        const struct report_point *tips = report_experiment_point(&map->experiment, "tipping", i);
        const struct report_point *region = report_experiment_point(&map->experiment, "region", i);
        if (tips == NULL || region == NULL) {
            break; /* the experiment was interrupted before anything was drawn from it */
        }
        const double values[] = {
            map->loads->numbers[i],
            edge_of(map->loads, i, false),
            edge_of(map->loads, i, true),
            tips->y,
            tips->low,
            tips->high,
            value_at(map, "predicted-tipping", map->loads->numbers[i]),
            value_at(map, "predicted-tipping-service", map->loads->numbers[i])};
        add_numbers(&csv, values, ARRAY_COUNT(values));
        text_add(&csv, ",");
        csv_field(&csv, tips->note);
        text_add(&csv, ",");
        csv_field(&csv, region->note);
        text_add(&csv, "\n");
    }
    bool is_fine = figure_write_csv(figure, "-rows", &csv, err);
    text_release(&csv);
    return is_fine;
}

/* ----------------------------------------------------------------------------------- the picture
 */

/* A legend of coloured boxes right of the panel; returns the y below it. */
static uint32_t add_swatch(struct figure *figure, uint32_t y, const char *colour, const char *text)
{
    static const double size = 12;
    text_printf(&figure->script,
                "set object rectangle from screen %.5f, screen %.5f to screen %.5f, screen %.5f "
                "fillcolor rgb '%s' fillstyle solid 1 border linecolor rgb '#666666'\n",
                (double)NOTE / figure->width, 1 - (y - size / 2) / figure->height,
                (NOTE + size) / figure->width, 1 - (y + size / 2) / figure->height, colour);
    plot_label_add(figure, NOTE + 20, y, 11, "left", text);
    return y + 20;
}

static uint32_t add_stroke(struct figure *figure, uint32_t y, const char *style, const char *text)
{
    text_printf(&figure->script,
                "set arrow from screen %.5f, screen %.5f to screen %.5f, screen %.5f nohead %s "
                "front\n",
                (double)NOTE / figure->width, 1 - (double)y / figure->height,
                (double)(NOTE + 26) / figure->width, 1 - (double)y / figure->height, style);
    plot_label_add(figure, NOTE + 34, y, 11, "left", text);
    return y + 20;
}

/* "150/s .. 160/s" of a capacity. */
static const char *bracket_text(struct map_figure *map, const struct report_point *point)
{
    struct arena *arena = &map->context->data->arena;
    if (isnan(point->low) && isnan(point->high)) {
        return "not seen in this range";
    }
    if (isnan(point->high)) {
        return arena_printf(arena, "above %.6g", point->low);
    }
    if (isnan(point->low)) {
        return arena_printf(arena, "below %.6g", point->high);
    }
    return arena_printf(arena, "%.6g \xe2\x80\x93 %.6g", point->low, point->high);
}

static uint32_t add_capacity(struct map_figure *map, struct figure *figure, uint32_t y,
                             const char *series, const char *title)
{
    struct arena *arena = &map->context->data->arena;
    const struct report_point *point = report_experiment_point(&map->experiment, series, 0);
    if (point == NULL) {
        return y;
    }
    plot_label_add(figure, NOTE, y, 12, "left", title);
    plot_label_add(figure, NOTE, y + 18, 11, "left textcolor rgb '#444444'",
                   arena_printf(arena, "simulated %s", bracket_text(map, point)));
    if (!isnan(point->y)) {
        plot_label_add(
            figure, NOTE, y + 34, 11, "left textcolor rgb '" THEORY "'",
            arena_printf(arena,
                         point->y < 100 ? "predicted %.3g (dotted)" : "predicted %.0f (dotted)",
                         point->y));
    }
    return y + 60;
}

static void add_legend(struct map_figure *map, struct figure *figure)
{
    uint32_t y = TOP - STRIP - 18;
    plot_label_add(figure, NOTE, y, 12, "left", "load class (strip)");
    y = add_swatch(figure, y + 22, STABLE, "stable: always recovers");
    y = add_swatch(figure, y, VULNERABLE, "vulnerable: may not recover");
    y = add_swatch(figure, y, UNSTABLE, "unstable: fails without trigger");
    if (map->has_unknown) {
        y = add_swatch(figure, y, UNKNOWN, "undetermined");
    }
    y = add_stroke(figure, y + 10, "linewidth 3 linecolor rgb '#000000'",
                   "50% of runs do not recover");
    if (report_experiment_has_values(&map->experiment, "predicted-tipping")) {
        y = add_stroke(figure, y, "linewidth 2 dashtype (10,5) linecolor rgb '" THEORY "'",
                       "predicted tipping point");
    }
    if (report_experiment_has_values(&map->experiment, "predicted-tipping-service")) {
        y = add_stroke(figure, y, "linewidth 1.5 dashtype (2,3) linecolor rgb '" THEORY "'",
                       "same, minus one service time");
    }
    y = add_capacity(map, figure, y + 14, "hidden-capacity", "hidden capacity");
    add_capacity(map, figure, y, "advertised-capacity", "advertised capacity");
}

/* A dashed line at a capacity that theory names, where it is in the picture. */
static void add_line(struct map_figure *map, struct figure *figure, const char *series)
{
    const struct report_point *point = report_experiment_point(&map->experiment, series, 0);
    double low = edge_of(map->loads, 0, false);
    double high = edge_of(map->loads, map->loads->count - 1, true);
    if (point != NULL && point->y > low && point->y < high) {
        text_printf(&figure->script,
                    "set arrow from first %.9g, graph 0 to first %.9g, graph 1 nohead linewidth "
                    "1.2 dashtype (3,3) linecolor rgb '" THEORY "' front\n",
                    point->y, point->y);
    }
}

static void add_strip(struct map_figure *map, struct figure *figure)
{
    static const char *const colours[] = {STABLE, VULNERABLE, UNSTABLE, UNKNOWN};
    static const char *const names[] = {"stable", "vulnerable", "unstable", "unknown"};
    double top = 1 + (double)STRIP / (BOTTOM - TOP) + 0.008;
    for (uint32_t i = 0; i < map->loads->count; i++) {
        const struct report_point *region = report_experiment_point(&map->experiment, "region", i);
        for (uint32_t k = 0; region != NULL && k < ARRAY_COUNT(names); k++) {
            if (strcmp(region->note, names[k]) == 0) {
                text_printf(
                    &figure->script,
                    "set object rectangle from first %.9g, graph 1.008 to first %.9g, "
                    "graph %.5f noclip fillcolor rgb '%s' fillstyle solid 1 border linecolor "
                    "rgb '#FFFFFF'\n",
                    edge_of(map->loads, i, false), edge_of(map->loads, i, true), top, colours[k]);
            }
        }
    }
}

static void add_plot(struct map_figure *map, struct figure *figure)
{
    struct text *script = &figure->script;
    const struct report_axis *sizes = map->sizes;
    const char *name = figure->name;
    text_printf(script, "set xrange [%.9g:%.9g]\nset yrange [%.9g:%.9g]\n",
                edge_of(map->loads, 0, false), edge_of(map->loads, map->loads->count - 1, true),
                edge_of(sizes, 0, false), edge_of(sizes, sizes->count - 1, true));
    text_add(script,
             "set palette defined (0 '#00224E', 0.125 '#123570', 0.25 '#3B496C', 0.375 '#575D6D', "
             "0.5 '#707173', 0.625 '#8A8678', 0.75 '#A59C74', 0.875 '#C3B369', 1 '#FEE838')\n"
             "set cbrange [0:1]\nset cbtics 0.25 scale 0.4\nunset key\nunset grid\n");
    text_printf(script,
                "set colorbox horizontal user origin screen %.5f, screen %.5f size screen %.5f, "
                "screen %.5f\n"
                "set cblabel 'runs that do not recover'\n",
                (double)NOTE / figure->width, 1 - (double)(BOTTOM - 10) / figure->height,
                200.0 / figure->width, 14.0 / figure->height);
    text_printf(script,
                "plot 'data/%s.csv' using 1:2:3:4:5:6:7 with boxxyerror fillstyle solid 1 noborder "
                "linecolor palette notitle, \\\n"
                "'' using ($8 > 0 ? $1 : NaN):2:3:4:5:6 with boxxyerror fillstyle solid 1 noborder "
                "linecolor rgb '" UNSTABLE "' notitle, \\\n"
                "'' using ($9 > 0 ? $1 : NaN):2:3:4:5:6 with boxxyerror fillstyle solid 1 noborder "
                "linecolor rgb '" UNKNOWN "' notitle, \\\n",
                name);
    if (map->has_alike) {
        text_add(script, "'' using ($10 > $20 ? $1 : NaN):2 with points pointtype 7 pointsize 0.2 "
                         "linecolor rgb '#888888' notitle, \\\n");
    }
    text_printf(script,
                "'data/%s-rows.csv' using 1:4 with linespoints linewidth 5 pointtype 7 pointsize "
                "0.7 linecolor rgb '#FFFFFF' notitle, \\\n"
                "'' using 1:4:5:6 with yerrorbars pointtype 7 pointsize 0.01 linewidth 4 linecolor "
                "rgb '#FFFFFF' notitle, \\\n"
                "'' using 1:4:5:6 with yerrorbars pointtype 7 pointsize 0.01 linewidth 1.5 "
                "linecolor rgb '#000000' notitle, \\\n"
                "'' using 1:4 with linespoints linewidth 2.5 pointtype 7 pointsize 0.45 linecolor "
                "rgb '#000000' notitle, \\\n"
                "'' using 1:7 with lines linewidth 4.5 linecolor rgb '#FFFFFF' notitle, \\\n"
                "'' using 1:7 with lines linewidth 2 dashtype (10,5) linecolor rgb '" THEORY
                "' notitle, \\\n"
                "'' using 1:8 with lines linewidth 1.5 dashtype (2,3) linecolor rgb '" THEORY
                "' notitle\n",
                name);
}

static const char *caption_of(struct map_figure *map)
{
    struct arena *arena = &map->context->data->arena;
    const char *seeds =
        map->seeds_min == map->seeds_max
            ? arena_printf(arena, "%llu seed%s", (unsigned long long)map->seeds_max,
                           map->seeds_max == 1 ? "" : "s")
            : arena_printf(arena, "%llu to %llu seeds", (unsigned long long)map->seeds_min,
                           (unsigned long long)map->seeds_max);
    return arena_printf(
        arena,
        "Each tile has %s. A run counts as not recovered if it serves its load without the "
        "trigger, but with the trigger its goodput does not return even in twice the run time. The "
        "black line is the trigger size at which half of the runs do not recover. Where outcomes "
        "overlap, it comes from logistic regression, and bars are 95%% confidence intervals. "
        "Otherwise it lies between the two adjacent sizes with different outcomes, and bars span "
        "them. A load is unstable if at least half of its runs fail without a trigger. It is "
        "vulnerable if any run does not recover. %sdata/map.csv has the Wilson confidence interval "
        "of each tile.%s",
        seeds,
        map->has_alike ? "Dots mark simulated tiles. The others are inferred from neighbours that "
                         "had the same outcome for every seed. "
                       : "",
        plot_theory_text(map->context->data, map->experiment.theory,
                         report_experiment_has_values(&map->experiment, "predicted-tipping")));
}

static bool draw(struct map_figure *map, struct err *err)
{
    struct report_data *data = map->context->data;
    struct figure figure;
    figure_init(&figure, map->context->folder, "map", map->context->format, WIDTH, HEIGHT);
    bool is_fine = write_tiles(map, &figure, err) && write_rows(map, &figure, err);
    if (is_fine) {
        struct plot_panel panel = {LEFT, TOP, RIGHT, BOTTOM};
        plot_panel_add(&figure, &panel);
        plot_label_add(
            &figure, LEFT, 22, 15, "left",
            arena_printf(&data->arena, "%s: recovery by load and trigger size", data->scenario));
        plot_label_add(&figure, LEFT, 44, 11, "left textcolor rgb '#555555'",
                       arena_printf(&data->arena,
                                    "%u load%s, %u trigger%s, %llu seed%s each; yellow: no run "
                                    "recovers, dark blue: all runs recover",
                                    map->loads->count, map->loads->count == 1 ? "" : "s",
                                    map->sizes->count, map->sizes->count == 1 ? "" : "s",
                                    (unsigned long long)map->seeds_max,
                                    map->seeds_max == 1 ? "" : "s"));
        plot_axis_label(&figure, &panel, report_axis_title(data, map->sizes));
        plot_label_add(&figure, (LEFT + RIGHT) / 2, BOTTOM + 44, 13, "center",
                       report_axis_title(data, map->loads));
        add_legend(map, &figure);
        add_strip(map, &figure);
        add_line(map, &figure, "hidden-capacity");
        add_line(map, &figure, "advertised-capacity");
        add_plot(map, &figure);
        struct plot_figure about = {.title = "Recovery by load and trigger size",
                                    .caption = caption_of(map)};
        is_fine = plot_finish(map->context, &figure, &about, err);
    }
    figure_release(&figure);
    return is_fine;
}

static uint32_t index_of(const struct report_axis *axis, double number)
{
    uint32_t index = 0;
    while (index < axis->count && axis->numbers[index] != number) {
        index++;
    }
    return index;
}

/* Runs that `squall map --points edge` did not make. */
static void add_alike(struct map_figure *map)
{
    for (uint32_t i = 0; i < map->experiment.point_count; i++) {
        const struct report_point *point = &map->experiment.points[i];
        const uint32_t load = index_of(map->loads, point->x);
        const uint32_t size = index_of(map->sizes, point->y);
        if (strcmp(point->series, "alike") == 0 && load < map->loads->count &&
            size < map->sizes->count && point->low >= 1) {
            const uint64_t at = (uint64_t)load * map->sizes->count + size;
            tally_add(&map->runs[at], point->note, TALLY_ALIKE, (uint64_t)point->low);
            map->alike[at] += (uint64_t)point->low;
            map->has_alike = true;
        }
    }
}

bool plot_map(struct plot_context *context, struct err *err)
{
    struct map_figure map = {.context = context};
    if (!report_experiment_load(&map.experiment, context->data, "map", err)) {
        return false;
    }
    if (!map.experiment.is_there || map.experiment.axis_count != 2) {
        return true;
    }
    map.loads = &map.experiment.axes[0];
    map.sizes = &map.experiment.axes[1];
    map.runs = arena_alloc_array(&context->data->arena, (size_t)map.loads->count * map.sizes->count,
                                 sizeof(*map.runs));
    map.alike = arena_alloc_array(&context->data->arena,
                                  (size_t)map.loads->count * map.sizes->count, sizeof(*map.alike));
    if (!report_experiment_runs(&map.experiment, map.runs, err)) {
        return false;
    }
    add_alike(&map);
    return draw(&map, err);
}
