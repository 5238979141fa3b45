/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Chart of convergence time against the number of nodes, compared with theory (model_value of the
 * model "gossip"). It also shows the bytes sent, if they have a threshold. Both node axes are
 * logarithmic, so log n growth is a straight line. */
#include "reports/plot/plot.h"

#include "sim/base/base.h"

#include <math.h>
#include <string.h>

#define SERIES_MAX 4
#define POINTS_MAX 64
#define WIDTH      960u
#define HEIGHT     450u
#define LEFT       82u
#define MIDDLE     470u
#define RIGHT      (WIDTH - 20)
#define TOP        88u
#define BOTTOM     (HEIGHT - 112)
#define PREDICTED  "#555555"

struct point {
    const struct report_cell *cell;
    uint32_t series;
    double mean_s;
    double low_s; /* the quickest seed, and the slowest one */
    double high_s;
    double predicted_s; /* NaN: theory says nothing */
    double bytes;       /* NaN: not requested */
};

struct curves {
    struct point points[POINTS_MAX];
    uint32_t count;
    const char *series[SERIES_MAX];
    uint32_t series_count;
    double highest_s;
    double lowest_bytes;
    double highest_bytes;
    bool has_theory;
};

static bool on_row(void *context, const struct results_row *row)
{
    struct point *point = context;
    point->mean_s = row->values[0].real;
    point->low_s = row->values[1].real;
    point->high_s = row->values[2].real;
    point->bytes = row->values[3].real;
    point->predicted_s = row->values[4].real;
    return false;
}

/* UINT32_MAX: there are too many. */
static uint32_t series_of(struct curves *curves, const char *series)
{
    uint32_t index = 0;
    while (index < curves->series_count && strcmp(curves->series[index], series) != 0) {
        index++;
    }
    if (index == SERIES_MAX) {
        return UINT32_MAX;
    }
    curves->series[index] = series;
    curves->series_count += index == curves->series_count;
    return index;
}

static bool load(struct curves *curves, struct report_data *data, struct err *err)
{
    static const char sql[] =
        "WITH seen AS (SELECT name, value FROM metric JOIN run USING(run_id) WHERE "
        "cell_id=CAST(?1 AS INTEGER)), agreed AS (SELECT value/1e6 AS s FROM seen WHERE name LIKE "
        "'gauge{name:nodes.agreed-after-us%avg') SELECT avg(s), min(s), max(s), (SELECT avg(value) "
        "FROM seen WHERE name LIKE 'counter{name:%.sent-bytes%count'), (SELECT value FROM "
        "model_value WHERE cell_id=CAST(?1 AS INTEGER) AND model='gossip') FROM agreed";
    *curves = (struct curves){.lowest_bytes = INFINITY};
    for (uint32_t i = 0; i < data->cell_count && curves->count < POINTS_MAX; i++) {
        struct point *point = &curves->points[curves->count];
        *point = (struct point){.cell = &data->cells[i], .mean_s = NAN};
        if (!results_query_id(data->results, sql, data->cells[i].cell_id, on_row, point, err)) {
            return false;
        }
        point->series = isnan(point->mean_s) ? UINT32_MAX : series_of(curves, point->cell->series);
        if (point->series != UINT32_MAX && point->cell->replicas > 1) {
            curves->highest_s = fmax(curves->highest_s, fmax(point->high_s, point->predicted_s));
            curves->lowest_bytes = fmin(curves->lowest_bytes, point->bytes);
            curves->highest_bytes = fmax(curves->highest_bytes, point->bytes);
            curves->has_theory = curves->has_theory || !isnan(point->predicted_s);
            curves->count++;
        }
    }
    return true;
}

static bool write_series(const struct figure *figure, const struct curves *curves, uint32_t series,
                         struct err *err)
{
    struct text csv;
    char suffix[16];
    text_init(&csv);
    text_add(&csv, "nodes,seconds,quickest_seed,slowest_seed,predicted_s,bytes\n");
    for (uint32_t i = 0; i < curves->count; i++) {
        const struct point *point = &curves->points[i];
        const double values[] = {point->mean_s, point->low_s, point->high_s, point->predicted_s,
                                 point->bytes};
        if (point->series != series) {
            continue;
        }
        text_printf(&csv, "%lld", (long long)point->cell->replicas);
        for (uint32_t k = 0; k < ARRAY_COUNT(values); k++) {
            text_add(&csv, ",");
            csv_number(&csv, values[k]);
        }
        text_add(&csv, "\n");
    }
    snprintf(suffix, sizeof(suffix), "-%u", series + 1);
    const bool is_fine = figure_write_csv(figure, suffix, &csv, err);
    text_release(&csv);
    return is_fine;
}

