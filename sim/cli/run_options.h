/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The options of `squall run` that need more than a flag. */
#ifndef SQUALL_CLI_RUN_OPTIONS_H
#define SQUALL_CLI_RUN_OPTIONS_H

#include "analysis/run/judge.h"
#include "sim/cli/cli.h"

#include <argp.h>

uint32_t run_options_parse_percent(struct argp_state *state, const char *text);
enum judge_windows run_options_parse_series(struct argp_state *state, const char *text);

/* --smoke is a setting, so that replay commands and stored results have it too. */
void run_options_set_smoke(struct argp_state *state);
/* Leaves only the first of the scenario's seeds, unless the user has chosen them. If the scenario
 * is no outage test, it closes the plan and returns that error's exit status. */
int run_options_apply_smoke(struct opened *opened, bool has_chosen_seeds);

#endif
