/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Model `branch` in full simulations built from scenario text. Each node's repository is then
 * copied from its disk and inspected with git. */
#include "tests/unit/git_lab.h"
#include "tests/unit/server_lab.h"

#include "sim/host/node.h"
#include "squall_check.h"

#define NODES 4

#define STORE(options)                                                                             \
    "system:\n  model: branch\n  nodes: 4\n  options: {interval: 200ms, " options "}\n"

#define COUNTERS                                                                                   \
    "{executor: constant-arrival-rate, rate: 30/s, duration: 5s, client: {route: random}, "        \
    "arrivals: poisson, "                                                                          \
    "workload: {type: counter, recordCount: 5}}"

#define CUT                                                                                        \
    "  - {name: cut, kind: NetworkChaos, action: partition, shape: halves, mode: all, at: 1s, "    \
    "duration: 3s}\n"
#define POWER                                                                                      \
    "  - {name: power, kind: NodeChaos, action: power-loss, mode: one, at: 2500ms, duration: "     \
    "500ms}\n"

static uint64_t counted[16]; /* by counter */

static const char *const counters[] = {"branch.merges", "branch.conflicts", "branch.unrelated",
                                       "branch.collected", "branch.commits"};

static void on_seen(void *, const struct sq_seen *seen)
{
    for (uint32_t i = 0; i < ARRAY_COUNT(counters); i++) {
        if (seen->what == SQ_SEE_COUNTER && strcmp(seen->text, counters[i]) == 0) {
            counted[i] += seen->a;
        }
    }
}

static void run(struct lab *lab, const char *groups, const char *faults)
{
    static const struct sq_observer observer = {.on_seen = on_seen};
    memset(counted, 0, sizeof(counted));
    REQUIRE(lab_run(lab,
                    (struct lab_options){.groups = groups,
                                         .load = COUNTERS,
                                         .faults = faults,
                                         .limit_s = 10,
                                         .timeout_s = 1,
                                         .seed = 1},
                    &observer));
}

/* All nodes have the same head, and git finds each repository whole. That of the last one stays
 * open. One shell asks about all: to start programs is what takes time here. */
static void check_repositories(struct lab *lab, struct git_lab *git)
{
    char expected[NODES * 42] = "";
    REQUIRE(lab->world != NULL);
    git_lab_open(git, lab->world->nodes[NODES - 1].disk);
    for (uint32_t i = 0; i < NODES - 1; i++) {
        char name[16];
        snprintf(name, sizeof(name), "r%u.git", i);
        git_lab_add(git, lab->world->nodes[i].disk, name);
    }
    git_lab_run(git, "for r in *.git; do git -C $r fsck --strict --no-progress --no-dangling || "
                     "echo broken; read -r head <$r/refs/heads/main; echo $head; done");
    for (uint32_t i = 0; i < NODES; i++) {
        snprintf(expected + strlen(expected), sizeof(expected) - strlen(expected), "%.41s",
                 git->output);
    }
    CHECK_EQUAL(strlen(git->output), NODES * 41);
    CHECK_TEXT(git->output, expected);
}

struct sums {
    int64_t least; /* additions that were answered */
    int64_t most;  /* and those of which nobody knows */
};

static struct sums add_up(const struct lab *lab)
{
    struct sums sums = {0};
    for (uint32_t i = 0; i < lab->count; i++) {
        const struct sq_operation *operation = &lab->operations[i];
        for (uint32_t j = 0; j < operation->step_count; j++) {
            if (operation->steps[j].kind == SQ_STEP_ADD) {
                int64_t value = (int64_t)operation->steps[j].value;
                sums.least += operation->outcome == SQ_OUTCOME_OK ? value : 0;
                sums.most += value;
            }
        }
    }
    return sums;
}

/* The sum of all counters, as git reads it from the repository that is open. */
static int64_t sum_of(struct git_lab *git)
{
    git_lab_run(git, "printf 'main:%%s\\n' 0 1 2 3 4 | git -C r.git cat-file --batch | "
                     "awk 'NF == 2 {sum += $1} END {print sum}'");
    return strtoll(git->output, NULL, 10);
}

