/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Measures the capacity of a system for one load: the highest sustained goodput with that load's
 * workload and routing, without faults, retries or other loads. It uses a fixed seed and integers,
 * so the result depends only on the scenario and the models. */
#ifndef SQUALL_WORKER_CAPACITY_H
#define SQUALL_WORKER_CAPACITY_H

#include "sim/input/plan.h"

/* The scenario with only the load `index`, as a closed loop whose `vus` the caller sets. It has no
 * faults, retries or time limit. */
struct run_spec capacity_closed_loop(const struct run_spec *spec, uint32_t index,
                                     struct arena *arena);
/* The models must be prepared. False: there is no finite capacity, and `err` says why. */
[[nodiscard]] bool capacity_measure(const struct run_spec *spec, uint32_t load, int64_t *per_1000s,
                                    struct err *err);
/* Sets the capacity and the rate of each load that is given as a utilization. False: an error was
 * added to `diag`. */
bool capacity_resolve(struct plan *plan, struct diag *diag);

#endif
