/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Charts and tables show no detail that their counts cannot support. */
#include "reports/data.h"
#include "reports/level.h"
#include "reports/text/percent.h"
#include "tests/unit/harness.h"
#include "tests/unit/near.h"

#define BINS 100

static double goodput_at(const struct vec *bins, uint32_t index)
{
    return ((const struct report_bin *)vec_at(bins, index))->ok;
}

/* 8 requests per second in bins of 300 ms. None succeeds from 12 s to 15 s. */
TEST(level, a_constant_load_is_flat_and_an_outage_stays)
{
    struct vec bins;
    vec_init(&bins, sizeof(struct report_bin), BINS);
    for (uint32_t i = 0; i < BINS; i++) {
        const uint32_t count = ((i + 1) * 24 / 10) - (i * 24 / 10);
        const struct report_bin bin = {.start_s = 0.3 * i,
                                       .end_s = 0.3 * (i + 1),
                                       .offered = count / 0.3,
                                       .ok = i >= 40 && i < 50 ? 0 : count / 0.3};
        vec_append(&bins, &bin);
    }
    level_bins(&bins);
    for (uint32_t i = 0; i < BINS; i++) {
        CHECK(is_near(((const struct report_bin *)vec_at(&bins, i))->offered, 8, 1e-9));
        CHECK(is_near(goodput_at(&bins, i), i >= 40 && i < 50 ? 0 : 8, 1e-9));
    }
    vec_release(&bins);
}

TEST(level, a_failed_request_does_not_lower_the_goodput_before_it)
{
    struct vec bins;
    vec_init(&bins, sizeof(struct report_bin), BINS);
    for (uint32_t i = 0; i < 20; i++) {
        const struct report_bin bin = {
            .start_s = 0.1 * i, .end_s = 0.1 * (i + 1), .ok = i == 12 ? 10 : 20};
        vec_append(&bins, &bin);
    }
    level_bins(&bins);
    for (uint32_t i = 0; i < 20; i++) {
        CHECK(is_near(goodput_at(&bins, i), i == 12 ? 10 : 20, 1e-9));
    }
    vec_release(&bins);
}

TEST(level, real_variation_stays)
{
    struct vec bins;
    vec_init(&bins, sizeof(struct report_bin), BINS);
    for (uint32_t i = 0; i < BINS; i++) {
        const struct report_bin bin = {.start_s = i, .end_s = i + 1, .ok = 100 + (i % 2 * 3)};
        vec_append(&bins, &bin);
    }
    level_bins(&bins);
    for (uint32_t i = 0; i < BINS; i++) {
        CHECK(is_near(goodput_at(&bins, i), 100 + (i % 2 * 3), 1e-9));
    }
    vec_release(&bins);
}

TEST(level, a_percentage_has_the_digits_of_its_count)
{
    CHECK_TEXT(percent_of_count(153, 255).text, "60.0%");
    CHECK_TEXT(percent_of_count(2, 3).text, "67%");
    CHECK_TEXT(percent_of_count(999, 1000).text, "99.9%");
    CHECK_TEXT(percent_of_count(255, 255).text, "100%");
    CHECK_TEXT(percent_of_count(99999999, 100000000).text, "99.999999%");
    CHECK_TEXT(percent_of_share(2.0 / 3).text, "66.7%");
    CHECK_TEXT(percent_of_share(0.999731).text, "99.9731%");
    CHECK_TEXT(percent_of_share(0).text, "0%");
}
