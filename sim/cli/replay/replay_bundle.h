/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * `squall replay --pack FILE`, and the replay of such a bundle. */
#ifndef SQUALL_CLI_REPLAY_BUNDLE_H
#define SQUALL_CLI_REPLAY_BUNDLE_H

#include "sim/cli/open_bundle.h"
#include "sim/cli/replay/replay_arguments.h"

#include <argp.h>

/* Parses the value of --pack. From now on, the files that the command uses are recorded. */
void replay_bundle_parse(struct argp_state *state, const char *path);
/* Refuses the options that conflict with --pack. */
void replay_bundle_check(struct argp_state *state, const struct replay_arguments *arguments);

/* Opens the bundle that `arguments` names, and sets the seed. Unless the options ask for another
 * run, it also sets the expected digest. Returns an exit status. */
int replay_bundle_open(struct replay_arguments *arguments, struct opened *opened);
/* The bundle whose own run is being replayed, or NULL. */
const struct run_bundle *replay_bundle_original(void);
/* True with --pack. */
bool replay_bundle_is_packing(void);

/* False: the caller replays the run. With --pack, it does so in a child process. The
 * parent then writes and verifies the bundle, closes `opened`, sets `status`, and returns true. */
bool replay_bundle_pack(struct replay_arguments *arguments, struct opened *opened, int *status);

#endif
