/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A campaign stops if its first 3 runs all fail to boot with one error, because no fault has acted
 * by then. Each configuration of a sweep must have had a run, since another value may boot.
 *
 * Example: a server rejects its configuration file. Only 3 of 1,000 seeds run. */
#ifndef SQUALL_CAMPAIGN_BOOT_FAILURES_H
#define SQUALL_CAMPAIGN_BOOT_FAILURES_H

#include "analysis/run/result.h"

struct plan;

/* It starts zeroed. */
struct boot_failures {
    uint64_t error; /* the hash of the first run's */
    uint32_t run_count;
    uint32_t cell_count; /* the cells below this index have had a run */
    bool has_other;      /* a run has booted, or has had another error */
};

/* Counts a run of that cell. True: further runs are futile. */
bool boot_failures_add(struct boot_failures *failures, const struct plan *plan, uint32_t cell,
                       const struct run_result *result);

#endif
