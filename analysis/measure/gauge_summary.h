/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Aggregates a metric that hundreds of nodes report into a few readable series: the minimum, median
 * and maximum over the nodes for a gauge, and the sum for a counter. */
#ifndef SQUALL_ANALYSIS_GAUGE_SUMMARY_H
#define SQUALL_ANALYSIS_GAUGE_SUMMARY_H

#include "analysis/run/result.h"

#define GAUGE_SUMMARY_NODES 64 /* up to this many nodes are shown individually */
#define GAUGE_SUMMARY_ROWS  3  /* maximum number of aggregate series */

struct gauge_summary {
    struct result_gauge gauge; /* its node is not read */
    uint32_t nodes;
    struct vec windows; /* struct result_gauge_window, by time; `gauge` is a node, below nodes */
};

/* Appends the series and their windows to the result. A node keeps its last reported value. */
void gauge_summary_export(const struct gauge_summary *crowd, struct run_result *result);

#endif
