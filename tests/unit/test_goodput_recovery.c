/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Goodput recovery, on handwritten histories. The default is 100 operations per second before a
 * fault from 2 s to 3 s. */
#include "tests/unit/judge_fixture.h"
#include "tests/unit/snapshot.h"

static struct fixture f;
static struct spec_load load;

/* Operations of 1 ms, one every step_ms in [from_ms, until_ms), of which so many in a hundred are
 * answered. */
static void ask(int64_t from_ms, int64_t until_ms, int64_t step_ms, uint32_t answered)
{
    uint32_t due = 0;
    for (int64_t at = from_ms; at < until_ms; at += step_ms) {
        due += answered;
        f.now = (at == 0 ? 1 : at) * NS_PER_MS - NS_PER_MS;
        const uint64_t id = fixture_invoke(&f, SQ_KV_READ, 1, 0);
        fixture_complete(&f, id, due >= 100 ? SQ_OUTCOME_OK : SQ_OUTCOME_INFO, 0);
        due -= due >= 100 ? 100 : 0;
    }
}

static void start(void)
{
    fixture_init(&f, 3);
    f.checks[0] = (struct spec_check){.word = SPEC_EVENTUALLY,
                                      .name = "recovers",
                                      .ratio_millionths = 900000,
                                      .within_ns = 3 * NS_PER_S,
                                      .baseline_min = RNG_ALWAYS / 10 * 9};
    f.spec.check_count = 1;
    load = (struct spec_load){.name = "users",
                              .executor = SPEC_CONSTANT_ARRIVAL_RATE,
                              .duration_ns = INT64_MAX,
                              .client = {.timeout_ns = NS_PER_S, .deadline_ns = 5 * NS_PER_S}};
    f.spec.loads = &load;
    f.spec.load_count = 1;
}

static void strike(int64_t from_ms, int64_t until_ms)
{
    fixture_fault(&f, 0, from_ms * NS_PER_MS, INT64_MAX);
    fixture_fault(&f, 0, from_ms * NS_PER_MS, until_ms * NS_PER_MS);
}

/* Up to the end of the fault. */
static void begin(void)
{
    fixture_begin(&f);
    ask(0, 2000, 10, 100);
    strike(2000, 3000);
}

static void start_after_fault(void)
{
    start();
    begin();
}

TEST(goodput_recovery, counts_from_the_end_of_the_last_fault)
{
    start_after_fault();
    ask(3000, 3600, 10, 10);
    ask(3600, 7000, 10, 100);
    CHECK_EQUAL(fixture_finish_at(&f, 7000 * NS_PER_MS), VERDICT_PASS);
    CHECK_EQUAL(f.result.baseline_per_1000s, 100000);
    CHECK_EQUAL(f.result.recovery_ns, 590 * NS_PER_MS); /* the last failure */
    CHECK_EQUAL(f.result.fault_total, 1);
    CHECK_EQUAL(fixture_row(&f)->comparisons, 1);
    fixture_release(&f);
}

TEST(goodput_recovery, does_not_end_while_every_request_fails)
{
    start();
    f.checks[0].ratio_millionths = 700000;
    begin();
    ask(3000, 3610, 10, 0);
    ask(3610, 7000, 10, 100);
    CHECK_EQUAL(fixture_finish_at(&f, 7000 * NS_PER_MS), VERDICT_PASS);
    CHECK_EQUAL(f.result.recovery_ns, 610 * NS_PER_MS);
    fixture_release(&f);
}

TEST(goodput_recovery, what_stays_away_is_a_violation)
{
    start_after_fault();
    ask(3000, 8000, 10, 10);
    CHECK_EQUAL(fixture_finish_at(&f, 8000 * NS_PER_MS), VERDICT_FAIL);
    CHECK_SNAPSHOT(fixture_message(&f), "3s ... 10.0% ... 100.0%");
    const struct result_violation *first = result_first_violation(&f.result);
    CHECK_EQUAL(first->time_ns, 6 * NS_PER_S);
    CHECK_EQUAL(f.result.recovery_ns, RESULT_RECOVERY_NEVER);
    fixture_release(&f);
}

