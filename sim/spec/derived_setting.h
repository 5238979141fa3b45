/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Writes derived CPU costs as an override of `system.derivedCosts`. "" stands for no costs. */
#ifndef SQUALL_SPEC_DERIVED_SETTING_H
#define SQUALL_SPEC_DERIVED_SETTING_H

#include "sim/base/arena.h"
#include "sim/base/text.h"
#include "sim/spec/run.h"

struct derived_cost {
    const char *group;
    int64_t request_ns;
    int64_t start_ns;
};

/* Adds nothing if both costs are 0. */
void derived_setting_add(struct text *setting, struct derived_cost cost);
/* Releases the text. */
const char *derived_setting_finish(struct text *setting, struct arena *arena);
const char *derived_setting_of(const struct run_spec *spec, struct arena *arena);

#endif
