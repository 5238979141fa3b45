/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A fault changes which keys a store evicts, so the two runs are compared by their numbers of
 * missing keys. The difference must exceed the usual deviation of such a count.
 *
 * Example: a cache ends without 400 keys if nothing happens. 420 after a restart are no loss, but
 * 900 are. If it keeps all keys without faults, 1 is a loss. */
#include "sim/worker/run/control/loss_reference.h"

#include "analysis/metastability/arm_spec.h"
#include "sim/client/audit.h"
#include "sim/client/load.h"
#include "sim/client/session.h"
#include "sim/client/workload.h"
#include "sim/fault/fault.h"
#include "sim/spec/verdict.h"
#include "sim/worker/run/control/control_run.h"

static uint64_t count_usual(struct runner *runner)
{
    struct arena *arena = &runner->world->arena;
    struct run_spec *spec = arena_alloc(arena, sizeof(*spec));
    struct control_run run;
    if (!control_run_open(&run, runner, CONTROL_RUN_REFERENCE)) {
        return 0;
    }
    arm_spec_leave_out(runner->world->spec, arena, spec);
    spec->fault_count = 0;
    spec->outage = nullptr;
    spec->counts_writes = true;
    world_reset(run.world, spec, runner->world->own_seed, nullptr);
    world_run(run.world, INT64_MAX, UINT64_MAX);
    world_finish(run.world);
    const uint64_t count = audit_missing_count(run.world->audit);
    control_run_close(&run);
    return count;
}

/* Records have a control of their own (list_control.c). */
static bool misses_records(const struct world *world)
{
    bool is_found = false;
    for (uint32_t i = 0; i < world->load_count; i++) {
        is_found |= world->spec->loads[i].loss == SPEC_LOSS_FAILS &&
                    session_findings(load_workload(world->loads[i])->session).missing > 0;
    }
    return is_found;
}

/* A control run has no world left for a reference. */
bool loss_reference_confirms(struct runner *runner)
{
    const struct world *world = runner->world;
    if (!world->spec->counts_writes || fault_injections(world->faults) == 0) {
        return false;
    }
    const uint64_t own = audit_missing_count(world->audit);
    const uint64_t usual = own > 0 && runner->cell != nullptr ? count_usual(runner) : 0;
    return misses_records(world) ||
           (own > usual &&
            (own - usual) * (own - usual) > usual * VERDICT_DEVIATIONS * VERDICT_DEVIATIONS);
}