TEST(goodput_recovery, what_comes_back_too_late_is_a_violation_with_a_recovery_time)
{
    start_after_fault();
    ask(3000, 7000, 10, 10);
    ask(7000, 9000, 10, 100);
    CHECK_EQUAL(fixture_finish_at(&f, 9000 * NS_PER_MS), VERDICT_FAIL);
    CHECK_SNAPSHOT(fixture_message(&f), "3.99s ... 3s");
    CHECK_EQUAL(f.result.recovery_ns, 3990 * NS_PER_MS);
    fixture_release(&f);
}

TEST(goodput_recovery, what_is_lost_again_is_a_violation)
{
    start_after_fault();
    ask(3000, 7000, 10, 100);
    ask(7000, 9000, 10, 0);
    ask(9000, 11000, 10, 100);
    ask(11000, 12000, 10, 0);
    ask(12000, 13000, 10, 100);
    CHECK_EQUAL(fixture_finish_at(&f, 13000 * NS_PER_MS), VERDICT_FAIL);
    CHECK_SNAPSHOT(fixture_message(&f), "8.99s ... 11s ... 2");
    CHECK_EQUAL(f.result.recovery_ns, 8990 * NS_PER_MS);
    fixture_release(&f);
}

TEST(goodput_recovery, what_is_lost_once_and_returns_too_late_is_a_violation_too)
{
    start_after_fault();
    ask(3000, 7000, 10, 100);
    ask(7000, 8000, 10, 0);
    ask(8000, 20000, 10, 100);
    CHECK_EQUAL(fixture_finish_at(&f, 20000 * NS_PER_MS), VERDICT_FAIL);
    CHECK_SNAPSHOT(fixture_message(&f), "4.99s ... 7s ... 8s");
    fixture_release(&f);
}

TEST(goodput_recovery, until_it_is_back_for_good_it_may_come_and_go)
{
    start_after_fault();
    ask(3000, 4000, 10, 100);
    ask(4000, 5000, 10, 0);
    ask(5000, 12000, 10, 100);
    CHECK_EQUAL(fixture_finish_at(&f, 12000 * NS_PER_MS), VERDICT_PASS);
    CHECK_EQUAL(f.result.recovery_ns, 1990 * NS_PER_MS);
    fixture_release(&f);
}

TEST(goodput_recovery, is_believed_only_for_longer_than_it_lasted_before)
{
    start_after_fault();
    f.checks[0].within_ns = 10 * NS_PER_S;
    for (int64_t at = 3000; at < 15000; at += 4000) { /* three good seconds, then a bad one */
        ask(at, at + 3000, 10, 100);
        ask(at + 3000, at + 4000, 10, 0);
    }
    ask(15000, 17000, 10, 100);
    CHECK_EQUAL(fixture_finish_at(&f, 17000 * NS_PER_MS), VERDICT_FAIL);
    CHECK_EQUAL(f.result.recovery_ns, RESULT_RECOVERY_NEVER);
    fixture_release(&f);
}

TEST(goodput_recovery, counts_when_it_lasts_for_as_long_as_asked)
{
    start_after_fault();
    f.checks[0].hold_ns = 2 * NS_PER_S;
    f.checks[0].within_ns = 6 * NS_PER_S;
    ask(3000, 4000, 10, 100);
    ask(4000, 5000, 10, 0);
    ask(5000, 12000, 10, 100);
    CHECK_EQUAL(fixture_finish_at(&f, 12000 * NS_PER_MS), VERDICT_PASS);
    CHECK_EQUAL(f.result.recovery_ns, 1990 * NS_PER_MS);
    fixture_release(&f);
}

