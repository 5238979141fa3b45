/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Per-run contributions to cell sums, and queries on a selection of seeds in a results file. */
#include "analysis/results/results.h"
#include "analysis/results/share.h"
#include "tests/unit/harness.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static char path[64];

/* A function of the seed, with something in every part of a share. */
static void make_run(struct run_result *result, uint64_t seed)
{
    result_clear(result);
    result->seed = seed;
    result->verdict = seed % 3 == 0 ? VERDICT_FAIL : VERDICT_PASS;
    struct result_check *check = result_check_row(result, "linearizable");
    check->comparisons = 1000 * seed;
    check->is_violated = seed % 3 == 0;
    result_check_row(result, "recovers")->is_unknown = seed == 2;
    struct result_probe *probe = vec_push(&result->probes);
    result_copy_text(probe->name, sizeof(probe->name), "leader-changed");
    probe->hits = seed == 4 ? 7 : 0;
    histogram_record(&result->latency, seed * 1000);
    histogram_record(&result->latency, 5);
    histogram_record(&result->visibility, UINT64_MAX);
}

static struct results *open_runs(int64_t *cell_id)
{
    const struct results_scenario scenario = {"chosen", "squall: 2\n", 1};
    const struct results_build build = {.version = "1", .compiler = "cc", .models_json = "{}"};
    struct results_cell cell = {.label = "", .replicas = 1};
    struct run_result result;
    struct err err = {0};
    snprintf(path, sizeof(path), "/tmp/squall-choose-%ld.sqlite", (long)getpid());
    unlink(path);
    struct results *results = results_open(path, RESULTS_APPEND, &err);
    CHECK(results != NULL);
    CHECK(results_add_scenario(results, &scenario, &cell.scenario_id, &err));
    CHECK(results_add_build(results, &build, &cell.build_id, &err));
    CHECK(results_add_cell(results, &cell, cell_id, &err));
    result_init(&result);
    for (uint64_t seed = 1; seed <= 6; seed++) {
        make_run(&result, seed);
        CHECK(results_add_run(results, *cell_id, &result, NULL, NULL, &err));
    }
    result_release(&result);
    CHECK(results_commit(results, &err));
    CHECK_TEXT(err.text, "");
    return results;
}

static int64_t integer(struct results *results, const char *sql)
{
    struct err err = {0};
    int64_t value = -1;
    CHECK(results_query_integer(results, sql, -2, &value, &err));
    CHECK_TEXT(err.text, "");
    return value;
}

static bool is_below(const void *context, uint64_t seed)
{
    return seed < *(const uint64_t *)context;
}

static void close_runs(struct results *results)
{
    struct err err = {0};
    CHECK(results_close(results, &err));
    unlink(path);
}

TEST(choose, questions_see_the_chosen_seeds_only)
{
    struct results_choice choice;
    struct err err = {0};
    int64_t cell_id = 0;
    struct results *results = open_runs(&cell_id);
    char before[17];
    char after[17];
    const uint64_t limit = 5;
    CHECK(results_digest(results, before, &err));
    CHECK(results_choose(results, is_below, &limit, &choice, &err));
    CHECK_TEXT(err.text, "");
    CHECK_EQUAL(choice.there, 6);
    CHECK_EQUAL(choice.chosen, 4);
    CHECK_EQUAL(choice.vague, 0);
    CHECK_EQUAL(integer(results, "SELECT count(*) FROM run"), 4);
    CHECK_EQUAL(integer(results, "SELECT comparisons FROM check_count WHERE name='linearizable'"),
                10000);
    CHECK_EQUAL(integer(results, "SELECT violated FROM check_count WHERE name='linearizable'"), 1);
    CHECK_EQUAL(integer(results, "SELECT unknown FROM check_count WHERE name='recovers'"), 1);
    CHECK_EQUAL(integer(results, "SELECT hits FROM probe"), 1);
    CHECK_EQUAL(integer(results, "SELECT sum(n) FROM hist WHERE metric='latency'"), 8);
    CHECK(results_choose_all(results, &err));
    CHECK_EQUAL(integer(results, "SELECT count(*) FROM run"), 6);
    CHECK_EQUAL(integer(results, "SELECT violated FROM check_count WHERE name='linearizable'"), 2);
    CHECK(results_digest(results, after, &err));
    CHECK_TEXT(after, before);
    close_runs(results);
}

