/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Scenario format versions: a test table with each kind of change at each kind of location, and the
 * built-in table applied to scenarios. */
#include "sim/input/version.h"

#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/input/edit.h"
#include "sim/input/plan.h"
#include "sim/input/schema.h"
#include "sim/input/upgrade.h"
#include "tests/unit/harness.h"
#include "tests/unit/input_catalog.h"
#include "tests/unit/mistake.h"
#include "tests/unit/snapshot.h"

#include <stdio.h>
#include <stdlib.h>

static const struct version_change changes[] = {
    {.since = 2, .path = "time.length", .renamed = "limit"},
    {.since = 2, .path = "faults[].from", .renamed = "at"},
    {.since = 2, .path = "load.*.speed", .renamed = "rate"},
    {.since = 2, .path = "thresholds.lag", .renamed = "latency"},
    {.since = 2, .path = "load.*.arrivals", .was = "uniform", .is = "poisson"},
    {.since = 2, .path = "faults[].mode", .was = "all", .is = "one"},
    {.since = 2, .path = "time.window", .was = "50ms", .is = "75ms"},
    {.since = 3, .path = "time.window", .was = "75ms", .is = "100ms"},
};

static struct version of(uint32_t number)
{
    return (struct version){number, changes, ARRAY_COUNT(changes)};
}

static struct arena arena;
static struct diag diag;

static void init(void)
{
    arena_init(&arena);
    diag_init(&diag);
}

static void release(void)
{
    diag_release(&diag);
    arena_release(&arena);
}

static const struct yaml_node *parse(const char *text)
{
    return yaml_parse("t.yaml", text, strlen(text), &arena, &diag);
}

static const char *flow(const struct yaml_node *node)
{
    struct text text;
    text_init(&text);
    yaml_write_flow(node, &text);
    const char *result = arena_strdup(&arena, text_of(&text));
    text_release(&text);
    return result;
}

/* What the file is in the newest language. */
static const char *raised(uint32_t number, const char *text)
{
    const struct version version = of(number);
    return flow(version_raise(&version, parse(text), &arena, &diag));
}

static const char *filled(uint32_t number, const char *text)
{
    const struct version version = of(number);
    return flow(version_fill(&version, parse(text), &arena));
}

/* "PATH=VALUE" as an override of the version, in the newest language. */
static const char *raised_setting(uint32_t number, const char *path, const char *value)
{
    const struct version version = of(number);
    const struct yaml_node *node = parse(value);
    version_raise_setting(&version, &path, &node, &arena, &diag);
    return arena_printf(&arena, "%s=%s", path, flow(node));
}

TEST(version, names_change_in_order_wherever_the_key_is)
{
    init();
    CHECK_TEXT(raised(1, "{squall: 1, time: {length: 5s, warmup: 1s}}"),
               "{squall: 2, time: {limit: 5s, warmup: 1s}}");
    CHECK_TEXT(raised(1, "{squall: 1, faults: [{from: 1s}, {at: 2s}, 7]}"),
               "{squall: 2, faults: [{at: 1s}, {at: 2s}, 7]}");
    CHECK_TEXT(raised(1, "{squall: 1, load: {a: {speed: 1/s}, speed: {speed: 2/s}}}"),
               "{squall: 2, load: {a: {rate: 1/s}, speed: {rate: 2/s}}}");
    CHECK_TEXT(raised(1, "{squall: 1, thresholds: {\"lag{cell:lag}\": x, lagging: y}}"),
               "{squall: 2, thresholds: {\"latency{cell:lag}\": x, lagging: y}}");
    CHECK_TEXT(raised(2, "{squall: 2, time: {length: 5s}}"), "{squall: 2, time: {length: 5s}}");
    CHECK_EQUAL(diag.count, 0);
    release();
}

TEST(version, an_old_name_beside_the_new_one_is_an_error)
{
    init();
    raised(1, "squall: 1\ntime: {limit: 5s, length: 6s}\n");
    REQUIRE(diag.kept == 1);
    CHECK_ERROR(&diag, "duplicate-key 2:19 | 'length' | 'limit'");
    release();
}

