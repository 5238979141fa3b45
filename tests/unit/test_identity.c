/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Cell identity: the changes that affect it, those that do not, and which stored cell a campaign
 * resumes. */
#include "analysis/run/judge.h"
#include "sim/campaign/identity.h"
#include "sim/worker/catalog.h"
#include "sim/worker/software/code_hash.h"
#include "tests/unit/harness.h"

#include <stdio.h>
#include <unistd.h>

static const char base[] =
    "squall: 2\n"
    "name: base\n"
    "description: first\n"
    "system: {model: sqlite-single, nodes: 1}\n"
    "load: {a: {rate: 10/s}}\n"
    "checks: [{always: {consistency: linearizable}}]\n"
    "faults: [{name: f, kind: NodeChaos, action: kill, at: 1s, duration: 1s}]\n";

struct opened {
    struct diag diag;
    struct scenario *scenario;
    struct plan plan;
    const struct results_identity *identities;
};

/* The base with the settings on top of it. */
static void open_with(struct opened *opened, const char *const *sets, uint32_t set_count,
                      const struct plan_axis *axis)
{
    diag_init(&opened->diag);
    opened->diag.ignores_demands = true; /* as for the stored scenarios that get an identity */
    opened->scenario =
        scenario_parse("base.yaml", base, strlen(base), catalog_get(), &opened->diag);
    const struct plan_options options = {
        .sets = sets, .set_count = set_count, .axes = axis, .axis_count = axis == NULL ? 0 : 1};
    REQUIRE(opened->scenario != NULL);
    REQUIRE(plan_build(&opened->plan, opened->scenario, &options, &opened->diag));
    opened->identities = identity_of_plan(&opened->plan);
}

static void close_all(struct opened *opened)
{
    plan_release(&opened->plan);
    scenario_free(opened->scenario);
    diag_release(&opened->diag);
}

static bool has_same_specs(const char *left, const char *right)
{
    struct opened plain;
    struct opened changed;
    open_with(&plain, &left, 1, NULL);
    open_with(&changed, &right, 1, NULL);
    const bool is_same = strcmp(plain.identities[0].spec, changed.identities[0].spec) == 0;
    CHECK_EQUAL(is_same,
                identity_has_same_runs(&plain.plan.cells[0].spec, &changed.plan.cells[0].spec));
    close_all(&plain);
    close_all(&changed);
    return is_same;
}

static bool has_same_spec(const char *setting)
{
    return has_same_specs("name=base", setting);
}

TEST(identity, what_describes_or_judges_decides_no_run)
{
    CHECK(has_same_spec("name=other"));
    CHECK(has_same_spec("description=\"two\\nlines: of text\""));
    CHECK(has_same_spec("labels={tier: pr}"));
    CHECK(has_same_spec("expect={violated: [linearizable]}"));
    CHECK(has_same_spec("thresholds={latency: \"p(99) < 1s\", availability: \"rate > 90%\"}"));
    CHECK(has_same_specs("metastability={gate: {}}", "metastability={gate: {error: 2%}}"));
}

TEST(identity, what_decides_a_run_or_is_stored_with_it_does)
{
    CHECK(!has_same_spec("time.warmup=1s"));
    CHECK(!has_same_spec("system.options.synchronous=off"));
    CHECK(!has_same_spec("load.a.rate=11/s"));
    CHECK(!has_same_spec("faults=null"));
    CHECK(!has_same_spec("checks=[{always: {invariant: sqlite.integrity}}]"));
    CHECK(!has_same_spec("availability.up=success_rate >= 50%"));
}

TEST(identity, thresholds_ask_for_metrics_and_not_for_bounds)
{
    static const char *const sets[] = {
        "thresholds={\"gauge{name:disk.queue}\": \"avg < 5\"}",
        "thresholds={\"gauge{name:disk.queue}\": \"avg < 7\"}",
        "thresholds={\"gauge{name:disk.queue}\": \"max < 7\"}",
        "thresholds={latency: \"p(99) < 1s\"}",
    };
    struct opened opened[4];
    for (uint32_t i = 0; i < 4; i++) {
        open_with(&opened[i], &sets[i], 1, NULL);
    }
    CHECK_TEXT(opened[0].identities[0].asks, opened[1].identities[0].asks);
    CHECK(strcmp(opened[0].identities[0].asks, opened[2].identities[0].asks) != 0);
    CHECK_TEXT(opened[3].identities[0].asks, "");
    for (uint32_t i = 0; i < 4; i++) {
        close_all(&opened[i]);
    }
}

TEST(identity, cells_with_the_same_runs_are_told_apart)
{
    static const char *const texts[] = {"one", "two"};
    const struct plan_axis axis = {"description", texts, 2};
    struct opened plain;
    struct opened points;
    open_with(&plain, NULL, 0, NULL);
    open_with(&points, NULL, 0, &axis);
    CHECK_TEXT(points.identities[0].spec, points.identities[1].spec);
    CHECK(strcmp(points.identities[0].variant, points.identities[1].variant) != 0);
    CHECK(strcmp(points.identities[0].variant, plain.identities[0].variant) != 0);
    close_all(&plain);
    close_all(&points);
}

TEST(identity, code_is_the_library_behind_a_model)
{
    struct err err = {0};
    const struct catalog *catalog = catalog_get();
    const struct sq_model *sqlite =
        catalog->find_model(catalog->context, "sqlite-single", ".", &err);
    const struct sq_model *backup =
        catalog->find_model(catalog->context, "primary-backup", ".", &err);
    const struct sq_model *quorum = catalog->find_model(catalog->context, "quorum", ".", &err);
    REQUIRE(sqlite != NULL && backup != NULL && quorum != NULL);
    CHECK(code_hash(sqlite) != 0);
    CHECK(code_hash(sqlite) == code_hash(backup));
    CHECK(code_hash(quorum) == 0);
}

