/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Completes the flows of a run that has ended, and simulates its seed without faults if the rule
 * for recovery asks for that (analysis/measure/recovery_review.h). */
#ifndef SQUALL_WORKER_REFERENCE_RUN_H
#define SQUALL_WORKER_REFERENCE_RUN_H

#include "sim/worker/runner.h"

struct reference_run {
    struct runner *runner;
    struct flows flows;
    bool has_run;
    bool is_complete;
};

/* Call after world_finish. The world's flows refer to `reference` until it is released. */
void reference_run_init(struct reference_run *reference, struct runner *runner);
void reference_run_release(struct reference_run *reference);

#endif
