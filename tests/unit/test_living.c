/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Model `living` in full simulations without message delay: the coverage of responses, and
 * notifications to consumers. */
#include "tests/unit/server_lab.h"

#include "squall_check.h"
#include "tests/unit/harness.h"

#define S NS_PER_S

static struct {
    uint64_t harvest[64]; /* by the second of the answer */
    uint64_t taken;
    uint64_t missed;
    uint64_t waiting;
    uint32_t violations;
} told;

static void on_seen(void *, const struct sq_seen *seen)
{
    if (seen->text == NULL) {
        return;
    }
    if (strcmp(seen->text, "harvest") == 0 && seen->time < 64 * S) {
        told.harvest[seen->time / S] = seen->a;
    } else if (strcmp(seen->text, "living.results") == 0) {
        told.taken += seen->a;
    } else if (strcmp(seen->text, "living.results-missed") == 0) {
        told.missed += seen->a;
    } else if (strcmp(seen->text, "living.results-waiting") == 0) {
        told.waiting = seen->a;
    }
}

static void on_always(void *, sq_node, sq_time, uint64_t, const char *name, const char *)
{
    printf("violated: %s\n", name);
    told.violations++;
}

static void play(const char *groups, const char *load, const char *faults, double limit_s)
{
    static const struct sq_observer observer = {.on_seen = on_seen, .on_always = on_always};
    struct lab lab;
    memset(&told, 0, sizeof(told));
    REQUIRE(lab_run(&lab,
                    (struct lab_options){.groups = groups,
                                         .load = load,
                                         .faults = faults,
                                         .limit_s = limit_s,
                                         .timeout_s = 1,
                                         .seed = 3},
                    &observer));
    CHECK_EQUAL(told.violations, 0);
    lab_free(&lab);
}

/* n1 is asked each second, and n4 is cut off from 10 s to 20 s. */
TEST(living, an_answer_covers_who_was_heard_of)
{
    play("system:\n  model: living\n  nodes: 4\n",
         "{rate: 2/s, arrivals: uniform, client: {route: first}, workload: {recordCount: 1, "
         "readProportion: 100%, "
         "updateProportion: 0%}}",
         "  - {name: cut, kind: NetworkChaos, action: partition, selector: {node: n4}, mode: all, "
         "at: 10s, duration: 10s}\n",
         60);
    CHECK_EQUAL(told.harvest[9], 1000);
    CHECK_EQUAL(told.harvest[11], 1000);
    CHECK_EQUAL(told.harvest[14], 750);
    CHECK_EQUAL(told.harvest[19], 750);
    CHECK_EQUAL(told.harvest[50], 1000);
}

/* A board is cut off: what it misses it is reminded of, until it has the latest of each key. */
TEST(living, a_consumer_is_reminded_of_what_it_missed)
{
    play("system:\n  groups:\n"
         "    - {name: store, model: living, nodes: 2, options: {consumer: boards}, client: "
         "{target: "
         "boards, timeout: 500ms, deadline: none, retry: {preset: none}}}\n"
         "    - {name: boards, model: memcache, nodes: 2}\n",
         "{target: store, rate: 10/s, duration: 30s, workload: {recordCount: 5, readProportion: "
         "0%, updateProportion: 100%}}",
         "  - {name: cut, kind: NetworkChaos, action: partition, selector: {node: boards-1}, mode: "
         "all, at: 10s, duration: 10s}\n",
         60);
    CHECK(told.taken > 400);
    CHECK(told.missed >= 5);
    CHECK_EQUAL(told.waiting, 0);
}
