/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The cases of an outage test that concern one service differ only in their fault. The first is
 * compiled whole, and the others share its groups, loads and network. That saves most of the time,
 * and tells the workers that they can share a boot (spec_cases_share_boot). */
#ifndef SQUALL_INPUT_CASE_MEMO_H
#define SQUALL_INPUT_CASE_MEMO_H

#include "sim/input/build/build.h"
#include "sim/input/outages.h"
#include "sim/input/scenario.h"

/* A zeroed struct is empty. Everything belongs to the arena of `build`. */
struct case_memo {
    const struct scenario_setting *settings;
    const struct yaml_node *tree; /* with these settings, before outages_expand */
    struct outage_cases cases;
    struct build build;    /* after build_begin */
    struct run_spec spec;  /* likewise, but with its file, canonical text and DNS */
    uint32_t linted_kinds; /* bits 1 << enum spec_outage_kind */
};

/* As scenario_compile. All calls with one memo need the same arena, diag and paths of settings. */
bool scenario_compile_with(struct case_memo *memo, const struct scenario *scenario,
                           const struct scenario_setting *settings, uint32_t count,
                           struct arena *arena, struct run_spec *spec, struct diag *diag);
/* False: the memo has nothing for these settings. Errors go to the diag. */
bool case_memo_compile(struct case_memo *memo, const struct scenario_setting *settings,
                       uint32_t count, struct run_spec *spec);

#endif
