/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Draws a run's timeline. From the top: the legend, the curves, the time axis, and a labelled bar
 * for each fault. */
#include "reports/html/run_draw.h"

#include "reports/html/number.h"
#include "reports/html/svg.h"
#include "reports/plot/plot.h"
#include "sim/base/base.h"

#include <math.h>

#define WIDTH     400
#define LEFT      44 /* of the lines; their axis is left of them */
#define TOP       30
#define BOTTOM    180
#define LANE      30
#define LANES_MAX 8

static double x_of(const struct report_series *series, double at_s)
{
    return LEFT + (WIDTH - 1 - LEFT) * at_s / fmax(series->end_s, 1e-9);
}

static double y_of(double rate, double top)
{
    return BOTTOM - (BOTTOM - TOP) * fmin(rate / top, 1);
}

static void add_label(struct text *out, const char *class, uint32_t x, uint32_t y, const char *text)
{
    svg_label_add(out, &(struct svg_label){class, text, x, y, 13, WIDTH - x});
}

/* The axes, with the time without service in grey and that with a fault in its colour. */
static void add_frame(const struct report_series *series, double top, struct text *out)
{
    struct arena *arena = series->arena;
    struct vec stretches; /* struct report_stretch */
    vec_init(&stretches, sizeof(struct report_stretch), REPORT_FAULTS_MAX);
    report_fault_union(series, &stretches);
    for (uint32_t i = 0; i < stretches.count; i++) {
        const struct report_stretch *stretch = vec_at(&stretches, i);
        const double left = x_of(series, stretch->start_s);
        text_printf(out,
                    "<rect class=\"shade\" x=\"%.1f\" y=\"%d\" width=\"%.1f\" height=\"%d\"/>\n",
                    left, TOP, fmax(x_of(series, stretch->end_s) - left, 1), BOTTOM - TOP);
    }
    vec_release(&stretches);
    text_printf(out, "<path class=\"axis\" d=\"M%d %dV%dH%d\"/>\n", LEFT, TOP, BOTTOM, WIDTH);
    add_label(out, "what", 0, TOP + 5, arena_printf(arena, "%.4g/s", top));
    add_label(out, "what", 0, BOTTOM + 2, "0");
    add_label(out, "what", LEFT, BOTTOM + 17, "0 s");
    add_label(out, "what", WIDTH - 52, BOTTOM + 17, number_seconds(arena, series->end_s));
}

static void add_line(const struct report_series *series, double top, bool is_answered,
                     struct text *out)
{
    text_printf(out, "<path class=\"%s\" d=\"", is_answered ? "answered" : "asked");
    for (uint32_t i = 0; i < series->bins.count; i++) {
        const struct report_bin *bin = vec_at(&series->bins, i);
        text_printf(out, "%s%.1f %.1f", i == 0 ? "M" : "L",
                    x_of(series, (bin->start_s + bin->end_s) / 2),
                    y_of(is_answered ? bin->ok : bin->offered, top));
    }
    text_add(out, "\"/>\n");
}

/* A line of text and, under it, a bar for each time that the fault struck. */
static void add_lane(const struct report_series *series, uint32_t lane, uint32_t top,
                     struct text *out)
{
    const char *name = NULL;
    for (uint32_t i = 0; i < series->faults.count; i++) {
        const struct report_fault *fault = vec_at(&series->faults, i);
        if (fault->lane != lane) {
            continue;
        }
        name = fault->name;
        const double left = x_of(series, fault->start_s);
        text_printf(out,
                    "<rect class=\"strike\" x=\"%.1f\" y=\"%u\" width=\"%.1f\" height=\"7\"/>\n",
                    left, top + 17, fmax(x_of(series, fault->end_s) - left, 2));
    }
    add_label(out, "fault", LEFT, top + 13, name == NULL ? "" : name);
}

void run_draw(const struct report_series *series, struct text *out)
{
    ASSERT(series != NULL);
    double most = 0;
    for (uint32_t i = 0; i < series->bins.count; i++) {
        const struct report_bin *bin = vec_at(&series->bins, i);
        most = fmax(most, fmax(bin->ok, bin->offered));
    }
    const double top = plot_ceiling(most);
    const uint32_t lanes = series->lane_count < LANES_MAX ? series->lane_count : LANES_MAX;
    const uint32_t height = BOTTOM + 24 + lanes * LANE;
    text_printf(out,
                "<svg class=\"run\" viewBox=\"0 0 %d %u\" width=\"%d\" height=\"%u\" role=\"img\" "
                "aria-label=\"Operations over time\">\n",
                WIDTH, height, WIDTH, height);
    text_printf(out,
                "<path class=\"asked\" d=\"M%d 12h24\"/><path class=\"answered\" d=\"M%d "
                "12h24\"/>\n",
                LEFT, LEFT + 120);
    add_label(out, "what", LEFT + 30, 16, "asked for");
    add_label(out, "what", LEFT + 150, 16, "answered in time");
    add_frame(series, top, out);
    add_line(series, top, false, out);
    add_line(series, top, true, out);
    for (uint32_t lane = 0; lane < lanes; lane++) {
        add_lane(series, lane, BOTTOM + 24 + lane * LANE, out);
    }
    text_add(out, "</svg>\n");
}
