/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Clocks that jump or stop, and their effect on a node's timers and pauses. */
#include "tests/unit/scripted_model.h"

#include "sim/base/time.h"

#define MS NS_PER_MS

/* ------------------------------------------------------------------- one timer and one sleeper */

static void timer_notes(struct sq_env *env, uint64_t tag)
{
    note(env, tag);
}

static void sleeper(struct sq_env *env, void *)
{
    env->clock->sleep(env, 1000 * MS);
    note(env, 2);
}

/* Both are over after a second; a third timer, which is moved, after two. */
static enum sq_status boot_waits(struct sq_env *env)
{
    env->fiber->spawn(env, sleeper, NULL);
    env->clock->start(env, 1000 * MS, 1);
    const sq_timer moved = env->clock->start(env, 100 * MS, 3);
    env->clock->rearm(env, moved, 2000 * MS);
    return SQ_OK;
}

static const struct script waiting = {.boot = boot_waits, .timer = timer_notes};

static int64_t time_of(uint64_t what)
{
    for (uint32_t i = 0; i < note_count; i++) {
        if (notes[i].what == what) {
            return notes[i].time / MS;
        }
    }
    return -1;
}

/* When each of them is over; -1: not within ten seconds. */
static void check_times(struct spec_fault fault, int64_t timer_ms, int64_t sleep_ms,
                        int64_t moved_ms)
{
    struct world_fixture fixture;
    struct world *world = begin(&fixture, 1, waiting);
    fixture.spec.faults = &fault;
    fixture.spec.fault_count = 1;
    run(world, &fixture, 1, 9999 * MS);
    CHECK_EQUAL(time_of(1), timer_ms);
    CHECK_EQUAL(time_of(2), sleep_ms);
    CHECK_EQUAL(time_of(3), moved_ms);
    CHECK_EQUAL(note_count, 3);
    world_free(world);
}

TEST(fault_clock, timers_wait_while_the_clock_stands_still)
{
    check_times(fault_of(SPEC_TIME_CHAOS, SPEC_ACTION_STOP, 1, 400, 3000), 4000, 4000, 5000);
    check_times(fault_of(SPEC_NODE_CHAOS, SPEC_ACTION_SUSPEND, 1, 400, 3000), 4000, 4000, 5000);
    /* A process that is stopped finds them over when it goes on. */
    check_times(fault_of(SPEC_NODE_CHAOS, SPEC_ACTION_PAUSE, 1, 400, 3000), 3400, 3400, 3400);
}

TEST(fault_clock, a_slewed_clock_makes_up_for_it)
{
    struct spec_fault fault = fault_of(SPEC_TIME_CHAOS, SPEC_ACTION_STOP, 1, 400, 3000);
    fault.catch_up = SPEC_CATCH_UP_SLEW;
    check_times(fault, 3953, 3953, 4876); /* 3400 + 600 * 12 / 13 */
}

TEST(fault_clock, timers_follow_the_monotonic_clock_and_not_the_date)
{
    struct spec_fault fault = fault_of(SPEC_TIME_CHAOS, SPEC_ACTION_CLOCK, 1, 400, 10000);
    fault.clock_offset_ns = 1500 * MS;
    check_times(fault, 1000, 1000, 2000);
    fault.jumps_monotonic = true;
    check_times(fault, 400, 400, 500);
    fault.clock_offset_ns = -1500 * MS;
    check_times(fault, 2500, 2500, 3500);
    fault.duration.a = 1000 * MS;
    check_times(fault, 1400, 1400, 2000); /* what it has lost it gets back */
}

/* ------------------------------------------------------------------------------- what is shown */

static const struct script idle = {0};

TEST(fault_clock, a_strobe_sets_the_clock_back_and_forth_and_then_right)
{
    static const struct {
        int64_t at_ms;
        int64_t ahead_ms;
    } cases[] = {{99, 0}, {101, 5000}, {151, 0}, {201, 5000}, {219, 5000}, {221, 0}, {300, 0}};
    struct spec_fault fault = fault_of(SPEC_TIME_CHAOS, SPEC_ACTION_STROBE, 3, 100, 120);
    fault.clock_offset_ns = 5000 * MS;
    fault.strobe_ns = 50 * MS;
    struct world_fixture fixture;
    struct world *world = begin(&fixture, 3, idle);
    fixture.spec.faults = &fault;
    fixture.spec.fault_count = 1;
    reset(world, &fixture, 1);
    for (uint32_t i = 0; i < ARRAY_COUNT(cases); i++) {
        const int64_t now = cases[i].at_ms * MS;
        world_run(world, now, UINT64_MAX);
        for (sq_node node = 0; node < 3; node++) {
            const int64_t ahead = node == 2 ? 0 : cases[i].ahead_ms * MS;
            CHECK_EQUAL(clock_realtime(&world->nodes[node].clock, now),
                        TIME_EPOCH_NS + now + ahead);
            CHECK_EQUAL(clock_monotonic(&world->nodes[node].clock, now), now);
        }
    }
    world_free(world);
}

