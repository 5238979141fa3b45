/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Compare: the cells of a sweep against each other, on one seed that all of them have, so that
 * chance is the same.
 *
 * "compare" lays the goodput of up to eight cells over each other. "cells" shows each cell in a
 * panel of its own, with the same axes: what was asked for, what was answered, what was sent. The
 * first says which is better; the second why. "harvest" has what Fox and Brewer ask for instead:
 * how much of the data answers covered, and how many there were. A panel in which clients send many
 * times what they are asked to would leave no room for the rest: the common axis then ends at
 * twice the goodput, the line of sends runs along that end, and a label says how far it went.
 */
#include "reports/plot/plot.h"

#include "analysis/figures/setting_names.h"
#include "reports/plot/sweep_chart.h"
#include "sim/base/base.h"

#include <math.h>
#include <string.h>

#define LINES_MAX  GNUPLOT_LINES
#define PANELS_MAX 12
#define BINS_MAX   100  /* points of a line */
#define SAME_LOAD  0.02 /* runs that were cut short differ by a little */
#define CLIP       2.0  /* rates beyond so many times the highest goodput are cut off */
#define ROW_GAP    58u  /* between panels, with the two lines of a title */

#define WIDTH 960u
#define LEFT  92u

struct arm {
    const struct report_cell *cell;
    const struct report_run *run;
    struct report_series series;
    double sends; /* highest rate */
    double asked; /* mean of what was asked for; 0: nothing was */
};

struct arms {
    struct arm items[PANELS_MAX];
    uint32_t count;
    uint32_t left_out;
    const char *seed;
    double end_s;
    double rate; /* highest of offered and goodput */
    double goodput;
    double sends;
};

static void measure(struct arms *arms, struct arm *arm)
{
    for (uint32_t i = 0; i < arm->series.bins.count; i++) {
        const struct report_bin *bin = vec_at(&arm->series.bins, i);
        arms->rate = fmax(arms->rate, fmax(bin->offered, bin->ok));
        arms->goodput = fmax(arms->goodput, bin->ok);
        arm->sends = fmax(arm->sends, bin->attempts);
        arm->asked += isnan(bin->offered) ? 0 : bin->offered / arm->series.bins.count;
    }
    arms->sends = fmax(arms->sends, arm->sends);
    arms->end_s = fmax(arms->end_s, arm->series.end_s);
}

/* The panel of a cell with a failure must show one. */
static const struct report_run *failed_run_of(const struct report_cell *cell,
                                              const struct report_run *common)
{
    if (plot_replayed_run(cell) != NULL) {
        return plot_replayed_run(cell);
    }
    for (uint32_t i = 0; strcmp(common->verdict, "pass") == 0 && i < cell->kept_count; i++) {
        if (strcmp(cell->kept[i].verdict, "fail") == 0) {
            return &cell->kept[i];
        }
    }
    return common;
}

/* The cells that kept the common seed. Fewer than two: nothing to compare, the count is 0. */
static bool load(struct arms *arms, struct plot_context *context, uint32_t maximum,
                 bool prefers_failures, struct err *err)
{
    struct report_data *data = context->data;
    *arms = (struct arms){.seed = plot_common_seed(data)};
    for (uint32_t i = 0; arms->seed != NULL && i < data->cell_count; i++) {
        const struct report_run *run = plot_run_of(&data->cells[i], arms->seed);
        if (run == NULL) {
            continue;
        }
        if (arms->count == maximum) {
            arms->left_out++;
            continue;
        }
        struct arm *arm = &arms->items[arms->count];
        run = prefers_failures ? failed_run_of(&data->cells[i], run) : run;
        *arm = (struct arm){.cell = &data->cells[i], .run = run};
        if (!report_series_load(&arm->series, data, run, BINS_MAX, err)) {
            return false;
        }
        arms->count++;
        measure(arms, arm);
    }
    return true;
}

static void release(struct arms *arms)
{
    for (uint32_t i = 0; i < arms->count; i++) {
        report_series_release(&arms->items[i].series);
    }
}

