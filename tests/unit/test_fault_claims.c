/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Fault claims, from scenario text to outcome: each kind with an effect, and where it can have
 * none. */
#include "tests/unit/judged.h"
#include "tests/unit/snapshot.h"

#include <ctype.h>

#include "sim/base/base.h"
#include "sim/worker/run/seed_run.h"

#include <math.h>
#include <sqlite3.h>

#define DATABASE "sqlite-single, nodes: 1"
#define PAIR     "primary-backup, nodes: 2"
#define SERVER                                                                                     \
    "server, nodes: 1, host: {cpu: {perMessage: 0s, perByte: 0s}}, options: {serviceTime: 5ms, "   \
    "uses: "

struct expected {
    const char *system;
    const char *fault; /* all but its name */
    int status;
    const char *observed; /* its data */
};

/* Runs the seed of the scenario and judges it; false: there is none. */
static bool run_judged(struct judged *judged, const char *yaml)
{
    struct runner runner;
    if (!open_judged(judged, yaml)) {
        return false;
    }
    runner_init(&runner, NULL, 0);
    for (uint32_t cell = 0; cell < judged->asked.cell_count; cell++) {
        for (uint64_t i = 0; i < judged->planned.plan.seed_count; i++) {
            const struct seed_request request =
                runner_request(&runner, &judged->planned.plan.cells[cell], i + 1);
            seed_run(&request, (struct seed_options){.extent = SEED_WITHOUT_CONTROLS},
                     &judged->run);
            add_run(judged, cell, &judged->run);
        }
    }
    runner_release(&runner);
    judge(judged);
    return true;
}

static void finish(struct judged *judged)
{
    outcome_release(&judged->outcome);
    close_judged(judged);
}

/* Counts of messages and calls depend on the versions of libraft and SQLite. */
static void without_numbers(const char *text, char *out, size_t size)
{
    size_t length = 0;
    while (*text != '\0' && length + 1 < size) {
        const size_t digits = isdigit((unsigned char)*text) ? strspn(text, "0123456789,.") : 0;
        out[length++] = *(digits > 0 ? "N" : text);
        text += digits > 0 ? digits : 1;
    }
    out[length] = '\0';
}

static void check_claim(const struct expected *expected, bool has_effect)
{
    struct judged judged;
    char yaml[1024];
    snprintf(yaml, sizeof(yaml),
             "squall: 2\nname: claims\ntime: {warmup: 0s, limit: 3s}\nseeds: 1..1\n"
             "system: {faultModel: {mayLoseWrites: true}, model: %s}\n"
             "load: {web: {rate: 100/s}}\nfaults:\n- {name: it, %s}\n"
             "network: {default: {transport: datagram}}\n"
             "accept: [untested-load]\n", /* a cache without a store serves nothing */
             expected->system, expected->fault);
    REQUIRE(run_judged(&judged, yaml));
    const struct outcome_claim *claim = find_claim(&judged.outcome, OUTCOME_FAULT, "it");
    REQUIRE(claim != NULL);
    CHECK_EQUAL(claim->status, expected->status);
    CHECK_EQUAL(judged.outcome.status, expected->status);
    CHECK_EQUAL(claim->line, 8);
    CHECK_MENTIONS(claim->observed, expected->observed);
    char wording[RESULT_MESSAGE_SIZE];
    without_numbers(claim->observed, wording, sizeof(wording));
    CHECK_SNAPSHOT(wording);
    const struct outcome_fault *fault = judged.outcome.faults;
    CHECK_EQUAL(judged.outcome.fault_count > 0 && fault->changed > 0, has_effect);
    finish(&judged);
}

static void check_claims(const struct expected *cases, uint32_t count, bool has_effect)
{
    for (uint32_t i = 0; i < count; i++) {
        check_claim(&cases[i], has_effect);
    }
}

#define FOR_A_SECOND ", mode: all, at: 1s, duration: 1s"

