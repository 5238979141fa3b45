/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checks the start order of programs. */
#ifndef SQUALL_INPUT_BUILD_LIFECYCLE_H
#define SQUALL_INPUT_BUILD_LIFECYCLE_H

#include "sim/input/build/build.h"

/* Call once all groups are known. `options` is the view of the group's options. */
void build_check_lifecycle(struct build *build, struct view options,
                           const struct spec_group *group);

#endif
