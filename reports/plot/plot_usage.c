/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Charts of one run per configuration: the utilization and the CPU time per request of each group,
 * the attempts per request of each tier, and the work of a loop, over time. */
#include "reports/plot/plot.h"

#include "analysis/run/usage_names.h"

#include <math.h>
#include <string.h>

#define FIGURES_MAX 6
#define LINES_MAX   12

#define WIDTH  960U
#define HEIGHT 340U
#define LEFT   92U
#define RIGHT  724U
#define LEGEND 730U
#define TOP    58U
#define BOTTOM 285U

struct chart_kind {
    const char *name;
    const char *gauge;
    const char *title;
    const char *axis;
    const char *caption;
    double scale;      /* from the unit of the gauge to the unit of the axis */
    double top_min;    /* of the axis */
    bool marks_faults; /* also those without a duration, which have no shade */
    bool is_of_answer; /* it can lead the page */
};

struct chart {
    const struct chart_kind *kind;
    struct report_data *data;
    struct figure figure;
    const char *names[LINES_MAX];
    struct text lines[LINES_MAX]; /* CSV */
    uint32_t line_count;
    bool has_more;
    double high;
    double end_s;
};

/* Columns: subject, middle of the window in seconds, value. Rows are ordered by the first two. */
static bool on_window(void *context, const struct results_row *row)
{
    struct chart *chart = context;
    const char *name = row->values[0].text;
    if (chart->line_count == 0 || strcmp(chart->names[chart->line_count - 1], name) != 0) {
        if (chart->line_count == LINES_MAX) {
            chart->has_more = true;
            return false;
        }
        chart->names[chart->line_count] = arena_strdup(&chart->data->arena, name);
        text_init(&chart->lines[chart->line_count]);
        text_add(&chart->lines[chart->line_count++], "t_s,value\n");
    }
    const double value = row->values[2].real * chart->kind->scale;
    text_printf(&chart->lines[chart->line_count - 1], "%.9g,%.9g\n", row->values[1].real, value);
    chart->high = fmax(chart->high, value);
    chart->end_s = fmax(chart->end_s, row->values[1].real);
    return true;
}

static bool on_fault(void *context, const struct results_row *row)
{
    struct chart *chart = context;
    text_printf(&chart->figure.script,
                "set arrow from first %.9g, graph 0 to first %.9g, graph 1 nohead dashtype 2 "
                "linecolor rgb '#555555'\n",
                row->values[0].real, row->values[0].real);
    return true;
}

static void add_script(struct chart *chart, double end_s, bool has_shade)
{
    struct figure *figure = &chart->figure;
    struct text *script = &figure->script;
    const struct plot_panel panel = {LEFT, TOP, RIGHT, BOTTOM};
    const double top =
        chart->high < chart->kind->top_min ? chart->kind->top_min : plot_ceiling(chart->high);
    plot_panel_add(figure, &panel);
    plot_axis_label(figure, &panel, chart->kind->axis);
    text_printf(script,
                "set xrange [0:%.9g]\nset yrange [0:%.9g]\nset border 3\nset xtics nomirror out\n"
                "set ytics nomirror out\nset xlabel 'simulated time (s)' offset 0,0.4\n"
                "set key at screen %.5f, screen %.5f left top Left reverse samplen 2 spacing 1.2 "
                "noenhanced\nplot ",
                end_s, top, (double)LEGEND / WIDTH, 1 - ((double)TOP / HEIGHT));
    if (has_shade) {
        plot_shade_add(figure, "-shade", top);
    }
    for (uint32_t i = 0; i < chart->line_count; i++) {
        text_printf(script, "%s'data/%s-%u.csv' using 1:2 with lines linestyle %u title ",
                    i == 0 ? "" : ", \\\n", figure->name, i + 1, (i % GNUPLOT_LINES) + 1);
        plot_key_title(script, chart->names[i]);
    }
    text_add(script, "\n");
}

