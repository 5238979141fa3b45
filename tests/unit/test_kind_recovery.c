/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Recovery of each kind of operation: the exact test against GSL, false alarms, and outages. */
#include "analysis/measure/kind_recovery.h"

#include "sim/base/rng.h"
#include "tests/unit/harness.h"

#include <gsl/gsl_cdf.h>
#include <string.h>

#define WINDOWS 40

static struct result_kinds baseline;
static struct result_kinds after[WINDOWS];

/* Every window has 30 successful reads and no writes. */
static void start(uint32_t good_writes, uint32_t writes)
{
    memset(after, 0, sizeof(after));
    baseline = (struct result_kinds){.judged = {1000, writes}, .good = {1000, good_writes}};
    for (uint32_t i = 0; i < WINDOWS; i++) {
        after[i].judged[OPERATION_READ] = after[i].good[OPERATION_READ] = 30;
    }
}

static void set_writes(uint32_t from, uint32_t until, uint32_t good, uint32_t judged)
{
    for (uint32_t i = from; i < until; i++) {
        after[i].good[OPERATION_WRITE] = good;
        after[i].judged[OPERATION_WRITE] = judged;
    }
}

static struct kind_recovery judge(int64_t ratio_millionths)
{
    return kind_recovery_judge(
        &(struct kind_question){.baseline = {&baseline, sizeof(baseline), 0, 1},
                                .after = {after, sizeof(*after), 0, WINDOWS},
                                .hold = 5,
                                .final_from = WINDOWS - 10,
                                .ratio_millionths = ratio_millionths,
                                .significance = KIND_RECOVERY_VERDICT});
}

TEST(kind_recovery, the_test_is_fishers)
{
    uint32_t failed = 0;
    for (uint32_t base = 3; base < 4000; base = base * 3 + 1) {
        for (uint32_t judged = 1; judged < 300; judged = judged * 2 + 1) {
            for (uint32_t good = 0; good <= judged; good++) {
                const uint32_t base_good = base - base / 10;
                const double p = gsl_cdf_hypergeometric_P(good, good + base_good,
                                                          judged - good + base - base_good, judged);
                start(base_good, base);
                set_writes(WINDOWS - 1, WINDOWS, good, judged);
                CHECK_EQUAL(judge(1000000).state == KIND_FAILED, p <= 0.001);
                failed += p <= 0.001;
            }
        }
    }
    CHECK(failed > 100);
}

TEST(kind_recovery, a_rare_kind_at_the_required_rate_seldom_fails)
{
    struct rng rng = rng_stream(1, "writes", 0, "test");
    uint32_t alarms = 0;
    for (uint32_t round = 0; round < 4000; round++) {
        start(100, 100);
        for (uint32_t i = 0; i < WINDOWS; i++) {
            set_writes(i, i + 1, rng_below(&rng, 100) < 95, 1);
        }
        alarms += judge(950000).state != KIND_RECOVERED;
    }
    CHECK(alarms <= 4);
}

TEST(kind_recovery, a_kind_fails_recovers_late_or_is_too_rare)
{
    start(40, 40);
    set_writes(0, WINDOWS, 0, 1);
    CHECK_EQUAL(judge(950000).state, KIND_FAILED);
    CHECK_EQUAL(judge(950000).kind, OPERATION_WRITE);
    CHECK(judge(950000).has_recovered_kind);
    set_writes(12, WINDOWS, 1, 1);
    CHECK_EQUAL(judge(950000).state, KIND_RECOVERED);
    CHECK_EQUAL(judge(950000).window, 12);
    start(400, 400);
    set_writes(0, WINDOWS, 7, 10);
    CHECK_EQUAL(judge(950000).state, KIND_FAILED);
    start(3, 3);
    set_writes(5, 7, 0, 1);
    CHECK_EQUAL(judge(950000).state, KIND_UNDECIDED);
    start(0, 40); /* writes never worked, so there is nothing to recover */
    set_writes(0, WINDOWS, 0, 1);
    CHECK_EQUAL(judge(950000).state, KIND_RECOVERED);
}

TEST(kind_recovery, the_end_of_a_common_outage_delays_no_kind)
{
    start(400, 400);
    set_writes(0, 1, 0, 8);
    set_writes(1, WINDOWS, 20, 20);
    CHECK_EQUAL(judge(950000).window, 1);
    after[0].good[OPERATION_READ] = 0;
    CHECK_EQUAL(judge(950000).window, 0);
}

TEST(kind_recovery, a_transaction_that_writes_is_a_write)
{
    const struct sq_step steps[] = {{.kind = SQ_STEP_LIST}, {.kind = SQ_STEP_APPEND}};
    struct sq_operation operation = {.kind = SQ_KV_STEPS, .steps = steps, .step_count = 1};
    CHECK_EQUAL(operation_kind_of(&operation), OPERATION_READ);
    operation.step_count = 2;
    CHECK_EQUAL(operation_kind_of(&operation), OPERATION_WRITE);
}