TEST(fault_claims, a_fault_of_any_kind_that_does_something_holds)
{
    static const struct expected cases[] = {
        {PAIR, "kind: NodeChaos, action: kill" FOR_A_SECOND, EXIT_HELD, "2 ... 1"},
        {PAIR, "kind: NodeChaos, action: pause" FOR_A_SECOND, EXIT_HELD, "2"},
        {PAIR, "kind: NodeChaos, action: restart, at: 1s", EXIT_HELD, "1 ... 1 ... 1"},
        {PAIR,
         "kind: NodeChaos, action: restart, when: {event: leader, after: 1s}, selector: {as: "
         "event}",
         EXIT_HELD, "1 ... 1 ... 1"},
        {PAIR, "kind: NodeChaos, action: power-loss" FOR_A_SECOND, EXIT_HELD, "2"},
        {PAIR, "kind: NodeChaos, action: wipe" FOR_A_SECOND, EXIT_HELD, "2"},
        {PAIR, "kind: NetworkChaos, action: partition, at: 1s, duration: 1s", EXIT_HELD, ""},
        {PAIR, "kind: NetworkChaos, action: partition, shape: halves, at: 1s, duration: 1s",
         EXIT_HELD, ""},
        {PAIR, "kind: NetworkChaos, action: clog" FOR_A_SECOND, EXIT_HELD, ""},
        {PAIR, "kind: NetworkChaos, action: delay, delay: 1ms" FOR_A_SECOND, EXIT_HELD, ""},
        {PAIR, "kind: NetworkChaos, action: loss, loss: 50%" FOR_A_SECOND, EXIT_HELD, ""},
        {PAIR, "kind: NetworkChaos, action: loss, loss: {gemodel: {pg: 5%, pb: 20%}}" FOR_A_SECOND,
         EXIT_HELD, ""},
        {PAIR, "kind: NetworkChaos, action: corrupt, corrupt: 50%" FOR_A_SECOND, EXIT_HELD, ""},
        {PAIR, "kind: NetworkChaos, action: duplicate, duplicate: 50%" FOR_A_SECOND, EXIT_HELD, ""},
        {PAIR, "kind: NetworkChaos, action: bandwidth, bandwidth: 1mbit" FOR_A_SECOND, EXIT_HELD,
         ""},
        {DATABASE, "kind: IOChaos, action: latency, delay: 1ms" FOR_A_SECOND, EXIT_HELD, ""},
        {DATABASE, "kind: IOChaos, action: fault, percent: 10%" FOR_A_SECOND, EXIT_HELD, ""},
        {DATABASE, "kind: IOChaos, action: shortWrite" FOR_A_SECOND, EXIT_HELD, ""},
        {DATABASE, "kind: IOChaos, action: lostFsync" FOR_A_SECOND, EXIT_HELD, ""},
        {PAIR, "kind: TimeChaos, drift: 50ppm" FOR_A_SECOND, EXIT_HELD, ""},
        {PAIR, "kind: TimeChaos, timeOffset: 1s, clockIds: [CLOCK_MONOTONIC]" FOR_A_SECOND,
         EXIT_HELD, ""},
        {PAIR,
         "kind: TimeChaos, action: strobe, timeOffset: 1ms, period: 99ms, clockIds: "
         "[CLOCK_REALTIME, CLOCK_MONOTONIC]" FOR_A_SECOND,
         EXIT_HELD, ""},
        {PAIR, "kind: TimeChaos, action: stop" FOR_A_SECOND, EXIT_HELD, ""},
        {PAIR, "kind: NodeChaos, action: suspend, catchUp: slew" FOR_A_SECOND, EXIT_HELD, "2"},
        {SERVER "processor}", "kind: StressChaos, action: cpu, slowdown: 2x" FOR_A_SECOND,
         EXIT_HELD, ""},
        {SERVER "time}", "kind: StressChaos, action: capacity, factor: 20%" FOR_A_SECOND, EXIT_HELD,
         ""},
        {"cache, nodes: 1", "kind: AppChaos, signal: flush, at: 1s", EXIT_HELD, "1"},
        {"raft, nodes: 3", "kind: AppChaos, signal: remove, value: 2, mode: all, at: 2900ms",
         EXIT_HELD, "1"}, /* by the leader */
        {DATABASE, "kind: LoadChaos, factor: 200%, at: 1s, duration: 1s", EXIT_HELD, ""},
        {DATABASE, "kind: ClientChaos, client: {timeout: 50ms}, at: 1s, duration: 1s", EXIT_HELD,
         ""},
    };
    check_claims(cases, ARRAY_COUNT(cases), true);
}

