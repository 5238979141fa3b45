/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The interval of a stratified sample, against closed forms and against sampling. */
#include "analysis/fleet/stratified.h"
#include "sim/base/base.h"
#include "sim/base/rng.h"
#include "tests/unit/harness.h"
#include "tests/unit/near.h"

#include <math.h>

#define SAMPLES_MAX 2000

static struct stratum_sample samples[3][SAMPLES_MAX];

static struct stratum constant(uint32_t index, double weight, uint32_t count, double value)
{
    for (uint32_t i = 0; i < count; i++) {
        samples[index][i] = (struct stratum_sample){value, false};
    }
    return (struct stratum){.weight = weight, .max = 20, .samples = samples[index], .count = count};
}

/* The ratio of distance to mean at which `count` equal samples multiply the capital by 40. */
static double rejected_ratio(uint32_t count)
{
    return 1 + (pow(40, 1.0 / count) - 1) / STRATIFIED_STAKE_MAX;
}

TEST(stratified, samples_of_zero_leave_room_for_rare_maxima)
{
    const struct stratum one = constant(0, 3, 30, 0);
    const struct interval interval = stratified_interval(&one, 1, .95);
    CHECK(interval.low == 0);
    CHECK(is_near(interval.high, 3 * 20 * (1 - 1 / rejected_ratio(30)), 1e-6));
    /* No valid bound is below Clopper and Pearson's. */
    CHECK(interval.high > 3 * 20 * (1 - pow(.025, 1.0 / 30)));
    CHECK(interval.high < 1.12 * 3 * 20 * (1 - pow(.025, 1.0 / 30)));
}

TEST(stratified, proportional_strata_share_one_allowance)
{
    const struct stratum strata[] = {constant(0, 1, 10, 0), constant(1, 2, 20, 0)};
    CHECK(
        is_near(stratified_interval(strata, 2, .95).high, 60 * (1 - 1 / rejected_ratio(30)), 1e-6));
}

TEST(stratified, the_lower_bound_does_not_bet_on_the_first_round)
{
    const struct stratum strata[] = {constant(0, 4, 9, 2), constant(1, 16, 20, 0)};
    CHECK(is_near(stratified_interval(strata, 2, .95).low, 4 * 2 / rejected_ratio(8), 1e-6));
    samples[0][1].continues_round = true;
    samples[0][2].continues_round = true;
    CHECK(is_near(stratified_interval(strata, 2, .95).low, 4 * 2 / rejected_ratio(6), 1e-6));
}

TEST(stratified, unknown_values_count_as_the_worst)
{
    struct stratum one = constant(0, 1, 0, 0);
    one.min = -5;
    const struct interval empty = stratified_interval(&one, 1, .95);
    CHECK(empty.low == -5 && empty.high == 20);
    one = constant(0, 1, 30, 1);
    samples[0][7].value = 20;
    const double high = stratified_interval(&one, 1, .95).high;
    samples[0][7].value = 0;
    const double low = stratified_interval(&one, 1, .95).low;
    samples[0][7].value = NAN;
    const struct interval discarded = stratified_interval(&one, 1, .95);
    CHECK(discarded.low == low && discarded.high == high);
}

/* The first stratum has the value 1, but 20 with this probability. The others are 0. */
static struct interval two_peaks(struct rng *rng, uint32_t percent, uint32_t scale,
                                 double confidence)
{
    const struct stratum strata[] = {constant(0, 4, 8 * scale, 1), constant(1, 4, 4 * scale, 0),
                                     constant(2, 8, 8 * scale, 0)};
    for (uint32_t i = 0; i < strata[0].count; i++) {
        samples[0][i].value = rng_below(rng, 100) < percent ? 20 : 1;
    }
    return stratified_interval(strata, ARRAY_COUNT(strata), confidence);
}

TEST(stratified, intervals_cover_rare_long_outages)
{
    static const uint32_t percents[] = {1, 3, 10, 50};
    struct rng rng = rng_keyed(1, 0, 0, 1);
    for (uint32_t i = 0; i < ARRAY_COUNT(percents); i++) {
        const double truth = 4 * (1 + 19 * percents[i] / 100.0);
        uint32_t covered = 0;
        for (uint32_t trial = 0; trial < 200; trial++) {
            const struct interval interval = two_peaks(&rng, percents[i], 2, .95);
            covered += interval.low <= truth && truth <= interval.high ? 1 : 0;
        }
        CHECK(covered >= 190);
    }
}

TEST(stratified, many_samples_give_less_than_twice_the_normal_interval)
{
    struct rng rng = rng_keyed(2, 0, 0, 1);
    const struct interval interval = two_peaks(&rng, 10, SAMPLES_MAX / 8, .95);
    const double normal = 2 * 1.96 * 4 * 19 * sqrt(.1 * .9 / SAMPLES_MAX);
    CHECK(interval.low < 11.6 && 11.6 < interval.high);
    CHECK(interval.high - interval.low > normal);
    CHECK(interval.high - interval.low < 2 * normal);
}
