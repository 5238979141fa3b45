/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The names of fault actions in results. */
#ifndef SQUALL_ANALYSIS_ACTION_NOUNS_H
#define SQUALL_ANALYSIS_ACTION_NOUNS_H

#include "sim/spec/fault.h"

/* "power-loss", as scenarios and results files spell it. */
const char *action_word(enum spec_fault_action action);
/* "power loss" for the action "power-loss"; NULL: the action has no noun. */
const char *action_noun(const char *action);
/* The action's bit in a set of actions. All other words share one bit. */
uint64_t action_bit(const char *action);

#endif