TEST(fault_claims, a_fault_of_any_kind_that_does_nothing_is_unknown_and_says_why)
{
    static const struct expected cases[] = {
        {DATABASE, "kind: NodeChaos, action: kill, selector: {role: follower}" FOR_A_SECOND,
         EXIT_UNKNOWN, "follower"},
        {PAIR, "kind: NetworkChaos, action: loss, loss: 9%, target: {role: candidate}" FOR_A_SECOND,
         EXIT_UNKNOWN, "candidate"},
        {DATABASE, "kind: NetworkChaos, action: delay, delay: 1s" FOR_A_SECOND, EXIT_UNKNOWN, ""},
        {"quorum, nodes: 3",
         "kind: NetworkChaos, action: partition, selector: {node: n1}, target: {node: n1}"
         ", at: 1s, duration: 1s",
         EXIT_UNKNOWN, ""},
        {PAIR, "kind: NetworkChaos, action: reset, at: 1s", EXIT_UNKNOWN, ""},
        {PAIR, "kind: StressChaos, action: connections, limit: 0" FOR_A_SECOND, EXIT_UNKNOWN, ""},
        {DATABASE, "kind: IOChaos, action: fault, path: 'log*'" FOR_A_SECOND, EXIT_UNKNOWN,
         "'log*'"},
        {DATABASE, "kind: IOChaos, action: bitRot" FOR_A_SECOND, EXIT_UNKNOWN, ""},
        {"server, nodes: 1", "kind: IOChaos, action: lostFsync" FOR_A_SECOND, EXIT_UNKNOWN, ""},
        {"server, nodes: 1", "kind: TimeChaos, timeOffset: 1h" FOR_A_SECOND, EXIT_UNKNOWN, ""},
        {"server, nodes: 1",
         "kind: TimeChaos, action: strobe, timeOffset: 1h, period: 1s" FOR_A_SECOND, EXIT_UNKNOWN,
         ""},
        {SERVER "time}", "kind: StressChaos, action: cpu, slowdown: 2x" FOR_A_SECOND, EXIT_UNKNOWN,
         "CPU"},
        {"cache, nodes: 1", "kind: AppChaos, signal: compact, at: 1s", EXIT_UNKNOWN, "'compact'"},
        {"raft, nodes: 3", "kind: AppChaos, signal: add, value: 2, mode: all, at: 2900ms",
         EXIT_UNKNOWN, ""},
        {"raft, nodes: 3", "kind: AppChaos, signal: remove, value: 9, mode: all, at: 2900ms",
         EXIT_UNKNOWN, ""},
        {DATABASE, "kind: NodeChaos, action: restart, every: 5s", EXIT_UNKNOWN, ""},
        {PAIR, "kind: NodeChaos, action: restart, when: {event: leader, count: 9}", EXIT_UNKNOWN,
         "'event: leader, count: 9'"},
        {PAIR, "kind: NodeChaos, action: restart, when: {fsync: 'x*'}", EXIT_UNKNOWN,
         "'fsync: x*'"},
    };
    check_claims(cases, ARRAY_COUNT(cases), false);
}

/* Else any signal and any role would do, as with older plug-ins. */
TEST(fault_claims, every_model_says_what_a_fault_may_send_and_select)
{
    for (uint32_t i = 0; models_builtin[i] != NULL; i++) {
        const struct sq_model *model = models_builtin[i];
        CHECK_EQUAL(model->signal_count > 0, model->signal != NULL);
        CHECK(model->roles != 0);
    }
}

/* The seeds, or whoever wrote the scenario, wanted it so. */
TEST(fault_claims, what_chance_left_out_is_said_and_decides_nothing)
{
    static const struct expected cases[] = {
        {PAIR, "kind: NodeChaos, action: restart, at: 1s, swarm: true", EXIT_HELD, ""},
        {PAIR, "kind: NetworkChaos, action: loss, loss: 0.001%" FOR_A_SECOND, EXIT_HELD, ""},
        {PAIR, "kind: NetworkChaos, action: loss, loss: 0%" FOR_A_SECOND, EXIT_HELD, ""},
        {PAIR, "kind: NetworkChaos, action: partition, at: 1s, duration: 0s", EXIT_HELD, ""},
        {DATABASE, "kind: LoadChaos, factor: 100%, at: 1s, duration: 1s", EXIT_HELD, ""},
    };
    check_claims(cases, ARRAY_COUNT(cases), false);
}

