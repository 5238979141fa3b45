/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Provides the result of a group's `setup` command, or of a node's first boot, to a run: from this
 * process's memory, from the cache directory, or by running the command. The run is the same in all
 * three cases. */
#ifndef SQUALL_WORKER_SETUP_H
#define SQUALL_WORKER_SETUP_H

#include "sim/core/world.h"

/* For world->find_image. Adds the command's inputs and notes to those of the run. The result
 * stays valid until this process has started 16 runs that do not use it. */
const struct startup_image *setup_find_image(struct world *world, sq_node node);

#endif
