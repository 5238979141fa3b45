/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Faults triggered by a node's events, and faults that reuse another fault's targets. */
#include "tests/unit/scripted_model.h"

#include "sim/fault/fault.h"

#define MS NS_PER_MS

/* Every 10 ms a node reaches a probe, says that it has a snapshot, and syncs a file; at 50 ms n2
 * comes to lead. */
static void timer_tells(struct sq_env *env, uint64_t tag)
{
    sq_file file;
    env->trace->sometimes(env, "test.tick");
    env->trace->see(env, SQ_SEE_SNAPSHOT, tag, 0, 0, NULL);
    env->trace->role(env, env->self == 1 && tag >= 5 ? SQ_ROLE_LEADER : SQ_ROLE_FOLLOWER);
    env->clock->start(env, 10 * MS, tag + 1);
    if (env->disk->open(env, "log1", SQ_OPEN_CREATE, &file) == SQ_OK) {
        env->disk->write(env, file, "text", 4, 0);
        note(env, env->disk->sync(env, file) == SQ_OK ? 0 : tag);
        env->disk->close(env, file);
    }
}

static const struct script teller = {.boot = boot_with_timer, .timer = timer_tells};

/* What strikes when `kind` has happened: on the node where it did. */
static struct spec_fault waiting(enum spec_fault_kind kind, enum spec_fault_action action,
                                 struct spec_event when)
{
    struct spec_fault fault = fault_of(kind, action, UINT64_MAX, 0, 100);
    fault.has_at = false;
    fault.selector.as = SPEC_AS_EVENT;
    fault.when = when;
    if (node_set_is_empty(&when.selector.nodes)) {
        fault.when.selector.nodes = node_set_all();
    }
    return fault;
}

static struct world *run_with(struct world_fixture *fixture, struct spec_fault *list,
                              uint32_t count)
{
    struct world *world = begin(fixture, 3, teller);
    fixture->spec.faults = list;
    fixture->spec.fault_count = count;
    run(world, fixture, 1, NS_PER_S);
    return world;
}

TEST(fault_event, a_fault_strikes_once_where_and_when_its_event_has_happened)
{
    static const struct {
        struct spec_event when;
        const char *target;
        int64_t ms;
    } cases[] = {
        {{.kind = SPEC_EVENT_PROBE, .name = "test.tick", .count = 1}, "n1", 10},
        {{.kind = SPEC_EVENT_PROBE, .name = "test.tick", .count = 5}, "n2", 20},
        {{.kind = SPEC_EVENT_PROBE, .name = "test.tick", .count = 5, .selector.nodes = {{4}}},
         "n3",
         50},
        {{.kind = SPEC_EVENT_ROLE, .what = SQ_ROLE_LEADER, .count = 1}, "n2", 50},
        {{.kind = SPEC_EVENT_SEEN, .what = SQ_SEE_SNAPSHOT, .count = 3}, "n3", 10},
        {{.kind = SPEC_EVENT_FSYNC, .name = "log*", .count = 3, .after_ns = 25 * MS}, "n3", 35},
        {{.kind = SPEC_EVENT_IO, .name = "log*", .count = 7}, "n1", 10},
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct world_fixture fixture;
        struct spec_fault fault = waiting(SPEC_NODE_CHAOS, SPEC_ACTION_PAUSE, cases[i].when);
        struct world *world = run_with(&fixture, &fault, 1);
        REQUIRE(fault_count == 2); /* its beginning and its end */
        CHECK_TEXT(fault_targets[0], cases[i].target);
        CHECK_EQUAL(faults[0].start / MS, cases[i].ms);
        CHECK_EQUAL(faults[1].end / MS, cases[i].ms + 100);
        world_free(world);
    }
}

/* It lasts for 100 ms; then three nodes tick at once, and 10 ms later one of them again. */
TEST(fault_event, a_fault_may_wait_again_when_it_is_over)
{
    struct world_fixture fixture;
    const struct spec_event when = {
        .kind = SPEC_EVENT_PROBE, .name = "test.tick", .count = 4, .is_repeated = true};
    struct spec_fault fault = waiting(SPEC_TIME_CHAOS, SPEC_ACTION_CLOCK, when);
    fault.until_ns = 500 * MS;
    struct world *world = run_with(&fixture, &fault, 1);
    REQUIRE(fault_count == 10);
    for (uint32_t i = 0; i < 5; i++) {
        CHECK_EQUAL(faults[(size_t)2 * i].start / MS, 20 + (int64_t)i * 110);
    }
    world_free(world);
}

