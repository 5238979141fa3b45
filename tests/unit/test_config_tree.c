/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Model `tree` in full simulations built from scenario text: refused transactions, the effects of
 * accepted ones, and notifications. git then reads the store's repository. */
#include "tests/unit/git_lab.h"
#include "tests/unit/server_lab.h"

#include "sim/host/node.h"
#include "squall_check.h"

#define STORE_THAT_WAITS(interval, nodes, options)                                                 \
    "system:\n  model: tree\n  nodes: " nodes "\n  options: {interval: " interval ", " options "}" \
    "\n"
#define STORE(nodes, options) STORE_THAT_WAITS("100ms", nodes, options)

#define LOAD(workload)                                                                             \
    "{executor: constant-arrival-rate, rate: 100/s, duration: 1500ms, arrivals: poisson, client: " \
    "{route: first}, workload: {" workload "}}"
#define TRANSACTIONS LOAD("type: list-append, recordCount: 100, minSteps: 2")
#define SINGLE_STEPS LOAD("type: counter, recordCount: 2")
#define QUEUES       LOAD("type: queue, recordCount: 20")

#define POWER                                                                                      \
    "  - {name: power, kind: NodeChaos, action: power-loss, selector: {node: n1}, every: 400ms, "  \
    "duration: 100ms, between: [300ms, 1500ms]}\n"
#define CRASH                                                                                      \
    "  - {name: crash, kind: NodeChaos, action: kill, selector: {node: n1}, every: 300ms, "        \
    "duration: 100ms, "                                                                            \
    "between: [300ms, 1500ms]}\n"

/* The disk cannot be read when the store starts the first time after a crash. */
#define UNREADABLE                                                                                 \
    "  - {name: eio, kind: IOChaos, action: fault, methods: [read], at: 750ms, duration: 100ms}\n"

enum seen { ABORTED, MERGED, EVENTS, LOST, SEEN_COUNT };

static const char *const names[SEEN_COUNT] = {"tree.aborted", "tree.merged", "tree.watch-events",
                                              "tree.lost"};
static uint64_t seen[SEEN_COUNT]; /* sums of counters, the last value of the gauge */
static uint32_t violations;
static uint32_t resumed;

static void on_seen(void *, const struct sq_seen *what)
{
    for (uint32_t i = 0; i < SEEN_COUNT; i++) {
        if (what->text != NULL && strcmp(what->text, names[i]) == 0) {
            seen[i] = what->what == SQ_SEE_COUNTER ? seen[i] + what->a : what->a;
        }
    }
}

static void on_always(void *, sq_node, sq_time, uint64_t, const char *name, const char *)
{
    violations += strcmp(name, "tree.watch-told") == 0;
}

static void on_sometimes(void *, sq_node, sq_time, const char *name)
{
    resumed += strcmp(name, "tree.watch-resumed") == 0;
}

static void run(struct lab *lab, const char *groups, const char *load, const char *faults,
                uint64_t seed)
{
    static const struct sq_observer observer = {
        .on_seen = on_seen, .on_always = on_always, .on_sometimes = on_sometimes};
    memset(seen, 0, sizeof(seen));
    violations = 0;
    resumed = 0;
    REQUIRE(lab_run(lab,
                    (struct lab_options){.groups = groups,
                                         .load = load,
                                         .faults = faults,
                                         .limit_s = 2,
                                         .timeout_s = 1,
                                         .seed = seed},
                    &observer));
}

/* Elements that were appended: by transactions that were answered, with `is_most` also by those of
 * which nobody knows. */
static int64_t appended(const struct lab *lab, bool is_most)
{
    int64_t count = 0;
    for (uint32_t i = 0; i < lab->count; i++) {
        const struct sq_operation *operation = &lab->operations[i];
        const bool counts = operation->outcome == SQ_OUTCOME_OK ||
                            (is_most && operation->outcome != SQ_OUTCOME_FAIL);
        for (uint32_t j = 0; counts && j < operation->step_count; j++) {
            count += operation->steps[j].kind == SQ_STEP_APPEND;
        }
    }
    return count;
}

/* The repository of the store, which git must find whole. */
static void open_store(const struct lab *lab, struct git_lab *git)
{
    REQUIRE(lab->world != NULL);
    git_lab_open(git, lab->world->nodes[0].disk);
    CHECK(git_lab_is_sound(git));
}

/* What git reads there. */
static int64_t stored(const struct lab *lab)
{
    static struct git_lab git;
    open_store(lab, &git);
    CHECK_EQUAL(git_lab_run(&git, "git clone -q r.git c && cat c/local/domain/*/data/* | wc -l"),
                0);
    const int64_t count = strtoll(git.output, NULL, 10);
    git_lab_close(&git);
    return count;
}

/* Runs without faults; the share of transactions that were answered. */
static double answered(struct lab *lab, const char *groups, const char *load)
{
    run(lab, groups, load, NULL, 1);
    return lab_goodput(lab, 0.1, 2); /* the store has to start first */
}

