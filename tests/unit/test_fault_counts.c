/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A run's fault counters: each kind once with an effect, and once where it can have none. */
#include "tests/unit/scripted_model.h"

#include "sim/fault/fault.h"

#define MS NS_PER_MS

enum {
#define FAULT(action, ...) ROW_##action,
#include "sim/spec/fault.def"
    ROW_COUNT
};

static void timer_does_all(struct sq_env *env, uint64_t tag)
{
    sq_file file;
    size_t got;
    char text[4];
    send_text(env, 1 - env->self, "x");
    if (env->disk->open(env, "log1", SQ_OPEN_CREATE, &file) == SQ_OK) {
        env->disk->write(env, file, "text", 4, 0);
        env->disk->sync(env, file);
        env->disk->read(env, file, text, sizeof(text), 0, &got);
        env->disk->close(env, file);
    }
    env->mem->free(env, env->mem->try_alloc(env, 100));
    env->trace->buggify(env, "site");
    env->cpu->work(env, MS);
    env->clock->realtime(env);
    env->clock->start(env, 10 * MS, tag + 1);
}

static const struct script busy = {.boot = boot_with_timer, .timer = timer_does_all};
static const bool chosen[] = {true};
static const bool nobody[] = {false};

/* At 100 ms for 300 ms, with something in each of its fields. */
static struct spec_fault whole_fault(enum spec_fault_kind kind, enum spec_fault_action action)
{
    struct spec_fault fault = fault_of(kind, action, UINT64_MAX, 100, 300);
    fault.selector.nodes = (struct node_set){{action == SPEC_ACTION_PARTITION ? 1 : UINT64_MAX}};
    fault.delay = (struct dist){.kind = DIST_CONSTANT, .a = MS};
    fault.bandwidth = 1000;
    fault.clock_offset_ns = NS_PER_S;
    fault.strobe_ns = MS;
    fault.slowdown_milli = 2000;
    fault.factor = action == SPEC_ACTION_SCALE ? 2000000 : 500000;
    fault.signal = "flush";
    fault.probability = RNG_ALWAYS;
    fault.buggify_sites = RNG_ALWAYS;
    fault.loads = chosen;
    fault.groups = nobody;
    return fault;
}

static const struct spec_connection connecting = {.is_enabled = true,
                                                  .round_trips = 1,
                                                  .timeout_ns = NS_PER_S,
                                                  .backoff_initial_ns = NS_PER_S,
                                                  .backoff_max_ns = NS_PER_S,
                                                  .backoff_multiplier_milli = 1000};

/* Runs two nodes and a load with these faults; what became of the first. */
static struct fault_count count_of(struct script what, int64_t load_ns, struct spec_fault *list,
                                   uint32_t count)
{
    struct world_fixture fixture;
    struct world *world = begin(&fixture, 2, what);
    struct spec_client policy = fixture.load.client;
    policy.timeout_ns = 100 * MS;
    for (uint32_t i = 0; i < count; i++) {
        list[i].load_policies = &policy;
    }
    fixture.load.duration_ns = load_ns;
    fixture.spec.link_default.is_tcp = list->action == SPEC_ACTION_RESET;
    if (list->action == SPEC_ACTION_CONNECTIONS) {
        fixture.load.client.connection = connecting;
        fixture.load.start_ns = load_ns > 200 * MS ? 200 * MS : 0;
    }
    fixture.spec.load_count = 1;
    fixture.spec.faults = list;
    fixture.spec.fault_count = count;
    run(world, &fixture, 1, NS_PER_S);
    const struct fault_count first = fault_counts(world->faults)[0];
    world_free(world);
    return first;
}

static const enum spec_fault_kind kinds[ROW_COUNT] = {
#define FAULT(action, kind, ...) [ROW_##action] = SPEC_##kind,
#include "sim/spec/fault.def"
};

