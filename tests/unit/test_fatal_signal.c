/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Code under test that ends its own process: the report, the rest of the run, and restarts. */
#include "tests/unit/harness.h"
#include "tests/unit/snapshot.h"
#include "tests/unit/world_fixture.h"

#include "sim/host/node.h"
#include "sim/worker/crash/fatal_signal.h"

#include <assert.h>
#include <stdlib.h>

enum how { CRASH, OVERFLOW, ABORT, ASSERTION, EXIT, FREE_TWICE, FREE_NOTHING, HOW_COUNT };

static struct script {
    enum how how;
    sq_node who;
    bool always; /* in every life, not in the first one only */
} script;

static volatile int *volatile nowhere = NULL;

static uint64_t deeper(volatile uint64_t *from, uint64_t depth)
{
    volatile uint64_t frame[512];
    frame[0] = depth;
    frame[511] = *from;
    return depth == UINT64_MAX ? 0 : deeper(frame, depth + 1) + frame[511];
}

/* Findings name it. */
__attribute__((noinline)) static void end_it(struct sq_env *env)
{
    volatile uint64_t start = 0;
    char *block = env->mem->alloc(env, 100);
    switch (script.how) {
    case CRASH:
        *nowhere = 1;
        break;
    case OVERFLOW:
        start = deeper(&start, 0);
        break;
    case ABORT:
        abort();
    case ASSERTION:
        assert(start == 1);
        break;
    case EXIT:
        exit(3);
    case FREE_TWICE:
        env->mem->free(env, block);
        env->mem->free(env, block);
        break;
    case FREE_NOTHING:
        env->mem->free(env, block + 32);
        break;
    case HOW_COUNT:
        break;
    }
}

static enum sq_status boot(struct sq_env *env)
{
    env->clock->start(env, NS_PER_S, 0);
    return SQ_OK;
}

static void timer(struct sq_env *env, uint64_t)
{
    if (env->self == script.who && (env->incarnation == 1 || script.always)) {
        end_it(env);
    }
    env->clock->start(env, NS_PER_S, 0);
}

static const struct sq_model model = {
    .abi_version = SQ_ABI_VERSION,
    .size = sizeof(model),
    .name = "mortal",
    .version = "test",
    .description = "ends its process",
    .boot = boot,
    .timer = timer,
};

static struct seen {
    uint32_t deaths; /* findings */
    char name[32];
    char text[512];
    struct signature signature;
    sq_time boots[64]; /* of node 0 */
    uint32_t boot_count;
    uint32_t restarted;
    uint32_t given_up;
} seen;

static const struct world *running;

static void on_always(void *, sq_node node, sq_time time, uint64_t, const char *name,
                      const char *text)
{
    CHECK_EQUAL(node, script.who);
    CHECK(time >= NS_PER_S);
    seen.deaths++;
    snprintf(seen.name, sizeof(seen.name), "%s", name);
    snprintf(seen.text, sizeof(seen.text), "%s", text);
    seen.signature =
        running->signature != NULL ? *running->signature : (struct signature){.text = ""};
}

static void on_sometimes(void *, sq_node, sq_time, const char *name)
{
    seen.restarted += strcmp(name, "process.restarted") == 0;
    seen.given_up += strcmp(name, "process.given-up") == 0;
}

static void on_life(void *, const struct sq_life_event *life)
{
    if (life->what == SQ_LIFE_BOOT && life->node == 0 && seen.boot_count < 64) {
        seen.boots[seen.boot_count++] = life->time;
    }
}

static const struct sq_observer observer = {
    .on_always = on_always, .on_sometimes = on_sometimes, .on_life = on_life};

/* Digest of a run until then. */
static uint64_t run(struct world *world, const struct run_spec *spec, struct script what,
                    int64_t until_ns)
{
    seen = (struct seen){0};
    script = what;
    running = world;
    world_reset(world, spec, 1, &observer);
    world_run(world, until_ns, UINT64_MAX);
    return world_digest(world);
}

