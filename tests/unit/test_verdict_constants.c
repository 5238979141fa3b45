/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Both sides of those constants of sim/spec/verdict.h that real programs reach only slowly or
 * inexactly. The tests set up the state that the programs would leave. */
#include "analysis/recovery/recovery_evident.h"
#include "sim/fault/deadline.h"
#include "sim/host/pod/pod_state.h"
#include "sim/host/pod/pod_watch.h"
#include "sim/host/program/healing.h"
#include "sim/host/program/operator.h"
#include "sim/host/usage.h"
#include "sim/spec/computation.h"
#include "sim/spec/program.h"
#include "sim/worker/run/control/controls.h"
#include "sim/worker/run/control/speed_variants.h"
#include "sim/worker/episode/episodes.h"
#include "sim/worker/run/seed_run.h"
#include "tests/unit/planned.h"

#define SERVER                                                                                     \
    "squall: 2\nname: constants\ntime: {warmup: 0s, limit: 1s}\nload: {all: {rate: 10/s}}\n"

TEST(verdict_constants, a_start_is_stable_after_10_s)
{
    CHECK_EQUAL(healing_proof_ns(4 * NS_PER_S), 10 * NS_PER_S);
    CHECK_EQUAL(healing_proof_ns(6 * NS_PER_S), 12 * NS_PER_S);
}

TEST(verdict_constants, a_case_may_end_20_s_after_a_failure)
{
    struct flow_request failure = {NS_PER_S, NS_PER_S, .error = 503};
    struct request_flow flow = {FLOW_ATTEMPTS, .requests = {&failure, 1, 1, sizeof(failure), 1}};
    struct flows flows = {{&flow, 1, 1, sizeof(flow), 1}, 1, .until_ns = 21 * NS_PER_S};
    CHECK(!recovery_is_evident(&(struct recovery_terms){.flows = &flows}));
    flows.until_ns++;
    CHECK(recovery_is_evident(&(struct recovery_terms){.flows = &flows}));
}

/* The automatic deadline of a system whose first start took this long. Nothing reads its services.
 */
static int64_t within_s(int64_t start_s)
{
    static struct world world;
    static struct usage usage;
    struct spec_outage outage = {.is_automatic = true};
    const struct run_spec spec = {
        .outage = &outage, .window_ns = NS_PER_S, .availability.window_ns = NS_PER_S};
    struct deadline deadline;
    world = (struct world){.spec = deadline_init(&deadline, &spec),
                           .node_count = 1,
                           .usage = &usage,
                           .startup_ns = start_s * NS_PER_S,
                           .is_auditing = true};
    arena_init(&world.arena);
    world.services = arena_alloc(&world.arena, 1);
    deadline_start(&deadline, &world);
    arena_release(&world.arena);
    world.spec = NULL;
    return deadline.outage.within_ns / NS_PER_S;
}

TEST(verdict_constants, a_deadline_is_40_s_after_the_start_and_grows_by_at_most_20_minutes)
{
    CHECK_EQUAL(within_s(34), 75);
    CHECK_EQUAL(within_s(36), 76);
    CHECK_EQUAL(within_s(1234), 1274);
    CHECK_EQUAL(within_s(1236), 1275);
}

/* True if squall still waits for a pod with these failures, 100 s after the faults. */
static bool awaits(struct container_failures failures)
{
    static struct world world;
    static const struct run_spec spec;
    static const struct lifecycle_failure latest;
    static struct spec_program program = {.ready_timeout_ns = 300 * NS_PER_S};
    static struct spec_group group = {.program = &program};
    static struct node node = {.world = &world, .group = &group, .program = &program};
    static struct container container = {.node = &node};
    static struct container *containers[] = {&container};
    static struct pod pod = {&node, containers, 1, .phase = POD_RUNNING};
    static struct pods pods = {.items = &pod, .count = 1, .is_watching = true};
    world = (struct world){.spec = &spec, .pods = &pods, .sched.now_ns = 100 * NS_PER_S};
    container.failures = failures;
    container.failures.latest = &latest;
    return pod_watch_is_recovering(&world);
}

TEST(verdict_constants, a_pod_is_given_up_after_60_s_and_5_failures_with_2_in_a_row)
{
    const int64_t minute_ns = 60 * NS_PER_S;
    CHECK(!awaits((struct container_failures){.streak = 5, .started_ns = minute_ns}));
    CHECK(awaits((struct container_failures){.streak = 5, .started_ns = minute_ns - 1}));
    CHECK(awaits((struct container_failures){.streak = 4, .started_ns = minute_ns}));
    CHECK(!awaits(
        (struct container_failures){.streak = 2, .late_count = 5, .started_ns = minute_ns}));
    CHECK(
        awaits((struct container_failures){.streak = 1, .late_count = 5, .started_ns = minute_ns}));
}

