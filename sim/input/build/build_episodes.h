/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The keys of `availability` that only the estimator decompose reads. */
#ifndef SQUALL_SIM_BUILD_EPISODES_H
#define SQUALL_SIM_BUILD_EPISODES_H

#include "sim/input/build/build.h"

extern const struct schema_object failure_rate_object;
extern const struct schema_object operator_object;

/* Call when the estimator has been read. A key that needs episodes selects decompose. */
void build_failures(struct build *build, struct view view);
void build_episodes(struct build *build, struct view view, struct spec_fleet *fleet);
/* Call after the thresholds, which decide what the episodes must measure. */
void build_episode_goals(struct build *build);

#endif
