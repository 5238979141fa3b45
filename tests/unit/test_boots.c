/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Statistics of runs that share boots. The runs of a boot are identical here, which is the worst
 * case: a campaign must then claim no more than one with a single run per boot. */
#include "analysis/figures/baseline.h"
#include "analysis/figures/compare.h"
#include "analysis/figures/threshold_data.h"
#include "sim/base/rng.h"
#include "sim/base/units.h"
#include "sim/campaign/boot_cost.h"
#include "sim/campaign/shard.h"
#include "tests/unit/judged.h"

#include <math.h>

#define HEAD                                                                                       \
    "squall: 2\nname: judged\nsystem: {model: server, nodes: 1}\n"                                 \
    "load: {web: {rate: 10/s}}\nseeds: 1..2000\n"
#define SIZE      10
#define CAMPAIGNS 300

static bool is_close(double left, double right)
{
    return fabs(left - right) <= 1e-9 * fabs(right);
}

TEST(boots, a_boot_has_consecutive_seeds_and_one_shard)
{
    const struct run_spec spec = {.seeds_per_boot = 20};
    const struct results_identity cell = {.spec = "00ff", .variant = "0"};
    CHECK_EQUAL(spec_boot_seed(&spec, 0), 0);
    CHECK_EQUAL(spec_boot_seed(&spec, 20), 1);
    CHECK_EQUAL(spec_boot_seed(&spec, 21), 21);
    CHECK(spec_boot_seed(&spec, UINT64_MAX) == UINT64_MAX - 14);
    CHECK_EQUAL(spec_boot_seed(&(struct run_spec){0}, 20), 20);
    uint32_t runs[3] = {0};
    for (uint64_t seed = 1; seed <= 600; seed++) {
        const uint32_t shard = shard_of(&cell, &spec, seed, 3);
        CHECK_EQUAL(shard, shard_of(&cell, &spec, spec_boot_seed(&spec, seed), 3));
        runs[shard - 1]++;
    }
    CHECK(runs[0] == 200 && runs[1] == 200);
}

/* Of CAMPAIGNS campaigns with 40 boots of 1 to 20 runs: those whose interval has the truth. */
static uint32_t count_covered(const struct threshold *threshold, double truth, bool knows_boots)
{
    struct rng rng = rng_stream(1, "boots", 0, "coverage");
    struct threshold_data data;
    uint32_t covered = 0;
    threshold_data_init(&data);
    for (uint32_t campaign = 0; campaign < CAMPAIGNS; campaign++) {
        threshold_data_clear(&data);
        for (uint64_t boot = 1; boot <= 40; boot++) {
            const uint64_t value = rng_below(&rng, 1000);
            const struct threshold_run run = {.boot = knows_boots ? boot : BOOT_UNSHARED,
                                              .is_failed = value < 200,
                                              .offered = 1000,
                                              .ok = value,
                                              .measured_ns = NS_PER_S,
                                              .recovery_ns = (int64_t)value};
            for (uint64_t left = 1 + rng_below(&rng, 20); left > 0; left--) {
                vec_append(&data.runs, &run);
            }
        }
        const struct interval interval = threshold_judge(threshold, &data).interval;
        covered += interval.low <= truth && truth <= interval.high;
    }
    threshold_data_release(&data);
    return covered;
}

TEST(boots, intervals_cover_the_truth_under_perfect_correlation)
{
    static const struct {
        const char *metric;
        const char *expression; /* each end at 97.5% */
        double truth;
    } rows[] = {{"success", "rate > 1% @ 97.5%", 0.4995},
                {"goodput", "rate > 1/s @ 97.5%", 499.5},
                {"recovery", "avg < 1s @ 97.5%", 499.5},
                {"recovery", "p(75) < 1s @ 97.5%", 749.5}};
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        struct threshold threshold;
        REQUIRE(threshold_parse(rows[i].metric, rows[i].expression, &threshold, NULL));
        CHECK(count_covered(&threshold, rows[i].truth, true) >= CAMPAIGNS * 92 / 100);
        CHECK(count_covered(&threshold, rows[i].truth, false) <= CAMPAIGNS * 60 / 100);
    }
}

struct shape {
    uint32_t size; /* seeds per boot */
    uint64_t boots;
    uint64_t bad; /* this many of the first boots fail */
};

static void fill(struct run_result *run, uint64_t value, bool is_bad)
{
    run->digest = 2 * run->seed + is_bad;
    run->offered = 100;
    run->ok = 100 - value;
    run->measured_ns = 100 * NS_PER_S;
    run->up_ns = (int64_t)run->ok * NS_PER_S;
    result_add_metric(run, "value", (double)value);
    if (is_bad) {
        run->verdict = VERDICT_FAIL;
        vec_append(&run->violations, &(struct result_violation){.check = "linearizable"});
    }
}

static void store(struct judged *judged, const char *yaml, struct shape shape)
{
    REQUIRE(open_judged(judged, yaml));
    judged->asked.seeds.count = shape.size * shape.boots;
    for (uint32_t cell = 0; cell < judged->asked.cell_count; cell++) {
        struct run_spec *spec = &judged->planned.plan.cells[cell].spec;
        spec->seeds_per_boot = shape.size;
        for (uint64_t seed = 1; seed <= judged->asked.seeds.count; seed++) {
            const uint64_t boot = (seed - 1) / shape.size;
            result_clear(&judged->run);
            judged->run.seed = seed;
            fill(&judged->run, boot * (cell + 3) % 11, boot < shape.bad);
            add_run(judged, cell, &judged->run);
            const int64_t id = results_run_id(judged->cells[cell].id, seed);
            CHECK(shape.size == 1 ||
                  boot_rows_add(judged->results, id, spec_boot_seed(spec, seed), NULL));
        }
    }
}

