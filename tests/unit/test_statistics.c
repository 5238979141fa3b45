/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Intervals against published tables and closed forms. */
#include "analysis/statistics/statistics.h"
#include "sim/base/rng.h"
#include "tests/unit/harness.h"

#include <math.h>

static bool is_near(double left, double right, double tolerance)
{
    return fabs(left - right) <= tolerance * fmax(1e-12, fabs(right));
}

#define CHECK_NEAR(left, right) CHECK(is_near((left), (right), 1e-5))

struct row {
    uint64_t hits;
    uint64_t trials;
    double low;
    double high;
};

TEST(statistics, clopper_pearson_agrees_with_the_tables)
{
    static const struct row rows[] = {
        {0, 10, 0, .308497},
        {0, 1000, 0, .00368208},
        {1, 1000, 2.53175e-5, .00555892},
        {5, 1000, .00162542, .0116295},
        {10, 1000, .00480551, .0183132},
        {50, 1000, .0373354, .0653905},
        {3, 10, .0667395, .652453},
        {10, 10, .691503, 1},
    };
    for (uint32_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct interval interval = interval_clopper_pearson(rows[i].hits, rows[i].trials, .95);
        CHECK_NEAR(interval.low, rows[i].low);
        CHECK_NEAR(interval.high, rows[i].high);
    }
}

TEST(statistics, wilson_agrees_with_the_tables)
{
    static const struct row rows[] = {
        {0, 10, 0, .277533},           {1, 1000, .000176546, .00564256},
        {5, 1000, .00213754, .011651}, {10, 1000, .00544075, .0183095},
        {3, 10, .107791, .603222},     {10, 10, .722467, 1},
    };
    for (uint32_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct interval interval = interval_wilson(rows[i].hits, rows[i].trials, .95);
        CHECK_NEAR(interval.low, rows[i].low);
        CHECK_NEAR(interval.high, rows[i].high);
    }
}

TEST(statistics, clopper_pearson_is_the_closed_form_at_the_ends)
{
    for (uint64_t trials = 1; trials < 3000; trials = trials * 2 + 1) {
        double n = (double)trials;
        CHECK(is_near(interval_clopper_pearson(0, trials, .95).high, 1 - pow(.025, 1 / n), 1e-9));
        CHECK(is_near(interval_clopper_pearson(trials, trials, .95).low, pow(.025, 1 / n), 1e-9));
        CHECK(is_near(bound_upper(0, trials, .95), 1 - pow(.05, 1 / n), 1e-9));
        CHECK_EQUAL(interval_clopper_pearson(0, trials, .95).low, 0);
        CHECK_EQUAL(interval_clopper_pearson(trials, trials, .95).high, 1);
    }
}

/* gsl_cdf_beta_Pinv fails for a quarter of these. */
TEST(statistics, no_ordinary_call_gives_nonsense)
{
    for (uint64_t trials = 1; trials <= 100000; trials *= 10) {
        for (uint64_t step = 0; step <= 20; step++) {
            uint64_t hits = trials * step / 20;
            struct interval exact = interval_clopper_pearson(hits, trials, .95);
            struct interval score = interval_wilson(hits, trials, .95);
            double share = (double)hits / (double)trials;
            CHECK(exact.low >= 0);
            CHECK(exact.high <= 1);
            CHECK(exact.low <= share);
            CHECK(share <= exact.high);
            CHECK(score.low <= share);
            CHECK(share <= score.high);
        }
    }
}

TEST(statistics, a_claim_needs_its_number_of_trials)
{
    CHECK_EQUAL(trials_to_claim(.001, .95), 2995);
    CHECK_EQUAL(trials_to_claim(.00001, .95), 299572);
    CHECK(bound_upper(0, 2995, .95) <= .001);
    CHECK(bound_upper(0, 2994, .95) > .001);
}

