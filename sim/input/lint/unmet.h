/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the unmet requests (sim/spec/unmet.h) that the scenario alone shows. */
#ifndef SQUALL_INPUT_UNMET_H
#define SQUALL_INPUT_UNMET_H

#include "sim/input/build/build.h"

/* Fills spec->unmet. Call it when the rest of the spec is built. */
void unmet_find(struct build *build);

#endif