/* ------------------------------------------------------------------------------- over all runs */

#define HEAD                                                                                       \
    "squall: 2\nname: claims\ntime: {warmup: 0s, limit: 3s}\nseeds: 1..4\n"                        \
    "system: {model: primary-backup, nodes: 2}\nload: {web: {rate: 20/s}}\n"
#define KILL "faults: [{name: it, kind: NodeChaos, action: kill, at: 1s, duration: 1s}]\n"

/* Over the cells of a sweep and their runs. */
TEST(fault_claims, what_a_fault_did_stands_beside_what_was_asked_for)
{
    struct judged judged;
    REQUIRE(run_judged(&judged,
                       HEAD "faults:\n- {name: it, kind: NetworkChaos, action: loss, loss: 20%, "
                            "mode: all, at: 1s, duration: 1s}\n- {name: off, kind: NodeChaos, "
                            "action: kill, at: 1s, duration: 500ms}\n"
                            "sweep: {faults.it.loss: [20%, 40%]}\n"));
    REQUIRE(judged.outcome.fault_count == 2);
    const struct outcome_fault *fault = &judged.outcome.faults[0];
    const double share = (double)fault->changed / (double)fault->passed;
    CHECK_TEXT(fault->name, "it");
    CHECK_EQUAL(fault->strikes, 8);
    CHECK(fabs(fault->mean_s - 1) < 1e-9);
    CHECK(share > 0.2 && share < 0.4);
    CHECK_SNAPSHOT(fault->effect, "20% ... 40%");
    CHECK_TEXT(judged.outcome.faults[1].effect, "8 processes killed");
    CHECK(isnan(judged.outcome.faults[1].asked));
    CHECK(fabs(judged.outcome.faults[1].mean_s - 0.5) < 1e-9);
    finish(&judged);
}

TEST(fault_claims, a_fault_that_is_another_action_in_each_cell_has_a_row_for_each)
{
    struct judged judged;
    REQUIRE(run_judged(&judged, HEAD "faults:\n- {name: it, kind: NodeChaos, action: kill, at: 1s, "
                                     "duration: 500ms}\n"
                                     "sweep: {faults.it.action: [kill, suspend]}\n"));
    REQUIRE(judged.outcome.fault_count == 2);
    uint32_t seen = 0;
    for (uint32_t i = 0; i < 2; i++) {
        const struct outcome_fault *fault = &judged.outcome.faults[i];
        const bool is_kill = strcmp(fault->action, "kill") == 0;
        seen |= is_kill ? 1 : 2;
        CHECK_EQUAL(fault->strikes, 4);
        CHECK(fabs(fault->mean_s - 0.5) < 1e-9);
        CHECK_TEXT(fault->effect, is_kill ? "4 processes killed" : "4 processes suspended");
    }
    CHECK_EQUAL(seen, 3);
    finish(&judged);
}

TEST(fault_claims, runs_that_were_not_counted_say_nothing_against_a_fault)
{
    struct judged judged;
    REQUIRE(open_judged(&judged, HEAD KILL));
    for (uint64_t seed = 1; seed <= 4; seed++) {
        result_clear(&judged.run);
        judged.run.seed = seed;
        if (seed > 2) { /* those before are of an older squall */
            struct result_effect *effect = vec_push(&judged.run.effects);
            result_copy_text(effect->name, sizeof(effect->name), "it");
            effect->count.reach = FAULT_NO_NODE;
        }
        add_run(&judged, 0, &judged.run);
        CHECK_EQUAL(judge(&judged), seed < 4 ? EXIT_UNKNOWN : EXIT_HELD); /* seeds are missing */
        const struct outcome_claim *claim = find_claim(&judged.outcome, OUTCOME_FAULT, "it");
        CHECK_EQUAL(claim != NULL, seed > 2);
        CHECK(claim == NULL || (claim->status == EXIT_HELD && claim->is_open));
        outcome_release(&judged.outcome);
    }
    close_judged(&judged);
}

