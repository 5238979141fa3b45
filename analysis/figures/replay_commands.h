/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The commands that repeat a stored run. */
#ifndef SQUALL_ANALYSIS_REPLAY_COMMANDS_H
#define SQUALL_ANALYSIS_REPLAY_COMMANDS_H

#include "analysis/figures/query.h"

/* The command that repeats a run of a cell and checks its digest; `seed` as the results file has
 * it. */
const char *query_replay(struct query *query, uint32_t cell, const char *seed);
/* The same for the run's violation with this `ord`, which may have its own episode. */
const char *query_replay_violation(struct query *query, uint32_t cell, const char *seed,
                                   uint32_t ord);
/* The same for an episode; "": there is none. `label` is as for episode_choose. */
const char *query_replay_episode(struct query *query, uint32_t cell, uint64_t seed,
                                 const char *label);

#endif
