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
#include <string.h>

#define WIDTH     400
#define LEFT      56 /* of the lines; their axis is left of them */
#define TOP       46
#define BOTTOM    186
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

/* The axes, and shading while a fault is active. */
static void add_frame(const struct report_series *series, double top, const char *unit,
                      struct text *out)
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
    text_printf(out, "<path class=\"grid\" d=\"M%d %dH%dM%d %dH%d\"/>\n", LEFT, TOP, WIDTH, LEFT,
                (TOP + BOTTOM) / 2, WIDTH);
    add_label(out, "what", 0, TOP + 5, arena_printf(arena, "%.6g%s", top, unit));
    add_label(out, "what", 0, (TOP + BOTTOM) / 2 + 5, arena_printf(arena, "%.6g%s", top / 2, unit));
    add_label(out, "what", 0, BOTTOM + 2, "0");
    add_label(out, "what", LEFT, BOTTOM + 17, "0 s");
    add_label(out, "what", WIDTH / 2 - 16, BOTTOM + 17, "simulated time");
    const char *end = number_seconds(arena, series->end_s);
    add_label(out, "what", WIDTH - 1 - svg_text_width(end, 13), BOTTOM + 17, end);
}

static void add_line(const struct report_series *series, const struct run_line *line, double top,
                     struct text *out)
{
    bool is_gap = true;
    text_printf(out, "<path class=\"%s\" d=\"", line->class);
    for (uint32_t i = 0; i < line->points.count; i++) {
        const struct run_point *point = vec_at(&line->points, i);
        if (!isnan(point->value)) {
            text_printf(out, "%s%.1f %.1f", is_gap ? "M" : "L", x_of(series, point->at_s),
                        y_of(point->value, top));
        }
        is_gap = isnan(point->value);
    }
    text_add(out, "\"/>\n");
}

/* A vertical line with its label above it. */
static void add_mark(const struct report_series *series, struct text *out)
{
    const struct report_mark *mark = &series->mark;
    const double x = x_of(series, mark->found_s);
    const double width = svg_text_width(mark->text, 13);
    text_printf(out, "<path class=\"mark\" d=\"M%.1f %dV%d\"/>\n", x, TOP - 4, BOTTOM);
    add_label(out, "mark", (uint32_t)fmax(0, fmin(x - width / 2, WIDTH - 1.15 * width)), TOP - 9,
              mark->text);
}

/* Adds a line of text and, under it, a bar for each injection of the fault. */
static void add_lane(const struct report_series *series, uint32_t lane, uint32_t top,
                     struct text *out)
{
    const char *name = NULL;
    for (uint32_t i = 0; i < series->faults.count; i++) {
        const struct report_fault *fault = vec_at(&series->faults, i);
        if (fault->lane != lane) {
            continue;
        }
        name =
            strcmp(fault->name, fault->action) == 0 || fault->action[0] == '\0' || fault->is_of_mix
                ? arena_printf(series->arena, "fault: %s", fault->name)
                : arena_printf(series->arena, "fault: %s (%s)", fault->name, fault->action);
        const double left = x_of(series, fault->start_s);
        text_printf(out,
                    "<rect class=\"strike\" x=\"%.1f\" y=\"%u\" width=\"%.1f\" height=\"7\"/>\n",
                    left, top + 17, fmax(x_of(series, fault->end_s) - left, 2));
    }
    add_label(out, "fault", LEFT, top + 13, name == NULL ? "" : name);
}

void run_draw_lines(const struct report_series *series, const struct run_line lines[2],
                    const char *unit, struct text *out)
{
    ASSERT(series != NULL);
    double most = 0;
    for (uint32_t k = 0; k < 2; k++) {
        for (uint32_t i = 0; i < lines[k].points.count; i++) {
            most = fmax(most, ((const struct run_point *)vec_at(&lines[k].points, i))->value);
        }
    }
    const double top = plot_ceiling(most);
    const uint32_t lanes = series->lane_count < LANES_MAX ? series->lane_count : LANES_MAX;
    const uint32_t height = BOTTOM + 24 + lanes * LANE;
    svg_begin(out, &(struct svg_frame){"run",
                                       arena_printf(series->arena, "%s and %s over time",
                                                    lines[0].title, lines[1].title),
                                       WIDTH, height});
    add_frame(series, top, unit, out);
    for (uint32_t k = 0; k < 2; k++) {
        const uint32_t x = k * (WIDTH / 2 + 8);
        text_printf(out, "<path class=\"%s\" d=\"M%u 12h20\"/>", lines[k].class, x);
        add_label(out, "what", x + 25, 16, lines[k].title);
        add_line(series, &lines[k], top, out);
    }
    if (series->mark.text != NULL) {
        add_mark(series, out);
    }
    for (uint32_t lane = 0; lane < lanes; lane++) {
        add_lane(series, lane, BOTTOM + 24 + lane * LANE, out);
    }
    text_add(out, "</svg>\n");
}

static void draw_bins(const struct report_series *series, struct run_line lines[2], bool is_latency,
                      struct text *out)
{
    vec_init(&lines[0].points, sizeof(struct run_point), REPORT_WINDOWS_MAX);
    vec_init(&lines[1].points, sizeof(struct run_point), REPORT_WINDOWS_MAX);
    for (uint32_t i = 0; i < series->bins.count; i++) {
        const struct report_bin *bin = vec_at(&series->bins, i);
        const double at_s = (bin->start_s + bin->end_s) / 2;
        vec_append(&lines[0].points,
                   &(struct run_point){at_s, is_latency ? bin->p99_ms : bin->offered});
        vec_append(&lines[1].points, &(struct run_point){at_s, is_latency ? bin->p50_ms : bin->ok});
    }
    run_draw_lines(series, lines, is_latency ? " ms" : "/s", out);
    vec_release(&lines[0].points);
    vec_release(&lines[1].points);
}

void run_draw(const struct report_series *series, struct text *out)
{
    struct run_line lines[] = {{.title = "offered load", .class = "asked"},
                               {.title = "goodput", .class = "answered"}};
    draw_bins(series, lines, false, out);
}

void run_draw_latency(const struct report_series *series, struct text *out)
{
    struct run_line lines[] = {{.title = "99th percentile latency", .class = "slow"},
                               {.title = "median latency", .class = "answered"}};
    draw_bins(series, lines, true, out);
}
