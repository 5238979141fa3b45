/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The stories that `squall replay` prints after a failing run. */
#ifndef SQUALL_CLI_REPLAY_STORIES_H
#define SQUALL_CLI_REPLAY_STORIES_H

#include "sim/worker/failure_trace.h"

/* Appends the stories of the first violation, and of the first one that clients saw. Each story
 * repeats the run. */
void replay_stories_write(const struct failure_trace *telling, const struct run_result *result,
                          struct text *out);

#endif
