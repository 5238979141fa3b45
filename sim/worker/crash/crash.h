/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Crash: what `replay`, which runs the code under test in its own process, says when that process
 * ends before the run does: by a signal in squall itself, or by code that never comes back. */
#ifndef SQUALL_CLI_CRASH_H
#define SQUALL_CLI_CRASH_H

#include "sim/base/outfile.h"
#include "sim/worker/run/runner.h"

/* From now on, whatever ends the process while `runner` has a run in progress is told on stdout as
 * the verdict of that run, with its place, and becomes EXIT_CHECK_FAILED (EXIT_INTERNAL when no
 * code of a node was running; EXIT_INTERRUPTED for Ctrl-C). A run that fires no event for
 * `cpu_limit_ns` of processor time hangs. One runner a process; it must outlive the process or
 * crash_unwatch. */
void crash_watch(const struct runner *runner, int64_t cpu_limit_ns);
/* Until crash_unwatch, a crash or hang commits `file`. Ctrl-C discards it. */
void crash_keep(struct outfile *file);
/* Calls the function before a crash, exit or hang of the code under test ends the process. `reason`
 * is as in the results, such as "crash:SIGSEGV". NULL: no call. */
void crash_on_death(void (*on_death)(void *user, const char *reason), void *user);
void crash_unwatch(void);

#endif
