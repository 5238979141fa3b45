/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The outcome of campaigns: every row of the table of exit statuses, from runs that are written
 * into a results file by hand. */
#include "sim/base/units.h"
#include "tests/unit/judged.h"
#include "tests/unit/snapshot.h"

#include "sim/base/base.h"

#define HEAD                                                                                       \
    "squall: 2\nname: judged\nsystem: {model: server, nodes: 1}\n"                                 \
    "load: {web: {rate: 10/s}}\nseeds: 1..4\n"
#define CHECKED "checks: [{always: {invariant: linearizable}}]\n"

/* A run with this verdict; one that fails violates `check`, one that died has it as its reason. */
static struct run_result *make_run(struct judged *judged, uint64_t seed, enum verdict verdict,
                                   const char *check)
{
    struct run_result *run = &judged->run;
    result_clear(run);
    run->seed = seed;
    run->verdict = verdict;
    run->digest = seed;
    run->events = 100 - seed;
    run->offered = 10;
    run->ok = 9;
    run->attempts = 12;
    result_copy_text(run->reason, sizeof(run->reason), verdict == VERDICT_PASS ? "" : check);
    struct result_check *row = result_check_row(run, "linearizable");
    row->comparisons = 5;
    row->is_unknown = verdict == VERDICT_UNKNOWN;
    if (verdict == VERDICT_FAIL) {
        struct result_violation *violation = vec_push(&run->violations);
        result_copy_text(violation->check, sizeof(violation->check), check);
        result_copy_text(violation->message, sizeof(violation->message), "key 7 is gone");
        result_mark_violated(run);
    }
    return run;
}

/* All four seeds of every cell: `bad` of them with this verdict, the others pass. */
static void add_runs(struct judged *judged, uint64_t bad, enum verdict verdict, const char *check)
{
    struct err err = {0};
    for (uint32_t cell = 0; cell < judged->asked.cell_count; cell++) {
        for (uint64_t seed = 1; seed <= 4; seed++) {
            add_run(judged, cell,
                    make_run(judged, seed, seed <= bad ? verdict : VERDICT_PASS, check));
        }
    }
    CHECK(results_commit(judged->results, &err));
}

/* The exit status of a campaign of four seeds, `bad` of which have this verdict. */
static int status_of(const char *yaml, uint64_t bad, enum verdict verdict, const char *check)
{
    struct judged judged;
    int status = -1;
    if (open_judged(&judged, yaml)) {
        add_runs(&judged, bad, verdict, check);
        status = judge(&judged);
        outcome_release(&judged.outcome);
        close_judged(&judged);
    }
    return status;
}

/* The text of the claim about this kind of interference; "": there is none. */
static const char *interference(const struct outcome *outcome, const char *word)
{
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        if (strcmp(outcome->claims[i].topic, word) == 0) {
            return outcome->claims[i].observed;
        }
    }
    return "";
}

TEST(outcome, runs_that_pass_hold)
{
    CHECK_EQUAL(status_of(HEAD CHECKED, 0, VERDICT_PASS, ""), EXIT_HELD);
}

TEST(outcome, a_violation_or_a_crash_fails)
{
    CHECK_EQUAL(status_of(HEAD CHECKED, 1, VERDICT_FAIL, "linearizable"), EXIT_CHECK_FAILED);
    CHECK_EQUAL(status_of(HEAD CHECKED, 1, VERDICT_FAIL, "the model's own"), EXIT_CHECK_FAILED);
    CHECK_EQUAL(status_of(HEAD CHECKED, 1, VERDICT_ERROR, "crash:SIGSEGV"), EXIT_CHECK_FAILED);
}

TEST(outcome, what_could_not_be_decided_is_unknown)
{
    CHECK_EQUAL(status_of(HEAD CHECKED, 1, VERDICT_UNKNOWN, "linearizable"), EXIT_UNKNOWN);
}

