/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The rule for recovery, on 10 requests per second. The reference ends at 100 s, the faults at
 * 110 s and the run at 200 s. An outage must have ended at 140 s. */
#include "analysis/recovery/recovery_rule.h"

#include "sim/base/rng.h"
#include "sim/spec/operation_kind.h"
#include "sim/spec/verdict.h"
#include "tests/unit/harness.h"

#include <gsl/gsl_cdf.h>

#define COUNT 2000
#define STEP  (100 * NS_PER_MS)

static struct flow_request requests[COUNT];
static const struct vec list = {requests, COUNT, COUNT, sizeof(*requests), COUNT};
static struct recovery_question question;

struct range {
    uint32_t from;
    uint32_t until;
    uint32_t every;
};

static void start(void)
{
    const struct flow_filter whole = {FLOW_WHOLE, 0};
    question = (struct recovery_question){.reference = {&list, whole, 0, 1000 * STEP},
                                          .after = {&list, whole, 1100 * STEP, COUNT * STEP},
                                          .due_ns = 1400 * STEP,
                                          .relapse_ns = VERDICT_RELAPSE_NS,
                                          .ratio_millionths = UNITS_RATIO_ONE};
    for (int64_t i = 0; i < COUNT; i++) {
        requests[i] = (struct flow_request){.start_ns = i * STEP, .end_ns = (i * STEP) + NS_PER_MS};
    }
}

static enum recovery_state fail(struct range range)
{
    for (uint32_t i = range.from; i < range.until; i += range.every) {
        requests[i].error = 503;
    }
    return recovery_rule(&question).state;
}

static enum recovery_state delay(struct range range, int64_t latency_ns)
{
    for (uint32_t i = range.from; i < range.until; i += range.every) {
        requests[i].end_ns = requests[i].start_ns + latency_ns;
    }
    return recovery_rule(&question).state;
}

TEST(recovery_rule, the_test_is_fishers)
{
    uint32_t worse = 0;
    for (uint32_t base = 3; base < 4000; base = (base * 3) + 1) {
        for (uint32_t judged = 1; judged < 300; judged = (judged * 2) + 1) {
            for (uint32_t good = 0; good <= judged; good++) {
                const uint32_t base_good = base - (base / 10);
                const double p = gsl_cdf_hypergeometric_P(good, good + base_good,
                                                          judged - good + base - base_good, judged);
                CHECK_EQUAL(recovery_is_worse((struct recovery_count){judged, good},
                                              (struct recovery_count){base, base_good}, 1000),
                            p <= 0.001);
                worse += p <= 0.001;
            }
        }
    }
    CHECK(worse > 100);
}

TEST(recovery_rule, the_risks_of_all_seeds_have_a_small_sum)
{
    double risk = 1e8 / (double)recovery_odds(VERDICT_ODDS_DEAD, UINT64_MAX);
    for (uint64_t seed = 1; seed < 10000; seed++) {
        risk += 1 / (double)recovery_odds(VERDICT_ODDS_DEAD, seed);
    }
    CHECK(risk < 0.003);
    CHECK(recovery_odds(1, 9999) < recovery_odds(1, 10000));
    CHECK_EQUAL(recovery_odds(1, 10001), recovery_odds(1, 10000));
}

/* Against 1,000 good requests, 6 failures in a row have a probability of 7e-16, and 5 of 1e-13. */
TEST(recovery_rule, a_later_seed_needs_more_failures)
{
    start();
    question.relapse_ns = 0;
    CHECK_EQUAL(fail((struct range){1500, 1502, 1}), RECOVERY_IN_TIME);
    CHECK_EQUAL(fail((struct range){1500, 1503, 1}), RECOVERY_LATE);
    question.seed = UINT64_MAX;
    CHECK_EQUAL(fail((struct range){1500, 1505, 1}), RECOVERY_IN_TIME);
    CHECK_EQUAL(fail((struct range){1500, 1506, 1}), RECOVERY_LATE);
}

/* There are 988,260 ways to choose 3 of 182 requests, and 1,004,731 with 183. */
TEST(recovery_rule, a_relapse_is_significant_at_one_in_a_million)
{
    start();
    question.relapse_ns = 0;
    question.reference.from_ns = 821 * STEP;
    CHECK_EQUAL(fail((struct range){1500, 1503, 1}), RECOVERY_IN_TIME);
    question.reference.from_ns = 820 * STEP;
    CHECK_EQUAL(recovery_rule(&question).state, RECOVERY_LATE);
}

