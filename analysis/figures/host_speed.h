/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The speed of the hosts of runs with measured CPU time, from their reference benchmarks. */
#ifndef SQUALL_ANALYSIS_HOST_SPEED_H
#define SQUALL_ANALYSIS_HOST_SPEED_H

#include "analysis/results/results.h"

struct host_speed {
    int64_t machines; /* different CPU models; 0: no run has a benchmark */
    int64_t machine;  /* one of them */
    double mean_ns;
    double min_ns;
    double max_ns;
    double spread; /* the mean within one measurement, as a fraction */
};

[[nodiscard]] bool host_speed_load(struct results *results, int64_t cell_id,
                                   struct host_speed *speed, struct err *err);

#endif
