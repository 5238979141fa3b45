/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The figures of a sweep as bars, drawn without gnuplot. They stand above the diagram of a failure,
 * and replace the sweep's chart on a phone. */
#ifndef SQUALL_REPORTS_FIGURES_DRAW_H
#define SQUALL_REPORTS_FIGURES_DRAW_H

#include "reports/plot/plot.h"

/* Adds a group of SVG elements, and returns its height. 0: there is nothing to compare, and nothing
 * was added. The metrics are side by side if the width allows it. */
uint32_t figures_draw(const struct plot_context *context, uint32_t width, struct text *out);
/* True if that group has every metric of the answer's table whose figures differ. */
bool figures_are_whole(const struct plot_context *context);

#endif
