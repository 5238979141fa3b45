/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "sim/worker/reference_run.h"

#include "analysis/recovery/trigger.h"
#include "sim/base/order.h"
#include "sim/core/request_flows.h"
#include "sim/host/node.h"
#include "sim/spec/outage.h"

static int64_t until_ns_of(const struct world *world)
{
    return world->end == WORLD_TIME_LIMIT ? world->limit_ns
                                          : min_i64(world->limit_ns, world_now(world));
}

/* Measured CPU time of this run stays in the recording, because the verdict depends on it. */
static void simulate(struct reference_run *reference)
{
    struct runner *runner = reference->runner;
    struct world *world = runner_other_world(runner);
    if (world == NULL || runner->world->end != WORLD_TIME_LIMIT) {
        return;
    }
    struct run_spec *spec = arena_alloc(&runner->world->arena, sizeof(*spec));
    trigger_leave_out(runner->world->spec, &runner->world->arena, spec);
    if (spec->outage != NULL) { /* it keeps the time that the faults have added to the run */
        struct spec_outage *outage =
            arena_memdup(&runner->world->arena, spec->outage, sizeof(*outage));
        outage->is_automatic = false;
        spec->outage = outage;
    }
    world->flows.is_wanted = true;
    world_reset(world, spec, runner->world->own_seed, NULL);
    const enum world_end end = world_run(world, runner->world->limit_ns - 1, UINT64_MAX);
    reference->is_complete = end == WORLD_RUNNING || end == WORLD_TIME_LIMIT;
    world_finish(world);
    world_stop(world);
    /* Other controls reuse that world. */
    flows_release(&reference->flows);
    reference->flows = world->flows;
    reference->flows.until_ns = min_i64(world->limit_ns, runner->world->limit_ns);
    flows_init(&world->flows);
}

static const struct flows *flows_of(void *context)
{
    struct reference_run *reference = context;
    if (reference->runner->cell == NULL) {
        return &reference->runner->world
                    ->flows; /* a control run already occupies the other world */
    }
    if (!reference->has_run) {
        reference->has_run = true;
        simulate(reference);
    }
    return reference->is_complete ? &reference->flows : NULL;
}

void reference_run_init(struct reference_run *reference, struct runner *runner)
{
    struct world *world = runner->world;
    int64_t *up_since_ns = arena_alloc_array(&world->arena, world->node_count, sizeof(int64_t));
    *reference = (struct reference_run){.runner = runner};
    flows_init(&reference->flows);
    for (uint32_t i = 0; i < world->node_count; i++) {
        const struct node *node = &world->nodes[i];
        const bool was_up = node->membership == NODE_MEMBER && node->state == NODE_UP &&
                            node->supervisor.started_ns < world->limit_ns;
        up_since_ns[i] = was_up ? node->supervisor.started_ns : FLOW_NEVER;
    }
    world->flows.until_ns = until_ns_of(world);
    world->flows.up_since_ns = up_since_ns;
    world->flows.reference = flows_of;
    world->flows.context = reference;
}

void reference_run_release(struct reference_run *reference)
{
    reference->runner->world->flows.reference = NULL;
    reference->runner->world->flows.context = NULL;
    flows_release(&reference->flows);
}
