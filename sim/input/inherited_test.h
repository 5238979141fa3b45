/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A recipe describes a system, and also tests it: it has temporary faults, and thresholds and
 * checks that expect them. That test fits only the recipe's own size, so it is no part of an
 * availability estimate that extends the recipe and varies its size. The `always` checks stay,
 * because episodes evaluate them.
 *
 * Example: a recipe kills one of three members, and demands that half of the requests succeed. A
 * curve that extends it would cross that threshold with one member. */
#ifndef SQUALL_INPUT_INHERITED_TEST_H
#define SQUALL_INPUT_INHERITED_TEST_H

#include "sim/input/plan.h"

/* Removes that test from the scenario, and says so in `diag`. `spec` is one of its configurations.
 * The test stays if the scenario or an override mentions its faults. */
void inherited_test_omit(struct scenario *scenario, const struct run_spec *spec,
                         const struct plan_options *options, struct diag *diag);

#endif
