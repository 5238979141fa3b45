/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Program lookup, and its two options. `requires` maps the programs and files that a scenario needs
 * to the packages that provide them. `programPath` lists directories that are searched first. */
#ifndef SQUALL_PROCESS_REQUIRES_H
#define SQUALL_PROCESS_REQUIRES_H

#include "sim/process/host/process.h"

/* Looks up a program by name or path. False: there is no such executable file. */
bool requires_find_program(const struct spec_program *options, const char *name,
                           char path[PATH_SIZE]);
/* Adds the required programs to a code hash. The inputs of a stored run do not show that a name now
 * leads to a program in another directory. */
uint64_t requires_hash(const struct spec_program *options, uint64_t hash);
/* The PATH of a node: `programPath`, the system directories, and those of the required programs. */
void requires_search_path(const struct process *process, char list[PATH_SIZE]);

#endif
