/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Ends a case of an outage test before its time limit, once the faults are over, the nodes have
 * been calm for a while, and world->has_recovered agrees. The seed of `outages.fullSeed` must stay
 * calm for the whole time that a recovery may take, so it finds late crashes and relapses. */
#ifndef SQUALL_SIM_FAULT_EARLY_END_H
#define SQUALL_SIM_FAULT_EARLY_END_H

#include "sim/fault/deadline.h"

/* Call at time 0 of every run. */
void early_end_start(struct deadline *deadline, struct world *world);

#endif
