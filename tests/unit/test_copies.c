/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Groups with 'copies', from the scenario text to the node that receives a key's requests. */
#include "tests/unit/mistake.h"
#include "tests/unit/scripted_model.h"

#include "analysis/measure/threshold.h"
#include "sim/client/request.h"
#include "sim/input/scenario.h"
#include "tests/unit/text_scenario.h"

#define HEAD "squall: 2\nname: t\ntime: {warmup: 1s, limit: 5s}\n"

static const char *const checks[] = {"no-lost-acked-write", NULL};
static const struct catalog catalog = {
    .find_model = find_scripted, .check_names = checks, .read_threshold = threshold_read};

/* False when it is wrong, and then release() is due as well. */
static bool compile(const char *body)
{
    char text[4096];
    snprintf(text, sizeof(text), HEAD "%s", body);
    return compile_text(text, &catalog);
}

static bool has_range(const struct node_set *nodes, sq_node first, uint32_t count)
{
    const struct node_set range = node_set_range(first, count);
    return memcmp(nodes, &range, sizeof(range)) == 0;
}

/* ------------------------------------------------------------------------------- what they are */

/* Of a run in which all are asked and one dies; 0: the text is wrong. */
static uint64_t digest_of(const char *groups)
{
    char body[2048];
    snprintf(body, sizeof(body),
             "system: {host: {cores: 2}, groups: [{name: a, model: x, nodes: 2}, %s]}\n"
             "load: {users: {rate: 100/s, target: shard-2, client: {route: random}}, "
             "all: {rate: 1/s, target: shard-1}, others: {rate: 1/s, target: a}, third: {rate: "
             "1/s, target: shard-3}}\n"
             "faults: [{name: dead, kind: NodeChaos, action: kill, selector: {node: shard-3-1}, "
             "at: 2s, duration: 1s}]\n",
             groups);
    uint64_t digest = 0;
    if (compile(body)) {
        struct world *world = world_new();
        world_reset(world, &spec, 1, NULL);
        world_run(world, INT64_MAX, UINT64_MAX);
        digest = world_digest(world);
        world_free(world);
    }
    release();
    return digest;
}

TEST(copies, are_the_same_as_groups_that_somebody_has_written)
{
    script = (struct script){0};
    const uint64_t digest =
        digest_of("{name: shard, model: x, nodes: 3, copies: 3, host: {cores: 1}}");
    CHECK(digest != 0);
    CHECK_EQUAL(digest, digest_of("{name: shard-1, model: x, nodes: 3, host: {cores: 1}}, "
                                  "{name: shard-2, model: x, nodes: 3, host: {cores: 1}}, "
                                  "{name: shard-3, model: x, nodes: 3, host: {cores: 1}}"));
}

TEST(copies, are_called_by_one_name_or_one_by_one)
{
    REQUIRE(compile("system: {groups: [{name: a, model: x, nodes: 1}, "
                    "{name: shard, model: x, nodes: 3, copies: 10, client: {target: a}}]}\n"
                    "network: {links: [{between: [group=shard, group=a], latency: 5ms}]}\n"
                    "disk: {rules: [{hosts: group=shard-10, capacity: 1GiB}]}\n"
                    "faults:\n"
                    "  - {name: all, kind: NodeChaos, action: kill, selector: {group: shard}, at: "
                    "2s, duration: 1s}\n"
                    "  - {name: two, kind: NodeChaos, action: kill, selector: {group: [shard-1, "
                    "shard-2]}, at: 2s, duration: 1s}\n"
                    "  - {name: calls, kind: ClientChaos, client: {timeout: 5ms}, groups: [shard], "
                    "at: 2s, duration: 1s}\n"));
    CHECK_EQUAL(spec.group_count, 11);
    CHECK_EQUAL(spec.node_count, 31);
    CHECK_TEXT(spec.groups[10].name, "shard-10");
    CHECK(has_range(&spec.link_rules[0].from, 1, 30));
    CHECK(has_range(&spec.disk_rules[0].nodes, 28, 3));
    CHECK(has_range(&spec.faults[0].selector.nodes, 1, 30));
    CHECK(has_range(&spec.faults[1].selector.nodes, 1, 6));
    CHECK(!spec.faults[2].groups[0]);
    for (uint32_t i = 1; i < 11; i++) {
        CHECK(spec.faults[2].groups[i]);
        CHECK_EQUAL(spec.faults[2].group_policies[i][0].timeout_ns, 5 * NS_PER_MS);
        CHECK_EQUAL(spec.groups[i].clients[0].target_group, 0);
    }
    CHECK(strstr(spec.canonical, "copies: 10\n") != NULL);
    release();
}

