/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A simulation of a thousand nodes: faults affect the specified nodes and cut the specified links.
 * Each node greets the next one, and the one opposite it on the ring. */
#include "tests/unit/scripted_model.h"
#include "tests/unit/snapshot.h"

#include "sim/worker/trace_format.h"

#define MS    NS_PER_MS
#define NODES 1000

/* What each node hears while the fault is there: from its own side, and from the other one. */
static struct {
    uint32_t own;
    uint32_t other;
} heard[NODES];
static struct node_set side;

static enum sq_status boot_greets(struct sq_env *env)
{
    env->clock->start(env, 100 * MS, 1);
    return SQ_OK;
}

static void timer_greets(struct sq_env *env, uint64_t tag)
{
    const struct sq_buffer number = {&tag, sizeof(tag)};
    env->net->send(env, (env->self + 1) % NODES, &number, 1);
    env->net->send(env, (env->self + NODES / 2) % NODES, &number, 1);
    env->clock->start(env, 100 * MS, tag + 1);
}

static void deliver_counts(struct sq_env *env, sq_node from, const void *data, size_t size)
{
    uint64_t number = 0;
    REQUIRE(size == sizeof(number));
    memcpy(&number, data, size);
    if (number == 3) { /* sent at 300 ms */
        const bool is_own = node_set_has(&side, from) == node_set_has(&side, env->self);
        heard[env->self].own += is_own;
        heard[env->self].other += !is_own;
    }
}

static const struct script greeter = {
    .boot = boot_greets, .timer = timer_greets, .deliver = deliver_counts};

/* From 250 to 350 ms. */
static void run_fault(struct spec_fault fault)
{
    struct world_fixture fixture;
    struct world *world = begin(&fixture, NODES, greeter);
    memset(heard, 0, sizeof(heard));
    fixture.spec.faults = &fault;
    fixture.spec.fault_count = 1;
    run(world, &fixture, 1, 500 * MS);
    world_free(world);
}

static uint32_t sum_heard(bool is_own)
{
    uint32_t sum = 0;
    for (sq_node node = 0; node < NODES; node++) {
        sum += is_own ? heard[node].own : heard[node].other;
    }
    return sum;
}

/* Of the ring two links lead from one side to the other; all that lead across the ring do. */
TEST(wide, a_partition_cuts_all_links_between_the_sides_and_no_other)
{
    struct spec_fault fault = fault_of(SPEC_NETWORK_CHAOS, SPEC_ACTION_PARTITION, 0, 250, 100);
    side = node_set_range(300, NODES / 2);
    fault.selector.nodes = side;
    run_fault(fault);
    CHECK_EQUAL(sum_heard(false), 0);
    CHECK_EQUAL(sum_heard(true), NODES - 2);
    fault.direction = SPEC_DIRECTION_TO; /* what the selected nodes send is lost */
    run_fault(fault);
    CHECK_EQUAL(sum_heard(true), NODES - 2);
    CHECK_EQUAL(sum_heard(false), NODES / 2 + 1);
    CHECK_EQUAL(heard[300].other, 2); /* from n300 and n801 */
    CHECK_EQUAL(heard[800].other, 0);
}

TEST(wide, a_kill_strikes_the_nodes_that_are_selected)
{
    struct spec_fault fault = fault_of(SPEC_NODE_CHAOS, SPEC_ACTION_KILL, 0, 250, 100);
    fault.selector.nodes = node_set_range(63, 2);
    node_set_add(&fault.selector.nodes, 999);
    run_fault(fault);
    CHECK_EQUAL(lives_of(63, SQ_LIFE_CRASH), 1);
    CHECK_EQUAL(lives_of(64, SQ_LIFE_CRASH), 1);
    CHECK_EQUAL(lives_of(999, SQ_LIFE_CRASH), 1);
    CHECK_EQUAL(lives_of(65, SQ_LIFE_CRASH) + lives_of(0, SQ_LIFE_CRASH), 0);
    CHECK_TEXT(fault_targets[0], "n64,n65,n1000");
}

TEST(wide, of_many_names_the_first_are_told)
{
    struct text text;
    text_init(&text);
    trace_add_target(&text, "n1,n2 | n3");
    CHECK_TEXT(text_of(&text), "n1,n2 | n3");
    text_clear(&text);
    trace_add_target(&text, "a,b,c,d,e,f,g,h,i,j,k,l,m,n,o,p,q | z");
    CHECK_SNAPSHOT(text_of(&text), "a,b,c,...", "17", " | z");
    text_release(&text);
}

/* Each by itself, with a stream of its own. */
TEST(wide, a_fault_strikes_each_of_hundreds)
{
    struct spec_fault fault = fault_of(SPEC_NODE_CHAOS, SPEC_ACTION_RESTART, 0, 250, 0);
    fault.mode = SPEC_MODE_EACH;
    fault.selector.nodes = node_set_range(500, 300);
    run_fault(fault);
    for (sq_node node = 0; node < NODES; node++) {
        CHECK_EQUAL(lives_of(node, SQ_LIFE_CRASH), node >= 500 && node < 800 ? 1 : 0);
    }
}
