/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Loads a scenario whose Compose files may be valid only with the overrides of its plan. */
#ifndef SQUALL_INPUT_SCENARIO_OVERRIDES_H
#define SQUALL_INPUT_SCENARIO_OVERRIDES_H

#include "sim/input/scenario.h"

/* As scenario_load. Of the overrides (PATH=VALUE), it applies those that the Compose files depend
 * on, such as a required variable. The plan must get all of them again. */
struct scenario *scenario_load_for(const char *path, const char *const *sets, uint32_t set_count,
                                   const struct catalog *catalog, struct diag *diag);

#endif
