/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The assignment of a campaign's runs to shards, and the handling of duplicate runs. */
#include "analysis/results/merge.h"
#include "sim/base/base.h"
#include "sim/campaign/shard.h"
#include "tests/unit/harness.h"
#include "tests/unit/snapshot.h"

#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

TEST(shard, each_run_is_in_one_part_and_parts_are_alike_in_size)
{
    const struct results_identity cells[] = {{.spec = "00ff", .variant = "0"},
                                             {.spec = "00ff", .variant = "1"}};
    const struct run_spec spec = {0};
    uint32_t runs[7] = {0};
    for (uint64_t seed = 1; seed <= 7000; seed++) {
        for (uint32_t i = 0; i < 2; i++) {
            uint32_t owners = 0;
            for (uint32_t part = 1; part <= 7; part++) {
                const struct shard shard = {part, 7};
                owners += shard_has(&shard, &cells[i], &spec, seed) ? 1 : 0;
            }
            CHECK_EQUAL(owners, 1);
            runs[shard_of(&cells[i], &spec, seed, 7) - 1]++;
        }
    }
    for (uint32_t i = 0; i < 7; i++) {
        CHECK_EQUAL(runs[i], 2000);
    }
    CHECK(shard_has(&(struct shard){0}, &cells[0], &spec, 5));
}

/* Variables, what was written, and the part that it means; "": it is refused. */
struct engine_case {
    const char *variables[8];
    const char *text;
    const char *part;
};

static void try_engine(const struct engine_case *one)
{
    struct shard shard = {0};
    struct text engine;
    struct err err = {0};
    char part[32] = "";
    text_init(&engine);
    for (uint32_t i = 0; i + 1 < ARRAY_COUNT(one->variables) && one->variables[i] != NULL; i += 2) {
        setenv(one->variables[i], one->variables[i + 1], 1);
    }
    if (shard_parse(one->text, &shard, &engine, &err)) {
        snprintf(part, sizeof(part), "%u/%u", shard.index, shard.of);
    } else {
        CHECK(err.code == ERR_INPUT && err.text[0] != '\0');
    }
    CHECK_TEXT(part, one->part);
    for (uint32_t i = 0; i + 1 < ARRAY_COUNT(one->variables) && one->variables[i] != NULL; i += 2) {
        unsetenv(one->variables[i]);
    }
    text_release(&engine);
}

TEST(shard, the_part_is_written_or_that_of_an_engine)
{
    static const struct engine_case cases[] = {
        {{NULL}, "3/8", "3/8"},
        {{NULL}, "0/8", ""},
        {{NULL}, "9/8", ""},
        {{NULL}, "3", ""},
        {{NULL}, "3/", ""},
        {{NULL}, "-1/8", ""},
        {{NULL}, "auto", ""},
        {{"CI_NODE_TOTAL", "1"}, "auto", "1/1"}, /* a job without `parallel` */
        {{"CI_NODE_INDEX", "1", "CI_NODE_TOTAL", "4"}, "auto", "1/4"},
        {{"CI_NODE_INDEX", "4", "CI_NODE_TOTAL", "4"}, "auto", "4/4"},
        {{"CI_NODE_INDEX", "0", "CI_NODE_TOTAL", "4"}, "auto", ""},
        {{"CIRCLE_NODE_INDEX", "0", "CIRCLE_NODE_TOTAL", "4"}, "auto", "1/4"},
        {{"CIRCLE_NODE_INDEX", "one", "CIRCLE_NODE_TOTAL", "4"}, "auto", ""},
        {{"BUILDKITE_PARALLEL_JOB", "3", "BUILDKITE_PARALLEL_JOB_COUNT", "4"}, "auto", "4/4"},
        {{"JOB_COMPLETION_INDEX", "2"}, "auto", ""},
        {{"JOB_COMPLETION_INDEX", "2"}, "auto/3", "3/3"},
        {{"JOB_COMPLETION_INDEX", "3"}, "auto/3", ""},
        {{"OMPI_COMM_WORLD_RANK", "1", "OMPI_COMM_WORLD_SIZE", "2", "SLURM_PROCID", "0"},
         "auto/2",
         "2/2"},
        {{"OMPI_COMM_WORLD_RANK", "1", "OMPI_COMM_WORLD_SIZE", "2"}, "auto/3", ""},
        {{"SLURM_PROCID", "0"}, "auto", ""}, /* a batch script, which srun has not started */
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(cases); i++) {
        try_engine(&cases[i]);
    }
}

