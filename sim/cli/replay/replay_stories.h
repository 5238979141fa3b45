/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The stories that `squall replay` prints after a failing run. */
#ifndef SQUALL_CLI_REPLAY_STORIES_H
#define SQUALL_CLI_REPLAY_STORIES_H

#include "sim/cli/replay/replay_arguments.h"
#include "sim/worker/story/failure_trace.h"

#include <argp.h>

struct replay_stories {
    const struct seed_request *run; /* whose world has just made the run */
    const struct run_result *result;
    struct replay_arguments *arguments;
    struct text *out;
};

/* Appends the stories of the first violation, and of the first one that clients saw. Each story
 * repeats the run, and so does the search for its cause. */
void replay_stories_write(const struct replay_stories *stories);
/* The same as a struct replay_sequel. It prints and clears `out` before each slow step, and uses
 * the stored story if reruns would add nothing to it. */
void replay_stories_print(const void *stories, const struct vec *stored);

/* The value of --reruns. */
uint32_t replay_stories_parse_reruns(struct argp_state *state, const char *text);

#endif
