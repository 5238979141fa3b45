/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The effect of network faults on messages: partition shapes, clogged links, and netem's packet
 * faults. */
#include "tests/unit/scripted_model.h"

#include "sim/fault/fault.h"

#define MS        NS_PER_MS
#define NODES_MAX 9

static uint64_t heard[NODES_MAX]; /* from whom, while the fault is there */

/* What n2 misses of n1. */
static struct {
    uint64_t last;
    uint32_t lost;
    uint32_t bursts;
    uint32_t overtaken;
} gaps;

static void timer_greets(struct sq_env *env, uint64_t tag)
{
    const struct sq_buffer number = {&tag, sizeof(tag)};
    for (sq_node to = 0; to < env->group_size; to++) {
        env->net->send(env, to, &number, 1);
    }
    env->clock->start(env, 10 * MS, tag + 1);
}

static void deliver_notes(struct sq_env *env, sq_node from, const void *data, size_t size)
{
    uint64_t number = 0;
    REQUIRE(size == sizeof(number));
    memcpy(&number, data, size);
    if (number > 12 && number < 38) { /* sent between 120 and 380 ms */
        heard[env->self] |= UINT64_C(1) << from;
    }
    if (env->self == 1 && from == 0) {
        note(env, number);
        gaps.overtaken += number < gaps.last;
        gaps.bursts += number > gaps.last + 1;
        gaps.lost += number > gaps.last ? (uint32_t)(number - gaps.last - 1) : 0;
        gaps.last = number > gaps.last ? number : gaps.last;
    }
}

static const struct script greeter = {
    .boot = boot_with_timer, .timer = timer_greets, .deliver = deliver_notes};

/* From 100 to 400 ms; what each node hears goes to `heard`. */
static void run_fault(struct spec_fault *fault, uint32_t nodes, uint64_t seed)
{
    struct world_fixture fixture;
    struct world *world = begin(&fixture, nodes, greeter);
    memset(heard, 0, sizeof(heard));
    fixture.spec.faults = fault;
    fixture.spec.fault_count = 1;
    run(world, &fixture, seed, NS_PER_S);
    world_free(world);
}

static struct spec_fault shaped(enum spec_shape shape)
{
    struct spec_fault fault =
        fault_of(SPEC_NETWORK_CHAOS, SPEC_ACTION_PARTITION, UINT64_MAX, 100, 300);
    fault.shape = shape;
    return fault;
}

/* Each node hears its own half, and nobody else. */
TEST(fault_links, halves_see_themselves_and_not_each_other)
{
    struct spec_fault fault = shaped(SPEC_SHAPE_HALVES);
    uint64_t first = 0;
    bool is_random = false;
    for (uint64_t seed = 1; seed <= 8; seed++) {
        run_fault(&fault, 5, seed);
        for (sq_node node = 0; node < 5; node++) {
            const int size = __builtin_popcountll(heard[node]);
            CHECK(size == 2 || size == 3);
            CHECK(heard[node] == heard[0] || (heard[node] ^ heard[0]) == 31);
        }
        is_random |= seed > 1 && heard[0] != first;
        first = heard[0];
    }
    CHECK(is_random);
}

TEST(fault_links, a_bridge_sees_both_halves)
{
    struct spec_fault fault = shaped(SPEC_SHAPE_BRIDGE);
    for (uint32_t nodes = 3; nodes <= 7; nodes += 2) {
        run_fault(&fault, nodes, 1);
        const uint64_t all = (UINT64_C(1) << nodes) - 1;
        uint64_t bridge = 0;
        for (sq_node node = 0; node < nodes; node++) {
            bridge |= heard[node] == all ? UINT64_C(1) << node : 0;
        }
        CHECK_EQUAL(__builtin_popcountll(bridge), 1);
        for (sq_node node = 0; node < nodes; node++) {
            CHECK((heard[node] & bridge) != 0);
            CHECK(heard[node] == all ||
                  (uint32_t)__builtin_popcountll(heard[node]) == nodes / 2 + 1);
        }
    }
}

/* Jepsen: every node can see a majority, but no node sees the same majority as any other. */
TEST(fault_links, in_a_ring_each_sees_a_majority_of_its_own)
{
    struct spec_fault fault = shaped(SPEC_SHAPE_RING);
    for (uint32_t nodes = 4; nodes <= NODES_MAX; nodes++) {
        run_fault(&fault, nodes, nodes);
        const char *names = fault_targets[0]; /* "n3,n1,...": in the order of the ring */
        CHECK((heard[names[1] - '1'] >> (names[4] - '1') & 1) != 0);
        for (sq_node node = 0; node < nodes; node++) {
            const uint32_t seen = (uint32_t)__builtin_popcountll(heard[node]);
            CHECK(seen > nodes / 2);
            CHECK(seen < nodes);
            for (sq_node other = 0; other < node; other++) {
                CHECK(heard[other] != heard[node]);
                CHECK_EQUAL(heard[other] >> node & 1, heard[node] >> other & 1);
            }
        }
    }
}

