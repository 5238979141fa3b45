/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Completes the flows of a run that has ended, and simulates the branches that its checks request
 * (struct flow_branches). They run in the second world, and only their flows are kept. */
#ifndef SQUALL_WORKER_REFERENCE_RUN_H
#define SQUALL_WORKER_REFERENCE_RUN_H

#include "sim/worker/run/runner.h"

/* Call after world_finish. The world's flows take requests until it is released. */
struct reference_run *reference_run_new(struct runner *runner);
void reference_run_free(struct reference_run *reference);
/* Serves the request. False: there was none, so the last answer of the analysis stands. */
bool reference_run_continue(struct reference_run *reference);
/* The flows so far. They borrow the world's requests, and `up_since_ns`, which has room for each
 * node. */
struct flows reference_run_flows(const struct world *world, int64_t until_ns, int64_t *up_since_ns);
/* For world->has_recovered. */
bool reference_run_has_recovered(struct world *world, const int64_t span_ns[2]);

#endif