TEST(statistics, a_mean_has_students_interval)
{
    const double values[] = {1, 2, 3, 4, 5};
    struct mean mean = mean_of(values, 5, .95);
    CHECK_NEAR(mean.mean, 3);
    CHECK_NEAR(mean.deviation, sqrt(2.5));
    CHECK_NEAR(mean.interval.high, 3 + 2.7764451 * sqrt(2.5 / 5)); /* t(4), 97.5 % */
    CHECK_NEAR(mean.interval.low, 3 - 2.7764451 * sqrt(2.5 / 5));
}

TEST(statistics, few_values_have_no_interval)
{
    const double one[] = {7};
    CHECK(isnan(mean_of(one, 0, .95).mean));
    CHECK_NEAR(mean_of(one, 1, .95).mean, 7);
    CHECK(isnan(mean_of(one, 1, .95).interval.low));
    CHECK(isnan(ratio_of_sums(one, one, 0, .95).mean));
    CHECK_NEAR(ratio_of_sums(one, one, 1, .95).mean, 1);
    CHECK(isnan(ratio_of_sums(one, one, 1, .95).interval.high));
}

TEST(statistics, a_ratio_of_sums_weighs_runs_by_their_length)
{
    const double part[] = {9, 80};
    const double whole[] = {10, 100};
    struct mean ratio = ratio_of_sums(part, whole, 2, .95);
    CHECK_NEAR(ratio.mean, 89.0 / 110);
    CHECK(ratio.interval.low < ratio.mean);
    const double equal[] = {90, 90, 90};
    const double wholes[] = {100, 100, 100};
    CHECK_NEAR(ratio_of_sums(equal, wholes, 3, .95).interval.low, .9);
    const double nothing[] = {0, 0};
    CHECK(isnan(ratio_of_sums(nothing, nothing, 2, .95).mean));
}

TEST(statistics, a_quantile_has_order_statistics_around_it)
{
    double values[100];
    for (int i = 0; i < 100; i++) {
        values[i] = i + 1;
    }
    struct mean median = quantile_of_sorted(values, 100, .5, .95);
    CHECK_NEAR(median.mean, 50);
    CHECK_NEAR(median.interval.low, 40); /* the usual table: x(40), x(61) */
    CHECK_NEAR(median.interval.high, 61);
    struct mean high = quantile_of_sorted(values, 100, .99, .95);
    CHECK_NEAR(high.mean, 99);
    CHECK(isinf(high.interval.high));
    CHECK(isnan(quantile_of_sorted(values, 0, .5, .95).mean));
    CHECK_NEAR(quantile_of_sorted(values, 1, .5, .95).mean, 1);
    CHECK(isinf(quantile_of_sorted(values, 1, .5, .95).interval.low));
}

TEST(statistics, nines_and_downtime)
{
    CHECK_NEAR(nines_of(.001), 3);
    CHECK(isinf(nines_of(0)));
    CHECK_NEAR(downtime_s_per_year(1e-5), 315.576);
}

/* --------------------------------------------------------------------------- sequential and logit
 */

TEST(statistics, a_sequential_test_accepts_after_49_runs_without_a_hit)
{
    /* ln(.01/.99) / ln(.9/.99) = 48.2 */
    CHECK_EQUAL(sprt_more_to_accept(&sprt_usual, 0, 0), 49);
    CHECK_EQUAL(sprt_decide(&sprt_usual, 0, 0), SPRT_OPEN);
    CHECK_EQUAL(sprt_decide(&sprt_usual, 0, 48), SPRT_OPEN);
    CHECK_EQUAL(sprt_decide(&sprt_usual, 0, 49), SPRT_ACCEPT);
    /* A hit weighs ln 10, and two of them more than ln 99. */
    CHECK_EQUAL(sprt_decide(&sprt_usual, 1, 1), SPRT_OPEN);
    CHECK_EQUAL(sprt_decide(&sprt_usual, 2, 2), SPRT_REJECT);
    CHECK_EQUAL(sprt_decide(&sprt_usual, 2, 3), SPRT_OPEN);
    /* One hit costs ln 10 / ln 1.1 = 24.2 runs without: 48.2 + 24.2 of them accept it. */
    CHECK_EQUAL(sprt_decide(&sprt_usual, 1, 73), SPRT_OPEN);
    CHECK_EQUAL(sprt_decide(&sprt_usual, 1, 74), SPRT_ACCEPT);
    CHECK_EQUAL(sprt_more_to_accept(&sprt_usual, 0, 40), 9);
    CHECK_EQUAL(sprt_more_to_accept(&sprt_usual, 1, 1), 73);
    CHECK_EQUAL(sprt_more_to_accept(&sprt_usual, 1, 73), 1);
    CHECK_EQUAL(sprt_more_to_accept(&sprt_usual, 1, 74), 0);
}