static bool is_same_faults(const struct report_series *left, const struct report_series *right)
{
    if (left->faults.count != right->faults.count) {
        return false;
    }
    for (uint32_t i = 0; i < left->faults.count; i++) {
        const struct report_fault *a = vec_at(&left->faults, i);
        const struct report_fault *b = vec_at(&right->faults, i);
        if (strcmp(a->name, b->name) != 0 || a->start_s != b->start_s || a->end_s != b->end_s) {
            return false;
        }
    }
    return true;
}

static void add_heading(struct figure *figure, struct report_data *data, const char *what,
                        const char *more, const char *seed)
{
    plot_label_add(figure, LEFT, 20, 15, "left",
                   arena_printf(&data->arena, "%s: %s", data->scenario, what));
    plot_label_add(figure, LEFT, 40, 12, "left textcolor rgb '#555555'",
                   arena_printf(&data->arena, "one run per configuration, with seed %s%s",
                                plot_short_seed(data, seed), more));
}

/* -------------------------------------------------------------------------------------- compare */

/* Were clients asked to do the same in all cells? One line can only stand for all then. */
static bool is_same_load(const struct arms *arms)
{
    bool is_same = true;
    for (uint32_t i = 1; i < arms->count; i++) {
        double difference = fabs(arms->items[i].asked - arms->items[0].asked);
        is_same = is_same && difference <= SAME_LOAD * arms->items[0].asked;
    }
    return is_same;
}

/* Did the same faults strike all cells at the same time? */
static bool is_shaded(const struct arms *arms)
{
    bool is_same = arms->items[0].series.faults.count > 0;
    for (uint32_t i = 1; i < arms->count && is_same; i++) {
        is_same = is_same_faults(&arms->items[0].series, &arms->items[i].series);
    }
    return is_same;
}

static const char *shading_text(const struct arms *arms)
{
    if (is_shaded(arms)) {
        return "Shading marks active faults, which are the same in all configurations.";
    }
    for (uint32_t i = 0; i < arms->count; i++) {
        if (arms->items[i].series.faults.count > 0) {
            return "Faults are not shaded because their times differ between configurations. The "
                   "chart with one panel per configuration shows them.";
        }
    }
    return "The scenario injected no fault in these runs.";
}

static void add_lines(struct figure *figure, const struct arms *arms, const struct plot_key *key,
                      bool has_shade)
{
    struct text *script = &figure->script;
    double top = plot_ceiling(arms->rate);
    struct plot_panel panel = {LEFT, 58, WIDTH - 20, figure->height - 74 - plot_key_height(key)};
    plot_panel_add(figure, &panel);
    plot_axis_label(figure, &panel, "goodput (requests/s)");
    text_printf(script, "set xrange [0:%.9g]\nset yrange [0:%.9g]\n", arms->end_s, top);
    text_add(script, "set xlabel 'simulated time (s)' offset 0,0.3\n");
    plot_key_add(figure, key, LEFT);
    text_add(script, "plot ");
    if (has_shade) {
        plot_shade_add(figure, "-shade", top);
    }
    if (is_same_load(arms)) {
        text_printf(script,
                    "'data/%s-1.csv' using 1:4 with lines linestyle %u title 'offered load', \\\n",
                    figure->name, GNUPLOT_OFFERED);
    }
    for (uint32_t i = 0; i < arms->count; i++) {
        uint32_t spacing = arms->items[i].series.bins.count / 12 + 1;
        text_printf(
            script,
            "'data/%s-%u.csv' using 1:6 with linespoints linestyle %u pointinterval %u title ",
            figure->name, i + 1, i + 1, spacing);
        plot_key_title(script, arms->items[i].cell->name);
        text_add(script, i + 1 < arms->count ? ", \\\n" : "\n");
    }
}

static bool write_arms(const struct figure *figure, const struct arms *arms, struct err *err)
{
    for (uint32_t i = 0; i < arms->count; i++) {
        char suffix[24];
        snprintf(suffix, sizeof(suffix), "-%u", i + 1);
        if (!plot_bins_csv(figure, suffix, &arms->items[i].series, err)) {
            return false;
        }
    }
    return true;
}

