/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The option `setup`, as a node sees it. sim/worker/setup.c decides when the command runs, and
 * caches its disk. */
#ifndef SQUALL_MODELS_PROCESS_SETUP_H
#define SQUALL_MODELS_PROCESS_SETUP_H

#include "sim/process/host/process.h"

/* Returns NULL if the command can run, else a message that is valid until the next call. */
const char *setup_refuse(const struct sq_value *options);
/* Adds the command's programs and the required programs to a code hash. */
uint64_t setup_hash(const struct sq_value *options, uint64_t hash);
/* Starts the command in place of the node's program. Its exit ends the run. */
void setup_start(struct process *process);

/* Fills a new or wiped disk from the group's image, before it is mounted. Returns true if the
 * option `files` applies to this boot. If the command has failed or its image does not fit, it ends
 * the run and does not return. */
bool setup_install(struct process *process);
/* Decides whether to create the file whose name is the index-th string of the option `files`. If
 * so, removes the image's file of that name. */
bool setup_prepare_file(struct process *process, int64_t index, const char *name);

#endif