TEST(outcome, an_expected_violation_must_come_and_no_other)
{
    static const char yaml[] = HEAD "checks: [{always: {invariant: linearizable}}, {always: "
                                    "{invariant: no-lost-acked-write}}]\n"
                                    "expect: {violated: [linearizable]}\n";
    CHECK_EQUAL(status_of(yaml, 2, VERDICT_FAIL, "linearizable"), EXIT_HELD);
    CHECK_EQUAL(status_of(yaml, 0, VERDICT_PASS, ""), EXIT_CHECK_FAILED);
    CHECK_EQUAL(status_of(yaml, 2, VERDICT_FAIL, "no-lost-acked-write"), EXIT_CHECK_FAILED);
}

/* It decides nothing where a violation is expected, and is no pass all the same. */
TEST(outcome, a_check_that_judged_nothing_does_not_hold)
{
    struct judged judged;
    REQUIRE(open_judged(&judged, HEAD "checks: [{always: {invariant: linearizable}}, {always: "
                                      "{invariant: no-lost-acked-write}}]\n"
                                      "expect: {violated: [linearizable]}\n"));
    add_runs(&judged, 2, VERDICT_FAIL, "linearizable");
    CHECK_EQUAL(judge(&judged), EXIT_HELD);
    const struct outcome_claim *open =
        find_claim(&judged.outcome, OUTCOME_CHECK, "no-lost-acked-write");
    const struct outcome_claim *seen = find_claim(&judged.outcome, OUTCOME_CHECK, "linearizable");
    REQUIRE(open != NULL && seen != NULL);
    CHECK_SNAPSHOT(open->observed);
    CHECK(open->is_open);
    CHECK(seen->is_expected);
    CHECK(!seen->is_open);
    outcome_release(&judged.outcome);
    close_judged(&judged);
}

/* Of four runs two are the same. So two of the three different ones were seen once, which is half
 * of the runs; and .4729^4 = .05. In a second 12 requests for one of two keys: 4^12 12! = 8.04e15.
 */
TEST(outcome, it_says_how_much_there_was_to_explore_and_what_was_seen)
{
    struct judged judged;
    struct err err = {0};
    REQUIRE(open_judged(&judged, "squall: 2\nname: judged\nsystem: {model: server, nodes: 1}\n"
                                 "load: {web: {rate: 10/s, workload: {recordCount: 2, "
                                 "readProportion: 100%, updateProportion: 0%}}}\nseeds: 1..4\n"));
    for (uint64_t seed = 1; seed <= 4; seed++) {
        struct run_result *run = make_run(&judged, seed, VERDICT_PASS, "");
        run->digest = seed == 4 ? 3 : seed;
        run->measured_ns = NS_PER_S;
        add_run(&judged, 0, run);
    }
    CHECK(results_commit(judged.results, &err));
    judge(&judged);
    const char *explored = judged.outcome.explored;
    CHECK_SNAPSHOT(explored, "12 ... 2", "(2 \xc3\x97 2)^12 \xc3\x97 12! = 8.0 \xc3\x97 10^15 ",
                   "4 ... 3 ... 2", "50%", "53%");
    outcome_release(&judged.outcome);
    close_judged(&judged);
}

/* Runs that pass, in `idle` of which nothing put the check to the test. */
static void add_idle(struct judged *judged, uint64_t idle, uint64_t seeds)
{
    struct err err = {0};
    for (uint64_t seed = 1; seed <= seeds; seed++) {
        struct run_result *run = make_run(judged, seed, VERDICT_PASS, "");
        result_check_row(run, "linearizable")->comparisons = seed <= idle ? 0 : 5;
        add_run(judged, 0, run);
    }
    CHECK(results_commit(judged->results, &err));
}