/* Its error rates, by simulation with a generator of its own: Wald's bounds hold. */
TEST(statistics, a_sequential_test_is_as_seldom_wrong_as_it_says)
{
    uint64_t state = 12345;
    for (uint32_t high = 0; high < 2; high++) {
        uint64_t limit = high ? 100 : 10; /* hits out of 1000 */
        uint32_t wrong = 0;
        for (uint32_t round = 0; round < 2000; round++) {
            uint64_t hits = 0;
            uint64_t trials = 0;
            enum sprt_decision decision = SPRT_OPEN;
            while (decision == SPRT_OPEN) {
                state = state * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
                hits += (state >> 33) % 1000 < limit;
                trials++;
                decision = sprt_decide(&sprt_usual, hits, trials);
            }
            wrong += decision == (high ? SPRT_ACCEPT : SPRT_REJECT);
        }
        CHECK(wrong <= 2000 * 2 / 100);
    }
}

TEST(statistics, a_logit_fit_of_two_doses_goes_through_both)
{
    const struct dose doses[] = {{1, 20, 100}, {3, 80, 100}};
    struct logit_fit fit = logit_fit(doses, 2, 0.95);
    REQUIRE(fit.is_fitted);
    CHECK(fabs(fit.b - log(4)) < 1e-8); /* logit(.8) - logit(.2) over 2 */
    CHECK(fabs(fit.half - 2) < 1e-8);
    CHECK(fit.interval.low < 2 && fit.interval.high > 2);
    /* By hand: w = 16 at both, b = ln 4, var = 1 / (b^2 * 32) */
    CHECK(fabs(fit.interval.high - 2 - 1.959963985 / (log(4) * sqrt(32))) < 1e-6);
}

TEST(statistics, a_logit_fit_finds_the_dose_of_one_half)
{
    struct dose doses[21];
    for (uint32_t i = 0; i < 21; i++) {
        double p = 1 / (1 + exp(-(i * 0.5 - 6.2) * 1.5));
        doses[i] = (struct dose){i * 0.5 + 100, (uint64_t)llround(1e6 * p), 1000000};
    }
    struct logit_fit fit = logit_fit(doses, 21, 0.95);
    REQUIRE(fit.is_fitted);
    CHECK(fabs(fit.half - 106.2) < 1e-3);
    CHECK(fabs(fit.b - 1.5) < 1e-3);
    CHECK(fit.interval.high - fit.interval.low < 0.01);
}

TEST(statistics, a_logit_fit_without_a_maximum_says_so)
{
    const struct dose separated[] = {{1, 0, 20}, {2, 0, 20}, {3, 20, 20}, {4, 20, 20}};
    const struct dose nothing[] = {{1, 0, 20}, {2, 0, 20}};
    const struct dose one[] = {{1, 7, 20}};
    const struct dose flat[] = {{1, 10, 20}, {2, 10, 20}};
    CHECK(!logit_fit(separated, 4, 0.95).is_fitted);
    CHECK(!logit_fit(nothing, 2, 0.95).is_fitted);
    CHECK(!logit_fit(one, 1, 0.95).is_fitted);
    CHECK(!logit_fit(flat, 2, 0.95).is_fitted);
    CHECK(!logit_fit(NULL, 0, 0.95).is_fitted);
    CHECK(isnan(logit_fit(separated, 4, 0.95).half));
}

