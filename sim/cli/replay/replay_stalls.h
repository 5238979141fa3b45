/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Lets a replay with stalls keep the verdict of its original (sim/worker/stall_pace.h). */
#ifndef SQUALL_CLI_REPLAY_STALLS_H
#define SQUALL_CLI_REPLAY_STALLS_H

#include "sim/cli/replay/replay_arguments.h"
#include "sim/input/plan.h"

/* Call it before the run. The original is the bundle's run, or a stored one of the same code. */
void replay_stalls_prepare(const struct replay_arguments *arguments, struct plan *plan);

#endif
