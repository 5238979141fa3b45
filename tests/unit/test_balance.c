/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Client-side load balancing: traffic split and queues of each route, and outlier detection with
 * the parameters of Envoy and gRPC A50, alone and on the stub's test bench. */
#include "sim/client/balance.h"

#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/client/attempt.h"
#include "tests/unit/harness.h"
#include "tests/unit/stub_bench.h"

#define S     NS_PER_S
#define NODES 4096

static struct balance balance;
static const struct call fresh; /* nothing is out, nothing was sent */

/* The defaults of both, and consecutive_5xx of Envoy. */
static struct spec_client policy_of(enum spec_route route)
{
    struct spec_client policy = policy_plain();
    policy.route = route;
    policy.choice_count = 2;
    policy.outlier = (struct spec_outlier){
        .is_enabled = true,
        .errors = 5,
        .interval_ns = 10 * S,
        .base_ns = 30 * S,
        .longest_ns = 300 * S,
        .share_max = 100000,
        .panic_share = 500000,
        .failure_on.errors = ~UINT64_C(1),
        .ejects_one = true,
    };
    return policy;
}

static void begin(uint32_t nodes, const struct spec_client *policy)
{
    const struct spec_group group = {.first = 7, .count = nodes};
    balance_release(&balance);
    balance_init(&balance, &group, policy, rng_stream(1, "load t", 0, "route"), 0);
}

static uint32_t choose(const struct spec_client *policy, int64_t now_ns)
{
    const sq_node node = balance_choose(&balance, policy, &fresh, now_ns);
    ASSERT(node - 7 < balance.size);
    return node - 7;
}

/* Failures in a row of node `index`; true: the last one ejected it. */
static bool fail(const struct spec_client *policy, uint32_t index, uint32_t errors, int64_t now_ns)
{
    bool is_ejected = false;
    for (uint32_t i = 0; i < errors; i++) {
        CHECK(!is_ejected);
        is_ejected = balance_judge(&balance, &policy->outlier, 7 + index, true, now_ns);
    }
    return is_ejected;
}

/* How long it is until the node is chosen again, in seconds. */
static int64_t absence(const struct spec_client *policy, uint32_t index, int64_t now_ns)
{
    for (int64_t second = 0; second < 1000; second++) {
        for (uint32_t i = 0; i < balance.size; i++) {
            if (choose(policy, now_ns + second * S) == index) {
                return second;
            }
        }
    }
    return -1;
}

/* Puts a request on each of as many nodes as there are; gives the longest queue. */
static uint32_t longest_queue(struct spec_client policy, uint32_t choices)
{
    uint32_t longest = 0;
    policy.choice_count = choices;
    begin(NODES, &policy);
    for (uint32_t i = 0; i < NODES; i++) {
        const uint32_t node = choose(&policy, 0);
        balance_sent(&balance, 7 + node);
        longest = balance.nodes[node].in_flight > longest ? balance.nodes[node].in_flight : longest;
    }
    return longest;
}

TEST(balance, round_robin_is_even)
{
    const struct spec_client policy = policy_of(SPEC_ROUTE_ROUND_ROBIN);
    uint32_t counts[5] = {0};
    begin(5, &policy);
    for (uint32_t i = 0; i < 1000; i++) {
        counts[choose(&policy, 0)]++;
    }
    for (uint32_t i = 0; i < 5; i++) {
        CHECK_EQUAL(counts[i], 200);
    }
    balance_release(&balance);
}

/* Azar, Broder, Karlin and Upfal, "Balanced allocations": n balls into n bins, each into the
 * emptier of two, leave log log n / log 2 + O(1) in the fullest, 3.06 for 4096; of one, about log n
 * / log log n (1 + o(1)), 3.9, and in practice six or more. */
TEST(balance, two_choices_keep_the_longest_queue_near_log_log_n)
{
    const struct spec_client policy = policy_of(SPEC_ROUTE_LEAST_REQUESTS);
    const uint32_t one = longest_queue(policy, 1);
    const uint32_t two = longest_queue(policy, 2);
    CHECK(one >= 6);
    CHECK(two >= 3);
    CHECK(two <= 4);
    balance_release(&balance);
}

