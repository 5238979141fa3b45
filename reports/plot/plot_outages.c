/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The cases of an outage test on a common time axis, which starts at each case's fault. A case has
 * one bar for each load that it affected, or a single bar if it affected none. */
#include "reports/plot/plot.h"

#include "analysis/tables/outages.h"

#include <math.h>
#include <string.h>

#define WIDTH      960U
#define CASE_X     12U
#define LEFT       300U
#define RIGHT      690U
#define TOP        84U
#define ROW_HEIGHT 20U
#define FOOT       50U
#define BARS_MAX   120U

#define COLOUR_FINE    "#56B4E9"
#define COLOUR_SLOW    "#F0E442"
#define COLOUR_PARTIAL "#E69F00"
#define COLOUR_DOWN    "#B03A00"
#define COLOUR_UNKNOWN "#FFFFFF"
#define COLOUR_AWAY    "#D0D0D0"

struct bar {
    const struct table_row *row;
    bool is_first; /* of its case */
    bool is_calm;  /* it stands for all loads of its case */
};

struct chart {
    struct bar bars[BARS_MAX];
    uint32_t count;
    uint32_t left_out;
    double end_s;
};

static bool has_word(const struct table_row *row, enum outage_load_column column, const char *word)
{
    return strcmp(row->values[column].text, word) == 0;
}

static double number_of(const struct table_row *row, enum outage_load_column column)
{
    return row->values[column].number;
}

static bool is_affected(const struct table_row *row)
{
    return !has_word(row, OUTAGE_LOAD_IMPACT, "none") ||
           number_of(row, OUTAGE_LOAD_RECOVERY_S) != 0;
}

static void add_bar(struct chart *chart, struct bar bar)
{
    if (chart->count == BARS_MAX) {
        chart->left_out++;
        return;
    }
    const double recovery_s = number_of(bar.row, OUTAGE_LOAD_RECOVERY_S);
    const double after_s =
        isnan(recovery_s) ? number_of(bar.row, OUTAGE_LOAD_OBSERVED_S) : 1.2 * recovery_s + 10;
    chart->end_s = fmax(chart->end_s, number_of(bar.row, OUTAGE_LOAD_AWAY_S) + after_s);
    chart->bars[chart->count++] = bar;
}

/* Random faults have no single outage that a bar could show. */
static void choose_bars(struct chart *chart, const struct table_row *row)
{
    while (row != NULL) {
        const struct table_row *first = row;
        const bool is_drawn = !has_word(row, OUTAGE_LOAD_KIND, "random");
        uint32_t affected = 0;
        for (; row != NULL && row->cell == first->cell; row = row->next) {
            if (is_drawn && is_affected(row)) {
                add_bar(chart, (struct bar){.row = row, .is_first = affected++ == 0});
            }
        }
        if (is_drawn && affected == 0) {
            add_bar(chart, (struct bar){.row = first, .is_first = true, .is_calm = true});
        }
    }
}

/* A rectangle of the chart, in seconds and rows. */
struct piece {
    double from_s;
    double until_s;
    double half_height;
    const char *colour;
};

static void add_piece(struct text *csv, uint32_t index, struct piece piece)
{
    if (piece.until_s > piece.from_s) {
        text_printf(csv, "%u,%.3f,%.3f,%.2f,0x%s\n", index, piece.from_s, piece.until_s,
                    piece.half_height, piece.colour + 1);
    }
}

static void add_pieces(struct text *csv, uint32_t index, const struct table_row *row)
{
    const double half = 0.24;
    const double away_s = number_of(row, OUTAGE_LOAD_AWAY_S);
    const double end_s = away_s + number_of(row, OUTAGE_LOAD_OBSERVED_S);
    const double first_s = number_of(row, OUTAGE_LOAD_FIRST_FAILURE_S);
    const double recovery_s = number_of(row, OUTAGE_LOAD_RECOVERY_S);
    const bool is_down = has_word(row, OUTAGE_LOAD_IMPACT, "down");
    const bool is_unknown = has_word(row, OUTAGE_LOAD_IMPACT, "unknown");
    add_piece(csv, index, (struct piece){0, away_s, 0.46, COLOUR_AWAY});
    add_piece(csv, index,
              (struct piece){-10, end_s, half, is_unknown ? COLOUR_UNKNOWN : COLOUR_FINE});
    if (has_word(row, OUTAGE_LOAD_IMPACT, "slower")) {
        add_piece(csv, index, (struct piece){0, away_s, half, COLOUR_SLOW});
    } else if (has_word(row, OUTAGE_LOAD_IMPACT, "failover")) {
        add_piece(
            csv, index,
            (struct piece){first_s, number_of(row, OUTAGE_LOAD_FAILOVER_S), half, COLOUR_PARTIAL});
    } else if (is_down || has_word(row, OUTAGE_LOAD_IMPACT, "partial")) {
        add_piece(csv, index,
                  (struct piece){first_s, away_s, half, is_down ? COLOUR_DOWN : COLOUR_PARTIAL});
    }
    const bool is_decided = !isnan(recovery_s) || has_word(row, OUTAGE_LOAD_RECOVERY, "never");
    add_piece(csv, index,
              (struct piece){fmax(away_s, first_s), isnan(recovery_s) ? end_s : away_s + recovery_s,
                             half,
                             !is_decided ? COLOUR_UNKNOWN
                             : is_down   ? COLOUR_DOWN
                                         : COLOUR_PARTIAL});
}

