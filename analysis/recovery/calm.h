/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The times of a run at which no fault could have made requests fail. */
#ifndef SQUALL_WORKER_CALM_H
#define SQUALL_WORKER_CALM_H

#include "analysis/run/result.h"
#include "sim/spec/run.h"

struct calm {
    const struct run_spec *spec;
    const struct run_result *result; /* with its faults and hops */
    int64_t timeout_ns;              /* of the requests */
    struct node_set reach; /* their target, and all nodes that have exchanged traffic with it */
    bool ends_removals;    /* a kill without an end is over once it is injected */
};

struct calm_span {
    int64_t from_ns;
    int64_t until_ns;
};

/* For the requests of a load. NULL: for all traffic. */
struct calm calm_of(const struct run_spec *spec, const struct run_result *result,
                    const struct spec_load *load);
/* The part of the gap in which no fault could have blocked all requests. They last succeeded at
 * `success_ns`, under the faults that were active then. */
int64_t calm_ns(const struct calm *calm, struct calm_span gap, int64_t success_ns);
/* The faults that could make any request fail. */
struct calm_faults {
    int64_t start_ns;       /* of the first; 0: there is none */
    int64_t end_ns;         /* of the last; INT64_MAX: one lasted */
    bool has_removal;       /* with `ends_removals` */
    struct calm_span pause; /* the last one between them that allows a recovery; else empty */
};
struct calm_faults calm_faults_of(const struct calm *calm);

#endif