/* As commit 12339da has written it. */
TEST(fault_claims, a_file_without_the_table_was_not_asked)
{
    struct judged judged;
    struct err err = {0};
    sqlite3 *db = NULL;
    REQUIRE(run_judged(&judged, HEAD "faults: [{name: it, kind: IOChaos, action: fault, path: x, "
                                     "at: 1s, duration: 1s}]\n"));
    CHECK_EQUAL(judged.outcome.status, EXIT_UNKNOWN);
    outcome_release(&judged.outcome);
    REQUIRE(results_close(judged.results, &err));
    CHECK_EQUAL(sqlite3_open(judged.path, &db), SQLITE_OK);
    CHECK_EQUAL(sqlite3_exec(db,
                             "DROP VIEW v_fault; DROP TABLE fault_effect; PRAGMA user_version=1",
                             NULL, NULL, NULL),
                SQLITE_OK);
    sqlite3_close(db);
    judged.results = results_open(judged.path, RESULTS_READ, &err);
    REQUIRE(judged.results != NULL);
    CHECK_EQUAL(judge(&judged), EXIT_HELD);
    CHECK(find_claim(&judged.outcome, OUTCOME_FAULT, "it") == NULL);
    outcome_release(&judged.outcome);
    REQUIRE(results_close(judged.results, &err));
    judged.results = results_open(judged.path, RESULTS_APPEND, &err); /* which adds the table */
    REQUIRE(judged.results != NULL);
    CHECK_EQUAL(judge(&judged), EXIT_HELD);
    finish(&judged);
}

TEST(fault_claims, an_expected_violation_does_not_excuse_an_idle_fault)
{
    struct judged judged;
    REQUIRE(run_judged(&judged, HEAD "checks: [{always: {invariant: no-lost-acked-write}}]\n"
                                     "expect: {violated: [no-lost-acked-write]}\n"
                                     "faults: [{name: it, kind: IOChaos, action: fault, path: x, "
                                     "at: 1s, duration: 1s}]\n"));
    const struct outcome_claim *claim = find_claim(&judged.outcome, OUTCOME_FAULT, "it");
    REQUIRE(claim != NULL);
    CHECK_EQUAL(claim->status, EXIT_UNKNOWN);
    finish(&judged);
}

/* "it" does nothing in the first cell of the sweep; `status` is that of the campaign. */
static void check_sweep(const char *fault, const char *sweep, int status, const char *observed)
{
    struct judged judged;
    char yaml[1024];
    snprintf(yaml, sizeof(yaml), HEAD "faults: [{name: it, at: 1s, duration: 1s, %s}]\nsweep: %s\n",
             fault, sweep);
    REQUIRE(run_judged(&judged, yaml));
    const struct outcome_claim *claim = find_claim(&judged.outcome, OUTCOME_FAULT, "it");
    REQUIRE(claim != NULL);
    CHECK_EQUAL(claim->cell, 0);
    CHECK(claim->is_open);
    CHECK_SNAPSHOT(claim->observed, observed);
    CHECK_EQUAL(claim->status, status);
    CHECK_EQUAL(judged.outcome.status, status);
    finish(&judged);
}

TEST(fault_claims, a_fault_that_does_something_in_another_cell_of_the_sweep_decides_nothing)
{
    check_sweep("kind: NetworkChaos, action: partition", "{system.nodes: [1, 2, 3]}", EXIT_HELD,
                "");
    check_sweep("kind: NodeChaos, action: kill, selector: {role: follower}",
                "{system.nodes: [1, 3]}", EXIT_HELD, "follower");
    check_sweep("kind: IOChaos, action: fault, path: x", "{'faults[0].path': [x, '*']}", EXIT_HELD,
                "'x'");
    check_sweep("kind: IOChaos, action: fault, path: x", "{system.nodes: [2, 3]}", EXIT_UNKNOWN,
                "'x'");
}

/* One node has no link to cut, so nothing to recover from. */
TEST(fault_claims, only_cells_that_a_fault_struck_are_asked_how_they_recover)
{
    static const char text[] = HEAD
        "faults: [{name: it, kind: NetworkChaos, action: partition, at: 1s, duration: 100ms}]\n"
        "checks: [{eventually: {name: recovers, predicate: goodput >= 0.1 * baseline, "
        "within: 1s}}]\nthresholds: {recovery: ['max < 9s']}\nsweep: {system.nodes: [%s]}\n";
    static const struct {
        const char *nodes;
        int status;
    } cases[] = {{"1, 3", EXIT_HELD}, {"1", EXIT_UNKNOWN}};
    for (uint32_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct judged judged;
        char yaml[1024];
        snprintf(yaml, sizeof(yaml), text, cases[i].nodes);
        REQUIRE(run_judged(&judged, yaml));
        const struct outcome_claim *check = find_claim(&judged.outcome, OUTCOME_CHECK, "recovers");
        const struct outcome_claim *limit =
            find_claim(&judged.outcome, OUTCOME_THRESHOLD, "recovery: max < 9s");
        REQUIRE(check != NULL && limit != NULL);
        CHECK(check->is_open && limit->is_open);
        CHECK_EQUAL(check->status, cases[i].status);
        CHECK_EQUAL(limit->status, cases[i].status);
        CHECK_EQUAL(judged.outcome.status, cases[i].status);
        finish(&judged);
    }
}