TEST(choose, a_probe_that_only_other_seeds_hit_is_not_hit)
{
    struct results_choice choice;
    struct err err = {0};
    int64_t cell_id = 0;
    struct results *results = open_runs(&cell_id);
    const uint64_t limit = 4;
    CHECK(results_choose(results, is_below, &limit, &choice, &err));
    CHECK_EQUAL(integer(results, "SELECT hits FROM probe"), 0);
    close_runs(results);
}

TEST(choose, all_seeds_need_no_sums)
{
    struct results_choice choice;
    struct err err = {0};
    int64_t cell_id = 0;
    struct results *results = open_runs(&cell_id);
    const uint64_t limit = 100;
    CHECK(results_choose(results, is_below, &limit, &choice, &err));
    CHECK_EQUAL(choice.chosen, 6);
    CHECK_EQUAL(integer(results, "SELECT count(*) FROM temp.sqlite_schema"), 0);
    close_runs(results);
}

TEST(choose, runs_without_a_share_are_told)
{
    struct results_choice choice;
    struct err err = {0};
    int64_t cell_id = 0;
    struct results *results = open_runs(&cell_id);
    CHECK(results_close(results, &err));
    char command[160];
    snprintf(command, sizeof(command), "sqlite3 %s 'DELETE FROM run_share'", path);
    REQUIRE(system(command) == 0);
    results = results_open(path, RESULTS_READ, &err);
    REQUIRE(results != NULL);
    const uint64_t limit = 4;
    CHECK(results_choose(results, is_below, &limit, &choice, &err));
    CHECK_TEXT(err.text, "");
    CHECK_EQUAL(choice.vague, 3);
    CHECK_EQUAL(integer(results, "SELECT count(*) FROM run"), 3);
    CHECK_EQUAL(integer(results, "SELECT runs FROM check_count WHERE name='linearizable'"), 3);
    CHECK_EQUAL(integer(results, "SELECT hits FROM probe"), 1);
    close_runs(results);
}

static void open_names(struct share_names *names)
{
    static const char *const checks[] = {"linearizable", "recovers"};
    vec_init(&names->checks, RESULT_NAME_SIZE, 8);
    vec_init(&names->probes, RESULT_NAME_SIZE, 8);
    for (uint32_t i = 0; i < 2; i++) {
        result_copy_text(vec_push(&names->checks), RESULT_NAME_SIZE, checks[i]);
    }
    result_copy_text(vec_push(&names->probes), RESULT_NAME_SIZE, "leader-changed");
}

TEST(choose, no_part_of_a_share_is_taken_for_a_whole)
{
    struct run_result result;
    struct share_names names;
    struct vec bytes;
    result_init(&result);
    open_names(&names);
    vec_init(&bytes, 1, UINT32_MAX);
    make_run(&result, 4);
    share_encode(&result, &bytes);
    for (uint32_t size = 0; size < bytes.count; size++) {
        result_clear(&result);
        CHECK(!share_decode(bytes.items, size, &names, &result));
    }
    result_clear(&result);
    CHECK(share_decode(bytes.items, bytes.count, &names, &result));
    CHECK_EQUAL(result.latency.count, 2);
    CHECK_EQUAL(result.visibility.bins[HISTOGRAM_BINS - 1], 1);
    CHECK_EQUAL(result.checks.count, 2);
    vec_release(&bytes);
    vec_release(&names.checks);
    vec_release(&names.probes);
    result_release(&result);
}
