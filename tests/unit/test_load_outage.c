/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The rules of an outage test, on a load of 5 requests per second. The service is away from 40 s to
 * 80 s, requests must succeed again by 140 s, and the load ends at 150 s. */
#include "analysis/recovery/load_outage.h"

#include "analysis/tables/outage_review.h"
#include "sim/base/rng.h"
#include "sim/base/text.h"
#include "sim/base/units.h"
#include "sim/spec/verdict.h"
#include "tests/unit/harness.h"

#define RATE  5
#define COUNT (150 * RATE)

static struct flow_request requests[COUNT];
static struct outage_times times;

static void start(void)
{
    times = (struct outage_times){.start_ns = 40 * NS_PER_S,
                                  .end_ns = 80 * NS_PER_S,
                                  .due_ns = 140 * NS_PER_S,
                                  .limit_ns = 150 * NS_PER_S};
    for (int i = 0; i < COUNT; i++) {
        const int64_t start_ns = i * NS_PER_S / RATE;
        requests[i] = (struct flow_request){.start_ns = start_ns, .end_ns = start_ns + NS_PER_MS};
    }
}

struct failures {
    uint32_t from_s;
    uint32_t until_s;
    uint32_t every;
};

static void fail(struct failures failures)
{
    for (uint32_t i = failures.from_s * RATE; i < failures.until_s * RATE; i += failures.every) {
        requests[i].error = 502;
    }
}

static struct load_outage review(void)
{
    const struct vec list = {requests, COUNT, COUNT, sizeof(*requests), COUNT};
    const struct flow_filter whole = {FLOW_WHOLE, 0};
    const struct recovery_answer answer = recovery_rule(
        &(struct recovery_question){.reference = {&list, whole, 0, times.start_ns},
                                    .after = {&list, whole, times.end_ns, times.limit_ns},
                                    .due_ns = times.due_ns,
                                    .relapse_ns = VERDICT_RELAPSE_NS,
                                    .ratio_millionths = UNITS_RATIO_ONE});
    return load_outage_of(&list, 1, &times, &answer);
}

TEST(load_outage, impacts)
{
    start();
    CHECK_EQUAL(review().impact, IMPACT_NONE);
    CHECK_EQUAL(review().recovery_ns, 0);
    requests[COUNT / 3].end_ns += NS_PER_S;
    CHECK_EQUAL(review().impact, IMPACT_SLOWER);
    fail((struct failures){40, 43, 1});
    CHECK_EQUAL(review().impact, IMPACT_FAILOVER);
    CHECK_EQUAL(review().failover_ns, 3 * NS_PER_S + NS_PER_MS);
    fail((struct failures){40, 80, 7});
    CHECK_EQUAL(review().impact, IMPACT_PARTIAL);
    fail((struct failures){40, 80, 1});
    CHECK_EQUAL(review().impact, IMPACT_DOWN);
    CHECK_TEXT(outage_error_name(review().error), "http-502");
    CHECK_EQUAL(review().recovery, RECOVERY_IN_TIME);
}

TEST(load_outage, requests_that_wait_for_the_service_are_an_outage)
{
    start();
    for (uint32_t i = 40 * RATE; i < 80 * RATE; i++) {
        requests[i].end_ns = times.end_ns + NS_PER_MS;
    }
    CHECK_EQUAL(review().impact, IMPACT_DOWN);
    CHECK_EQUAL(review().error, OUTAGE_ERROR_WAITED);
    fail((struct failures){40, 41, RATE});
    CHECK_EQUAL(review().away_failed - review().away_hung, 1);
}

TEST(load_outage, recovery_in_time_late_or_never)
{
    start();
    fail((struct failures){40, 100, 1});
    CHECK_EQUAL(review().recovery, RECOVERY_IN_TIME);
    CHECK_EQUAL(review().recovery_ns, 20 * NS_PER_S + NS_PER_MS);
    fail((struct failures){40, 143, 1});
    CHECK_EQUAL(review().recovery, RECOVERY_LATE);
    fail((struct failures){40, 150, 1});
    CHECK_EQUAL(review().recovery, RECOVERY_NEVER);
    times.due_ns = 160 * NS_PER_S;
    CHECK_EQUAL(review().recovery, RECOVERY_UNDECIDED);
}

TEST(load_outage, requests_must_keep_succeeding)
{
    start();
    fail((struct failures){40, 80, 1});
    fail((struct failures){145, 146, RATE});
    CHECK_EQUAL(review().recovery, RECOVERY_IN_TIME);
    fail((struct failures){148, 150, 1});
    CHECK_EQUAL(review().recovery, RECOVERY_NEVER);
}

