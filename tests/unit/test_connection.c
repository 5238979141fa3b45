/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Connection setup on the stub's test bench: gRPC's backoff parameters, which calls wait or fail,
 * the causes of closing, and a node's connection limit. */
#include "sim/client/stub.h"
#include "sim/host/node.h"

#include "tests/unit/harness.h"
#include "tests/unit/stub_bench.h"

#define S NS_PER_S

/* gRPC's numbers, without jitter; one attempt that waits for as long as it takes. */
static struct spec_client policy_connecting(void)
{
    struct spec_client policy = policy_plain();
    policy.timeout_ns = INT64_MAX;
    policy.connection = (struct spec_connection){
        .is_enabled = true,
        .round_trips = 1,
        .timeout_ns = 20 * S,
        .backoff_initial_ns = S,
        .backoff_max_ns = 120 * S,
        .backoff_multiplier_milli = 1600,
    };
    return policy;
}

static struct bench *slow_bench(struct spec_client policy, int64_t latency_ns)
{
    struct bench *bench = bench_new(1, policy, 1);
    bench->spec.link_clients.latency_ns = latency_ns;
    return bench;
}

static void call_now(struct bench *bench, uint64_t word)
{
    const struct script script = SCRIPT(SAY(SQ_OK));
    bench_call(bench, &script, world_now(bench->world), word);
}

static void crash(struct bench *bench)
{
    node_crash(&bench->world->nodes[0], SQ_LIFE_CRASH);
}

TEST(connection, tries_are_as_far_apart_as_the_document_of_grpc_says)
{
    static const int64_t apart_ns[] = {
        1000000000,   1600000000,   2560000000,   4096000000,  6553600000,
        10485760000,  16777216000,  26843545600,  42949672960, 68719476736,
        109951162777, 120000000000, 120000000000,
    };
    struct spec_client policy = policy_connecting();
    policy.connection.is_awaited = true;
    struct bench *bench = bench_new(1, policy, 1);
    crash(bench);
    call_now(bench, 1);
    bench_run(bench, 600 * S);
    REQUIRE(bench->send_count == sizeof(apart_ns) / sizeof(apart_ns[0]) + 1);
    for (uint32_t i = 0; i + 1 < bench->send_count; i++) {
        CHECK_EQUAL(bench->sends[i + 1].time_ns - bench->sends[i].time_ns, apart_ns[i]);
    }
    CHECK_EQUAL(bench->done_count, 0);
    bench_free(bench);
}

/* MIN_CONNECT_TIMEOUT: the next try follows after 20 s, not after 1 s, until the back-off is
 * longer. */
TEST(connection, a_try_that_nobody_answers_has_its_time)
{
    struct spec_client policy = policy_connecting();
    policy.connection.is_awaited = true;
    struct bench *bench = bench_new(1, policy, 1);
    crash(bench);
    bench->world->nodes[0].host->is_off = true;
    call_now(bench, 1);
    bench_run(bench, 170 * S);
    /* Each is given up, which the node would be told. */
    CHECK_SENDS(bench, 0, 20 * S, 20 * S, 40 * S, 40 * S, 60 * S, 60 * S, 80 * S, 80 * S, 100 * S,
                100 * S, 120 * S, 120 * S, 140 * S, 140 * S, 166843545600, 166843545600);
    bench_free(bench);
}

TEST(connection, jitter_spreads_the_tries_of_clients)
{
    struct spec_client policy = policy_connecting();
    policy.connection.is_awaited = true;
    policy.connection.jitter = RNG_ALWAYS / 5;
    int64_t least_ns = INT64_MAX;
    int64_t most_ns = 0;
    for (uint64_t seed = 1; seed <= 50; seed++) {
        struct bench *bench = bench_new(1, policy, seed);
        crash(bench);
        call_now(bench, 1);
        bench_run(bench, 1500 * MS);
        REQUIRE(bench->send_count == 2);
        const int64_t apart_ns = bench->sends[1].time_ns;
        least_ns = apart_ns < least_ns ? apart_ns : least_ns;
        most_ns = apart_ns > most_ns ? apart_ns : most_ns;
        bench_free(bench);
    }
    CHECK(least_ns >= 800 * MS);
    CHECK(least_ns < 850 * MS);
    CHECK(most_ns <= 1200 * MS);
    CHECK(most_ns > 1150 * MS);
}