TEST(goodput_recovery, a_few_operations_are_chance)
{
    start_after_fault();
    ask(3000, 6000, 10, 100);
    ask(6000, 6020, 10, 0);
    ask(6020, 9000, 100, 100); /* only ten a second now, */
    ask(9000, 9200, 100, 0);   /* and two of them get no answer */
    ask(9200, 12000, 100, 100);
    CHECK_EQUAL(fixture_finish_at(&f, 12000 * NS_PER_MS), VERDICT_PASS);
    CHECK_EQUAL(f.result.recovery_ns, 0);
    fixture_release(&f);
}

TEST(goodput_recovery, less_is_expected_where_less_is_asked)
{
    start_after_fault();
    ask(3000, 8000, 50, 100);
    CHECK_EQUAL(fixture_finish_at(&f, 8000 * NS_PER_MS), VERDICT_PASS);
    CHECK_EQUAL(f.result.recovery_ns, 0);
    fixture_release(&f);
}

TEST(goodput_recovery, more_is_expected_where_more_is_asked)
{
    start_after_fault();
    ask(3000, 8000, 2, 40); /* 200 answers a second, twice as many as before the fault */
    CHECK_EQUAL(fixture_finish_at(&f, 8000 * NS_PER_MS), VERDICT_FAIL);
    CHECK_SNAPSHOT(fixture_message(&f), "40.0%");
    fixture_release(&f);
}

TEST(goodput_recovery, a_backlog_that_drains_is_none)
{
    uint64_t ids[300];
    start_after_fault();
    for (uint32_t i = 0; i < 300; i++) {
        f.now = 3 * NS_PER_S + (int64_t)i * 10 * NS_PER_MS;
        ids[i] = fixture_invoke(&f, SQ_KV_READ, 1, 0);
    }
    for (uint32_t i = 0; i < 300; i++) { /* in the order of asking, and seconds late */
        f.now = 6 * NS_PER_S + (int64_t)i * 10 * NS_PER_MS;
        fixture_complete(&f, ids[i], SQ_OUTCOME_OK, 0);
    }
    ask(9000, 9200, 10, 0);
    CHECK_EQUAL(fixture_finish_at(&f, 9200 * NS_PER_MS), VERDICT_FAIL);
    CHECK_EQUAL(f.result.recovery_ns, RESULT_RECOVERY_NEVER);
    fixture_release(&f);
}

/* One user, whose requests each take this long. */
static void use(int64_t from_ms, int64_t until_ms, int64_t latency_ms)
{
    for (int64_t at = from_ms; at < until_ms; at += latency_ms) {
        f.now = (at - 1) * NS_PER_MS;
        const uint64_t id = fixture_invoke(&f, SQ_KV_READ, 1, 0);
        f.now += (latency_ms - 1) * NS_PER_MS;
        fixture_complete(&f, id, SQ_OUTCOME_OK, 0);
    }
}

/* The latency is 10 ms before the fault, and the given one from its end until `slow_ms`. */
static enum verdict run_closed(int64_t latency_ms, int64_t slow_ms)
{
    start();
    load.executor = SPEC_CONSTANT_VUS;
    fixture_begin(&f);
    use(1, 1990, 10);
    strike(2000, 3000);
    use(3000, slow_ms, latency_ms);
    use(slow_ms + latency_ms, 19990, 10);
    return fixture_finish_at(&f, 20100 * NS_PER_MS);
}

TEST(goodput_recovery, users_who_wait_longer_ask_less_and_are_not_well)
{
    CHECK_EQUAL(run_closed(20, 20000), VERDICT_FAIL);
    CHECK_SNAPSHOT(fixture_message(&f), "3s ... 50.");
    fixture_release(&f);
    CHECK_EQUAL(run_closed(12, 20000), VERDICT_FAIL);
    fixture_release(&f);
    CHECK_EQUAL(run_closed(11, 20000), VERDICT_PASS);
    fixture_release(&f);
}

TEST(goodput_recovery, users_must_be_as_fast_as_before_by_the_deadline)
{
    CHECK_EQUAL(run_closed(20, 4500), VERDICT_PASS);
    CHECK(f.result.recovery_ns >= 1400 * NS_PER_MS && f.result.recovery_ns <= 1500 * NS_PER_MS);
    fixture_release(&f);
    CHECK_EQUAL(run_closed(20, 9000), VERDICT_FAIL);
    fixture_release(&f);
}

