/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Measured CPU time of these runs stays in the recording, because the verdict depends on it. */
#include "sim/worker/control/reference_run.h"

#include "analysis/recovery/trigger.h"
#include "sim/base/hash.h"
#include "sim/base/order.h"
#include "sim/core/request_flows.h"
#include "sim/fault/fault.h"
#include "sim/host/node.h"
#include "sim/spec/outage.h"
#include "sim/spec/program.h"
#include "sim/spec/verdict.h"
#include "sim/worker/limit_note.h"

#include <string.h>

/* What is known about the run, or about a longer one. Flows without items are incomplete. */
struct reference_run {
    struct runner *runner;
    const struct flows *own;
    const struct flows *usual; /* NULL: not simulated yet */
    struct flows unshared;
    struct flows longer;
    struct reference_run *next; /* of `longer`; NULL: not simulated yet */
};

/* No fault starts after the time limit of the runner's own run. */
static void simulate(struct runner *runner, struct run_spec spec, int64_t limit_ns,
                     struct flows *flows)
{
    struct arena *arena = &runner->world->arena;
    struct world *world = runner_other_world(runner);
    flows->count = 0;
    if (world == NULL || runner->world->end != WORLD_TIME_LIMIT) {
        return;
    }
    if (spec.outage != NULL) {
        struct spec_outage *outage = arena_memdup(arena, spec.outage, sizeof(*outage));
        outage->is_automatic = false;
        spec.outage = outage;
    }
    spec.limit_ns = max_i64(spec.limit_ns, limit_ns);
    world->flows.is_wanted = true;
    world_reset(world, &spec, runner->world->own_seed, NULL);
    world_run(world, runner->world->limit_ns - 1, UINT64_MAX);
    fault_cease(world->faults);
    const enum world_end end = world_run(world, limit_ns - 1, UINT64_MAX);
    const bool is_complete =
        (end == WORLD_RUNNING || end == WORLD_TIME_LIMIT) && !limit_note_has_lost_program(world);
    world_finish(world);
    world_stop(world);
    if (is_complete) { /* other controls reuse that world */
        flows_release(flows);
        *flows = world->flows;
        flows->until_ns = min_i64(world->limit_ns, limit_ns);
        flows_init(&world->flows);
    }
}

/* The cases of an outage test that concern one service differ only in their fault. 0: the run
 * without faults belongs to this run alone. */
static uint64_t shared_key(const struct runner *runner, int64_t until_ns)
{
    const struct run_spec *spec = runner->world->spec;
    if (spec->outage == NULL || spec->outage->kind == OUTAGE_FRESH ||
        spec->outage->kind == OUTAGE_RANDOM || spec_measures_cpu(spec) ||
        until_ns != spec->limit_ns) {
        return 0;
    }
    uint64_t key =
        hash_mix(hash_mix(runner->world->own_seed, (uint64_t)until_ns), spec->node_count);
    for (uint32_t i = 0; i < runner->cell->set_count; i++) {
        const char *setting = runner->cell->sets[i];
        const bool is_case = strncmp(setting, "outages.case=", strlen("outages.case=")) == 0;
        key = is_case ? key : hash_mix(key, hash_text(setting));
    }
    return key;
}

static const struct flows *usual_flows(void *context)
{
    struct reference_run *reference = context;
    struct runner *runner = reference->runner;
    if (runner->cell == NULL) {
        return reference->own; /* a control run already occupies the other world */
    }
    if (reference->usual == NULL) {
        const uint64_t key = shared_key(runner, reference->own->until_ns);
        struct runner_reference *shared =
            &runner->references[runner->world->own_seed % RUNNER_REFERENCES];
        struct flows *flows = key != 0 ? &shared->flows : &reference->unshared;
        if (flows->count == 0 || shared->key != key) {
            struct run_spec spec;
            trigger_leave_out(runner->world->spec, &runner->world->arena, &spec);
            simulate(runner, spec, reference->own->until_ns, flows);
            shared->key = key != 0 ? key : shared->key;
        }
        reference->usual = flows;
    }
    return reference->usual->count > 0 ? reference->usual : NULL;
}

static struct reference_run *attach(struct runner *runner, struct flows *flows);

/* A run with measured CPU time would take another course. */
static const struct flows *longer_flows(void *context, int64_t until_ns)
{
    struct reference_run *reference = context;
    struct runner *runner = reference->runner;
    const struct run_spec *spec = runner->world->spec;
    if (reference->next == NULL) {
        if (runner->cell != NULL && !spec_measures_cpu(spec) &&
            runner->world->limit_ns == spec->limit_ns &&
            until_ns - spec->limit_ns <= VERDICT_PATIENCE_NS) {
            simulate(runner, *spec, until_ns, &reference->longer);
        }
        reference->longer.up_since_ns = reference->own->up_since_ns;
        reference->next = attach(runner, &reference->longer);
    }
    return flows_continue(&reference->longer, reference->own) ? &reference->longer : NULL;
}

static struct reference_run *attach(struct runner *runner, struct flows *flows)
{
    struct reference_run *reference = arena_alloc(&runner->world->arena, sizeof(*reference));
    *reference = (struct reference_run){.runner = runner, .own = flows};
    flows_init(&reference->unshared);
    flows_init(&reference->longer);
    flows->reference = usual_flows;
    flows->longer = longer_flows;
    flows->context = reference;
    return reference;
}

struct reference_run *reference_run_new(struct runner *runner)
{
    struct world *world = runner->world;
    int64_t *up_since_ns = arena_alloc_array(&world->arena, world->node_count, sizeof(int64_t));
    for (uint32_t i = 0; i < world->node_count; i++) {
        const struct node *node = &world->nodes[i];
        const bool was_up = node->membership == NODE_MEMBER && node->state == NODE_UP &&
                            node->supervisor.started_ns < world->limit_ns;
        up_since_ns[i] = was_up ? node->supervisor.started_ns : FLOW_NEVER;
    }
    world->flows.up_since_ns = up_since_ns;
    world->flows.until_ns =
        min_i64(world->limit_ns, world->end == WORLD_TIME_LIMIT ? INT64_MAX : world_now(world));
    return attach(runner, &world->flows);
}

void reference_run_free(struct reference_run *reference)
{
    reference->runner->world->flows.reference = NULL;
    reference->runner->world->flows.longer = NULL;
    for (; reference != NULL; reference = reference->next) {
        flows_release(&reference->unshared);
        flows_release(&reference->longer);
    }
}
