/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The story of an availability episode: one request, and the failure or repair that it met. */
#ifndef SQUALL_WORKER_EPISODE_STORY_H
#define SQUALL_WORKER_EPISODE_STORY_H

#include "analysis/fleet/episode.h"
#include "sim/worker/story/failure_trace.h"

/* Fills an initialised story. `run` has the derived spec and the seed of the episode, and the world
 * must hold that whole run, whose result is `result`. Afterwards it may hold another run. */
void episode_story_make(const struct seed_request *run, const struct episode *episode,
                        const struct run_result *result, struct cause_search search,
                        struct story *story);

#endif
