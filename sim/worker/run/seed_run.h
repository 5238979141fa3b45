/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Runs a seed for its result. Code that looks for a violation must use this module, so that all
 * commands agree. Code that needs only the events uses rerun.h.
 *
 * A result has three stages:
 *   1. The checks judge the run. They may ask for a reference run.
 *   2. The controls test whether squall itself has caused the result (control/controls.def).
 *      If a known bug has spoiled the run, a repetition goes through both stages (repetition.h).
 *   3. The other arms decide a recovery test (branches.h). They replace the run in the world.
 *      Any other run gets them if it may not have recovered (diagnosis.h). */
#ifndef SQUALL_WORKER_SEED_RUN_H
#define SQUALL_WORKER_SEED_RUN_H

#include "sim/worker/run/control/controls.h"
#include "sim/worker/run/runner.h"

enum seed_extent {
    SEED_FINAL,        /* all stages */
    SEED_WITHOUT_ARMS, /* the caller adds them later, or asks about one arm only */
    /* Only stage 1, so a violation may be squall's own doing. It is for measurements, for partial
       runs, and for searches that vary a confirmed failure. */
    SEED_WITHOUT_CONTROLS,
};

/* All members may be 0. */
struct seed_options {
    enum seed_extent extent;
    int64_t cpu_ns; /* that the caller has spent on the run */
    /* Called after stage 1. Listeners to the world stop here, or they hear further runs. */
    void (*on_judged)(void *context, struct run_result *result);
    control_retest_fn *retest; /* NULL: no retest, which never changes a violation */
    control_retest_fn *repeat; /* NULL: the caller has chosen the run, so none replaces it */
    void *context;
};

/* Fills an initialized result. The world then holds the run, unless arms, a retest or a repetition
 * have followed. */
void seed_run(const struct seed_request *request, struct seed_options options,
              struct run_result *result);

/* The same in two steps. Between them, the caller advances the world, and may fork it. */
void seed_run_begin(const struct seed_request *request);
void seed_run_end(const struct seed_request *request, struct seed_options options,
                  struct run_result *result);

/* Hears that an arm begins, or continues, until that instant. */
typedef void seed_progress_fn(enum run_arm arm, int64_t until_ns);
/* Stage 3 alone. `on_arm` may be NULL. */
void seed_run_add_arms(const struct seed_request *request, seed_progress_fn *on_arm,
                       struct run_result *result);

#endif
