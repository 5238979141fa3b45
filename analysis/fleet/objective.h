/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The probability that one period misses a service level objective.
 *
 * The outages of each cause are taken to arrive as a Poisson process, which holds while the service
 * is mostly up. Panjer's recursion gives the distribution of their sum. Rollouts and drains come
 * at fixed intervals and steady errors are constant, so these reduce the budget instead. */
#ifndef SQUALL_ANALYSIS_OBJECTIVE_H
#define SQUALL_ANALYSIS_OBJECTIVE_H

#include "analysis/fleet/decompose_store.h"

/* `report` has the episodes, or is NULL. NaN: the fleet has no exact model with rates, or a large
 * one although the scenario states no objective. */
double objective_miss_chance(const struct spec_fleet *fleet, uint32_t service,
                             const struct decompose_report *report);

#endif