static bool draw_compare(struct plot_context *context, const struct arms *arms, struct err *err)
{
    struct report_data *data = context->data;
    struct plot_key key = {0};
    if (is_same_load(arms)) {
        plot_key_count(&key, "offered load");
    }
    for (uint32_t i = 0; i < arms->count; i++) {
        plot_key_count(&key, arms->items[i].cell->name);
    }
    struct figure figure;
    figure_init(&figure, context->folder, "compare", context->format, WIDTH,
                460 + plot_key_height(&key));
    bool has_shade = false;
    bool is_fine = write_arms(&figure, arms, err);
    if (is_fine && is_shaded(arms)) {
        is_fine = plot_shade_csv(&figure, "-shade", &arms->items[0].series, &has_shade, err);
    }
    add_heading(&figure, data, "goodput over time", "", arms->seed);
    add_lines(&figure, arms, &key, has_shade);
    struct plot_figure about = {
        .title = arena_printf(&data->arena, "Goodput by configuration, seed %s",
                              plot_short_seed(data, arms->seed)),
        .caption = arena_printf(
            &data->arena, "Each line is one run. All runs use the same seed. %s %s %s%s",
            shading_text(arms),
            is_same_load(arms) ? "The grey line is the offered load."
                               : "The offered load differs between configurations. The chart with "
                                 "one panel per configuration shows it.",
            plot_bin_text(data, &arms->items[0].series),
            plot_left_out_text(data, arms->count, arms->left_out)),
    };
    is_fine = is_fine && plot_finish(context, &figure, &about, err);
    figure_release(&figure);
    return is_fine;
}

/* Draws the runs of at most `limit` cells; nothing when there are fewer than two to compare. */
static bool draw_arms(struct plot_context *context, uint32_t limit, bool prefers_failures,
                      bool (*draw)(struct plot_context *context, const struct arms *arms,
                                   struct err *err),
                      struct err *err)
{
    struct arms arms;
    bool is_fine = load(&arms, context, limit, prefers_failures, err);
    if (is_fine && arms.count >= 2) {
        is_fine = draw(context, &arms, err);
    }
    release(&arms);
    return is_fine;
}

bool plot_compare(struct plot_context *context, struct err *err)
{
    return draw_arms(context, LINES_MAX, false, draw_compare, err);
}

/* ---------------------------------------------------------------------------------------- cells */

struct grid {
    uint32_t columns;
    uint32_t rows;
    uint32_t width; /* of a panel */
    uint32_t height;
    double top; /* of the y axis */
    bool is_clipped;
};

static struct grid grid_of(const struct arms *arms)
{
    struct grid grid = {.columns = arms->count <= 4 ? 2 : 3};
    grid.rows = (arms->count + grid.columns - 1) / grid.columns;
    grid.width = (WIDTH - LEFT - 20) / grid.columns - 24;
    grid.height = grid.rows == 1 ? 230 : grid.rows == 2 ? 160 : 120;
    const double highest = fmax(arms->rate, arms->sends);
    grid.top = plot_ceiling(fmin(highest, CLIP * (arms->goodput > 0 ? arms->goodput : arms->rate)));
    grid.is_clipped = highest > grid.top;
    return grid;
}

/* The name of the cell, and below it the first figure of the answer, which covers all its seeds. */
static void add_title(struct figure *figure, const struct plot_context *context,
                      const struct arms *arms, const struct arm *arm,
                      const struct plot_panel *panel)
{
    struct report_data *data = context->data;
    const struct outcome *outcome = context->outcome;
    const struct question *question = outcome != NULL ? outcome->answer.data : NULL;
    const struct question_metric *metric = question != NULL ? question->metrics : NULL;
    const uint32_t width = panel->right - panel->left + 20;
    const char *name = names_unquoted(&data->arena, arm->cell->name);
    if (strcmp(arm->run->seed, arms->seed) != 0) {
        name =
            arena_printf(&data->arena, "%s, seed %s", name, plot_short_seed(data, arm->run->seed));
    }
    plot_label_fit(figure, (struct plot_box){panel->left, panel->top - 30, width}, 13, "left",
                   name);
    for (uint32_t i = 0; metric != NULL && i < question_point_count(question); i++) {
        const struct question_figure *own = &metric->figures[i];
        if (own->text != NULL && &outcome->cells[own->cell] == arm->cell->judged) {
            const enum chart_verdict verdict = chart_verdict_of(own);
            plot_label_fit(
                figure, (struct plot_box){panel->left, panel->top - 13, width}, 13,
                arena_printf(&data->arena, "left textcolor rgb '#%06X'", sweep_color(verdict)),
                sweep_marked(&data->arena,
                             arena_printf(&data->arena, "%s: %s", metric->title, own->text),
                             verdict));
            break;
        }
    }
}