TEST(balance, an_ejection_lasts_longer_each_time_up_to_a_limit)
{
    const struct spec_client policy = policy_of(SPEC_ROUTE_ROUND_ROBIN);
    static const int64_t seconds[] = {30, 60, 90, 120, 150, 180, 210, 240, 270, 300, 300};
    int64_t now_ns = 0;
    begin(3, &policy);
    for (uint32_t i = 0; i < ARRAY_COUNT(seconds); i++) {
        CHECK(!fail(&policy, 1, 4, now_ns));
        CHECK(fail(&policy, 1, 1, now_ns));
        CHECK_EQUAL(absence(&policy, 1, now_ns), seconds[i]);
        now_ns += seconds[i] * S;
    }
    balance_release(&balance);
}

TEST(balance, ejections_end_at_a_sweep_and_are_forgotten_one_by_one)
{
    const struct spec_client policy = policy_of(SPEC_ROUTE_ROUND_ROBIN);
    begin(3, &policy);
    CHECK(fail(&policy, 2, 5, 1 * S));
    CHECK_EQUAL(absence(&policy, 2, 1 * S), 39); /* 31 s are over at the sweep at 40 s */
    CHECK(fail(&policy, 2, 5, 41 * S));
    CHECK_EQUAL(absence(&policy, 2, 41 * S), 69); /* the second: 101 s, at 110 s */
    CHECK(fail(&policy, 2, 5, 120 * S));          /* one sweep without any: the second again */
    CHECK_EQUAL(absence(&policy, 2, 120 * S), 60);
    CHECK(fail(&policy, 2, 5, 200 * S)); /* two: the first */
    CHECK_EQUAL(absence(&policy, 2, 200 * S), 30);
    balance_release(&balance);
}

TEST(balance, a_success_begins_the_count_anew)
{
    const struct spec_client policy = policy_of(SPEC_ROUTE_RANDOM);
    begin(3, &policy);
    CHECK(!fail(&policy, 0, 4, 0));
    CHECK(!balance_judge(&balance, &policy.outlier, 7, false, 0));
    CHECK(!fail(&policy, 0, 4, 0));
    CHECK(fail(&policy, 0, 1, 0));
    balance_release(&balance);
}

TEST(balance, no_more_nodes_are_ejected_than_the_share_but_always_one)
{
    struct spec_client policy = policy_of(SPEC_ROUTE_RANDOM);
    static const uint32_t wanted[][3] = {
        /* nodes, share, ejected */
        {3, 100000, 1}, {10, 100000, 1}, {19, 100000, 1}, {20, 100000, 2},
        {20, 0, 1},     {4, 500000, 2},  {4, 1000000, 4},
    };
    for (uint32_t row = 0; row < ARRAY_COUNT(wanted); row++) {
        policy.outlier.share_max = wanted[row][1];
        begin(wanted[row][0], &policy);
        uint32_t ejected = 0;
        for (uint32_t node = 0; node < wanted[row][0]; node++) {
            ejected += fail(&policy, node, 5, 0) ? 1 : 0;
        }
        CHECK_EQUAL(ejected, wanted[row][2]);
    }
    balance_release(&balance);
}

TEST(balance, all_are_used_when_fewer_than_the_panic_threshold_are_left)
{
    struct spec_client policy = policy_of(SPEC_ROUTE_ROUND_ROBIN);
    policy.outlier.share_max = 1000000;
    begin(4, &policy);
    CHECK(fail(&policy, 0, 5, 0));
    CHECK(fail(&policy, 1, 5, 0));
    CHECK_EQUAL(absence(&policy, 0, 0), 30); /* half are left: enough */
    begin(4, &policy);
    for (uint32_t node = 0; node < 3; node++) {
        CHECK(fail(&policy, node, 5, 0));
    }
    CHECK_EQUAL(absence(&policy, 0, 0), 0);
    policy.outlier.panic_share = 0;
    CHECK_EQUAL(absence(&policy, 0, 0), 30);
    balance_release(&balance);
}

/* ----------------------------------------------------------------------------------- on the bench
 */

/* Ten calls in turn, a millisecond apart, whose first attempts fail. */
static struct bench *call_ten(struct spec_client policy, struct script script)
{
    struct bench *bench = bench_new(3, policy, 1);
    for (uint32_t i = 0; i < 10; i++) {
        bench_call(bench, &script, world_now(bench->world), i);
        bench_advance(bench, (i + 1) * MS);
    }
    return bench;
}

TEST(balance, who_is_ejected_gets_no_attempts)
{
    struct spec_client policy = policy_of(SPEC_ROUTE_ROUND_ROBIN);
    policy.outlier.errors = 1;
    struct bench *bench = call_ten(policy, SCRIPT(SAY(SQ_E_OVERLOADED)));
    REQUIRE(bench->send_count == 10);
    CHECK_EQUAL(probed(bench, "client.ejected"), 1);
    for (uint32_t i = 1; i < 10; i++) {
        CHECK(bench->sends[i].node != bench->sends[0].node);
    }
    bench_free(bench);
}

