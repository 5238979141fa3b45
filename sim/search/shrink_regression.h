/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Makes a shrunk scenario a regression test (sim/spec/regression.h). */
#ifndef SQUALL_SEARCH_SHRINK_REGRESSION_H
#define SQUALL_SEARCH_SHRINK_REGRESSION_H

#include "sim/search/shrink_knobs.h"

/* Returns the smallest scenario with the key `regression`, which lists what its failing run has
 * shown to precede the failure. */
const struct yaml_node *shrink_regression_add(struct shrink *shrink);

#endif