/* There are 969 ways to choose 3 of 19 requests, and 1,140 with 20. */
TEST(recovery_rule, an_outright_outage_is_significant_at_one_in_a_thousand)
{
    start();
    question.after.from_ns = 1997 * STEP;
    question.reference.from_ns = 984 * STEP;
    CHECK_EQUAL(fail((struct range){1997, COUNT, 1}), RECOVERY_UNDECIDED);
    question.reference.from_ns = 983 * STEP;
    CHECK_EQUAL(recovery_rule(&question).state, RECOVERY_NEVER);
}

/* The only success is the last of 101 requests, or of 99. */
TEST(recovery_rule, the_end_of_an_outage_is_significant_at_one_in_a_hundred)
{
    start();
    CHECK_EQUAL(fail((struct range){1901, 1999, 1}), RECOVERY_NEVER);
    CHECK_EQUAL(fail((struct range){1899, 1999, 1}), RECOVERY_LATE);
}

TEST(recovery_rule, even_a_suspicion_needs_3_failures)
{
    start();
    question.is_screening = true;
    question.relapse_ns = 0;
    CHECK_EQUAL(fail((struct range){1500, 1502, 1}), RECOVERY_IN_TIME);
    CHECK_EQUAL(fail((struct range){1500, 1503, 1}), RECOVERY_LATE);
}

TEST(recovery_rule, a_request_hangs_after_3_s)
{
    start();
    question.relapse_ns = 0;
    CHECK_EQUAL(delay((struct range){1968, COUNT, 1}, 10 * NS_PER_S), RECOVERY_IN_TIME);
    CHECK_EQUAL(delay((struct range){1967, COUNT, 1}, 10 * NS_PER_S), RECOVERY_NEVER);
}

TEST(recovery_rule, in_time_late_or_never)
{
    start();
    CHECK_EQUAL(fail((struct range){1000, 1400, 1}), RECOVERY_IN_TIME);
    CHECK_EQUAL(recovery_rule(&question).until_ns, 1399 * STEP);
    CHECK_EQUAL(fail((struct range){1000, 1401, 1}), RECOVERY_LATE);
    CHECK_EQUAL(fail((struct range){1000, COUNT, 1}), RECOVERY_NEVER);
    CHECK(recovery_rule(&question).is_outright);
    question.due_ns = COUNT * STEP;
    CHECK_EQUAL(recovery_rule(&question).state, RECOVERY_UNDECIDED);
}

TEST(recovery_rule, a_stray_failure_does_not_prolong_an_outage)
{
    start();
    fail((struct range){1000, 1390, 1});
    CHECK_EQUAL(fail((struct range){1405, 1406, 1}), RECOVERY_IN_TIME);
}

TEST(recovery_rule, the_margin_and_the_ratio)
{
    start();
    question.is_screening = true;
    CHECK_EQUAL(fail((struct range){1100, COUNT, 51}), RECOVERY_IN_TIME);
    start();
    CHECK_EQUAL(fail((struct range){1100, COUNT, 45}), RECOVERY_NEVER);
    start();
    question.ratio_millionths = 800000;
    CHECK_EQUAL(fail((struct range){1100, COUNT, 6}), RECOVERY_IN_TIME);
    CHECK_EQUAL(fail((struct range){1100, COUNT, 3}), RECOVERY_NEVER);
}

TEST(recovery_rule, a_short_reference_leaves_a_suspicion)
{
    start();
    question.reference.from_ns = 980 * STEP;
    CHECK_EQUAL(fail((struct range){1100, COUNT, 20}), RECOVERY_IN_TIME);
    question.is_screening = true;
    CHECK_EQUAL(recovery_rule(&question).state, RECOVERY_NEVER);
}

TEST(recovery_rule, a_relapse_must_last)
{
    start();
    CHECK_EQUAL(fail((struct range){1990, COUNT, 1}), RECOVERY_IN_TIME);
    CHECK_EQUAL(fail((struct range){1989, COUNT, 1}), RECOVERY_NEVER);
    CHECK(!recovery_rule(&question).is_outright);
}

TEST(recovery_rule, outages_that_recur_have_not_ended)
{
    start();
    fail((struct range){1500, 1550, 1});
    CHECK_EQUAL(fail((struct range){1650, 1700, 1}), RECOVERY_LATE);
    CHECK_EQUAL(fail((struct range){1800, 1850, 1}), RECOVERY_NEVER);
}