TEST(version, paths_change_with_the_keys_they_lead_to)
{
    init();
    CHECK_TEXT(raised_setting(1, "time.length", "5s"), "time.limit=5s");
    CHECK_TEXT(raised_setting(1, "time", "{length: 5s}"), "time={limit: 5s}");
    CHECK_TEXT(raised_setting(1, "faults[0].from", "5s"), "faults[0].at=5s");
    CHECK_TEXT(raised_setting(1, "faults.from.from", "5s"), "faults.from.at=5s");
    CHECK_TEXT(raised_setting(1, "faults[0]", "{from: 5s}"), "faults[0]={at: 5s}");
    CHECK_TEXT(raised_setting(1, "faults", "[{from: 5s}]"), "faults=[{at: 5s}]");
    CHECK_TEXT(raised_setting(1, "load.speed.speed", "5/s"), "load.speed.rate=5/s");
    CHECK_TEXT(raised_setting(1, "load.a", "{speed: 5/s}"), "load.a={rate: 5/s}");
    CHECK_TEXT(raised_setting(1, "load", "{a: {speed: 5/s}}"), "load={a: {rate: 5/s}}");
    CHECK_TEXT(raised_setting(1, "thresholds.lag{cell:a.b=1}", "[]"),
               "thresholds.latency{cell:a.b=1}=[]");
    CHECK_TEXT(raised_setting(1, "time.lengthy", "5s"), "time.lengthy=5s");
    CHECK_TEXT(raised_setting(1, "timely.length", "5s"), "timely.length=5s");
    CHECK_TEXT(raised_setting(2, "time.length", "5s"), "time.length=5s");
    release();
}

TEST(version, sweeps_and_zips_change_with_their_paths)
{
    init();
    CHECK_TEXT(raised(1,
                      "{squall: 1, sweep: {load.a.speed: [1/s, 2/s], load: [{a: {speed: 3/s}}]}, "
                      "zip: {x: [load.a.speed, system.nodes], y: time.length}}"),
               "{squall: 2, sweep: {load.a.speed=load.a.rate: [1/s, 2/s], "
               "load: [{a: {rate: 3/s}}]}, "
               "zip: {x: [load.a.rate, system.nodes], y: time.limit}}");
    CHECK_TEXT(raised(1, "{squall: 1, sweep: {pace=load.a.speed: [1/s]}}"),
               "{squall: 2, sweep: {pace=load.a.rate: [1/s]}}");
    CHECK_EQUAL(diag.count, 0);
    release();
}

TEST(version, old_defaults_are_written_where_nothing_is)
{
    init();
    CHECK_TEXT(filled(1, "{load: {a: {rate: 1/s}, b: {arrivals: poisson}}}"),
               "{load: {a: {rate: 1/s, arrivals: uniform}, b: {arrivals: poisson}}, "
               "time: {window: 50ms}}");
    CHECK_TEXT(filled(1, "{faults: [{at: 1s}, {mode: one}, 7], time: {window: 1s}}"),
               "{faults: [{at: 1s, mode: all}, {mode: one}, 7], time: {window: 1s}}");
    CHECK_TEXT(filled(2, "{faults: [{at: 1s}]}"), "{faults: [{at: 1s}], time: {window: 75ms}}");
    CHECK_TEXT(filled(3, "{faults: [{at: 1s}]}"), "{faults: [{at: 1s}]}");
    CHECK_TEXT(filled(1, "{time: 7, load: [x]}"), "{time: 7, load: [x]}");
    release();
}

TEST(version, a_sweep_that_is_printed_has_old_defaults_in_its_values)
{
    static const struct version version = {1, changes, ARRAY_COUNT(changes)};
    init();
    const struct yaml_node *sweep =
        parse("{load.a: [{rate: 1/s}], load: [{b: {}}], load.a.rate: [1/s], faults: [[{at: 1s}]], "
              "x=faults.f: [{at: 2s}], time: [{}, {window: 1s}]}");
    CHECK_TEXT(flow(version_fill_sweep(&version, sweep, &arena)),
               "{load.a: [{rate: 1/s, arrivals: uniform}], load: [{b: {arrivals: uniform}}], "
               "load.a.rate: [1/s], faults: [[{at: 1s, mode: all}]], "
               "x=faults.f: [{at: 2s, mode: all}], time: [{window: 50ms}, {window: 1s}]}");
    release();
}