TEST(goodput_recovery, patient_clients_do_not_hide_that_no_response_arrives)
{
    start_after_fault();
    load.client = (struct spec_client){.timeout_ns = 60 * NS_PER_S, .deadline_ns = 60 * NS_PER_S};
    const uint64_t first = f.operation_count;
    for (int64_t at = 3000; at < 8000; at += 10) {
        f.now = at * NS_PER_MS;
        fixture_invoke(&f, SQ_KV_READ, 1, 0);
    }
    for (uint64_t id = first; id < f.operation_count; id++) {
        f.now = 8 * NS_PER_S;
        fixture_complete(&f, id, SQ_OUTCOME_OK, 0);
    }
    ask(8010, 12000, 10, 100);
    CHECK_EQUAL(fixture_finish_at(&f, 12000 * NS_PER_MS), VERDICT_FAIL);
    CHECK(f.result.recovery_ns > 4500 * NS_PER_MS && f.result.recovery_ns <= 5 * NS_PER_S);
    fixture_release(&f);
}

TEST(goodput_recovery, the_ratio_also_limits_a_loss_that_is_too_small_for_an_outage)
{
    for (uint32_t percent = 87; percent <= 93; percent += 6) {
        start_after_fault();
        ask(3000, 4000, 10, 100);
        ask(4000, 12000, 10, percent);
        CHECK_EQUAL(fixture_finish_at(&f, 12000 * NS_PER_MS) == VERDICT_PASS, percent > 90);
        fixture_release(&f);
    }
}

TEST(goodput_recovery, too_little_time_after_the_fault_is_unknown)
{
    start_after_fault();
    ask(3000, 4500, 10, 10);
    CHECK_EQUAL(fixture_finish_at(&f, 4500 * NS_PER_MS), VERDICT_UNKNOWN);
    CHECK_TEXT(f.result.reason, "recovers");
    CHECK_SNAPSHOT(fixture_row(&f)->why, "3s");
    CHECK_EQUAL(f.result.recovery_ns, RESULT_RECOVERY_UNKNOWN);
    fixture_release(&f);
}

TEST(goodput_recovery, a_fault_that_is_still_there_is_unknown)
{
    start();
    fixture_begin(&f);
    ask(0, 2000, 10, 100);
    fixture_fault(&f, 0, 2 * NS_PER_S, INT64_MAX);
    ask(2000, 9000, 10, 10);
    CHECK_EQUAL(fixture_finish_at(&f, 9000 * NS_PER_MS), VERDICT_UNKNOWN);
    CHECK_SNAPSHOT(fixture_row(&f)->why);
    fixture_release(&f);
}

TEST(goodput_recovery, a_fault_without_end_is_over_once_it_has_struck)
{
    struct spec_fault faults[1] = {{.name = "stall", .has_no_end = true}};
    start();
    f.spec.faults = faults;
    f.spec.fault_count = 1;
    fixture_begin(&f);
    ask(0, 2000, 10, 100);
    fixture_fault(&f, 0, 2 * NS_PER_S, INT64_MAX);
    ask(2000, 6000, 10, 100);
    CHECK_EQUAL(fixture_finish_at(&f, 6000 * NS_PER_MS), VERDICT_PASS);
    CHECK_EQUAL(f.result.recovery_ns, 0);
    fixture_release(&f);
}

TEST(goodput_recovery, the_late_effect_of_a_lasting_fault_is_no_relapse)
{
    struct spec_fault faults[1] = {{.name = "stall", .has_no_end = true}};
    start();
    f.checks[0].within_ns = 30 * NS_PER_S;
    f.spec.faults = faults;
    f.spec.fault_count = 1;
    fixture_begin(&f);
    ask(0, 2000, 10, 100);
    fixture_fault(&f, 0, 2 * NS_PER_S, INT64_MAX);
    ask(2000, 22000, 20, 100);
    ask(22000, 24000, 20, 0);
    ask(24000, 36000, 20, 100);
    CHECK_EQUAL(fixture_finish_at(&f, 36000 * NS_PER_MS), VERDICT_PASS);
    CHECK_EQUAL(f.result.recovery_ns, 21980 * NS_PER_MS);
    fixture_release(&f);
}

