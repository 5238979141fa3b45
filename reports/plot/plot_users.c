/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Windowed user-uptime: of all windows of one length, the share of their time that users had in the
 * worst (MCR), against that length. A line that rises at once is one of many short outages, one
 * that stays low until far to the right is one of a long outage: the two can have the same
 * availability, which is where each line ends.
 *
 * The worst window of a run is an extreme and a share, so no normal law is near; the interval of
 * its mean over the seeds is a percentile bootstrap that draws whole runs. */
#include "reports/plot/plot.h"

#include "analysis/results/boot_rows.h"
#include "analysis/statistics/statistics.h"
#include "sim/base/base.h"
#include "sim/base/units.h"

#include <math.h>
#include <string.h>

#define LINES_MAX  16
#define POINTS_MAX 64
#define SERIES_MAX (POINTS_MAX + 1)
#define SEEDS_MAX  (1u << 20)
#define SEEDS_MIN  5 /* fewer give too short an interval */
#define RESAMPLES  1000
#define DRAWS_MAX  2000000 /* of runs, for one point */
#define CONFIDENCE 0.95
#define WIDTH      960u
#define LEFT       92u

struct point {
    double window_s;
    double mean;
    double low; /* of its interval; NaN: too few seeds */
    double high;
    double least; /* of the seeds */
    double most;
};

struct line {
    const struct report_cell *cell;
    struct point points[POINTS_MAX];
    uint32_t count;
    bool has_interval;
};

struct sheet {
    struct line lines[LINES_MAX];
    uint32_t count;
    uint32_t left_out;
    double lowest; /* share */
    double from_s;
    double until_s;
    struct plot_key key;
};

/* One metric of the runs of a cell, in the order of their seeds. */
struct series {
    char name[64];
    struct vec values; /* double */
    struct boot_sample sample;
};

struct reading {
    struct series series[SERIES_MAX];
    uint32_t count;
    uint32_t next; /* where the next row is likely to belong: all runs have the same metrics */
};

/* What was read of one metric becomes a point. */
static void add_point(struct line *line, struct series *series, double measured_s)
{
    const uint32_t count = series->values.count;
    double *values = series->values.items;
    int64_t window_ns = 0;
    const bool is_whole = strcmp(series->name, "user_uptime") == 0;
    if (count == 0 || line->count == POINTS_MAX ||
        (!is_whole && !units_duration(series->name + strlen("mcr_"), &window_ns, NULL))) {
        return;
    }
    struct point point = {.window_s = is_whole ? measured_s : (double)window_ns / 1e9,
                          .mean = mean_of(values, count, CONFIDENCE).mean,
                          .low = NAN,
                          .high = NAN,
                          .least = INFINITY,
                          .most = -INFINITY};
    for (uint32_t i = 0; i < count; i++) {
        point.least = fmin(point.least, values[i]);
        point.most = fmax(point.most, values[i]);
    }
    const uint32_t boots = series->sample.parts.count;
    if (boots >= SEEDS_MIN) {
        const uint32_t affordable = DRAWS_MAX / boots < 100 ? 100 : DRAWS_MAX / boots;
        const uint32_t resamples = affordable < RESAMPLES ? affordable : RESAMPLES;
        const struct mean resampled = bootstrap(boot_sample_resampled, &series->sample, boots,
                                                resamples, (uint64_t)window_ns, CONFIDENCE);
        point.low = resampled.interval.low;
        point.high = resampled.interval.high;
        line->has_interval = true;
    }
    line->points[line->count++] = point;
}

static struct series *find_series(struct reading *reading, const char *name)
{
    for (uint32_t i = 0; i < reading->count; i++) {
        struct series *series = &reading->series[(reading->next + i) % reading->count];
        if (strcmp(series->name, name) == 0) {
            reading->next = (uint32_t)(series - reading->series) + 1;
            return series;
        }
    }
    if (reading->count == SERIES_MAX) {
        return NULL;
    }
    struct series *series = &reading->series[reading->count++];
    snprintf(series->name, sizeof(series->name), "%s", name);
    vec_init(&series->values, sizeof(double), SEEDS_MAX);
    boot_sample_init(&series->sample);
    return series;
}

/* name, value, boot */
static bool on_metric(void *context, const struct results_row *row)
{
    struct series *series = find_series(context, row->values[0].text);
    if (series != NULL && series->values.count < SEEDS_MAX && row->values[1].type != RESULTS_NULL) {
        vec_append(&series->values, &row->values[1].real);
        boot_sample_add(&series->sample, boot_rows_read(&row->values[2]), row->values[1].real, 1);
    }
    return true;
}

