/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The times of a run at which no fault could have made requests fail. */
#ifndef SQUALL_ANALYSIS_CALM_H
#define SQUALL_ANALYSIS_CALM_H

#include "analysis/recovery/fault_span.h"
#include "analysis/run/result.h"
#include "sim/spec/run.h"

struct calm {
    const struct run_spec *spec;
    const struct run_result *result; /* with its faults and hops */
    int64_t timeout_ns;              /* of the requests */
    struct node_set reach; /* their target, and all nodes that have exchanged traffic with it */
};

/* For the requests of a load. NULL: for all traffic. */
struct calm calm_of(const struct run_spec *spec, const struct run_result *result,
                    const struct spec_load *load);
/* The part of the gap in which no fault could have blocked all requests. They last succeeded at
 * `success_ns`, under the faults that were active then. */
int64_t calm_ns(const struct calm *calm, struct fault_gap gap, int64_t success_ns);
/* Was the injection active in the gap, and could it have blocked those requests? */
bool calm_is_disturbed(const struct calm *calm, const struct result_fault *injection,
                       struct fault_gap gap, int64_t success_ns);
/* The faults that could make any request fail. */
struct fault_span calm_excuses(const struct calm *calm, enum fault_span_endless endless);
/* True if the faults that never end leave the load a majority of its target, and at least half of
 * each other group that it needs. */
bool calm_has_enough_nodes(const struct calm *calm, const struct spec_load *load);

#endif
