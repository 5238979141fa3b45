/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Baseline comparison of two handwritten campaigns, evaluated as `squall compare` does.
 * tests/theory/baseline.py measures the false alarm rate and the detection of rare bugs. */
#include "analysis/figures/baseline.h"

#include "sim/base/units.h"
#include "tests/unit/judged.h"
#include "tests/unit/snapshot.h"

#define HEAD                                                                                       \
    "squall: 2\nname: judged\nsystem: {model: server, nodes: 1}\n"                                 \
    "load: {web: {rate: 10/s}}\nseeds: 1..1000\n"                                                  \
    "checks: [{always: {invariant: linearizable}}, {always: {invariant: no-lost-acked-write}}]\n"

/* What the runs of one side are like. */
struct side {
    uint64_t first; /* seed */
    uint64_t last;
    uint64_t digests;    /* runs of both sides are the same where these are */
    uint64_t failing;    /* so many of the first seeds violate linearizable, ... */
    uint64_t losing;     /* ... and so many of the last ones no-lost-acked-write */
    int64_t latency_us;  /* of all operations of a run, ... */
    int64_t jitter_us;   /* ... and so much more in every second one */
    int64_t down_ms;     /* of 10 s */
    int64_t recovery_ms; /* 0: no fault */
    bool is_unclear;     /* there was one, and whether it recovered is not known */
};

struct bench {
    struct judged sides[2]; /* before, now */
    struct baseline baseline;
    const char *obstacle;
    bool is_sequential;
};

static void fill(struct run_result *run, const struct side *side, uint64_t seed)
{
    const bool is_failing = seed - side->first < side->failing;
    const bool is_losing = side->last - seed < side->losing;
    result_clear(run);
    run->seed = seed;
    run->digest = side->digests + seed;
    run->verdict = is_failing || is_losing ? VERDICT_FAIL : VERDICT_PASS;
    run->offered = 100;
    run->ok = 100;
    run->attempts = 100;
    run->measured_ns = 10 * NS_PER_S;
    run->up_ns = run->measured_ns - side->down_ms * NS_PER_MS;
    run->fault_total = side->recovery_ms > 0 ? 1 : 0;
    run->recovery_ns = side->is_unclear        ? RESULT_RECOVERY_UNKNOWN
                       : side->recovery_ms > 0 ? side->recovery_ms * NS_PER_MS
                                               : RESULT_RECOVERY_NO_FAULT;
    for (uint32_t i = 0; i < 100; i++) {
        histogram_record(&run->latency,
                         (uint64_t)(side->latency_us + (int64_t)(seed % 2) * side->jitter_us) *
                             1000);
    }
    for (uint32_t i = 0; i < 2; i++) {
        static const char *const names[] = {"linearizable", "no-lost-acked-write"};
        result_check_row(run, names[i])->comparisons = 5;
        if (i == 0 ? is_failing : is_losing) {
            struct result_violation *violation = vec_push(&run->violations);
            result_copy_text(violation->check, sizeof(violation->check), names[i]);
            result_copy_text(run->reason, sizeof(run->reason), names[i]);
        }
    }
    result_mark_violated(run);
}

static void write_side(struct judged *judged, const char *yaml, const struct side *side)
{
    REQUIRE(open_judged(judged, yaml));
    for (uint64_t seed = side->first; seed <= side->last; seed++) {
        fill(&judged->run, side, seed);
        add_run(judged, 0, &judged->run);
    }
}

/* Judges the second side against the first; gives the exit status. */
static int compare(struct bench *bench, const char *yaml, const struct side *before,
                   const struct side *now)
{
    struct judged *sides = bench->sides;
    struct err err = {0};
    *bench = (struct bench){.baseline = {.name = "before",
                                         .alone = "",
                                         .obstacles = &bench->obstacle,
                                         .is_sequential = &bench->is_sequential},
                            .obstacle = ""};
    write_side(&sides[0], yaml, before);
    write_side(&sides[1], yaml, now);
    CHECK(baseline_runs_load(&bench->baseline.runs, sides[0].results, &sides[0].cells[0].id, 1,
                             &err));
    for (uint32_t i = 0; i < bench->baseline.runs.cells[0].runs.count; i++) {
        ((struct baseline_run *)vec_at(&bench->baseline.runs.cells[0].runs, i))->is_asked = true;
    }
    sides[1].asked.baseline = &bench->baseline;
    sides[1].asked.seeds.count = now->last - now->first + 1;
    return judge(&sides[1]);
}

static void close_bench(struct bench *bench)
{
    outcome_release(&bench->sides[1].outcome);
    baseline_runs_release(&bench->baseline.runs);
    close_judged(&bench->sides[0]);
    close_judged(&bench->sides[1]);
}