TEST(connection, the_first_request_follows_its_round_trips)
{
    struct spec_client policy = policy_connecting();
    policy.connection.round_trips = 3;
    struct bench *bench = slow_bench(policy, 10 * MS);
    bench->group.host.per_accept_ns = 5 * MS;
    call_now(bench, 1);
    bench_advance(bench, S);
    call_now(bench, 2);
    bench_run(bench, 2 * S);
    REQUIRE(bench->done_count == 2);
    CHECK_EQUAL(bench->dones[0].time_ns, 85 * MS); /* three, the handshake, and its own */
    CHECK_EQUAL(bench->dones[1].time_ns, S + 20 * MS);
    CHECK_EQUAL(bench->attempt_count, 2);
    bench_free(bench);
}

/* wait-for-ready.md: an RPC fails in TRANSIENT_FAILURE, and in no other state. */
TEST(connection, calls_wait_for_the_try_and_fail_between_two)
{
    struct bench *bench = slow_bench(policy_connecting(), 10 * MS);
    crash(bench);
    call_now(bench, 1);
    bench_advance(bench, 15 * MS);
    call_now(bench, 2);
    bench_advance(bench, 500 * MS);
    CHECK_EQUAL(bench->done_count, 2);
    CHECK_EQUAL(bench->dones[0].time_ns, 20 * MS);
    CHECK_EQUAL(bench->dones[1].time_ns, 20 * MS);
    call_now(bench, 3);
    bench_advance(bench, 500 * MS);
    REQUIRE(bench->done_count == 3);
    CHECK_EQUAL(bench->dones[2].time_ns, 500 * MS);
    for (uint32_t i = 0; i < 3; i++) {
        CHECK_EQUAL(bench->dones[i].result.status, SQ_E_UNAVAILABLE);
        CHECK(bench->dones[i].result.is_definite);
    }
    CHECK_EQUAL(bench->attempt_count, 0); /* nothing has left */
    CHECK_EQUAL(probed(bench, "client.connection-failed"), 1);
    bench_free(bench);
}

TEST(connection, a_call_that_waits_is_sent_when_the_node_is_back)
{
    struct spec_client policy = policy_connecting();
    policy.connection.is_awaited = true;
    struct bench *bench = slow_bench(policy, 10 * MS);
    crash(bench);
    call_now(bench, 1);
    bench_advance(bench, 2 * S);
    node_boot(&bench->world->nodes[0]);
    bench_run(bench, 10 * S);
    REQUIRE(bench->done_count == 1);
    CHECK_EQUAL(bench->dones[0].time_ns, 2640 * MS); /* the third try */
    CHECK_EQUAL(bench->dones[0].result.status, SQ_OK);
    bench_free(bench);
}

TEST(connection, who_retries_refused_connections_retries_those_never_made)
{
    struct spec_client policy = policy_connecting();
    policy.attempts_max = 2;
    policy.retry_on = UINT64_C(1) << SQ_E_REFUSED;
    policy.backoff = SPEC_BACKOFF_FIXED;
    policy.backoff_initial_ns = 2 * S;
    struct bench *bench = slow_bench(policy, 10 * MS);
    crash(bench);
    call_now(bench, 1);
    bench_advance(bench, 500 * MS);
    node_boot(&bench->world->nodes[0]);
    bench_run(bench, 10 * S);
    REQUIRE(bench->done_count == 1);
    CHECK_EQUAL(bench->dones[0].time_ns, 2040 * MS);
    CHECK_EQUAL(bench->dones[0].result.status, SQ_OK);
    bench_free(bench);
}

/* Who would try again at once, and always, would do nothing else until the next try. */
TEST(connection, endless_retries_without_a_pause_wait_too)
{
    struct spec_client policy = policy_connecting();
    policy.attempts_max = UINT32_MAX;
    policy.deadline_ns = 10 * S;
    struct bench *bench = slow_bench(policy, 10 * MS);
    crash(bench);
    call_now(bench, 1);
    bench_run(bench, 20 * S);
    REQUIRE(bench->done_count == 1);
    CHECK_EQUAL(bench->dones[0].time_ns, 10 * S);
    CHECK_EQUAL(bench->dones[0].result.status, SQ_E_TIMEOUT);
    CHECK(bench->dones[0].result.is_definite);
    bench_free(bench);
}

