/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The option `setup`, as a node sees it. sim/worker/setup/setup.c decides when the command runs,
 * and caches its disk. */
#ifndef SQUALL_PROCESS_SETUP_H
#define SQUALL_PROCESS_SETUP_H

#include "sim/process/host/process.h"

/* Returns NULL if the command can run, else a message that is valid until the next call. */
const char *setup_refuse(const struct spec_program *options);
/* Adds the command's programs and the required programs to a code hash. */
uint64_t setup_hash(const struct spec_program *options, uint64_t hash);
/* Starts the command in place of the node's program. Its exit ends the run. */
void setup_start(struct process *process);

/* Mounts the disk. A new one gets the image of `setup` and the option `files`. False: a file
 * cannot be created, which is reported. */
bool setup_disk(struct process *process);

#endif
