/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Pinning random faults: a run with the recorded faults equals the original run. */
#include "analysis/run/result.h"
#include "sim/run.h"
#include "sim/search/pin.h"
#include "sim/search/tree_edit.h"
#include "tests/unit/harness.h"
#include "tests/unit/planned.h"

static const char text[] =
    "squall: 2\n"
    "name: pinned\n"
    "time: {warmup: 0s, limit: 20s}\n"
    "system: {model: raft, nodes: 5}\n"
    "load: {all: {rate: 50/s, arrivals: poisson, workload: {recordCount: 50}}}\n"
    "client: {deadline: 3s, timeout: 500ms}\n"
    "faults:\n"
    "  - {name: kill, kind: NodeChaos, action: kill, every: {mean: 2s}, duration: {mean: 500ms}}\n"
    "  - {name: cut, kind: NetworkChaos, action: partition, mode: minority, every: {mean: 4s}, "
    "duration: 1s}\n"
    "  - {name: halves, kind: NetworkChaos, action: partition, shape: halves, "
    "when: {event: leader}, duration: 100ms}\n"
    "  - {name: span, kind: NodeChaos, action: pause, between: [7s, 8s]}\n"
    "swarm: {coin: false, faults: [pause, clog]}\n";

static void on_fault(void *context, const struct sq_fault_event *event)
{
    struct vec *struck = context;
    if (event->end == INT64_MAX) {
        struct result_fault *fault = vec_push(struck);
        snprintf(fault->name, sizeof(fault->name), "%s", event->name);
        snprintf(fault->kind, sizeof(fault->kind), "%s", event->kind);
        snprintf(fault->action, sizeof(fault->action), "%s", event->action);
        snprintf(fault->target, sizeof(fault->target), "%s", event->target);
        fault->start_ns = event->start;
        fault->end_ns = INT64_MAX;
    } else {
        ((struct result_fault *)vec_at(struck, event->id))->end_ns = event->end;
    }
}

/* Digest of what clients saw; `struck` gets struct result_fault. */
static uint64_t run(const struct run_spec *spec, struct vec *struck)
{
    const struct sq_observer observer = {.context = struck, .on_fault = on_fault};
    struct world *world = world_new();
    uint64_t digest = 0;
    world_reset(world, spec, 3, &observer);
    world_run(world, INT64_MAX, UINT64_MAX);
    world_finish(world);
    for (uint32_t i = 0; i < world->history.operations.count; i++) {
        const struct sq_operation *operation = vec_at(&world->history.operations, i);
        digest = hash_mix(digest, (uint64_t)operation->completed);
        digest = hash_mix(digest, (uint64_t)operation->outcome);
    }
    world_free(world);
    return digest;
}

TEST(pin, repeats_a_run_with_faults_of_fixed_times_and_targets)
{
    struct planned planned;
    struct planned pinned;
    struct arena arena;
    struct vec struck;
    struct vec again;
    struct text yaml;
    arena_init(&arena);
    text_init(&yaml);
    vec_init(&struck, sizeof(struct result_fault), UINT32_MAX);
    vec_init(&again, sizeof(struct result_fault), UINT32_MAX);
    REQUIRE(planned_open(&planned, text, NULL, &planned_catalog));
    const struct run_spec *spec = &planned.plan.cells[0].spec;
    const uint64_t digest = run(spec, &struck);
    CHECK(struck.count > 8);
    const struct yaml_node *tree = yaml_parse_own(spec->canonical, &arena);
    const struct pin pin = {.tree = tree, .spec = spec, .struck = &struck};
    const struct yaml_node *faults = pin_faults(&pin, &arena);
    CHECK_EQUAL(faults->count, struck.count);
    tree = tree_edit_put_node(&arena, tree, "faults", faults);
    yaml_write(tree_edit_drop(&arena, tree, "swarm"), &yaml);
    REQUIRE(planned_open(&pinned, text_of(&yaml), NULL, &planned_catalog));
    for (uint32_t i = 0; i < pinned.plan.cells[0].spec.fault_count; i++) {
        CHECK(pinned.plan.cells[0].spec.faults[i].has_at);
    }
    CHECK_EQUAL(run(&pinned.plan.cells[0].spec, &again), digest);
    CHECK_EQUAL(again.count, struck.count);
    planned_close(&pinned);
    planned_close(&planned);
    vec_release(&again);
    vec_release(&struck);
    text_release(&yaml);
    arena_release(&arena);
}
