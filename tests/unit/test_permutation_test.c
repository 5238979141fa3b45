/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The sign-flip permutation test: cases that can be counted by hand, and its false alarm rate. */
#include "analysis/statistics/permutation_test.h"

#include "analysis/statistics/statistics.h"
#include "sim/base/rng.h"
#include "tests/unit/harness.h"

#include <math.h>

TEST(permutation_test, few_items_are_counted_out)
{
    static const int64_t differences[] = {1, 0, 1, 0, 1, 0, 0, 0, 1, 0, 1, 0};
    struct permutation_test flips = {
        .differences = differences, .item_count = 6, .quantity_count = 2, .is_one_sided = true};
    struct permutation_test_answer answers[2];
    permutation_test_run(&flips, .05, answers);
    CHECK(answers[0].together == 1.0 / 32); /* the fourth item tells nothing */
    CHECK(answers[0].alone == 1.0 / 32);
    CHECK(answers[1].together == 1);
    flips.is_one_sided = false;
    permutation_test_run(&flips, .05, answers);
    CHECK(answers[0].together == 2.0 / 32);
    CHECK(fabs(answers[0].score - sqrt(5)) < 1e-12);
}

/* Quantities that go hand in hand cost nothing; others share the chance. */
TEST(permutation_test, looking_at_more_quantities_is_corrected_for)
{
    int64_t hand_in_hand[8][2];
    int64_t apart[8][2];
    for (uint32_t i = 0; i < 8; i++) {
        hand_in_hand[i][0] = 1;
        hand_in_hand[i][1] = 10;
        apart[i][0] = 1;
        apart[i][1] = i % 2 == 0 ? 1 : -1;
    }
    struct permutation_test flips = {
        .differences = hand_in_hand[0], .item_count = 8, .quantity_count = 2};
    struct permutation_test_answer answers[2];
    permutation_test_run(&flips, .05, answers);
    CHECK(answers[0].together == 2.0 / 256);
    CHECK(answers[1].together == 2.0 / 256);
    flips.differences = apart[0];
    permutation_test_run(&flips, .05, answers);
    CHECK(answers[0].alone == 2.0 / 256);
    CHECK(answers[0].together == 4.0 / 256);
    CHECK(answers[1].together == 1);
}

/* Differences with a law as skewed as that of outages: one item in ten, and then a large one. */
TEST(permutation_test, equal_treatments_differ_as_seldom_as_it_says)
{
    enum { TRIALS = 300, ITEMS = 40, QUANTITIES = 4 };
    int64_t differences[ITEMS][QUANTITIES];
    struct rng rng = rng_stream(1, "test", 0, "flips");
    uint64_t alarms = 0;
    for (uint32_t trial = 0; trial < TRIALS; trial++) {
        for (uint32_t i = 0; i < ITEMS; i++) {
            for (uint32_t k = 0; k < QUANTITIES; k++) {
                const int64_t left = rng_below(&rng, 10) == 0 ? (int64_t)rng_below(&rng, 1000) : 0;
                const int64_t right = rng_below(&rng, 10) == 0 ? (int64_t)rng_below(&rng, 1000) : 0;
                differences[i][k] = left - right;
            }
        }
        const struct permutation_test flips = {
            .differences = differences[0], .item_count = ITEMS, .quantity_count = QUANTITIES};
        struct permutation_test_answer answers[QUANTITIES];
        const double critical = permutation_test_run(&flips, .1, answers);
        bool is_alarm = false;
        for (uint32_t k = 0; k < QUANTITIES; k++) {
            is_alarm |= answers[k].together <= .1;
            CHECK(answers[k].together > .1 || answers[k].score >= critical * (1 - 1e-9));
        }
        alarms += is_alarm ? 1 : 0;
    }
    CHECK(bound_lower(alarms, TRIALS, .999) <= .1);
    CHECK(bound_upper(alarms, TRIALS, .999) >= .08); /* and no seldomer: it would see little */
}

TEST(permutation_test, many_items_share_signs_and_a_difference_is_seen)
{
    enum { ITEMS = 3 * PERMUTATION_TEST_ITEMS_MAX };
    static int64_t differences[ITEMS];
    struct rng rng = rng_stream(2, "test", 0, "flips");
    for (uint32_t i = 0; i < ITEMS; i++) {
        differences[i] = (int64_t)rng_below(&rng, 1001) - 480;
    }
    const struct permutation_test flips = {
        .differences = differences, .item_count = ITEMS, .quantity_count = 1};
    struct permutation_test_answer answer;
    permutation_test_run(&flips, .05, &answer);
    CHECK(answer.together == 1.0 / PERMUTATION_TEST_DRAWN);
}

TEST(permutation_test, nothing_differs_where_there_is_nothing)
{
    const struct permutation_test flips = {.item_count = 0, .quantity_count = 1};
    struct permutation_test_answer answer;
    CHECK(isinf(permutation_test_run(&flips, .05, &answer)));
    CHECK(answer.together == 1);
    CHECK(answer.score == 0);
}