static void add_panel(struct figure *figure, const struct plot_context *context,
                      const struct arms *arms, uint32_t index, const struct grid *grid,
                      bool has_shade)
{
    struct text *script = &figure->script;
    const struct arm *arm = &arms->items[index];
    uint32_t column = index % grid->columns;
    uint32_t row = index / grid->columns;
    uint32_t left = LEFT + column * (grid->width + 24);
    uint32_t top = 124 + row * (grid->height + ROW_GAP);
    char shade[32];
    struct plot_panel panel = {left, top, left + grid->width, top + grid->height};
    plot_panel_add(figure, &panel);
    add_title(figure, context, arms, arm, &panel);
    if (arm->sends > grid->top) {
        plot_label_add(
            figure, panel.right - 4, top + 14, 11, "right front textcolor rgb '#B03A00'",
            arena_printf(&context->data->arena, "\xe2\x86\x91 %.0f attempts/s", arm->sends));
    }
    text_printf(script, "set format y '%s'\nset format x '%s'\n", column == 0 ? "%g" : "",
                index + grid->columns >= arms->count ? "%g" : "");
    text_add(script, "plot ");
    snprintf(shade, sizeof(shade), "-%u-shade", index + 1);
    if (has_shade) {
        plot_shade_add(figure, shade, grid->top);
    }
    text_printf(script,
                "'data/%s-%u.csv' using 1:6 with filledcurves y1=0 fillstyle transparent solid "
                "0.3 fillcolor rgb '#0072B2' notitle, \\\n"
                "'' using 1:4 with lines linestyle %u title 'offered load', \\\n"
                "'' using 1:($5 < %.9g ? $5 : %.9g) with lines linestyle %u title 'attempts (with "
                "retries)', \\\n"
                "'' using 1:6 with lines linestyle %u title 'goodput'\n"
                "unset label\n"
                "unset key\n",
                figure->name, index + 1, GNUPLOT_OFFERED, grid->top, grid->top, GNUPLOT_ATTEMPTS,
                GNUPLOT_GOODPUT);
}

static bool add_grid(struct figure *figure, const struct plot_context *context,
                     const struct arms *arms, const struct grid *grid, struct err *err)
{
    add_heading(figure, context->data, "goodput over time by configuration",
                "; requests per second over simulated time (s); faults are shaded; "
                "labels cover all seeds",
                arms->seed);
    text_printf(&figure->script,
                "set multiplot\nset xrange [0:%.9g]\nset yrange [0:%.9g]\n"
                "set key at screen %.5f, screen %.5f left center Left reverse maxrows 1 samplen 3 "
                "width 2\n",
                arms->end_s, grid->top, (double)(LEFT - 10) / figure->width,
                1 - 64.0 / figure->height);
    for (uint32_t i = 0; i < arms->count; i++) {
        char suffix[32];
        bool has_shade = false;
        snprintf(suffix, sizeof(suffix), "-%u-shade", i + 1);
        if (!plot_shade_csv(figure, suffix, &arms->items[i].series, &has_shade, err)) {
            return false;
        }
        add_panel(figure, context, arms, i, grid, has_shade);
    }
    text_add(&figure->script, "unset multiplot\n");
    return true;
}