TEST(recovery_rule, few_successes_do_not_end_a_partial_outage)
{
    start();
    CHECK_EQUAL(fail((struct range){1100, 1940, 10}), RECOVERY_LATE);
    CHECK_EQUAL(fail((struct range){1100, 1970, 10}), RECOVERY_NEVER);
}

TEST(recovery_rule, a_rare_kind_fails_or_is_undecided)
{
    start();
    for (uint32_t i = 0; i < 1000; i += 50) {
        requests[i].labels[FLOW_KIND] = 1;
    }
    question.reference.filter = question.after.filter = (struct flow_filter){FLOW_KIND, 1};
    for (uint32_t i = 1500; i <= 1700; i += 100) {
        requests[i].labels[FLOW_KIND] = 1;
        CHECK_EQUAL(fail((struct range){i, i + 1, 1}),
                    i < 1700 ? RECOVERY_UNDECIDED : RECOVERY_NEVER);
    }
    question.reference.from_ns = 500 * STEP;
    CHECK_EQUAL(recovery_rule(&question).state, RECOVERY_UNDECIDED);
    CHECK_EQUAL(fail((struct range){0, 1000, 50}), RECOVERY_IN_TIME); /* it never worked */
}

TEST(recovery_rule, usual_bursts_are_no_outage)
{
    start();
    fail((struct range){500, 520, 1});
    CHECK_EQUAL(fail((struct range){1960, COUNT, 1}), RECOVERY_IN_TIME);
    CHECK_EQUAL(fail((struct range){1959, COUNT, 1}), RECOVERY_NEVER);
}

TEST(recovery_rule, slow_and_hanging_requests)
{
    start();
    CHECK_EQUAL(delay((struct range){1100, COUNT, 1}, 2 * NS_PER_S), RECOVERY_IN_TIME);
    question.is_about_latency = true;
    question.slack_ns = 250 * NS_PER_MS;
    CHECK_EQUAL(delay((struct range){1100, COUNT, 1}, 252 * NS_PER_MS), RECOVERY_IN_TIME);
    CHECK_EQUAL(delay((struct range){1100, COUNT, 1}, 253 * NS_PER_MS), RECOVERY_NEVER);
    start();
    CHECK_EQUAL(delay((struct range){1100, COUNT, 3}, 1000 * NS_PER_S), RECOVERY_NEVER);
}

TEST(recovery_rule, steady_errors_raise_no_alarm_and_hide_no_defect)
{
    uint32_t alarms = 0;
    uint32_t misses = 0;
    for (uint32_t seed = 1; seed <= 300; seed++) {
        struct rng rng = rng_stream(seed, "noise", 0, "failures");
        start();
        for (uint32_t i = 0; i < COUNT; i++) {
            requests[i].error = rng_below(&rng, 100) < seed % 10 ? 500 : 0;
        }
        alarms += fail((struct range){1000, 1200, 1}) != RECOVERY_IN_TIME;
        misses += fail((struct range){1200, COUNT, 5}) < RECOVERY_LATE;
    }
    CHECK_EQUAL(alarms, 0);
    CHECK_EQUAL(misses, 0);
}

TEST(recovery_rule, the_unseen_share_is_where_the_rule_begins_to_see)
{
    const uint32_t percent =
        recovery_unseen_percent(100, (struct recovery_count){1000, 1000}, UNITS_RATIO_ONE);
    start();
    question.after.from_ns = 1900 * STEP;
    CHECK_EQUAL(fail((struct range){1900, COUNT, 200 / percent}), RECOVERY_IN_TIME);
    start();
    question.after.from_ns = 1900 * STEP;
    CHECK_EQUAL(fail((struct range){1900, COUNT, 100 / percent}), RECOVERY_NEVER);
}

TEST(recovery_rule, a_transaction_that_writes_is_a_write)
{
    const struct sq_step steps[] = {{.kind = SQ_STEP_LIST}, {.kind = SQ_STEP_APPEND}};
    struct sq_operation operation = {.kind = SQ_KV_STEPS, .steps = steps, .step_count = 1};
    CHECK_EQUAL(operation_kind_of(&operation), OPERATION_READ);
    operation.step_count = 2;
    CHECK_EQUAL(operation_kind_of(&operation), OPERATION_WRITE);
}
