/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Model `content` in small scenarios, verified by checks, counters and git. */
#include "analysis/run/judge.h"
#include "models/merging/content/edition.h"
#include "sim/host/node.h"
#include "sim/run.h"
#include "tests/unit/git_lab.h"
#include "tests/unit/planned.h"
#include "tests/unit/result_metric.h"

#include <math.h>
#include <stdlib.h>

struct lab {
    struct planned planned;
    struct world *world;
    struct judge *judge;
    struct run_result result;
};

#define HEAD(nodes, options)                                                                       \
    "time: {warmup: 1s, limit: 8s}\n"                                                              \
    "system: {model: content, nodes: " nodes ", options: {warm: 40, levels: 2, " options "}}\n"    \
    "network: {default: {latency: 1ms}}\n"                                                         \
    "disk: {default: {fsync: {latency: 100us}}}\n"
#define MIXED                                                                                      \
    "load: {mixed: {rate: 100/s, workload: {recordCount: 40, readProportion: 80%, "                \
    "updateProportion: 20%}}}\n"                                                                   \
    "client: {count: 10, deadline: 1s, timeout: 400ms, route: random, retry: {maxAttempts: 6, "    \
    "redirects: 3}}\n"                                                                             \
    "checks: [{always: {consistency: linearizable}}, {always: {invariant: "                        \
    "no-lost-acked-write}}]\n"
#define SHOWN                                                                                      \
    "thresholds:\n"                                                                                \
    "  \"counter{name:content.fetched}\": [\"count > 0\"]\n"                                       \
    "  \"counter{name:content.lies}\": [\"count > 0\"]\n"                                          \
    "  \"gauge{name:client.versions-behind}\": [\"max == 0\"]\n"
#define LIAR                                                                                       \
    "faults: [{name: liar, kind: AppChaos, signal: lie, value: 1, selector: {node: n2}, at: "      \
    "1s}]\n"

static void run(struct lab *lab, const char *body, uint64_t seed)
{
    char yaml[4096];
    int size = snprintf(yaml, sizeof(yaml), "squall: 2\nname: lab\n%s", body);
    ASSERT(size > 0);
    ASSERT((size_t)size < sizeof(yaml));
    ASSERT(planned_open(&lab->planned, yaml, NULL, &planned_catalog));
    const struct run_spec *spec = &lab->planned.plan.cells[0].spec;
    lab->world = world_new();
    lab->judge = judge_new();
    result_init(&lab->result);
    judge_begin(lab->judge, spec, seed);
    world_reset(lab->world, spec, seed, judge_observer(lab->judge));
    world_run(lab->world, INT64_MAX, UINT64_MAX);
    const struct judge_end end = {.digest = world_digest(lab->world),
                                  .events = world_event(lab->world),
                                  .sim_ns = world_now(lab->world)};
    judge_finish(lab->judge, &end, &lab->result);
}

static void release(struct lab *lab)
{
    result_release(&lab->result);
    judge_free(lab->judge);
    world_free(lab->world);
    planned_close(&lab->planned);
}

static double ok_share(const struct lab *lab)
{
    return (double)lab->result.ok / (double)lab->result.offered;
}

TEST(content, a_path_has_a_name_for_each_link)
{
    struct edition_path path = edition_path_of(0x1234, 3);
    CHECK_EQUAL(path.count, 3);
    CHECK_TEXT(path.names[0], "12");
    CHECK_TEXT(path.names[1], "3");
    CHECK_TEXT(path.names[2], "4");
    path = edition_path_of(UINT64_MAX, 1);
    CHECK_TEXT(path.names[0], "ffffffffffffffff");
}

/* Things are on one node besides the publisher, so most links lead elsewhere. */
TEST(content, a_lie_is_found_by_the_name_and_the_truth_had_elsewhere)
{
    struct lab lab;
    run(&lab,
        HEAD("5", "holders: 1, keep: false, pointerLife: 0s, staleReads: false") MIXED LIAR SHOWN,
        1);
    CHECK(metric_of(&lab.result, "counter{name:content.fetched} count") > 100);
    CHECK(metric_of(&lab.result, "counter{name:content.lies} count") > 10);
    CHECK(ok_share(&lab) == 1);
    CHECK_EQUAL(lab.result.verdict, VERDICT_PASS);
    release(&lab);
}