TEST(version, a_base_keeps_its_defaults_below_a_file_of_another_version)
{
    static const char text[] = "{load: {a: {rate: 1/s}}}";
    static const char *const wanted[] = {
        "{load: {a: {rate: 1/s, arrivals: uniform}}, time: {window: 50ms}}",
        "{load: {a: {rate: 1/s, arrivals: poisson}}, time: {window: 75ms}}",
        "{load: {a: {rate: 1/s, arrivals: poisson}}, time: {window: 100ms}}",
    };
    init();
    for (uint32_t i = 0; i < ARRAY_COUNT(wanted); i++) {
        const struct version version = of(i + 1);
        CHECK_TEXT(flow(version_fill_base(&version, parse(text), &arena)), wanted[i]);
    }
    release();
}

/* What the file says in the newest language, over a base or NULL. */
static const char *rewritten(const char *text, const char *base)
{
    const struct version version = of(1);
    struct text out;
    text_init(&out);
    const struct yaml_node *tree = parse(text);
    const struct yaml_node *below =
        base == NULL ? NULL : version_fill_base(&version, parse(base), &arena);
    const struct yaml_node *raised = version_rewrite(&version, tree, below, &arena, &diag);
    const char *result =
        edit_text(text, tree, raised, &out) ? arena_strdup(&arena, text_of(&out)) : "refused";
    text_release(&out);
    return result;
}

TEST(version, a_file_is_rewritten_word_by_word)
{
    init();
    CHECK_TEXT(rewritten("squall: 1 # old\n"
                         "# how long\ntime: {'length': 5s}   # seconds\n"
                         "load:\n  a:\n    speed: 1/s\n\n    # why\n  b: {arrivals: poisson}\n"
                         "faults:\n  - {from: 1s, mode: one}\n  - from: 2s\n"
                         "thresholds: {\"lag{cell:speed=2/s}\": \"max < 1s\"}\n"
                         "sweep: {load.a.speed: [1/s, 2/s], load.b: [{speed: 3/s}]}\n",
                         NULL),
               "squall: 2 # old\n"
               "# how long\ntime: {'limit': 5s, window: 50ms}   # seconds\n"
               "load:\n  a:\n    rate: 1/s\n    arrivals: uniform\n\n    # why\n"
               "  b: {arrivals: poisson}\n"
               "faults:\n  - {at: 1s, mode: one}\n  - at: 2s\n    mode: all\n"
               "thresholds: {\"latency{cell:speed=2/s}\": \"max < 1s\"}\n"
               "sweep: {load.a.speed=load.a.rate: [1/s, 2/s], "
               "load.b: [{rate: 3/s, arrivals: uniform}]}\n");
    CHECK_EQUAL(diag.count, 0);
    release();
}

TEST(version, a_file_over_a_base_says_only_what_the_base_does_not)
{
    init();
    CHECK_TEXT(rewritten("squall: 1\nload: {a: {speed: 2/s}, b: {speed: 1/s}}\n",
                         "{squall: 1, load: {a: {rate: 1/s}}}"),
               "squall: 2\nload: {a: {rate: 2/s}, b: {rate: 1/s, arrivals: uniform}}\n");
    release();
}

static const char *explained(uint32_t number, const struct schema_object *object, const char *name)
{
    const struct version version = of(number);
    struct text text;
    text_init(&text);
    version_explain(&version, schema_key_of(object, name), &text);
    const char *result = arena_strdup(&arena, text_of(&text));
    text_release(&text);
    return result;
}

TEST(version, what_was_different_is_explained)
{
    const struct schema_object *time = schema_key_of(schema_root(), "time")->object;
    const struct schema_object *load = schema_key_of(schema_root(), "load")->object;
    init();
    CHECK_SNAPSHOT(explained(1, time, "limit"), "1", "'length'");
    CHECK_SNAPSHOT(explained(1, load, "arrivals"), "1", "uniform");
    CHECK_SNAPSHOT(explained(1, schema_root(), "thresholds"), "1", "'latency'", "'lag'");
    CHECK_TEXT(explained(2, time, "limit"), "");
    CHECK_TEXT(explained(1, time, "warmup"), "");
    release();
}

/* ------------------------------------------------------------------------------- scenarios */

/* The same in each version. */
static const char system_text[] =
    "system: {model: raft}\n"
    "load: {a: {rate: 1/s, arrivals: poisson, workload: {scrambled: false}}}\n"
    "network: {default: {transport: datagram}}\n";

static struct scenario *load(const char *head)
{
    const char *text = arena_printf(&arena, "%s\nname: t\n%s", head, system_text);
    return scenario_parse("t.yaml", text, strlen(text), &test_catalog, &diag);
}

