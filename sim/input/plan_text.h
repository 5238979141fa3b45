/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The text of a plan: the scenario with its overrides, as one self-contained file. Results store
 * it, and replay, gate and report rebuild their cells from it. */
#ifndef SQUALL_INPUT_PLAN_TEXT_H
#define SQUALL_INPUT_PLAN_TEXT_H

#include "sim/input/plan.h"

/* Returns a text that loads to the same cells as `plan`, whose cells were built with `options`. The
 * text belongs to the plan's arena. NULL: `diag` has the reason. */
const char *plan_text(struct plan *plan, const struct plan_options *options, struct diag *diag);

#endif
