/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Convergence checks: replicas with the same updates have the same state, and all finally agree. */
#include "tests/unit/judge_fixture.h"
#include "tests/unit/snapshot.h"

static struct fixture f;

static void start(void)
{
    fixture_start(&f, 3, "convergence");
}

static void stored(sq_node node, uint64_t key, uint64_t value, bool is_kept)
{
    fixture_see(&f, node, SQ_SEE_STORED, key, value, is_kept ? 1 : 0);
}

TEST(check_convergence, all_replicas_must_be_at_one_position_with_one_content_in_the_end)
{
    start();
    fixture_see(&f, 0, SQ_SEE_STATE, 5, 50, 0);
    fixture_see(&f, 1, SQ_SEE_STATE, 4, 40, 0);
    fixture_see(&f, 1, SQ_SEE_STATE, 5, 50, 0);
    CHECK_SOUND(&f);
    start();
    fixture_see(&f, 0, SQ_SEE_STATE, 5, 50, 0);
    fixture_see(&f, 1, SQ_SEE_STATE, 4, 40, 0);
    fixture_finish(&f);
    CHECK_SNAPSHOT(fixture_message(&f),
                   "n2 ... 0000000000000028 ... 4 ... n1 ... 0000000000000032 ... 5");
    fixture_release(&f);
    start();
    fixture_see(&f, 0, SQ_SEE_STATE, 5, 50, 0);
    fixture_see(&f, 1, SQ_SEE_STATE, 5, 51, 0);
    CHECK_BROKEN(&f, "convergence");
}

TEST(check_convergence, the_same_writes_in_another_order_leave_the_same)
{
    start();
    stored(0, 7, 10, true);
    stored(0, 7, 11, true);
    stored(1, 7, 11, true);
    stored(1, 7, 10, false);
    stored(1, 7, 10, false); /* once more, which changes nothing */
    CHECK_SOUND(&f);
    start();
    stored(0, 7, 10, true);
    stored(0, 7, 11, true);
    stored(1, 7, 11, true);
    stored(1, 7, 10, true); /* the last to come wins */
    CHECK(judge_first_violation(f.judge) != NULL);
    fixture_finish(&f);
    CHECK_SNAPSHOT(fixture_message(&f), "n2 ... 10 ... 7 ... 11");
    fixture_release(&f);
}

TEST(check_convergence, who_got_the_same_updates_holds_the_same_at_once)
{
    start();
    fixture_see(&f, 0, SQ_SEE_STATE, 1, 50, 7);
    fixture_see(&f, 1, SQ_SEE_STATE, 1, 60, 8); /* another one */
    fixture_see(&f, 0, SQ_SEE_STATE, 2, 70, 15);
    fixture_see(&f, 1, SQ_SEE_STATE, 2, 70, 15);
    fixture_see(&f, 2, SQ_SEE_STATE, 2, 70, 15);
    CHECK_SOUND(&f);
    start();
    fixture_see(&f, 0, SQ_SEE_STATE, 1, 50, 7);
    fixture_see(&f, 1, SQ_SEE_STATE, 1, 51, 7);
    CHECK(judge_first_violation(f.judge) != NULL);
    fixture_finish(&f);
    CHECK_SNAPSHOT(fixture_message(&f), "n2 ... 0000000000000033 ... 0000000000000032");
    fixture_release(&f);
}

TEST(check_convergence, what_reached_one_replica_must_reach_the_others)
{
    start();
    stored(0, 7, 10, true);
    stored(1, 7, 10, true);
    stored(1, 7, 11, true);
    stored(1, 8, 12, true);
    fixture_finish(&f);
    CHECK_SNAPSHOT(fixture_message(&f), "n2 ... 11 ... 7 ... n1 ... 10");
    fixture_release(&f);
}

TEST(check_convergence, who_is_down_or_put_out_is_not_asked)
{
    start();
    fixture_see(&f, 0, SQ_SEE_STATE, 5, 50, 0);
    fixture_see(&f, 1, SQ_SEE_STATE, 4, 40, 0);
    fixture_see(&f, 2, SQ_SEE_STATE, 5, 50, 0);
    fixture_see(&f, 0, SQ_SEE_CONFIG, 2, 5, 0); /* without n2 */
    CHECK_SOUND(&f);
    start();
    fixture_see(&f, 0, SQ_SEE_STATE, 5, 50, 0);
    fixture_see(&f, 1, SQ_SEE_STATE, 4, 40, 0);
    fixture_see(&f, 2, SQ_SEE_STATE, 5, 50, 0);
    fixture_life(&f, 1, SQ_LIFE_CRASH);
    CHECK_SOUND(&f);
    start();
    fixture_see(&f, 0, SQ_SEE_STATE, 5, 50, 0);
    CHECK_IDLE(&f);
}