TEST(connection, a_new_process_does_not_know_it)
{
    struct bench *bench = slow_bench(policy_connecting(), 10 * MS);
    call_now(bench, 1);
    bench_advance(bench, S);
    crash(bench);
    node_boot(&bench->world->nodes[0]);
    call_now(bench, 2);
    bench_advance(bench, 2 * S);
    REQUIRE(bench->done_count == 2);
    CHECK_EQUAL(bench->dones[1].time_ns, S + 20 * MS);
    CHECK_EQUAL(bench->dones[1].result.status, SQ_E_UNAVAILABLE);
    CHECK(!bench->dones[1].result.is_definite);
    CHECK_EQUAL(probed(bench, "client.connection-closed"), 1);
    call_now(bench, 3);
    bench_run(bench, 3 * S);
    REQUIRE(bench->done_count == 3);
    CHECK_EQUAL(bench->dones[2].time_ns, 2 * S + 40 * MS);
    CHECK_EQUAL(bench->dones[2].result.status, SQ_OK);
    bench_free(bench);
}

/* The death closes the connection before anybody sends something. */
TEST(connection, over_tcp_the_death_of_the_process_is_heard)
{
    struct bench *bench = bench_new(1, policy_connecting(), 1);
    bench->spec.link_clients.latency_ns = 10 * MS;
    bench->spec.link_clients.is_tcp = true;
    call_now(bench, 1);
    bench_advance(bench, S);
    crash(bench);
    node_boot(&bench->world->nodes[0]);
    bench_advance(bench, 2 * S);
    CHECK_EQUAL(probed(bench, "client.connection-closed"), 1);
    call_now(bench, 2);
    bench_run(bench, 3 * S);
    REQUIRE(bench->done_count == 2);
    CHECK_EQUAL(bench->dones[1].time_ns, 2 * S + 40 * MS);
    CHECK_EQUAL(bench->dones[1].result.status, SQ_OK);
    bench_free(bench);
}

static void call_as(struct bench *bench, uint32_t client)
{
    bench->stub = load_stub(bench->world->loads[0], client, 0);
    call_now(bench, client);
}

/* PostgreSQL: "sorry, too many clients already". */
TEST(connection, a_node_refuses_more_than_its_limit)
{
    struct spec_client policy = policy_connecting();
    policy.callers = 3;
    struct bench *bench = slow_bench(policy, 10 * MS);
    struct node *node = &bench->world->nodes[0];
    node->acceptor.limit = 2;
    for (uint32_t client = 0; client < 3; client++) {
        call_as(bench, client);
    }
    bench_advance(bench, 500 * MS);
    REQUIRE(bench->done_count == 3);
    CHECK_EQUAL(bench->dones[0].result.status, SQ_E_UNAVAILABLE);
    CHECK_EQUAL(bench->dones[0].word, 2);
    CHECK_EQUAL(bench->ok_count, 2);
    CHECK_EQUAL(node->acceptor.refused, 1);
    node->acceptor.limit = 3;
    bench_advance(bench, 1500 * MS);
    call_as(bench, 2);
    bench_run(bench, 2 * S);
    CHECK_EQUAL(bench->ok_count, 3);
    bench_free(bench);
}

/* The work of a handshake for whom nobody waits is done, and counts as no connection. */
TEST(connection, who_has_given_up_takes_no_place)
{
    struct spec_client policy = policy_connecting();
    policy.connection.timeout_ns = S;
    struct bench *bench = slow_bench(policy, 10 * MS);
    bench->group.host.per_accept_ns = 2 * S;
    call_now(bench, 1);
    bench_advance(bench, 3500 * MS);
    REQUIRE(bench->done_count == 1);
    CHECK_EQUAL(bench->dones[0].time_ns, S);
    CHECK_EQUAL(bench->world->nodes[0].acceptor.open.count, 0);
    CHECK_EQUAL(bench->world->nodes[0].acceptor.asked, 0);
    bench_free(bench);
}

