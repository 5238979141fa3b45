/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Translates between the host's paths, which the scenario's options and all messages have, and the
 * fixed paths that a node's programs see (sim/base/fixed_path.h). A function with the parameter
 * `out` returns it or its argument. */
#ifndef SQUALL_PROCESS_PATHS_H
#define SQUALL_PROCESS_PATHS_H

#include "sim/process/host/process.h"

/* Fills the member `paths` of a new shared memory. */
void paths_begin(struct process *process);
/* The program's name for a file that squall has found through the options or among the servers. */
const char *paths_show_file(const struct process *process, const char *path, char out[PATH_SIZE]);
/* The same for the file that its links lead to. The node's kernel gives it that name from now on.
 * NULL: there is no such file. */
const char *paths_show_target(const struct process *process, const char *path, char out[PATH_SIZE]);
/* The name of an executable as an input of the run (sim/worker/software/inputs.h). */
const char *paths_show_input(const struct process *process, const char *path, char out[PATH_SIZE]);
/* The host's name for a path of a program. */
const char *paths_to_host(const struct shm *shm, const char *path, char out[PATH_SIZE]);
/* Replaces the fixed paths in an escaped line of a program's output, for the user. The result is
 * valid until the next call. It depends on the checkout, so it must not steer the run. */
const char *paths_restore(const struct process *process, const char *line);

#endif