TEST(fault_counts, each_kind_changes_what_passes_by)
{
    for (uint32_t action = 0; action < ROW_COUNT; action++) {
        struct spec_fault fault = whole_fault(kinds[action], (enum spec_fault_action)action);
        if (action == ROW_BIT_ROT) {
            continue; /* below: the page cache has all that was written */
        }
        if (spec_changes_members(fault.action) || fault.kind == SPEC_DNS_CHAOS) {
            continue; /* they need real programs: membership.sh and dns*.sh in tests/cli */
        }
        if (spec_is_pod_operation(fault.action) || action == ROW_NODE_LOSS) {
            continue; /* they need pods: tests/cli/kernel/controllers.sh */
        }
        if (action == ROW_IDLE_DROP || action == ROW_SHORT_IO) {
            continue; /* they need real programs: network_faults.sh and short_io.sh in tests/cli */
        }
        if (action == ROW_DOWNGRADE || action == ROW_STALL || action == ROW_MEMORY ||
            action == ROW_OOM_KILL) {
            continue; /* they need real programs: tests/cli/kernel/operate.sh */
        }
        const struct fault_count count = count_of(busy, NS_PER_S, &fault, 1);
        CHECK_EQUAL(count.began, 1);
        CHECK(count.reach >= FAULT_BEGAN);
        CHECK(count.changed > 0);
        CHECK(count.passed >= count.changed);
    }
}

TEST(fault_counts, no_kind_changes_anything_where_nothing_happens)
{
    for (uint32_t action = 0; action < ROW_COUNT; action++) {
        struct spec_fault fault = whole_fault(kinds[action], (enum spec_fault_action)action);
        const bool is_of_nodes = fault.kind == SPEC_NODE_CHAOS || fault.kind == SPEC_APP_CHAOS;
        fault.selector.role = is_of_nodes ? SQ_ROLE_LEADER : SQ_ROLE_NONE;
        const struct fault_count count = count_of((struct script){0}, 50 * MS, &fault, 1);
        CHECK_EQUAL(count.began, is_of_nodes ? 0 : 1);
        CHECK_EQUAL(count.reach, is_of_nodes ? FAULT_NO_NODE : FAULT_BEGAN);
        CHECK_EQUAL(count.passed, 0);
        CHECK_EQUAL(count.changed, 0);
    }
}

/* ----------------------------------------------------------------------------------- how far */

TEST(fault_counts, a_fault_says_how_far_it_came)
{
    static const struct {
        struct spec_selector selector;
        struct spec_selector target; /* of no node: there is none */
        enum fault_reach reach;
    } cases[] = {
        {{.nodes = {{1}}}, {.nodes = {{0}}}, FAULT_BEGAN},
        {{.nodes = {{1}}, .role = SQ_ROLE_LEADER}, {.nodes = {{0}}}, FAULT_NO_NODE},
        {{.nodes = {{1}}}, {.nodes = {{2}}, .role = SQ_ROLE_FOLLOWER}, FAULT_NO_TARGET},
        {{.nodes = {{1}}}, {.nodes = {{1}}}, FAULT_NO_LINK},
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct spec_fault fault = whole_fault(SPEC_NETWORK_CHAOS, SPEC_ACTION_LOSS);
        fault.selector = cases[i].selector;
        fault.has_target = !node_set_is_empty(&cases[i].target.nodes);
        fault.target = cases[i].target;
        const struct fault_count count = count_of(busy, NS_PER_S, &fault, 1);
        CHECK_EQUAL(count.reach, cases[i].reach);
        CHECK_EQUAL(count.changed > 0, cases[i].reach == FAULT_BEGAN);
    }
    struct spec_fault late = whole_fault(SPEC_NODE_CHAOS, SPEC_ACTION_KILL);
    late.at_ns = 2 * NS_PER_S;
    CHECK_EQUAL(count_of(busy, NS_PER_S, &late, 1).reach, FAULT_WAITED);
}

