/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Some failovers of the fault mix begin with a leader whose followers have missed its last change.
 * squall partitions the leader from them, and runs one of the operator's actions on it. The kill
 * follows before the failure detection would.
 *
 * Example: a Redis primary raises its epoch, and dies. Its replica asks for votes with the old
 * epoch, and never gets them. */
#ifndef SQUALL_SIM_FAILOVER_PRELUDE_H
#define SQUALL_SIM_FAILOVER_PRELUDE_H

#include "sim/client/replica/failover_plan.h"

/* Calls `kill` at the end. False: this failover has no prelude. */
bool failover_prelude_begin(const struct failover_plan *plan,
                            void (*kill)(void *, struct sched_event *), void *context);

#endif
