/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Finds the calls that a hop lacks (call_rule.h) elsewhere. A failover moves them to another caller
 * or callee. A restart gives them another name, if that has a value such as a worker's id. */
#ifndef SQUALL_ANALYSIS_CALL_MOVES_H
#define SQUALL_ANALYSIS_CALL_MOVES_H

#include "analysis/recovery/call_rule.h"

/* True if other members or names have gained at least half of the calls that the period lacks. */
bool call_has_moved(const struct call_question *question, struct call_selection period);
/* Needs no `usual` run. True if a word with a digit has got a sibling since the first fault. */
bool call_has_new_value(const struct call_question *question);

#endif
