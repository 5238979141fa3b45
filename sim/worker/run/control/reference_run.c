/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Measured CPU time of these runs stays in the recording, because the verdict depends on it. */
#include "sim/worker/run/control/reference_run.h"

#include "analysis/recovery/recovery_evident.h"
#include "analysis/metastability/arm_spec.h"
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

/* Findings point into the flows of a branch, so those stay when a longer one replaces it. */
struct kept_flows {
    struct flows flows; /* without items, they are incomplete */
    struct kept_flows *earlier;
};

struct reference_run {
    struct runner *runner;
    struct flow_branches branches;
    struct kept_flows *latest;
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
    spec.fleet.episodes.run.earliest_ns = 0; /* an episode would end once it is calm */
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
    arm_spec_leave_out(runner->world->spec, &runner->world->arena, &spec);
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

/* A longer run with measured CPU time would take another course. */
static void serve(struct reference_run *reference, enum flow_branch branch, int64_t until_ns)
{
    struct runner *runner = reference->runner;
    struct world *world = runner->world;
    const struct run_spec *spec = world->spec;
    struct kept_flows *kept = arena_alloc(&world->arena, sizeof(*kept));
    struct flows *flows = &kept->flows;
    kept->earlier = reference->latest;
    reference->latest = kept;
    flows_init(flows);
    if (branch == FLOW_WITHOUT_TROUBLE) {
        const bool is_shared = spec_case_start_ns(spec) > 0 && spec->renewal.chance == 0 &&
                               !spec_measures_cpu(spec) && until_ns >= spec->limit_ns;
        (is_shared ? find_shared : simulate_usual)(runner, until_ns, flows);
    } else if (!spec_measures_cpu(spec) && world->limit_ns == spec->limit_ns) {
        simulate(runner, *spec, until_ns, flows);
    }
    flows->seed = world->flows.seed;
    flows->up_since_ns = world->flows.up_since_ns;
    flows->branches = &reference->branches;
    const bool is_usable = flows->count > 0 && flows->until_ns >= until_ns &&
                           (branch == FLOW_WITHOUT_TROUBLE || flows_continue(flows, &world->flows));
    reference->branches.longest[branch] = is_usable ? flows : reference->branches.longest[branch];
    reference->branches.is_final[branch] = !is_usable;
}

bool reference_run_continue(struct reference_run *reference)
{
    const int64_t until_ns = reference->branches.wanted_ns;
    reference->branches.wanted_ns = 0;
    if (until_ns > 0) {
        serve(reference, reference->branches.wanted, until_ns);
    }
    return until_ns > 0;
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

struct flows reference_run_flows(const struct world *world, int64_t until_ns, int64_t *up_since_ns)
{
    struct flows flows = world->flows;
    find_up_times(world, up_since_ns);
    flows.up_since_ns = up_since_ns;
    flows.node_count = world->node_count;
    flows.until_ns = until_ns;
    flows.seed = world->own_seed;
    return flows;
}

bool reference_run_has_recovered(struct world *world, const int64_t span_ns[2])
{
    int64_t up_since_ns[NODE_SET_MAX];
    const struct flows flows = reference_run_flows(world, world_now(world), up_since_ns);
    const struct recovery_terms terms = recovery_terms_of_outage(
        (struct recovery_terms){world->spec, &flows, .start_ns = span_ns[0], .end_ns = span_ns[1]});
    return recovery_is_evident(&terms);
}

/* A control run already occupies the other world, so it is its own reference. */
struct reference_run *reference_run_new(struct runner *runner)
{
    struct world *world = runner->world;
    struct reference_run *reference = arena_alloc(&world->arena, sizeof(*reference));
    const bool is_control = runner->cell == NULL;
    world->flows = reference_run_flows(
        world,
        min_i64(world->limit_ns, world->end == WORLD_TIME_LIMIT ? INT64_MAX : world_now(world)),
        arena_alloc_array(&world->arena, world->node_count, sizeof(int64_t)));
    world->flows.branches = &reference->branches;
    *reference = (struct reference_run){
        runner, .branches = {.longest[FLOW_WITHOUT_TROUBLE] = is_control ? &world->flows : NULL,
                             .is_final = {is_control, is_control}}};
    return reference;
}

void reference_run_free(struct reference_run *reference)
{
    reference->runner->world->flows.branches = NULL;
    for (struct kept_flows *kept = reference->latest; kept != NULL; kept = kept->earlier) {
        flows_release(&kept->flows);
    }
}
