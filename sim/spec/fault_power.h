/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * What the injections of a `power-loss` fault did to unsynced data in one run. No digest covers
 * these counts. */
#ifndef SQUALL_SIM_FAULT_POWER_H
#define SQUALL_SIM_FAULT_POWER_H

#include <stdint.h>

/* Prefixes of the metrics that store the counts. The index of the fault follows. */
#define POWER_METRIC_UNSYNCED  "power_loss.unsynced."
#define POWER_METRIC_DISCARDED "power_loss.discarded."

struct power_count {
    uint64_t unsynced;  /* injections in which a disk had unsynced data or directory changes */
    uint64_t discarded; /* injections that discarded some of them */
};

#endif
