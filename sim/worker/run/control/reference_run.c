/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Measured CPU time of these runs stays in the recording, because the verdict depends on it. */
#include "sim/worker/run/control/reference_run.h"

#include "analysis/recovery/recovery_evident.h"
#include "analysis/metastability/trigger.h"
#include "sim/base/hash.h"
#include "sim/base/order.h"
#include "sim/core/request_flows.h"
#include "sim/fault/fault.h"
#include "sim/host/node.h"
#include "sim/host/program/final_restart.h"
#include "sim/host/program/peer.h"
#include "sim/spec/outage_test.h"
#include "sim/spec/program.h"
#include "sim/spec/verdict.h"
#include "sim/worker/run/control/control_run.h"
#include "sim/worker/run/limit_note.h"

/* What is known about the run, or about a longer one. Flows without items are incomplete. */
struct reference_run {
    struct runner *runner;
    const struct flows *own;
    bool has_usual;
    struct flows usual;
    struct flows longer;
    struct reference_run *next; /* of `longer`; NULL: not simulated yet */
};

/* No fault starts after the time limit of the runner's own run. */
static void simulate(struct runner *runner, struct run_spec spec, int64_t limit_ns,
                     struct flows *flows)
{
    struct arena *arena = &runner->world->arena;
    struct control_run run;
    flows->count = 0;
    if (runner->world->end != WORLD_TIME_LIMIT ||
        !control_run_open(&run, runner, CONTROL_RUN_REFERENCE)) {
        return;
    }
    struct world *world = run.world;
    if (spec.outage != NULL) {
        struct spec_outage *outage = arena_memdup(arena, spec.outage, sizeof(*outage));
        outage->is_automatic = false;
        outage->may_end_early = false;
        outage->added_ns = 0;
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
    control_run_close(&run);
    if (is_complete) { /* other controls reuse that world */
        flows_release(flows);
        *flows = world->flows;
        flows->until_ns = min_i64(world->limit_ns, limit_ns);
        flows_init(&world->flows);
    }
}

static void simulate_usual(struct runner *runner, int64_t until_ns, struct flows *flows)
{
    struct run_spec spec;
    trigger_leave_out(runner->world->spec, &runner->world->arena, &spec);
    simulate(runner, spec, until_ns, flows);
}

/* Cases that share their boot also share the run without faults. They end at different times, so
 * its length is the planned limit, or a multiple of half of that. */
static void find_shared(struct runner *runner, int64_t until_ns, struct flows *flows)
{
    const struct run_spec *spec = runner->world->spec;
    const int64_t planned_ns = spec->limit_ns - spec->outage->added_ns;
    const int64_t step_ns = until_ns <= planned_ns ? planned_ns : planned_ns / 2;
    const int64_t length_ns = (until_ns + step_ns - 1) / step_ns * step_ns;
    const uint64_t key =
        hash_mix(hash_mix(hash_mix(runner->world->own_seed, spec->repetition), (uint64_t)length_ns),
                 (uintptr_t)spec->groups);
    struct vec bytes;
    vec_init(&bytes, 1, UINT32_MAX);
    ledger_begin(runner->ledger, LEDGER_REFERENCE, key);
    if (ledger_get_bytes(runner->ledger, key, &bytes)) {
        flows_decode(flows, bytes.items);
    } else {
        simulate_usual(runner, length_ns, flows);
        vec_clear(&bytes);
        flows_encode(flows, &bytes);
        if (flows->count > 0) {
            ledger_put_bytes(runner->ledger, key, &bytes);
        }
    }
    ledger_end(runner->ledger, LEDGER_REFERENCE, key);
    vec_release(&bytes);
}

static const struct flows *usual_flows(void *context)
{
    struct reference_run *reference = context;
    struct runner *runner = reference->runner;
    if (runner->cell == NULL) {
        return reference->own; /* a control run already occupies the other world */
    }
    const struct run_spec *spec = runner->world->spec;
    const int64_t until_ns = reference->own->until_ns;
    struct flows *usual = &reference->usual;
    if (!reference->has_usual) {
        const bool is_shared = spec_case_start_ns(spec) > 0 && spec->renewal.chance == 0 &&
                               !spec_measures_cpu(spec) && until_ns >= spec->limit_ns;
        (is_shared ? find_shared : simulate_usual)(runner, until_ns, usual);
        usual->until_ns = min_i64(usual->until_ns, until_ns);
        reference->has_usual = true;
    }
    return usual->count > 0 ? usual : NULL;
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
    flows_init(&reference->usual);
    flows_init(&reference->longer);
    flows->reference = usual_flows;
    flows->longer = longer_flows;
    flows->context = reference;
    flows->seed = runner->world->own_seed;
    return reference;
}

static void find_up_times(const struct world *world, int64_t *up_since_ns)
{
    for (uint32_t i = 0; i < world->node_count; i++) {
        const struct node *node = &world->nodes[i];
        const int64_t started_ns = final_restart_earlier_start_ns(node);
        const bool is_left_down = world->replicas != NULL && services_peer(node)->is_left_down;
        const bool was_up = node->membership == NODE_MEMBER &&
                            (node->state == NODE_UP || is_left_down) &&
                            started_ns < world->limit_ns;
        up_since_ns[i] = was_up ? started_ns : FLOW_NEVER;
    }
}

bool reference_run_has_recovered(struct world *world, const int64_t span_ns[2])
{
    int64_t up_since_ns[NODE_SET_MAX];
    struct flows flows = world->flows;
    find_up_times(world, up_since_ns);
    flows.up_since_ns = up_since_ns;
    flows.until_ns = world_now(world);
    return recovery_is_evident(&(struct recovery_terms){.spec = world->spec,
                                                        .flows = &flows,
                                                        .start_ns = span_ns[0],
                                                        .end_ns = span_ns[1],
                                                        .ratio_millionths = UNITS_RATIO_ONE});
}

struct reference_run *reference_run_new(struct runner *runner)
{
    struct world *world = runner->world;
    int64_t *up_since_ns = arena_alloc_array(&world->arena, world->node_count, sizeof(int64_t));
    find_up_times(world, up_since_ns);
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
        flows_release(&reference->usual);
        flows_release(&reference->longer);
    }
}