static bool write_csv(const struct figure *figure, const struct chart *chart, struct err *err)
{
    struct text csv;
    text_init(&csv);
    text_add(&csv, "bar,from_s,until_s,half_height,colour\n");
    for (uint32_t i = 0; i < chart->count; i++) {
        add_pieces(&csv, i, chart->bars[i].row);
    }
    const bool is_fine = figure_write_csv(figure, "", &csv, err);
    text_release(&csv);
    return is_fine;
}

static void add_legend(struct figure *figure)
{
    static const struct {
        const char *colour;
        const char *title;
        uint32_t x;
    } entries[] = {
        {COLOUR_AWAY, "service away", CASE_X},
        {COLOUR_FINE, "requests succeed", 150},
        {COLOUR_SLOW, "slower", 315},
        {COLOUR_PARTIAL, "some fail", 410},
        {COLOUR_DOWN, "all fail, or all of one kind", 525},
        {COLOUR_UNKNOWN, "unknown", 745},
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(entries); i++) {
        text_printf(&figure->script,
                    "set object rectangle from screen %.5f, screen %.5f to screen %.5f, screen "
                    "%.5f fillcolor rgb '%s' fillstyle solid border rgb '#999999'\n",
                    (double)entries[i].x / WIDTH, 1 - 42.0 / figure->height,
                    (entries[i].x + 18.0) / WIDTH, 1 - 54.0 / figure->height, entries[i].colour);
        plot_label_add(figure, entries[i].x + 24, 48, 11, "left", entries[i].title);
    }
}

static void add_labels(struct plot_context *context, struct figure *figure, const struct bar *bar,
                       uint32_t y)
{
    struct report_data *data = context->data;
    const union table_value *values = bar->row->values;
    const char *name = context->outcome->cells[bar->row->cell].name;
    const bool is_lost = has_word(bar->row, OUTAGE_LOAD_DATA, "lost") ||
                         has_word(bar->row, OUTAGE_LOAD_DATA, "damaged");
    name += strncmp(name, "outage=", strlen("outage=")) == 0 ? strlen("outage=") : 0;
    if (bar->is_first) {
        plot_label_add(figure, CASE_X, y, 11, "left",
                       plot_short(data, *name != '\0' ? name : values[OUTAGE_LOAD_CASE].text, 28));
    }
    plot_label_add(figure, LEFT - 8, y, 10, "right textcolor rgb '#555555'",
                   bar->is_calm ? "all loads"
                                : plot_short(data, values[OUTAGE_LOAD_NAME].text, 16));
    plot_label_add(figure, RIGHT + 10, y, 10, "left", values[OUTAGE_LOAD_AWAY_TEXT].text);
    if (!bar->is_calm) {
        plot_label_add(figure, RIGHT + 138, y, 10, "left", values[OUTAGE_LOAD_RECOVERY_TEXT].text);
    }
    if (bar->is_first && is_lost) {
        plot_label_add(figure, RIGHT + 206, y, 10, "left textcolor rgb '" GNUPLOT_MARK "'",
                       values[OUTAGE_LOAD_DATA].text);
    }
}

static bool draw(struct plot_context *context, const struct chart *chart, struct figure *figure,
                 struct err *err)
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
        add_labels(context, figure, &chart->bars[i], TOP + i * ROW_HEIGHT + ROW_HEIGHT / 2);
        if (chart->bars[i].is_first) {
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
                "set xrange [-5:%.1f]\nset yrange [%.1f:-0.5]\n"
                "plot 'data/%s.csv' using (0):1:2:3:($1-$4):($1+$4):5 with boxxyerror "
                "fillstyle solid noborder linecolor rgb variable\n",
                chart->end_s, chart->count - 0.5, figure->name);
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
    struct chart chart = {.count = 0};
    if (context->outcome != NULL) {
        choose_bars(&chart, outcome_table_of(context->outcome, &outage_loads_table)->first);
    }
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