static bool draw_cells(struct plot_context *context, const struct arms *arms, struct err *err)
{
    struct report_data *data = context->data;
    struct grid grid = grid_of(arms);
    struct figure figure;
    figure_init(&figure, context->folder, PLOT_CELLS, context->format, WIDTH,
                108 + grid.rows * (grid.height + ROW_GAP));
    bool is_fine = write_arms(&figure, arms, err) && add_grid(&figure, context, arms, &grid, err);
    struct plot_figure about = {
        .title = arena_printf(&data->arena,
                              "Offered load, attempts and goodput by configuration, seed %s",
                              plot_short_seed(data, arms->seed)),
        .is_overview = arms->left_out == 0 && arms->count == data->cell_count && arms->rate > 0,
        .caption = arena_printf(
            &data->arena,
            "Each panel is one run, and the figure above it covers all seeds. A "
            "configuration with a failure shows a failed run. %s%s%s",
            plot_bin_text(data, &arms->items[0].series),
            grid.is_clipped ? " An arrow gives the peak of the attempts that leave their panel."
                            : "",
            plot_left_out_text(data, arms->count, arms->left_out)),
    };
    is_fine = is_fine && plot_finish(context, &figure, &about, err);
    figure_release(&figure);
    return is_fine;
}

bool plot_cells(struct plot_context *context, struct err *err)
{
    return draw_arms(context, PANELS_MAX, true, draw_cells, err);
}

/* -------------------------------------------------------------------------------------- harvest */

enum { SHARE_TOP = 86, SHARE_HEIGHT = 150, SHARE_GAP = 44 };

struct harvest {
    struct text csv;
    double bin_s;
    double last_s;
};

/* Where nobody was answered for long there is no line. */
static bool on_harvest(void *context, const struct results_row *row)
{
    struct harvest *harvest = context;
    const double at_s = row->values[0].real;
    const double usual_s = fmax(harvest->bin_s, row->values[2].real);
    const bool is_apart = at_s - harvest->last_s > 4 * usual_s;
    text_printf(&harvest->csv, "%s%.9g,%.9g\n", is_apart ? "\n" : "", at_s, row->values[1].real);
    harvest->last_s = at_s;
    return true;
}

static bool on_shown(void *context, const struct results_row *row)
{
    *(bool *)context = true;
    (void)row;
    return false;
}

/* Leaves those in which a model has shown one. */
static bool keep_harvest(struct report_data *data, struct arms *arms, struct err *err)
{
    const uint32_t count = arms->count;
    bool is_fine = true;
    arms->count = 0;
    for (uint32_t i = 0; i < count; i++) {
        struct arm *arm = &arms->items[i];
        bool has_any = false;
        is_fine = is_fine && results_query_id(data->results,
                                              "SELECT 1 FROM metric WHERE "
                                              "run_id=CAST(?1 AS INTEGER) AND name='harvest'",
                                              arm->run->run_id, on_shown, &has_any, err);
        if (has_any) {
            arms->items[arms->count++] = *arm;
        } else {
            report_series_release(&arm->series);
        }
    }
    return is_fine;
}

/* data/harvest-N-share.csv of the N-th cell. */
static bool write_harvest(const struct figure *figure, struct report_data *data,
                          const struct arms *arms, uint32_t index, struct err *err)
{
    static const char sql[] =
        "SELECT avg(t_ns+dur_ns/2)/1e9, 0.1*sum(sum)/sum(n), max(dur_ns)/1e9 FROM gauge WHERE "
        "run_id=CAST(?1 AS INTEGER) AND name='harvest' GROUP BY t_ns/CAST(?2 "
        "AS INTEGER) ORDER BY 1";
    const struct report_run *run = arms->items[index].run;
    const int64_t bin_ns = run->sim_ns / BINS_MAX + 1;
    struct harvest harvest = {.bin_s = (double)bin_ns / 1e9, .last_s = INFINITY};
    char id[24];
    char bin[24];
    char suffix[32];
    snprintf(id, sizeof(id), "%lld", (long long)run->run_id);
    snprintf(bin, sizeof(bin), "%lld", (long long)bin_ns);
    snprintf(suffix, sizeof(suffix), "-%u-share", index + 1);
    const char *parameters[] = {id, bin};
    text_init(&harvest.csv);
    text_add(&harvest.csv, "t_s,harvest_percent\n");
    const bool is_fine =
        results_query(data->results, sql, parameters, 2, on_harvest, &harvest, err) &&
        figure_write_csv(figure, suffix, &harvest.csv, err);
    text_release(&harvest.csv);
    return is_fine;
}

