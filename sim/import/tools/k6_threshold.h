/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Converts the thresholds of k6. A threshold that could not fail in the scenario is reported
 * instead. */
#ifndef SQUALL_IMPORT_K6_THRESHOLD_H
#define SQUALL_IMPORT_K6_THRESHOLD_H

#include "sim/import/tools/k6_request.h"

/* What the imported loads can show. */
struct k6_traits {
    int64_t timeout_ns;        /* the longest request timeout */
    bool can_drop;             /* a load has an arrival rate and a limit on VUs */
    bool has_duration;         /* a load runs long enough to have a rate */
    bool has_several_requests; /* in an iteration */
    bool has_long_iterations;  /* an iteration is more than one request */
};

void k6_threshold_read(struct import *import, const struct yaml_node *thresholds,
                       const struct k6_traits *traits, struct k6_requests *requests);

#endif
