/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A parsed threshold, as plain data. analysis/measure/threshold.h describes and parses the
 * syntax. */
#ifndef SQUALL_SPEC_THRESHOLD_H
#define SQUALL_SPEC_THRESHOLD_H

#include <stdbool.h>
#include <stdint.h>

enum threshold_metric {
#define METRIC(symbol, ...) THRESHOLD_##symbol,
#include "sim/spec/threshold.def"
#undef METRIC
    THRESHOLD_METRIC_COUNT
};

enum threshold_aggregation {
    THRESHOLD_AVG,
    THRESHOLD_MIN,
    THRESHOLD_MAX,
    THRESHOLD_MED,
    THRESHOLD_PERCENTILE,
    THRESHOLD_RATE,
    THRESHOLD_VALUE,
    THRESHOLD_LAST,
    THRESHOLD_COUNT,
};

enum threshold_comparison {
    THRESHOLD_LESS,
    THRESHOLD_LESS_EQUAL,
    THRESHOLD_GREATER,
    THRESHOLD_GREATER_EQUAL,
    THRESHOLD_EQUAL,
    THRESHOLD_NOT_EQUAL,
};

struct threshold {
    enum threshold_metric metric;
    enum threshold_aggregation aggregation;
    uint32_t percentile_milli; /* p(99.9): 99900 */
    enum threshold_comparison comparison;
    double value;       /* ns; fraction of 1; per second; plain; seconds per year */
    uint32_t digits;    /* significant digits written, for unavailability and downtime, ... */
    double unit;        /* ... in this unit: 3600 of "52.60h" */
    double confidence;  /* 0.95; 0: the point estimate is compared */
    bool is_difference; /* one cell minus another; `value` may be negative */
    bool is_void;       /* no value can violate it */
};

#endif
