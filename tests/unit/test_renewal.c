/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reseeding at an instant: nothing before it changes, and everything after it may. */
#include "sim/base/units.h"
#include "sim/run.h"
#include "squall_check.h"
#include "tests/unit/harness.h"
#include "tests/unit/planned.h"

static const char text[] =
    "squall: 2\n"
    "name: renewal\n"
    "time: {warmup: 0s, limit: 4s}\n"
    "system: {model: raft, nodes: 3}\n"
    "network: {default: {latency: 300us, jitter: 100us, distribution: exponential}}\n"
    "load: {all: {rate: 100/s, arrivals: poisson, workload: {recordCount: 50}}}\n"
    "client: {deadline: 3s, timeout: 500ms}\n"
    "faults:\n"
    "  - {name: kill, kind: NodeChaos, action: kill, every: {mean: 1s}, duration: 100ms}\n";

/* Digests of the run until `until_ns` and of all of it. */
static void run(const struct run_spec *spec, struct spec_renewal renewal, int64_t until_ns,
                uint64_t digests[2])
{
    struct run_spec derived = *spec;
    derived.renewal = renewal;
    struct world *world = world_new();
    world_reset(world, &derived, 7, NULL);
    world_run(world, until_ns, UINT64_MAX);
    digests[0] = world_digest(world);
    world_run(world, INT64_MAX, UINT64_MAX);
    digests[1] = world_digest(world);
    world_free(world);
}

TEST(renewal, changes_nothing_before_its_instant_and_much_after_it)
{
    const int64_t at_ns = 2 * NS_PER_S;
    struct planned planned;
    REQUIRE(planned_open(&planned, text, NULL, &planned_catalog));
    const struct run_spec *spec = &planned.plan.cells[0].spec;
    uint64_t as_ever[2];
    uint64_t one[2];
    uint64_t again[2];
    uint64_t other[2];
    run(spec, (struct spec_renewal){0}, at_ns - 1, as_ever);
    run(spec, (struct spec_renewal){at_ns, 1}, at_ns - 1, one);
    run(spec, (struct spec_renewal){at_ns, 1}, at_ns - 1, again);
    run(spec, (struct spec_renewal){at_ns, 2}, at_ns - 1, other);
    CHECK_EQUAL(one[0], as_ever[0]);
    CHECK_EQUAL(other[0], as_ever[0]);
    CHECK_EQUAL(one[1], again[1]);
    CHECK(one[1] != as_ever[1]);
    CHECK(other[1] != as_ever[1]);
    CHECK(other[1] != one[1]);
    planned_close(&planned);
}

/* Each kind of stream is renewed: a run with chance in one place only takes another way. */
TEST(renewal, reaches_loads_links_disks_and_faults)
{
    static const char *const chances[] = {
        "load: {all: {rate: 100/s, arrivals: poisson, workload: {recordCount: 1}}}\n",
        "load: {all: {rate: 100/s, workload: {recordCount: 50}}}\n",
        "load: {all: {rate: 100/s, workload: {recordCount: 1, updateProportion: 100%}}}\n"
        "network: {default: {latency: 1ms, jitter: 1ms}}\n",
        "load: {all: {rate: 100/s, workload: {recordCount: 1, updateProportion: 100%}}}\n"
        "disk: {default: {fsync: {median: 1ms, p99: 9ms}}}\n",
        "load: {all: {rate: 100/s, workload: {recordCount: 1, updateProportion: 100%}}}\n"
        "faults: [{name: kill, kind: NodeChaos, action: kill, every: {mean: 1s}, duration: 9ms}]\n",
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(chances); i++) {
        char yaml[1024];
        struct planned planned;
        uint64_t as_ever[2];
        uint64_t one[2];
        snprintf(yaml, sizeof(yaml),
                 "squall: 2\nname: one\ntime: {warmup: 0s, limit: 4s}\nsystem: {model: "
                 "sqlite-single, nodes: 1}\n%s",
                 chances[i]);
        REQUIRE(planned_open(&planned, yaml, NULL, &planned_catalog));
        run(&planned.plan.cells[0].spec, (struct spec_renewal){0}, 0, as_ever);
        run(&planned.plan.cells[0].spec, (struct spec_renewal){NS_PER_S, 1}, 0, one);
        CHECK(as_ever[1] != one[1]);
        planned_close(&planned);
    }
}

static void keep_first_fault(void *context, const struct sq_fault_event *fault)
{
    if (fault->id == 0) {
        *(struct sq_fault_event *)context = *fault;
    }
}

static struct sq_fault_event first_fault(const struct run_spec *spec, struct spec_renewal renewal)
{
    struct sq_fault_event first = {.start = INT64_MAX};
    struct run_spec derived = *spec;
    derived.renewal = renewal;
    struct world *world = world_new();
    world_reset(world, &derived, 7,
                &(struct sq_observer){.context = &first, .on_fault = keep_first_fault});
    world_run(world, INT64_MAX, UINT64_MAX);
    world_free(world);
    return first;
}

/* The times are uniform, so a new draw that ignored the elapsed time would leave their ranges. */
TEST(renewal, draws_the_pending_start_and_end_of_a_fault_again)
{
    struct planned planned;
    REQUIRE(planned_open(&planned,
                         "squall: 2\nname: one\ntime: {warmup: 0s, limit: 5s}\n"
                         "system: {model: sqlite-single, nodes: 1}\nload: {all: {rate: 1/s}}\n"
                         "faults: [{name: kill, kind: NodeChaos, action: kill, "
                         "every: {min: 1s, max: 2s}, duration: {min: 1s, max: 2s}}]\n",
                         NULL, &planned_catalog));
    const struct run_spec *spec = &planned.plan.cells[0].spec;
    const struct sq_fault_event own = first_fault(spec, (struct spec_renewal){0});
    for (uint64_t chance = 1; chance <= 8; chance++) {
        const struct sq_fault_event start =
            first_fault(spec, (struct spec_renewal){own.start - 1, chance});
        const struct sq_fault_event end =
            first_fault(spec, (struct spec_renewal){own.end - 1, chance});
        CHECK(start.start > own.start && start.start <= 2 * NS_PER_S);
        CHECK_EQUAL(end.start, own.start);
        CHECK(end.end > own.end && end.end <= own.start + 2 * NS_PER_S);
    }
    planned_close(&planned);
}
