/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Warns of keys that the user wrote and that have no effect: the kind of campaign does not read
 * them, or they depend on another key (effect.def). A key that restates its default is not
 * reported, so normalised files stay quiet. In a sweep, a key is reported only if it has no effect
 * in any cell (diag_effect). */
#ifndef SQUALL_INPUT_EFFECT_H
#define SQUALL_INPUT_EFFECT_H

#include "sim/input/yaml.h"
#include "sim/spec/run.h"

/* One cell that was built without errors. */
struct effect_cell {
    const struct yaml_node *written;  /* the file with the sweep's values and the overrides */
    const struct yaml_node *complete; /* the tree that the spec was built from */
    const struct run_spec *spec;
};

void effect_check(const struct effect_cell *cell, struct diag *diag);

static inline bool effect_is_wanted(const struct diag *diag)
{
    return diag->count == 0 && !diag->ignores_effects && !diag->ignores_demands;
}

#endif
