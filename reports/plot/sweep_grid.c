/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The grid of a sweep over two axes. A box has a line for each metric, and the color of its
 * configuration's verdict. With more axes, all but the last one share a side. */
#include "reports/plot/sweep_chart.h"

#include "analysis/figures/setting_names.h"
#include "sim/base/base.h"
#include "sim/base/order.h"

#include <math.h>
#include <string.h>

#define LETTER    7u
#define LINE      16u
#define HEADS     44u /* the room for the names of the columns */
#define BOX_MAX   200u
#define NAMES_MAX 340u

struct side {
    const char *const *names;
    uint32_t count;
    uint32_t stride; /* between the points of neighbours */
    size_t key;      /* the length of "rate=" if the names are values of one key; else 0 */
};

struct grid {
    const struct sweep_chart *chart;
    struct figure figure;
    struct text csv;
    struct side rows;
    struct side columns;
    struct interval range; /* of the first metric, in the boxes that are blue */
    uint32_t left;
    uint32_t top;
    uint32_t width; /* of a box */
    uint32_t height;
};

static struct side side_of(const char *const *names, uint32_t count, uint32_t stride)
{
    size_t key = strcspn(names[0], "=") + 1;
    for (uint32_t i = 0; i < count && key > 0; i++) {
        const char *last = strrchr(names[i], '=');
        const bool has_key =
            last != NULL && (size_t)(last - names[i]) == key - 1 && !strncmp(names[i], *names, key);
        key = has_key ? key : 0;
    }
    return (struct side){names, count, stride, key};
}

/* The verdict's color, mixed with white so that black text is legible on it. A higher value is a
 * stronger blue. */
static int fill_of(const struct grid *grid, enum chart_verdict verdict, double value)
{
    const double span = grid->range.high - grid->range.low;
    const double rank = span > 0 && isfinite(value) ? (value - grid->range.low) / span : 0;
    const double strength = verdict == CHART_USUAL ? 0.16 + 0.3 * rank : 0.55;
    int fill = 0;
    for (int shift = 16; shift >= 0; shift -= 8) {
        const int full = sweep_color(verdict) >> shift & 0xff;
        fill = fill << 8 | (int)lround(255 - strength * (255 - full));
    }
    return fill;
}

/* A text that is too wide for a column gets a smaller font, and is then cut. */
static uint32_t size_of(const struct grid *grid, const char *text)
{
    return strlen(text) * LETTER > grid->width ? 10 : 13;
}

static const char *fitted(const struct grid *grid, const char *text)
{
    return plot_short(grid->chart->context->data, text, grid->width / 5 + 4);
}

static void add_box(struct grid *grid, uint32_t row, uint32_t column)
{
    const struct sweep_chart *chart = grid->chart;
    const uint32_t point = row * grid->rows.stride + column * grid->columns.stride;
    const uint32_t x = grid->left + column * grid->width;
    const uint32_t y = grid->top + row * grid->height;
    const enum chart_verdict verdict = chart_point_verdict(chart->question, point);
    const int fill = fill_of(grid, verdict, chart->metrics[0]->figures[point].value);
    for (uint32_t i = 0; i < chart->metric_count; i++) {
        const struct question_figure *figure = &chart->metrics[i]->figures[point];
        if (figure->text == NULL) {
            continue;
        }
        const char *text = sweep_marked(chart->arena, figure->text, chart_verdict_of(figure));
        plot_label_add(&grid->figure, x + grid->width / 2, y + 12 + LINE / 2 + i * LINE,
                       size_of(grid, text), "center front", fitted(grid, text));
        text_printf(&grid->csv, "%u,%u,%u,%d,", x + 2, x + grid->width - 2, y + grid->height / 2,
                    fill);
        csv_field(&grid->csv, question_point_name(chart->question, point, chart->arena));
        text_add(&grid->csv, ",");
        csv_field(&grid->csv, chart->metrics[i]->title);
        text_add(&grid->csv, ",");
        csv_scientific(&grid->csv, figure->value);
        text_add(&grid->csv, "\n");
    }
}

static void add_names(struct grid *grid)
{
    struct report_data *data = grid->chart->context->data;
    const struct side *columns = &grid->columns;
    if (columns->key > 0) {
        plot_label_add(&grid->figure, grid->left + columns->count * grid->width / 2, grid->top - 32,
                       13, "center",
                       arena_strndup(&data->arena, *columns->names, columns->key - 1));
    }
    for (uint32_t i = 0; i < columns->count; i++) {
        const char *name = names_unquoted(&data->arena, columns->names[i] + columns->key);
        plot_label_add(&grid->figure, grid->left + i * grid->width + grid->width / 2,
                       grid->top - 12, size_of(grid, name), "center", fitted(grid, name));
    }
    for (uint32_t i = 0; i < grid->rows.count; i++) {
        plot_label_add(
            &grid->figure, grid->left - 10, grid->top + i * grid->height + grid->height / 2, 13,
            "right",
            plot_short(data, names_unquoted(&data->arena, grid->rows.names[i]), NAMES_MAX / 6));
    }
}

