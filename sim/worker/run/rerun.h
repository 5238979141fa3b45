/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Runs a seed for its events and its digest. No check sees the run, so it has no verdict. For that,
 * see seed_run.h. */
#ifndef SQUALL_WORKER_RERUN_H
#define SQUALL_WORKER_RERUN_H

#include "sim/worker/run/runner.h"

/* Returns the digest, or RUNNER_NO_DIGEST. The world then holds the run and its history. */
uint64_t rerun(const struct seed_request *request);
/* Makes the run again, unless the world still holds the run with this digest. Retests and arms
 * replace it. */
void rerun_unless_held(const struct seed_request *request, uint64_t digest);

/* Starts the run. The caller attaches its listeners, advances the world, and then calls one of the
 * two functions below. */
void rerun_begin(const struct seed_request *request);
/* Makes the rest of the run, and returns as `rerun` does. */
uint64_t rerun_complete(const struct seed_request *request);
/* Leaves the world where it is. */
void rerun_stop(const struct seed_request *request);
/* A twin of a stopped run calls these before and after it finishes that run. */
void rerun_resume_in_twin(const struct seed_request *request);
void rerun_end_in_twin(const struct seed_request *request);

#endif