TEST(balance, a_new_route_knows_what_is_under_way)
{
    struct spec_client first = policy_plain();
    struct spec_client least = policy_of(SPEC_ROUTE_LEAST_REQUESTS);
    least.choice_count = 10;
    struct bench *bench = bench_new(2, first, 1);
    const struct script script = SCRIPT(LATE(SQ_OK, 50 * MS));
    for (uint32_t i = 0; i < 4; i++) {
        bench_call(bench, &script, 0, i);
    }
    stub_set_policy(bench->stub, &least);
    for (uint32_t i = 0; i < 4; i++) {
        bench_call(bench, &script, 0, i);
    }
    CHECK_NODES(bench, 0, 0, 0, 0, 1, 1, 1, 1);
    bench_advance(bench, 60 * MS);
    CHECK_EQUAL(bench->ok_count, 8);
    bench_free(bench);
}

TEST(balance, pick_first_stays_where_it_is_until_the_connection_is_closed)
{
    struct spec_client policy = policy_of(SPEC_ROUTE_PICK_FIRST);
    policy.outlier.is_enabled = false;
    struct bench *bench = bench_new(3, policy, 1);
    const struct script failure = SCRIPT(SAY(SQ_E_UNAVAILABLE));
    const struct script refusal = SCRIPT(SAY(SQ_E_REFUSED), SAY(SQ_OK));
    const struct script success = SCRIPT(SAY(SQ_OK));
    bench_call(bench, &failure, 0, 0);
    bench_advance(bench, 1 * MS);
    bench_call(bench, &refusal, 1 * MS, 1); /* costs the call no attempt */
    bench_advance(bench, 2 * MS);
    bench_call(bench, &success, 2 * MS, 2);
    bench_advance(bench, 3 * MS);
    stub_on_hang_up(bench->stub, 1, 3 * MS);
    bench_call(bench, &success, 3 * MS, 3);
    bench_advance(bench, 4 * MS);
    CHECK_NODES(bench, 0, 0, 1, 1, 0);
    CHECK_EQUAL(bench->ok_count, 3);
    bench_free(bench);
}

TEST(balance, nearest_goes_where_the_way_is_shortest)
{
    struct spec_client policy = policy_of(SPEC_ROUTE_NEAREST);
    struct call failed = {.attempts = 1, .node = 7 + 3};
    uint32_t counts[5] = {0};
    begin(5, &policy);
    balance.near = &(struct node_set){{1 << 1 | 1 << 3}};
    for (uint32_t i = 0; i < 1000; i++) {
        counts[choose(&policy, 0)]++;
    }
    CHECK_EQUAL(counts[1] + counts[3], 1000);
    CHECK(counts[1] > 400 && counts[3] > 400);
    CHECK_EQUAL(balance_choose(&balance, &policy, &failed, 0), 7 + 4);
}

/* Two regions, two nodes in each, and clients in the second one. */
TEST(balance, knows_the_nearest_nodes_by_their_links)
{
    const struct spec_client policy = policy_of(SPEC_ROUTE_NEAREST);
    struct bench *bench = bench_new(4, policy, 1);
    CHECK_EQUAL(node_set_word(bench->stub->balance.near), 15);
    struct spec_link_rule far = {
        .from = {{3}}, .to_regions = 1, .link = {.latency_ns = 50 * MS, .is_fifo = true}};
    bench->spec.link_rules = &far;
    bench->spec.link_rule_count = 1;
    bench->load.region = 1;
    world_reset(bench->world, &bench->spec, 1, NULL);
    CHECK_EQUAL(node_set_word(load_stub(bench->world->loads[0], 0, 0)->balance.near), 12);
    bench_free(bench);
}

TEST(balance, pick_first_tries_each_address_once)
{
    struct spec_client policy = policy_of(SPEC_ROUTE_PICK_FIRST);
    policy.outlier.is_enabled = false;
    struct bench *bench = bench_once(3, policy, 1, SCRIPT(SAY(SQ_E_REFUSED)));
    CHECK_NODES(bench, 0, 1, 2);
    REQUIRE(bench->done_count == 1);
    CHECK_EQUAL(bench->dones[0].result.status, SQ_E_REFUSED);
    CHECK(bench->dones[0].result.is_definite);
    bench_free(bench);
}
