/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Stores what the episodes of a seed show besides the downtime: the layout, the lost writes and the
 * figures of episode_extras.h. */
#ifndef SQUALL_SIM_EPISODE_FIGURES_H
#define SQUALL_SIM_EPISODE_FIGURES_H

#include "sim/worker/episode/episode_costs.h"

/* Call when the rows have their final outages. */
void episode_figures_add(const struct episode_costs *costs, struct run_result *result);

#endif