TEST(outcome, a_check_is_unknown_when_no_seed_of_its_cell_put_it_to_the_test)
{
    static const struct {
        uint64_t idle;
        uint64_t seeds;
        int status;
    } cases[] = {{3, 4, EXIT_HELD}, {4, 4, EXIT_UNKNOWN}, {3, 3, EXIT_UNKNOWN}};
    for (uint32_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct judged judged;
        REQUIRE(open_judged(&judged, HEAD CHECKED));
        add_idle(&judged, cases[i].idle, cases[i].seeds);
        CHECK_EQUAL(judge(&judged), cases[i].status);
        const struct outcome_claim *claim =
            find_claim(&judged.outcome, OUTCOME_CHECK, "linearizable");
        REQUIRE(claim != NULL);
        CHECK_EQUAL(claim->status, cases[i].status);
        CHECK_EQUAL(claim->is_idle, cases[i].idle == cases[i].seeds);
        CHECK_SNAPSHOT(claim->observed, claim->is_idle ? arena_printf(&judged.outcome.arena, "%d",
                                                                      (int)cases[i].seeds)
                                                       : "4 ... 5");
        outcome_release(&judged.outcome);
        close_judged(&judged);
    }
}

TEST(outcome, a_probe_that_is_never_hit_is_unknown_whatever_its_name)
{
    static const char yaml[] = HEAD "checks: [{sometimes: {probe: \"it's; DROP TABLE run\"}}]\n";
    struct judged judged;
    CHECK_EQUAL(status_of(yaml, 0, VERDICT_PASS, ""), EXIT_UNKNOWN);
    REQUIRE(open_judged(&judged, yaml));
    struct run_result *run = make_run(&judged, 3, VERDICT_PASS, "");
    struct result_probe *probe = vec_push(&run->probes);
    result_copy_text(probe->name, sizeof(probe->name), "it's; DROP TABLE run");
    probe->hits = 1;
    add_run(&judged, 0, run);
    judged.asked.runs_min = 1;
    CHECK_EQUAL(judge(&judged), EXIT_HELD);
    outcome_release(&judged.outcome);
    close_judged(&judged);
}

TEST(outcome, a_crossed_threshold_has_a_status_of_its_own)
{
    CHECK_EQUAL(
        status_of(HEAD CHECKED "thresholds: {success: [\"rate > 95%\"]}\n", 0, VERDICT_PASS, ""),
        EXIT_THRESHOLD);
    CHECK_EQUAL(
        status_of(HEAD CHECKED "thresholds: {success: [\"rate > 85%\"]}\n", 0, VERDICT_PASS, ""),
        EXIT_HELD);
    CHECK_EQUAL(status_of(HEAD CHECKED "thresholds: {success: [\"rate > 95%\"]}\n", 1, VERDICT_FAIL,
                          "linearizable"),
                EXIT_CHECK_FAILED);
    CHECK_EQUAL(
        status_of(HEAD CHECKED "thresholds: {latency: [\"p(99) < 1s\"]}\n", 0, VERDICT_PASS, ""),
        EXIT_UNKNOWN);
}

/* Each of the four seeds has ten operations, of which three failed and `cut_off` more were under
 * way at the end. */
static void add_failures(struct judged *judged, uint64_t cut_off)
{
    struct err err = {0};
    for (uint64_t seed = 1; seed <= 4; seed++) {
        struct run_result *run = make_run(judged, seed, VERDICT_PASS, "");
        run->ok = 7;
        run->unanswered[SQ_E_OVERLOADED] = 2;
        run->unanswered[SQ_E_TIMEOUT] = 1;
        run->cut_off = cut_off;
        add_run(judged, 0, run);
    }
    CHECK(results_commit(judged->results, &err));
}

