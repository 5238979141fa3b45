/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A parsed threshold, as plain data. analysis/measure/threshold.h describes and parses the
 * syntax. A run_spec only points to its thresholds: run.h does not include this header. */
#ifndef SQUALL_SPEC_THRESHOLD_H
#define SQUALL_SPEC_THRESHOLD_H

#include "sim/spec/place.h"

#include <stdint.h>
#include <string.h>

#define THRESHOLD_SCOPE_SIZE 64
#define THRESHOLD_SCOPES_MAX 64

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
    /* The longest latency that the scenario's thresholds allow for the same requests. 0: there is
     * none, or no default timeout can end them earlier. */
    double latency_ns_allowed;
};

/* The scope of a threshold on a model's gauge or counter. */
struct spec_gauge {
    const char *name;
    const char *node; /* NULL: all nodes that report it */
    int64_t from_ns;
    int64_t until_ns; /* INT64_MAX: the end of the run */
};

/* The scope of a threshold on a fleet estimate. */
struct spec_estimate_tags {
    const char *service; /* NULL: the threshold is not on an estimate */
    const char *cell;    /* only cells whose label has this text; NULL: any */
    const char *method;  /* only cells estimated by this method; NULL: any */
    uint32_t machines;   /* only cells with this many machines; 0: any */
    bool is_ratio;       /* not the value, but its ratio to that of the exact model */
};

/* The scope of a threshold on the traffic between real programs. */
struct spec_hop_tags {
    const char *from; /* a load or a group */
    const char *to;   /* NULL: the threshold is not on a hop */
    uint32_t port;    /* 0: all ports */
};

struct spec_threshold {
    struct threshold limit;  /* read from metric and expression, once, by the catalog */
    const char *metric;      /* "latency", "availability", "goodput", "gauge", "counter", ... */
    const char *text;        /* as written: "gauge{name:bolt.bytes-per-commit,from:30s}" */
    struct spec_gauge gauge; /* of gauge and counter */
    int64_t window_ns;       /* of mcr; else 0 */
    const char *status;      /* of failures, "timeout": only those with this status; NULL: all */
    struct spec_estimate_tags estimate; /* of unavailability and downtime */
    struct spec_hop_tags hop;
    const char *region;     /* of the tag {region:ireland}: only its clients; NULL: all */
    const char *request;    /* of the tag {request:login}: only those HTTP requests; NULL: all */
    const char *scope;      /* names the results of either: "ireland" or "request:login" */
    const char *expression; /* "p(99) < 250ms" as written */
    struct spec_place place;
    const char *cell;  /* "rate=9/s", of the tag {cell:rate=9/s}: only of cells whose label contains
                          it; NULL: of all */
    bool is_elsewhere; /* the threshold does not apply to this cell; set by the plan */
    /* "rate=5/s", of the tag {than:rate=5/s}, which needs `cell`. The threshold then applies to
     * this cell's value minus that of another cell, whose label contains the text and which differs
     * on the fewest axes. NULL: no difference. */
    const char *than;
    uint32_t than_cell; /* that cell's number in the plan, which sets it; meaningless elsewhere */
};

/* Does the threshold with this index name a request that no earlier one names? */
static inline bool spec_threshold_adds_request(const struct spec_threshold *all, uint32_t index)
{
    bool is_new = all[index].request != NULL;
    for (uint32_t i = 0; i < index && is_new; i++) {
        is_new = all[i].request == NULL || strcmp(all[i].request, all[index].request) != 0;
    }
    return is_new;
}

#endif