static const struct outcome_claim *find(const struct bench *bench, const char *name)
{
    static const struct outcome_claim none = {.topic = "none", .observed = "", .message = ""};
    const struct outcome_claim *claim =
        find_claim(&bench->sides[1].outcome, OUTCOME_BASELINE, name);
    return claim != NULL ? claim : &none;
}

/* "availability worse, latency p(50) better": all that has changed. */
static const char *changes(const struct bench *bench)
{
    const struct outcome *outcome = &bench->sides[1].outcome;
    static char list[512];
    list[0] = '\0';
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        const size_t used = strlen(list);
        if (claim->kind == OUTCOME_BASELINE && strcmp(claim->topic, "same") != 0 &&
            strcmp(claim->topic, "runs") != 0) {
            snprintf(list + used, sizeof(list) - used, "%s%s %s", used == 0 ? "" : ", ",
                     claim->name, claim->topic);
        }
    }
    return list;
}

static const struct outcome_claim *find_topic(const struct bench *bench, const char *topic)
{
    const struct outcome *outcome = &bench->sides[1].outcome;
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        const struct outcome_claim *claim = &outcome->claims[i];
        if (claim->kind == OUTCOME_BASELINE && strcmp(claim->topic, topic) == 0) {
            return claim;
        }
    }
    return find(bench, "");
}

static const struct side usual = {
    .first = 1, .last = 100, .digests = 1000, .latency_us = 1000, .jitter_us = 100, .down_ms = 100};

TEST(baseline, the_same_runs_have_no_difference_whatever_is_read_from_them)
{
    struct side now = usual;
    struct bench bench;
    now.down_ms = 900; /* as if availability were counted in another way now */
    CHECK_EQUAL(compare(&bench, HEAD, &usual, &now), EXIT_HELD);
    CHECK_TEXT(changes(&bench), "");
    CHECK_SNAPSHOT(find_topic(&bench, "runs")->observed, "100 ... 100");
    close_bench(&bench);
}

TEST(baseline, five_new_failures_of_a_thousand_are_enough_and_four_are_not)
{
    struct side before = usual;
    struct side now = usual;
    struct bench bench;
    before.last = now.last = 1000;
    now.digests = 5000;
    now.failing = 5;
    compare(&bench, HEAD, &before, &now);
    CHECK_TEXT(changes(&bench), "linearizable worse");
    CHECK_EQUAL(find(&bench, "linearizable")->status, EXIT_THRESHOLD);
    CHECK_SNAPSHOT(find(&bench, "linearizable")->observed,
                   "5 ... 1000 ... 0 ... +0.5% ... 95% ... +0");
    CHECK(strstr(find(&bench, "linearizable")->observed, "p = 0.031") != NULL);
    close_bench(&bench);
    now.failing = 4;
    compare(&bench, HEAD, &before, &now);
    CHECK_SNAPSHOT(changes(&bench), "unclear");
    CHECK_EQUAL(find_topic(&bench, "unclear")->needed, 2288); /* 1000 / 4 * 9.15 */
    CHECK_EQUAL(find_topic(&bench, "unclear")->status, EXIT_HELD);
    close_bench(&bench);
}

/* Neither of two checks shows enough by itself, but both together do. */
TEST(baseline, defects_that_several_checks_see_are_counted_together)
{
    struct side now = usual;
    struct bench bench;
    now.digests = 5000;
    now.failing = 3;
    now.losing = 3;
    compare(&bench, HEAD, &usual, &now);
    CHECK_SNAPSHOT(changes(&bench), "worse");
    CHECK(!snapshot_mentions(changes(&bench), "linearizable"));
    CHECK_EQUAL(find_topic(&bench, "worse")->status, EXIT_THRESHOLD);
    close_bench(&bench);
}

TEST(baseline, fewer_failures_and_shorter_latencies_are_better)
{
    struct side before = usual;
    struct side now = usual;
    struct bench bench;
    before.losing = 20;
    now.digests = 5000;
    now.latency_us = 800;
    CHECK_EQUAL(compare(&bench, HEAD, &before, &now), EXIT_HELD);
    CHECK_TEXT(changes(&bench),
               "no-lost-acked-write better, latency p(50) better, latency p(99) better");
    const struct outcome_claim *claim = find(&bench, "latency p(50)");
    CHECK(claim->value < -.17 && claim->value > -.21);
    CHECK(claim->interval.low <= claim->value && claim->interval.high >= claim->value);
    close_bench(&bench);
}

