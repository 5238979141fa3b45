/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The key `system.derivedCosts`, with which a run repeats the CPU costs that its campaign has
 * derived (sim/campaign/derived_costs.h). */
#ifndef SQUALL_SIM_BUILD_DERIVED_COSTS_H
#define SQUALL_SIM_BUILD_DERIVED_COSTS_H

#include "sim/input/build/build.h"
#include "sim/spec/program.h"

extern const struct schema_object derived_cost_object;

/* Call when the program has its written costs, which win. */
void build_derived_costs(struct view system, const struct spec_group *group,
                         struct spec_program *program);
/* Call after the groups and `time`. */
void build_derived_costs_finish(struct build *build);

#endif