TEST(version, failures_of_version_1_are_violations)
{
    init();
    struct scenario *old = load("squall: 1\nthresholds: {failures: \"rate < 1%\"}");
    struct scenario *new = load("squall: 2\nthresholds: {violations: \"rate < 1%\"}\n"
                                "client: {callers: 1, lateAnswers: accept}\n"
                                "disk: {default: {directory: strict}}");
    diag_print(&diag, stdout);
    REQUIRE(old != NULL && new != NULL);
    CHECK_TEXT(scenario_canonical(old, NULL, 0, &arena, &diag),
               scenario_canonical(new, NULL, 0, &arena, &diag));
    struct scenario_setting setting;
    const char *set = "thresholds.failures=[\"rate < 2%\"]";
    struct run_spec spec;
    REQUIRE(scenario_setting_parse(old, set, &arena, &setting, &diag) &&
            scenario_compile(old, &setting, 1, &arena, &spec, &diag));
    REQUIRE(spec.threshold_count == 1);
    CHECK_EQUAL(spec.thresholds[0].limit.metric, THRESHOLD_VIOLATIONS);
    CHECK_TEXT(spec.thresholds[0].expression, "rate < 2%");
    scenario_free(old);
    scenario_free(new);
    release();
}

/* Starts and keys of loads. An upgraded file says what version 1 meant. */
TEST(version, loads_are_even_and_keys_scrambled_in_version_2)
{
    static const enum spec_arrivals wanted[] = {SPEC_ARRIVALS_POISSON, SPEC_ARRIVALS_UNIFORM};
    static const char old[] = "squall: %u\nname: t\nsystem: {model: raft}\n"
                              "client: {maxConcurrency: 9}\n"
                              "load:\n  a: {rate: 9/s}\n  b: {rate: 9/s, arrivals: uniform}\n"
                              "sweep: {load.a.workload.requestDistribution: [uniform, zipfian]}\n"
                              "thresholds: {\"latency{cell:zipfian}\": \"max < 1s\"}\n";
    init();
    for (uint32_t version = 1; version <= 2; version++) {
        const char *own = arena_printf(&arena, old, version);
        struct scenario *scenario =
            scenario_parse("t.yaml", own, strlen(own), &test_catalog, &diag);
        struct run_spec spec;
        REQUIRE(scenario != NULL && scenario_compile(scenario, NULL, 0, &arena, &spec, &diag));
        CHECK_EQUAL(spec.loads[0].arrivals, wanted[version - 1]);
        CHECK_EQUAL(spec.loads[0].is_scrambled, version == 2);
        CHECK_EQUAL(spec.loads[0].client.is_drop_unsent, version == 2);
        CHECK_EQUAL(spec.loads[0].zipf_theta_milli, 990);
        scenario_free(scenario);
    }
    struct text text;
    struct err err = {0};
    text_init(&text);
    CHECK(upgrade_text("t.yaml", arena_printf(&arena, old, 1), &test_catalog, &text, &err));
    CHECK_TEXT(err.text, "");
    CHECK(strstr(text_of(&text),
                 "a: {rate: 9/s, arrivals: poisson, workload: {scrambled: false}}") != NULL);
    CHECK(strstr(text_of(&text),
                 "b: {rate: 9/s, arrivals: uniform, workload: {scrambled: false}}") != NULL);
    text_release(&text);
    release();
}

/* Each way of writing a fault, and what is meant by it in version 1 and 2. */
TEST(version, chaos_mesh_means_what_it_means_there_in_version_2)
{
    static const struct {
        const char *fault;
        enum spec_direction directions[2];
        bool is_every_start[2];
    } rows[] = {
        {"kind: NetworkChaos, action: delay, delay: 1s, at: 1s",
         {SPEC_DIRECTION_BOTH, SPEC_DIRECTION_TO},
         {false, false}},
        {"kind: NetworkChaos, action: partition, at: 1s",
         {SPEC_DIRECTION_BOTH, SPEC_DIRECTION_BOTH},
         {false, false}},
        {"kind: NetworkChaos, action: loss, loss: 1%, direction: from, every: 5s",
         {SPEC_DIRECTION_FROM, SPEC_DIRECTION_FROM},
         {false, true}},
        {"kind: NodeChaos, action: kill, every: {value: 5s}", {0, 0}, {false, true}},
        {"kind: NodeChaos, action: kill, every: {mean: 5s}", {0, 0}, {false, false}},
        {"kind: NodeChaos, action: kill, every: 5s, everyFrom: start", {0, 0}, {true, true}},
        {"kind: NodeChaos, action: kill, every: {mean: 5s}, everyFrom: start",
         {0, 0},
         {true, true}},
    };
    init();
    for (uint32_t i = 0; i < 2 * ARRAY_COUNT(rows); i++) {
        const char *head = arena_printf(&arena, "squall: %u\nfaults: [{name: f, %s, duration: 1s}]",
                                        i % 2 + 1, rows[i / 2].fault);
        struct scenario *scenario = load(head);
        struct run_spec spec = {0};
        REQUIRE(scenario != NULL && scenario_compile(scenario, NULL, 0, &arena, &spec, &diag));
        CHECK_EQUAL(spec.faults[0].direction, rows[i / 2].directions[i % 2]);
        CHECK_EQUAL(spec.faults[0].is_every_start, rows[i / 2].is_every_start[i % 2]);
        scenario_free(scenario);
    }
    release();
}