TEST(outcome, operations_are_limited_by_how_they_failed)
{
    static const struct {
        const char *threshold;
        int status;
    } cases[] = {
        {"failures: 'rate <= 30%'", EXIT_HELD},
        {"failures: 'rate < 30%'", EXIT_THRESHOLD},
        {"'failures{status:overloaded}': 'rate == 20%'", EXIT_HELD},
        {"'failures{status:timeout}': 'count == 1'", EXIT_HELD},
        {"'failures{status:timeout}': 'count == 0'", EXIT_THRESHOLD},
        {"'failures{status:malformed-request}': 'count == 0'", EXIT_HELD},
        {"violations: 'rate == 0%'", EXIT_HELD},
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(cases); i++) {
        char yaml[512];
        struct judged judged;
        snprintf(yaml, sizeof(yaml), HEAD CHECKED "thresholds: {%s}\n", cases[i].threshold);
        yaml[strlen("squall: ")] = '2';
        REQUIRE(open_judged(&judged, yaml));
        add_failures(&judged, 0);
        if (judge(&judged) != cases[i].status) {
            CHECK_TEXT(cases[i].threshold, judged.outcome.claims[1].observed);
        }
        CHECK_SNAPSHOT(judged.outcome.unanswered, "12 ... 40", "8 overloaded", "4 timeout");
        CHECK_TEXT(interference(&judged.outcome, "unfinished-requests"), "");
        outcome_release(&judged.outcome);
        close_judged(&judged);
    }
}

/* In Ireland one of four runs does not come back, and answers take ten times as long. */
static void add_regions(struct judged *judged)
{
    static const char *const names[] = {"virginia", "ireland"};
    struct err err = {0};
    for (uint64_t seed = 1; seed <= 4; seed++) {
        struct run_result *run = make_run(judged, seed, VERDICT_PASS, "");
        run->fault_total = 1;
        for (uint32_t i = 0; i < 2; i++) {
            struct result_region *region = vec_push(&run->regions);
            result_copy_text(region->name, sizeof(region->name), names[i]);
            histogram_clear(&region->latency);
            region->offered = 10;
            region->ok = i == 0 ? 10 : 5;
            region->recovery_ns = i == 1 && seed == 1 ? RESULT_RECOVERY_NEVER : NS_PER_S;
            for (uint32_t answer = 0; answer < region->ok; answer++) {
                histogram_record(&region->latency, (i == 0 ? 20 : 200) * NS_PER_MS);
            }
        }
        add_run(judged, 0, run);
    }
    CHECK(results_commit(judged->results, &err));
}

TEST(outcome, regions_are_told_apart)
{
    static const char yaml[] =
        "squall: 2\nname: regions\nregions: {virginia: {at: [39, -77]}, ireland: {at: [53, -6]}}\n"
        "system: {model: quorum}\nseeds: 1..4\n"
        "load: {a: {region: virginia, rate: 1/s}, b: {region: ireland, rate: 1/s}}\n"
        "thresholds:\n"
        "  latency{region:virginia}: ['p(99) < 21ms']\n"
        "  latency{region:ireland}: ['med > 190ms', 'p(99) < 21ms']\n"
        "  success{region:ireland}: ['rate == 50%']\n"
        "  recovery{region:virginia}: ['rate == 100%']\n"
        "  recovery{region:ireland}: ['rate == 75%']\n";
    struct judged judged;
    REQUIRE(open_judged(&judged, yaml));
    add_regions(&judged);
    CHECK_EQUAL(judge(&judged), EXIT_THRESHOLD);
    uint32_t crossed = 0;
    for (uint32_t i = 0; i < judged.outcome.claim_count; i++) {
        const struct outcome_claim *claim = &judged.outcome.claims[i];
        crossed += claim->kind == OUTCOME_THRESHOLD && claim->status != EXIT_HELD ? 1 : 0;
    }
    CHECK_EQUAL(crossed, 1);
    const struct outcome_table *regions = &judged.outcome.tables[0];
    CHECK_TEXT(regions->schema->name, "regions");
    REQUIRE(regions->row_count == 2);
    const union table_value *ireland = regions->last->values;
    CHECK_TEXT(ireland[0].text, "ireland");
    CHECK_EQUAL(ireland[1].count, 40);
    CHECK_EQUAL(ireland[2].part.count, 20);
    CHECK(ireland[3].number > .195 && ireland[3].number < .205);
    CHECK_EQUAL(ireland[5].recovery.struck, 4);
    CHECK_EQUAL(ireland[5].recovery.recovered, 3);
    CHECK(ireland[5].recovery.mean_s == 1);
    outcome_release(&judged.outcome);
    close_judged(&judged);
}