TEST(config_tree, test_and_set_refuses_more_than_merge)
{
    struct lab lab;
    const double tested =
        answered(&lab, STORE("1", "type: log, strategy: test-and-set"), TRANSACTIONS);
    const uint64_t refused = seen[ABORTED];
    CHECK(refused > 10);
    lab_free(&lab);
    const double merged = answered(&lab, STORE("1", "type: log, strategy: merge"), TRANSACTIONS);
    CHECK(seen[ABORTED] > 0 && seen[ABORTED] < refused / 3);
    CHECK(seen[MERGED] > 0);
    CHECK(tested < merged && merged < 1);
    lab_free(&lab);
}

TEST(config_tree, one_step_alone_is_never_refused)
{
    struct lab lab;
    CHECK(answered(&lab, STORE("1", "type: counter, strategy: test-and-set"), SINGLE_STEPS) == 1);
    CHECK_EQUAL(seen[ABORTED], 0);
    lab_free(&lab);
}

TEST(config_tree, values_that_merge_are_never_refused)
{
    struct lab lab;
    CHECK(answered(&lab, STORE("1", "type: log, mergeValues: true"), TRANSACTIONS) == 1);
    CHECK_EQUAL(seen[ABORTED], 0);
    CHECK(seen[MERGED] > 10);
    CHECK_EQUAL(stored(&lab), appended(&lab, false));
    lab_free(&lab);
}

TEST(config_tree, set_refuses_nobody_and_loses_what_others_did)
{
    struct lab lab;
    CHECK(answered(&lab, STORE("1", "type: log, strategy: set"), TRANSACTIONS) == 1);
    CHECK_EQUAL(seen[ABORTED], 0);
    CHECK(seen[LOST] > 10);
    CHECK(stored(&lab) < appended(&lab, false));
    lab_free(&lab);
}

TEST(config_tree, keeps_what_it_answered_through_power_losses)
{
    struct lab lab;
    for (uint64_t seed = 1; seed <= 2; seed++) {
        run(&lab, STORE("3", "type: log"), TRANSACTIONS, POWER, seed);
        const int64_t count = stored(&lab);
        CHECK(count >= appended(&lab, false));
        CHECK(count <= appended(&lab, true));
        CHECK_EQUAL(violations, 0);
        lab_free(&lab);
    }
}

TEST(config_tree, loses_nothing_when_the_disk_fails_for_a_while)
{
    struct lab lab;
    run(&lab, STORE("1", "type: log"), TRANSACTIONS, POWER UNREADABLE, 1);
    CHECK(stored(&lab) >= appended(&lab, false));
    lab_free(&lab);
}

/* As on a tmpfs, but the host loses its power: transactions are gone, and who watches is told what
 * is left. */
TEST(config_tree, tells_all_again_when_it_cannot_know_what_it_lost)
{
    struct lab lab;
    run(&lab, STORE("3", "type: log, fsync: false"), TRANSACTIONS, POWER, 1);
    CHECK(stored(&lab) < appended(&lab, false));
    CHECK_EQUAL(violations, 0);
    lab_free(&lab);
}

TEST(config_tree, a_watch_outlives_the_store_that_keeps_it)
{
    static struct git_lab git;
    struct lab lab;
    run(&lab, STORE("3", "type: log"), TRANSACTIONS, CRASH, 1);
    CHECK_EQUAL(violations, 0);
    CHECK(resumed > 0);
    /* In the end there is nothing left to tell. */
    open_store(&lab, &git);
    CHECK_EQUAL(git_lab_run(&git, "for d in 1 2; do git -C r.git diff --exit-code "
                                  "refs/watches/domain-$d main -- local/domain/$d || exit; done"),
                0);
    git_lab_close(&git);
    lab_free(&lab);
    run(&lab, STORE("3", "type: log, keepWatches: false"), TRANSACTIONS, CRASH, 1);
    CHECK(violations > 0);
    lab_free(&lab);
}

/* It dies before it has looked at its watches a second time. */
TEST(config_tree, a_watch_is_kept_from_the_first_event_on)
{
    struct lab lab;
    run(&lab, STORE_THAT_WAITS("900ms", "3", "type: log"), TRANSACTIONS, CRASH, 1);
    CHECK_EQUAL(violations, 0);
    CHECK(resumed > 0 && seen[EVENTS] > 20);
    lab_free(&lab);
}

TEST(config_tree, what_was_taken_out_is_told)
{
    struct lab lab;
    run(&lab, STORE("2", "type: queue"), QUEUES, NULL, 1);
    CHECK_EQUAL(violations, 0);
    CHECK(seen[EVENTS] > 20);
    lab_free(&lab);
}

TEST(config_tree, a_watch_costs_an_event_for_the_domain_that_has_changed)
{
    struct lab lab;
    run(&lab, STORE("2", "type: log"), TRANSACTIONS, NULL, 1);
    const uint64_t one = seen[EVENTS];
    lab_free(&lab);
    run(&lab, STORE("5", "type: log"), TRANSACTIONS, NULL, 1);
    CHECK(seen[EVENTS] > one / 2 && seen[EVENTS] < 2 * one);
    CHECK_EQUAL(violations, 0);
    lab_free(&lab);
}
