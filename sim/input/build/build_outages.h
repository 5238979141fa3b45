/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Checks the scenario key `outages`, and puts the configuration's case into the spec. */
#ifndef SQUALL_INPUT_BUILD_OUTAGES_H
#define SQUALL_INPUT_BUILD_OUTAGES_H

#include "sim/input/build/build.h"

/* Call it after build_system, and before the faults are read. */
void build_outages(struct build *build);
/* Call it after build_judging. */
void build_outages_check_question(struct build *build);

#endif
