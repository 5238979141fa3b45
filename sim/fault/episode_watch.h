/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Follows the requests of an availability episode while it runs. The window ends early once all
 * requests have succeeded for a while, and no node is starting. An operator runs a command once
 * requests have failed for long enough.
 *
 * Example: the leader fails at 5 s, and the last request fails at 7 s. With a hold of 5 s, the
 * window ends at 12 s instead of 25 s. */
#ifndef SQUALL_SIM_EPISODE_WATCH_H
#define SQUALL_SIM_EPISODE_WATCH_H

#include "sim/fault/deadline.h"

static inline bool episode_watch_is_needed(const struct run_spec *spec)
{
    const struct spec_episode_run *run = &spec->fleet.episodes.run;
    return run->earliest_ns > 0 || run->operator_after_ns > 0;
}

/* Call at time 0 of every run. */
void episode_watch_start(struct deadline *deadline, struct world *world);

#endif