/* Stopped from 100 ms to 300 ms, and suspended from 200 ms to 500 ms. */
TEST(fault_clock, of_several_that_stop_a_clock_the_last_lets_it_go)
{
    struct spec_fault list[] = {fault_of(SPEC_TIME_CHAOS, SPEC_ACTION_STOP, 1, 100, 200),
                                fault_of(SPEC_NODE_CHAOS, SPEC_ACTION_SUSPEND, 1, 200, 300)};
    struct world_fixture fixture;
    struct world *world = begin(&fixture, 1, idle);
    fixture.spec.faults = list;
    fixture.spec.fault_count = 2;
    run(world, &fixture, 1, 499 * MS);
    const struct clock *clock = &world->nodes[0].clock;
    CHECK_EQUAL(clock_monotonic(clock, 499 * MS), 100 * MS);
    CHECK_EQUAL(clock_realtime(clock, 499 * MS), TIME_EPOCH_NS + 100 * MS);
    world_run(world, 600 * MS, UINT64_MAX);
    CHECK_EQUAL(clock_monotonic(clock, 600 * MS), 200 * MS);
    CHECK_EQUAL(clock_realtime(clock, 600 * MS), TIME_EPOCH_NS + 600 * MS);
    world_free(world);
}

/* ------------------------------------------------------------------------------ suspended hosts */

static void timer_sends(struct sq_env *env, uint64_t tag)
{
    send_text(env, 1 - env->self, "x");
    env->clock->start(env, 10 * MS, tag);
}

static void deliver_notes(struct sq_env *env, sq_node, const void *, size_t)
{
    note(env, 1);
}

static const struct script senders = {
    .boot = boot_with_timer, .timer = timer_sends, .deliver = deliver_notes};

/* A stopped process finds in its inbox what came meanwhile; a machine that was away does not. */
TEST(fault_clock, a_suspended_host_hears_nothing)
{
    static const enum spec_fault_action actions[] = {SPEC_ACTION_PAUSE, SPEC_ACTION_SUSPEND};
    static const uint32_t heard[] = {59, 39};
    for (uint32_t i = 0; i < ARRAY_COUNT(actions); i++) {
        struct spec_fault fault = fault_of(SPEC_NODE_CHAOS, actions[i], 1, 205, 200);
        struct world_fixture fixture;
        struct world *world = begin(&fixture, 2, senders);
        fixture.spec.faults = &fault;
        fixture.spec.fault_count = 1;
        run(world, &fixture, 1, 599 * MS);
        CHECK_EQUAL(notes_of(0), heard[i]);
        world_free(world);
    }
}

/* Killed at 200 ms, and without power from 300 ms to 400 ms, while it is suspended until 500 ms. */
TEST(fault_clock, nothing_starts_on_a_suspended_host)
{
    struct spec_fault list[] = {fault_of(SPEC_NODE_CHAOS, SPEC_ACTION_SUSPEND, 1, 100, 400),
                                fault_of(SPEC_NODE_CHAOS, SPEC_ACTION_KILL, 1, 200, 50),
                                fault_of(SPEC_NODE_CHAOS, SPEC_ACTION_POWER_LOSS, 1, 300, 100)};
    struct world_fixture fixture;
    struct world *world = begin(&fixture, 1, idle);
    fixture.spec.faults = list;
    fixture.spec.fault_count = 3;
    run(world, &fixture, 1, 499 * MS);
    CHECK_EQUAL(world->nodes[0].state, NODE_DOWN);
    world_run(world, 501 * MS, UINT64_MAX);
    CHECK_EQUAL(world->nodes[0].state, NODE_UP);
    CHECK_EQUAL(world->nodes[0].env.incarnation, 2);
    CHECK(!world->nodes[0].is_paused);
    CHECK_EQUAL(clock_monotonic(&world->nodes[0].clock, 501 * MS), MS);
    world_free(world);
}