/* Adds one item of a `plot` command for each series, slightly offset from the others. */
static void add_items(struct figure *figure, const struct curves *curves, const char *columns,
                      const char *style, bool is_named)
{
    struct text *script = &figure->script;
    for (uint32_t i = 0; i < curves->series_count; i++) {
        const char *title = curves->series[i][0] == '\0' ? "measured" : curves->series[i];
        text_printf(
            script, "%s'data/%s-%u.csv' using ($1 * %.3f):%s with %s linestyle %u dashtype 1 ",
            i == 0 ? "" : ", \\\n", figure->name, i + 1, 1 + 0.04 * i, columns, style, i + 1);
        if (is_named) {
            text_add(script, "title ");
            plot_key_title(script, title);
        } else {
            text_add(script, "notitle");
        }
    }
}

static void add_times(struct figure *figure, const struct curves *curves, uint32_t right)
{
    const struct plot_panel panel = {LEFT, TOP, right, BOTTOM};
    plot_panel_add(figure, &panel);
    plot_label_add(figure, panel.left, TOP - 12, 12, "left", "convergence time (s)");
    text_printf(&figure->script, "set yrange [0:%.9g]\nplot ", plot_ceiling(curves->highest_s));
    if (curves->has_theory) {
        text_printf(&figure->script,
                    "'data/%s-1.csv' using 1:5 with lines linecolor rgb '" PREDICTED
                    "' dashtype (6,4) linewidth 1.4 title 'predicted', \\\n",
                    figure->name);
    }
    add_items(figure, curves, "2:3:4", "yerrorlines", true);
    text_add(&figure->script, "\nunset label\n");
}

static void add_bytes(struct figure *figure, const struct curves *curves)
{
    const struct plot_panel panel = {MIDDLE + 80, TOP, RIGHT, BOTTOM};
    const double low = pow(10, floor(log10(curves->lowest_bytes)));
    const double high = pow(10, ceil(log10(curves->highest_bytes * 1.05)));
    plot_panel_add(figure, &panel);
    plot_label_add(figure, panel.left, TOP - 12, 12, "left", "bytes sent between nodes");
    text_printf(&figure->script,
                "unset key\nset logscale y\nset yrange [%.9g:%.9g]\nset format y '%%.0s%%cB'\n",
                low, high);
    plot_decades_add(&figure->script, "y", low, high);
    text_add(&figure->script, "plot ");
    add_items(figure, curves, "6", "linespoints", false);
    text_add(&figure->script, "\n");
}

static void add_axis_of_nodes(struct figure *figure, const struct curves *curves)
{
    int64_t least = INT64_MAX;
    int64_t most = 0;
    for (uint32_t i = 0; i < curves->count; i++) {
        const int64_t nodes = curves->points[i].cell->replicas;
        least = nodes < least ? nodes : least;
        most = nodes > most ? nodes : most;
    }
    text_printf(&figure->script,
                "set multiplot\nset border 3\nset xtics nomirror out\nset ytics nomirror out\n"
                "set logscale x 2\nset xrange [%.9g:%.9g]\nset format x '%%.0f'\n"
                "set xlabel 'nodes' offset 0,0.3\n"
                "set key at screen %.5f, screen %.5f left bottom Left reverse samplen 3 spacing "
                "1.2 noenhanced maxrows 2\n",
                (double)least * 0.85, (double)most * 1.25, (double)(LEFT - 10) / WIDTH,
                6.0 / HEIGHT);
}

static bool draw(struct plot_context *context, struct figure *figure, const struct curves *curves,
                 struct err *err)
{
    struct report_data *data = context->data;
    const bool has_bytes = curves->highest_bytes > 0;
    const struct point *last = &curves->points[curves->count - 1];
    for (uint32_t i = 0; i < curves->series_count; i++) {
        if (!write_series(figure, curves, i, err)) {
            return false;
        }
    }
    plot_label_add(figure, LEFT, 20, 15, "left",
                   arena_printf(&data->arena, "%lld nodes converge in %.2g s",
                                (long long)last->cell->replicas, last->mean_s));
    plot_label_add(figure, LEFT, 40, 12, "left textcolor rgb '#555555'",
                   arena_printf(&data->arena, "%s: logarithmic growth appears as a straight line",
                                data->scenario));
    add_axis_of_nodes(figure, curves);
    add_times(figure, curves, has_bytes ? MIDDLE : RIGHT);
    if (has_bytes) {
        add_bytes(figure, curves);
    }
    text_add(&figure->script, "unset multiplot\n");
    const struct plot_figure about = {
        .title = "Convergence time by node count",
        .caption = "Convergence time runs from the end of the last fault, or from the moment that "
                   "nodes diverged, until all nodes have the same state. Points are means over the "
                   "seeds. Bars span the fastest and the slowest seed. The prediction assumes that "
                   "each node exchanges its full state with a random peer at random times.",
    };
    return plot_finish(context, figure, &about, err);
}

bool plot_agreement(struct plot_context *context, struct err *err)
{
    struct curves curves;
    if (!context->data->has_replicas) {
        return true;
    }
    if (!load(&curves, context->data, err)) {
        return false;
    }
    if (curves.count < 2) {
        return true;
    }
    struct figure figure;
    figure_init(&figure, context->folder, "agreement", context->format, WIDTH, HEIGHT);
    const bool is_fine = draw(context, &figure, &curves, err);
    figure_release(&figure);
    return is_fine;
}
