/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/run/control/replica_reference.h"

#include "analysis/metastability/arm_spec.h"
#include "analysis/metastability/work_summary.h"
#include "sim/client/replica/replicas.h"
#include "sim/fault/fault.h"
#include "sim/host/program/work.h"
#include "sim/spec/replicas.h"
#include "sim/worker/run/control/control_run.h"

#define REFERENCE_SEED 1
#define TWINS_BYTES    (NODE_SET_MAX * (uint32_t)sizeof(uint32_t))

/* Appends the twins of each node to `bytes`, and then the rows of its work. */
static void add_findings(const struct world *world, struct vec *bytes)
{
    uint32_t twins[NODE_SET_MAX] = {0};
    struct vec work;
    vec_init(&work, sizeof(struct result_work), RESULT_WORK_MAX);
    replicas_find_twins(world, twins);
    if (world->work != NULL) {
        work_summary_add(work_series_of(world),
                         (struct fault_gap){world->spec->warmup_ns, world->limit_ns}, ARM_CONTROL,
                         &work);
    }
    vec_append_all(bytes, twins, TWINS_BYTES);
    vec_append_all(bytes, work.items, work.count * work.item_size);
    vec_release(&work);
}

static void simulate(struct runner *runner, const struct run_spec *own, struct vec *bytes)
{
    struct arena *arena = &runner->world->arena;
    struct run_spec spec;
    struct control_run run;
    struct spec_failover *declined = arena_alloc_array(arena, own->group_count, sizeof(*declined));
    for (uint32_t i = 0; i < own->group_count; i++) {
        declined[i].promise = SPEC_PROMISE_DECLINED;
    }
    arm_spec_leave_out(own, arena, &spec);
    spec.check_count = own->check_count; /* they may ask for the reads */
    spec.failovers = declined;
    spec.outage = NULL;
    spec.repetition = 0;
    if (control_run_open(&run, runner, CONTROL_RUN_REFERENCE)) {
        world_reset(run.world, &spec, REFERENCE_SEED, NULL);
        world_run(run.world, INT64_MAX, UINT64_MAX);
        world_finish(run.world);
        add_findings(run.world, bytes);
        control_run_close(&run);
    }
}

/* The recording of a run with measured CPU time must contain its reference. The bytes are empty if
 * there is no room for that run. The caller releases them. */
static struct vec find_reference(struct runner *runner, const struct run_spec *spec)
{
    struct ledger *ledger = spec_measures_cpu(spec) ? NULL : runner->ledger;
    const uint64_t key = hash_mix(hash_text("twins"), (uintptr_t)spec->failovers);
    struct vec bytes;
    vec_init(&bytes, 1, UINT32_MAX);
    ledger_begin(ledger, LEDGER_REFERENCE, key);
    if (!ledger_get_bytes(ledger, key, &bytes)) {
        vec_clear(&bytes);
        simulate(runner, spec, &bytes);
        ledger_put_bytes(ledger, key, &bytes);
    }
    ledger_end(ledger, LEDGER_REFERENCE, key);
    return bytes;
}

static void find_twins(struct runner *runner, uint32_t *twins)
{
    struct vec bytes = find_reference(runner, &runner->cell->spec);
    if (bytes.count > 0) {
        memcpy(twins, bytes.items, runner->world->node_count * sizeof(*twins));
    }
    vec_release(&bytes);
}

void replica_reference_add_work(struct runner *runner, const struct run_spec *spec,
                                struct vec *work)
{
    struct vec bytes = find_reference(runner, spec);
    if (bytes.count > TWINS_BYTES) {
        vec_append_all(work, vec_at(&bytes, TWINS_BYTES),
                       (bytes.count - TWINS_BYTES) / work->item_size);
    }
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