static bool finish(struct plot_context *context, struct chart *chart,
                   const struct report_cell *cell, const struct report_run *run, struct err *err)
{
    struct report_data *data = context->data;
    struct report_series series;
    bool has_shade = false;
    if (!report_series_load(&series, data, run, 1, err)) {
        return false;
    }
    bool is_fine = plot_shade_csv(&chart->figure, "-shade", &series, &has_shade, err);
    for (uint32_t i = 0; i < chart->line_count && is_fine; i++) {
        is_fine = figure_write_csv(&chart->figure, arena_printf(&data->arena, "-%u", i + 1),
                                   &chart->lines[i], err);
    }
    const bool is_swept = cell->label[0] != '\0';
    const char *which = arena_printf(&data->arena, "%s%sseed %s", is_swept ? cell->name : "",
                                     is_swept ? ", " : "", plot_short_seed(data, run->seed));
    plot_label_add(&chart->figure, LEFT, 20, 15, "left", chart->kind->title);
    plot_label_add(&chart->figure, LEFT, 40, 12, "left textcolor rgb '#555555'", which);
    is_fine = is_fine && (!chart->kind->marks_faults ||
                          results_query_id(data->results,
                                           "SELECT min(start_ns)/1e9 FROM fault WHERE "
                                           "run_id=CAST(?1 AS INTEGER) GROUP BY name ORDER BY 1",
                                           run->run_id, on_fault, chart, err));
    add_script(chart, fmax(series.end_s, chart->end_s), has_shade);
    report_series_release(&series);
    const struct plot_figure about = {
        .cell = chart->kind->is_of_answer ? cell : NULL,
        .title = arena_printf(&data->arena, "%s: %s", chart->kind->title, which),
        .caption =
            arena_printf(&data->arena, "%s Shading marks active faults.%s", chart->kind->caption,
                         chart->has_more ? " Further lines are omitted." : ""),
    };
    return is_fine && plot_finish(context, &chart->figure, &about, err);
}

static bool draw(struct plot_context *context, const struct chart_kind *kind,
                 const struct report_cell *cell, const struct report_run *run, struct err *err)
{
    struct report_data *data = context->data;
    struct chart chart = {.kind = kind, .data = data};
    const char *parameters[] = {arena_printf(&data->arena, "%lld", (long long)run->run_id),
                                kind->gauge};
    const char *name =
        arena_printf(&data->arena, "%s-%u", kind->name, (uint32_t)(cell - data->cells) + 1);
    figure_init(&chart.figure, context->folder, name, context->format, WIDTH, HEIGHT);
    const bool is_fine = results_query(data->results,
                                       "SELECT node, (t_ns+dur_ns/2)/1e9, 1.0*sum FROM gauge "
                                       "WHERE run_id=CAST(?1 AS INTEGER) AND name=?2 "
                                       "ORDER BY node, t_ns",
                                       parameters, 2, on_window, &chart, err) &&
                         (chart.line_count == 0 || finish(context, &chart, cell, run, err));
    for (uint32_t i = 0; i < chart.line_count; i++) {
        text_release(&chart.lines[i]);
    }
    figure_release(&chart.figure);
    return is_fine;
}

static bool draw_all(struct plot_context *context, const struct chart_kind *kind, struct err *err)
{
    struct report_data *data = context->data;
    const char *seed = plot_common_seed(data);
    const uint32_t before = context->figures.count;
    for (uint32_t i = 0; i < data->cell_count; i++) {
        const struct report_cell *cell = &data->cells[i];
        const struct report_run *run = seed == NULL ? NULL : plot_run_of(cell, seed);
        run = run == NULL && cell->kept_count > 0 ? &cell->kept[0] : run;
        run = plot_is_featured(context, cell) ? run : NULL;
        if (run != NULL && context->figures.count - before == FIGURES_MAX) {
            plot_note(context, "%s is shown for the first %u configurations only.", kind->title,
                      FIGURES_MAX);
            break;
        }
        if (run != NULL && !draw(context, kind, cell, run, err)) {
            return false;
        }
    }
    return true;
}

