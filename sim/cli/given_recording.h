/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Gives a command that reruns a seed the recording of its CPU time: from a named file, a bundle,
 * results, or the file next to the scenario. */
#ifndef SQUALL_CLI_GIVEN_RECORDING_H
#define SQUALL_CLI_GIVEN_RECORDING_H

#include "sim/campaign/stored_digest.h"
#include "sim/cli/cli.h"

/* The option --cpu-recording. Its input is unused. */
extern const struct argp given_recording_argp;

/* Replaces the recording of this process, and warns if there is none that applies. run->digest is
 * the value of --expect-hash, and `out` that of --out. It also adopts the virtual CPU of
 * the stored run. Returns an exit status, and prints the error. */
int given_recording_load(const struct plan *plan, const struct stored_question *run,
                         const char *out);
/* True if the last call has loaded a recording. */
bool given_recording_is_loaded(void);
/* The stored run whose recording it is, or 0. */
int64_t given_recording_run_id(void);

#endif
