/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Terminal timelines of goodput, attempts, waiting operations and latency. There is one chart per
 * run, side by side and on the same scales. */
#ifndef SQUALL_REPORTS_TIME_CHART_H
#define SQUALL_REPORTS_TIME_CHART_H

#include "analysis/run/result.h"

#include <stdio.h>

#define TIME_CHARTS_MAX 2

struct time_chart {
    const char *title;
    const struct run_result *result; /* with all its windows */
};

/* `width`: terminal columns. `has_blocks`: the terminal can show Unicode block characters. */
void time_chart_write(const struct time_chart *charts, uint32_t count, uint32_t width,
                      bool has_blocks, FILE *out);

#endif
