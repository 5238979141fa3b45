/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Shared parts of the fleet downtime charts: the lines, the frame and the legend. */
#ifndef SQUALL_REPORTS_FLEET_CURVES_H
#define SQUALL_REPORTS_FLEET_CURVES_H

#include "reports/plot/plot.h"

#define CURVES_MAX          GNUPLOT_LINES
#define CURVES_WIDTH        772u /* width of a panel in CSS pixels */
#define CURVES_FAILED_STYLE "dashtype (6,4) linewidth 1.5 pointtype 2 pointsize 0.7"
#define CURVE_KINDS         3

/* An estimate has the requested precision, has less, or is only a bound (no outage was
 * observed). */
enum curve_kind { CURVE_REACHED, CURVE_OPEN, CURVE_BOUND };

/* gnuplot's types of points. */
struct curve_shape {
    int filled;
    int hollow; /* less precise than requested */
};
extern const struct curve_shape curve_shapes[ESTIMATE_METHOD_COUNT];

struct curve {
    const struct fleet_series *series;
    uint32_t index;    /* in the fleet */
    uint32_t theories; /* positions with an exact model */
    uint32_t measures; /* positions on its line */
    uint32_t points[ESTIMATE_METHOD_COUNT][CURVE_KINDS];
    uint32_t ratios[ESTIMATE_METHOD_COUNT];
    uint32_t prices[ESTIMATE_METHOD_COUNT];
};

struct curves {
    struct plot_context *context;
    const struct report_fleet *fleet;
    struct curve lines[CURVES_MAX];
    uint32_t line_count;
    uint32_t left_out;           /* series */
    uint32_t clients;            /* cells that clients measured */
    uint32_t chosen[CURVES_MAX]; /* series index of each line */
    double x_room;            /* space for names after the last position, in units of the x axis */
    const char *failed_title; /* of the lines of failed requests; NULL: they equal the downtime */
    double lowest_s;          /* of the plotted values */
    double highest_s;
    double ratio_low;
    double ratio_high;
    double price_low;
    double price_high;
};

/* ------------------------------------------------------------ fleet_data.c */

/* Chooses the series that have a line. Variants are thinned out evenly when they are too many. */
void curves_choose(struct curves *curves);
/* Writes data/fleet-*.csv, which all charts read, and finds their axis ranges. */
[[nodiscard]] bool curves_write(struct curves *curves, struct err *err);
/* True if the point is an estimate, and not only the exact model. */
bool curve_is_estimate(const struct fleet_point *point);
/* True if the point was measured on the real code, whose events are not fleet events. */
bool curve_asks_code(const struct fleet_point *point);
/* Number of events needed for a confidence interval of 10%; NaN if it cannot be estimated. */
double curve_price(const struct fleet_point *point);
/* True if the line was measured in episodes of the real code. */
bool curve_is_measured(const struct curve *line);
/* Extends the range to include the value, if it is a positive number. */
void curve_widen(double *low, double *high, double value);

/* ------------------------------------------------------------ fleet_failed.c */

/* Writes data/fleet-N-failed.csv and sets `failed_title`, if the two figures differ anywhere. */
[[nodiscard]] bool curves_write_failed(struct curves *curves, struct err *err);
/* Adds their lines to a `plot` command; `unit`: what a second is on the axis. */
void curves_add_failed(const struct curves *curves, struct figure *figure, double unit);

/* ------------------------------------------------------------ plot_fleet.c: frame and legend */

struct plot_panel curves_begin(struct curves *curves, struct figure *figure, const char *name,
                               const struct plot_key *key);
/* Writes the script and releases the figure. */
[[nodiscard]] bool curves_end(struct curves *curves, struct figure *figure, const char *title,
                              const char *caption, struct err *err);
/* Adds the dashed line of a threshold or an objective across the next panel. */
void curves_add_limit(struct figure *figure, double y);
/* Adds the heading, and below it a description of the chart. */
void curves_heading(struct figure *figure, const char *finding, const char *below);
/* A caption sentence that explains what adjacent points have in common. */
const char *curves_places(const struct curves *curves);
/* True if a line between the positions would pass through replica counts that were not computed. */
bool curves_have_gaps(const struct curves *curves);
/* True if there are so few points that each can be labelled with its value. */
bool curves_are_few(const struct curves *curves);
/* True if the method has a point of that kind; -1 matches any kind. */
bool curves_have(const struct curves *curves, enum estimate_method method, int kind);
/* Offset of a method's points from their position, so that none overlap. With `has_lines`, the
 * points of different lines are separated too. */
double curves_shift(const struct curves *curves, uint32_t line, enum estimate_method method,
                    bool has_lines);
const char *curves_title(const struct curves *curves, uint32_t line);
/* The size of the legend; `is_named`: the lines are not in it. */
struct plot_key curves_key(const struct curves *curves, bool has_bounds, bool is_named);
/* Adds the methods to the legend, in grey: shapes denote the method, and colours the line. */
void curves_add_key(const struct curves *curves, struct figure *figure, bool has_bounds);

/* ------------------------------------------------------------ the charts */

/* A logarithmic axis of seconds per year, with durations on the left and nines on the right. */
void curves_add_downtime_axis(struct text *script, double low, double high);
/* Draws nothing unless a single curve has measured lost data. */
[[nodiscard]] bool fleet_draw_choice(struct curves *curves, struct err *err);
[[nodiscard]] bool fleet_draw_logarithmic(struct curves *curves, struct err *err);
[[nodiscard]] bool fleet_draw_linear(struct curves *curves, struct err *err);
[[nodiscard]] bool fleet_draw_ratio(struct curves *curves, struct err *err);
[[nodiscard]] bool fleet_draw_price(struct curves *curves, struct err *err);

#endif
