/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Cache prefetching for upcoming events. In a simulation with many nodes, a node's data has left
 * the CPU cache by its next event, so it is prefetched while other nodes run. This has no effect
 * that a run can observe. */
#ifndef SQUALL_SIM_PREFETCH_H
#define SQUALL_SIM_PREFETCH_H

#include "sim/core/world.h"

/* With fewer nodes, prefetching costs more than it saves. */
#define PREFETCH_NODES_MIN 64

/* Call once before each event. */
void prefetch_events(const struct world *world);

#endif
