/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Aggregates a metric that hundreds of nodes report into a few readable series: the minimum, median
 * and maximum over the nodes for a gauge, and the sum for a counter. */
#ifndef SQUALL_ANALYSIS_CROWD_H
#define SQUALL_ANALYSIS_CROWD_H

#include "analysis/result.h"

#define CROWD_NODES 64 /* up to this many nodes are shown individually */
#define CROWD_ROWS  3  /* maximum number of aggregate series */

struct crowd {
    struct result_gauge gauge; /* its node is not read */
    uint32_t nodes;
    struct vec windows; /* struct result_gauge_window, by time; `gauge` is a node, below nodes */
};

/* Appends the series and their windows to the result. A node keeps its last reported value. */
void crowd_export(const struct crowd *crowd, struct run_result *result);

#endif