TEST(baseline, what_is_slightly_worse_is_said_and_allowed)
{
    struct side before = usual;
    struct side now = usual;
    struct bench bench;
    before.latency_us = 10000;
    before.recovery_ms = 1000;
    now.digests = 5000;
    now.latency_us = 12000;
    now.recovery_ms = 1005;
    CHECK_EQUAL(compare(&bench, HEAD, &before, &now), EXIT_THRESHOLD);
    CHECK_TEXT(changes(&bench), "latency p(50) worse, latency p(99) worse, recovery worse");
    CHECK(find(&bench, "recovery")->is_expected);
    close_bench(&bench);
    CHECK_EQUAL(compare(&bench, HEAD "baseline: {latency: 25%}\n", &before, &now), EXIT_HELD);
    CHECK_TEXT(changes(&bench), "latency p(50) worse, latency p(99) worse, recovery worse");
    close_bench(&bench);
    CHECK_EQUAL(compare(&bench, HEAD "baseline: {latency: any, recovery: 0.1%}\n", &before, &now),
                EXIT_THRESHOLD);
    CHECK(find(&bench, "latency p(99)")->is_expected);
    close_bench(&bench);
}

/* An availability below what it was, in shares of the time. */
TEST(baseline, availability_may_not_fall_unless_the_scenario_says_so)
{
    struct side now = usual;
    struct bench bench;
    now.digests = 5000;
    now.down_ms = 110;
    CHECK_EQUAL(compare(&bench, HEAD, &usual, &now), EXIT_THRESHOLD);
    CHECK_TEXT(changes(&bench), "availability worse");
    CHECK_SNAPSHOT(find(&bench, "availability")->observed, "98.9% ... 99% ... -0.1%");
    close_bench(&bench);
    CHECK_EQUAL(compare(&bench, HEAD "baseline: {availability: 0.2%}\n", &usual, &now), EXIT_HELD);
    close_bench(&bench);
}

TEST(baseline, what_the_scenario_is_meant_to_show_is_no_worse_for_it)
{
    struct side now = usual;
    struct bench bench;
    now.digests = 5000;
    now.failing = 50;
    CHECK_EQUAL(compare(&bench, HEAD "expect: {violated: [linearizable]}\n", &usual, &now),
                EXIT_HELD);
    CHECK_TEXT(changes(&bench), "");
    close_bench(&bench);
}

static int status_of(const struct side *before, const struct side *now, const char *observed)
{
    struct bench bench;
    const int status = compare(&bench, HEAD, before, now);
    CHECK_TEXT(changes(&bench), "");
    CHECK_SNAPSHOT(find_topic(&bench, "runs")->observed, observed);
    close_bench(&bench);
    return status;
}

TEST(baseline, seeds_that_only_one_has_are_never_a_pass)
{
    struct side before = usual;
    struct side now = usual;
    now.last = 110;
    CHECK_EQUAL(status_of(&before, &now, "100 ... 100 ... 10 ... 0"), EXIT_UNKNOWN);
    CHECK_EQUAL(status_of(&now, &before, "100 ... 100 ... 0 ... 10"), EXIT_UNKNOWN);
    now.first = 101;
    CHECK_EQUAL(status_of(&before, &now, "0 ... 0"), EXIT_UNKNOWN);
}

TEST(baseline, a_few_seeds_that_differ_tell_nothing)
{
    struct side before = usual;
    struct side now = usual;
    before.last = now.last = 6;
    CHECK_EQUAL(status_of(&before, &now, "6 ... 6"), EXIT_HELD);
    now.digests = 5000;
    CHECK_EQUAL(status_of(&before, &now, "6 ... 0"), EXIT_HELD);
    before.last = now.last = 7;
    CHECK_EQUAL(status_of(&before, &now, "7 ... 0"), EXIT_HELD);
}

/* The interval of so few seeds excludes 0, which would contradict the text. */
TEST(baseline, an_insignificant_change_has_no_interval_in_its_text)
{
    struct side before = usual;
    struct side now = usual;
    struct bench bench;
    before.last = now.last = 4;
    now.digests = 5000;
    now.latency_us = 2 * usual.latency_us;
    CHECK_EQUAL(compare(&bench, HEAD, &before, &now), EXIT_UNKNOWN);
    const struct outcome_claim *claim = find_topic(&bench, "unclear");
    CHECK(claim->interval.low > 0);
    CHECK(strstr(claim->observed, "95%") == NULL);
    close_bench(&bench);
}

/* As where the load ends too early to tell. */
TEST(baseline, a_recovery_that_is_not_known_is_none_that_never_came)
{
    struct side before = usual;
    struct side now = usual;
    struct bench bench;
    before.recovery_ms = now.recovery_ms = 1000;
    now.digests = 5000;
    now.is_unclear = true;
    compare(&bench, HEAD, &before, &now);
    CHECK_TEXT(changes(&bench), "");
    close_bench(&bench);
}
