/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Pauses and coverage put breakpoints into a program's code. A program that verifies a checksum of
 * its code sees them, and may give up. Control runs tell that from a failure of its own. */
#ifndef SQUALL_WORKER_BREAKPOINT_CONTROL_H
#define SQUALL_WORKER_BREAKPOINT_CONTROL_H

#include "sim/worker/run/runner.h"

/* `result` is that of the whole run that `runner` has just finished, and whose world stays as it
 * is. If only the breakpoints have made a program fail, the result becomes UNKNOWN. A run without
 * breakpoints, or one that has not failed process.runs, gets no control run. */
void breakpoint_control(struct runner *runner, struct run_result *result);

#endif