TEST(outcome, what_was_dropped_is_told_apart_from_failures)
{
    struct judged judged;
    struct err err = {0};
    REQUIRE(open_judged(
        &judged, HEAD CHECKED
        "thresholds: {dropped: ['rate == 20%', 'count < 2.6'], success: 'rate == 100%'}\n"));
    for (uint64_t seed = 1; seed <= 4; seed++) {
        struct run_result *run = make_run(&judged, seed, VERDICT_PASS, "");
        run->ok = run->offered;
        run->dropped = seed == 1 ? 10 : 0;
        add_run(&judged, 0, run);
    }
    CHECK(results_commit(judged.results, &err));
    CHECK_EQUAL(judge(&judged), EXIT_HELD);
    CHECK_SNAPSHOT(interference(&judged.outcome, "unsent-requests"), "10");
    outcome_release(&judged.outcome);
    close_judged(&judged);
}

TEST(outcome, conflicts_are_told_with_the_cell_that_has_most)
{
    struct judged judged;
    struct err err = {0};
    REQUIRE(open_judged(&judged, HEAD CHECKED "sweep: {system.options.servers: [1, 2, 3]}\n"));
    static const char *const told[] = {"", "1 ... 100 ... 1000 ... servers=2",
                                       "3 ... 150 ... 1000 ... 2 ... servers=3"};
    for (uint32_t cell = 0; cell < 3; cell++) {
        struct run_result *run = make_run(&judged, 1, VERDICT_PASS, "");
        if (cell > 0) { /* the first one never merges */
            result_add_metric(run, "conflicts", cell);
        }
        add_run(&judged, cell, run);
        CHECK(results_commit(judged.results, &err));
        (void)judge(&judged);
        if (cell == 0) {
            CHECK_TEXT(judged.outcome.conflicts, "");
        } else {
            CHECK_SNAPSHOT(judged.outcome.conflicts, told[cell]);
        }
        outcome_release(&judged.outcome);
    }
    close_judged(&judged);
}

TEST(outcome, says_so_where_the_end_cut_off_most_operations)
{
    for (uint64_t cut_off = 10; cut_off <= 11; cut_off++) {
        struct judged judged;
        REQUIRE(open_judged(&judged, HEAD CHECKED "thresholds: {success: 'rate > 50%'}\n"));
        add_failures(&judged, cut_off);
        CHECK_EQUAL(judge(&judged), cut_off == 10 ? EXIT_HELD : EXIT_UNKNOWN);
        const char *unfinished = interference(&judged.outcome, "unfinished-requests");
        if (cut_off == 11) {
            CHECK_SNAPSHOT(unfinished, "44 ... 84");
        } else {
            CHECK(!snapshot_mentions(unfinished, "44 ... 84"));
        }
        outcome_release(&judged.outcome);
        close_judged(&judged);
    }
}

/* Whoever gives a time budget asks for more seeds than there is memory for. */
TEST(outcome, a_gate_takes_no_room_for_seeds_that_are_missing)
{
    struct judged judged;
    REQUIRE(open_judged(&judged,
                        HEAD "metastability: {within: 10s}\n"
                             "faults: [{name: stall, kind: NodeChaos, action: pause, mode: "
                             "all, at: 10s, duration: 5s}]\n"));
    add_run(&judged, 0, make_run(&judged, 2, VERDICT_PASS, ""));
    judged.asked.seeds.count = UINT64_C(1) << 50;
    CHECK_EQUAL(judge(&judged), EXIT_UNKNOWN);
    CHECK(strncmp(judged.outcome.cells[0].arms.gate, "open, ", 6) == 0);
    outcome_release(&judged.outcome);
    close_judged(&judged);
}

