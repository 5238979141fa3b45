/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The chart of an outage test's bars. */
#include "reports/plot/plot.h"

#include "reports/plot/outage_bars.h"

#define WIDTH      960U
#define CASE_X     12U
#define LEFT       300U
#define RIGHT      690U
#define TOP        84U
#define ROW_HEIGHT 20U
#define FOOT       50U

static bool write_csv(const struct figure *figure, const struct outage_bars *chart, struct err *err)
{
    struct text csv;
    text_init(&csv);
    text_add(&csv, "bar,from_s,until_s,half_height,colour\n");
    for (uint32_t i = 0; i < chart->count; i++) {
        for (uint32_t k = 0; k < chart->items[i].piece_count; k++) {
            const struct outage_piece *piece = &chart->items[i].pieces[k];
            text_printf(&csv, "%u,%.3f,%.3f,%.2f,0x%s\n", i, piece->from_s, piece->until_s,
                        piece->half_height, piece->colour + 1);
        }
    }
    const bool is_fine = figure_write_csv(figure, "", &csv, err);
    text_release(&csv);
    return is_fine;
}

static void add_legend(struct figure *figure)
{
    static const uint32_t lefts[OUTAGE_LEGEND] = {CASE_X, 150, 315, 410, 525, 745};
    for (uint32_t i = 0; i < OUTAGE_LEGEND; i++) {
        text_printf(&figure->script,
                    "set object rectangle from screen %.5f, screen %.5f to screen %.5f, screen "
                    "%.5f fillcolor rgb '%s' fillstyle solid border rgb '#999999'\n",
                    (double)lefts[i] / WIDTH, 1 - 42.0 / figure->height, (lefts[i] + 18.0) / WIDTH,
                    1 - 54.0 / figure->height, outage_legend[i].colour);
        plot_label_add(figure, lefts[i] + 24, 48, 11, "left", outage_legend[i].title);
    }
}

static void add_labels(struct plot_context *context, struct figure *figure,
                       const struct outage_bar *bar, uint32_t y)
{
    struct report_data *data = context->data;
    const union table_value *values = bar->values;
    if (bar->name != NULL) {
        plot_label_add(figure, CASE_X, y, 11, "left", plot_short(data, bar->name, 28));
    }
    plot_label_add(figure, LEFT - 8, y, 10, "right textcolor rgb '#555555'",
                   bar->is_calm ? "all loads"
                                : plot_short(data, values[OUTAGE_LOAD_NAME].text, 16));
    plot_label_add(figure, RIGHT + 10, y, 10, "left", values[OUTAGE_LOAD_AWAY_TEXT].text);
    if (!bar->is_calm) {
        plot_label_add(figure, RIGHT + 138, y, 10, "left", values[OUTAGE_LOAD_RECOVERY_TEXT].text);
    }
    if (bar->name != NULL && bar->has_lost_data) {
        plot_label_add(figure, RIGHT + 206, y, 10, "left textcolor rgb '" GNUPLOT_MARK "'",
                       values[OUTAGE_LOAD_DATA].text);
    }
}

static bool draw(struct plot_context *context, const struct outage_bars *chart,
                 struct figure *figure, struct err *err)
{
    struct arena *arena = &context->data->arena;
    const char *title = "What clients saw during and after each outage";
    const char *gray = "left textcolor rgb '#555555'";
    plot_label_add(figure, CASE_X, 20, 15, "left", title);
    add_legend(figure);
    plot_label_add(figure, RIGHT + 10, TOP - 10, 10, gray, "while away");
    plot_label_add(figure, RIGHT + 138, TOP - 10, 10, gray, "recovery");
    plot_label_add(figure, RIGHT + 206, TOP - 10, 10, gray, "data");
    for (uint32_t i = 0; i < chart->count; i++) {
        add_labels(context, figure, &chart->items[i], TOP + i * ROW_HEIGHT + ROW_HEIGHT / 2);
        if (chart->items[i].name != NULL) {
            text_printf(&figure->script,
                        "set arrow from screen 0.01, first %.1f to screen 0.99, first %.1f nohead "
                        "back linecolor rgb '#E2E2E2'\n",
                        i - 0.5, i - 0.5);
        }
    }
    plot_panel_add(figure, &(struct plot_panel){LEFT, TOP, RIGHT, TOP + chart->count * ROW_HEIGHT});
    text_printf(&figure->script,
                "unset key\nunset ytics\nunset grid\nset border 1\nset xtics nomirror\n"
                "set xlabel 'seconds since the fault began'\n"
                "set xrange [%.0f:%.1f]\nset yrange [%.1f:-0.5]\n"
                "plot 'data/%s.csv' using (0):1:2:3:($1-$4):($1+$4):5 with boxxyerror "
                "fillstyle solid noborder linecolor rgb variable\n",
                OUTAGE_START_S, chart->end_s, chart->count - 0.5, figure->name);
    const struct plot_figure about = {
        .title = title,
        .caption = arena_printf(
            arena,
            "Each case has a bar for each load that it affected, with the worst figures of its "
            "runs. The recovery time counts from the end of the gray band.%s",
            chart->left_out > 0 ? arena_printf(arena, " %u more bars are omitted.", chart->left_out)
                                : ""),
    };
    return write_csv(figure, chart, err) && plot_finish(context, figure, &about, err);
}

bool plot_outages(struct plot_context *context, struct err *err)
{
    struct outage_bars chart;
    outage_bars_init(&chart, context->outcome);
    if (chart.count == 0) {
        return true;
    }
    struct figure figure;
    figure_init(&figure, context->folder, "outages", context->format, WIDTH,
                TOP + chart.count * ROW_HEIGHT + FOOT);
    const bool is_fine = draw(context, &chart, &figure, err);
    figure_release(&figure);
    return is_fine;
}
