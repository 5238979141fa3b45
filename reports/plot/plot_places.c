/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Chart of regions, one row per cell. Each region has a strip over time, filled to the fraction of
 * operations that succeeded in time. The costs (places.h) are shown next to the strips. */
#include "reports/plot/places.h"
#include "reports/plot/plot.h"

#include <string.h>

#define WIDTH 960u
#define LEFT  96u
#define RIGHT 560u
#define TOP   92u
#define HEAD  20u /* of a row: its name */
#define STRIP 15u
#define GAP   12u /* between rows */

/* The filled height is the success rate. The rest of a strip is the failed requests. */
#define ANSWERED   "#0072B2"
#define UNANSWERED "#D55E00"
#define SHADE      "#EBC9A4" /* darker than the shade itself, as it is small */
#define GREY       "right textcolor rgb '#555555'"

static const struct {
    const char *first; /* two lines of its head */
    const char *second;
    uint32_t right; /* end of its numbers, CSS pixels */
} columns[PLACE_COST_COUNT] = {
    {"p99", "latency", 668},     {"stalest", "read", 724},     {"lost", "writes", 808},
    {"merge", "conflicts", 868}, {"convergence", "time", 946},
};

static uint32_t top_of(const struct places *places, uint32_t row)
{
    return TOP + row * (HEAD + places->place_count * STRIP + GAP);
}

static bool write_bins(const struct figure *figure, const struct places *places, struct err *err)
{
    struct text csv;
    text_init(&csv);
    text_add(&csv, "start_s,end_s,low,high,filled,share_answered,place,cell\n");
    for (uint32_t i = 0; i < places->bins.count; i++) {
        const struct places_bin *bin = vec_at(&places->bins, i);
        const double low = top_of(places, bin->row) + HEAD + (bin->place + 1.0) * STRIP - 2;
        const double high = low - (STRIP - 3);
        text_printf(&csv, "%.9g,%.9g,%.9g,%.9g,%.9g,%.6g,", bin->start_s, bin->end_s, low, high,
                    low + bin->share * (high - low), bin->share);
        csv_field(&csv, places->names[bin->place]);
        text_add(&csv, ",");
        csv_field(&csv, places->rows[bin->row].cell->title);
        text_add(&csv, "\n");
    }
    const bool is_fine = figure_write_csv(figure, "", &csv, err);
    text_release(&csv);
    return is_fine;
}

static void add_row(struct figure *figure, const struct places *places, uint32_t index,
                    struct report_data *data)
{
    const struct places_row *row = &places->rows[index];
    const uint32_t top = top_of(places, index);
    plot_label_add(figure, LEFT, top + HEAD / 2 + 1, 13, "left front",
                   plot_short(data, row->title, 60));
    for (uint32_t i = 0; i < places->place_count; i++) {
        plot_label_add(figure, LEFT - 8, top + HEAD + i * STRIP + STRIP / 2, 10, GREY,
                       plot_short(data, places->names[i], 14));
    }
    for (enum place_cost cost = PLACE_LATE; cost < PLACE_COST_COUNT; cost++) {
        if (places_has(places, cost)) {
            plot_label_add(figure, columns[cost].right,
                           top + HEAD + places->place_count * STRIP / 2, 13, "right",
                           places_cost_text(&data->arena, cost, row->costs[cost]));
        }
    }
}

static void add_head(struct figure *figure, const struct places *places, struct report_data *data)
{
    plot_label_add(figure, LEFT, 20, 15, "left",
                   arena_printf(&data->arena, "%s: success rate by region", data->scenario));
    plot_label_add(figure, LEFT, 42, 12, "left textcolor rgb '" ANSWERED "'",
                   "\xe2\x96\xa0 succeeded in time");
    plot_label_add(figure, LEFT + 140, 42, 12, "left textcolor rgb '" UNANSWERED "'",
                   "\xe2\x96\xa0 failed or late");
    plot_label_add(figure, (LEFT + RIGHT) / 2, top_of(places, places->row_count) + 44, 12, "center",
                   "simulated time (s)");
    for (enum place_cost cost = PLACE_LATE; cost < PLACE_COST_COUNT; cost++) {
        if (places_has(places, cost)) {
            plot_label_add(figure, columns[cost].right, 62, 11, GREY, columns[cost].first);
            plot_label_add(figure, columns[cost].right, 77, 11, GREY, columns[cost].second);
        }
    }
}