TEST(verdict_constants, an_error_of_64_mib_gets_a_control_run)
{
    struct planned planned;
    struct runner runner;
    struct run_result result;
    REQUIRE(
        planned_open(&planned, SERVER "system: {model: server, nodes: 1}", NULL, &planned_catalog));
    result_init(&result);
    runner_init(&runner, NULL, 0);
    const struct seed_request request = runner_request(&runner, planned.plan.cells, 1);
    seed_run(&request, (struct seed_options){.extent = SEED_WITHOUT_CONTROLS}, &result);
    for (int64_t kib = 65535; kib <= 65536; kib++) {
        operator_memory(runner.world->nodes)->size_error_kib = kib;
        const struct control_subject subject = {&runner, request.cell, &result, NULL, NULL};
        controls_apply(&subject, &result);
        CHECK_EQUAL(runner.account.counts[CPU_CONTROLS], kib == 65536);
    }
    runner_release(&runner);
    result_release(&result);
    planned_close(&planned);
}

struct speeds {
    uint32_t good; /* of 1,000 requests in each repetition */
    uint32_t count;
    uint64_t percents[2];
};

static void repeat(void *context, const struct cell *variant, struct run_result *result)
{
    struct speeds *speeds = context;
    speeds->percents[speeds->count++ % 2] = variant->spec.groups->program->cpu_speed;
    result_clear(result);
    vec_append(&result->windows, &(struct result_window){.judged = 1000, .good = speeds->good});
}

/* The repetitions of a point with 500 good requests. They end once one differs. */
static struct speeds speeds_of(uint32_t good)
{
    struct spec_program program = {.measures_cpu = true, .cpu_speed = 100};
    struct spec_group group = {.name = "web", .program = &program};
    const struct cell cell = {.spec = {.groups = &group, .group_count = 1}};
    struct speeds speeds = {.good = good};
    struct speed_variants variants;
    struct run_result result;
    result_init(&result);
    result_add_metric(&result, COMPUTATION_METRIC "overlaps 0 web", 1);
    vec_append(&result.windows, &(struct result_window){.judged = 1000, .good = 500});
    speed_variants_init(&variants, repeat, &speeds);
    speed_variants_run(&variants, &cell, POINT_GOODPUT, &result);
    map_release(&variants.counts);
    arena_release(&variants.arenas[0]);
    arena_release(&variants.arenas[1]);
    result_release(&variants.result);
    result_release(&result);
    return speeds;
}

TEST(verdict_constants, a_point_may_differ_by_5_percent_at_80_and_160_percent_of_its_speed)
{
    CHECK_EQUAL(speeds_of(551).count, 1);
    CHECK_EQUAL(speeds_of(549).count, 2);
    CHECK_EQUAL(speeds_of(500).percents[0], 80);
    CHECK_EQUAL(speeds_of(500).percents[1], 160);
}

/* The episodes for the very rare loss of the last of these programs. Each probe finds its node. */
static int64_t episodes_of_last_loss(const char *nodes)
{
    struct planned planned;
    struct run_result record;
    struct err err = {0};
    int64_t count = -1;
    if (!planned_open(&planned,
                      SERVER "system: {model: server}\n"
                             "availability: {mttf: 90d, mttr: 4h, estimator: decompose, services: "
                             "[{name: web, needed: any}], episodes: {count: 2}}",
                      &(struct plan_options){.sets = &nodes, .set_count = 1}, &planned_catalog)) {
        return count;
    }
    planned.plan.cells->spec.groups->model_name = "process";
    struct episodes *episodes = episodes_new(NULL);
    struct episode_cache *cache = episode_cache_new(0);
    episodes->cache = cache;
    result_init(&record);
    vec_append(&record.episodes, &(struct result_episode){.has_struck = true});
    while (!episodes_design(episodes, planned.plan.cells, &err) && episodes->missing.count > 0) {
        episode_cache_add(cache, episode_key(vec_at(&episodes->missing, 0)), &record);
        vec_clear(&episodes->missing);
    }
    for (uint32_t i = 0; i < episodes->fleet.class_count; i++) {
        count = episodes->fleet.classes[i].after == 0 ? episodes->allocation[i] : count;
    }
    result_release(&record);
    episode_cache_free(cache);
    episodes_free(episodes);
    planned_close(&planned);
    return count;
}

TEST(verdict_constants, rare_classes_get_2_episodes_up_to_5_machines)
{
    CHECK_EQUAL(episodes_of_last_loss("system.nodes=5"), 2);
    CHECK_EQUAL(episodes_of_last_loss("system.nodes=6"), 0);
}
