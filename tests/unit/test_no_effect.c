/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Settings that have no effect in some cells of a sweep, or in all of them. */
#include "sim/input/plan.h"
#include "tests/unit/harness.h"
#include "tests/unit/input_catalog.h"
#include "tests/unit/mistake.h"

#include <stdio.h>

#define ONE  "system: {model: raft, nodes: 3}\nload: {a: {rate: 1/s}}\n"
#define CUT  "{name: cut, kind: NetworkChaos, action: partition, at: 9s, duration: 1s"
#define KILL "{name: kill, kind: NodeChaos, action: kill, at: 9s, duration: 1s"
#define GROUPS                                                                                     \
    "system: {groups: [{name: b, model: raft, nodes: 3}, {name: c, model: raft, nodes: 3}]}\n"

/* Checks the plan's error in version 2. `expected` is NULL for a valid plan. */
static void check_error(const char *body, const char *set, const char *expected)
{
    char yaml[1024];
    struct diag diag;
    struct plan plan;
    snprintf(yaml, sizeof(yaml), "squall: 2\nname: t\n%s", body);
    diag_init(&diag);
    struct scenario *scenario = scenario_parse("t.yaml", yaml, strlen(yaml), &test_catalog, &diag);
    const struct plan_options options = {.sets = &set, .set_count = set == NULL ? 0 : 1};
    const bool is_built = scenario != NULL && plan_build(&plan, scenario, &options, &diag);
    CHECK_EQUAL(is_built, expected == NULL);
    CHECK_EQUAL(diag.count, expected == NULL ? 0 : 1);
    if (expected != NULL) {
        CHECK_ERROR(&diag, expected);
    }
    if (is_built) {
        plan_release(&plan);
    }
    scenario_free(scenario);
    diag_release(&diag);
}

TEST(no_effect, a_fault_needs_an_effect_in_one_cell_of_a_sweep)
{
    static const char *const fine[] = {
        ONE "faults: [" CUT "}]\nsweep: {system.nodes: [1, 3, 5]}\n",
        ONE "faults: [" CUT ", mode: all, selector: {node: n1}}]\nsweep: {system.nodes: [1, 3]}\n",
        ONE "faults: [" CUT ", selector: {node: n1}, target: {node: [n2, n3]}}]\n"
            "sweep: {system.nodes: [1, 2, 3]}\n",
        ONE "faults: [" KILL
            ", selector: {role: follower}}]\nsweep: {system.model: [echo, raft]}\n",
        ONE "sweep: {system.nodes: [1, 3], faults: [[], [" CUT "}]]}\n",
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(fine); i++) {
        check_error(fine[i], NULL, NULL);
    }
    check_error(ONE "faults: [" CUT "}]\nsweep: {system.nodes: [1], load.a.rate: [1/s, 2/s]}\n",
                NULL, "empty-selection 5:10");
    check_error(ONE "faults: [" KILL ", selector: {node: n7}}]\nsweep: {system.nodes: [1, 3, 5]}\n",
                NULL, "unknown-node 5:93 -> n1 | 'n7'");
    check_error(ONE "sweep: {faults: [[" CUT "}], [" CUT ", target: {node: n1}, selector: {node: "
                    "n1}}]]}\n",
                NULL, "empty-selection 5:176 | n1");
}

TEST(no_effect, a_policy_must_be_in_force_in_one_cell)
{
    check_error(ONE "client: {retry: {initialBackoff: 9ms}}\nsweep: {system.nodes: [1, 3]}\n", NULL,
                "no-effect 5:34 | 'initialBackoff' | 'maxAttempts: 3'");
    check_error(ONE "sweep: {client.retry: [{preset: naive}, {initialBackoff: 9ms}]}\n", NULL,
                "no-effect 5:58 | 'initialBackoff' | 'maxAttempts: 3'");
    check_error(ONE "client: {retry: {initialBackoff: 9ms}}\n"
                    "sweep: {client.retry.maxAttempts: [1, 3]}\n",
                NULL, "no-effect 5:34 | 'initialBackoff' | 'backoff: exponential'");
}

