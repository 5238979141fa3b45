/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Describes a replayed episode of an availability estimate: its outage, its end and its story. */
#ifndef SQUALL_CLI_REPLAY_EPISODE_H
#define SQUALL_CLI_REPLAY_EPISODE_H

#include "sim/cli/replay/replay_stories.h"
#include "sim/worker/episode/episode_run.h"

struct replayed_episode {
    struct episode episode;
    struct episode_harm harm;
};

/* The world must hold the episode's whole run. Its failure is added to `result`. */
void replay_episode_tell(const struct replay_stories *stories,
                         const struct replayed_episode *replayed, bool has_story,
                         struct run_result *result);

#endif
