/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the shortest cycle of each kind in a dependency graph. The existence of a cycle that a
 * consistency model forbids is decided exactly. A step budget limits the search for a shorter
 * cycle, and for a single-rw cycle among those with nonadjacent rw edges. */
#ifndef SQUALL_ANALYSIS_CYCLES_H
#define SQUALL_ANALYSIS_CYCLES_H

#include "analysis/history/anomalies.h"
#include "analysis/history/dependencies.h"

#include <stdint.h>

/* Adds the cycles to the anomalies, with one line of text per edge. Returns the steps used. */
uint64_t cycles_find(const struct dependencies *graph, struct anomalies *anomalies);

#endif
