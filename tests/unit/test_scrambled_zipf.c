/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * YCSB's scrambled Zipf distribution, compared with its own formulas in floating point, and with
 * the frequencies that it gives to 1000 keys. */
#include "sim/base/scrambled_zipf.h"

#include "sim/base/base.h"
#include "tests/unit/harness.h"

#include <math.h>
#include <stdlib.h>

#define KEYS 1000
#define HEAD 100000 /* terms that are summed one by one */

static int compare_down(const void *left, const void *right)
{
    const uint32_t a = *(const uint32_t *)left;
    const uint32_t b = *(const uint32_t *)right;
    return a < b ? 1 : -(a > b);
}

TEST(scrambled_zipf, ranks_are_those_of_ycsb)
{
    static const struct {
        double draw;
        uint64_t rank;
        uint32_t key;
    } rows[] = {
        {0.01, 0, 211}, {0.05, 1, 620},   {0.06, 2, 393},     {0.1, 6, 587},
        {0.2, 83, 374}, {0.3, 1038, 599}, {0.5, 134552, 260},
    };
    struct scrambled_zipf law;
    scrambled_zipf_init(&law, KEYS, 990);
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        const uint64_t rank = scrambled_zipf_rank(&law, (uint64_t)ldexp(rows[i].draw, 64));
        CHECK_EQUAL(rank, rows[i].rank);
        CHECK_EQUAL(scrambled_zipf_key(&law, rank), rows[i].key);
    }
    CHECK(fabs((double)scrambled_zipf_rank(&law, (uint64_t)ldexp(0.9, 64)) / 1170869537 - 1) <
          1e-6);
    CHECK(scrambled_zipf_rank(&law, UINT64_MAX) <= SCRAMBLED_ZIPF_ITEMS);
}

/* 3.9 % and 13.1 %; two of the ten hottest are never neighbours. */
TEST(scrambled_zipf, the_hottest_of_1000_keys_has_4_percent)
{
    enum { DRAWS = 1000000 };
    uint32_t counts[KEYS] = {0};
    struct rng rng = rng_stream(1, "scrambled", 0, "keys");
    struct scrambled_zipf law;
    scrambled_zipf_init(&law, KEYS, 990);
    for (uint32_t i = 0; i < DRAWS; i++) {
        counts[scrambled_zipf_sample(&law, &rng)]++;
    }
    for (uint32_t i = 1; i < KEYS; i++) {
        CHECK(counts[i] < DRAWS / 200 || counts[i - 1] < DRAWS / 200);
    }
    CHECK(counts[211] > DRAWS / 1000 * 38);
    CHECK(counts[211] < DRAWS / 10000 * 395);
    qsort(counts, KEYS, sizeof(*counts), compare_down);
    uint32_t top = 0;
    for (uint32_t i = 0; i < 10; i++) {
        top += counts[i];
    }
    CHECK(top > DRAWS / 1000 * 130);
    CHECK(top < DRAWS / 1000 * 133);
}

/* 1 / zeta(n) for other laws, by the sum itself with 10^5 terms and the integral of the rest. */
TEST(scrambled_zipf, the_first_rank_has_its_share_under_every_law)
{
    static const uint32_t thetas[] = {1, 300, 500, 900, 990, 999};
    for (uint32_t i = 0; i < ARRAY_COUNT(thetas); i++) {
        const double theta = thetas[i] / 1000.;
        double sum = 0;
        struct scrambled_zipf law;
        scrambled_zipf_init(&law, KEYS, thetas[i]);
        for (uint32_t k = 1; k <= HEAD; k++) {
            sum += pow(k, -theta);
        }
        sum += (pow(1e10, 1 - theta) - pow(HEAD + .5, 1 - theta)) / (1 - theta);
        CHECK(fabs(ldexp((double)law.first, -64) * sum - 1) < 1e-6);
        CHECK(fabs((double)law.second / (double)law.first - 1 - pow(2, -theta)) < 1e-6);
        CHECK(scrambled_zipf_rank(&law, law.second) <= 3);
        CHECK(scrambled_zipf_rank(&law, UINT64_MAX) <= SCRAMBLED_ZIPF_ITEMS + 1);
    }
}
