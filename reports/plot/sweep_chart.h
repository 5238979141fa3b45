/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The chart of a sweep's figures, and what its three kinds share. A figure
 * is orange if it fails, grey if it is undecided, and otherwise blue. */
#ifndef SQUALL_REPORTS_SWEEP_CHART_H
#define SQUALL_REPORTS_SWEEP_CHART_H

#include "analysis/answer/chart_facts.h"
#include "reports/plot/plot.h"

#define SWEEP_METRICS_MAX 3
#define SWEEP_WIDTH       960u
#define SWEEP_MARGIN      16u
#define SWEEP_LIMIT_LINE  "nohead front linewidth 1.5 dashtype (6,4) linecolor rgb '#222222'"

enum sweep_kind {
    SWEEP_BARS,
    SWEEP_CURVES, /* one numeric axis */
    SWEEP_GRID,   /* two or more axes */
};

struct sweep_chart {
    struct plot_context *context;
    struct arena *arena;
    const struct question *question;
    enum sweep_kind kind;
    const struct question_metric *metrics[SWEEP_METRICS_MAX]; /* those to draw; may be none */
    uint32_t metric_count;
    const uint32_t *order; /* curves: the positions by rising value */
    const char *heading;
    struct plot_figure about;
};

/* The outcome of the context must have a question with metrics. */
struct sweep_chart sweep_chart_of(struct plot_context *context);
[[nodiscard]] bool sweep_curves_draw(const struct sweep_chart *chart, struct err *err);
[[nodiscard]] bool sweep_grid_draw(const struct sweep_chart *chart, struct err *err);

/* True if all configurations have the same figure, and none is marked. */
bool sweep_is_even(const struct question *question, const struct question_metric *metric);
/* The value that the scale of a metric's bars must reach, apart from its figures. */
double sweep_extent(const struct question_metric *metric);

/* Starts the figure, with its heading and a line that explains it. `height` is the room below
 * these, and the result is where that room begins. Coordinates are CSS pixels from the upper left
 * corner. */
uint32_t sweep_begin(struct figure *figure, const struct plot_context *context, const char *heading,
                     const char *key, uint32_t height);
/* 0xRRGGBB */
int sweep_color(enum chart_verdict verdict);
/* The sentences that explain the colors which occur, each after a space. */
const char *sweep_key(const bool has_verdict[CHART_FAILED + 1]);
/* The text after a mark that tells the verdict without color. */
const char *sweep_marked(struct arena *arena, const char *text, enum chart_verdict verdict);

#endif
