/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A program may stop pinging its watchdog just before a fault begins, which then seems to explain
 * the reset. To find such a program, the run is repeated, and gets no faults from that moment on.
 */
#ifndef SQUALL_WORKER_WATCHDOG_CONTROL_H
#define SQUALL_WORKER_WATCHDOG_CONTROL_H

#include "sim/worker/run/runner.h"

/* `result` is that of the run that `runner` has just finished. It gets the interference
 * `unpinged-watchdog` if the pings also stop in the repetition. */
void watchdog_control(struct runner *runner, struct run_result *result);

#endif
