/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Rewrites an availability episode as an ordinary scenario, which can be shrunk. Its faults are the
 * power losses of the episode, and its threshold allows no failed request. The warm-up lasts until
 * the requests that show the outage (episode_evidence_from_ns). */
#ifndef SQUALL_SEARCH_EPISODE_SCENARIO_H
#define SQUALL_SEARCH_EPISODE_SCENARIO_H

#include "analysis/fleet/episode_judge.h"
#include "sim/search/trials.h"

struct episode_scenario {
    struct arena arena;
    struct trials_plan opened; /* it has one cell, which needs the seed of the episode */
    uint64_t digest;           /* of the episode */
};

/* Runs the episode once. On failure `diag` has the reason, and nothing needs closing. */
bool episode_scenario_open(struct episode_scenario *scenario, const struct cell *cell,
                           const struct episode *episode, struct diag *diag);
void episode_scenario_close(struct episode_scenario *scenario);

#endif