TEST(fault_event, only_what_happens_within_the_span_counts)
{
    struct world_fixture fixture;
    const struct spec_event when = {.kind = SPEC_EVENT_PROBE, .name = "test.tick", .count = 4};
    struct spec_fault fault = waiting(SPEC_NODE_CHAOS, SPEC_ACTION_PAUSE, when);
    fault.from_ns = 95 * MS;
    struct world *world = run_with(&fixture, &fault, 1);
    REQUIRE(fault_count == 2);
    CHECK_EQUAL(faults[0].start / MS, 110);
    world_free(world);
    fault.until_ns = 105 * MS;
    world = run_with(&fixture, &fault, 1);
    CHECK_EQUAL(fault_count, 0);
    CHECK_EQUAL(fault_counts(world->faults)[0].reach, FAULT_WAITED);
    world_free(world);
}

TEST(fault_event, a_failing_disk_hits_the_very_sync_that_it_waited_for)
{
    struct world_fixture fixture;
    const struct spec_event when = {
        .kind = SPEC_EVENT_FSYNC, .name = "log*", .count = 7, .selector.nodes = {{1}}};
    struct spec_fault fault = waiting(SPEC_IO_CHAOS, SPEC_ACTION_IO_FAULT, when);
    fault.duration.a = MS;
    fault.methods = SPEC_IO_SYNC;
    struct world *world = run_with(&fixture, &fault, 1);
    uint32_t failed = 0;
    for (uint32_t i = 0; i < note_count; i++) {
        failed += notes[i].what != 0;
        CHECK(notes[i].what == 0 || (notes[i].what == 7 && notes[i].node == 0));
    }
    CHECK_EQUAL(failed, 1);
    world_free(world);
}

TEST(fault_event, of_mode_each_every_node_waits_for_its_own)
{
    struct world_fixture fixture;
    const struct spec_event when = {.kind = SPEC_EVENT_PROBE, .name = "test.tick", .count = 4};
    struct spec_fault fault = waiting(SPEC_NODE_CHAOS, SPEC_ACTION_PAUSE, when);
    fault.mode = SPEC_MODE_EACH;
    struct world *world = run_with(&fixture, &fault, 1);
    REQUIRE(fault_count == 6);
    for (uint32_t i = 0; i < 3; i++) {
        CHECK_EQUAL(faults[i].start / MS, 40);
    }
    world_free(world);
}

/* Makes a file, syncs its name and writes four bytes that it never syncs; notes what the next life
 * finds, a byte more. */
static enum sq_status boot_writes(struct sq_env *env)
{
    sq_file file = 0;
    uint64_t size = 0;
    const bool is_first = env->incarnation == 1;
    const enum sq_status status = env->disk->open(env, "log", is_first ? SQ_OPEN_CREATE : 0, &file);
    if (is_first) {
        env->disk->sync_dir(env);
        env->disk->write(env, file, "text", 4, 0);
    } else if (status == SQ_OK && env->disk->size(env, file, &size) == SQ_OK) {
        note(env, size + 1);
    } else {
        note(env, 0);
    }
    return SQ_OK;
}

TEST(fault_event, each_seed_crashes_after_another_io_with_another_image)
{
    /* After the file was made its name is there or not, after its sync it is there, and after the
     * write it has content or not. */
    static const struct {
        uint64_t seed;
        uint64_t found;
    } cases[] = {{1, 0}, {2, 1}, {9, 1}, {10, 5}};
    for (uint32_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct world_fixture fixture;
        struct world *world = begin(&fixture, 1, (struct script){.boot = boot_writes});
        struct spec_fault fault = fault_of(SPEC_NODE_CHAOS, SPEC_ACTION_POWER_LOSS, 1, 0, 100);
        fault.has_at = false;
        fault.is_every_io = true;
        fault.when = (struct spec_event){
            .kind = SPEC_EVENT_IO, .name = "*", .count = 1, .selector.nodes = {{1}}};
        fixture.spec.faults = &fault;
        fixture.spec.fault_count = 1;
        run(world, &fixture, cases[i].seed, NS_PER_S);
        REQUIRE(note_count == 1);
        CHECK_EQUAL(notes[0].what, cases[i].found);
        world_free(world);
    }
}

