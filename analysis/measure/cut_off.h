/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Operations cut off by the end of a run, for which success or failure cannot be determined.
 *
 * An in-flight operation is cut off if it had waited no longer than its load's p99 latency so far.
 * If the load had no response, the limit is its client's attempt timeout. A cut-off operation is
 * neither a success nor a failure, and counts in no rate. One that had waited longer is a
 * failure.
 *
 * An earlier stall inflates the p99, which would excuse an outage at the end of the run. So if a
 * load ends in silence the limit is at most 10 times its p10 latency. Silence is a time without a
 * response that exceeds that limit, 20 mean gaps between responses, and twice the third-longest
 * gap. The last condition excuses slow operations that recur. */
#ifndef SQUALL_ANALYSIS_CUT_OFF_H
#define SQUALL_ANALYSIS_CUT_OFF_H

#include "sim/base/histogram.h"
#include "sim/base/vec.h"
#include "sim/spec/run.h"

#include <stdint.h>

struct cut_off {
    const struct run_spec *spec;
    struct vec answers; /* struct histogram, by load: latency, ns */
    struct vec gaps;    /* struct response_gaps (cut_off.c), by load */
    struct vec waits;   /* int64_t, by load, set at the end: longer waits are failures */
    int64_t end_ns;
};

void cut_off_init(struct cut_off *cut_off);
void cut_off_release(struct cut_off *cut_off);
/* A new run. Of a spec without loads all operations are of load 0. */
void cut_off_begin(struct cut_off *cut_off, const struct run_spec *spec);
void cut_off_on_answer(struct cut_off *cut_off, uint32_t load, int64_t intended_ns, int64_t now);
/* Call when the run ends, at sim_ns. `all` receives the latencies of all loads. */
void cut_off_end(struct cut_off *cut_off, int64_t sim_ns, struct histogram *all);
/* After cut_off_end: true if this operation, in flight at the end of the run, is cut off. */
bool cut_off_has(const struct cut_off *cut_off, uint32_t load, int64_t intended_ns);

#endif