TEST(shard, tasks_of_a_slurm_array_are_counted_and_dealt_out_to_their_processes)
{
    struct engine_case one = {{"SLURM_ARRAY_TASK_ID", "30", "SLURM_ARRAY_TASK_COUNT", "3",
                               "SLURM_PROCID", "1", "SLURM_STEP_NUM_TASKS", "2"},
                              "auto",
                              "6/6"};
    setenv("SLURM_ARRAY_TASK_MIN", "10", 1);
    setenv("SLURM_ARRAY_TASK_MAX", "30", 1);
    setenv("SLURM_ARRAY_TASK_STEP", "10", 1);
    try_engine(&one);
    one.variables[1] = "20";
    one.variables[5] = "0";
    one.part = "3/6";
    try_engine(&one);
    setenv("SLURM_ARRAY_TASK_MAX", "31", 1); /* --array=10,20,31 */
    setenv("SLURM_ARRAY_TASK_STEP", "1", 1);
    one.part = "";
    try_engine(&one);
    unsetenv("SLURM_ARRAY_TASK_MIN");
    unsetenv("SLURM_ARRAY_TASK_MAX");
    unsetenv("SLURM_ARRAY_TASK_STEP");
}

/* --------------------------------------------------------------------------------------- merging
 */

static void name_file(char path[64], char which)
{
    snprintf(path, 64, "/tmp/squall-shard-%ld-%c.sqlite", (long)getpid(), which);
}

static void add_run(struct results *results, int64_t cell_id, uint64_t seed, int64_t shard_id,
                    uint64_t digest)
{
    struct run_result result;
    const struct results_cost cost = {shard_id, 0, 0};
    const struct result_call call = {true, "web", "store", 5000000, seed, 1};
    result_init(&result);
    result.seed = seed;
    result.digest = digest;
    result.verdict = VERDICT_PASS;
    result_check_row(&result, "linearizable")->comparisons = 10 * seed;
    struct result_probe *probe = vec_push(&result.probes);
    result_copy_text(probe->name, sizeof(probe->name), "leader-changed");
    probe->hits = seed % 2;
    histogram_record(&result.latency, 1000 * seed);
    vec_append(&result.calls, &call);
    vec_append(&result.metrics, &(struct result_metric){.name = "depth", .value = (double)seed});
    CHECK(results_add_run(results, cell_id, &result, &cost, NULL, NULL));
    result_release(&result);
}

/* A file with the runs of some seeds, as a campaign leaves it. */
static int64_t make_file(char which, uint32_t of, const uint64_t *seeds, const char *yaml)
{
    char path[64];
    name_file(path, which);
    unlink(path);
    struct err err = {0};
    struct results *results = results_open(path, RESULTS_APPEND, &err);
    const struct results_scenario scenario = {"merged", yaml, 1};
    const struct results_build build = {.version = "1", .compiler = "cc", .models_json = "{}"};
    const char host[] = {which, '\0'};
    const struct results_shard shard = {"merged", 1, of, "1", host, "squall", "now"};
    struct results_cell cell = {.label = "", .replicas = 1};
    int64_t cell_id = 0;
    int64_t shard_id = 0;
    const int status = 0;
    CHECK(results != NULL);
    CHECK(results_add_scenario(results, &scenario, &cell.scenario_id, &err));
    CHECK(results_add_build(results, &build, &cell.build_id, &err));
    CHECK(results_add_cell(results, &cell, &cell_id, &err));
    CHECK(results_begin_shard(results, &shard, &shard_id, &err));
    CHECK(results_set_plan(results, shard_id, cell.scenario_id, cell.build_id, &err));
    for (; *seeds != 0; seeds++) {
        add_run(results, cell_id, *seeds, shard_id, *seeds * 77);
    }
    const struct results_outcome outcome = {.scenario = "merged",
                                            .file = "",
                                            .yaml = yaml,
                                            .seeds = "1..6",
                                            .ended = "whole",
                                            .cell_ids = &cell_id,
                                            .cell_statuses = &status,
                                            .cell_count = 1};
    CHECK(results_set_outcome(results, &outcome, &err));
    CHECK(results_close(results, &err));
    CHECK_TEXT(err.text, "");
    return cell_id;
}