/* The file is made, its name is synced, and it gets content; after each the next states. The last
 * seed comes too late. */
TEST(fault_event, each_seed_leaves_another_state_of_one_history)
{
    static const uint64_t found[] = {0, 1, 0, 1, 1, 5};
    for (uint64_t seed = 1; seed <= ARRAY_COUNT(found) + 1; seed++) {
        struct world_fixture fixture;
        struct world *world = begin(&fixture, 1, (struct script){.boot = boot_writes});
        struct spec_fault fault = fault_of(SPEC_NODE_CHAOS, SPEC_ACTION_POWER_LOSS, 1, 0, 100);
        fault.has_at = false;
        fault.is_every_io = true;
        fault.is_every_state = true;
        fault.survival = SPEC_SURVIVAL_CHOSEN;
        fault.when = (struct spec_event){
            .kind = SPEC_EVENT_IO, .name = "*", .count = 1, .selector.nodes = {{1}}};
        fixture.spec.has_one_history = true;
        fixture.spec.faults = &fault;
        fixture.spec.fault_count = 1;
        run(world, &fixture, seed, NS_PER_S);
        CHECK_EQUAL(world->seed, 1);
        CHECK_EQUAL(note_count, seed <= ARRAY_COUNT(found) ? 1 : 0);
        CHECK(note_count == 0 || notes[0].what == found[seed - 1]);
        world_free(world);
    }
}

/* What nobody waits for nobody looks at, and waiting in vain changes nothing. */
TEST(fault_event, it_costs_nothing_where_it_is_absent_or_never_happens)
{
    struct world_fixture fixture;
    struct world *world = run_with(&fixture, NULL, 0);
    const uint64_t digest = world_digest(world);
    CHECK_EQUAL(world->awaited, 0);
    world_free(world);
    const struct spec_event when = {.kind = SPEC_EVENT_FSYNC, .name = "snapshot*", .count = 1};
    struct spec_fault fault = waiting(SPEC_NODE_CHAOS, SPEC_ACTION_KILL, when);
    world = run_with(&fixture, &fault, 1);
    CHECK(world->awaited != 0);
    CHECK_EQUAL(world_digest(world), digest);
    world_free(world);
}

TEST(fault_event, a_fault_strikes_the_same_nodes_as_another_one)
{
    for (uint64_t seed = 1; seed <= 8; seed++) {
        struct spec_fault list[] = {
            fault_of(SPEC_TIME_CHAOS, SPEC_ACTION_CLOCK, UINT64_MAX, 100, 50),
            fault_of(SPEC_NODE_CHAOS, SPEC_ACTION_PAUSE, UINT64_MAX, 200, 50)};
        struct world_fixture fixture;
        struct world *world = begin(&fixture, 5, teller);
        list[0].mode = SPEC_MODE_ONE;
        list[0].name = "first";
        list[1].selector.as = "first";
        fixture.spec.faults = list;
        fixture.spec.fault_count = 2;
        run(world, &fixture, seed, NS_PER_S);
        REQUIRE(fault_count == 4);
        CHECK_TEXT(fault_targets[2], fault_targets[0]);
        world_free(world);
    }
}

TEST(fault_event, nobody_is_struck_in_place_of_whom_another_fault_has_not_struck)
{
    struct spec_fault list[] = {fault_of(SPEC_TIME_CHAOS, SPEC_ACTION_CLOCK, 1, 5000, 50),
                                fault_of(SPEC_NODE_CHAOS, SPEC_ACTION_PAUSE, UINT64_MAX, 200, 50)};
    struct world_fixture fixture;
    list[0].name = "first";
    list[1].selector.as = "first";
    struct world *world = run_with(&fixture, list, 2);
    CHECK_EQUAL(fault_count, 0);
    CHECK_EQUAL(fault_counts(world->faults)[1].reach, FAULT_NO_NODE);
    world_free(world);
}