TEST(goodput_recovery, responses_to_the_warm_up_do_not_raise_the_baseline)
{
    uint64_t waiting[50];
    start();
    f.spec.warmup_ns = NS_PER_S;
    fixture_begin(&f);
    for (uint32_t i = 0; i < ARRAY_COUNT(waiting); i++) {
        waiting[i] = fixture_invoke(&f, SQ_KV_READ, 1, 0);
    }
    f.now = NS_PER_S;
    for (uint32_t i = 0; i < ARRAY_COUNT(waiting); i++) {
        fixture_complete(&f, waiting[i], SQ_OUTCOME_OK, 0);
    }
    ask(1100, 2000, 10, 100);
    strike(2000, 3000);
    ask(3000, 9000, 10, 100);
    CHECK_EQUAL(fixture_finish_at(&f, 9000 * NS_PER_MS), VERDICT_PASS);
    CHECK_EQUAL(f.result.recovery_ns, 0);
    fixture_release(&f);
}

TEST(goodput_recovery, without_a_fault_there_is_nothing_to_recover_from)
{
    start();
    fixture_begin(&f);
    ask(0, 2000, 10, 100);
    CHECK_EQUAL(fixture_finish_at(&f, 2000 * NS_PER_MS), VERDICT_PASS);
    CHECK_EQUAL(f.result.recovery_ns, RESULT_RECOVERY_NO_FAULT);
    CHECK_EQUAL(fixture_row(&f)->comparisons, 0);
    fixture_release(&f);
}

TEST(goodput_recovery, with_nothing_before_the_fault_nothing_is_known)
{
    start();
    fixture_begin(&f);
    strike(1000, 2000);
    ask(2000, 8000, 10, 100);
    CHECK_EQUAL(fixture_finish_at(&f, 8000 * NS_PER_MS), VERDICT_UNKNOWN);
    CHECK_SNAPSHOT(fixture_row(&f)->why);
    CHECK_EQUAL(f.result.recovery_ns, RESULT_RECOVERY_UNKNOWN);
    fixture_release(&f);
}

static enum verdict run_ill(uint64_t baseline_min)
{
    start();
    f.checks[0].baseline_min = baseline_min;
    fixture_begin(&f);
    ask(0, 2000, 10, 29);
    strike(2000, 3000);
    ask(3000, 8000, 10, 29);
    return fixture_finish_at(&f, 8000 * NS_PER_MS);
}

TEST(goodput_recovery, a_system_that_was_ill_before_the_fault_tells_nothing)
{
    CHECK_EQUAL(run_ill(RNG_ALWAYS / 10 * 9), VERDICT_UNKNOWN);
    CHECK_SNAPSHOT(fixture_row(&f)->why, "29%");
    CHECK_EQUAL(f.result.recovery_ns, RESULT_RECOVERY_UNKNOWN);
    fixture_release(&f);
    CHECK_EQUAL(run_ill(RNG_ALWAYS / 5), VERDICT_PASS);
    CHECK_EQUAL(f.result.recovery_ns, 0);
    fixture_release(&f);
}

TEST(goodput_recovery, a_run_without_the_check_is_measured_all_the_same)
{
    start();
    f.spec.check_count = 0;
    begin();
    ask(3000, 4000, 10, 100);
    ask(4000, 8000, 10, 0);
    CHECK_EQUAL(fixture_finish_at(&f, 8000 * NS_PER_MS), VERDICT_PASS);
    CHECK_EQUAL(f.result.recovery_ns, RESULT_RECOVERY_NEVER);
    fixture_release(&f);
}
