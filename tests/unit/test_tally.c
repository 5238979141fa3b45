/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * P(stuck) must agree in the tally, the view v_metastability and the threshold `metastable`. */
#include "analysis/figures/tally_load.h"
#include "analysis/figures/threshold_data.h"
#include "sim/base/base.h"
#include "tests/unit/harness.h"

#include <math.h>
#include <stdlib.h>
#include <unistd.h>

/* Of those that came back neither in the run nor in twice its time two had no probe, or one that
 * told nothing, and one was back in part. */
static const struct {
    enum metastability verdict;
    enum arm_outcome doubled; /* ARM_OUTCOME_COUNT: it was not run */
} runs[] = {
    {METASTABILITY_STABLE, ARM_OUTCOME_COUNT},   {METASTABILITY_STABLE, ARM_RECOVERED},
    {METASTABILITY_STABLE, ARM_OUTCOME_COUNT},   {METASTABILITY_METASTABLE, ARM_STUCK},
    {METASTABILITY_PERMANENT, ARM_STUCK},        {METASTABILITY_UNDECIDED, ARM_STUCK},
    {METASTABILITY_UNDECIDED, ARM_STUCK},        {METASTABILITY_DEGRADED, ARM_DEGRADED},
    {METASTABILITY_UNSTABLE, ARM_OUTCOME_COUNT}, {METASTABILITY_UNDECIDED, ARM_OUTCOME_COUNT},
};
#define STUCK (5.0 / 8)

static void add_run(struct results *results, int64_t cell_id, uint32_t index)
{
    struct run_result result;
    result_init(&result);
    result.seed = index + 1;
    result.metastability = runs[index].verdict;
    result.is_metastable = runs[index].verdict == METASTABILITY_METASTABLE;
    ((struct result_arm *)vec_push(&result.arms))->arm = ARM_TRIGGER;
    if (runs[index].doubled != ARM_OUTCOME_COUNT) {
        struct result_arm *doubled = vec_push(&result.arms);
        doubled->arm = ARM_DOUBLED;
        doubled->outcome = runs[index].doubled;
    }
    CHECK(results_add_run(results, cell_id, &result, NULL, NULL, NULL));
    result_release(&result);
}

static struct results *open_with_runs(char *path, int64_t *cell_id)
{
    const int file = mkstemp(path);
    int64_t scenario_id = 0;
    int64_t build_id = 0;
    CHECK(file >= 0);
    close(file);
    struct results *results = results_open(path, RESULTS_APPEND, NULL);
    if (results != NULL) {
        const struct results_scenario scenario = {"s", "name: s", 1};
        const struct results_build build = {"1", NULL, "cc", "{}", NULL};
        CHECK(results_add_scenario(results, &scenario, &scenario_id, NULL));
        CHECK(results_add_build(results, &build, &build_id, NULL));
        const struct results_cell cell = {scenario_id, build_id, "", -1, NULL, 0};
        CHECK(results_add_cell(results, &cell, cell_id, NULL));
        for (uint32_t i = 0; i < ARRAY_COUNT(runs); i++) {
            add_run(results, *cell_id, i);
        }
    }
    return results;
}

static bool take_share(void *context, const struct results_row *row)
{
    *(double *)context = row->values[0].real;
    return true;
}

TEST(tally, stuck_runs_are_one_share_wherever_they_are_counted)
{
    char path[] = "/tmp/squall-tally-XXXXXX";
    int64_t cell_id = 0;
    struct results *results = open_with_runs(path, &cell_id);
    REQUIRE(results != NULL);
    struct tally tally = {0};
    CHECK(tally_load(results, cell_id, &tally, NULL));
    CHECK_EQUAL(tally.stable, 3);
    CHECK_EQUAL(tally.stuck, 5);
    CHECK_EQUAL(tally.metastable, 1);
    CHECK_EQUAL(tally.permanent, 1);
    CHECK_EQUAL(tally.unstable, 1);
    CHECK_EQUAL(tally.undecided, 1);
    CHECK(tally_stuck(&tally).share == STUCK);
    CHECK(tally_stuck(&tally).interval.low < STUCK && tally_stuck(&tally).interval.high > STUCK);

    double share = 0;
    CHECK(results_query(results, "SELECT stuck FROM v_metastability", NULL, 0, take_share, &share,
                        NULL));
    CHECK(share == STUCK);

    struct threshold threshold;
    struct threshold_data data;
    threshold_data_init(&data);
    CHECK(threshold_parse("metastable", "rate < 50%", &threshold, NULL));
    CHECK(threshold_data_load(&data, results, cell_id, NULL));
    const struct threshold_outcome outcome = threshold_judge(&threshold, &data);
    CHECK(outcome.observed == STUCK);
    CHECK_EQUAL(outcome.verdict, THRESHOLD_CROSSED);
    threshold_data_release(&data);
    CHECK(results_close(results, NULL));
    unlink(path);
}

TEST(tally, without_a_run_that_tells_there_is_no_share)
{
    struct tally tally = {0};
    tally_add(&tally, "unstable", "", 5);
    tally_add(&tally, "undecided", "cut", 2);
    tally_add(&tally, "", "", 1); /* died before its verdict */
    CHECK_EQUAL(tally_told(&tally), 0);
    CHECK_EQUAL(tally.undecided, 3);
    CHECK(isnan(tally_stuck(&tally).share));
    CHECK(isnan(tally_stuck(&tally).interval.high));
}
