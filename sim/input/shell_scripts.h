/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Lets a shell command of a scenario use a script next to the scenario, as in `sh ./maintain.sh`.
 *
 * The shell runs in the node's directory, where "./NAME" may also name a file of the node. Two
 * rules keep that meaning. Only a word that must name an existing file is considered: the program,
 * an interpreter's script, or the file after `<`. And the node's file takes precedence at the
 * moment when the command runs. */
#ifndef SQUALL_INPUT_SHELL_SCRIPTS_H
#define SQUALL_INPUT_SHELL_SCRIPTS_H

#include "sim/input/yaml.h"
#include "sim/spec/run.h"

/* Returns the command with a fallback for each script that exists in `directory`. */
const char *shell_scripts_resolve(const char *command, const char *directory, struct arena *arena);
/* The same for each shell command in the options of the model `process`. */
const struct yaml_node *shell_scripts_resolve_options(const struct yaml_node *options,
                                                      const char *directory, struct arena *arena);
/* Like base_paths_rebase, for the scripts in the shell commands of a base scenario. */
const struct yaml_node *shell_scripts_rebase(const struct yaml_node *tree, const char *own,
                                             const char *directory, struct arena *arena);
/* The number of fallbacks in the spec. It changes when a missing script is created, although the
 * scenario stays the same. */
uint32_t shell_scripts_count(const struct run_spec *spec);

#endif
