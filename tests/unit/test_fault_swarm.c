/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Swarm testing: each seed's choice of faults, of their strength, and of the nodes they spare. */
#include "tests/unit/scripted_model.h"
#include "tests/unit/snapshot.h"

#include "sim/base/text.h"
#include "sim/fault/fault.h"

#define MS NS_PER_MS

/* Strikes again and again, one node at a time. */
static struct spec_fault often(enum spec_fault_kind kind, enum spec_fault_action action)
{
    struct spec_fault fault = fault_of(kind, action, UINT64_MAX, 0, 20);
    fault.has_at = false;
    fault.mode = SPEC_MODE_ONE;
    fault.every = (struct dist){.kind = DIST_EXPONENTIAL, .a = 50 * MS};
    fault.is_swarm = true;
    return fault;
}

static uint64_t victims(void)
{
    uint64_t struck = 0;
    for (uint32_t i = 0; i < fault_count; i++) {
        struck |= UINT64_C(1) << (fault_targets[i][1] - '1'); /* "n1" */
    }
    return struck;
}

TEST(fault_swarm, one_quorum_stays_intact_and_each_seed_has_its_own)
{
    struct spec_fault list[] = {often(SPEC_NODE_CHAOS, SPEC_ACTION_KILL),
                                often(SPEC_NODE_CHAOS, SPEC_ACTION_PAUSE)};
    struct world_fixture fixture;
    struct world *world = begin(&fixture, 5, (struct script){0});
    uint64_t struck = 0;
    uint32_t idle = 0;
    list[1].name = "other";
    fixture.spec.faults = list;
    fixture.spec.fault_count = 2;
    fixture.spec.is_quorum_spared = true;
    for (uint64_t seed = 1; seed <= 32; seed++) {
        run(world, &fixture, seed, 2 * NS_PER_S);
        CHECK(__builtin_popcountll(victims()) <= 2);
        struck |= victims();
        idle += fault_count == 0;
    }
    CHECK_EQUAL(struck, 31);
    CHECK(idle > 0); /* both coins */
    CHECK(idle < 20);
    fixture.spec.is_quorum_spared = false;
    run(world, &fixture, 3, 10 * NS_PER_S);
    REQUIRE(fault_count > 0);
    CHECK(victims() == 31);
    world_free(world);
}

/* Uniform up to the strength that is asked for: a quarter on average. */
TEST(fault_swarm, the_seed_draws_how_often_a_fault_strikes)
{
    struct spec_fault fault = often(SPEC_NODE_CHAOS, SPEC_ACTION_PAUSE);
    struct world_fixture fixture;
    struct world *world = begin(&fixture, 3, (struct script){0});
    uint32_t least = UINT32_MAX;
    uint32_t most = 0;
    fixture.spec.faults = &fault;
    fixture.spec.fault_count = 1;
    fault.strength = RNG_ALWAYS / 2;
    for (uint64_t seed = 1; seed <= 32; seed++) {
        run(world, &fixture, seed, 9 * NS_PER_S);
        least = fault_count > 0 && fault_count < least ? fault_count : least;
        most = fault_count > most ? fault_count : most;
    }
    CHECK(most > 3 * least);
    CHECK(most < 2 * 9000 / 100); /* told twice, every 100 ms at the most */
    world_free(world);
}

TEST(fault_swarm, what_was_drawn_is_told)
{
    struct spec_fault fault = often(SPEC_NODE_CHAOS, SPEC_ACTION_PAUSE);
    struct world_fixture fixture;
    struct world *world = begin(&fixture, 1, (struct script){0});
    struct text text;
    uint32_t on = 0;
    text_init(&text);
    fixture.spec.faults = &fault;
    fixture.spec.fault_count = 1;
    for (uint64_t seed = 1; seed <= 8; seed++) {
        run(world, &fixture, seed, NS_PER_S);
        text_clear(&text);
        fault_tell_swarm(world->faults, &text);
        CHECK_SNAPSHOT(text_of(&text));
        CHECK_EQUAL(strcmp(text_of(&text), "test") == 0, fault_count > 0);
        on += fault_count > 0;
    }
    CHECK(on > 0);
    CHECK(on < 8);
    fixture.spec.is_quorum_spared = true;
    run(world, &fixture, 1, NS_PER_S);
    text_clear(&text);
    fault_tell_swarm(world->faults, &text);
    CHECK(strstr(text_of(&text), "; spares n1") != NULL);
    CHECK_EQUAL(fault_count, 0);
    text_release(&text);
    world_free(world);
}
