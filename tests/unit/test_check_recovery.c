/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Replica recovery checks: replicas catch up, and a leader remains until the end. */
#include "tests/unit/judge_fixture.h"
#include "tests/unit/snapshot.h"

static struct fixture f;

static void start(const char *check)
{
    fixture_start(&f, 3, check);
}

/* A fault from `from_s` to `until_s`, or for ever. */
static void strike(uint32_t id, int64_t from_s, int64_t until_s)
{
    f.now = from_s * NS_PER_S;
    fixture_fault(&f, id, f.now, INT64_MAX);
    if (until_s > 0) {
        f.now = until_s * NS_PER_S;
        fixture_fault(&f, id, from_s * NS_PER_S, f.now);
    }
}

static void apply(sq_node node, uint64_t first, uint64_t last)
{
    for (uint64_t i = first; i <= last; i++) {
        fixture_see(&f, node, SQ_SEE_APPLY, i, i, 0);
    }
}

/* ------------------------------------------------------------------------------------ caught up */

TEST(check_members_caught_up, whoever_has_all_that_was_committed_is_well)
{
    start("members-caught-up");
    apply(0, 1, 10);
    apply(1, 1, 10);
    apply(2, 1, 4);
    strike(0, 1, 2);
    apply(2, 5, 10);
    apply(0, 11, 20); /* what came later is not asked for */
    CHECK_EQUAL(fixture_finish_at(&f, 30 * NS_PER_S), VERDICT_PASS);
    CHECK_EQUAL(fixture_row(&f)->comparisons, 3);
    fixture_release(&f);
}

TEST(check_members_caught_up, whoever_lacks_an_entry_is_found)
{
    start("members-caught-up");
    apply(0, 1, 10);
    apply(1, 1, 10);
    apply(2, 1, 4);
    strike(0, 1, 2);
    apply(2, 5, 9);
    CHECK_EQUAL(fixture_finish_at(&f, 30 * NS_PER_S), VERDICT_FAIL);
    CHECK_SNAPSHOT(fixture_message(&f), "n3 ... 9 ... 10");
    fixture_release(&f);
}

TEST(check_members_caught_up, whoever_was_put_out_of_the_group_is_not_asked)
{
    start("members-caught-up");
    fixture_see(&f, 0, SQ_SEE_CONFIG, 3, 0x7, 0);
    apply(0, 1, 10);
    apply(1, 1, 10);
    apply(2, 1, 4);
    fixture_see(&f, 0, SQ_SEE_CONFIG, 2, 0x3, 0);
    fixture_see(&f, 0, SQ_SEE_COMMIT, 10, 1, 1);
    strike(0, 1, 2);
    CHECK_EQUAL(fixture_finish_at(&f, 30 * NS_PER_S), VERDICT_PASS);
    CHECK_EQUAL(fixture_row(&f)->comparisons, 2);
    fixture_release(&f);
}

TEST(check_members_caught_up, entries_that_are_no_commands_are_not_missed)
{
    start("members-caught-up");
    apply(0, 1, 10);
    fixture_see(&f, 0, SQ_SEE_COMMIT, 12, 2, 1); /* 11 is a command, 12 is none */
    strike(0, 1, 2);
    apply(0, 11, 11);
    apply(1, 1, 11);
    apply(2, 1, 10);
    CHECK_EQUAL(fixture_finish_at(&f, 30 * NS_PER_S), VERDICT_FAIL);
    CHECK_SNAPSHOT(fixture_message(&f), "n3 ... 10 ... 11");
    fixture_release(&f);
}

TEST(check_members_caught_up, a_snapshot_stands_for_the_entries_in_it)
{
    start("members-caught-up");
    apply(0, 1, 10);
    apply(1, 1, 10);
    strike(0, 1, 2);
    fixture_see(&f, 2, SQ_SEE_SNAPSHOT, 10, 1, 0);
    CHECK_EQUAL(fixture_finish_at(&f, 30 * NS_PER_S), VERDICT_PASS);
    fixture_release(&f);
}

TEST(check_members_caught_up, a_restart_begins_with_what_was_on_the_disk)
{
    start("members-caught-up");
    for (sq_node node = 0; node < 3; node++) {
        apply(node, 1, 10);
    }
    strike(0, 1, 2);
    fixture_life(&f, 2, SQ_LIFE_CRASH);
    fixture_life(&f, 2, SQ_LIFE_BOOT);
    fixture_see(&f, 2, SQ_SEE_RECOVERED, 6, 0, 0);
    CHECK_EQUAL(fixture_finish_at(&f, 30 * NS_PER_S), VERDICT_FAIL);
    CHECK_SNAPSHOT(fixture_message(&f), "n3 ... 6");
    fixture_release(&f);
}