/* ---------------------------------------------------------------------------- loads and groups */

TEST(fault_claims, a_group_that_nobody_asks_is_named)
{
    struct judged judged;
    REQUIRE(run_judged(&judged,
                       "squall: 2\nname: claims\ntime: {warmup: 0s, limit: 2s}\nseeds: 1..2\n"
                       "system:\n  groups:\n"
                       "    - {name: app, model: server, nodes: 1, client: {target: store}}\n"
                       "    - {name: store, model: server, nodes: 1}\n"
                       "load: {web: {rate: 50/s}}\n"));
    const struct outcome_claim *claim = find_claim(&judged.outcome, OUTCOME_LOAD, "store");
    REQUIRE(claim != NULL);
    CHECK_SNAPSHOT(claim->observed, "'app'");
    CHECK(find_claim(&judged.outcome, OUTCOME_LOAD, "app") == NULL);
    CHECK_EQUAL(judged.outcome.status, EXIT_UNKNOWN);
    finish(&judged);
}

TEST(fault_claims, loads_and_groups_must_be_at_work_in_one_cell_of_a_sweep)
{
    static const struct {
        const char *sweep;
        const char *name;
        int status;
        const char *observed;
    } cases[] = {
        {"'system.groups[0].options.target': ['', store]", "store", EXIT_HELD, "'app'"},
        {"load.web.rate: [0.001/s, 50/s]", "web", EXIT_HELD, ""},
        {"load.web.rate: [0.001/s, 0.002/s]", "web", EXIT_UNKNOWN, ""},
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct judged judged;
        char yaml[1024];
        snprintf(yaml, sizeof(yaml),
                 "squall: 2\nname: claims\ntime: {warmup: 0s, limit: 2s}\nseeds: 1..2\n"
                 "system:\n  groups:\n"
                 "    - {name: app, model: server, nodes: 1, client: {target: store}, "
                 "options: {target: store}}\n"
                 "    - {name: store, model: server, nodes: 1}\n"
                 "load: {web: {rate: 50/s, arrivals: poisson, target: app}}\nsweep: {%s}\n",
                 cases[i].sweep);
        REQUIRE(run_judged(&judged, yaml));
        const struct outcome_claim *claim =
            find_claim(&judged.outcome, OUTCOME_LOAD, cases[i].name);
        REQUIRE(claim != NULL);
        CHECK_SNAPSHOT(claim->observed, cases[i].observed);
        CHECK_EQUAL(judged.outcome.status, cases[i].status);
        finish(&judged);
    }
}

TEST(fault_claims, a_load_that_sends_nothing_is_named_unless_it_was_for_the_warm_up)
{
    struct judged judged;
    REQUIRE(run_judged(&judged,
                       "squall: 2\nname: claims\ntime: {warmup: 1s, limit: 3s}\nseeds: 1..2\n"
                       "system: {model: server, nodes: 1}\n"
                       "load: {web: {rate: 50/s}, rare: {rate: 0.001/s}, first: {rate: 50/s, "
                       "duration: 1s}}\n"));
    const struct outcome_claim *claim = find_claim(&judged.outcome, OUTCOME_LOAD, "rare");
    REQUIRE(claim != NULL);
    CHECK_SNAPSHOT(claim->observed);
    CHECK(find_claim(&judged.outcome, OUTCOME_LOAD, "web") == NULL);
    CHECK(find_claim(&judged.outcome, OUTCOME_LOAD, "first") == NULL);
    CHECK_EQUAL(judged.outcome.status, EXIT_UNKNOWN);
    finish(&judged);
}
