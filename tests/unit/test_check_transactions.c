/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The transaction checks on a run, operation by operation. test_transactions.c tests the anomalies
 * that their checker finds. */
#include "tests/unit/judge_fixture.h"
#include "tests/unit/snapshot.h"

static struct fixture f;

static void complete(uint64_t id, const uint64_t *words, uint32_t count)
{
    f.operations[id].words = words;
    f.operations[id].word_count = count;
    fixture_complete(&f, id, SQ_OUTCOME_OK, 0);
}

/* Each of two transactions lists the key that the other one appends to, and finds it empty. */
static void skew(const char *check)
{
    static const struct sq_step first[] = {{.kind = SQ_STEP_LIST, .key = 1},
                                           {.kind = SQ_STEP_APPEND, .key = 2, .value = 5}};
    static const struct sq_step second[] = {{.kind = SQ_STEP_LIST, .key = 2},
                                            {.kind = SQ_STEP_APPEND, .key = 1, .value = 6}};
    static const uint64_t words[] = {0, 1, 0};
    fixture_start(&f, 1, check);
    const uint64_t one = fixture_invoke_steps(&f, first, 2);
    const uint64_t other = fixture_invoke_steps(&f, second, 2);
    complete(one, words, 3);
    complete(other, words, 3);
}

TEST(check_transactions, a_write_skew_is_told_as_a_cycle_when_both_have_ended)
{
    skew("serializable");
    fixture_finish(&f);
    const struct result_violation *found = result_first_violation(&f.result);
    REQUIRE(found != NULL);
    CHECK_SNAPSHOT(found->message, "G2-item ... #0 ... #1 ... 6 ... 1 ... #1 ... #0 ... 5 ... 2");
    CHECK_EQUAL(found->time_ns, 4 * NS_PER_MS);
    CHECK_EQUAL(found->operation_count, 3);
    CHECK(found->operations[0] != found->operations[1]);
    CHECK_EQUAL(found->operations[2], found->operations[0]);
    fixture_release(&f);
    skew("snapshot-isolation");
    CHECK_SOUND(&f);
}

TEST(check_transactions, a_stale_read_breaks_the_strict_promise_alone)
{
    static const char *const names[] = {"serializable",     "snapshot-isolation",
                                        "repeatable-read",  "read-committed",
                                        "read-uncommitted", "strict-serializable"};
    for (uint32_t i = 0; i < 6; i++) {
        fixture_start(&f, 1, names[i]);
        fixture_write(&f, 1, 10, SQ_OUTCOME_OK);
        fixture_write(&f, 1, 11, SQ_OUTCOME_OK);
        fixture_read(&f, 1, 10);
        if (i < 5) {
            CHECK_SOUND(&f);
        } else {
            CHECK_BROKEN(&f, "strict-serializable");
        }
    }
}

TEST(check_transactions, what_cannot_be_decided_is_unknown_and_says_why)
{
    fixture_start(&f, 1, "serializable");
    fixture_write(&f, 1, 10, SQ_OUTCOME_OK);
    fixture_write(&f, 1, 10, SQ_OUTCOME_OK);
    fixture_read(&f, 1, 0);
    CHECK_EQUAL(fixture_finish(&f), VERDICT_UNKNOWN);
    fixture_release(&f);
    fixture_start(&f, 1, "serializable");
    fixture_write(&f, 1, 10, SQ_OUTCOME_OK);
    fixture_write(&f, 1, 10, SQ_OUTCOME_OK);
    fixture_read(&f, 1, 10); /* linearizable, and so all else */
    CHECK_SOUND(&f);
    fixture_start(&f, 1, "serializable");
    fixture_write(&f, 1, 10, SQ_OUTCOME_OK);
    CHECK_IDLE(&f);
}
