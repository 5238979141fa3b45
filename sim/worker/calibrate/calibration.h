/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The run of `squall calibrate`. A closed loop of clients sends the scenario's workload, without
 * faults. The programs receive the requests in batches, and the time between two batches keeps
 * their utilization below 50%. A window of the run uses one batch size, and a round has one window
 * for each size. The host's speed may drift, and rounds spread that over all sizes. */
#ifndef SQUALL_WORKER_CALIBRATION_H
#define SQUALL_WORKER_CALIBRATION_H

#include "analysis/statistics/cost_fit.h"
#include "sim/base/arena.h"
#include "sim/base/err.h"
#include "sim/spec/run.h"

/* The scenario's first steady load; NULL: it has none. */
const struct spec_load *calibration_load(const struct run_spec *spec);
/* False: the run is no basis for costs, and `err` says why. */
[[nodiscard]] bool calibration_run(struct calibration *calibration, const struct run_spec *spec,
                                   struct arena *arena, struct err *err);

#endif
