/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Warns of keys that a sweep or an override discards. Setting a retry preset discards the other
 * keys of `retry`, and setting a mapping discards the keys that the new mapping lacks. */
#ifndef SQUALL_INPUT_DISCARD_H
#define SQUALL_INPUT_DISCARD_H

#include "sim/input/scenario.h"

struct discard_step {
    const struct scenario_setting *setting;
    const struct yaml_node *before; /* the tree before this setting, */
    const struct yaml_node *after;  /* directly after it, */
    const struct yaml_node *last;   /* and after all settings of the cell */
};

/* A key is reported if every cell of the sweep discards it (diag_effect). */
void discard_check(const struct discard_step *step, struct arena *arena, struct diag *diag);

#endif
