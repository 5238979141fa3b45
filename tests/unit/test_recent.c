/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Percentiles of recent durations, compared with a list that is recounted each time. */
#include "sim/client/recent.h"

#include "sim/base/rng.h"
#include "sim/spec/client.h"
#include "tests/unit/harness.h"

TEST(recent, knows_a_percentile_as_soon_as_something_can_be_above_it)
{
    struct recent recent = {0};
    for (uint32_t count = 0; count < 20; count++) {
        CHECK_EQUAL(recent_percentile(&recent, 950000), -1);
        recent_add(&recent, 20 - count);
    }
    CHECK_EQUAL(recent_percentile(&recent, 950000), 19); /* one of twenty is above it */
    CHECK_EQUAL(recent_percentile(&recent, 500000), 10);
    CHECK_EQUAL(recent_percentile(&recent, 0), 1);
    CHECK_EQUAL(recent_percentile(&recent, 990000), -1);
    recent_release(&recent);
}

TEST(recent, forgets_what_is_older_than_the_last_thousand)
{
    static int64_t all[5000];
    struct rng rng = rng_stream(1, "t", 0, "durations");
    struct recent recent = {0};
    for (uint32_t i = 0; i < 5000; i++) {
        all[i] = (int64_t)rng_below(&rng, i < 2500 ? 100 : 40); /* with many equals */
        recent_add(&recent, all[i]);
        if (i % 97 != 0 || i < 100) {
            continue;
        }
        const uint32_t size = i + 1 < SPEC_RECENT_MAX ? i + 1 : SPEC_RECENT_MAX;
        const int64_t found = recent_percentile(&recent, 900000);
        uint32_t up_to = 0;
        uint32_t below = 0;
        for (uint32_t j = i + 1 - size; j <= i; j++) {
            up_to += all[j] <= found ? 1 : 0;
            below += all[j] < found ? 1 : 0;
        }
        REQUIRE(recent.count == size);
        CHECK(up_to * 10 >= size * 9);
        CHECK(below * 10 < size * 9);
    }
    recent_release(&recent);
}
