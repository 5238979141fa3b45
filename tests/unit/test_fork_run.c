/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Forked copies of a running process, and verdict arms forked from a shared prefix, compared with
 * the same arms run separately. */
#include "sim/worker/fork_run.h"

#include "sim/base/units.h"
#include "sim/worker/run/branches.h"
#include "sim/worker/run/seed_run.h"
#include "sim/worker/pool.h"
#include "tests/unit/planned.h"

#include <unistd.h>

/* ---------------------------------------------------------------------------------------- twins */

enum { WAY_DEAD = 9 };

static uint32_t steps;

static void count_on(void *context, uint32_t way, struct run_result *result)
{
    const uint32_t *begun = context;
    if (way == WAY_DEAD) {
        _exit(0);
    }
    steps++;
    result->events = way * 100 + steps;
    result->seed = *begun;
}

static uint64_t ask(const uint32_t *begun, uint32_t way)
{
    struct run_result result;
    uint32_t own = *begun;
    result_init(&result);
    const struct fork_job job = {.go_on = count_on, .context = &own, .way = way};
    const uint64_t events = fork_run(&job, &result) ? result.events + result.seed : 0;
    result_release(&result);
    return events;
}

TEST(fork_run, goes_on_from_where_it_stands)
{
    const uint32_t begun = 10000;
    steps = 5;
    CHECK_EQUAL(ask(&begun, 1), 10106);
    CHECK_EQUAL(ask(&begun, WAY_DEAD), 0);
    CHECK_EQUAL(ask(&begun, 2), 10206);
    CHECK_EQUAL(steps, 5);
}

/* ----------------------------------------------------------------------------------------- arms */

/* A server of 200/s at 140/s, whose clients try twice: a second without it comes back, three do
 * not. */
static const char text[] =
    "squall: 2\nname: storm\ntime: {warmup: 5s, limit: 40s, window: 500ms}\n"
    "system:\n  model: server\n  nodes: 1\n  options: {serviceTime: 5ms}\n"
    "  host: {cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}\n"
    "load: {web: {rate: 140/s}}\n"
    "client: {deadline: none, timeout: 500ms, retry: {maxAttempts: 3, backoff: none}}\n"
    "faults: [{name: it, kind: NodeChaos, action: pause, mode: all, at: 10s, duration: 3s}]\n"
    "metastability: {trigger: it, within: 15s, for: 3s, probe: {kind: shed, to: 10%, for: 40s}}\n"
    "sweep: {faults.it.duration: [20ms, 3s]}\n";

enum { CELLS = 2 };

static bool next_cell(void *context, struct order *order)
{
    uint32_t *next = context;
    *order = (struct order){.seed = 3, .cell = *next, .is_recheck = true};
    return (*next)++ < CELLS;
}

/* The run and each arm from its beginning, in this process. */
static void run_alone(struct runner *runner, const struct cell *cell, struct run_result *result)
{
    const struct seed_request request = runner_request(runner, cell, 3);
    seed_run(&request, (struct seed_options){.extent = SEED_FINAL}, result);
}

static struct planned planned;
static uint32_t arms_seen;

static void compare(void *, const struct delivery *delivery)
{
    struct runner runner;
    struct run_result alone;
    runner_init(&runner, NULL, 0);
    judge_keep_windows(runner.judge, JUDGE_WINDOWS_ALL);
    result_init(&alone);
    run_alone(&runner, &planned.plan.cells[delivery->order.cell], &alone);
    CHECK_EQUAL(delivery->result->arms.count, alone.arms.count);
    CHECK(delivery->result->digest == alone.digest);
    CHECK(delivery->digest_again == alone.digest);
    for (uint32_t i = 0; i < alone.arms.count; i++) {
        const struct result_arm *one = vec_at(&alone.arms, i);
        const struct result_arm *other = vec_at(&delivery->result->arms, i);
        CHECK(one->digest == other->digest);
        CHECK_EQUAL(one->outcome, other->outcome);
        CHECK_EQUAL(one->events, other->events);
        arms_seen++;
    }
    result_release(&alone);
    runner_release(&runner);
}

/* A run is the same in the pool, in the pool from its beginning, and here. */
static void compare_digests(void *, const struct delivery *delivery)
{
    const struct cell *cells = planned.plan.cells;
    static uint64_t before;
    struct runner runner;
    struct run_result alone;
    runner_init(&runner, NULL, 0);
    result_init(&alone);
    run_alone(&runner, &cells[delivery->order.cell], &alone);
    CHECK(delivery->result->digest == alone.digest);
    CHECK(delivery->digest_again == alone.digest);
    CHECK_EQUAL(delivery->result->events, alone.events);
    CHECK(delivery->result->digest != before); /* the chance is another one */
    before = alone.digest;
    arms_seen++;
    result_release(&alone);
    runner_release(&runner);
}

static void do_nothing(void *)
{
}

static bool is_never(void *)
{
    return false;
}

static void run_pool(void (*on_delivery)(void *context, const struct delivery *delivery))
{
    struct err err = {0};
    uint32_t next = 0;
    const struct pool_options options = {.plan = &planned.plan,
                                         .jobs = 1,
                                         .next = next_cell,
                                         .on_delivery = on_delivery,
                                         .on_idle = do_nothing,
                                         .is_cancelled = is_never,
                                         .context = &next};
    arms_seen = 0;
    CHECK(pool_run(&options, &err));
}

TEST(fork_run, arms_with_a_common_past_are_what_they_are_alone)
{
    REQUIRE(planned_open(&planned, text, NULL, &planned_catalog));
    run_pool(compare);
    CHECK_EQUAL(arms_seen, 2 + 4);
    planned_close(&planned);
}

TEST(fork_run, runs_that_go_on_with_other_chance_are_what_they_are_alone)
{
    REQUIRE(planned_open(&planned, text, NULL, &planned_catalog));
    struct cell *cells = planned.plan.cells;
    cells[1].spec.metastability.is_asked = false;
    cells[0] = cells[1];
    for (uint32_t i = 0; i < CELLS; i++) {
        cells[i].spec.renewal = (struct spec_renewal){30 * NS_PER_S, i + 1};
    }
    run_pool(compare_digests);
    CHECK_EQUAL(arms_seen, CELLS);
    planned_close(&planned);
}

/* Only what is stuck is worth a copy. */
TEST(fork_run, a_run_that_has_come_back_does_not_part)
{
    struct runner runner;
    REQUIRE(planned_open(&planned, text, NULL, &planned_catalog));
    runner_init(&runner, NULL, 0);
    for (uint32_t i = 0; i < 2; i++) {
        const struct run_spec *spec = &planned.plan.cells[i].spec;
        runner_begin(&(struct seed_request){&runner, &planned.plan.cells[i], spec, 3, NULL});
        world_run(runner.world, spec->limit_ns - 1, UINT64_MAX);
        CHECK_EQUAL(branches_can_part(runner.world) && branches_may_follow(&runner), i == 1);
    }
    runner_release(&runner);
    planned_close(&planned);
}
