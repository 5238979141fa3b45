/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Observer access to the simulated disks. */
#ifndef SQUALL_SIM_DISKS_H
#define SQUALL_SIM_DISKS_H

#include "sim/core/world.h"

/* The result is valid as long as the world is. */
struct sq_disks disks_of(struct world *world);

#endif