TEST(no_effect, only_some_routes_look_at_choices_and_outliers)
{
    check_error(ONE "client: {choiceCount: 3}\n", NULL,
                "no-effect 5:23 | 'choiceCount' | 'route: least-requests'");
    check_error(ONE "client: {route: least_request, choiceCount: 3}\n", NULL, NULL);
    check_error(ONE "client: {outlierDetection: {enabled: true}}\n", NULL,
                "no-effect 5:38 | 'enabled' | 'route: round-robin'");
    check_error(ONE "client: {outlierDetection: {enabled: true}}\n"
                    "sweep: {client.route: [leader, round-robin]}\n",
                NULL, NULL);
    check_error(ONE "client: {route: random, outlierDetection: {interval: 1s}}\n", NULL,
                "no-effect 5:54 | 'interval' | 'enabled: true'");
}

TEST(no_effect, a_host_limits_only_connections_that_somebody_makes)
{
#define HOST "system: {model: raft, nodes: 3, host: {connections: 9}}\nload: {a: {rate: 1/s}}\n"
    check_error(HOST, NULL, "missing-prerequisite 3:53");
    check_error(HOST "client: {connection: {enabled: true}}\n", NULL, NULL);
    check_error(HOST "sweep: {client.connection.enabled: [true, false]}\n", NULL, NULL);
    check_error(HOST "faults: [{name: f, kind: ClientChaos, at: 9s, duration: 1s, client: "
                     "{connection: {enabled: true}}}]\n",
                NULL, NULL);
    check_error(ONE "client: {connection: {roundTrips: 2}}\n", NULL,
                "no-effect 5:35 | 'roundTrips' | 'enabled: true'");
    check_error("system: {model: raft, nodes: 3, host: {cpu: {perConnection: 1ms}}}\n"
                "load: {a: {rate: 1/s}}\n",
                NULL, "missing-prerequisite 3:61");
}

TEST(no_effect, a_host_limits_no_memory_of_programs)
{
#define MEMORY "nodes: 1, host: {memory: 8MiB}}\nload: {a: {rate: 1/s}}\n"
    check_error("system: {model: echo, " MEMORY, NULL, "no-effect 3:48 | 'memory'");
    check_error("system: {model: raft, " MEMORY, NULL, NULL);
    check_error("system: {model: echo, " MEMORY "sweep: {system.model: [echo, raft]}\n", NULL,
                NULL);
    check_error("system: {model: echo, nodes: 1, host: {memory: 4GiB, outOfMemory: kill}}\n", NULL,
                NULL);
    check_error("system: {model: echo, nodes: 1, host: {outOfMemory: fail}}\n", NULL,
                "no-effect 3:53 | 'outOfMemory'");
}

TEST(no_effect, links_may_be_between_nodes_of_some_cells)
{
    check_error(ONE "network: {links: [{between: [node=n1, node=n3], latency: 9ms}]}\n"
                    "sweep: {system.nodes: [1, 3, 5]}\n",
                NULL, NULL);
    check_error(ONE "network: {links: [{between: [node=n1, node=n9], latency: 9ms}]}\n"
                    "sweep: {system.nodes: [1, 3, 5]}\n",
                NULL, "unknown-node 5:29 -> n1 | 'n9'");
}

TEST(no_effect, groups_stages_and_names_may_be_for_some_cells)
{
    check_error(GROUPS "load: {a: {rate: 1/s, target: b}}\n", NULL, "uncalled-group 3:60 | 'c'");
    check_error(GROUPS "load: {a: {rate: 1/s, target: b}}\nsweep: {load.a.target: [b, c]}\n", NULL,
                NULL);
    check_error("system: {model: raft}\nload: {a: {stages: [{duration: 20s, target: 9/s}, "
                "{duration: 20s, target: 1/s}]}}\nsweep: {time.limit: [10s, 60s]}\n",
                NULL, NULL);
    check_error(ONE "checks: [{sometimes: {probe: raft.torn-tail}}]\n"
                    "sweep: {system.model: [echo, raft]}\n",
                NULL, NULL);
}

/* As the commands do that repeat a run. */
TEST(no_effect, an_override_may_pick_the_cell_where_a_fault_has_no_effect)
{
    check_error(ONE "faults: [" CUT "}]\nsweep: {system.nodes: [1, 3]}\n", "system.nodes=1", NULL);
    check_error(ONE "faults: [" CUT "}]\n", "system.nodes=1", "empty-selection 5:10");
}