/* One of the two shares, a line for each cell. */
static void add_share(struct figure *figure, const struct arms *arms, uint32_t row,
                      const char *title, const char *columns, bool has_shade)
{
    struct text *script = &figure->script;
    const uint32_t top = SHARE_TOP + row * (SHARE_HEIGHT + SHARE_GAP);
    const struct plot_panel panel = {LEFT, top, WIDTH - 20, top + SHARE_HEIGHT};
    plot_panel_add(figure, &panel);
    plot_label_add(figure, LEFT, top - 12, 12, "left", title);
    text_add(script, "plot ");
    if (has_shade) {
        plot_shade_add(figure, "-shade", 105);
    }
    for (uint32_t i = 0; i < arms->count; i++) {
        text_printf(script, "'data/%s-%u%s with linespoints linestyle %u pointinterval %u title ",
                    figure->name, i + 1, columns, i + 1, BINS_MAX / 8 + i);
        plot_key_title(script, arms->items[i].cell->name);
        text_add(script, i + 1 < arms->count ? ", \\\n" : "\n");
    }
    text_add(script, "unset label\nunset key\n");
}

static bool draw_harvest(struct plot_context *context, const struct arms *arms,
                         struct figure *figure, const struct plot_key *key, struct err *err)
{
    struct report_data *data = context->data;
    bool has_shade = false;
    bool is_fine = write_arms(figure, arms, err);
    for (uint32_t i = 0; i < arms->count && is_fine; i++) {
        is_fine = write_harvest(figure, data, arms, i, err);
    }
    if (is_fine && is_shaded(arms)) {
        is_fine = plot_shade_csv(figure, "-shade", &arms->items[0].series, &has_shade, err);
    }
    add_heading(figure, data, "harvest and yield over time", "", arms->seed);
    text_printf(&figure->script,
                "set multiplot\nset xrange [0:%.9g]\nset yrange [0:105]\nset ytics 0,25,100\n"
                "set format y '%%g%%%%'\n",
                arms->end_s);
    plot_key_add(figure, key, LEFT);
    text_add(&figure->script, "set format x ''\n");
    add_share(figure, arms, 0, "harvest: fraction of the data included in a response",
              "-share.csv' using 1:2", has_shade);
    text_add(&figure->script, "set format x '%g'\n"
                              "set xlabel 'simulated time (s)' offset 0,0.3\n");
    add_share(figure, arms, 1, "yield: fraction of requests that succeeded in time",
              ".csv' using 1:($6 + $7 > 0 ? 100 * $6 / ($6 + $7) : NaN)", has_shade);
    text_add(&figure->script, "unset multiplot\n");
    const struct plot_figure about = {
        .title = "Harvest and yield",
        .caption =
            arena_printf(&data->arena,
                         "When part of a store is unreachable, it can return incomplete responses "
                         "(lower harvest) or fail requests (lower yield); see Fox and Brewer, "
                         "HotOS 1999. Each line is one run. All runs use the same seed. %s %s%s",
                         shading_text(arms), plot_bin_text(data, &arms->items[0].series),
                         plot_left_out_text(data, arms->count, arms->left_out)),
    };
    return is_fine && plot_finish(context, figure, &about, err);
}

/* Nothing when no model has shown a harvest. */
bool plot_harvest(struct plot_context *context, struct err *err)
{
    struct arms arms;
    struct plot_key key = {0};
    bool is_fine =
        load(&arms, context, PANELS_MAX, false, err) && keep_harvest(context->data, &arms, err);
    for (; arms.count > LINES_MAX; arms.left_out++) {
        report_series_release(&arms.items[--arms.count].series);
    }
    for (uint32_t i = 0; i < arms.count; i++) {
        plot_key_count(&key, arms.items[i].cell->name);
    }
    if (is_fine && arms.count > 0) {
        struct figure figure;
        figure_init(&figure, context->folder, "harvest", context->format, WIDTH,
                    SHARE_TOP + 2 * SHARE_HEIGHT + SHARE_GAP + 74 + plot_key_height(&key));
        is_fine = draw_harvest(context, &arms, &figure, &key, err);
        figure_release(&figure);
    }
    release(&arms);
    return is_fine;
}