TEST(load_outage, the_baseline_must_be_healthy)
{
    start();
    fail((struct failures){0, 15, 1});
    CHECK_EQUAL(review().recovery, RECOVERY_IN_TIME);
    fail((struct failures){0, 40, 5});
    CHECK_EQUAL(review().recovery, RECOVERY_UNHEALTHY);
    fail((struct failures){0, 40, 1});
    CHECK_EQUAL(review().recovery, RECOVERY_UNHEALTHY);
    CHECK_EQUAL(review().error, 502);
    times.may_be_early = true;
    CHECK_EQUAL(review().recovery, RECOVERY_IN_TIME);
    fail((struct failures){0, 150, 1});
    CHECK_EQUAL(review().recovery, RECOVERY_UNHEALTHY);
    CHECK_EQUAL(load_outage_of(&(struct vec){0}, 1, &times, &(struct recovery_answer){0}).recovery,
                RECOVERY_UNHEALTHY);
}

TEST(load_outage, a_healthy_baseline_has_90_percent)
{
    start();
    fail((struct failures){20, 40, 10});
    CHECK_EQUAL(review().recovery, RECOVERY_IN_TIME);
    requests[101].error = 502;
    CHECK_EQUAL(review().recovery, RECOVERY_UNHEALTHY);
    times.was_unlucky = true;
    CHECK_EQUAL(review().recovery, RECOVERY_IN_TIME);
}

TEST(load_outage, a_short_baseline_extends_to_10_requests)
{
    start();
    times.start_ns = 3 * NS_PER_S;
    CHECK_EQUAL(review().before, 10);
}

TEST(load_outage, a_kind_is_down_from_5_failures_on)
{
    start();
    for (uint32_t i = 0; i < COUNT; i++) {
        requests[i].labels[FLOW_KIND] = 1;
    }
    for (uint32_t i = 1; i <= 5; i++) {
        requests[200 + (30 * i)].labels[FLOW_KIND] = 0;
        requests[200 + (30 * i)].error = 502;
        CHECK_EQUAL(review().impact == IMPACT_DOWN, i == 5);
    }
}

TEST(load_outage, usual_failures_hide_no_impact)
{
    start();
    fail((struct failures){1, 150, 20});
    CHECK_EQUAL(review().impact, IMPACT_NONE);
    fail((struct failures){40, 43, 1});
    CHECK_EQUAL(review().impact, IMPACT_FAILOVER);
    start();
    fail((struct failures){1, 150, 20});
    fail((struct failures){40, 80, 6});
    CHECK_EQUAL(review().impact, IMPACT_PARTIAL);
}

/* A system that fails 5% of its requests in the baseline has recovered when it does so again. */
TEST(load_outage, usual_failures_are_no_outage)
{
    uint32_t alarms = 0;
    uint32_t misses = 0;
    for (uint32_t seed = 1; seed <= 200; seed++) {
        struct rng rng = rng_stream(seed, "noise", 0, "failures");
        start();
        for (uint32_t i = 0; i < COUNT; i++) {
            requests[i].error = rng_below(&rng, 20) == 0 ? 500 : 0;
        }
        fail((struct failures){40, 80, 1});
        alarms += review().before_failed > 0 && review().recovery >= RECOVERY_LATE ? 1 : 0;
        fail((struct failures){40, 150, 2});
        misses += review().recovery == RECOVERY_IN_TIME ? 1 : 0;
    }
    CHECK_EQUAL(alarms, 0);
    CHECK_EQUAL(misses, 0);
}

TEST(load_outage, a_rate_limit_is_not_blamed_on_the_fault)
{
    start();
    fail((struct failures){50, 150, 1});
    CHECK_EQUAL(review().recovery, RECOVERY_NEVER);
    for (uint32_t i = 50 * RATE; i < COUNT; i++) {
        requests[i].error = i + 10 < COUNT ? 502 : 429;
    }
    CHECK_EQUAL(review().recovery, RECOVERY_UNDECIDED);
    for (uint32_t i = 50 * RATE; i < COUNT; i++) {
        requests[i].error = 429;
    }
    CHECK_EQUAL(review().recovery, RECOVERY_UNDECIDED);
    CHECK_EQUAL(review().impact, IMPACT_NO_REQUEST);
}

TEST(load_outage, a_single_dropped_request_is_counted)
{
    struct arena arena;
    arena_init(&arena);
    start();
    requests[(size_t)45 * RATE].error = 502;
    const struct load_outage outage = review();
    CHECK(text_glob("1 * HTTP 502", outage_away_phrase(&arena, &outage)));
    arena_release(&arena);
}