static bool is_asked(const void *context, uint64_t seed)
{
    return seed <= *(const uint64_t *)context;
}

static struct results *open_file(char which)
{
    char path[64];
    name_file(path, which);
    struct results *results = results_open(path, RESULTS_APPEND, NULL);
    CHECK(results != NULL);
    return results;
}

static bool merge(struct results *results, char which, struct err *err)
{
    static const uint64_t last = 6;
    char path[64];
    name_file(path, which);
    struct merge one = {.path = path, .is_asked = is_asked, .context = &last};
    return merge_add(results, &one, err);
}

static int64_t ask(struct results *results, const char *sql)
{
    int64_t value = -1;
    CHECK(results_query_integer(results, sql, -1, &value, NULL));
    return value;
}

static void remove_files(const char *which)
{
    char path[64];
    for (; *which != '\0'; which++) {
        name_file(path, *which);
        CHECK(unlink(path) == 0);
    }
}

TEST(shard, merged_files_are_those_of_one_machine_whatever_they_share)
{
    static const uint64_t all[] = {1, 2, 3, 4, 5, 6, 0};
    static const uint64_t some[] = {2, 3, 5, 7, 0}; /* nobody asks for 7 */
    static const uint64_t others[] = {1, 3, 4, 6, 0};
    char digests[2][17];
    make_file('a', 1, all, "squall: 2\n");
    make_file('b', 2, some, "squall: 2\n");
    make_file('c', 2, others, "squall: 2\n");
    make_file('d', 2, all + 6, "squall: 2\n");
    struct results *whole = open_file('a');
    struct results *merged = open_file('d');
    CHECK(merge(merged, 'c', NULL) && merge(merged, 'b', NULL) && merge(merged, 'c', NULL));
    CHECK(results_digest(whole, digests[0], NULL));
    CHECK(results_digest(merged, digests[1], NULL));
    CHECK_TEXT(digests[0], digests[1]);
    CHECK_EQUAL(ask(merged, "SELECT sum(sent)+1000*runs FROM call_count"), 6021);
    CHECK_EQUAL(ask(merged, "SELECT count(*) FROM run_cost JOIN shard USING(shard_id)"), 6);
    CHECK_EQUAL(ask(merged, "SELECT count(*) FROM shard"), 3);
    CHECK(results_close(whole, NULL) && results_close(merged, NULL));
    remove_files("abcd");
}

/* A file of format version 1, whose runs have other ids. */
static void make_older_file(char which, const uint64_t *seeds)
{
    char path[64];
    sqlite3 *db = NULL;
    const int64_t cell_id = make_file(which, 2, seeds, "squall: 2\n");
    struct results *results = open_file(which);
    for (; *seeds != 0; seeds++) {
        CHECK(results_add_recheck(results, cell_id, *seeds, *seeds * 77, 1, NULL));
    }
    CHECK(results_close(results, NULL));
    name_file(path, which);
    CHECK_EQUAL(sqlite3_open(path, &db), SQLITE_OK);
    char **updates = NULL;
    int count = 0;
    CHECK_EQUAL(
        sqlite3_get_table(db,
                          "SELECT 'UPDATE '||t.name||' SET run_id=-run_id' FROM sqlite_schema "
                          "t, pragma_table_info(t.name) c WHERE t.type='table' AND "
                          "c.name='run_id' UNION ALL SELECT 'PRAGMA user_version=1'",
                          &updates, &count, NULL, NULL),
        SQLITE_OK);
    for (int i = 1; i <= count; i++) {
        CHECK_EQUAL(sqlite3_exec(db, updates[i], NULL, NULL, NULL), SQLITE_OK);
    }
    sqlite3_free_table(updates);
    CHECK_EQUAL(sqlite3_close(db), SQLITE_OK);
}

