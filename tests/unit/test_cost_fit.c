/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The fit of CPU costs, on readings that are made from known costs. */
#include "analysis/statistics/cost_fit.h"
#include "tests/unit/harness.h"

#include <math.h>

#define ROUNDS   4
#define WINDOWS  (ROUNDS * CALIBRATION_SIZES)
#define REQUESTS INT64_C(960)

struct lab {
    struct meter_totals windows[WINDOWS];
    struct calibration_node node;
    struct calibration calibration;
    struct cost_fit fit;
};

/* The program's code takes 5 us per request, and 20 us per wakeup, which is once per batch. */
static void prepare(struct lab *lab)
{
    *lab = (struct lab){
        .node = {.is_metered = true, .windows = lab->windows},
        .calibration = {.rounds = ROUNDS,
                        .nodes = &lab->node,
                        .kernel_ns = {[COST_CALL] = 1000, [COST_WAKEUP] = 3000, [COST_KIB] = 200}}};
    for (int i = 0; i < WINDOWS; i++) {
        const int64_t wakeups = REQUESTS / calibration_batch[i % CALIBRATION_SIZES];
        lab->windows[i] = (struct meter_totals){.count = {[COST_REQUEST] = REQUESTS,
                                                          [COST_CALL] = 2 * REQUESTS,
                                                          [COST_WAKEUP] = wakeups,
                                                          [COST_KIB] = 512 * REQUESTS},
                                                .own_ns = (5000 * REQUESTS) + (20000 * wakeups)};
    }
}

static bool fit(struct lab *lab)
{
    return cost_fit(&lab->calibration, &(struct spec_group){.count = 1}, &lab->fit);
}

static bool is_near(double value, double expected)
{
    return fabs(value - expected) < 0.01;
}

TEST(cost_fit, recovers_the_costs_and_adds_the_kernel)
{
    struct lab lab;
    prepare(&lab);
    CHECK(fit(&lab));
    CHECK(is_near(lab.fit.cost_ns[COST_REQUEST], 5000));
    CHECK(is_near(lab.fit.cost_ns[COST_WAKEUP], 23000));
    CHECK(is_near(lab.fit.cost_ns[COST_CALL], 1000));
    CHECK(is_near(lab.fit.rows[0].measured_ns, 5000 + 23000 + 2000 + 100));
    CHECK(lab.fit.error < 1e-6 && lab.fit.margin < 1e-6 && lab.fit.starts == 0);
}

TEST(cost_fit, requests_bear_the_time_if_batches_save_no_wakeups)
{
    struct lab lab;
    prepare(&lab);
    for (int i = 0; i < WINDOWS; i++) {
        lab.windows[i] = lab.windows[0];
    }
    CHECK(fit(&lab));
    CHECK(is_near(lab.fit.cost_ns[COST_REQUEST], 25000));
    CHECK(is_near(lab.fit.cost_ns[COST_WAKEUP], 3000));
}

TEST(cost_fit, reports_noise_and_a_wrong_model)
{
    struct lab lab;
    prepare(&lab);
    lab.windows[0].own_ns *= 2;
    CHECK(fit(&lab));
    /* Three windows take 30.1 us per request and one 55.1 us. Student's t is 3.182446. */
    CHECK(fabs(lab.fit.rows[0].margin_ns - (3.182446 * 6250)) < 1);
    prepare(&lab);
    for (int i = CALIBRATION_SIZES - 1; i < WINDOWS; i += CALIBRATION_SIZES) {
        lab.windows[i].own_ns *= 10;
    }
    CHECK(fit(&lab));
    CHECK(lab.fit.margin < 1e-6 && lab.fit.error > 0.5);
}

TEST(cost_fit, a_start_costs_the_time_beyond_its_requests)
{
    struct lab lab;
    prepare(&lab);
    lab.node.run = (struct meter_totals){
        .starts = 2, .start_requests = 16, .start_ns = (2 * 3000000) + (16 * 25000)};
    CHECK(fit(&lab));
    CHECK(is_near(lab.fit.cost_ns[COST_PROCESS], 3000000));
}

TEST(cost_fit, needs_requests_of_started_processes)
{
    struct lab lab;
    prepare(&lab);
    lab.windows[1].start_requests = REQUESTS - 100;
    CHECK(!fit(&lab));
    prepare(&lab);
    lab.windows[2].count[COST_REQUEST] = 3;
    CHECK(!fit(&lab));
}

static bool average(struct lab *lab)
{
    return cost_fit_average(&lab->calibration, &(struct spec_group){.count = 1}, &lab->fit);
}

TEST(cost_fit, a_process_per_request_gets_average_costs)
{
    struct lab lab;
    prepare(&lab);
    for (int i = 0; i < WINDOWS; i++) {
        lab.windows[i] = (struct meter_totals){.count = {[COST_REQUEST] = 100},
                                               .own_ns = 9000000,
                                               .starts = 100,
                                               .start_ns = 8000000,
                                               .start_requests = 100};
    }
    CHECK(!fit(&lab) && average(&lab));
    CHECK(is_near(lab.fit.cost_ns[COST_REQUEST], 10000));
    CHECK(is_near(lab.fit.cost_ns[COST_PROCESS], 80000));
    CHECK(lab.fit.margin < 1e-6);
}

TEST(cost_fit, system_calls_bear_the_time_of_a_program_without_requests)
{
    struct lab lab;
    prepare(&lab);
    for (int i = 0; i < WINDOWS; i++) {
        lab.windows[i] = (struct meter_totals){.count = {[COST_CALL] = 100}, .own_ns = 700000};
    }
    CHECK(!fit(&lab) && average(&lab));
    CHECK(is_near(lab.fit.cost_ns[COST_CALL], 8000));
    CHECK(is_near(lab.fit.cost_ns[COST_REQUEST], 0));
    lab.windows[0].own_ns *= 20;
    CHECK(average(&lab) && lab.fit.margin > 0.25);
    memset(lab.windows, 0, sizeof(lab.windows));
    CHECK(!average(&lab));
}
