/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The definition of availability, part of run_spec. */
#ifndef SQUALL_SPEC_AVAILABILITY_H
#define SQUALL_SPEC_AVAILABILITY_H

#include <stdint.h>

/* A failure detector that watches the system alongside its clients. It is either a dedicated load
 * (heartbeats, health checks), whose operations are then not measured, or a gauge with the result
 * of a model's own checks. */
struct spec_detector {
    bool is_asked;
    uint32_t load;     /* UINT32_MAX: a gauge */
    uint32_t failures; /* consecutive failed operations of the load that mean "down" */
    const char *gauge; /* means "down" while its latest value is below gauge_min */
    uint64_t gauge_min;
};

struct spec_availability {
    int64_t window_ns;
    uint64_t success_min; /* fraction of operations that succeed, out of 2^32 */
    int64_t p99_max_ns;   /* INT64_MAX = no limit */
    /* a user without a request for this long is absent; 0: the 99th percentile of the run's
     * pauses */
    int64_t idle_ns;
    struct spec_detector detector;
};

#endif
