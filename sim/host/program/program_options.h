/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The options of one node that runs a program: those of its group, with placeholders expanded. */
#ifndef SQUALL_SIM_PROGRAM_OPTIONS_H
#define SQUALL_SIM_PROGRAM_OPTIONS_H

#include "squall.h"

/* Expands the placeholders in env->options, unless that has been done in this run. */
void program_options_expand(struct sq_env *env);
/* The node's options for the current addresses and members, or for those at the start of the run.
 * The result lives as long as the run. */
const struct sq_value *program_options_current(struct sq_env *env);
const struct sq_value *program_options_initial(struct sq_env *env);
/* Compares two expansions of one list or map option. */
bool program_options_differ(const struct sq_value *one, const struct sq_value *other);
/* Expands the placeholders in any text. The result lives as long as the run. */
const char *program_expand(struct sq_env *env, const char *text);
/* True if the index-th string of a list or map option differs between the nodes of the group. */
bool program_options_vary(struct sq_env *env, uint32_t option, int64_t index);

#endif