TEST(fault_counts, a_share_that_is_nobody_is_no_lack_of_nodes)
{
    struct spec_fault fault = whole_fault(SPEC_NODE_CHAOS, SPEC_ACTION_RESTART);
    struct world_fixture fixture;
    struct world *world = begin(&fixture, 2, busy);
    uint32_t drew_nobody = 0;
    fault.mode = SPEC_MODE_RANDOM_MAX_PERCENT;
    fault.mode_value = 1; /* per cent, or none */
    fixture.spec.faults = &fault;
    fixture.spec.fault_count = 1;
    for (uint64_t seed = 1; seed <= 16; seed++) {
        run(world, &fixture, seed, 200 * MS);
        const struct fault_count *count = fault_counts(world->faults);
        CHECK(count->reach == FAULT_DREW_NOBODY || count->reach == FAULT_BEGAN);
        drew_nobody += count->reach == FAULT_DREW_NOBODY;
    }
    CHECK(drew_nobody > 0);
    CHECK(drew_nobody < 16);
    world_free(world);
}

TEST(fault_counts, a_file_of_another_name_is_not_found)
{
    static const struct {
        const char *path;
        uint32_t methods;
        enum fault_reach reach;
        bool is_changed;
    } cases[] = {{"log*", SPEC_IO_WRITE, FAULT_FOUND_FILE, true},
                 {"data*", SPEC_IO_WRITE, FAULT_BEGAN, false},
                 {"log*", 0, FAULT_FOUND_FILE, false}};
    for (uint32_t i = 0; i < ARRAY_COUNT(cases); i++) {
        struct spec_fault fault = whole_fault(SPEC_IO_CHAOS, SPEC_ACTION_IO_FAULT);
        fault.path = cases[i].path;
        fault.methods = cases[i].methods;
        const struct fault_count count = count_of(busy, NS_PER_S, &fault, 1);
        CHECK_EQUAL(count.reach, cases[i].reach);
        CHECK_EQUAL(count.changed > 0, cases[i].is_changed);
    }
}

/* ---------------------------------------------------------------------------- what is no change */

static void timer_reads(struct sq_env *env, uint64_t tag)
{
    sq_file file;
    size_t got;
    char text[4];
    if (env->disk->open(env, "log1", 0, &file) == SQ_OK) {
        env->disk->read(env, file, text, sizeof(text), 0, &got);
        env->disk->close(env, file);
    }
    env->clock->start(env, 10 * MS, tag + 1);
}

static enum sq_status boot_writes_once(struct sq_env *env)
{
    sq_file file;
    if (env->incarnation == 1 && env->disk->open(env, "log1", SQ_OPEN_CREATE, &file) == SQ_OK) {
        env->disk->write(env, file, "text", 4, 0);
        env->disk->sync(env, file);
        env->disk->sync_dir(env);
    }
    env->clock->start(env, 10 * MS, 1);
    return SQ_OK;
}

TEST(fault_counts, bits_rot_only_in_what_the_device_gives)
{
    const struct script reader = {.boot = boot_writes_once, .timer = timer_reads};
    struct spec_fault list[] = {whole_fault(SPEC_IO_CHAOS, SPEC_ACTION_BIT_ROT),
                                whole_fault(SPEC_NODE_CHAOS, SPEC_ACTION_POWER_LOSS)};
    list[0].methods = SPEC_IO_READ;
    CHECK_EQUAL(count_of(reader, NS_PER_S, list, 1).passed, 0);
    list[1].at_ns = 150 * MS; /* the cache is gone */
    list[1].duration.a = 50 * MS;
    const struct fault_count count = count_of(reader, NS_PER_S, list, 2);
    CHECK_EQUAL(count.passed, 2); /* the first read of each node */
    CHECK_EQUAL(count.changed, 2);
}

TEST(fault_counts, what_a_partition_loses_no_delay_changes)
{
    struct spec_fault list[] = {whole_fault(SPEC_NETWORK_CHAOS, SPEC_ACTION_DELAY),
                                whole_fault(SPEC_NETWORK_CHAOS, SPEC_ACTION_PARTITION)};
    const struct fault_count count = count_of(busy, NS_PER_S, list, 2);
    CHECK(count.passed > 10);
    CHECK_EQUAL(count.changed, 0);
}

static void timer_passes(struct sq_env *env, uint64_t tag)
{
    env->cpu->pass(env, MS);
    env->clock->start(env, 10 * MS, tag + 1);
}