/* gRPC's balancers choose among those that are connected. */
TEST(connection, a_node_without_one_is_passed_over)
{
    struct spec_client policy = policy_connecting();
    policy.route = SPEC_ROUTE_ROUND_ROBIN;
    struct bench *bench = bench_new(3, policy, 1);
    bench->spec.link_clients.latency_ns = MS;
    crash(bench);
    for (uint32_t i = 1; i <= 12; i++) {
        call_now(bench, i);
        bench_advance(bench, 10 * MS * i);
    }
    REQUIRE(bench->done_count == 12);
    CHECK_EQUAL(bench->ok_count, 11); /* the first that goes there finds it out */
    bench_free(bench);
}

/* Those who balance want a connection to each node, whether or not a call needs it. */
TEST(connection, a_balancer_comes_back_by_itself)
{
    struct spec_client policy = policy_connecting();
    for (uint32_t is_balancer = 0; is_balancer < 2; is_balancer++) {
        policy.route = is_balancer ? SPEC_ROUTE_ROUND_ROBIN : SPEC_ROUTE_FIRST;
        struct bench *bench = bench_new(1, policy, 1);
        bench->spec.link_clients.is_tcp = true;
        call_now(bench, 1);
        bench_advance(bench, S);
        CHECK_EQUAL(bench->world->nodes[0].acceptor.asked, 1);
        crash(bench);
        bench_advance(bench, 1500 * MS);
        node_boot(&bench->world->nodes[0]);
        bench_advance(bench, 3 * S);
        CHECK_EQUAL(bench->world->nodes[0].acceptor.asked, 1 + is_balancer);
        bench_free(bench);
    }
}

static bool always(void *)
{
    return true;
}

/* The answer to the first attempt is on its way when the connection is reset. */
TEST(connection, nobody_hears_an_answer_over_one_that_was_reset)
{
    struct spec_client policy = policy_connecting();
    policy.attempts_max = 2;
    policy.backoff = SPEC_BACKOFF_FIXED;
    policy.backoff_initial_ns = MS;
    policy.backoff_max_ns = MS;
    struct bench *bench = slow_bench(policy, 10 * MS);
    const struct script script = SCRIPT(SAY(SQ_OK), LATE(SQ_OK, 100 * MS));
    bench_call(bench, &script, 0, 1);
    bench_advance(bench, 35 * MS);
    stub_on_reset(bench->stub, 0, always, NULL);
    CHECK_EQUAL(probed(bench, "client.connection-closed"), 1);
    bench_run(bench, S);
    REQUIRE(bench->done_count == 1);
    CHECK_EQUAL(bench->dones[0].time_ns, 176 * MS); /* 35 + 1 + 20 + 20 + 100 */
    CHECK_EQUAL(bench->dones[0].result.attempts, 2);
    bench_free(bench);
}

TEST(connection, the_first_address_that_accepts_is_taken)
{
    struct spec_client policy = policy_connecting();
    policy.route = SPEC_ROUTE_PICK_FIRST;
    struct bench *bench = bench_new(3, policy, 1);
    bench->spec.link_clients.latency_ns = MS;
    crash(bench);
    call_now(bench, 1);
    bench_run(bench, S);
    REQUIRE(bench->done_count == 1);
    CHECK_EQUAL(bench->dones[0].result.status, SQ_OK);
    CHECK_EQUAL(bench->dones[0].result.replied_by, 1);
    bench_free(bench);
}

TEST(connection, a_policy_without_them_sends_what_has_waited)
{
    struct spec_client policy = policy_connecting();
    policy.connection.is_awaited = true;
    struct bench *bench = bench_new(1, policy, 1);
    crash(bench);
    call_now(bench, 1);
    bench_advance(bench, 100 * MS);
    node_boot(&bench->world->nodes[0]);
    bench_advance(bench, 200 * MS);
    struct spec_client plain = policy_plain();
    stub_set_policy(bench->stub, &plain);
    bench_run(bench, S);
    REQUIRE(bench->done_count == 1);
    CHECK_EQUAL(bench->dones[0].time_ns, 200 * MS);
    bench_free(bench);
}
