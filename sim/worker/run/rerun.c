/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/run/rerun.h"

#include "analysis/outcome/asked.h"
#include "sim/base/base.h"

static uint64_t digest_of_estimate(const struct seed_request *request)
{
    struct run_result result;
    result_init(&result);
    runner_estimate(request->spec, request->seed, &result);
    const uint64_t digest = result.digest;
    result_release(&result);
    return digest;
}

uint64_t rerun(const struct seed_request *request)
{
    if (asked_is_estimate(request->spec)) {
        return digest_of_estimate(request);
    }
    rerun_begin(request);
    return rerun_complete(request);
}

void rerun_unless_held(const struct seed_request *request, uint64_t digest)
{
    const struct runner *runner = request->runner;
    if (runner->world->spec == NULL || runner_digest(runner) != digest) {
        rerun(request);
    }
}

void rerun_begin(const struct seed_request *request)
{
    runner_begin_unjudged(request);
}

uint64_t rerun_complete(const struct seed_request *request)
{
    world_run(request->runner->world, INT64_MAX, UINT64_MAX);
    world_finish(request->runner->world);
    rerun_stop(request);
    return runner_digest(request->runner);
}

void rerun_stop(const struct seed_request *request)
{
    ASSERT(request->runner->cell != NULL); /* a run is in progress */
    runner_finish_unjudged(request->runner);
}

void rerun_resume_in_twin(const struct seed_request *request)
{
    struct runner *runner = request->runner;
    runner->charged_ns = runner_cpu_ns(runner); /* a fork has its own clock */
    runner->cell = request->cell;
    runner->is_watched = false; /* its parent watches it */
}

void rerun_end_in_twin(const struct seed_request *request)
{
    world_stop(request->runner->world);
    runner_charge(request->runner, request->runner->purpose);
}
