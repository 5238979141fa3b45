/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * One boot of a trial for `cacheFirstBoot` (sim/host/program/first_boot.h). It succeeds if the
 * program becomes ready, serves a port that other nodes could reach, and then stops cleanly. */
#ifndef SQUALL_PROCESS_TRIAL_H
#define SQUALL_PROCESS_TRIAL_H

#include "sim/process/host/process.h"

/* Returns NULL if the option is valid, else a message. */
const char *trial_refuse(const struct spec_program *options);
/* Call before a trial's disk is mounted. It does not return if the options rule out caching. */
void trial_begin(struct process *process);
/* Call periodically while the node meets its readiness conditions. `serving_ns` is the caller's
 * state, and 0 at first. Returns true when the program is to be stopped. */
bool trial_is_due(struct process *process, sq_time *serving_ns);
/* The program has ended after its stop signal. */
[[noreturn]] void trial_end(struct process *process, bool is_orderly);

#endif
