/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Decides how many episodes each class gets. A class of several failures tries every set of
 * machines, if their outages could matter. With an automatic count, further episodes go where they
 * narrow the total most, until it is precise.
 *
 * Example: 8 nodes hold 4 shards, and their failovers cost 1 minute per year. Each pair is down for
 * 2 minutes per year, so all 28 pairs get an episode. Four of them are fatal. All triples together
 * are down for 11 s, so they get only two episodes. */
#ifndef SQUALL_SIM_EPISODE_COUNTS_H
#define SQUALL_SIM_EPISODE_COUNTS_H

#include "sim/worker/episode/episodes.h"

/* Finds the fatal sets. The caller must solve the fleet again. */
void episode_counts_try_sets(struct episodes *episodes);
void episode_counts_allocate(struct episodes *episodes);
/* The unavailability that the sets without an episode would add if all were fatal. */
double episode_counts_untried(const struct episodes *episodes);
/* The unavailability from the stored episodes of an unfinished design. -1: no failure has one. */
double episode_counts_provisional(struct episodes *episodes);

#endif
