/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The CPU time that a campaign spent on booting, and whether `seedsPerBoot` would save much of it.
 * It depends on the host, so it is not stored. */
#ifndef SQUALL_CAMPAIGN_BOOT_COST_H
#define SQUALL_CAMPAIGN_BOOT_COST_H

#include "analysis/run/result.h"
#include "sim/input/plan.h"

#define BOOT_COST_SEEDS 20 /* per boot, in the suggestion */

struct boot_cost {
    int64_t total_ns; /* of workers and programs */
    int64_t boot_ns;  /* before time 0, in the runs that could have shared a boot */
};
void boot_cost_add(struct boot_cost *cost, const struct run_spec *spec,
                   const struct run_result *result);

/* The predicted speedup with BOOT_COST_SEEDS. 0: it does not justify a suggestion. */
double boot_cost_speedup(const struct boot_cost *cost, const struct plan *plan,
                         uint32_t recheck_percent);

#endif
