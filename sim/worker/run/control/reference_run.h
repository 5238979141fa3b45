/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Completes the flows of a run that has ended. If the rule for recovery asks for that, it simulates
 * the same seed without faults, or for a longer time (analysis/recovery/recovery_review.h). */
#ifndef SQUALL_WORKER_REFERENCE_RUN_H
#define SQUALL_WORKER_REFERENCE_RUN_H

#include "sim/worker/run/runner.h"

/* Call after world_finish. The world's flows can ask for further runs until it is released. */
struct reference_run *reference_run_new(struct runner *runner);
void reference_run_free(struct reference_run *reference);
/* For world->has_recovered. */
bool reference_run_has_recovered(struct world *world, const int64_t span_ns[2]);

#endif
