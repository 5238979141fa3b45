/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The metrics of the nodes at the end of a run. A missing one is 0. */
#ifndef SQUALL_ANALYSIS_EXITS_H
#define SQUALL_ANALYSIS_EXITS_H

#define EXITS_METRIC_NODES "nodes-at-end.all"
#define EXITS_METRIC_DOWN  "nodes-at-end.down"

#endif
