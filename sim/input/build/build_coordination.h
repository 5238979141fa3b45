/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The scenario keys of the workloads `watch` and `lock`. */
#ifndef SQUALL_INPUT_BUILD_COORDINATION_H
#define SQUALL_INPUT_BUILD_COORDINATION_H

#include "sim/input/build/build.h"

extern const struct schema_object watch_object;
extern const struct schema_object lock_object;

/* Reads the settings of a load whose workload type and target are known. The scenario's earlier
 * loads must have been built. */
void build_coordination(struct build *build, struct view view, struct spec_load *load);

#endif