TEST(statistics, downtimes_are_written_as_the_talk_does)
{
    static const char *const texts[] = {"87.66 h",  "52.60 min", "31.56 s",  "315.6 ms",
                                        "3.156 ms", "31.56 us",  "315.6 ns", "3.156 ns",
                                        "31.56 ps", "315.6 fs"};
    char text[32];
    double share = 1;
    for (uint32_t n = 0; n < 10; n++) {
        share /= 100;
        CHECK_TEXT(downtime_format(downtime_s_per_year(share), text, sizeof(text)), texts[n]);
    }
    CHECK_TEXT(downtime_format(0, text, sizeof(text)), "0 s");
    CHECK_TEXT(downtime_format(31557600, text, sizeof(text)), "8766 h");
    CHECK_TEXT(downtime_format(59.9999, text, sizeof(text)), "1.000 min");
    CHECK_TEXT(downtime_format(3599.9, text, sizeof(text)), "1.000 h");
    CHECK_TEXT(downtime_format(0.99999, text, sizeof(text)), "1.000 s");
    CHECK_TEXT(downtime_format(99.996, text, sizeof(text)), "1.667 min");
}

/* The 21 patients of Freireich et al. (1963) under 6-MP, the standard example: remission in weeks,
 * negative where it was cut off. Shares and Greenwood's deviations as in Kalbfleisch & Prentice. */
TEST(statistics, kaplan_meier_gives_the_curve_of_the_textbooks)
{
    static const double weeks[] = {10,  7,   -32, 23,  22,  6, 16, -34, -32, -25, -11,
                                   -20, -19, 6,   -17, -35, 6, 13, -9,  -6,  -10};
    struct lifetime times[21];
    for (uint32_t i = 0; i < 21; i++) {
        times[i] = (struct lifetime){fabs(weeks[i]), weeks[i] < 0};
    }
    struct survival steps[21];
    uint32_t count = kaplan_meier(times, 21, 0.95, steps);
    static const struct {
        double time;
        uint64_t at_risk;
        uint64_t events;
        double share;
        double deviation;
    } rows[] = {{6, 21, 3, .857143, .0763604},  {7, 17, 1, .806723, .0869353},
                {10, 15, 1, .752941, .0963496}, {13, 12, 1, .690196, .106815},
                {16, 11, 1, .627451, .114054},  {22, 7, 1, .537815, .128234},
                {23, 6, 1, .448179, .134591}};
    REQUIRE(count == 7);
    for (uint32_t i = 0; i < 7; i++) {
        CHECK_EQUAL(steps[i].time, rows[i].time);
        CHECK_EQUAL(steps[i].at_risk, rows[i].at_risk);
        CHECK_EQUAL(steps[i].events, rows[i].events);
        CHECK(is_near(steps[i].share, rows[i].share, 1e-5));
        CHECK(is_near(steps[i].deviation, rows[i].deviation, 1e-5));
        CHECK(steps[i].interval.low > 0 && steps[i].interval.low < steps[i].share);
        CHECK(steps[i].interval.high < 1 && steps[i].interval.high > steps[i].share);
    }
    /* By hand: .857143^exp(+-1.959964 * .0763604 / (.857143 * .154151)) */
    CHECK(is_near(steps[0].interval.low, .6197180, 1e-5));
    CHECK(is_near(steps[0].interval.high, .9515517, 1e-5));
    struct mean median = kaplan_meier_quantile(steps, count, 0.5);
    CHECK_EQUAL(median.mean, 23);
    CHECK_EQUAL(median.count, 9);
    CHECK_EQUAL(median.interval.low, 13);
    CHECK(isinf(median.interval.high));
    CHECK(isinf(kaplan_meier_quantile(steps, count, 0.9).mean));
}

TEST(statistics, kaplan_meier_without_censoring_is_the_share_that_lasts_longer)
{
    struct lifetime times[] = {{4, false}, {2, false}, {1, false}, {3, false}};
    struct survival steps[4];
    REQUIRE(kaplan_meier(times, 4, 0.95, steps) == 4);
    for (uint32_t i = 0; i < 4; i++) {
        CHECK_EQUAL(steps[i].time, i + 1);
        CHECK(fabs(steps[i].share - (3 - (double)i) / 4) < 1e-12);
    }
    /* By hand: 1/4 left after one of four: sqrt(1/4 * 3/4 / 4), the binomial */
    CHECK(fabs(steps[2].deviation - sqrt(3.0 / 64)) < 1e-12);
    CHECK(isnan(steps[3].deviation));
    CHECK(isnan(steps[3].interval.low));
    CHECK_EQUAL(kaplan_meier_quantile(steps, 4, 0.5).mean, 2);
    CHECK_EQUAL(kaplan_meier_quantile(steps, 4, 0.75).mean, 3);
}

