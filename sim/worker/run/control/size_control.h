/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The resident sizes and the free memory that programs read are estimates, because the real figures
 * depend on the host. Most programs only report them. To find those that act on them, a run with a
 * poor estimate is repeated with the host's figures. A campaign needs one such control that changes
 * no event, and one that reproduces each kind of failure. */
#ifndef SQUALL_WORKER_SIZE_CONTROL_H
#define SQUALL_WORKER_SIZE_CONTROL_H

#include "sim/worker/run/runner.h"

/* `result` is that of the run that `runner` has just finished. It becomes UNKNOWN, with the
 * interference `estimated-memory`, if the repetition has another outcome. */
void size_control(struct runner *runner, const struct cell *cell, struct run_result *result);

#endif