TEST(fault_links, what_is_too_small_for_a_shape_is_not_divided)
{
    struct spec_fault fault = shaped(SPEC_SHAPE_RING);
    run_fault(&fault, 3, 1);
    CHECK_EQUAL(fault_count, 0);
    fault.shape = SPEC_SHAPE_HALVES;
    run_fault(&fault, 1, 1);
    CHECK_EQUAL(fault_count, 0);
}

/* FDB: a clogged link delivers all of it when it is open again. */
TEST(fault_links, a_clogged_link_keeps_messages_and_their_order)
{
    struct spec_fault fault = fault_of(SPEC_NETWORK_CHAOS, SPEC_ACTION_CLOG, 1, 100, 300);
    fault.direction = SPEC_DIRECTION_TO;
    run_fault(&fault, 2, 1);
    uint32_t kept = 0;
    for (uint32_t i = 0; i < note_count; i++) {
        const int64_t sent_ns = (int64_t)notes[i].what * 10 * MS;
        const bool is_kept = sent_ns >= 100 * MS && sent_ns < 400 * MS;
        CHECK_EQUAL(notes[i].what, i + 1);
        CHECK(notes[i].time >= (is_kept ? 400 * MS : sent_ns));
        CHECK(notes[i].time <= (is_kept ? 400 * MS : sent_ns) + 5 * MS);
        kept += is_kept;
    }
    CHECK_EQUAL(kept, 30);
    CHECK_EQUAL(__builtin_popcountll(heard[0]), 2); /* the way back is open */
}

/* --------------------------------------------------------------------------------------- packets
 */

/* 20000 messages each way under the fault; per thousand that it changed. */
static uint64_t share_of(struct spec_fault fault, bool is_fifo)
{
    struct world_fixture fixture;
    struct world *world = begin(&fixture, 2, greeter);
    memset(&gaps, 0, sizeof(gaps));
    fault.duration.a = 300 * NS_PER_S;
    fixture.spec.faults = &fault;
    fixture.spec.fault_count = 1;
    fixture.spec.limit_ns = 300 * NS_PER_S;
    fixture.spec.link_default.is_fifo = is_fifo;
    run(world, &fixture, 1, 200 * NS_PER_S);
    const struct fault_count count = fault_counts(world->faults)[0];
    world_free(world);
    CHECK(count.passed > 39000);
    return 1000 * count.changed / count.passed;
}

static bool is_near(uint64_t value, uint64_t expected, uint64_t error)
{
    return value + error >= expected && value <= expected + error;
}

/* The last one is what Linux's get_crandom makes of 25 % with a correlation of 50 %. */
TEST(fault_links, a_share_is_met_and_with_a_correlation_as_by_netem)
{
    static const struct {
        enum spec_fault_action action;
        uint64_t percent;
        uint64_t correlation;
        uint64_t expected;
    } cases[] = {{SPEC_ACTION_LOSS, 10, 0, 100},
                 {SPEC_ACTION_CORRUPT, 10, 0, 100},
                 {SPEC_ACTION_DUPLICATE, 10, 0, 100},
                 {SPEC_ACTION_LOSS, 25, 50, 69}};
    for (uint32_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct spec_fault fault = fault_of(SPEC_NETWORK_CHAOS, cases[i].action, 3, 0, 0);
        fault.probability = cases[i].percent * RNG_ALWAYS / 100;
        fault.correlation = cases[i].correlation * RNG_ALWAYS / 100;
        CHECK(is_near(share_of(fault, true), cases[i].expected, 8));
        CHECK_EQUAL(gaps.lost > 0, cases[i].action != SPEC_ACTION_DUPLICATE);
    }
}

/* Gilbert and Elliott: a share of pg / (pg + pb) is lost, 1 / pb at a time. */
TEST(fault_links, bursts_are_as_long_and_as_many_as_the_model_says)
{
    struct spec_fault fault = fault_of(SPEC_NETWORK_CHAOS, SPEC_ACTION_LOSS, 3, 0, 0);
    fault.bursts = (struct spec_bursts){
        .to_bad = RNG_ALWAYS / 100, .to_good = RNG_ALWAYS / 5, .loss_bad = RNG_ALWAYS};
    CHECK(is_near(share_of(fault, true), 48, 6));
    CHECK(is_near(100 * gaps.lost / gaps.bursts, 500, 60));
}

/* What is not delayed overtakes the others, unless the link keeps the order. */
TEST(fault_links, a_delay_that_leaves_some_out_reorders)
{
    struct spec_fault fault = fault_of(SPEC_NETWORK_CHAOS, SPEC_ACTION_DELAY, 3, 0, 0);
    fault.delay = (struct dist){.kind = DIST_CONSTANT, .a = 15 * MS};
    fault.reorder = (struct spec_reorder){.probability = RNG_ALWAYS / 4, .gap = 1};
    CHECK(is_near(share_of(fault, false), 750, 10));
    CHECK(gaps.overtaken > 3000);
    fault.reorder.gap = 10; /* one in ten at most */
    CHECK(share_of(fault, false) > 900);
    CHECK(gaps.overtaken > 1000);
    share_of(fault, true);
    CHECK_EQUAL(gaps.overtaken, 0);
}