TEST(copies, have_a_node_in_each_region)
{
    REQUIRE(compile("regions: {a: {at: [1, 2]}, b: {at: [3, 4]}}\nsystem: {groups: [{name: shard, "
                    "model: x, nodes: 2, "
                    "copies: 3}]}\n"));
    CHECK_EQUAL(node_set_word(&spec.regions[0].nodes), 0x15);
    CHECK_EQUAL(node_set_word(&spec.regions[1].nodes), 0x2a);
    release();
}

TEST(copies, may_be_swept_and_set)
{
    REQUIRE(compile("system: {groups: [{name: shard, model: x, nodes: 3, copies: 2}]}\n"
                    "faults: [{name: dead, kind: NodeChaos, action: kill, selector: {group: "
                    "shard-5}, at: 2s, duration: 1s}]\n"
                    "load: {users: {rate: 1/s}}\n"
                    "sweep: {system.groups.shard.copies: [1, 10, 100]}\n"));
    static const uint32_t counts[] = {1, 20};
    for (uint32_t i = 0; i < ARRAY_COUNT(counts); i++) {
        struct scenario_setting setting;
        const char *text = arena_printf(&arena, "system.groups[0].copies=%u", counts[i]);
        REQUIRE(scenario_setting_parse(scenario, text, &arena, &setting, &diag));
        scenario_compile(scenario, &setting, 1, &arena, &spec, &diag);
        CHECK_EQUAL(spec.group_count, counts[i]);
    }
    release();
}

TEST(copies, that_are_not_there_cannot_be_struck)
{
    CHECK(!compile("system: {groups: [{name: shard, model: x, nodes: 3, copies: 2}]}\n"
                   "faults: [{name: dead, kind: NodeChaos, action: kill, selector: {group: "
                   "shard-5}, at: 2s, duration: 1s}]\n"));
    REQUIRE(diag.count == 1);
    CHECK_ERROR(&diag, "unknown-group 5:72 | 'shard-5' | 'shard' | 2");
    release();
}

/* Of a store in racks: the message says which word the name goes with, or which names there are. */
TEST(copies, a_selector_by_the_wrong_word_is_told_the_right_one)
{
    static const char *const cases[][2] = {
        {"zone: rack", "unknown-zone 6:57 | 'rack' | 'region: rack'"},
        {"node: shard-2", "unknown-node 6:57 | 'shard-2' | 'group: shard-2'"},
        {"group: shard-2-1", "unknown-group 6:58 | 'shard-2-1' | 'node: shard-2-1'"},
        {"group: store", "unknown-group 6:58 | 'store' | 'shard'"},
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(cases); i++) {
        char yaml[400];
        snprintf(
            yaml, sizeof(yaml),
            "regions: {rack: {at: [50, 8]}}\n"
            "system: {groups: [{name: shard, model: x, nodes: 3, copies: 2}]}\n"
            "faults: [{name: dead, kind: NodeChaos, selector: {%s}, action: restart, at: 2s}]\n",
            cases[i][0]);
        CHECK(!compile(yaml));
        REQUIRE(diag.count == 1);
        CHECK_ERROR(&diag, cases[i][1]);
        release();
    }
}

TEST(copies, are_those_of_a_group)
{
    CHECK(!compile("system: {model: x, nodes: 3, copies: 5}\n"));
    REQUIRE(diag.count == 1);
    CHECK_ERROR(&diag, "unknown-key 4:30 -> groups[].copies | 'copies' | 'system'");
    release();
}

/* ------------------------------------------------------------------------------- who has a key */

static uint32_t misled;
static uint32_t audited;

static void on_reply(struct sq_env *env, void *, enum sq_status status, const void *, size_t)
{
    misled += status != SQ_OK ? 1 : 0;
    note(env, status);
}

/* The first group hands on what it is asked. */
static void answer(struct sq_env *env, const struct sq_request *request)
{
    struct sq_kv_request asked = {0};
    const struct node *node = node_of(env);
    const struct sq_kv_reply reply = {.value = 0};
    if (node->group_index == 0) {
        env->call->call(env, "shard", request->data, request->size, on_reply, NULL);
        env->call->reply(env, request->reply_to, SQ_OK, SQ_NODE_NONE, &reply, sizeof(reply));
        return;
    }
    CHECK(sq_kv_decode(request->data, request->size, &asked));
    misled += node->group_index != 1 + asked.key % 4 ? 1 : 0;
    audited += world_now(node->world) > spec.limit_ns ? 1 : 0;
    note(env, asked.key);
    env->call->reply(env, request->reply_to, SQ_OK, SQ_NODE_NONE, &reply, sizeof(reply));
}