static int compare_points(const void *left, const void *right)
{
    const struct point *a = left;
    const struct point *b = right;
    return a->window_s < b->window_s ? -1 : a->window_s > b->window_s;
}

/* In the order of the index of runs: a million of them have several million rows, too many to be
 * sorted. */
static bool load_line(struct plot_context *context, const struct report_cell *cell,
                      struct line *line, struct err *err)
{
    static const char sql[] =
        "SELECT m.name, m.value, " BOOT_ROWS_OF_RUN
        " FROM run r CROSS JOIN metric m ON m.run_id = r.run_id"
        " AND m.name BETWEEN 'mcr_' AND 'user_uptime'"
        " WHERE r.cell_id = CAST(?1 AS INTEGER)"
        " AND (m.name GLOB 'mcr_*' OR m.name IN ('user_uptime', 'user_measured_s'))"
        " ORDER BY r.seed";
    char id[24];
    snprintf(id, sizeof(id), "%lld", (long long)cell->cell_id);
    const char *parameters[] = {id};
    struct reading reading = {0};
    *line = (struct line){.cell = cell};
    const bool is_fine =
        results_query_runs(context->data->results, sql, parameters, 1, on_metric, &reading, err);
    const struct series *measured = find_series(&reading, "user_measured_s");
    const double measured_s =
        measured == NULL ? NAN
                         : mean_of(measured->values.items, measured->values.count, CONFIDENCE).mean;
    for (uint32_t i = 0; i < reading.count; i++) {
        if (&reading.series[i] != measured) {
            add_point(line, &reading.series[i], measured_s);
        }
        vec_release(&reading.series[i].values);
        boot_sample_release(&reading.series[i].sample);
    }
    sort_stable(line->points, line->count, sizeof(line->points[0]), compare_points);
    return is_fine;
}

static bool write_line(const struct figure *figure, const struct line *line, uint32_t number,
                       struct err *err)
{
    struct text csv;
    char suffix[24];
    text_init(&csv);
    text_add(&csv, "window_s,worst_window,low,high,lowest_seed,highest_seed\n");
    for (uint32_t i = 0; i < line->count; i++) {
        const struct point *point = &line->points[i];
        text_printf(&csv, "%.9g,%.9g,", point->window_s, point->mean);
        csv_scientific(&csv, point->low);
        text_add(&csv, ",");
        csv_scientific(&csv, point->high);
        text_printf(&csv, ",%.9g,%.9g\n", point->least, point->most);
    }
    snprintf(suffix, sizeof(suffix), "-%u", number);
    bool is_fine = figure_write_csv(figure, suffix, &csv, err);
    text_release(&csv);
    return is_fine;
}

/* Cells of which anything is known; nothing is drawn where no user ever had to wait. */
static bool load_sheet(struct plot_context *context, struct sheet *sheet, struct err *err)
{
    struct report_data *data = context->data;
    *sheet = (struct sheet){.lowest = 1, .from_s = INFINITY};
    for (uint32_t i = 0; i < data->cell_count; i++) {
        if (sheet->count == LINES_MAX) {
            sheet->left_out++;
            continue;
        }
        struct line *line = &sheet->lines[sheet->count];
        if (!load_line(context, &data->cells[i], line, err)) {
            return false;
        }
        if (line->count < 2) {
            continue;
        }
        sheet->count++;
        plot_key_count(&sheet->key, line->cell->name);
        sheet->from_s = fmin(sheet->from_s, line->points[0].window_s);
        sheet->until_s = fmax(sheet->until_s, line->points[line->count - 1].window_s);
        for (uint32_t p = 0; p < line->count; p++) {
            sheet->lowest = fmin(sheet->lowest, line->points[p].mean);
        }
    }
    return true;
}

static void add_axes(struct figure *figure, const struct sheet *sheet)
{
    static const struct {
        double at_s;
        const char *text;
    } tics[] = {{1e-3, "1 ms"},  {1e-2, "10 ms"}, {0.1, "100 ms"},  {1, "1 s"},
                {10, "10 s"},    {60, "1 min"},   {600, "10 min"},  {3600, "1 h"},
                {36000, "10 h"}, {86400, "1 d"},  {864000, "10 d"}, {31557600, "1 y"}};
    struct text *script = &figure->script;
    struct plot_panel panel = {LEFT, 58, WIDTH - 40,
                               figure->height - 78 - plot_key_height(&sheet->key)};
    const double bottom = sheet->lowest > 0.99 ? 0.99 : sheet->lowest > 0.9 ? 0.9 : 0;
    plot_panel_add(figure, &panel);
    plot_axis_label(figure, &panel, "user-uptime of the worst window");
    text_printf(script,
                "set logscale x\nset xrange [%.9g:%.9g]\nset yrange [%.9g:%.9g]\n"
                "set grid xtics ytics\nset format y '%%g%%%%'\nset xtics (",
                sheet->from_s * 0.9, sheet->until_s * 1.15, 100 * bottom, 100 + 2 * (1 - bottom));
    for (uint32_t i = 0; i < ARRAY_COUNT(tics); i++) {
        text_printf(script, "%s'%s' %.9g", i == 0 ? "" : ", ", tics[i].text, tics[i].at_s);
    }
    text_add(script, ")\n"
                     "set xlabel 'window length (the last point is the whole run)' offset 0,0.3\n");
    plot_key_add(figure, &sheet->key, LEFT);
}