TEST(version, names_need_a_sync_of_the_directory_in_version_1)
{
    static const enum spec_directory wanted[] = {SPEC_DIRECTORY_STRICT, SPEC_DIRECTORY_JOURNAL};
    init();
    for (uint32_t version = 1; version <= 2; version++) {
        struct scenario *scenario = load(arena_printf(&arena, "squall: %u", version));
        struct run_spec spec;
        REQUIRE(scenario != NULL && scenario_compile(scenario, NULL, 0, &arena, &spec, &diag));
        CHECK_EQUAL(spec.disk.directory, wanted[version - 1]);
        /* What contradicted its own description is right in both. */
        CHECK_EQUAL(spec.disk.failed_sync, SPEC_FAILED_CLEAN);
        CHECK_EQUAL(spec.disk.data_age_ns, 30 * NS_PER_S);
        scenario_free(scenario);
    }
    release();
}

/* Texts about cells are parts of labels, so these stay as they were; in stored text as well. */
TEST(version, labels_show_the_words_of_the_file)
{
    static const char head[] =
        "squall: 1\nsweep: {thresholds.failures: [\"rate < 1%\", \"rate < 2%\"]}\n"
        "thresholds: {\"latency{cell:failures=rate < 2%}\": \"max < 1s\"}";
    init();
    struct scenario *scenario = load(head);
    struct plan plan;
    for (uint32_t round = 0; round < 2; round++) {
        diag_print(&diag, stdout);
        REQUIRE(scenario != NULL && plan_build(&plan, scenario, &(struct plan_options){0}, &diag));
        REQUIRE(plan.cell_count == 2);
        CHECK_TEXT(plan.cells[0].label, "failures=rate < 1%");
        CHECK_TEXT(plan.cells[1].label, "failures=rate < 2%");
        CHECK_TEXT(plan.cells[1].sets[0], "thresholds.violations=\"rate < 2%\"");
        const char *canonical = arena_strdup(&arena, plan.canonical);
        plan_release(&plan);
        scenario_free(scenario);
        scenario = round == 1 ? NULL
                              : scenario_parse("again.yaml", canonical, strlen(canonical),
                                               &test_catalog, &diag);
    }
    release();
}

TEST(version, a_number_that_is_none_says_what_to_write)
{
    static const char *const rows[][2] = {
        {"description: x", "missing-version 1:1 | 'squall' | 'squall: 2'"},
        {"squall: two", "unsupported-version 1:9 | 'squall: 2'"},
        {"squall: 1.5", "unsupported-version 1:9 | 'squall: 2'"},
        {"squall: [1]", "unsupported-version 1:9 | 'squall: 2'"},
        {"squall:", "unsupported-version 1:8 | 'squall: 2'"},
        {"squall: 0", "unsupported-version 1:9 | 0"},
        {"squall: 3", "unsupported-version 1:9 | 3 | 2"},
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        init();
        CHECK(load(rows[i][0]) == NULL);
        CHECK_EQUAL(diag.count, 1);
        CHECK_ERROR(&diag, rows[i][1]);
        release();
    }
}

/* Each file has the words of its own version, whichever is on top; one without a number has the
 * other's. */