TEST(statistics, kaplan_meier_of_what_never_ends_has_no_step)
{
    struct lifetime times[] = {{5, true}, {5, true}};
    struct survival steps[2];
    CHECK_EQUAL(kaplan_meier(times, 2, 0.95, steps), 0);
    CHECK(isinf(kaplan_meier_quantile(steps, 0, 0.5).mean));
    CHECK_EQUAL(kaplan_meier(times, 0, 0.95, steps), 0);
}

/* Somebody censored at the instant of an event was at risk then. */
TEST(statistics, kaplan_meier_takes_events_before_censoring_at_one_time)
{
    struct lifetime times[] = {{5, true}, {5, false}, {7, false}};
    struct survival steps[3];
    REQUIRE(kaplan_meier(times, 3, 0.95, steps) == 2);
    CHECK_EQUAL(steps[0].at_risk, 3);
    CHECK(fabs(steps[0].share - 2.0 / 3) < 1e-12);
    CHECK_EQUAL(steps[1].at_risk, 1);
    CHECK_EQUAL(steps[1].share, 0);
    CHECK_EQUAL(kaplan_meier_quantile(steps, 2, 0.5).mean, 7);
}

/* ---------------------------------------------------------------- rates, series, pairs, bootstrap
 */

TEST(statistics, poisson_intervals_agree_with_the_table)
{
    static const struct {
        uint64_t events;
        double low;
        double high;
    } rows[] = {
        {0, 0, 3.68888}, {1, .02532, 5.57164}, {3, .61867, 8.76727}, {10, 4.79539, 18.39036}};
    for (uint32_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        const struct interval one = interval_poisson(rows[i].events, 1, .95);
        const struct interval many = interval_poisson(rows[i].events, 8766, .95);
        CHECK(fabs(one.low - rows[i].low) < 5e-6);
        CHECK(fabs(one.high - rows[i].high) < 5e-6);
        CHECK(is_near(many.high, one.high / 8766, 1e-12));
    }
    CHECK(is_near(bound_poisson(0, 1, .95), -log(.05), 1e-12));
    CHECK(is_near(bound_upper(0, 1000, .95), .00299125, 2e-6));
    CHECK_EQUAL(trials_to_claim(1e-3, .95), 2995);
    CHECK_EQUAL(trials_to_claim(1e-5, .95), 299572);
}

/* A machine that is up and down for exponential times of 99 h and 1 h, hour by hour. */
static void on_and_off(struct rng *rng, double *hours, uint64_t count)
{
    double left = -99 * log1p(-(double)(rng_u64(rng) >> 11) * 0x1p-53);
    bool is_up = true;
    for (uint64_t i = 0; i < count; i++) {
        double rest = 1;
        hours[i] = 0;
        while (left < rest) {
            hours[i] += is_up ? 0 : left;
            rest -= left;
            is_up = !is_up;
            left = -(is_up ? 99 : 1) * log1p(-(double)(rng_u64(rng) >> 11) * 0x1p-53);
        }
        hours[i] += is_up ? 0 : rest;
        left -= rest;
    }
}

TEST(statistics, batch_means_hold_where_values_that_depend_on_each_other_do_not)
{
    static double hours[10000];
    uint32_t batches = 0;
    uint32_t naive = 0;
    struct rng rng = rng_stream(1, "test", 0, "batches");
    for (uint32_t i = 0; i < 300; i++) {
        on_and_off(&rng, hours, 10000);
        const struct batch_means means = batch_means(hours, 10000, 20, 100, .95);
        const struct mean slots = mean_of(hours, 10000, .95);
        CHECK(!means.is_too_short);
        CHECK(is_near(means.mean.mean, slots.mean, 1e-9));
        batches += means.mean.interval.low <= .01 && .01 <= means.mean.interval.high ? 1 : 0;
        naive += slots.interval.low <= .01 && .01 <= slots.interval.high ? 1 : 0;
    }
    CHECK(batches >= 273); /* 94.7 % of 4000 in the literature of this project; slots 83.8 % */
    CHECK(batches <= 294);
    CHECK(naive < 267);
}

