/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Chooses between a seed's spoiled first run and its repetition. run_choice.c has the rule. */
#ifndef SQUALL_CLI_RUN_CHOICE_H
#define SQUALL_CLI_RUN_CHOICE_H

#include "analysis/run/result.h"
#include "sim/campaign/stored_digest.h"
#include "sim/input/plan.h"

struct run_choice {
    struct stored_question run; /* its digest is that of --expect-hash, or NULL */
    const char *out;            /* where the results are; NULL: out/NAME */
    bool needs_all_runs;        /* stored results save no run, as for a bundle's list of files */
};

/* Changes the plan's cell so that its seed gives the chosen run. The recording of CPU time must be
 * loaded. Returns true if that is a spoiled run that a repetition has replaced. The initialized
 * `judged` is then that repetition's result. */
bool run_choice_apply(const struct run_choice *choice, struct plan *plan,
                      struct run_result *judged);

#endif
