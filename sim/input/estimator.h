/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Chooses the estimator decompose for programs and plugins with a load. The choice becomes part of
 * the normalised text, so an automatic estimator in stored results always means a calculation. */
#ifndef SQUALL_INPUT_ESTIMATOR_H
#define SQUALL_INPUT_ESTIMATOR_H

#include "sim/input/plan.h"

/* Call it before plan_build, and only for a scenario that the user wrote. All configurations get
 * the same choice, so that their estimates are comparable. `diag` is that of its loading. */
void estimator_choose(struct scenario *scenario, const struct plan_options *options,
                      bool may_run_programs, struct diag *diag);
/* Returns the tree of a configuration with that choice. `tree` may be NULL. */
const struct yaml_node *estimator_apply(const struct scenario *scenario,
                                        const struct yaml_node *tree, struct arena *arena);

#endif