TEST(statistics, batches_of_too_few_cycles_say_so)
{
    static const double values[] = {9, 1, 2, 3, 4, 5, 6};
    const struct batch_means means = batch_means(values, 7, 3, 99, .95);
    CHECK(means.is_too_short);
    CHECK(is_near(means.mean.mean, 3.5, 1e-12)); /* the first value is left over */
    CHECK_EQUAL(means.mean.count, 3);
    const struct batch_means none = batch_means(values, 2, 3, 1000, .95);
    CHECK(none.is_too_short);
    CHECK_EQUAL(none.mean.count, 0);
    CHECK(isnan(none.mean.mean));
}

TEST(statistics, pairs_take_out_what_both_have_in_common)
{
    static const double left[] = {10, 20, 30, 40};
    static const double right[] = {9, 18.5, 29.5, 39};
    const struct paired paired = paired_difference(left, right, 4, .95);
    CHECK(is_near(paired.difference.mean, 1, 1e-12));
    CHECK(is_near(paired.difference.deviation, sqrt(.5 / 3), 1e-12));
    CHECK(is_near(paired.difference.interval.high - 1, 3.182446305 * sqrt(.5 / 3) / 2, 1e-8));
    CHECK(paired.gain > 1000);
    CHECK(isnan(paired_difference(left, right, 1, .95).gain));
    CHECK(isnan(paired_difference(left, left, 4, .95).gain)); /* no noise at all */
    CHECK_EQUAL(paired_difference(left, right, 0, .95).difference.count, 0);
}

static double mean_of_items(void *context, const uint64_t *items, uint64_t count)
{
    const double *values = context;
    double sum = 0;
    for (uint64_t i = 0; i < count; i++) {
        sum += values[items[i]];
    }
    return sum / (double)count;
}

TEST(statistics, the_bootstrap_of_a_mean_is_nearly_its_t_interval)
{
    double values[200];
    struct rng rng = rng_stream(2, "test", 0, "bootstrap");
    for (uint32_t i = 0; i < 200; i++) {
        values[i] = -log1p(-(double)(rng_u64(&rng) >> 11) * 0x1p-53);
    }
    const struct mean t = mean_of(values, 200, .95);
    const struct mean resampled = bootstrap(mean_of_items, values, 200, 2000, 7, .95);
    CHECK(is_near(resampled.mean, t.mean, 1e-12));
    CHECK(is_near(resampled.deviation, t.deviation / sqrt(200), .06));
    CHECK(is_near(resampled.interval.low, t.interval.low, .03));
    CHECK(is_near(resampled.interval.high, t.interval.high, .03));
    const struct mean again = bootstrap(mean_of_items, values, 200, 2000, 7, .95);
    const struct mean other = bootstrap(mean_of_items, values, 200, 2000, 8, .95);
    CHECK(again.interval.low == resampled.interval.low);
    CHECK(other.interval.low != resampled.interval.low);
}

TEST(statistics, ranks_around_a_quantile_are_those_of_the_binomial)
{
    /* n = 10 000, p = .999: x(9983) to x(9997). */
    const struct quantile_ranks ranks = quantile_ranks(10000, .999, .95);
    CHECK_EQUAL(ranks.low, 9983);
    CHECK_EQUAL(ranks.high, 9997);
    CHECK_EQUAL(quantile_ranks(10, .001, .95).low, 0);
    CHECK_EQUAL(quantile_ranks(10, .999, .95).high, 11);
}