/* The pixels of the longest name, without the first `skipped` bytes. */
static uint32_t width_of(const struct side *side, size_t skipped)
{
    size_t longest = 0;
    for (uint32_t i = 0; i < side->count; i++) {
        longest = max_u64(longest, strlen(side->names[i]) - skipped);
    }
    return (uint32_t)min_u64(LETTER * longest, NAMES_MAX);
}

static void lay_out(struct grid *grid)
{
    const struct question *question = grid->chart->question;
    const struct side positions = side_of(question->positions, question->position_count, 1);
    const struct side variants =
        side_of(question->variants, question->variant_count, question->position_count);
    /* The side that needs less width gives the columns, unless both fit. */
    const uint32_t position_width =
        positions.count * max_u32(width_of(&positions, positions.key), SWEEP_WIDTH / 12);
    const uint32_t variant_width =
        variants.count * max_u32(width_of(&variants, variants.key), SWEEP_WIDTH / 12);
    const bool is_turned = position_width > SWEEP_WIDTH * 2 / 3 && variant_width < position_width;
    grid->columns = is_turned ? variants : positions;
    grid->rows = is_turned ? positions : variants;
    ASSERT(grid->columns.count > 0);
    grid->left = 2 * SWEEP_MARGIN + width_of(&grid->rows, 0);
    grid->width = min_u32((SWEEP_WIDTH - SWEEP_MARGIN - grid->left) / grid->columns.count, BOX_MAX);
    grid->height = 24 + grid->chart->metric_count * LINE;
}

bool sweep_grid_draw(const struct sweep_chart *chart, struct err *err)
{
    struct grid grid = {.chart = chart, .range = {INFINITY, -INFINITY}};
    bool has_verdict[CHART_FAILED + 1] = {false};
    for (uint32_t i = 0; i < question_point_count(chart->question); i++) {
        const struct question_figure *figure = &chart->metrics[0]->figures[i];
        const enum chart_verdict verdict = chart_point_verdict(chart->question, i);
        has_verdict[verdict] = true;
        if (verdict == CHART_USUAL && figure->text != NULL && isfinite(figure->value)) {
            grid.range = (struct interval){fmin(grid.range.low, figure->value),
                                           fmax(grid.range.high, figure->value)};
        }
    }
    const char *lines = "";
    for (uint32_t i = 0; i < chart->metric_count; i++) {
        const struct question_metric *metric = chart->metrics[i];
        lines = arena_printf(chart->arena, "%s%s%s", lines, i == 0 ? "each box shows: " : ", then ",
                             metric->title);
        if (metric->limit_count == 1) {
            lines = arena_printf(chart->arena, "%s (%s)", lines, metric->limits[0].text);
        }
    }
    lay_out(&grid);
    const uint32_t height = HEADS + grid.rows.count * grid.height + 2 * SWEEP_MARGIN;
    grid.top = HEADS + sweep_begin(&grid.figure, chart->context, chart->heading, lines, height);
    plot_label_add(&grid.figure, SWEEP_MARGIN, grid.figure.height - SWEEP_MARGIN, 12,
                   "left textcolor rgb '#555555'",
                   arena_printf(chart->arena, "%s%s",
                                grid.range.high <= grid.range.low ? ""
                                : chart->metric_count == 1
                                    ? "A stronger blue is a higher value."
                                    : "A stronger blue is a higher first line.",
                                sweep_key(has_verdict)));
    text_init(&grid.csv);
    text_add(&grid.csv, "left_px,right_px,y_px,color,configuration,metric,value\n");
    add_names(&grid);
    for (uint32_t i = 0; i < grid.rows.count * grid.columns.count; i++) {
        add_box(&grid, i / grid.columns.count, i % grid.columns.count);
    }
    text_printf(&grid.figure.script,
                "plot 'data/" PLOT_ANSWER ".csv' using 1:3:1:2:($3 - %u):($3 + %u):4 with "
                "boxxyerror fillstyle solid 1 noborder linecolor rgb variable\n",
                grid.height / 2 - 2, grid.height / 2 - 2);
    const bool is_fine = figure_write_csv(&grid.figure, "", &grid.csv, err) &&
                         plot_finish(chart->context, &grid.figure, &chart->about, err);
    text_release(&grid.csv);
    figure_release(&grid.figure);
    return is_fine;
}
