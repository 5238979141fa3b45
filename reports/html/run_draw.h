/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Charts of one run over time, sized for a phone, with the faults below. The gnuplot charts of the
 * same run show more, but their text is too small at this width. Each adds an SVG element. */
#ifndef SQUALL_REPORTS_RUN_DRAW_H
#define SQUALL_REPORTS_RUN_DRAW_H

#include "reports/data.h"
#include "sim/base/text.h"

struct run_point {
    double at_s;
    double value; /* NaN: a gap */
};

struct run_line {
    const char *title; /* in the legend */
    const char *class; /* in the page's style */
    struct vec points; /* struct run_point, in order of time */
};

/* Two lines over the time of `series`, which also gives the faults and the mark. `unit` follows the
 * numbers of the y axis, as in "200/s". */
void run_draw_lines(const struct report_series *series, const struct run_line lines[2],
                    const char *unit, struct text *out);
/* Offered load and goodput. */
void run_draw(const struct report_series *series, struct text *out);
/* Median and 99th percentile of the latency. */
void run_draw_latency(const struct report_series *series, struct text *out);

#endif