/* Explains the shading by listing each fault's name once. */
static void add_faults(struct figure *figure, const struct report_series *series,
                       struct report_data *data)
{
    const char *names = "";
    for (uint32_t i = 0; i < series->faults.count; i++) {
        const struct report_fault *fault = vec_at(&series->faults, i);
        bool is_known = false;
        for (uint32_t j = 0; j < i && !is_known; j++) {
            const struct report_fault *other = vec_at(&series->faults, j);
            is_known = strcmp(other->name, fault->name) == 0;
        }
        if (!is_known) {
            names = arena_printf(&data->arena, "%s%s%s", names, *names == '\0' ? "" : ", ",
                                 fault->name);
        }
    }
    plot_label_add(figure, LEFT + 250, 42, 12, "left textcolor rgb '" SHADE "'", "\xe2\x96\xa0");
    plot_label_add(figure, LEFT + 263, 42, 12, "left", plot_short(data, names, 44));
}

static void add_strips(struct figure *figure, const struct places *places, bool has_shade)
{
    const uint32_t bottom = top_of(places, places->row_count);
    const struct plot_panel panel = {LEFT, TOP, RIGHT, bottom};
    plot_panel_add(figure, &panel);
    text_printf(&figure->script,
                "unset key\nset border 1\nset xtics nomirror out\nunset ytics\n"
                "set xrange [0:%.9g]\nset yrange [%u:%u]\n"
                "plot ",
                places->end_s, bottom, TOP);
    if (has_shade) {
        plot_shade_add(figure, "-shade", bottom);
    }
    text_printf(&figure->script,
                "'data/%s.csv' using 1:3:1:2:4:3 with boxxyerror fillstyle solid noborder "
                "fillcolor rgb '" UNANSWERED "', \\\n"
                "'' using 1:3:1:2:5:3 with boxxyerror fillstyle solid noborder fillcolor rgb "
                "'" ANSWERED "'\n",
                figure->name);
}

static bool draw(struct plot_context *context, struct figure *figure, const struct places *places,
                 struct err *err)
{
    struct report_series series;
    bool has_shade = false;
    if (!write_bins(figure, places, err) ||
        !report_series_load(&series, context->data, places->rows[0].run, 1, err)) {
        return false;
    }
    const bool is_fine = plot_shade_csv(figure, "-shade", &series, &has_shade, err);
    if (has_shade) {
        add_faults(figure, &series, context->data);
    }
    report_series_release(&series);
    add_head(figure, places, context->data);
    for (uint32_t i = 0; i < places->row_count; i++) {
        add_row(figure, places, i, context->data);
    }
    add_strips(figure, places, has_shade);
    if (places->left_out > 0) {
        plot_note(context, "Regions: the first %u configurations are shown, and %u are omitted.",
                  places->row_count, places->left_out);
    }
    const struct plot_figure about = {
        .title = "Success rate by region",
        .caption = "Each strip is one region in one run. Its filled height is the fraction of that "
                   "region's requests that succeeded in time. The numbers are means over the "
                   "seeds, except the stalest read, which is the maximum. Lost writes are "
                   "acknowledged writes that are newer than the final value of their key.",
    };
    return is_fine && plot_finish(context, figure, &about, err);
}

bool plot_places(struct plot_context *context, struct err *err)
{
    struct places places;
    struct figure figure;
    if (!places_load(&places, context->data, err)) {
        return false;
    }
    figure_init(&figure, context->folder, PLOT_PLACES, context->format, WIDTH,
                top_of(&places, places.row_count) + 56);
    const bool is_fine = places.place_count == 0 || draw(context, &figure, &places, err);
    figure_release(&figure);
    places_release(&places);
    return is_fine;
}