TEST(shard, files_of_both_versions_are_merged_into_either)
{
    static const uint64_t all[] = {1, 2, 3, 4, 5, 6, 0};
    static const uint64_t some[] = {2, 3, 5, 0};
    static const uint64_t others[] = {1, 3, 4, 6, 0};
    char digests[4][17];
    make_file('a', 1, all, "squall: 2\n");
    make_older_file('b', some);
    make_file('c', 2, others, "squall: 2\n");
    make_file('d', 2, all + 6, "squall: 2\n");
    make_older_file('e', all + 6);
    make_older_file('f', all);
    for (uint32_t i = 0; i < 4; i++) {
        struct results *results = open_file("adef"[i]);
        if (i == 1 || i == 2) {
            CHECK(merge(results, i == 1 ? 'b' : 'c', NULL));
            CHECK(merge(results, i == 1 ? 'c' : 'b', NULL));
            CHECK(merge(results, 'b', NULL));
            CHECK_EQUAL(ask(results, "SELECT count(*) FROM run JOIN recheck USING(run_id)"), 3);
            CHECK_EQUAL(ask(results, "SELECT count(*) FROM v_nondeterministic"), 0);
        }
        CHECK(results_verify(results, NULL));
        CHECK(results_digest(results, digests[i], NULL));
        CHECK(results_close(results, NULL));
    }
    CHECK_TEXT(digests[1], digests[0]);
    CHECK_TEXT(digests[2], digests[0]);
    CHECK_TEXT(digests[3], digests[0]);
    remove_files("abcdef");
}

TEST(shard, one_seed_with_two_digests_on_two_machines_is_nondeterminism)
{
    static const uint64_t seeds[] = {1, 2, 0};
    const int64_t cell_id = make_file('a', 2, seeds, "squall: 2\n");
    make_file('b', 2, seeds + 1, "squall: 2\n");
    struct results *results = open_file('b');
    add_run(results, cell_id, 1, 1, 5);
    CHECK(merge(results, 'a', NULL));
    CHECK_EQUAL(ask(results, "SELECT count(*) FROM run"), 2);
    CHECK_EQUAL(ask(results, "SELECT count(*) FROM v_nondeterministic"), 1);
    CHECK(results_close(results, NULL));
    remove_files("ab");
}

TEST(shard, files_of_another_scenario_are_refused_and_change_nothing)
{
    static const uint64_t seeds[] = {1, 2, 0};
    struct err err = {0};
    make_file('a', 2, seeds, "squall: 2\nrate: 5\n");
    make_file('b', 2, seeds, "squall: 2\nrate: 6\n");
    struct results *results = open_file('b');
    CHECK(!merge(results, 'a', &err));
    CHECK_EQUAL(err.code, ERR_INPUT);
    CHECK_MENTIONS(err.text, "'rate: 5'", "'rate: 6'");
    CHECK_EQUAL(ask(results, "SELECT count(*) FROM run"), 2);
    CHECK(results_close(results, NULL));
    remove_files("ab");
}

static bool is_early(const void *context, uint64_t seed)
{
    return seed <= *(const uint64_t *)context;
}

TEST(shard, what_nobody_needs_is_taken_away_with_its_sums)
{
    static const uint64_t all[] = {1, 2, 3, 4, 5, 6, 0};
    static const uint64_t few[] = {1, 2, 3, 0};
    static const uint64_t last = 3;
    char digests[2][17];
    uint64_t dropped = 0;
    const int64_t cell_id = make_file('a', 2, all, "squall: 2\n");
    make_file('b', 1, few, "squall: 2\n");
    struct results *results = open_file('a');
    struct results *whole = open_file('b');
    CHECK(merge_drop(results, cell_id, is_early, &last, &dropped, NULL));
    CHECK_EQUAL(dropped, 3);
    CHECK(results_digest(results, digests[0], NULL) && results_digest(whole, digests[1], NULL));
    CHECK_TEXT(digests[0], digests[1]);
    CHECK_EQUAL(ask(results, "SELECT sum(sent) FROM call_count"), 6);
    /* What one machine has made stays. */
    CHECK(merge_drop(whole, cell_id, is_early, &(uint64_t){1}, &dropped, NULL));
    CHECK_EQUAL(dropped, 0);
    CHECK(results_close(whole, NULL) && results_close(results, NULL));
    remove_files("ab");
}