TEST(fatal_signal, whatever_ends_a_process_is_a_finding_and_the_others_go_on)
{
    static const struct {
        const char *name;
        const char *signature;
        const char *data; /* of the message */
    } expected[HOW_COUNT] = {
        [CRASH] = {"crash:SIGSEGV", "crash:SIGSEGV in end_it from timer", "n2 ... end_it"},
        [OVERFLOW] = {"crash:SIGSEGV", "crash:SIGSEGV stack overflow", "n2"},
        [ABORT] = {"crash:SIGABRT", "crash:SIGABRT in end_it from timer", "n2 ... end_it"},
        [ASSERTION] = {"crash:SIGABRT", "crash:SIGABRT assertion start == N",
                       "n2 ... start == 1 ... tests/unit/"},
        [EXIT] = {"exit:3", "exit:3", "n2 ... 3"},
        [FREE_TWICE] = {"crash:SIGABRT", "crash:SIGABRT freed a block twice", "n2"},
        [FREE_NOTHING] = {"crash:SIGABRT", "crash:SIGABRT freed an invalid pointer", "n2"},
    };
    if (!fatal_signal_watch(NULL)) {
        return; /* the sanitizer tells */
    }
    struct world_fixture fixture;
    world_fixture_init(&fixture, &model, 3);
    struct world *world = world_new();
    for (enum how how = CRASH; how < HOW_COUNT; how++) {
        const struct script what = {.how = how, .who = 1};
        const uint32_t before = fatal_signal_count();
        const uint64_t digest = run(world, &fixture.spec, what, 5 * NS_PER_S);
        CHECK_EQUAL(seen.deaths, 1);
        CHECK_EQUAL(fatal_signal_count(), before + 1);
        CHECK_TEXT(seen.name, expected[how].name);
        CHECK_TEXT(seen.signature.text, expected[how].signature);
        CHECK_MENTIONS(seen.text, expected[how].data);
        CHECK_EQUAL(world->nodes[0].state, NODE_UP);
        CHECK_EQUAL(world->nodes[1].state, NODE_DOWN);
        CHECK_EQUAL(world_now(world), 5 * NS_PER_S);
        CHECK(run(world, &fixture.spec, what, 5 * NS_PER_S) == digest);
    }
    world_free(world);
}

/* A megabyte a second, of which the block's class and the process itself take a little more. */
static void grow(struct sq_env *env, uint64_t)
{
    env->mem->alloc(env, 1000000);
    env->clock->start(env, NS_PER_S, 0);
}

TEST(fatal_signal, who_needs_more_than_its_memory_is_killed)
{
    struct sq_model greedy = model;
    greedy.timer = grow;
    struct world_fixture fixture;
    world_fixture_init(&fixture, &greedy, 1);
    fixture.spec.limit_ns = 100 * NS_PER_S;
    struct world *world = world_new();
    run(world, &fixture.spec, (struct script){0}, 50 * NS_PER_S);
    CHECK_EQUAL(seen.deaths, 0);
    fixture.group.host.memory_bytes = 10 << 20;
    run(world, &fixture.spec, (struct script){0}, 9 * NS_PER_S);
    CHECK_EQUAL(seen.deaths, 0);
    run(world, &fixture.spec, (struct script){0}, 11 * NS_PER_S);
    CHECK_EQUAL(seen.deaths, 1);
    CHECK_TEXT(seen.name, "crash:SIGKILL");
    CHECK_TEXT(seen.signature.text, "crash:SIGKILL was killed: out of memory (limit N MiB)");
    CHECK_MENTIONS(seen.text, "n1 ... 10");
    CHECK_EQUAL(world->nodes[0].state, NODE_DOWN);
    world_free(world);
}

/* The same, and it minds the answer. */
static void grow_or_not(struct sq_env *env, uint64_t)
{
    char *block = env->mem->try_alloc(env, 1000000);
    env->trace->always(env, block != NULL, "room", "there is none");
    if (block != NULL && env->mem->try_realloc(env, block, 64 << 20) == NULL) {
        block[999999] = 1; /* it is still there */
    }
    env->clock->start(env, NS_PER_S, 0);
}

TEST(fatal_signal, who_minds_a_failed_allocation_lives_on)
{
    struct sq_model careful = model;
    careful.timer = grow_or_not;
    struct world_fixture fixture;
    world_fixture_init(&fixture, &careful, 1);
    fixture.spec.limit_ns = 100 * NS_PER_S;
    fixture.group.host.memory_bytes = 10 << 20;
    fixture.group.host.memory_fails = true;
    struct world *world = world_new();
    run(world, &fixture.spec, (struct script){0}, 9 * NS_PER_S);
    CHECK_EQUAL(seen.deaths, 0);
    run(world, &fixture.spec, (struct script){0}, 15 * NS_PER_S + 1);
    CHECK(seen.deaths >= 4);
    CHECK_TEXT(seen.name, "room");
    CHECK_EQUAL(world->nodes[0].state, NODE_UP);
    fixture.group.host.memory_fails = false;
    run(world, &fixture.spec, (struct script){0}, 15 * NS_PER_S);
    CHECK_TEXT(seen.name, "crash:SIGKILL");
    world_free(world);
}

/* Four megabytes, and then a little more of the same: as much as there is room for. */
static void stretch(struct sq_env *env, uint64_t)
{
    char *block = env->mem->alloc(env, 4 << 20);
    block = env->mem->realloc(env, block, 5 << 20);
    env->mem->free(env, env->mem->realloc(env, block, 4 << 20));
}

