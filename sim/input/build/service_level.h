/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the keys of `availability` that are about the service and not about its machines. */
#ifndef SQUALL_INPUT_SERVICE_LEVEL_H
#define SQUALL_INPUT_SERVICE_LEVEL_H

#include "sim/input/build/build.h"

/* `view` is the value of `detector`. */
void build_detector(struct build *build, struct view view);
/* `view` is the value of `objective`, which may be absent. */
void build_objective(struct build *build, struct view view);
/* Reads `dependencies`, after the estimator and `nodeGroups`. `view` is `availability`. */
void build_externals(struct build *build, struct view view);

#endif