/* An estimate of the fleet has no clients to judge. */
TEST(identity, whatever_runs_code_has_a_numbered_judge)
{
    static const char *const fleet =
        "availability={life: {mean: 99h}, repair: {mean: 1h}, estimator: exact}";
    struct opened run;
    struct opened estimate;
    open_with(&run, NULL, 0, NULL);
    open_with(&estimate, &fleet, 1, NULL);
    CHECK_EQUAL(run.identities[0].judge, JUDGE_NUMBER);
    CHECK_EQUAL(estimate.identities[0].judge, 1);
    close_all(&run);
    close_all(&estimate);
}

/* ------------------------------------------------------------ which cell is gone on with */

static char path[64];
static struct results *results;
static struct results_cell cell = {.label = "old", .replicas = 1};

static void open_file(void)
{
    const struct results_scenario scenario = {"s", "name: s", 1};
    const struct results_build build = {
        .version = "0.1", .compiler = "cc", .models_json = "{}", .code = "c"};
    snprintf(path, sizeof(path), "/tmp/squall-identity-%ld.sqlite", (long)getpid());
    unlink(path);
    results = results_open(path, RESULTS_APPEND, NULL);
    REQUIRE(results != NULL);
    CHECK(results_add_scenario(results, &scenario, &cell.scenario_id, NULL));
    CHECK(results_add_build(results, &build, &cell.build_id, NULL));
}

static void close_file(void)
{
    CHECK(results_close(results, NULL));
    unlink(path);
}

static int64_t find(const struct results_identity *identity, struct results_found *found)
{
    CHECK(results_find_cell(results, identity, found, NULL));
    return found->cell_id;
}

static int64_t place(const struct results_identity *identity)
{
    struct results_found found;
    int64_t cell_id = 0;
    find(identity, &found);
    CHECK(results_place_cell(results, &cell, identity, &found, &cell_id, NULL));
    return cell_id;
}

static void add_run(int64_t cell_id, uint64_t seed, const char *name)
{
    struct run_result result;
    struct result_metric metric = {.value = 1};
    result_init(&result);
    result.seed = seed;
    result_copy_text(metric.name, sizeof(metric.name), name);
    vec_append(&result.metrics, &metric);
    CHECK(results_add_run(results, cell_id, &result, NULL, NULL, NULL));
    result_release(&result);
}

TEST(identity, a_cell_is_found_by_all_that_decides_its_runs)
{
    open_file();
    const struct results_identity known = {"spec", "code", 1, "0", "a\nbc\n", 1};
    struct results_identity other = known;
    struct results_found found;
    CHECK_EQUAL(find(&known, &found), 0);
    const int64_t cell_id = place(&known);
    add_run(cell_id, 1, "always");
    CHECK_EQUAL(find(&known, &found), cell_id);
    CHECK_TEXT(found.version, "0.1");
    other.asks = "bc\n";
    CHECK_EQUAL(find(&other, &found), cell_id);
    other.asks = "b\n";
    CHECK_EQUAL(find(&other, &found), 0);
    other.asks = "always\na\n";
    CHECK_EQUAL(find(&other, &found), cell_id);
    add_run(cell_id, 2, "sometimes");
    CHECK_EQUAL(find(&other, &found), 0);
    other = known;
    other.code = "other";
    CHECK_EQUAL(find(&other, &found), 0);
    other = known;
    other.engine = 2;
    CHECK_EQUAL(find(&other, &found), 0);
    other = known;
    other.judge = 2;
    CHECK_EQUAL(find(&other, &found), 0);
    CHECK(results_keep_asks(results, cell_id, "a\n", NULL));
    CHECK_EQUAL(find(&known, &found), 0);
    close_file();
}

TEST(identity, a_cell_is_described_as_the_newest_campaign_does)
{
    open_file();
    const struct results_identity identity = {"spec", "code", 1, "0", "", 1};
    const int64_t cell_id = place(&identity);
    const struct results_threshold threshold = {cell_id, "latency: p(99) < 1s", 1, RESULTS_HELD, 0};
    CHECK(results_add_threshold(results, &threshold, NULL));
    const struct results_scenario newer = {"s", "name: s\ndescription: newer", 1};
    CHECK(results_add_scenario(results, &newer, &cell.scenario_id, NULL));
    cell.label = "new";
    CHECK_EQUAL(place(&identity), cell_id);
    cell.label = "old";
    int64_t count = 0;
    CHECK(results_query_integer(results, "SELECT count(*) FROM cell WHERE label='new'", 0, &count,
                                NULL));
    CHECK_EQUAL(count, 1);
    CHECK(results_query_integer(results, "SELECT count(*) FROM threshold", 0, &count, NULL));
    CHECK_EQUAL(count, 0);
    CHECK(results_forget_unused(results, cell.scenario_id, cell.build_id, NULL));
    CHECK(results_query_integer(results, "SELECT count(*) FROM scenario", 0, &count, NULL));
    CHECK_EQUAL(count, 1);
    close_file();
}

TEST(identity, a_cell_that_was_given_up_makes_room_for_another)
{
    open_file();
    const struct results_identity identity = {"spec", "code", 1, "0", "", 1};
    struct results_found found;
    const int64_t cell_id = place(&identity);
    CHECK(results_give_up_cell(results, cell_id, NULL));
    CHECK_EQUAL(find(&identity, &found), 0);
    const int64_t next = place(&identity);
    CHECK(next != cell_id);
    CHECK_EQUAL(find(&identity, &found), next);
    close_file();
}
