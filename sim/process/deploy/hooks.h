/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The options `postStart` and `preStop`. Their hooks run one at a time next to the main program, as
 * with `docker exec`. A hook that fails violates process.runs, and the later ones do not run. */
#ifndef SQUALL_PROCESS_HOOKS_H
#define SQUALL_PROCESS_HOOKS_H

#include "sim/process/host/process.h"

/* Returns what is wrong with the two options, or NULL. */
const char *hooks_check_options(const struct spec_program *options);
/* Call at each boot, after the main program has been launched. */
void hooks_after_start(struct process *process);
/* Calls `then` when the hooks have ended, or immediately. The caller runs the program afterwards.
 */
void hooks_before_stop(struct process *process, void (*then)(struct process *process));

#endif
