/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/run/seed_run.h"

#include "sim/base/base.h"
#include "sim/worker/machine.h"
#include "sim/worker/run/diagnosis.h"
#include "sim/worker/run/repetition.h"

#include <stdlib.h>

void seed_run(const struct seed_request *request, struct seed_options options,
              struct run_result *result)
{
    if (runner_estimate(request->spec, request->seed, result)) {
        return;
    }
    const int64_t started_ns = real_cpu_ns();
    seed_run_begin(request);
    world_run(request->runner->world, INT64_MAX, UINT64_MAX);
    options.cpu_ns += real_cpu_ns() - started_ns;
    seed_run_end(request, options, result);
}

void seed_run_begin(const struct seed_request *request)
{
    runner_begin(request);
}

void seed_run_end(const struct seed_request *request, struct seed_options options,
                  struct run_result *result)
{
    struct runner *runner = request->runner;
    ASSERT(runner->cell != NULL); /* a run is in progress */
    const struct run_spec *scenario = &request->cell->spec;
    const bool has_arms = options.extent == SEED_FINAL && scenario->metastability.is_asked;
    /* The runs of an availability estimate are measurements. */
    const bool has_controls = options.extent != SEED_WITHOUT_CONTROLS && !scenario->fleet.is_asked;
    runner_finish(runner, options.cpu_ns, result);
    if (runner->world->spec->metastability.is_asked && !result->is_cut) {
        branches_keep(runner, result);
    }
    if (options.on_judged != NULL) {
        options.on_judged(options.context, result);
    }
    if (has_controls) {
        const struct control_subject subject = {runner, request->cell, result, options.retest,
                                                options.context};
        diagnosis_suspect(&subject, result);
        if (result->is_suspect) {
            branches_keep(runner, result);
        }
        controls_apply(&subject, result);
        repetition_apply(&subject, options.repeat, result);
    }
    result->is_suspect &= has_controls && repetition_number(result) == 0;
    /* The story of a failure needs its run, and the arms would not change that failure. */
    const bool may_yet_fail = result->is_suspect && result->violations.count == 0;
    if (has_arms || (options.extent == SEED_FINAL && may_yet_fail)) {
        seed_run_add_arms(request, NULL, result);
    }
}

struct arms_run {
    struct seed_request request;
    struct branches branches;
    struct run_spec spec;
    seed_progress_fn *on_arm;
};

static void run_arm(void *context, struct run_result *result)
{
    struct arms_run *run = context;
    struct runner *runner = run->request.runner;
    world_stop(runner->world); /* it may refer to the spec */
    run->spec = *run->branches.spec;
    runner_begin(&run->request);
    judge_series_only(runner->judge);
    do {
        if (run->on_arm != NULL) {
            run->on_arm(run->branches.arm, run->spec.limit_ns);
        }
    } while (branches_continue(&run->branches, runner, &run->spec));
    world_run(runner->world, INT64_MAX, UINT64_MAX);
    seed_run_end(&run->request, (struct seed_options){.extent = SEED_WITHOUT_CONTROLS}, result);
}

void seed_run_add_arms(const struct seed_request *request, seed_progress_fn *on_arm,
                       struct run_result *result)
{
    ASSERT(diagnosis_is_needed(&request->cell->spec, result));
    struct arms_run *run = malloc(sizeof(*run));
    ASSERT(run != NULL);
    run->request = runner_request(request->runner, request->cell, request->seed);
    run->request.spec = &run->spec;
    run->on_arm = on_arm;
    branches_init(&run->branches, run_arm, run);
    diagnosis_run(request, &run->branches, result);
    world_stop(request->runner->world);
    branches_release(&run->branches);
    free(run);
}
