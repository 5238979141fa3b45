/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Only one seed is retested, because a retest doubles the cost of a run. */
#include "sim/worker/run/control/power_retest.h"

#include "sim/fault/fault.h"
#include "sim/spec/fault_power.h"
#include "sim/spec/threshold.h"

#define RETEST_SEED 1

/* The verdict of one run says nothing about a threshold on a counter, such as that of lost writes.
 */
static bool can_retest(const struct run_spec *spec)
{
    bool has_counter = false;
    for (uint32_t i = 0; i < spec->threshold_count; i++) {
        has_counter = has_counter || spec->thresholds[i].limit.metric == THRESHOLD_COUNTER;
    }
    return spec->check_count > 0 && !has_counter && !spec->metastability.is_asked &&
           spec->renewal.chance == 0;
}

static bool was_lucky(const struct world *world)
{
    const struct power_count *counts = fault_power_counts(world->faults);
    uint64_t unsynced = 0;
    uint64_t discarded = 0;
    for (uint32_t i = 0; i < world->spec->fault_count; i++) {
        unsynced += spec_is_planned_power_loss(&world->spec->faults[i]) ? counts[i].unsynced : 0;
        discarded += counts[i].discarded;
    }
    return unsynced > 0 && discarded == 0;
}

void power_retest(const struct runner *runner, struct arena *arena, struct run_result *result,
                  power_retest_run_fn *run, void *context)
{
    if (result->seed != RETEST_SEED || result->verdict != VERDICT_PASS ||
        !can_retest(runner->world->spec) || !was_lucky(runner->world)) {
        return;
    }
    struct run_spec *spec = arena_memdup(arena, runner->world->spec, sizeof(*spec));
    struct spec_fault *faults =
        arena_memdup(arena, spec->faults, spec->fault_count * sizeof(*faults));
    for (uint32_t i = 0; i < spec->fault_count; i++) {
        if (spec_is_planned_power_loss(&faults[i])) {
            faults[i].survival = SPEC_SURVIVAL_NOTHING;
        }
    }
    spec->faults = faults;
    struct run_result retest;
    result_init(&retest);
    run(context, spec, &retest);
    if (retest.verdict == VERDICT_PASS || retest.verdict == VERDICT_FAIL) {
        result_add_metric(result, POWER_METRIC_RETEST, retest.verdict == VERDICT_PASS);
    }
    result_release(&retest);
}