/* Of the line whose whole run is worst: that, and the longest window that was half as good at most,
 * else the shortest one. */
static const char *finding_of(const struct sheet *sheet, struct report_data *data)
{
    const struct line *worst = &sheet->lines[0];
    for (uint32_t i = 1; i < sheet->count; i++) {
        const struct line *line = &sheet->lines[i];
        worst = line->points[line->count - 1].mean < worst->points[worst->count - 1].mean ? line
                                                                                          : worst;
    }
    const struct point *whole = &worst->points[worst->count - 1];
    const struct point *bad = &worst->points[0];
    for (uint32_t i = 0; i < worst->count; i++) {
        bad = worst->points[i].mean <= whole->mean / 2 ? &worst->points[i] : bad;
    }
    char window[64];
    return arena_printf(
        &data->arena, "%s%suser-uptime is %.4g%% overall; in the worst %s it is %.4g%%",
        sheet->count > 1 ? plot_short(data, worst->cell->name, 40) : "",
        sheet->count > 1 ? ": " : "", 100 * whole->mean,
        units_format_duration((int64_t)(bad->window_s * 1e9), window, sizeof(window)),
        100 * bad->mean);
}

static bool draw(struct plot_context *context, const struct sheet *sheet, struct figure *figure,
                 struct err *err)
{
    struct report_data *data = context->data;
    struct text *script = &figure->script;
    plot_label_add(figure, LEFT, 20, 15, "left", finding_of(sheet, data));
    plot_label_add(figure, LEFT, 40, 12, "left textcolor rgb '#555555'",
                   arena_printf(&data->arena,
                                "%s: higher is better; a slow rise indicates one long outage, a "
                                "fast rise several short ones",
                                data->scenario));
    add_axes(figure, sheet);
    for (uint32_t i = 0; i < sheet->count; i++) {
        if (!write_line(figure, &sheet->lines[i], i + 1, err)) {
            return false;
        }
        text_printf(script, "%s'data/%s-%u.csv' using 1:($2 * 100)%s linestyle %u%s title ",
                    i == 0 ? "plot " : "", figure->name, i + 1,
                    sheet->lines[i].has_interval ? ":($3 * 100):($4 * 100) with yerrorlines"
                                                 : " with linespoints",
                    i % GNUPLOT_LINES + 1, i < GNUPLOT_LINES ? "" : " linewidth 1");
        plot_key_title(script, sheet->lines[i].cell->name);
        text_add(script, i + 1 < sheet->count ? ", \\\n" : "\n");
    }
    struct plot_figure about = {
        .title = "User-uptime in the worst window of each length",
        .caption = arena_printf(
            &data->arena,
            "User-uptime is the fraction of users' active time in which the system was up for them "
            "(Hauer et al., NSDI 2020). The outcome of a user's last request applies until their "
            "next request. Each point is the worst window of that length in a run, averaged over "
            "the seeds. Bars are 95%% confidence intervals (bootstrap over %s). The CSV data "
            "also has the lowest and highest seed.%s",
            data->shares_boots ? "boots" : "runs",
            plot_left_out_text(data, sheet->count, sheet->left_out)),
    };
    return plot_finish(context, figure, &about, err);
}

bool plot_users(struct plot_context *context, struct err *err)
{
    struct sheet *sheet = arena_alloc(&context->data->arena, sizeof(*sheet));
    if (!load_sheet(context, sheet, err)) {
        return false;
    }
    if (sheet->count == 0 || sheet->lowest >= 1) {
        return true;
    }
    struct figure figure;
    figure_init(&figure, context->folder, "users", context->format, WIDTH,
                430 + plot_key_height(&sheet->key));
    bool is_fine = draw(context, sheet, &figure, err);
    figure_release(&figure);
    return is_fine;
}
