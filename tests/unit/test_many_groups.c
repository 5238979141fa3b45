/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Simulations with many groups, loads and callers: each response reaches its caller. */
#include "sim/run.h"
#include "tests/unit/harness.h"
#include "tests/unit/planned.h"

#define LAST 299

struct answered {
    uint64_t load; /* operations of the last load that were answered well */
    uint64_t granted;
};

static void on_complete(void *context, const struct sq_operation *operation)
{
    struct answered *answered = context;
    answered->load += operation->load == LAST && operation->outcome == SQ_OUTCOME_OK;
}

static void on_seen(void *context, const struct sq_seen *seen)
{
    struct answered *answered = context;
    if (seen->what == SQ_SEE_COUNTER && strcmp(seen->text, "lease.granted") == 0) {
        answered->granted += seen->a;
    }
}

static struct answered run(const char *yaml)
{
    struct answered answered = {0};
    const struct sq_observer observer = {
        .context = &answered, .on_complete = on_complete, .on_seen = on_seen};
    struct planned planned;
    if (!planned_open(&planned, yaml, NULL, &planned_catalog)) {
        CHECK(false);
        return answered;
    }
    struct world *world = world_new();
    world_reset(world, &planned.plan.cells[0].spec, 1, &observer);
    CHECK(world_run(world, INT64_MAX, UINT64_MAX) == WORLD_TIME_LIMIT);
    world_free(world);
    planned_close(&planned);
    return answered;
}

/* The last group is asked by a load, and by the nodes of another group. */
TEST(many_groups, three_hundred_groups_have_loads_and_callers_of_their_own)
{
    struct text yaml;
    text_init(&yaml);
    text_add(&yaml, "squall: 2\nname: many\ntime: {warmup: 0s, limit: 1s}\nsystem:\n  groups:\n");
    for (uint32_t i = 0; i < 300; i++) {
        text_printf(&yaml, "    - {name: g%u, model: server, nodes: 1}\n", i);
    }
    text_add(&yaml,
             "    - {name: fleet, model: fleet, nodes: 2, options: {members: 3, target: g299},\n"
             "       client: {target: g299, route: random}}\nload:\n");
    for (uint32_t i = 0; i < 300; i++) {
        text_printf(&yaml, "  l%u: {rate: 10/s, target: g%u, client: {route: random}}\n", i, i);
    }
    const struct answered answered = run(text_of(&yaml));
    CHECK(answered.load >= 9);
    CHECK_EQUAL(answered.granted, 6);
    text_release(&yaml);
}

TEST(many_groups, ten_thousand_nodes_ask_one)
{
    const struct answered answered = run(
        "squall: 2\nname: many\ntime: {warmup: 0s, limit: 1s}\nsystem:\n  groups:\n"
        "    - {name: manager, model: server, nodes: 1, options: {serviceTime: 10us}, host: "
        "{queue: {limit: 20000}}}\n"
        "    - {name: fleet, model: fleet, nodes: 10000, options: {members: 1, joinTime: 500ms, "
        "target: manager},\n       client: {target: manager, route: random, timeout: 1s}}\n"
        "load: {users: {rate: 10/s, target: fleet, client: {route: random}}}\n");
    CHECK_EQUAL(answered.granted, 10000);
}