TEST(fatal_signal, a_block_that_grows_needs_only_what_is_new)
{
    struct sq_model elastic = model;
    elastic.timer = stretch;
    struct world_fixture fixture;
    world_fixture_init(&fixture, &elastic, 1);
    fixture.group.host.memory_bytes = 6 << 20;
    struct world *world = world_new();
    run(world, &fixture.spec, (struct script){0}, 2 * NS_PER_S);
    CHECK_EQUAL(seen.deaths, 0);
    CHECK_EQUAL(world->nodes[0].state, NODE_UP);
    world_free(world);
}

TEST(fatal_signal, a_supervisor_waits_and_gives_up_at_its_limit)
{
    if (!fatal_signal_watch(NULL)) {
        return;
    }
    struct world_fixture fixture;
    world_fixture_init(&fixture, &model, 1);
    fixture.spec.limit_ns = 100 * NS_PER_S;
    fixture.group.host.restart = (struct spec_restart){.is_on = true,
                                                       .delay_ns = NS_PER_S / 2,
                                                       .delay_max_ns = NS_PER_S / 2,
                                                       .limit = 3,
                                                       .interval_ns = 10 * NS_PER_S};
    struct world *world = world_new();
    run(world, &fixture.spec, (struct script){.always = true}, 99 * NS_PER_S);
    CHECK_EQUAL(seen.boot_count, 3);
    CHECK_EQUAL(seen.boots[1], 3 * NS_PER_S / 2);
    CHECK_EQUAL(seen.boots[2], 3 * NS_PER_S);
    CHECK_EQUAL(seen.restarted, 2);
    CHECK_EQUAL(seen.given_up, 1);
    CHECK_EQUAL(world->nodes[0].state, NODE_DOWN);
    fixture.group.host.restart.interval_ns = 4 * NS_PER_S; /* too short for a fourth start */
    run(world, &fixture.spec, (struct script){.always = true}, 99 * NS_PER_S);
    CHECK(seen.boot_count > 10);
    CHECK_EQUAL(seen.given_up, 0);
    world_free(world);
}

TEST(fatal_signal, its_delay_doubles_until_a_process_lasts)
{
    if (!fatal_signal_watch(NULL)) {
        return;
    }
    struct world_fixture fixture;
    world_fixture_init(&fixture, &model, 1);
    fixture.spec.limit_ns = 100 * NS_PER_S;
    fixture.group.host.restart =
        (struct spec_restart){.is_on = true, .delay_ns = NS_PER_S, .delay_max_ns = 4 * NS_PER_S};
    struct world *world = world_new();
    run(world, &fixture.spec, (struct script){.always = true}, 20 * NS_PER_S);
    static const int64_t starts_s[] = {0, 2, 5, 10, 15, 20}; /* each lives for a second */
    for (uint32_t i = 0; i < ARRAY_COUNT(starts_s); i++) {
        CHECK_EQUAL(seen.boots[i], starts_s[i] * NS_PER_S);
    }
    fixture.group.host.restart.delay_max_ns = NS_PER_S / 2; /* a second is more than twice that */
    fixture.group.host.restart.delay_ns = NS_PER_S / 4;
    run(world, &fixture.spec, (struct script){.always = true}, 5 * NS_PER_S);
    CHECK_EQUAL(seen.boot_count, 5);
    CHECK_EQUAL(seen.boots[4], 5 * NS_PER_S);
    world_free(world);
}

TEST(fatal_signal, an_operators_restart_reaches_who_was_given_up)
{
    if (!fatal_signal_watch(NULL)) {
        return;
    }
    struct world_fixture fixture;
    world_fixture_init(&fixture, &model, 2);
    struct spec_fault fault = {.name = "operator",
                               .kind = SPEC_NODE_CHAOS,
                               .action = SPEC_ACTION_RESTART,
                               .mode = SPEC_MODE_ALL,
                               .selector = {.nodes = {{1}}, .role = SQ_ROLE_NONE},
                               .has_at = true,
                               .at_ns = 5 * NS_PER_S,
                               .duration = {.kind = DIST_CONSTANT}};
    fixture.spec.faults = &fault;
    fixture.spec.fault_count = 1;
    struct world *world = world_new();
    run(world, &fixture.spec, (struct script){.how = ABORT}, 8 * NS_PER_S);
    CHECK_EQUAL(seen.boot_count, 2);
    CHECK_EQUAL(seen.boots[1], 5 * NS_PER_S);
    CHECK_EQUAL(world->nodes[0].state, NODE_UP);
    world_free(world);
}