static double upper_bound(struct judged *judged, const char *metric, const char *expression)
{
    struct threshold threshold;
    struct threshold_data data;
    threshold_data_init(&data);
    CHECK(threshold_parse(metric, expression, &threshold, NULL));
    CHECK(threshold_data_load(&data, judged->results, judged->cells[0].id, NULL));
    CHECK(threshold_data_load_values(&data, judged->results, judged->cells[0].id, "value", NULL));
    const double high = threshold_judge(&threshold, &data).interval.high;
    threshold_data_release(&data);
    return high;
}

#define BOUNDS 6

static void find_bounds(uint32_t size, double bounds[BOUNDS])
{
    struct judged judged;
    store(&judged, HEAD "sweep: {load.web.rate: [10/s, 20/s]}\n", (struct shape){size, 12, 3});
    judge(&judged);
    const struct outcome_cell *cell = &judged.outcome.cells[0];
    const struct compare_question question = {judged.cells[0].id, judged.cells[1].id, NULL, 0.95};
    struct paired paired;
    int64_t of_view = 0;
    CHECK(compare_two(judged.results, &question, &paired, NULL));
    CHECK(results_query_integer(judged.results, "SELECT 1e6*hi95 FROM v_failure_rate", 0, &of_view,
                                NULL));
    const double all[BOUNDS] = {cell->availability.low,
                                cell->success.low,
                                paired.difference.interval.high,
                                (double)of_view,
                                upper_bound(&judged, "violations", "rate < 50% @ 95%"),
                                upper_bound(&judged, "outage", "avg < 1s @ 95%")};
    memcpy(bounds, all, sizeof(all));
    CHECK_EQUAL(cell->boots, 12);
    CHECK_EQUAL(judged.outcome.boots, 24);
    CHECK(strstr(judged.outcome.explored, " 22% ") != NULL); /* 1 - 0.05^(1/12) */
    outcome_release(&judged.outcome);
    close_judged(&judged);
}

TEST(boots, copies_of_a_run_do_not_narrow_a_stored_campaigns_intervals)
{
    double single[BOUNDS];
    double shared[BOUNDS];
    find_bounds(1, single);
    find_bounds(SIZE, shared);
    for (uint32_t i = 0; i < BOUNDS; i++) {
        CHECK(single[i] > 0 && is_close(shared[i], single[i]));
    }
}

static bool is_regression(uint64_t bad_boots)
{
    struct judged before;
    struct judged now;
    const char *obstacle = "";
    bool is_sequential = false;
    struct baseline baseline = {
        .name = "before", .alone = "", .obstacles = &obstacle, .is_sequential = &is_sequential};
    store(&before, HEAD, (struct shape){SIZE, 12, 0});
    store(&now, HEAD, (struct shape){SIZE, 12, bad_boots});
    CHECK(baseline_runs_load(&baseline.runs, before.results, &before.cells[0].id, 1, NULL));
    now.asked.baseline = &baseline;
    judge(&now);
    const struct outcome_claim *claim = find_claim(&now.outcome, OUTCOME_BASELINE, "linearizable");
    const bool is_worse = claim != NULL && claim->status == EXIT_THRESHOLD;
    outcome_release(&now.outcome);
    baseline_runs_release(&baseline.runs);
    close_judged(&before);
    close_judged(&now);
    return is_worse;
}

TEST(boots, a_regression_needs_five_failing_boots)
{
    CHECK(!is_regression(4));
    CHECK(is_regression(5));
}

TEST(boots, one_failing_boot_does_not_blame_its_file_system)
{
    struct judged judged;
    store(&judged, HEAD "disk: {varyFilesystem: [ext4, xfs]}\n", (struct shape){11, 12, 1});
    judge(&judged);
    CHECK(judged.outcome.filesystems.needed == NULL);
    CHECK(judged.outcome.filesystems.count > 1);
    outcome_release(&judged.outcome);
    close_judged(&judged);
}

static double speedup_of(struct boot_cost cost, uint64_t seeds)
{
    const struct plan plan = {
        .seeds = &(struct seed_range){1, seeds}, .seed_range_count = 1, .seed_count = seeds};
    return boot_cost_speedup(&cost, &plan, 0);
}

TEST(boots, the_key_is_suggested_only_for_a_large_gain)
{
    const int64_t total_ns = 100 * NS_PER_S;
    CHECK(is_close(speedup_of((struct boot_cost){total_ns, 80 * NS_PER_S}, 40), 100.0 / 24));
    CHECK(is_close(speedup_of((struct boot_cost){total_ns, 80 * NS_PER_S}, 10), 100.0 / 28));
    CHECK(speedup_of((struct boot_cost){total_ns, 80 * NS_PER_S}, 9) == 0);
    CHECK(speedup_of((struct boot_cost){total_ns, 35 * NS_PER_S}, 40) == 0);
    CHECK(speedup_of((struct boot_cost){NS_PER_S, NS_PER_S}, 40) == 0);
}