TEST(outcome, missing_seeds_are_unknown_unless_there_are_enough)
{
    struct judged judged;
    REQUIRE(open_judged(&judged, HEAD CHECKED));
    CHECK_EQUAL(judge(&judged), EXIT_UNKNOWN);
    outcome_release(&judged.outcome);
    add_run(&judged, 0, make_run(&judged, 1, VERDICT_PASS, ""));
    add_run(&judged, 0, make_run(&judged, 2, VERDICT_PASS, ""));
    judged.asked.end = ASKED_LATE;
    CHECK_EQUAL(judge(&judged), EXIT_UNKNOWN);
    CHECK_EQUAL(judged.outcome.missing, 2);
    const struct outcome_claim *claim = find_claim(&judged.outcome, OUTCOME_SEEDS, NULL);
    REQUIRE(claim != NULL);
    CHECK_SNAPSHOT(claim->observed, "2 ... 4");
    outcome_release(&judged.outcome);
    judged.asked.runs_min = 2;
    CHECK_EQUAL(judge(&judged), EXIT_HELD);
    outcome_release(&judged.outcome);
    judged.asked.runs_min = 3;
    CHECK_EQUAL(judge(&judged), EXIT_UNKNOWN);
    outcome_release(&judged.outcome);
    judged.asked.runs_min = 0;
    judged.cells[0].spared = 2;
    CHECK_EQUAL(judge(&judged), EXIT_HELD);
    outcome_release(&judged.outcome);
    judged.cells[0].spared = 0;
    judged.asked.end = ASKED_FAILED;
    CHECK_EQUAL(judge(&judged), EXIT_HELD);
    outcome_release(&judged.outcome);
    judged.asked.end = ASKED_INTERRUPTED;
    CHECK_EQUAL(judge(&judged), EXIT_INTERRUPTED);
    outcome_release(&judged.outcome);
    close_judged(&judged);
}

TEST(outcome, two_digests_of_one_seed_are_the_worst)
{
    struct judged judged;
    struct err err = {0};
    REQUIRE(open_judged(&judged, HEAD CHECKED));
    add_runs(&judged, 1, VERDICT_FAIL, "linearizable");
    CHECK(results_add_recheck(judged.results, judged.cells[0].id, 3, 3, 0, &err));
    CHECK_EQUAL(judge(&judged), EXIT_CHECK_FAILED);
    outcome_release(&judged.outcome);
    CHECK(results_add_recheck(judged.results, judged.cells[0].id, 4, 99, 0, &err));
    CHECK_EQUAL(judge(&judged), EXIT_NONDETERMINISM);
    CHECK_EQUAL(judged.outcome.nondeterministic, 1);
    const struct outcome_claim *claim = find_claim(&judged.outcome, OUTCOME_DETERMINISM, NULL);
    REQUIRE(claim != NULL);
    CHECK_TEXT(
        claim->replay,
        "squall replay judged.yaml --seed 0x0000000000000004 --expect-hash 0000000000000004");
    outcome_release(&judged.outcome);
    close_judged(&judged);
}

TEST(outcome, the_shortest_run_explains_a_failure)
{
    struct judged judged;
    REQUIRE(open_judged(&judged, HEAD CHECKED));
    add_runs(&judged, 3, VERDICT_FAIL, "linearizable");
    CHECK_EQUAL(judge(&judged), EXIT_CHECK_FAILED);
    const struct outcome *outcome = &judged.outcome;
    const struct outcome_claim *claim = find_claim(outcome, OUTCOME_CHECK, "linearizable");
    REQUIRE(claim != NULL);
    CHECK_TEXT(claim->topic, "always");
    CHECK_SNAPSHOT(claim->observed, "3 ... 4");
    CHECK_TEXT(claim->message, "key 7 is gone");
    CHECK_TEXT(
        claim->replay,
        "squall replay judged.yaml --seed 0x0000000000000003 --expect-hash 0000000000000003");
    CHECK_EQUAL(claim->line, 6);
    CHECK_EQUAL(outcome->failing, 3);
    REQUIRE(outcome->failure_count == 3);
    CHECK_EQUAL(outcome->failures[0].seed, 3);
    CHECK_TEXT(outcome->failures[0].replay, claim->replay);
    outcome_release(&judged.outcome);
    close_judged(&judged);
}

