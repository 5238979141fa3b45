/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Lookup of a metric in the result of a run. */
#ifndef SQUALL_TESTS_RESULT_METRIC_H
#define SQUALL_TESTS_RESULT_METRIC_H

#include "analysis/run/result.h"

#include <math.h>
#include <string.h>

/* NaN if the result has no such metric. */
static inline double metric_of(const struct run_result *result, const char *name)
{
    for (uint32_t i = 0; i < result->metrics.count; i++) {
        const struct result_metric *metric = vec_at(&result->metrics, i);
        if (strcmp(metric->name, name) == 0) {
            return metric->value;
        }
    }
    return (double)NAN;
}

#endif
