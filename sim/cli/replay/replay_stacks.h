/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Chooses the stack traces that `squall replay` shows, and writes them as text and as JSON. */
#ifndef SQUALL_CLI_REPLAY_STACKS_H
#define SQUALL_CLI_REPLAY_STACKS_H

#include "analysis/run/result.h"
#include "sim/base/text.h"
#include "sim/core/world.h"

/* Call it where the run has stopped, before runner_finish. It adds the threads of all nodes, or
 * else those of the nodes that may be hung. */
void replay_stacks_collect(struct world *world, bool wants_all);
/* Call it after runner_finish. `json` gets the items of an array. */
void replay_stacks_write(const struct world *world, const struct run_result *result,
                         struct text *text, struct text *json);

#endif
