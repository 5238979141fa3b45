/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the service at fault for requests that did not recover. It changes no verdict. */
#ifndef SQUALL_ANALYSIS_CALL_TRAIL_H
#define SQUALL_ANALYSIS_CALL_TRAIL_H

#include "analysis/recovery/failure_cause.h"

struct unrecovered {
    struct recovery_terms terms;
    struct recovery_finding finding; /* without a flow: everything has recovered */
};

struct call_trail {
    struct failure_cause cause;
    uint32_t witness;     /* the group whose output may explain it */
    bool has_stopped;     /* it no longer makes some kind of call successfully */
    int64_t last_call_ns; /* the last success of that kind */
};

/* The result must have its notes, and the windows of its hops. The cause borrows from
 * `unrecovered`. */
struct call_trail call_trail_follow(const struct unrecovered *unrecovered,
                                    const struct run_result *result);

#endif