TEST(content, a_lie_is_believed_where_nobody_checks_or_nothing_has_a_name)
{
    struct lab lab;
    run(&lab,
        HEAD("5", "holders: 1, keep: false, pointerLife: 0s, checked: false") MIXED LIAR SHOWN, 1);
    CHECK(metric_of(&lab.result, "counter{name:content.lies} count") == 0);
    CHECK_EQUAL(lab.result.verdict, VERDICT_FAIL);
    release(&lab);
    run(&lab,
        HEAD("5", "findBy: place") MIXED
        "faults: [{name: liar, kind: AppChaos, signal: lie, value: 1, selector: {node: n1}, at: "
        "1s}]\n",
        1);
    CHECK_EQUAL(lab.result.verdict, VERDICT_FAIL);
    release(&lab);
}

#define READS                                                                                      \
    "load: {reads: {rate: 100/s, workload: {recordCount: 40, readProportion: 100%, "               \
    "updateProportion: 0%}}}\n"                                                                    \
    "client: {count: 10, deadline: 1s, timeout: 400ms, route: random, retry: {maxAttempts: 6, "    \
    "elsewhere: true}}\n"
#define PLACE_IS_AWAY                                                                              \
    "faults: [{name: away, kind: NodeChaos, action: kill, selector: {node: n1}, at: 2s, "          \
    "duration: 4s}]\n"

TEST(content, without_the_place_there_are_things_but_nothing_by_address)
{
    struct lab lab;
    run(&lab, HEAD("3", "findBy: name") READS PLACE_IS_AWAY, 1);
    CHECK(ok_share(&lab) > 0.998); /* one was under way there */
    release(&lab);
    run(&lab, HEAD("3", "findBy: place") READS PLACE_IS_AWAY, 1);
    CHECK(ok_share(&lab) < 0.6);
    release(&lab);
}

/* Which edition is the newest is asked once a second, or each time. */
TEST(content, a_pointer_is_as_stale_as_it_may_be)
{
    struct lab lab;
    run(&lab, HEAD("3", "pointerLife: 1s") MIXED SHOWN, 1);
    CHECK(metric_of(&lab.result, "gauge{name:client.versions-behind} max") > 0);
    CHECK_EQUAL(lab.result.verdict, VERDICT_FAIL);
    release(&lab);
    run(&lab, HEAD("3", "pointerLife: 0s, staleReads: false") MIXED SHOWN, 1);
    CHECK(metric_of(&lab.result, "gauge{name:client.versions-behind} max") == 0);
    CHECK_EQUAL(lab.result.verdict, VERDICT_PASS);
    release(&lab);
}

TEST(content, git_finds_every_disk_whole_after_power_losses)
{
    static struct git_lab git;
    struct lab lab;
    run(&lab,
        HEAD("4", "holders: 2, pointerLife: 0s, staleReads: false") MIXED
        "faults: [{name: off, kind: NodeChaos, action: power-loss, mode: one, every: 700ms, "
        "duration: 100ms}]\n",
        3);
    CHECK_EQUAL(lab.result.verdict, VERDICT_PASS);
    for (uint32_t i = 0; i < 4; i++) {
        git_lab_open(&git, lab.world->nodes[i].disk);
        /* Who does not publish has no branch, as it lacks things; git notices that, no more. */
        CHECK_EQUAL(git_lab_run(&git, "git -C r.git fsck --strict --no-progress --no-dangling"), 0);
        CHECK(i == 0 ? git.output[0] == '\0' : strstr(git.output, "error") == NULL);
        if (i == 0) {
            CHECK_EQUAL(git_lab_run(&git, "git -C r.git log --oneline | wc -l"), 0);
            CHECK(strtol(git.output, NULL, 10) > 50);
            CHECK_EQUAL(git_lab_run(&git, "git -C r.git show main:1/5"), 0);
            CHECK(strncmp(git.output, "21 ", 3) == 0);
        }
        git_lab_close(&git);
    }
    release(&lab);
}
