/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Arms: the further runs that the verdict of analysis/metastability/metastability.h needs, in the
 * same worker right after the run itself. */
#ifndef SQUALL_CLI_ARMS_H
#define SQUALL_CLI_ARMS_H

#include "sim/worker/run/runner.h"

#define ARMS_CONTROLS 32

/* A control arm that was run. */
struct arms_control {
    uint64_t key; /* 0: none */
    uint64_t seed;
    struct run_result result;
};

struct arms {
    struct arena arena;       /* of the derived specs of one seed */
    struct run_result result; /* of the arm in progress */
    /* The last few control arms: cells that differ in nothing but their trigger share them. */
    struct arms_control controls[ARMS_CONTROLS];
    uint32_t next_control;
    uint64_t control_key;             /* of the cell to come; 0: its control arm is its own */
    const struct run_result *control; /* of the order in progress; NULL: it is run when needed */
    const struct run_result *doubled; /* likewise */
};

/* Runs an arm, of which nothing but the series is looked at. */
typedef void arms_run_fn(void *context, enum run_arm arm, const struct run_spec *spec,
                         struct run_result *result);

void arms_init(struct arms *arms);
/* After the world that ran them, which refers to the spec of its last run. */
void arms_release(struct arms *arms);
/* Runs the control arm now, unless one of the last few is the same: all others may have a past in
 * common with the run as the scenario has it, which then can go on as they do. */
void arms_begin(struct arms *arms, const struct run_spec *spec, uint64_t seed, arms_run_fn *run,
                void *context);
/* `result` is that of the run as the scenario has it, with all windows. Runs the other arms
 * through `run` and puts the verdict and all arms into `result`; nothing when the scenario does
 * not ask. */
void arms_run(struct arms *arms, const struct run_spec *spec, struct run_result *result,
              arms_run_fn *run, void *context);
/* Its two steps. The second adds the feedback and the loop to the verdict. See feedback.h for
 * `control`. */
void arms_complete(struct arms *arms, const struct run_spec *spec, struct run_result *result,
                   arms_run_fn *run, void *context);
void arms_explain(const struct run_spec *spec, const struct run_result *control,
                  struct run_result *result);
/* The run as the scenario has it stands at the last instant before its limit. Will it probably have
 * to be gone on with as another arm, and can it be? */
bool arms_may_part(struct arms *arms, const struct run_spec *spec, const struct runner *runner);
/* Of all arms of the result. False: the processor limit has cut one of them, so there is nothing to
 * compare. */
bool arms_digest(const struct run_result *result, uint64_t *digest);
/* Arm of that name; false when there is none. */
bool arms_find(const char *name, enum run_arm *arm);

#endif