TEST(statistics, the_interval_of_a_share_comes_from_the_spread_between_runs)
{
    struct share same = {0};
    struct share spread = {0};
    for (uint32_t i = 0; i < 10; i++) {
        share_add(&same, 10 + i % 2, 100);
        share_add(&spread, i % 2 == 0 ? 0 : 21, 100);
    }
    const struct share_interval narrow = share_interval_of(&same, .95);
    const struct share_interval wide = share_interval_of(&spread, .95);
    CHECK_NEAR(narrow.estimate, .105);
    CHECK_NEAR(wide.estimate, .105);
    CHECK(narrow.low > .095 && narrow.high < .115);
    CHECK(wide.low > 0 && wide.low < .06 && wide.high > .17);
    CHECK_EQUAL(spread.hit, 5);
    /* At 95 % one end by itself is that of the 90 % interval. */
    CHECK(share_bounds_of(&spread, .95).high == share_interval_of(&spread, .9).high);
}

TEST(statistics, a_share_that_was_never_seen_is_a_bound)
{
    struct share none = {0};
    share_add(&none, 0, 100);
    share_add(&none, 0, 100);
    share_add(&none, 0, 0); /* measured nothing: no evidence */
    CHECK_EQUAL(none.runs, 2);
    const struct share_interval bound = share_interval_of(&none, .95);
    CHECK(bound.is_bound && bound.estimate == 0);
    CHECK_NEAR(bound.high, 1 - sqrt(.05));
    CHECK(share_bounds_of(&none, .95).high == bound.high);
    none.trials_per_whole = 5;
    CHECK_NEAR(share_interval_of(&none, .95).high, .00299125); /* 1000 trials */
    struct share all = {0};
    share_add(&all, 100, 100);
    share_add(&all, 100, 100);
    CHECK_NEAR(share_interval_of(&all, .95).low, sqrt(.05));
    CHECK(share_interval_of(&all, .95).high == 1);
}

TEST(statistics, one_run_has_no_interval_of_a_share)
{
    struct share one = {0};
    CHECK(isnan(share_interval_of(&one, .95).estimate));
    share_add(&one, 5, 100);
    const struct share_interval interval = share_interval_of(&one, .95);
    CHECK_NEAR(interval.estimate, .05);
    CHECK(isnan(interval.low) && isnan(interval.high));
}

/* One run in five is down for about a tenth of its time. Student's interval around the ratio holds
 * in 85 % of the cases here. */
TEST(statistics, the_bound_of_a_share_holds_as_often_as_it_can)
{
    struct rng rng = rng_stream(3, "test", 0, "coverage");
    const double truth = .2 * .1 * (1 - exp(-10)); /* an outage ends with its run */
    uint32_t held = 0;
    for (uint32_t i = 0; i < 2000; i++) {
        struct share share = {0};
        for (uint32_t run = 0; run < 50; run++) {
            const bool is_hit = rng_below(&rng, 5) == 0;
            const double uniform = (double)(rng_u64(&rng) >> 11) * 0x1p-53;
            share_add(&share, is_hit ? fmin(1, -.1 * log1p(-uniform)) : 0, 1);
        }
        held += share_bounds_of(&share, .95).high >= truth ? 1 : 0;
    }
    CHECK(held > 2000 * .89);
}

TEST(statistics, a_majority_fails_as_the_binomial_says)
{
    CHECK_NEAR(binomial_tail(3, 2, .01), 2.98e-4);
    CHECK_NEAR(binomial_tail(5, 3, .01), 9.850600e-6);
    CHECK_NEAR(binomial_tail(10, 5, .01), 2.416784e-8);
    CHECK_NEAR(binomial_tail(4, 0, .3), 1);
}

TEST(statistics, the_sign_test_counts_coins)
{
    CHECK(sign_test(5, 0) == 1.0 / 32);
    CHECK(sign_test(0, 0) == 1);
    CHECK(sign_test(0, 3) == 1);
    CHECK(sign_test(9, 1) == 11.0 / 1024);
    CHECK_NEAR(sign_test(3, 3), 42.0 / 64);
    CHECK_NEAR(sign_test(60, 40), .02844397);
    CHECK_NEAR(sign_test(1100, 1000), .01536035);
    CHECK(sign_test(1000, 0) > 0);
}
