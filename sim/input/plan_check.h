/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Validation that needs all cells of a plan, such as a threshold on a cell that does not exist. */
#ifndef SQUALL_INPUT_PLAN_CHECK_H
#define SQUALL_INPUT_PLAN_CHECK_H

#include "sim/input/plan.h"

#include <string.h>

/* Returns true for the text that matches the label of every cell. */
static inline bool plan_is_all(const char *text)
{
    return strcmp(text, "all") == 0;
}

/* Reports settings that apply to no cell. The plan must contain the scenario's whole sweep. */
void plan_check_cells(const struct plan *plan, struct diag *diag);
/* Finds the other cell of each threshold with the tag `than`. A missing cell is an error only if
 * the plan contains the whole sweep (`is_whole`). */
void plan_find_others(const struct plan *plan, bool is_whole, struct diag *diag);

#endif
