/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the secrets of a scenario by the places in which they stand. */
#ifndef SQUALL_INPUT_SECRET_PLACES_H
#define SQUALL_INPUT_SECRET_PLACES_H

#include "sim/input/scenario.h"

/* Adds the secrets of one configuration to those of the selected scenario. `written` still has the
 * variables of its Compose files, and `expanded` has their groups and all settings. */
void secret_places_add(const struct yaml_node *written, const struct yaml_node *expanded,
                       const struct scenario_setting *settings, uint32_t count,
                       struct arena *arena);
/* For `squall import`, whose scenario is itself the place of such values: it finds none. */
void secret_places_ignore(void);

#endif