TEST(check_members_caught_up, whoever_is_down_for_good_is_not_asked)
{
    struct spec_fault faults[1] = {{.name = "stall", .has_no_end = true}};
    start("members-caught-up");
    f.spec.faults = faults;
    f.spec.fault_count = 1;
    apply(0, 1, 10);
    apply(1, 1, 10);
    strike(0, 1, 0);
    fixture_life(&f, 2, SQ_LIFE_POWER);
    CHECK_EQUAL(fixture_finish_at(&f, 30 * NS_PER_S), VERDICT_PASS);
    CHECK_EQUAL(fixture_row(&f)->comparisons, 2);
    fixture_release(&f);
}

TEST(check_members_caught_up, a_fault_that_is_still_there_excuses_them)
{
    start("members-caught-up");
    apply(0, 1, 10);
    strike(0, 1, 0);
    CHECK_EQUAL(fixture_finish_at(&f, 30 * NS_PER_S), VERDICT_UNKNOWN);
    CHECK_SNAPSHOT(fixture_row(&f)->why);
    fixture_release(&f);
}

static enum verdict finish_stalled(const int64_t stalled_until_ns[3])
{
    const struct judge_end end = {.sim_ns = 30 * NS_PER_S, .stalled_until_ns = stalled_until_ns};
    judge_finish(f.judge, &end, &f.result);
    return f.result.verdict;
}

TEST(check_members_caught_up, tcp_backoff_excuses_only_the_ends_of_its_connection)
{
    for (sq_node lagging = 1; lagging < 3; lagging++) {
        start("members-caught-up");
        apply(0, 1, 10);
        apply(3 - lagging, 1, 10);
        strike(0, 1, 2);
        const int64_t stalled[3] = {f.spec.limit_ns, f.spec.limit_ns, 0};
        CHECK_EQUAL(finish_stalled(stalled), lagging == 1 ? VERDICT_UNKNOWN : VERDICT_FAIL);
        fixture_release(&f);
    }
}

/* --------------------------------------------------------------------------------------- leader */

static void elect(int64_t at_s, sq_node node, uint64_t term)
{
    f.now = at_s * NS_PER_S;
    fixture_see(&f, node, SQ_SEE_LEADER, term, 0, 0);
}

TEST(check_leader_stays, ten_time_outs_without_a_change_are_enough)
{
    start("leader-stays");
    elect(1, 0, 1);
    strike(0, 5, 6);
    elect(7, 1, 2);
    CHECK_EQUAL(fixture_finish_at(&f, 27 * NS_PER_S), VERDICT_PASS);
    CHECK_EQUAL(fixture_row(&f)->comparisons, 1);
    fixture_release(&f);
}

TEST(check_leader_stays, one_after_the_other_is_found)
{
    start("leader-stays");
    elect(1, 0, 1);
    strike(0, 5, 6);
    for (int64_t at = 7; at < 30; at += 4) {
        elect(at, at % 3, (uint64_t)at);
    }
    CHECK_EQUAL(fixture_finish_at(&f, 30 * NS_PER_S), VERDICT_FAIL);
    CHECK_SNAPSHOT(fixture_message(&f), "n1 ... 2.999s ... 10 ... 10s ... 6");
    fixture_release(&f);
}

TEST(check_leader_stays, the_time_out_is_that_of_the_model)
{
    static const struct sq_option options[] = {
        {.name = "pages", .type = SQ_OPTION_COUNT},
        {.name = "electionTimeout", .type = SQ_OPTION_DURATION}};
    static const struct sq_value values[] = {{.number = 7}, {.number = 200 * NS_PER_MS}};
    start("leader-stays");
    f.model.options = options;
    f.model.option_count = 2;
    f.group.options = values;
    elect(1, 0, 1);
    strike(0, 5, 6);
    elect(27, 1, 2);
    CHECK_EQUAL(fixture_finish_at(&f, 30 * NS_PER_S), VERDICT_PASS);
    fixture_release(&f);
}

TEST(check_leader_stays, a_leader_that_died_without_a_successor_is_found)
{
    start("leader-stays");
    elect(1, 0, 1);
    strike(0, 5, 6);
    fixture_life(&f, 0, SQ_LIFE_CRASH);
    CHECK_EQUAL(fixture_finish_at(&f, 30 * NS_PER_S), VERDICT_FAIL);
    CHECK_SNAPSHOT(fixture_message(&f));
    fixture_release(&f);
}

TEST(check_leader_stays, a_leader_of_an_older_term_is_none)
{
    start("leader-stays");
    elect(1, 0, 3);
    elect(25, 1, 2);
    CHECK_EQUAL(fixture_finish_at(&f, 30 * NS_PER_S), VERDICT_PASS);
    fixture_release(&f);
}

TEST(check_leader_stays, too_little_time_decides_nothing)
{
    start("leader-stays");
    elect(1, 0, 1);
    strike(0, 14, 15);
    elect(22, 1, 2);
    CHECK_EQUAL(fixture_finish_at(&f, 30 * NS_PER_S), VERDICT_UNKNOWN);
    CHECK_SNAPSHOT(fixture_row(&f)->why);
    fixture_release(&f);
}
