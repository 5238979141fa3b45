/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * How long the requests without a response had waited. Latency thresholds need this, because the
 * latency of a run has only the successful requests.
 *
 * A run has a metric "PREFIX NS" for each histogram bin with such requests, and "PREFIX NS SCOPE"
 * for those of a region or a named request. Its value is their number. */
#ifndef SQUALL_ANALYSIS_WAITS_H
#define SQUALL_ANALYSIS_WAITS_H

#include "analysis/run/result.h"
#include "sim/spec/status.h"

#define WAITS_PREFIX  "waited."
#define WAITS_TIMEOUT WAITS_PREFIX "timeout "
/* In flight at the end of the run, for so long that it counts as failed (cut_off.h). */
#define WAITS_UNFINISHED WAITS_PREFIX "unfinished "

/* True if a timeout, a deadline or the end of the run has ended the request. */
static inline bool waits_has_timed_out(const struct sq_operation *operation)
{
    return operation->status == SQ_E_TIMEOUT && status_failure_of(operation) == SQ_E_TIMEOUT;
}

/* `scope` is "" for all requests. */
void waits_add_bins(const char *prefix, const struct histogram *histogram, const char *scope,
                    struct run_result *result);

#endif