TEST(fault_counts, a_slowdown_leaves_alone_what_needs_no_core)
{
    const struct script passing = {.boot = boot_with_timer, .timer = timer_passes};
    struct spec_fault fault = whole_fault(SPEC_STRESS_CHAOS, SPEC_ACTION_CPU);
    struct fault_count count = count_of(passing, 50 * MS, &fault, 1);
    CHECK(count.passed > 10);
    CHECK_EQUAL(count.changed, 0);
    fault = whole_fault(SPEC_STRESS_CHAOS, SPEC_ACTION_CAPACITY);
    count = count_of(passing, 50 * MS, &fault, 1);
    CHECK(count.changed > 10);
}

TEST(fault_counts, a_pause_within_another_changes_nothing_unless_it_is_longer)
{
    struct spec_fault list[] = {whole_fault(SPEC_NODE_CHAOS, SPEC_ACTION_PAUSE),
                                whole_fault(SPEC_NODE_CHAOS, SPEC_ACTION_PAUSE)};
    list[1].at_ns = 50 * MS;
    list[1].duration.a = 400 * MS;
    CHECK_EQUAL(count_of(busy, NS_PER_S, list, 2).changed, 0);
    list[1].duration.a = 100 * MS;
    CHECK_EQUAL(count_of(busy, NS_PER_S, list, 2).changed, 2);
}

TEST(fault_counts, a_jump_of_the_time_of_day_is_seen_by_who_asks_for_it)
{
    const struct script ticking = {.boot = boot_with_timer, .timer = timer_passes};
    struct spec_fault fault = whole_fault(SPEC_TIME_CHAOS, SPEC_ACTION_CLOCK);
    CHECK_EQUAL(count_of(ticking, NS_PER_S, &fault, 1).passed, 0);
    fault.clock_drift_ppm = 100;
    CHECK(count_of(ticking, NS_PER_S, &fault, 1).changed > 0);
}

TEST(fault_counts, users_who_rest_or_join_for_a_scale_are_counted)
{
    static const uint32_t factors[] = {0, 500000, 1000000, 3000000};
    for (uint32_t i = 0; i < ARRAY_COUNT(factors); i++) {
        struct spec_fault fault = whole_fault(SPEC_LOAD_CHAOS, SPEC_ACTION_SCALE);
        struct world_fixture fixture;
        struct world *world = begin(&fixture, 1, (struct script){0});
        fault.factor = factors[i];
        fixture.load.executor = SPEC_CONSTANT_VUS;
        fixture.load.vus = 4;
        fixture.load.client.deadline_ns = 20 * MS;
        fixture.spec.load_count = 1;
        fixture.spec.faults = &fault;
        fixture.spec.fault_count = 1;
        run(world, &fixture, 1, NS_PER_S);
        const struct fault_count *count = fault_counts(world->faults);
        CHECK(count->passed >= count->changed);
        if (factors[i] < 1000000) {
            CHECK_EQUAL(count->changed, factors[i] == 0 ? 4 : 2);
        } else {
            CHECK_EQUAL(count->changed > 0, factors[i] != 1000000);
        }
        world_free(world);
    }
}

/* ---------------------------------------------------------------------------------- at any time */

TEST(fault_counts, a_fault_that_goes_on_is_counted_up_to_now)
{
    struct spec_fault fault = whole_fault(SPEC_STRESS_CHAOS, SPEC_ACTION_CPU);
    struct world_fixture fixture;
    struct world *world = begin(&fixture, 2, busy);
    fixture.spec.faults = &fault;
    fixture.spec.fault_count = 1;
    run(world, &fixture, 1, 200 * MS);
    const uint64_t early = fault_counts(world->faults)->changed;
    CHECK(early > 0);
    CHECK_EQUAL(fault_counts(world->faults)->changed, early); /* to ask changes nothing */
    world_run(world, 300 * MS, UINT64_MAX);
    CHECK(fault_counts(world->faults)->changed > early);
    world_run(world, 450 * MS, UINT64_MAX);
    const uint64_t all = fault_counts(world->faults)->changed;
    world_run(world, NS_PER_S, UINT64_MAX);
    CHECK_EQUAL(fault_counts(world->faults)->changed, all);
    world_free(world);
}
