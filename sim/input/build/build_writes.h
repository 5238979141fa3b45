/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Chooses the loads whose acknowledged writes are counted without a check. */
#ifndef SQUALL_SIM_BUILD_WRITES_H
#define SQUALL_SIM_BUILD_WRITES_H

#include "sim/input/build/build.h"

/* True if the load itself reads keys that it writes. */
bool build_load_reads(const struct spec_load *load);
/* Call after the faults, the checks and the thresholds. */
void build_write_counts(struct build *build);

#endif
