/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The options of one node that runs a program: those of its group, with placeholders expanded. */
#ifndef SQUALL_SIM_PROGRAM_OPTIONS_H
#define SQUALL_SIM_PROGRAM_OPTIONS_H

#include "squall.h"

/* Expands the placeholders in env->options, at most once per run. */
void program_options_expand(struct sq_env *env);
/* Expands the placeholders in any text. The result lives as long as the run. */
const char *program_expand(struct sq_env *env, const char *text);
/* True if the index-th string of a list or map option differs between the nodes of the group. */
bool program_options_vary(struct sq_env *env, uint32_t option, int64_t index);

#endif
