/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A power loss keeps all unsynced data in at least a third of the cases, so a few seeds may never
 * test fsync. If that happens to seed 1, with which most campaigns begin, the run is repeated with
 * power losses that keep nothing. A system whose unsynced data is harmless passes that too.
 *
 * Only one seed is retested, because a retest doubles the cost of a run. In a regression test, that
 * is the scenario's own. It takes the runner's own
 * world, because its checks may need the second one for a reference run. */
#include "sim/worker/run/control/controls.h"

#include "sim/fault/fault.h"
#include "sim/spec/fault_power.h"
#include "sim/spec/part.h"
#include "sim/worker/run/repetition.h"

#define RETEST_SEED 1

/* The verdict of one run says nothing about a threshold on a counter, such as that of lost writes.
 */
static bool can_retest(const struct run_spec *spec)
{
    return spec->check_count > 0 && !part_has_threshold(spec, THRESHOLD_COUNTER) &&
           !spec->metastability.is_asked && spec->renewal.chance == 0;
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

static bool is_needed(const struct control_subject *subject)
{
    const struct world *world = subject->runner->world;
    const bool is_chosen = subject->result->seed == RETEST_SEED || world->spec->regression.is_asked;
    return subject->retest != NULL && is_chosen && subject->result->verdict == VERDICT_PASS &&
           can_retest(world->spec) && was_lucky(world) &&
           !repetition_is_spoiled(world->spec, subject->result);
}

static bool compare(const struct control_subject *subject, struct control_finding *finding)
{
    struct runner *runner = subject->runner;
    struct arena *arena = &runner->retest_arena;
    arena_reset(arena);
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
    const enum cpu_purpose purpose = runner_count(runner, CPU_CONTROLS);
    subject->retest(subject->context, spec, &retest);
    runner_charge(runner, purpose);
    const bool has_verdict = retest.verdict == VERDICT_PASS || retest.verdict == VERDICT_FAIL;
    finding->name = POWER_METRIC_RETEST;
    finding->value = retest.verdict == VERDICT_PASS;
    result_release(&retest);
    return has_verdict;
}

const struct control_ops power_control = {is_needed, compare};