TEST(copies, are_asked_for_the_keys_that_they_have)
{
    ignores_demands = true; /* nobody calls `a`, which only shifts the numbers of the nodes */
    REQUIRE(compile("system: {groups: [{name: a, model: x, nodes: 1}, "
                    "{name: shard, model: x, nodes: 2, copies: 4}]}\n"
                    "client: {route: random, count: 3, callers: 3}\n"
                    "load: {users: {rate: 200/s, target: shard, workload: {recordCount: 20}}, "
                    "closed: {vus: 3, thinkTime: 10ms, target: shard}}\n"
                    "checks: [always: no-lost-acked-write]\n"
                    "faults:\n"
                    "  - {name: calls, kind: ClientChaos, client: {timeout: 5ms}, at: 2s, "
                    "duration: 1s}\n"
                    "  - {name: dead, kind: NodeChaos, action: kill, selector: {group: shard-3}, "
                    "mode: all, at: 3s, duration: 1s}\n"));
    ignores_demands = false;
    note_count = 0;
    misled = 0;
    audited = 0;
    script = (struct script){.request = answer};
    struct world *world = world_new();
    world_reset(world, &spec, 1, NULL);
    world_run(world, INT64_MAX, UINT64_MAX);
    const struct stub_count *counts = world_calls(world, 0);
    CHECK_EQUAL(counts[0].calls, 0);
    for (uint32_t i = 1; i < 5; i++) {
        CHECK(counts[i].calls > 150);
    }
    CHECK(note_count > 1000);
    CHECK(audited >= 20);
    CHECK_EQUAL(misled, 0);
    world_free(world);
    release();
}

TEST(copies, are_called_by_nodes_for_the_keys_that_they_have)
{
    REQUIRE(compile("system: {groups: [{name: a, model: x, nodes: 1, client: {target: shard, "
                    "route: random}}, {name: shard, model: x, nodes: 2, copies: 4}]}\n"
                    "load: {users: {rate: 100/s, target: a, workload: {recordCount: 20}}}\n"));
    note_count = 0;
    misled = 0;
    script = (struct script){.request = answer};
    struct world *world = world_new();
    world_reset(world, &spec, 1, NULL);
    world_run(world, INT64_MAX, UINT64_MAX);
    const struct stub_count *counts = world_calls(world, 1);
    CHECK_EQUAL(counts[0].calls, 0);
    for (uint32_t i = 1; i < 5; i++) {
        CHECK(counts[i].calls > 50);
    }
    CHECK(notes_of(0) > 400);
    CHECK_EQUAL(misled, 0);
    world_free(world);
    release();
}

/* Steps of a transaction, and the group that has their keys: 5 to 8, or none. */
TEST(copies, have_a_transaction_only_if_one_has_all_its_keys)
{
    static const struct {
        struct sq_step steps[2];
        uint32_t group;
    } rows[] = {
        {{{.kind = SQ_STEP_READ, .key = 3}, {.kind = SQ_STEP_WRITE, .key = 7}}, 8},
        {{{.kind = SQ_STEP_READ, .key = 3}, {.kind = SQ_STEP_WRITE, .key = 4}}, UINT32_MAX},
        {{{.kind = SQ_STEP_SCAN, .key = 4}, {.kind = SQ_STEP_READ, .key = 4}}, UINT32_MAX},
    };
    const struct spec_client policy = {.target_group = 5, .copies = 4};
    unsigned char data[sizeof(struct sq_kv_request) + SQ_STEPS_MAX * sizeof(struct sq_step)];
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        const struct sq_operation operation = {.kind = SQ_KV_STEPS,
                                               .key = rows[i].steps[0].key,
                                               .steps = rows[i].steps,
                                               .step_count = 2};
        const struct request_sender sender = {.session = 1, .sequence = 1};
        const size_t size = request_write(data, &operation, &sender);
        CHECK_EQUAL(request_group(&policy, data, size, 0), rows[i].group);
    }
    CHECK_EQUAL(request_group(&policy, "lease", 5, 10), 7);
}