TEST(branch, counts_each_addition_once_on_both_sides_of_a_cut)
{
    static struct git_lab git;
    struct lab lab;
    run(&lab, STORE("type: counter"), CUT);
    CHECK(lab_goodput(&lab, 0, 5) == 1.0);
    CHECK(counted[0] > 0);
    CHECK_EQUAL(counted[2], 0);
    check_repositories(&lab, &git);
    const struct sums sums = add_up(&lab);
    CHECK(sums.least > 100);
    CHECK_EQUAL(sum_of(&git), sums.least);
    CHECK_EQUAL(git_lab_run(&git, "git clone -q r.git c && git -C c log --graph --oneline"), 0);
    CHECK(strstr(git.output, "merge") != NULL && strstr(git.output, "|\\") != NULL);
    git_lab_close(&git);
    lab_free(&lab);
}

TEST(branch, keeps_what_it_answered_when_all_is_synced)
{
    static struct git_lab git;
    struct lab lab;
    run(&lab, STORE("type: counter, fsync: committed, syncNames: true"), CUT POWER);
    check_repositories(&lab, &git);
    const struct sums sums = add_up(&lab);
    const int64_t sum = sum_of(&git);
    CHECK(sum >= sums.least);
    CHECK(sum <= sums.most);
    git_lab_close(&git);
    lab_free(&lab);
}

#define SIGNAL(signal, value)                                                                      \
    "  - {name: " signal ", kind: AppChaos, action: signal, signal: " signal ", value: " value     \
    ", mode: all, at: 8s}\n"

TEST(branch, squashes_all_that_was_to_one_commit)
{
    static struct git_lab git;
    struct lab lab;
    run(&lab, STORE("type: counter"), SIGNAL("squash", "0"));
    CHECK(counted[3] > 0);
    CHECK_EQUAL(counted[2], 0);
    check_repositories(&lab, &git);
    CHECK_EQUAL(git_lab_run(&git, "git -C r.git log --oneline | wc -l"), 0);
    CHECK_EQUAL(strtoll(git.output, NULL, 10), 1);
    CHECK_EQUAL(git_lab_run(&git, "git clone -q file://$PWD/r.git c && git -C c fsck --strict"), 0);
    git_lab_close(&git);
    lab_free(&lab);
}

#define SQUASHES(kept)                                                                             \
    "  - {name: squashes, kind: AppChaos, signal: squash, value: " kept                            \
    ", mode: all, every: 500ms}\n"
#define WIPE                                                                                       \
    "  - {name: wipe, kind: NodeChaos, action: wipe, selector: {node: n2}, at: 4500ms, "           \
    "duration: 300ms}\n"

/* Half of the nodes are away while all squash: with what they had in common their merge is exact;
 * without it, what both had counted before counts twice. */
TEST(branch, keeps_what_nodes_that_are_away_need)
{
    static struct git_lab git;
    struct lab lab;
    run(&lab, STORE("type: counter, squash: known"), CUT SQUASHES("40"));
    check_repositories(&lab, &git);
    CHECK(counted[3] > 0);
    CHECK_EQUAL(counted[2], 0);
    CHECK_EQUAL(sum_of(&git), add_up(&lab).least);
    git_lab_close(&git);
    lab_free(&lab);
    run(&lab, STORE("type: counter, squash: any"), CUT SQUASHES("10"));
    check_repositories(&lab, &git);
    CHECK(counted[2] > 0);
    CHECK(sum_of(&git) > add_up(&lab).most);
    git_lab_close(&git);
    lab_free(&lab);
}

/* A node with an empty disk gets a history that ends somewhere. */
TEST(branch, is_whole_after_losses_between_squashes)
{
    static struct git_lab git;
    struct lab lab;
    run(&lab, STORE("type: counter, topology: hub"), SQUASHES("20") POWER WIPE);
    CHECK(counted[3] > 0);
    check_repositories(&lab, &git);
    CHECK_EQUAL(git_lab_run(&git, "git -C r.git rev-parse --is-shallow-repository"), 0);
    CHECK_TEXT(git.output, "true\n");
    git_lab_close(&git);
    lab_free(&lab);
}

TEST(branch, goes_back_to_an_earlier_snapshot)
{
    static struct git_lab git;
    struct lab lab;
    run(&lab, STORE("type: counter, topology: hub, atOnce: true"), SIGNAL("checkout", "1000000"));
    check_repositories(&lab, &git);
    git_lab_run(&git, "git -C r.git ls-tree main"); /* nothing, as at the first commit */
    CHECK_TEXT(git.output, "");
    git_lab_close(&git);
    lab_free(&lab);
}
