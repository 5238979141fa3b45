/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The backoff of Polly and .NET, compared with its formula and its authors' claims. */
#include "sim/client/backoff.h"

#include "sim/base/units.h"
#include "tests/unit/harness.h"

#include <math.h>
#include <stdlib.h>

#define RETRIES 5
#define CALLS   4001

static struct spec_client polly(void)
{
    return (struct spec_client){.backoff = SPEC_BACKOFF_EXPONENTIAL,
                                .backoff_initial_ns = 2 * NS_PER_S,
                                .backoff_max_ns = 86400 * NS_PER_S,
                                .backoff_multiplier_milli = 2000,
                                .jitter = SPEC_JITTER_DECORRELATED_V2};
}

/* RetryHelper.cs: 2^t tanh(sqrt(PFactor t)), less the value before, times RpScalingFactor. */
TEST(backoff, decorrelated_v2_is_what_the_formula_of_polly_gives)
{
    const struct spec_client policy = polly();
    struct rng rng = rng_stream(1, "t", 0, "jitter");
    struct rng same = rng;
    for (uint32_t call = 0; call < 100; call++) {
        struct backoff backoff;
        double previous = 0;
        backoff_start(&backoff, &policy);
        for (uint32_t retry = 0; retry < RETRIES; retry++) {
            const int64_t delay_ns = backoff_next(&backoff, &policy, false, &rng);
            const double t =
                retry + (double)rng_below(&same, UINT64_C(1) << 48) / (double)(UINT64_C(1) << 48);
            const double next = pow(2, t) * tanh(sqrt(4 * t));
            const double expected = (next - previous) / 1.4 * 2e9;
            previous = next;
            REQUIRE(fabs((double)delay_ns - expected) < 20);
        }
    }
}

static int by_value(const void *left, const void *right)
{
    const int64_t difference = *(const int64_t *)left - *(const int64_t *)right;
    return (difference > 0) - (difference < 0);
}

/* Its comment: retries "at time f * 2^1, f * 2^2" in the median, so these are sums of delays; a
 * delay is between 0 and f 2^(t+1) before the first two retries, f (2^(t+1) - 2^(t-1)) before
 * others. */
TEST(backoff, decorrelated_v2_has_the_medians_and_ranges_that_polly_promises)
{
    static int64_t times[RETRIES][CALLS];
    const struct spec_client policy = polly();
    struct rng rng = rng_stream(2, "t", 0, "jitter");
    for (uint32_t call = 0; call < CALLS; call++) {
        struct backoff backoff;
        int64_t time_ns = 0;
        backoff_start(&backoff, &policy);
        for (uint32_t retry = 0; retry < RETRIES; retry++) {
            const int64_t delay_ns = backoff_next(&backoff, &policy, false, &rng);
            const int64_t power = (2 * NS_PER_S) << retry;
            CHECK(delay_ns >= 0);
            CHECK(delay_ns <= (retry < 2 ? 2 * power : 2 * power - power / 2));
            time_ns += delay_ns;
            times[retry][call] = time_ns;
        }
    }
    for (uint32_t retry = 0; retry < RETRIES; retry++) {
        const int64_t wanted = (2 * NS_PER_S) << retry;
        qsort(times[retry], CALLS, sizeof(int64_t), by_value);
        CHECK(times[retry][CALLS / 2] > wanted * 85 / 100);
        CHECK(times[retry][CALLS / 2] < wanted * 115 / 100);
    }
}

TEST(backoff, decorrelated_v2_ends_at_the_longest_delay)
{
    struct spec_client policy = polly();
    struct rng rng = rng_stream(3, "t", 0, "jitter");
    struct backoff backoff;
    policy.backoff_max_ns = 60 * NS_PER_S;
    backoff_start(&backoff, &policy);
    for (uint32_t retry = 0; retry < 100; retry++) {
        const int64_t delay_ns = backoff_next(&backoff, &policy, false, &rng);
        CHECK(delay_ns >= 0);
        CHECK(delay_ns <= 60 * NS_PER_S);
        CHECK(retry < 40 || delay_ns == 60 * NS_PER_S);
    }
}

/* HttpRetryStrategyOptions.cs: Retry-After in place of the delay, whose sequence goes on. */
TEST(backoff, retry_after_takes_the_place_of_one_delay)
{
    struct spec_client policy = polly();
    struct rng rng = rng_stream(4, "t", 0, "jitter");
    struct backoff backoff;
    policy.jitter = SPEC_JITTER_NONE;
    policy.pushback = SPEC_PUSHBACK_REPLACE;
    backoff_start(&backoff, &policy);
    CHECK_EQUAL(backoff_next(&backoff, &policy, false, &rng), 2 * NS_PER_S);
    CHECK_EQUAL(backoff_pushed(&backoff, &policy, false, NS_PER_S, &rng), NS_PER_S);
    CHECK_EQUAL(backoff_pushed(&backoff, &policy, false, -1, &rng), 8 * NS_PER_S);
    CHECK_EQUAL(backoff_next(&backoff, &policy, false, &rng), 16 * NS_PER_S);
}
