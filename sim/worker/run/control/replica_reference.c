/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/run/control/replica_reference.h"

#include "analysis/metastability/trigger.h"
#include "sim/client/replica/replicas.h"
#include "sim/fault/fault.h"
#include "sim/spec/replicas.h"
#include "sim/worker/run/control/control_run.h"

#define REFERENCE_SEED 1

static void simulate(struct runner *runner, uint32_t *twins)
{
    const struct run_spec *own = &runner->cell->spec;
    struct arena *arena = &runner->world->arena;
    struct run_spec spec;
    struct control_run run;
    struct spec_failover *declined = arena_alloc_array(arena, own->group_count, sizeof(*declined));
    for (uint32_t i = 0; i < own->group_count; i++) {
        declined[i].promise = SPEC_PROMISE_DECLINED;
    }
    trigger_leave_out(own, arena, &spec);
    spec.check_count = own->check_count; /* they may ask for the reads */
    spec.failovers = declined;
    spec.outage = NULL;
    spec.repetition = 0;
    if (control_run_open(&run, runner, CONTROL_RUN_REFERENCE)) {
        world_reset(run.world, &spec, REFERENCE_SEED, NULL);
        world_run(run.world, INT64_MAX, UINT64_MAX);
        world_finish(run.world);
        replicas_find_twins(run.world, twins);
        control_run_close(&run);
    }
}

/* The recording of a run with measured CPU time must contain its reference. */
static void find_twins(struct runner *runner, uint32_t *twins)
{
    const struct run_spec *spec = &runner->cell->spec;
    const uint32_t size = spec->node_count * (uint32_t)sizeof(*twins);
    struct ledger *ledger = spec_measures_cpu(spec) ? NULL : runner->ledger;
    const uint64_t key = hash_mix(hash_text("twins"), (uintptr_t)spec->failovers);
    struct vec bytes;
    vec_init(&bytes, 1, UINT32_MAX);
    ledger_begin(ledger, LEDGER_REFERENCE, key);
    if (ledger_get_bytes(ledger, key, &bytes)) {
        ASSERT(bytes.count == size);
        memcpy(twins, bytes.items, size);
    } else {
        simulate(runner, twins);
        vec_clear(&bytes);
        vec_append_all(&bytes, twins, size);
        ledger_put_bytes(ledger, key, &bytes);
    }
    ledger_end(ledger, LEDGER_REFERENCE, key);
    vec_release(&bytes);
}

/* A run without faults is its own reference. A control run has no world left for one. */
struct replica_report replica_reference_report(struct runner *runner)
{
    struct world *world = runner->world;
    if (!replicas_have_suspect(world)) {
        return replicas_report(world, NULL);
    }
    uint32_t *twins = arena_alloc_array(&world->arena, world->node_count, sizeof(*twins));
    if (fault_injections(world->faults) == 0 || runner->cell == NULL) {
        replicas_find_twins(world, twins);
    } else {
        find_twins(runner, twins);
    }
    return replicas_report(world, twins);
}
