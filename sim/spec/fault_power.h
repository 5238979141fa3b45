/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What the injections of a `power-loss` fault did to unsynced data in one run. No digest covers
 * these counts. */
#ifndef SQUALL_SIM_FAULT_POWER_H
#define SQUALL_SIM_FAULT_POWER_H

#include "sim/spec/fault.h"

#include <stdint.h>

/* Prefixes of the metrics that store the counts. The index of the fault follows. */
#define POWER_METRIC_UNSYNCED  "power_loss.unsynced."
#define POWER_METRIC_DISCARDED "power_loss.discarded."
/* 1 if the run passed again with power losses that keep nothing, or 0
 * (sim/worker/run/control/power_control.c).
 */
#define POWER_METRIC_RETEST "power_loss.retest"

struct power_count {
    uint64_t unsynced;  /* injections in which a disk had unsynced data or directory changes */
    uint64_t discarded; /* injections that discarded some of them */
};

/* Does the scenario itself ask for this power loss, and leave the surviving data to chance? */
static inline bool spec_is_planned_power_loss(const struct spec_fault *fault)
{
    return spec_is_power_loss(fault->action) && fault->survival == SPEC_SURVIVAL_DRAWN &&
           fault->mixed == NULL && !fault->is_swarm && !fault->is_every_io;
}

#endif
