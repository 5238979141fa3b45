/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/campaign/boot_cost.h"

#include "sim/base/units.h"
#include "sim/spec/boot.h"
#include "sim/spec/threshold.h"

#define SEEDS_MIN   10
#define SPEEDUP_MIN 1.5
#define BOOT_NS_MIN (10 * NS_PER_S) /* a campaign that boots for less is fast enough */

/* A confidence level needs independent runs, so sharing would save nothing. */
static bool would_gain(const struct run_spec *spec)
{
    bool gains = !spec_shares_boots(spec) && spec->outage == NULL; /* cases already share */
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        gains &= spec->thresholds[i].limit.confidence == 0;
    }
    return gains && spec_can_share_boots(spec);
}

void boot_cost_add(struct boot_cost *cost, const struct run_spec *spec,
                   const struct run_result *result)
{
    cost->total_ns += result->cpu_ns + result->programs_cpu_ns;
    cost->boot_ns += result->boot_cpu_ns > 0 && would_gain(spec) ? result->boot_cpu_ns : 0;
}

/* A boot that two ranges of seeds have counts twice. */
static uint64_t count_boots(const struct plan *plan)
{
    const struct run_spec spec = {.seeds_per_boot = BOOT_COST_SEEDS};
    uint64_t count = 0;
    for (uint32_t i = 0; i < plan->seed_range_count; i++) {
        const struct seed_range *range = &plan->seeds[i];
        const uint64_t skipped = range->first - spec_boot_seed(&spec, range->first);
        count += (skipped + range->count + BOOT_COST_SEEDS - 1) / BOOT_COST_SEEDS;
    }
    return count;
}

double boot_cost_speedup(const struct boot_cost *cost, const struct plan *plan,
                         uint32_t recheck_percent)
{
    if (plan->seed_count < SEEDS_MIN || cost->boot_ns < BOOT_NS_MIN) {
        return 0;
    }
    const double before_ns =
        (double)cost->total_ns * (1 + recheck_percent / 100.0); /* a recheck always boots */
    const double saved_ns =
        (double)cost->boot_ns * (1 - (double)count_boots(plan) / (double)plan->seed_count);
    const double speedup = before_ns / (before_ns - saved_ns);
    return speedup >= SPEEDUP_MIN ? speedup : 0;
}
