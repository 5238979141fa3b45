/* SPDX-License-Identifier: GPL-3.0-or-later */

#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/units.h"
#include "sim/host/node.h"
#include "sim/worker/run/seed_run.h"
#include "tests/unit/planned.h"

/* Nothing is lost and nobody is slow: each tier answers all that it is asked. */
static const char tiers[] =
    "squall: 2\n"
    "name: tiers\n"
    "time: {warmup: 1s, limit: 4s}\n"
    "system:\n"
    "  groups:\n"
    "    - {name: web, model: proxy, nodes: 2, options: {target: store},\n"
    "       client: {target: store, timeout: 1s}}\n"
    "    - {name: store, model: sqlite-single, nodes: 1}\n"
    "load:\n"
    "  web: {executor: constant-arrival-rate, rate: 50/s, arrivals: uniform, target: web}\n"
    "  late: {executor: constant-arrival-rate, rate: 1/s, arrivals: uniform, target: store,\n"
    "         startTime: 3500ms}\n";

static void check_call(const struct run_result *result, uint32_t index,
                       const struct result_call *expected)
{
    const struct result_call *call = vec_at(&result->calls, index);
    CHECK_EQUAL(call->is_load, expected->is_load);
    CHECK_TEXT(call->caller, expected->caller);
    CHECK_TEXT(call->callee, expected->callee);
    CHECK_EQUAL(call->measured_ns, 3 * NS_PER_S);
    CHECK_EQUAL(call->sent, expected->sent);
    CHECK_EQUAL(call->ok, expected->ok);
}

TEST(runner, counts_the_requests_of_each_caller_to_each_group)
{
    struct planned planned;
    struct runner runner;
    struct run_result result;
    REQUIRE(planned_open(&planned, tiers, NULL, &planned_catalog));
    result_init(&result);
    runner_init(&runner, NULL, 0);
    const struct seed_request request = runner_request(&runner, &planned.plan.cells[0], 1);
    seed_run(&request, (struct seed_options){.extent = SEED_WITHOUT_CONTROLS}, &result);
    REQUIRE(result.calls.count == 3);
    check_call(&result, 0, &(struct result_call){true, "web", "web", 0, 150, 150});
    check_call(&result, 1, &(struct result_call){true, "late", "store", 0, 1, 1});
    check_call(&result, 2, &(struct result_call){false, "web", "store", 0, 150, 150});
    runner_release(&runner);
    result_release(&result);
    planned_close(&planned);
}

static const char gossip[] =
    "squall: 2\n"
    "name: gossip\n"
    "time: {warmup: 1s, limit: 6s}\n"
    "system: {model: crdt, nodes: 5, options: {interval: 200ms}}\n"
    "client: {count: 3, route: random}\n"
    "load:\n"
    "  all: {rate: 50/s, workload: {recordCount: 5}}\n"
    "faults:\n"
    "  - {name: pause, kind: NodeChaos, action: pause, mode: one, every: 1s, duration: 100ms}\n";

/* What a run in one order of delivery came to. */
struct played {
    uint64_t requests; /* who asked whom for what, and when; who was paused */
    uint64_t digest;
    int64_t waited_ns; /* by all clients */
    uint32_t updates;  /* that the observer was told of */
};

static void count_updates(void *context, const struct sq_seen *seen)
{
    uint32_t *updates = context;
    *updates += seen->what == SQ_SEE_UPDATED || seen->what == SQ_SEE_HEARD;
}

static struct played play(struct world *world, const struct run_spec *base, uint64_t order,
                          bool wants_updates)
{
    struct run_spec spec = *base;
    struct played played = {0};
    const struct sq_observer observer = {
        .context = &played.updates, .on_seen = count_updates, .wants_updates = wants_updates};
    spec.delivery_order = order;
    world_reset(world, &spec, 7, &observer);
    world_run(world, spec.limit_ns, UINT64_MAX);
    const struct vec *operations = &world->history.operations;
    for (uint32_t i = 0; i < operations->count; i++) {
        const struct sq_operation *operation = vec_at(operations, i);
        played.requests = hash_mix(played.requests, (uint64_t)operation->invoked);
        played.requests = hash_mix(played.requests, operation->key);
        played.requests = hash_mix(played.requests, operation->argument);
        played.requests = hash_mix(played.requests, operation->replied_by);
        played.waited_ns +=
            operation->completed != INT64_MAX ? operation->completed - operation->invoked : 0;
    }
    for (sq_node i = 0; i < spec.node_count; i++) {
        played.requests = hash_mix(played.requests, world->nodes[i].is_paused);
    }
    played.digest = world_digest(world);
    return played;
}

TEST(runner, another_order_of_delivery_has_the_same_requests_and_faults)
{
    struct planned planned;
    REQUIRE(planned_open(&planned, gossip, NULL, &planned_catalog));
    struct run_spec *spec = &planned.plan.cells[0].spec;
    struct world *world = world_new();
    const struct played own = play(world, spec, 0, false);
    const struct played other = play(world, spec, 1, false);
    const struct played third = play(world, spec, 2, false);
    const struct played again = play(world, spec, 1, true);
    CHECK(own.requests == other.requests && own.requests == third.requests);
    CHECK(own.digest != other.digest && other.digest != third.digest);
    CHECK(own.waited_ns > 0 && other.waited_ns < own.waited_ns / 10 * 11);
    CHECK_EQUAL(again.digest, other.digest);
    CHECK(again.updates > 100);
    CHECK_EQUAL(other.updates, 0);
    spec->link_default.latency_ns = 0; /* no detours: nodes talk to others by themselves */
    CHECK(play(world, spec, 0, false).digest != play(world, spec, 1, false).digest);
    world_free(world);
    planned_close(&planned);
}
