/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Adds the pauses near a violation to its story: where each thread stood, and what ran meanwhile.
 * Naming a place is slow, so the first run chooses a few pauses, and the rerun names only those. */
#ifndef SQUALL_WORKER_PAUSE_STORY_H
#define SQUALL_WORKER_PAUSE_STORY_H

#include "sim/host/program/pauses.h"
#include "sim/worker/story/focus.h"

struct pause_story {
    uint32_t numbers[PAUSES_NAMED];
    uint32_t count;
    uint32_t total; /* of the pauses before the violation */
    bool is_listed; /* the scenario lists all places at which threads pause */
};

/* `world` must be that of the violating run. */
void pause_story_choose(struct pause_story *chosen, struct world *world, const struct focus *focus);
/* Call before the rerun, after the world was reset for it. */
void pause_story_begin(const struct pause_story *chosen, struct world *world);
/* Call after the rerun. */
void pause_story_end(const struct pause_story *chosen, struct world *world, struct story *story);

#endif
