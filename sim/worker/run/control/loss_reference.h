/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Tells the writes that faults have lost from those that a store evicts or lets expire. */
#ifndef SQUALL_WORKER_LOSS_REFERENCE_H
#define SQUALL_WORKER_LOSS_REFERENCE_H

#include "sim/worker/run/runner.h"

/* After world_finish. True if the final reads of a run without a check of durability still miss
 * writes that the same seed keeps without faults. */
bool loss_reference_confirms(struct runner *runner);

#endif
