/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Validates a workload's keys `valueFormat` and `deletes` against its target and the checks. */
#ifndef SQUALL_INPUT_BUILD_VALUES_H
#define SQUALL_INPUT_BUILD_VALUES_H

#include "sim/input/build/build.h"

/* The load must have its target and its HTTP requests. */
void build_values_check_load(struct build *build, struct view workload,
                             const struct spec_load *load);
/* Rejects the check with this name if it cannot follow the deletes of a load. */
void build_values_check_always(struct build *build, struct view view, const char *name);

#endif
