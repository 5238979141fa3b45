/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Known bugs respect the order of events, also for a check that reports at the end of the run. */
#include "tests/unit/judge_fixture.h"

static struct fixture f;

static void start(struct spec_known known)
{
    fixture_init(&f, 3);
    fixture_add_check(&f, SPEC_ALWAYS, "linearizable");
    f.known[0] = known;
    f.spec.known_count = 1;
    fixture_begin(&f);
}

static void lose_write(uint64_t key)
{
    fixture_write(&f, key, 7 + key, SQ_OUTCOME_OK);
    fixture_read(&f, key, 0);
}

static void lose_power(void)
{
    fixture_life(&f, 0, SQ_LIFE_POWER);
}

static void corrupt(void)
{
    fixture_tick(&f);
    f.observer->on_always(f.observer->context, 0, f.now, f.event, "corrupt", "bad checksum");
}

static bool is_accepted(void)
{
    const bool has_failed = fixture_finish(&f) == VERDICT_FAIL;
    CHECK(result_find_violation(&f.result, "linearizable") != NULL);
    fixture_release(&f);
    return !has_failed;
}

TEST(known, the_event_must_precede_the_violation)
{
    const struct spec_known known = {.signature = "linearizable", .after = "node.lost-power"};
    start(known);
    lose_power();
    lose_write(1);
    lose_power();
    CHECK(is_accepted());
    start(known);
    lose_write(2);
    lose_power();
    lose_write(1);
    CHECK(!is_accepted());
}

TEST(known, the_cause_must_precede_its_consequence)
{
    const char *consequences[] = {"linearizable"};
    const struct spec_known known = {
        .signature = "corrupt", .consequences = consequences, .consequence_count = 1};
    start(known);
    corrupt();
    lose_write(1);
    CHECK(is_accepted());
    start(known);
    lose_write(1);
    corrupt();
    CHECK(!is_accepted());
}
