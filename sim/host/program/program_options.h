/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The options of one node that runs a program: those of its group, with placeholders expanded. */
#ifndef SQUALL_SIM_PROGRAM_OPTIONS_H
#define SQUALL_SIM_PROGRAM_OPTIONS_H

#include "sim/spec/program.h"
#include "sim/spec/program_paths.h"

/* The options with which the node runs. */
const struct spec_program *program_options(const struct sq_env *env);
/* The options of the main container of the node's pod, which have their placeholders. */
const struct spec_program *program_pod_options(const struct sq_env *env);
/* The scenario's directory and relative paths (sim/spec/program_paths.h). */
const struct spec_paths *program_paths(const struct sq_env *env);
/* Expands the placeholders of the options, unless that has been done in this run. */
void program_options_expand(struct sq_env *env);
/* The node's options for the current addresses and members, or for those at the start of the run.
 * The result lives as long as the run. */
const struct spec_program *program_options_current(struct sq_env *env);
const struct spec_program *program_options_initial(struct sq_env *env);
/* Expands the placeholders in any text. The result lives as long as the run. */
const char *program_expand(struct sq_env *env, const char *text);
/* True if the expansion of a text differs between the nodes of the group. */
bool program_options_vary(struct sq_env *env, const char *text);

#endif
