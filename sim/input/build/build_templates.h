/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads the scenario key `testTemplates`. */
#ifndef SQUALL_INPUT_BUILD_TEMPLATES_H
#define SQUALL_INPUT_BUILD_TEMPLATES_H

#include "sim/input/build/build.h"

extern const struct schema_object templates_object;

/* Call it after the groups are built. */
void build_templates(struct build *build);

#endif