bool plot_utilization(struct plot_context *context, struct err *err)
{
    static const struct chart_kind kind = {
        .name = "utilization",
        .gauge = USAGE_GAUGE_UTILIZATION,
        .title = "Utilization over time",
        .axis = "utilization (%)",
        .caption = "Each line shows the busiest node of a group in one run.",
        .scale = 0.1,
        .top_min = 105,
    };
    return draw_all(context, &kind, err);
}

bool plot_cpu_per_request(struct plot_context *context, struct err *err)
{
    static const struct chart_kind kind = {
        .name = "cpu-per-request",
        .gauge = USAGE_GAUGE_CPU,
        .title = "CPU time per request",
        .axis = "CPU time per request (ms)",
        .caption = "Each line divides a group's CPU time by the requests that it finished in one "
                   "run, including those whose caller had given up. Time without a finished "
                   "request counts for the next ones. A dashed line marks the first start of each "
                   "fault.",
        .scale = 1e-6,
        .top_min = 0.001,
        .marks_faults = true,
    };
    return draw_all(context, &kind, err);
}

bool plot_tiers(struct plot_context *context, struct err *err)
{
    static const struct chart_kind kind = {
        .name = "tiers",
        .gauge = USAGE_GAUGE_ATTEMPTS,
        .title = "Attempts per request by tier",
        .axis = "attempts per request",
        .caption = "Each line divides a caller's attempts by its new requests in one run, from the "
                   "end of the warm-up. 1 means no retries.",
        .scale = 0.001,
        .top_min = 2,
    };
    return draw_all(context, &kind, err);
}

struct loop_chart {
    struct arena *arena;
    struct chart_kind kind;
};

/* Columns: the gauge, and the start and the end of the mitigation. */
static bool on_loop(void *context, const struct results_row *row)
{
    struct loop_chart *chart = context;
    const char *gauge = arena_strdup(chart->arena, row->values[0].text);
    const char *quantity = gauge + strlen(USAGE_GAUGE_LOOP);
    const char *colon = strstr(quantity, ": ");
    const char *mitigation = row->values[2].type == RESULTS_NULL
                                 ? ""
                                 : arena_printf(chart->arena, " (mitigation from %.4g to %.4g s)",
                                                row->values[1].real, row->values[2].real);
    chart->kind =
        (struct chart_kind){.name = "loop",
                            .gauge = gauge,
                            .title = arena_printf(chart->arena, "%s%s", quantity, mitigation),
                            .axis = colon != NULL ? colon + 2 : quantity,
                            .caption = "Each line shows one run of the same seed.",
                            .scale = 0.001,
                            .top_min = 1,
                            .is_of_answer = true};
    return false;
}

bool plot_loop(struct plot_context *context, struct err *err)
{
    static const char sql[] =
        "SELECT name, (SELECT max(t_ns+dur_ns)/1e9 FROM arm_window w WHERE w.run_id=g.run_id AND "
        "arm='trigger'), (SELECT since_ns/1e9 FROM arm a WHERE a.run_id=g.run_id AND arm='probe') "
        "FROM gauge g WHERE run_id=CAST(?1 AS INTEGER) AND name GLOB '" USAGE_GAUGE_LOOP
        "*' LIMIT 1";
    struct report_data *data = context->data;
    const uint32_t count_max = context->figures.count + FIGURES_MAX;
    for (uint32_t i = 0;
         data->has_arms && i < data->cell_count && context->figures.count < count_max; i++) {
        const struct report_cell *cell = &data->cells[i];
        struct loop_chart chart = {.arena = &data->arena};
        for (uint32_t k = 0; k < cell->kept_count && chart.kind.gauge == NULL; k++) {
            if (!results_query_id(data->results, sql, cell->kept[k].run_id, on_loop, &chart, err) ||
                (chart.kind.gauge != NULL &&
                 !draw(context, &chart.kind, cell, &cell->kept[k], err))) {
                return false;
            }
        }
    }
    return true;
}