TEST(version, a_file_and_its_base_may_be_of_different_versions)
{
    static const char *const rows[][2] = {
        {"squall: 1\nthresholds: {failures: \"rate < 1%\"}\n", "squall: 2\n"},
        {"squall: 2\nthresholds: {violations: \"rate < 1%\"}\n", "squall: 1\n"},
        {"squall: 1\n", "squall: 2\nthresholds: {violations: \"rate < 1%\"}\n"},
        {"squall: 2\n", "squall: 1\nthresholds: {failures: \"rate < 1%\"}\n"},
        {"thresholds: {failures: \"rate < 1%\"}\n", "squall: 1\n"},
        {"squall: 1\n", "thresholds: {failures: \"rate < 1%\"}\n"},
    };
    char folder[] = "/tmp/squall-unit-XXXXXX";
    REQUIRE(mkdtemp(folder) != NULL);
    init();
    const char *paths[] = {arena_printf(&arena, "%s/base.yaml", folder),
                           arena_printf(&arena, "%s/over.yaml", folder)};
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        for (uint32_t k = 0; k < 2; k++) {
            FILE *file = fopen(paths[k], "w");
            REQUIRE(file != NULL);
            fprintf(file, "%s%s", rows[i][k],
                    k == 0 ? system_text : "extends: base.yaml\nname: over\n");
            fclose(file);
        }
        struct scenario *scenario = scenario_load(paths[1], &test_catalog, &diag);
        struct run_spec spec = {0};
        CHECK(scenario != NULL && scenario_compile(scenario, NULL, 0, &arena, &spec, &diag));
        CHECK(spec.threshold_count == 1 && spec.thresholds[0].limit.metric == THRESHOLD_VIOLATIONS);
        scenario_free(scenario);
    }
    diag_print(&diag, stdout);
    remove(paths[0]);
    remove(paths[1]);
    remove(folder);
    release();
}

/* ------------------------------------------------------------------------------- demands */

static const char *printed(void)
{
    char *text = NULL;
    size_t size = 0;
    FILE *out = open_memstream(&text, &size);
    diag_print(&diag, out);
    fclose(out);
    const char *result = arena_strdup(&arena, text);
    free(text);
    return result;
}

TEST(version, a_demand_is_an_error_in_version_2_and_a_warning_in_version_1)
{
    init();
    diag_add_source(&diag, "old.yaml", "a: b\n", 5);
    diag_add_source(&diag, "new.yaml", "c: d\n", 5);
    diag_set_version(&diag, "old.yaml", 1);
    diag_set_version(&diag, "new.yaml", 2);
    const struct spec_place old = {"old.yaml", 1, 4};
    CHECK(diag_demand(&diag, old, 1, MISTAKE_NO_EFFECT, "'%s' unused", "b"));
    CHECK(diag_demand(&diag, old, 1, MISTAKE_NO_EFFECT, "'%s' unused", "b"));
    CHECK_EQUAL(diag.count, 0);
    CHECK(!diag_has(&diag, old));
    CHECK_TEXT(printed(), "old.yaml:1:4: warning: 'b' unused\n"
                          "    1 | a: b\n      |    ^\n1 warning\n");
    CHECK(!diag_idle(&diag, (struct spec_place){"new.yaml", 1, 4}, 1, MISTAKE_NO_EFFECT,
                     "'d' unused"));
    CHECK_EQUAL(diag.count, 1);
    CHECK_TEXT(printed(), "old.yaml:1:4: warning: 'b' unused\n"
                          "    1 | a: b\n      |    ^\n"
                          "new.yaml:1:4: error: 'd' unused\n"
                          "    1 | c: d\n      |    ^\n1 warning\n1 error\n");
    release();
}

TEST(version, a_demand_on_an_override_is_as_strict_as_the_scenario)
{
    for (uint32_t version = 1; version <= 2; version++) {
        init();
        struct scenario *scenario = load(arena_printf(&arena, "squall: %u", version));
        struct scenario_setting setting;
        REQUIRE(scenario != NULL &&
                scenario_setting_parse(scenario, "system.nodes=5", &arena, &setting, &diag));
        CHECK_EQUAL(diag_demand(&diag, setting.value->place, 1, MISTAKE_NO_EFFECT, "x"),
                    version == 1);
        scenario_free(scenario);
        release();
    }
}

TEST(version, stored_text_owes_nothing)
{
    init();
    diag.ignores_demands = true;
    CHECK(diag_demand(&diag, (struct spec_place){0}, 1, MISTAKE_NO_EFFECT, "x"));
    CHECK_TEXT(printed(), "");
    release();
}
