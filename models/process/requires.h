/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Program lookup, and the option `requires`: a map from the programs and files that a scenario
 * needs to the packages that provide them. */
#ifndef SQUALL_MODELS_PROCESS_REQUIRES_H
#define SQUALL_MODELS_PROCESS_REQUIRES_H

#include "process.h"

/* Looks up a program by name or path. False: there is no such executable file. */
bool requires_find_program(const char *name, char path[PATH_SIZE]);
/* Returns NULL if everything is installed, else a message that is valid until the next call. */
const char *requires_refuse(const struct sq_value *required);
/* Adds the required programs to a code hash. The inputs of a stored run do not show that a name now
 * leads to a program in another directory. */
uint64_t requires_hash(const struct sq_value *required, uint64_t hash);
/* The PATH of a node: the system directories, then those of the required programs. */
void requires_search_path(const struct sq_value *required, char list[PATH_SIZE]);

#endif