TEST(outcome, the_status_is_the_worst_of_the_claims)
{
    struct judged judged;
    REQUIRE(open_judged(&judged, HEAD CHECKED "sweep: {load.web.rate: [10/s, 20/s]}\n"
                                              "thresholds: {success: [\"rate > 95%\"]}\n"));
    REQUIRE(judged.asked.cell_count == 2);
    for (uint64_t seed = 1; seed <= 4; seed++) {
        add_run(&judged, 0, make_run(&judged, seed, VERDICT_FAIL, "linearizable"));
        add_run(&judged, 1, make_run(&judged, seed, VERDICT_PASS, ""));
    }
    CHECK_EQUAL(judge(&judged), EXIT_CHECK_FAILED);
    const struct outcome *outcome = &judged.outcome;
    CHECK_EQUAL(outcome->cells[0].status, EXIT_CHECK_FAILED);
    CHECK_EQUAL(outcome->cells[1].status, EXIT_THRESHOLD);
    int worst = EXIT_HELD;
    for (uint32_t i = 0; i < outcome->claim_count; i++) {
        worst = exit_worse(worst, outcome->claims[i].status);
        CHECK(i == 0 || outcome->claims[i - 1].cell + 1 <= outcome->claims[i].cell + 1);
    }
    CHECK_EQUAL(worst, outcome->status);
    outcome_release(&judged.outcome);
    close_judged(&judged);
}

TEST(outcome, shares_have_intervals_and_bounds)
{
    struct judged judged;
    REQUIRE(open_judged(&judged, HEAD CHECKED));
    for (uint64_t seed = 1; seed <= 4; seed++) {
        struct run_result *run = make_run(&judged, seed, VERDICT_PASS, "");
        run->measured_ns = 1000;
        run->up_ns = 1000;
        run->ok = 6 + seed;
        add_run(&judged, 0, run);
    }
    CHECK_EQUAL(judge(&judged), EXIT_HELD);
    const struct outcome_cell *cell = &judged.outcome.cells[0];
    CHECK(cell->availability.is_bound && cell->availability.value == 1);
    CHECK(cell->availability.low > .4 && cell->availability.low < .5); /* .05^(1/4) */
    CHECK(!cell->success.is_bound);
    CHECK_EQUAL((int64_t)(1000 * cell->success.value + .5), 850);
    CHECK(cell->success.low < .85 && cell->success.low > .5);
    CHECK(cell->success.high > .85 && cell->success.high < 1);
    outcome_release(&judged.outcome);
    close_judged(&judged);
}

TEST(outcome, exit_statuses_have_a_precedence)
{
    static const int order[] = {EXIT_HELD,           EXIT_UNKNOWN,     EXIT_THRESHOLD,
                                EXIT_CHECK_FAILED,   EXIT_INTERRUPTED, EXIT_INTERNAL,
                                EXIT_NONDETERMINISM, EXIT_USAGE};
    for (uint32_t i = 1; i < ARRAY_COUNT(order); i++) {
        CHECK_EQUAL(exit_worse(order[i - 1], order[i]), order[i]);
        CHECK_EQUAL(exit_worse(order[i], order[i - 1]), order[i]);
    }
    CHECK_TEXT(exit_word(EXIT_THRESHOLD), "THRESHOLDS CROSSED");
    CHECK_TEXT(exit_word(EXIT_HELD), "PASS");
}
