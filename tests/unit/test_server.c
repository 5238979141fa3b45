/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The model `server` against queueing theory: what it is for is that theory gives the answer. The
 * laws of overload (hidden capacity, tipping trigger, recovery time, queue bound, batch) are the
 * closed forms for one server with a deterministic service time and a first-come-first-served
 * queue, whose clients send again at once after a time-out. */
#include "tests/unit/server_lab.h"

#include "analysis/theory/predict_fluid.h"
#include "analysis/theory/predict_laws.h"
#include "models/server/law.h"
#include "models/server/limit.h"
#include "models/server/queue.h"
#include "tests/unit/harness.h"
#include "tests/unit/near.h"

/* -------------------------------------------------------------------------------- service times */

struct stand_in {
    struct sq_env env; /* first */
    struct rng rng;
    sq_time now;
};

static uint64_t stand_in_u64(struct sq_env *env)
{
    return rng_u64(&((struct stand_in *)env)->rng);
}

static uint64_t stand_in_below(struct sq_env *env, uint64_t bound)
{
    return rng_below(&((struct stand_in *)env)->rng, bound);
}

static sq_time stand_in_now(struct sq_env *env)
{
    return ((struct stand_in *)env)->now;
}

static const struct sq_rand_ops stand_in_rand = {stand_in_u64, stand_in_below, NULL};
static const struct sq_clock_ops stand_in_clock = {.monotonic = stand_in_now};

static struct stand_in stand_in_new(void)
{
    return (struct stand_in){
        .env = {.rand = &stand_in_rand, .clock = &stand_in_clock},
        .rng = rng_stream(1, "server", 1, "rand"),
    };
}

TEST(server, a_busy_server_is_slower_by_its_law)
{
    for (uint32_t busy = 0; busy <= 7; busy++) {
        const double share = busy / 7.0;
        const double wanted[] = {1 + 4 * share, 1 + 4 * share * share, pow(5, share)};
        for (uint32_t kind = 0; kind < ARRAY_COUNT(wanted); kind++) {
            const struct stretch stretch = {(enum stretch_kind)kind, 5, busy, 7};
            const double times = (double)law_stretch(1000000000, &stretch) / 1e9;
            CHECK(fabs(times - wanted[kind]) < 1e-8);
        }
    }
    CHECK_EQUAL(law_stretch(1234, &(struct stretch){STRETCH_LINEAR, 100, 0, 0}), 1234);
}

/* Two workers and clients enough to keep both busy: each service takes three times as long. */
TEST(server, its_capacity_falls_with_what_it_is_doing)
{
    struct lab lab;
    lab_run(&lab,
            (struct lab_options){.server = "serviceTime: 10ms, serviceLaw: deterministic, servers: "
                                           "2, uses: time, slowdown: 3, errors: 25%",
                                 .rate = "250/s",
                                 .limit_s = 100,
                                 .seed = 1},
            NULL);
    uint32_t done = 0;
    uint32_t failed = 0;
    for (uint32_t i = 0; i < lab.count; i++) {
        done += lab.operations[i].completed < 100 * NS_PER_S;
        failed += lab.operations[i].status == SQ_E_UNAVAILABLE;
    }
    CHECK(fabs(done - 2 * 100 / .03) < 10);
    CHECK(fabs((double)failed / done - .25) < .02);
    lab_free(&lab);
}

struct moments {
    double mean;
    double deviation;
    double log_mean;
    double log_deviation;
};

static struct moments measure(struct law law, uint32_t count)
{
    struct stand_in node = stand_in_new();
    double sums[4] = {0};
    for (uint32_t i = 0; i < count; i++) {
        double value = (double)law_sample(&node.env, &law);
        double logarithm = log(value > 0 ? value : 1);
        sums[0] += value;
        sums[1] += value * value;
        sums[2] += logarithm;
        sums[3] += logarithm * logarithm;
    }
    struct moments moments = {.mean = sums[0] / count, .log_mean = sums[2] / count};
    moments.deviation = sqrt(sums[1] / count - moments.mean * moments.mean);
    moments.log_deviation = sqrt(sums[3] / count - moments.log_mean * moments.log_mean);
    return moments;
}

TEST(server, an_exponential_law_has_its_mean_and_deviation)
{
    struct moments moments = measure((struct law){LAW_EXPONENTIAL, NS_PER_MS, 0}, 400000);
    CHECK(is_near(moments.mean, 1e6, 0.005));
    CHECK(is_near(moments.deviation, 1e6, 0.01));
    /* E ln X = ln mean - Euler's constant. */
    CHECK(is_near(moments.log_mean, log(1e6) - 0.5772156649, 0.001));
}

TEST(server, a_uniform_law_has_its_mean_and_width)
{
    struct moments moments = measure((struct law){LAW_UNIFORM, NS_PER_MS, RNG_ALWAYS / 2}, 200000);
    CHECK(is_near(moments.mean, 1e6, 0.005));
    CHECK(is_near(moments.deviation, 1e6 / sqrt(12), 0.01));
}

LONG_TEST(server, a_lognormal_law_keeps_its_mean_whatever_the_spread)
{
    static const double spreads[] = {0.1, 0.5, 1};
    for (uint32_t i = 0; i < 3; i++) {
        uint64_t spread = (uint64_t)(spreads[i] * (double)RNG_ALWAYS);
        struct moments moments = measure((struct law){LAW_LOGNORMAL, NS_PER_MS, spread}, 400000);
        CHECK(is_near(moments.mean, 1e6, 0.01));
        CHECK(is_near(moments.log_deviation, spreads[i], 0.005));
        CHECK(is_near(moments.log_mean, log(1e6) - spreads[i] * spreads[i] / 2, 0.001));
    }
}

TEST(server, a_deterministic_law_draws_nothing)
{
    struct stand_in node = stand_in_new();
    struct rng before = node.rng;
    CHECK_EQUAL(law_sample(&node.env, &(struct law){LAW_DETERMINISTIC, 12345, 0}), 12345);
    CHECK(memcmp(&before, &node.rng, sizeof(before)) == 0);
}

/* ---------------------------------------------------------------------------------- disciplines */

#define JOBS 8

static struct job jobs[JOBS];

/* Puts jobs 0 .. count-1, arrived at 10, 20, ..., with these deadlines. */
static void put_all(struct queue *queue, const sq_time *deadlines, uint32_t count)
{
    for (uint32_t i = 0; i < count; i++) {
        jobs[i] = (struct job){.arrived = 10 * (i + 1), .deadline = deadlines[i]};
        queue_put(queue, &jobs[i]);
    }
}

/* Indices of the jobs in the order in which they are taken, as a number: 1243. */
static int64_t take_all(struct queue *queue, sq_time now, int64_t *dropped_order)
{
    int64_t order = 0;
    *dropped_order = 0;
    for (;;) {
        struct job *dropped;
        struct job *job = queue_take(queue, now, &dropped);
        for (; dropped != NULL; dropped = dropped->next) {
            *dropped_order = *dropped_order * 10 + (dropped - jobs) + 1;
        }
        if (job == NULL) {
            return order;
        }
        order = order * 10 + (job - jobs) + 1;
    }
}

TEST(server, disciplines_serve_in_their_order)
{
    static const sq_time deadlines[] = {500, 300, 400, 300, INT64_MAX};
    static const int64_t orders[] = {12345, 54321, 12345, 24315};
    for (uint32_t i = 0; i <= DISCIPLINE_DEADLINE; i++) {
        struct queue queue = {.discipline = (enum discipline)i,
                              .codel = {.target = 1000, .interval = 1000}};
        int64_t dropped;
        put_all(&queue, deadlines, 5);
        CHECK_EQUAL(queue_oldest(&queue) - jobs, i == DISCIPLINE_DEADLINE ? 1 : 0);
        CHECK_EQUAL(take_all(&queue, 60, &dropped), orders[i]);
        CHECK_EQUAL(dropped, 0);
        CHECK_EQUAL(queue.count, 0);
    }
}

TEST(server, the_deadline_discipline_drops_what_has_expired)
{
    static const sq_time deadlines[] = {500, 300, 400, 299, INT64_MAX};
    struct queue queue = {.discipline = DISCIPLINE_DEADLINE};
    int64_t dropped;
    put_all(&queue, deadlines, 5);
    CHECK_EQUAL(take_all(&queue, 300, &dropped), 315);
    CHECK_EQUAL(dropped, 42);
    queue.slack = 100;
    put_all(&queue, deadlines, 5);
    CHECK_EQUAL(take_all(&queue, 300, &dropped), 15);
    CHECK_EQUAL(dropped, 423);
}

TEST(server, any_discipline_can_drop_what_has_expired)
{
    static const sq_time deadlines[] = {500, 300, 400, 299, INT64_MAX};
    struct queue queue = {.discipline = DISCIPLINE_LIFO, .drops_expired = true};
    int64_t dropped;
    put_all(&queue, deadlines, 5);
    CHECK_EQUAL(take_all(&queue, 300, &dropped), 531);
    CHECK_EQUAL(dropped, 42);
}

TEST(server, a_job_can_be_removed_from_anywhere)
{
    static const sq_time deadlines[] = {1, 2, 3, 4};
    for (uint32_t removed = 0; removed < 4; removed++) {
        struct queue queue = {.discipline = DISCIPLINE_FIFO};
        int64_t dropped;
        put_all(&queue, deadlines, 4);
        queue_remove(&queue, &jobs[removed]);
        static const int64_t orders[] = {234, 134, 124, 123};
        CHECK_EQUAL(take_all(&queue, 60, &dropped), orders[removed]);
    }
}

/* RFC 8289: nothing is dropped until the delay has been above the target for an interval; then the
 * n-th drop comes interval / sqrt(n) after the one before. Each request here has waited 60 ms or
 * a little less. */
TEST(server, codel_drops_at_the_times_of_its_control_law)
{
    struct queue queue = {.discipline = DISCIPLINE_CODEL,
                          .codel = {.target = 5 * NS_PER_MS, .interval = 100 * NS_PER_MS}};
    static struct job many[1000];
    double expected_ms = 101; /* the first dequeue is at 1 ms */
    uint32_t drops = 0;
    memset(many, 0, sizeof(many));
    for (uint32_t i = 0; i < 1000; i++) {
        many[i].arrived = (int64_t)i * NS_PER_MS - 59 * NS_PER_MS;
        many[i].deadline = INT64_MAX;
        queue_put(&queue, &many[i]);
    }
    for (int64_t ms = 1; ms <= 800; ms++) {
        struct job *dropped;
        struct job *job = queue_take(&queue, ms * NS_PER_MS, &dropped);
        REQUIRE(job != NULL);
        for (; dropped != NULL; dropped = dropped->next) {
            CHECK(fabs((double)ms - expected_ms) <= 1);
            drops++;
            expected_ms += 100 / sqrt((double)drops);
        }
    }
    CHECK(drops >= 15);
}

/* RFC 8289, section 5, dodequeue: `sojourn_time < TARGET || bytes() <= maxpacket_`, where bytes()
 * is what is left behind the packet that was taken. */
TEST(server, codel_drops_only_while_more_than_one_request_is_left)
{
    for (uint32_t left = 0; left < 4; left++) {
        struct queue queue = {.discipline = DISCIPLINE_CODEL,
                              .codel = {.target = 5 * NS_PER_MS, .interval = 100 * NS_PER_MS}};
        uint32_t drops = 0;
        for (int64_t ms = 1; ms <= 1000; ms++) {
            struct job *dropped;
            while (queue.count <= left) {
                struct job *job = jobs;
                while (job->is_queued) {
                    job++;
                }
                *job = (struct job){.arrived = (ms - 50) * NS_PER_MS, .deadline = INT64_MAX};
                queue_put(&queue, job);
            }
            REQUIRE(queue_take(&queue, ms * NS_PER_MS, &dropped) != NULL);
            for (; dropped != NULL; dropped = dropped->next) {
                drops++;
            }
        }
        CHECK_EQUAL(drops > 0, left > 1);
        while (queue.first != NULL) {
            queue_remove(&queue, queue.first);
        }
    }
}

/* ------------------------------------------------------------------------------------- limiters */

TEST(server, aimd_adds_one_and_takes_a_tenth)
{
    struct stand_in node = stand_in_new();
    struct limit limit;
    limit_init(&limit, &node.env, LIMIT_AIMD, 100, 0, 0);
    limit_sample(&limit, &node.env, NS_PER_MS, 49, false); /* less than half is used */
    CHECK_EQUAL(limit_now(&limit), 100);
    limit_sample(&limit, &node.env, NS_PER_MS, 50, false);
    CHECK_EQUAL(limit_now(&limit), 101);
    limit_sample(&limit, &node.env, NS_PER_MS, 50, true);
    CHECK_EQUAL(limit_now(&limit), 90);
    limit_sample(&limit, &node.env, 5 * NS_PER_S + 1, 50, false);
    CHECK_EQUAL(limit_now(&limit), 81);
    limit_sample(&limit, &node.env, -NS_PER_S, 81, false); /* the clock was set back */
    CHECK_EQUAL(limit_now(&limit), 81);
    for (uint32_t i = 0; i < 400; i++) {
        limit_sample(&limit, &node.env, NS_PER_MS, 200, false);
    }
    CHECK_EQUAL(limit_now(&limit), 200);
    for (uint32_t i = 0; i < 400; i++) {
        limit_sample(&limit, &node.env, NS_PER_MS, 200, true);
    }
    CHECK_EQUAL(limit_now(&limit), 20);
}

/* With a base latency b and a server that adds a queue, Vegas holds limit (1 - b / latency) between
 * 3 and 6 for limits below 100. */
TEST(server, vegas_keeps_a_small_queue)
{
    struct stand_in node = stand_in_new();
    struct limit limit;
    limit_init(&limit, &node.env, LIMIT_VEGAS, 20, 0, 0);
    limit_sample(&limit, &node.env, 10 * NS_PER_MS, 1, false);
    /* 40 at once are served without waiting; all that is above waits. Fewer samples than make it
     * measure the base latency anew. */
    for (uint32_t i = 0; i < 250; i++) {
        uint32_t in_flight = limit_now(&limit);
        sq_time rtt = in_flight > 40 ? 10 * NS_PER_MS * in_flight / 40 : 10 * NS_PER_MS;
        limit_sample(&limit, &node.env, rtt + 1, in_flight, false);
    }
    CHECK(limit_now(&limit) >= 43);
    CHECK(limit_now(&limit) <= 46);
    uint32_t before = limit_now(&limit);
    limit_sample(&limit, &node.env, 10 * NS_PER_MS + 1, before, true);
    CHECK_EQUAL(limit_now(&limit), before - 1);
}

static void feed_windows(struct limit *limit, struct stand_in *node, sq_time rtt, uint32_t windows)
{
    for (uint32_t i = 0; i < windows * 20; i++) {
        node->now += 50 * NS_PER_MS + 3;
        limit_sample(limit, &node->env, rtt, 1000, false);
    }
}

TEST(server, the_gradient_limit_grows_on_steady_latency_and_shrinks_when_it_jumps)
{
    struct stand_in node = stand_in_new();
    struct limit limit;
    limit_init(&limit, &node.env, LIMIT_GRADIENT, 100, 0, 0);
    feed_windows(&limit, &node, 10 * NS_PER_MS, 11);
    double grown = (double)limit_now(&limit);
    CHECK(grown >= 107); /* 0.8 a window */
    CHECK(grown <= 109);
    feed_windows(&limit, &node, 100 * NS_PER_MS, 4);
    double shrunk = (double)limit_now(&limit); /* 0.9 L + 0.8 a window: the gradient is a half */
    CHECK(shrunk > 70);
    CHECK(shrunk <= 82);
    feed_windows(&limit, &node, 100 * NS_PER_MS, 60);
    CHECK(limit_now(&limit) < 30);
}

/* ------------------------------------------------------------------------- stationary behaviour */

struct stationary {
    double sojourn_s;
    double wait_probability; /* an arrival finds `servers` or more in the system */
};

static struct stationary observe(const struct lab *lab, uint32_t servers)
{
    struct stationary seen = {0};
    sq_time *ends = malloc(lab->count * sizeof(*ends));
    for (uint32_t i = 0; i < lab->count; i++) {
        ends[i] = lab->operations[i].completed;
    }
    qsort(ends, lab->count, sizeof(*ends), compare_i64);
    uint32_t ended = 0;
    uint32_t counted = 0;
    for (uint32_t i = 0; i < lab->count; i++) {
        const struct sq_operation *operation = &lab->operations[i];
        while (ends[ended] <= operation->intended) {
            ended++;
        }
        if (operation->completed != INT64_MAX) {
            seen.sojourn_s += lab_sojourn_s(operation);
            seen.wait_probability += i - ended >= servers ? 1 : 0;
            counted++;
        }
    }
    free(ends);
    seen.sojourn_s /= counted;
    seen.wait_probability /= counted;
    return seen;
}

/* P(wait) of M/M/c at offered load a (Erlang 1917), by the recursion for the loss formula. */
static double erlang_c(uint32_t servers, double a)
{
    double loss = 1;
    for (uint32_t i = 1; i <= servers; i++) {
        loss = a * loss / (i + a * loss);
    }
    return loss / (1 - a / servers * (1 - loss));
}

/* M/M/c with a service rate of 100/s a server, at utilisation rho: the mean of four seeds. */
static void check_erlang(uint32_t servers, double rho, double tolerance)
{
    char rate[32];
    char options[128];
    double arrivals = 100 * servers * rho;
    struct stationary mean = {0};
    snprintf(rate, sizeof(rate), "%.3f/s", arrivals);
    snprintf(options, sizeof(options), "serviceTime: 10ms, servers: %u", servers);
    for (uint64_t seed = 1; seed <= 4; seed++) {
        struct lab lab;
        REQUIRE(lab_run(&lab,
                        (struct lab_options){.server = options,
                                             .cores = servers,
                                             .rate = rate,
                                             .is_poisson = true,
                                             .limit_s = 150000 / arrivals,
                                             .seed = seed},
                        NULL));
        struct stationary seen = observe(&lab, servers);
        mean.wait_probability += seen.wait_probability / 4;
        mean.sojourn_s += seen.sojourn_s / 4;
        lab_free(&lab);
    }
    double wait = erlang_c(servers, servers * rho);
    CHECK(is_near(mean.wait_probability, wait, tolerance));
    CHECK(is_near(mean.sojourn_s, 0.01 + wait / (100 * servers - arrivals), tolerance));
}

LONG_TEST(server, one_server_with_exponential_times_is_mm1)
{
    check_erlang(1, 0.5, 0.01);
    check_erlang(1, 0.8, 0.02);
}

LONG_TEST(server, servers_with_exponential_times_are_mmc)
{
    check_erlang(2, 0.7, 0.02);
    check_erlang(30, 0.9, 0.03);
}

/* The mean wait of M/G/1 is rho / (1 - rho) * (1 + cv^2) / 2 service times (Pollaczek 1930,
 * Khinchin 1932). */
TEST(server, other_laws_follow_pollaczek_and_khinchin)
{
    static const struct {
        const char *law;
        double squared_variation;
    } rows[] = {
        {"deterministic", 0},
        {"uniform, serviceSpread: 100%", 1.0 / 3},
        {"lognormal, serviceSpread: 50%", 0.2840254167},
    };
    for (uint32_t i = 0; i < 3; i++) {
        char options[128];
        struct lab lab;
        snprintf(options, sizeof(options), "serviceTime: 10ms, serviceLaw: %s", rows[i].law);
        REQUIRE(lab_run(
            &lab,
            (struct lab_options){
                .server = options, .rate = "60/s", .is_poisson = true, .limit_s = 2000, .seed = 1},
            NULL));
        double wait = 1.5 * (1 + rows[i].squared_variation) / 2;
        CHECK(is_near(observe(&lab, 1).sojourn_s, 0.01 * (1 + wait), 0.02));
        lab_free(&lab);
    }
}

TEST(server, dd1_below_capacity_serves_each_request_in_its_service_time_exactly)
{
    struct lab lab;
    REQUIRE(lab_run(&lab,
                    (struct lab_options){.server = "serviceTime: 10ms, serviceLaw: deterministic",
                                         .rate = "100/s",
                                         .limit_s = 20},
                    NULL));
    uint32_t exact = 0;
    for (uint32_t i = 0; i < lab.count; i++) {
        exact += lab.operations[i].completed - lab.operations[i].intended == 10 * NS_PER_MS;
    }
    CHECK(exact >= 1999);
    lab_free(&lab);
}

/* At 125/s against 100/s the n-th request waits 2 ms more than the one before, exactly. */
TEST(server, dd1_above_capacity_has_a_queue_that_grows_by_the_surplus)
{
    struct lab lab;
    REQUIRE(lab_run(&lab,
                    (struct lab_options){.server = "serviceTime: 10ms, serviceLaw: deterministic",
                                         .rate = "125/s",
                                         .limit_s = 20},
                    NULL));
    for (uint32_t i = 0; i < 1500; i++) {
        CHECK_EQUAL(lab.operations[i].completed - lab.operations[i].intended,
                    10 * NS_PER_MS + i * 2 * NS_PER_MS);
    }
    lab_free(&lab);
}

#define NO_CAPACITY "kind: StressChaos, action: capacity, factor: 0%"

static const char *const both_uses[] = {"serviceTime: 10ms, serviceLaw: deterministic",
                                        "serviceTime: 10ms, serviceLaw: deterministic, uses: time"};

/* A pause of the node delays what is in service by the whole pause, and all that waits; so does a
 * freeze, whatever it is that a service takes. */
TEST(server, a_pause_delays_what_is_in_service)
{
    static const char *const freezes[] = {NULL, NO_CAPACITY};
    for (uint32_t i = 0; i < 4; i++) {
        struct lab lab;
        REQUIRE(lab_run(&lab,
                        (struct lab_options){.server = both_uses[i % 2],
                                             .rate = "10/s",
                                             .limit_s = 5,
                                             .pause_at_s = 1.004,
                                             .pause_s = 0.05,
                                             .freeze = freezes[i / 2]},
                        NULL));
        CHECK_EQUAL(lab.operations[9].completed - lab.operations[9].intended, 10 * NS_PER_MS);
        CHECK_EQUAL(lab.operations[10].completed - lab.operations[10].intended, 60 * NS_PER_MS);
        CHECK_EQUAL(lab.operations[11].completed - lab.operations[11].intended, 10 * NS_PER_MS);
        lab_free(&lab);
    }
}

/* A fifth of the capacity for 20 ms: 4 ms of a service are done before, 4 ms in the cut, 2 ms
 * after.
 */
TEST(server, a_cut_of_the_capacity_reaches_the_request_in_service)
{
    for (uint32_t i = 0; i < 2; i++) {
        struct lab lab;
        REQUIRE(lab_run(&lab,
                        (struct lab_options){.server = both_uses[i],
                                             .rate = "10/s",
                                             .limit_s = 5,
                                             .pause_at_s = 1.004,
                                             .pause_s = 0.02,
                                             .freeze = "kind: StressChaos, action: capacity, "
                                                       "factor: 20%"},
                        NULL));
        CHECK_EQUAL(lab.operations[10].completed - lab.operations[10].intended, 26 * NS_PER_MS);
        CHECK_EQUAL(lab.operations[11].completed - lab.operations[11].intended, 10 * NS_PER_MS);
        lab_free(&lab);
    }
}

/* D/D/1 at 80/s of 100/s through a cut to a quarter for 2 s. Whoever comes s into the cut is served
 * when 25/s for 2 s, and 100/s from then on, have done 80 s: the longest wait, 2 - 0.625 s, is that
 * of the last who would just have been served in the cut. The backlog at its end is (80 - 25) * 2,
 * and gone 110 / (100 - 80) = 5.5 s later. */
TEST(server, the_backlog_of_a_cut_is_that_of_the_fluid)
{
    for (uint32_t i = 0; i < 2; i++) {
        struct lab lab;
        REQUIRE(lab_run(&lab,
                        (struct lab_options){.server = both_uses[i],
                                             .rate = "80/s",
                                             .limit_s = 20,
                                             .pause_at_s = 2,
                                             .pause_s = 2,
                                             .freeze = "kind: StressChaos, action: capacity, "
                                                       "factor: 25%"},
                        NULL));
        double longest_s = 0;
        double clear_s = 0;
        for (uint32_t at = 0; at < lab.count; at++) {
            if (lab.operations[at].outcome != SQ_OUTCOME_OK) {
                continue; /* under way at the end */
            }
            double sojourn_s = lab_sojourn_s(&lab.operations[at]);
            longest_s = fmax(longest_s, sojourn_s);
            clear_s = sojourn_s > 0.0101 ? (double)lab.operations[at].completed / 1e9 : clear_s;
        }
        CHECK(fabs(longest_s - 1.375) < 0.02);
        CHECK(fabs(clear_s - 9.5) < 0.03);
        lab_free(&lab);
    }
}

/* --------------------------------------------------------------------------- what overload does */

#define DETERMINISTIC_10MS "serviceTime: 10ms, serviceLaw: deterministic"

static bool overload(struct lab *lab, const char *server)
{
    return lab_run(
        lab,
        (struct lab_options){.server = server, .rate = "150/s", .limit_s = 40, .timeout_s = 0.5},
        NULL);
}

/* At one and a half times the capacity: first come first served answers everybody too late; so does
 * dropping what has expired, for who is served has almost no time left; the youngest first, or
 * dropping those who cannot be served in time, keep the capacity useful. */
TEST(server, disciplines_differ_in_what_an_overloaded_server_is_worth)
{
    static const struct {
        const char *server;
        double least;
        double most;
    } rows[] = {
        {DETERMINISTIC_10MS, 0, 0},
        {DETERMINISTIC_10MS ", discipline: deadline", 0, 0.01},
        {DETERMINISTIC_10MS ", cancellation: deadline", 0, 0.01},
        {DETERMINISTIC_10MS ", discipline: deadline, deadlineSlack: 10ms", 0.65, 0.67},
        {DETERMINISTIC_10MS ", cancellation: deadline, deadlineSlack: 10ms", 0.65, 0.67},
        {DETERMINISTIC_10MS ", discipline: lifo", 0.65, 0.67},
        {DETERMINISTIC_10MS ", queueLimit: 49, onFull: drop", 0.65, 0.67},
        {DETERMINISTIC_10MS ", queueLimit: 51, onFull: drop", 0, 0},
    };
    for (uint32_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct lab lab;
        REQUIRE(overload(&lab, rows[i].server));
        double goodput = lab_goodput(&lab, 10, 39);
        CHECK(goodput >= rows[i].least);
        CHECK(goodput <= rows[i].most);
        lab_free(&lab);
    }
}

TEST(server, codel_drops_under_overload_until_the_rest_is_on_time)
{
    struct lab lab;
    REQUIRE(lab_run(&lab,
                    (struct lab_options){.server = DETERMINISTIC_10MS ", discipline: codel",
                                         .rate = "110/s",
                                         .limit_s = 60},
                    NULL));
    uint32_t refused = 0;
    double late_s = 0;
    for (uint32_t i = 0; i < lab.count; i++) {
        const struct sq_operation *operation = &lab.operations[i];
        refused += operation->status == SQ_E_OVERLOADED ? 1 : 0;
        bool is_late = operation->intended > 30 * NS_PER_S && operation->outcome == SQ_OUTCOME_OK;
        late_s = is_late ? fmax(late_s, lab_sojourn_s(operation)) : late_s;
    }
    CHECK(is_near(refused, 600, 0.1));
    CHECK(late_s < 0.1);
    lab_free(&lab);
}

/* A caller that gives up frees the place that its request took. */
TEST(server, a_cancellation_by_the_client_removes_what_waits)
{
    static const char *const servers[] = {
        "serviceTime: 30ms",
        "serviceTime: 30ms, cancellation: client",
        "serviceTime: 30ms, cancellation: client, cancelDelay: 10s",
    };
    double goodput[3];
    for (uint32_t i = 0; i < 3; i++) {
        struct lab lab;
        REQUIRE(lab_run(&lab,
                        (struct lab_options){
                            .server = servers[i], .rate = "50/s", .limit_s = 60, .timeout_s = 0.5},
                        NULL));
        goodput[i] = lab_goodput(&lab, 10, 58);
        lab_free(&lab);
    }
    CHECK(goodput[0] == 0);
    CHECK(goodput[1] > 0.1);
    CHECK(goodput[2] == 0);
}

TEST(server, a_full_lifo_queue_turns_away_its_oldest)
{
    struct lab lab;
    REQUIRE(lab_run(
        &lab,
        (struct lab_options){.server = DETERMINISTIC_10MS ", discipline: lifo, queueLimit: 3",
                             .rate = "1000/s",
                             .limit_s = 0.012},
        NULL));
    /* The first is served; of the rest the third and later push out the oldest of two. */
    CHECK_EQUAL(lab.operations[0].outcome, SQ_OUTCOME_OK);
    CHECK_EQUAL(lab.operations[0].completed, 10 * NS_PER_MS);
    CHECK_EQUAL(lab.operations[1].status, SQ_E_OVERLOADED);
    CHECK_EQUAL(lab.operations[1].completed, 3 * NS_PER_MS);
    CHECK_EQUAL(lab.operations[2].completed, 4 * NS_PER_MS);
    lab_free(&lab);
}

/* A full server that says no at once, for free, or at half the price of a yes: goodput (C - phi
 * lambda) / (1 - phi). */
TEST(server, an_error_path_eats_capacity)
{
    static const struct {
        const char *server;
        double goodput_per_s;
    } rows[] = {
        {DETERMINISTIC_10MS ", queueLimit: 5", 100},
        {DETERMINISTIC_10MS ", queueLimit: 5, errorCost: 5ms", 80},
        {DETERMINISTIC_10MS ", queueLimit: 5, errorCost: 8ms", 20},
    };
    for (uint32_t i = 0; i < 3; i++) {
        struct lab lab;
        REQUIRE(lab_run(
            &lab, (struct lab_options){.server = rows[i].server, .rate = "120/s", .limit_s = 100},
            NULL));
        CHECK(is_near(lab_goodput(&lab, 10, 90) * 120, rows[i].goodput_per_s, 0.01));
        lab_free(&lab);
    }
}

/* Capacity 100/s, and a no at two and a half times the price of a yes: the hidden capacity is 40/s.
 * Below it a full queue drains, above it nothing is ever served again. The freeze of ten seconds is
 * far more than the queue holds. */
TEST(server, a_costly_error_path_has_two_states)
{
    static const char *const rates[] = {"39/s", "41/s", "90/s"};
    CHECK(law_error_path_hidden(100, 2.5) == 40);
    for (uint32_t i = 0; i < 3; i++) {
        struct lab lab;
        REQUIRE(lab_run(
            &lab,
            (struct lab_options){.server = DETERMINISTIC_10MS ", queueLimit: 50, errorCost: 25ms",
                                 .rate = rates[i],
                                 .limit_s = 700,
                                 .pause_at_s = 20,
                                 .pause_s = 10},
            NULL));
        CHECK(lab_goodput(&lab, 0, 19) == 1);
        CHECK(lab_goodput(&lab, 500, 690) == (i == 0 ? 1 : 0));
        lab_free(&lab);
    }
}

/* Requests at 0, 1, 2, ... ms for so long, whose clients do what they are told. */
static bool run_pushed(struct lab *lab, const char *server, const char *pushback, double for_s)
{
    char load[512];
    snprintf(load, sizeof(load),
             "{executor: constant-arrival-rate, rate: 1000/s, arrivals: uniform, duration: %.0fms, "
             "workload: "
             "{recordCount: 1, readProportion: 100%%, updateProportion: 0%%}, client: {retry: "
             "{pushback: %s}}}",
             for_s * 1e3, pushback);
    return lab_run(lab,
                   (struct lab_options){
                       .server = server, .cores = 2, .load = load, .limit_s = 2, .attempts = 2},
                   NULL);
}

/* One is served and one waits; the third is the first to be turned away, at 2 ms, and asks again
 * when it was told to. */
TEST(server, who_is_turned_away_is_told_when_to_try_again)
{
    static const struct {
        const char *server;
        const char *pushback;
        uint32_t attempts;
        int64_t completed_ms;
        enum sq_status status;
    } rows[] = {
        {"queueLimit: 2", "exact", 2, 2, SQ_E_OVERLOADED},
        {"queueLimit: 2, pushback: wait", "exact", 2, 1012, SQ_OK},
        {"queueLimit: 2, pushback: wait, retryAfter: 50ms", "exact", 2, 62, SQ_OK},
        {"queueLimit: 2, pushback: wait, retryAfter: 50ms", "ignore", 2, 2, SQ_E_OVERLOADED},
        {"queueLimit: 2, pushback: wait, retryAfter: 50ms", "bounded", 2, 62, SQ_OK},
        {"queueLimit: 2, pushback: wait, retryAfter: 0s", "exact", 2, 2, SQ_E_OVERLOADED},
        {"queueLimit: 2, pushback: never", "exact", 1, 2, SQ_E_OVERLOADED},
        {"queueLimit: 2, pushback: never", "bounded", 2, 2, SQ_E_OVERLOADED},
        /* Two in the server, 10 ms each. */
        {"queueLimit: 2, pushback: drain", "exact", 2, 32, SQ_OK},
        {"queueLimit: 2, servers: 2, pushback: drain", "exact", 2, 22, SQ_OK},
        {"limiter: static, limit: 2, pushback: wait, retryAfter: 50ms", "exact", 2, 62, SQ_OK},
        {"limiter: static, limit: 2, pushback: never", "exact", 1, 2, SQ_E_OVERLOADED},
        /* It is told at 16 ms: the first answer leaves at 10 ms, and then come 6 ms of errorCost.
         * One is left in the server. */
        {"queueLimit: 2, errorCost: 6ms, pushback: drain", "exact", 2, 36, SQ_OK},
        {"queueLimit: 2, errorCost: 6ms, pushback: never", "exact", 1, 16, SQ_E_OVERLOADED},
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        char server[256];
        snprintf(server, sizeof(server), DETERMINISTIC_10MS ", %s", rows[i].server);
        struct lab lab;
        REQUIRE(run_pushed(&lab, server, rows[i].pushback, 0.003));
        REQUIRE(lab.count == 3);
        CHECK_EQUAL(lab.operations[1].status, SQ_OK);
        CHECK_EQUAL(lab.operations[2].attempts, rows[i].attempts);
        CHECK_EQUAL(lab.operations[2].status, rows[i].status);
        CHECK_EQUAL(lab.operations[2].completed, rows[i].completed_ms * NS_PER_MS);
        lab_free(&lab);
    }
}

/* The drain of a queue counts the error paths before it: at 16 ms, when the third request is told,
 * a fourth waits for its own (6 ms), and one is in the server (10 ms). */
TEST(server, a_drain_counts_the_error_paths)
{
    struct lab lab;
    REQUIRE(run_pushed(&lab, DETERMINISTIC_10MS ", queueLimit: 2, errorCost: 6ms, pushback: drain",
                       "exact", 0.004));
    REQUIRE(lab.count == 4);
    /* Told at 16 ms and at 22 ms: 16 ms and 10 ms of work, so both are back at 32 ms, when it is
     * done. */
    CHECK_EQUAL(lab.operations[1].completed, 32 * NS_PER_MS);
    CHECK_EQUAL(lab.operations[2].completed, 42 * NS_PER_MS);
    CHECK_EQUAL(lab.operations[3].completed, 52 * NS_PER_MS);
    lab_free(&lab);
}

TEST(server, the_oldest_of_a_full_lifo_queue_is_told_as_well)
{
    struct lab lab;
    REQUIRE(run_pushed(&lab,
                       DETERMINISTIC_10MS ", discipline: lifo, queueLimit: 2, pushback: wait, "
                                          "retryAfter: 50ms",
                       "exact", 0.003));
    REQUIRE(lab.count == 3);
    CHECK_EQUAL(lab.operations[1].attempts, 2);
    CHECK_EQUAL(lab.operations[1].completed, 62 * NS_PER_MS); /* turned away at 2 ms */
    CHECK_EQUAL(lab.operations[2].completed, 20 * NS_PER_MS);
    lab_free(&lab);
}

TEST(server, a_static_limit_bounds_the_requests_in_the_server)
{
    struct lab lab;
    REQUIRE(lab_run(&lab,
                    (struct lab_options){.server = DETERMINISTIC_10MS ", limiter: static, limit: 7",
                                         .rate = "200/s",
                                         .limit_s = 20},
                    NULL));
    double longest_s = 0;
    for (uint32_t i = 0; i < lab.count; i++) {
        bool is_good = lab.operations[i].outcome == SQ_OUTCOME_OK;
        longest_s = is_good ? fmax(longest_s, lab_sojourn_s(&lab.operations[i])) : longest_s;
    }
    CHECK(longest_s > 0.06);
    CHECK(longest_s <= 0.07);
    CHECK(is_near(lab_goodput(&lab, 5, 19), 0.5, 0.01));
    lab_free(&lab);
}

/* Ten servers at twice their capacity: without a limit requests would wait for a second; Vegas lets
 * a few wait. */
TEST(server, vegas_keeps_the_latency_of_an_overloaded_server_near_its_base)
{
    struct lab lab;
    REQUIRE(
        lab_run(&lab,
                (struct lab_options){.server = DETERMINISTIC_10MS ", servers: 10, limiter: vegas",
                                     .cores = 10,
                                     .rate = "2000/s",
                                     .limit_s = 2},
                NULL));
    double sum_s = 0;
    double longest_s = 0;
    uint32_t good = 0;
    for (uint32_t i = 0; i < lab.count; i++) {
        if (lab.operations[i].outcome == SQ_OUTCOME_OK) {
            sum_s += lab_sojourn_s(&lab.operations[i]);
            longest_s = fmax(longest_s, lab_sojourn_s(&lab.operations[i]));
            good++;
        }
    }
    CHECK(sum_s / good > 0.012);
    CHECK(sum_s / good < 0.03);
    CHECK(longest_s < 0.08);
    CHECK(is_near(good, 2000, 0.03));
    lab_free(&lab);
}

/* Latency s (1 + k n) with n others: a fixed point at s / (1 - k s lambda). */
TEST(server, a_load_factor_stretches_services)
{
    struct lab lab;
    REQUIRE(lab_run(&lab,
                    (struct lab_options){.server = "serviceTime: 1s, serviceLaw: deterministic, "
                                                   "servers: 1000, uses: time, loadFactor: 1%",
                                         .rate = "20/s",
                                         .limit_s = 60},
                    NULL));
    for (uint32_t i = 800; i < 1000; i++) {
        CHECK(is_near(lab_sojourn_s(&lab.operations[i]), 1.25, 0.01));
    }
    lab_free(&lab);
}

/* A heap of ten requests: the eleventh does not fit, and of those in it one is live then, itself;
 * so there is room for nine more, and so on. A collection takes 4 ms and 1 ms for each live
 * request, and delays the service by that. */
TEST(server, a_collection_stops_everything)
{
    struct lab lab;
    REQUIRE(lab_run(&lab,
                    (struct lab_options){.server = DETERMINISTIC_10MS
                                         ", gcHeap: 10, gcPause: 4ms, gcPausePerRequest: 1ms",
                                         .rate = "10/s",
                                         .limit_s = 10},
                    NULL));
    for (uint32_t i = 0; i < 90; i++) {
        int64_t sojourn = lab.operations[i].completed - lab.operations[i].intended;
        CHECK_EQUAL(sojourn, (i > 0 && i % 10 == 0 ? 15 : 10) * NS_PER_MS);
    }
    lab_free(&lab);
}

struct gc_seen {
    int64_t stage_ns;  /* its length */
    uint64_t queue[8]; /* waiting at the end of each stage */
    uint64_t share_sum[8];
    uint64_t shares[8];
};

static void on_gc_seen(void *context, const struct sq_seen *what)
{
    struct gc_seen *seen = context;
    const uint32_t stage = (uint32_t)(what->time / seen->stage_ns);
    if (what->what != SQ_SEE_GAUGE || stage >= 8) {
        return;
    }
    if (strcmp(what->text, "server.queue") == 0) {
        seen->queue[stage] = what->a;
    } else if (strcmp(what->text, "server.gc-share") == 0 &&
               what->time % seen->stage_ns > 20 * NS_PER_S) {
        seen->share_sum[stage] += what->a;
        seen->shares[stage]++;
    }
}

#define GC_SERVER                                                                                  \
    "serviceTime: 690us, serviceLaw: deterministic, servers: 100, holdTime: 100ms, gcHeap: 170, "  \
    "gcPause: 380ms, gcPausePerRequest: 530us, gcWaiting: 0.005%, gcUses: processor"

/* The five stages of the artefact of OSDI'22, with the parameters that the scenario
 * osdi-garbage-collection explains: at 220/s the collector takes some 58 % of the time, 260/s tips
 * the server, and then it takes 90 % and leaves less than 220/s and than 180/s need; only at 140/s
 * does the queue stop to grow. */
TEST(server, garbage_collection_has_two_states)
{
    struct gc_seen seen = {.stage_ns = 240 * NS_PER_S};
    const struct sq_observer observer = {.context = &seen, .on_seen = on_gc_seen};
    struct lab lab;
    REQUIRE(lab_run(
        &lab,
        (struct lab_options){
            .server = GC_SERVER,
            .rate = "1/s",
            .load = "{executor: ramping-arrival-rate, startRate: 220/s, arrivals: uniform, stages: "
                    "[{target: 220/s, duration: 240s}, {target: 260/s, duration: 0s}, {target: "
                    "260/s, duration: 240s}, {target: 220/s, duration: 0s}, {target: 220/s, "
                    "duration: 240s}, {target: 180/s, duration: 0s}, {target: 180/s, duration: "
                    "240s}, {target: 140/s, duration: 0s}, {target: 140/s, duration: 240s}], "
                    "workload: {recordCount: 1, readProportion: 100%, updateProportion: 0%}}",
            .limit_s = 1199},
        &observer));
    static const uint64_t least[] = {560, 885, 890, 890, 890};
    static const uint64_t most[] = {610, 910, 910, 910, 910};
    for (uint32_t i = 0; i < 5; i++) {
        CHECK(seen.share_sum[i] / seen.shares[i] >= least[i]);
        CHECK(seen.share_sum[i] / seen.shares[i] <= most[i]);
    }
    CHECK(seen.queue[0] < 100);
    CHECK(seen.queue[1] > 20000);
    CHECK(seen.queue[2] > seen.queue[1] + 10000);
    CHECK(seen.queue[3] > seen.queue[2] + 5000);
    CHECK(seen.queue[3] > 50000);
    CHECK(seen.queue[3] < 60000);
    CHECK(seen.queue[4] < seen.queue[3]);
    /* What is left between is the capacity of the law, with 100 requests in service and the queue's
     * share of the heap. */
    const struct law_gc gc = {170, .00069, .38, .00053};
    const double waiting = .00005 * (double)(seen.queue[1] + seen.queue[2]) / 2;
    const double served = 220 - (double)(seen.queue[2] - seen.queue[1]) / 240;
    CHECK(is_near(served, law_gc_capacity(gc, 100 + waiting), 0.01));
    lab_free(&lab);
}

/* ----------------------------------------------------------------------------------- middleware */

#define TWO_TIERS(front, policy, back)                                                             \
    "system:\n  groups:\n"                                                                         \
    "    - {name: front, model: server, nodes: 1, options: {serviceTime: 0s, serviceLaw: "         \
    "deterministic, target: back, " front "}, client: {target: back, " policy "}, " TIER_HOST      \
    "}\n"                                                                                          \
    "    - {name: back, model: server, nodes: 1, options: {" back "}, " TIER_HOST "}\n"
#define TIER_HOST                                                                                  \
    "host: {cores: 100, queue: {limit: 1000000}, cpu: {perMessage: 0s, perByte: 0ns, "             \
    "perOperation: 0s, perTimer: 0s}}"

static double tiers_goodput(const char *groups, const char *rate)
{
    struct lab lab;
    if (!lab_run(&lab,
                 (struct lab_options){
                     .groups = groups, .rate = rate, .limit_s = 3000, .timeout_s = 1, .seed = 1},
                 NULL)) {
        lab_free(&lab);
        return NAN;
    }
    double goodput = lab_goodput(&lab, 10, 2990);
    lab_free(&lab);
    return goodput;
}

/* One worker in front of services that last an exponential second; a request comes every 1.1 s and
 * is given one. If the call ends with the request's deadline the worker is free for the next, and 1
 * - 1/e of them succeed; if it goes on, requests wait for the worker as well. */
TEST(server, a_front_hands_on_the_deadline)
{
    static const char with[] = TWO_TIERS("holdsWorker: true, propagatesDeadline: true",
                                         "deadline: 60s, timeout: 60s, retry: {maxAttempts: 1}",
                                         "serviceTime: 1s, servers: 100");
    static const char without[] = TWO_TIERS("holdsWorker: true, propagatesDeadline: false",
                                            "deadline: 60s, timeout: 60s, retry: {maxAttempts: 1}",
                                            "serviceTime: 1s, servers: 100");
    CHECK(is_near(tiers_goodput(with, "0.909/s"), 1 - exp(-1), 0.03));
    CHECK(tiers_goodput(without, "0.909/s") < 0.3);
}

TEST(server, a_front_that_holds_no_worker_passes_on_any_number)
{
    static const char held[] =
        TWO_TIERS("holdsWorker: true", "deadline: 60s, timeout: 60s, retry: {maxAttempts: 1}",
                  "serviceTime: 500ms, serviceLaw: deterministic, "
                  "servers: 100");
    static const char freed[] =
        TWO_TIERS("holdsWorker: false", "deadline: 60s, timeout: 60s, retry: {maxAttempts: 1}",
                  "serviceTime: 500ms, serviceLaw: deterministic, "
                  "servers: 100");
    CHECK(tiers_goodput(held, "4/s") < 0.01);
    CHECK(tiers_goodput(freed, "4/s") == 1);
}

/* Netflix' gRPC server lowers its limit for a call that ends with DEADLINE_EXCEEDED or CANCELLED,
 * and for no other (ConcurrencyLimitServerInterceptor, close). Fifty are under way. */
TEST(server, only_lost_patience_lowers_the_limit)
{
    static const char refused[] =
        TWO_TIERS("holdsWorker: false, limiter: aimd, limit: 100, limitMin: 1",
                  "deadline: 60s, timeout: 60s, retry: {maxAttempts: 1}",
                  "serviceTime: 100ms, serviceLaw: deterministic, servers: 100, errors: 100%");
    static const char too_slow[] =
        TWO_TIERS("holdsWorker: false, limiter: aimd, limit: 100, limitMin: 1",
                  "deadline: 60s, timeout: 100ms, retry: {maxAttempts: 1}",
                  "serviceTime: 200ms, serviceLaw: deterministic, servers: 100");
    static const char *const groups[] = {refused, too_slow};
    uint32_t turned_away[2] = {0};
    for (uint32_t i = 0; i < ARRAY_COUNT(groups); i++) {
        struct lab lab;
        REQUIRE(lab_run(
            &lab, (struct lab_options){.groups = groups[i], .rate = "500/s", .limit_s = 10}, NULL));
        for (uint32_t k = 0; k < lab.count; k++) {
            turned_away[i] += lab.operations[k].status == SQ_E_OVERLOADED;
        }
        lab_free(&lab);
    }
    CHECK_EQUAL(turned_away[0], 0);
    CHECK(turned_away[1] > 4500);
}

/* Two requests, 5 ms apart; the tier behind has room for one, and a service takes 10 ms. */
static void check_tiers_pushed(const char *groups, uint32_t attempts, enum sq_status status,
                               int64_t completed_ms)
{
    struct lab lab;
    REQUIRE(lab_run(
        &lab,
        (struct lab_options){
            .groups = groups,
            .load =
                "{executor: constant-arrival-rate, rate: 200/s, arrivals: uniform, duration: 10ms, "
                "workload: {recordCount: 1, readProportion: 100%, "
                "updateProportion: 0%}, client: {retry: {pushback: exact}}}",
            .limit_s = 1,
            .attempts = 2},
        NULL));
    REQUIRE(lab.count == 2);
    CHECK_EQUAL(lab.operations[1].attempts, attempts);
    CHECK_EQUAL(lab.operations[1].status, status);
    CHECK_EQUAL(lab.operations[1].completed, completed_ms * NS_PER_MS);
    lab_free(&lab);
}

TEST(server, a_front_heeds_the_tier_behind_and_passes_nothing_on)
{
    static const char heeds[] =
        TWO_TIERS("servers: 100", "retry: {preset: grpc, retryOn: [overloaded]}",
                  DETERMINISTIC_10MS ", queueLimit: 1, pushback: wait, retryAfter: 50ms");
    static const char gives_up[] =
        TWO_TIERS("servers: 100", "retry: {preset: grpc, retryOn: [overloaded]}",
                  DETERMINISTIC_10MS ", queueLimit: 1, pushback: never");
    static const char says_nothing[] =
        TWO_TIERS("servers: 100, pushback: wait, retryAfter: 50ms", "retry: {maxAttempts: 1}",
                  DETERMINISTIC_10MS ", queueLimit: 1, pushback: wait, retryAfter: 50ms");
    static const char says_it_itself[] =
        TWO_TIERS("servers: 100, queueLimit: 1, pushback: wait, retryAfter: 50ms",
                  "retry: {maxAttempts: 1}", DETERMINISTIC_10MS);
    check_tiers_pushed(heeds, 1, SQ_OK, 65);
    check_tiers_pushed(gives_up, 2, SQ_E_OVERLOADED,
                       5); /* the user, who heard nothing, asks again */
    check_tiers_pushed(says_nothing, 2, SQ_E_OVERLOADED, 5);
    check_tiers_pushed(says_it_itself, 2, SQ_OK, 65);
}

/* Everything at once, struck by crashes, pauses and power losses: cancellations that come while a
 * node is paused name requests that are gone. */
TEST(server, every_option_at_once_survives_crashes_and_repeats_itself)
{
    static const char groups[] = TWO_TIERS(
        "servers: 4, cancellation: client, cancelDelay: 3ms, errorCost: 1ms, gcHeap: 50, gcPause: "
        "3ms, gcPausePerRequest: 100us, gcWaiting: 20%, gcUses: processor, holdTime: 1ms, limiter: "
        "vegas, propagatesDeadline: true",
        "timeout: 100ms, deadline: 300ms, route: random, retry: {preset: grpc}",
        "serviceTime: 4ms, serviceLaw: lognormal, discipline: codel, queueLimit: 40, limiter: "
        "gradient, cancellation: deadline, deadlineSlack: 2ms, loadFactor: 1%, uses: time, "
        "servers: 3, pushback: drain") "faults:\n"
                                       "  - {name: kill, kind: NodeChaos, action: kill, mode: one, "
                                       "every: 1s, "
                                       "duration: 100ms}\n"
                                       "  - {name: stall, kind: NodeChaos, action: pause, mode: "
                                       "one, every: 900ms, "
                                       "duration: 150ms}\n"
                                       "  - {name: power, kind: NodeChaos, action: power-loss, "
                                       "mode: one, every: "
                                       "3s, duration: 200ms}\n";
    uint64_t digests[2];
    for (uint32_t i = 0; i < 2; i++) {
        struct lab lab;
        REQUIRE(lab_run(&lab,
                        (struct lab_options){.groups = groups,
                                             .rate = "500/s",
                                             .is_poisson = true,
                                             .limit_s = 20,
                                             .timeout_s = 0.1,
                                             .attempts = 3,
                                             .seed = 7},
                        NULL));
        digests[i] = world_digest(lab.world);
        CHECK(lab_goodput(&lab, 0, 20) > 0.2);
        CHECK(lab_goodput(&lab, 0, 20) < 1);
        lab_free(&lab);
    }
    CHECK(digests[0] == digests[1]);
}

/* ----------------------------------------------------------------------------- laws of overload */

struct storm {
    double capacity_per_s;
    double load_per_s;
    uint32_t retries;
    double freeze_s;
    double limit_s;
    uint32_t queue_limit;
    const char *freeze; /* NULL: a pause */
    bool uses_time;
};

#define FREEZE_AT_S 5

/* A server frozen at 5 s, and clients who wait 1 s and try again at once. */
static bool storm_run(struct lab *lab, struct storm storm)
{
    char server[128];
    char rate[32];
    snprintf(server, sizeof(server),
             "serviceTime: %.0fns, serviceLaw: deterministic, queueLimit: %u, onFull: drop%s",
             1e9 / storm.capacity_per_s, storm.queue_limit, storm.uses_time ? ", uses: time" : "");
    snprintf(rate, sizeof(rate), "%.3f/s", storm.load_per_s);
    return lab_run(lab,
                   (struct lab_options){.server = server,
                                        .rate = rate,
                                        .limit_s = storm.limit_s,
                                        .timeout_s = 1,
                                        .attempts = storm.retries + 1,
                                        .pause_at_s = FREEZE_AT_S,
                                        .pause_s = storm.freeze_s,
                                        .freeze = storm.freeze},
                   NULL);
}

/* Is it as good at the end as if nothing had happened? */
static bool storm_recovers(struct storm storm)
{
    struct lab lab;
    double end_s = storm.limit_s - storm.retries - 1.1;
    bool is_well = storm_run(&lab, storm) && lab_goodput(&lab, end_s - 10, end_s) >= 0.95;
    lab_free(&lab);
    return is_well;
}

/* With R immediate retries the load that a first-come-first-served server comes back from is
 * mu / (R + 1), whatever hit it (Bronson et al., "Metastable Failures in Distributed Systems",
 * HotOS 2021). */
LONG_TEST(server, hidden_capacity_is_within_one_percent_of_mu_over_the_number_of_sends)
{
    for (uint32_t retries = 1; retries <= 9; retries++) {
        struct storm storm = {
            .capacity_per_s = 100, .retries = retries, .freeze_s = retries + 2.5, .limit_s = 1500};
        storm.load_per_s = 0.99 * 100 / (retries + 1);
        CHECK(storm_recovers(storm));
        storm.load_per_s = 1.01 * 100 / (retries + 1);
        CHECK(!storm_recovers(storm));
    }
}

/* The same capacity in thirty servers with exponential times. */
LONG_TEST(server, hidden_capacity_of_thirty_servers_is_that_of_one)
{
    static const char server[] = "serviceTime: 100ms, servers: 30";
    static const char *const rates[] = {"145/s", "155/s"};
    for (uint32_t i = 0; i < 4; i++) {
        struct lab lab;
        REQUIRE(lab_run(&lab,
                        (struct lab_options){.server = server,
                                             .cores = 30,
                                             .rate = rates[i % 2],
                                             .is_poisson = true,
                                             .limit_s = 400,
                                             .timeout_s = 1,
                                             .attempts = 2,
                                             .pause_at_s = FREEZE_AT_S,
                                             .pause_s = 10,
                                             .seed = 1 + i / 2},
                        NULL));
        CHECK((lab_goodput(&lab, 380, 397) >= 0.95) == (i % 2 == 0));
        lab_free(&lab);
    }
}

/* The smallest freeze that sticks, one retry, in time-outs. */
static double tipping_freeze(double rho)
{
    return 1 + rho * (1 - rho) * (1 - rho) / (3 * rho * rho - 3 * rho + 1);
}

LONG_TEST(server, the_tipping_freeze_is_within_half_a_percent_of_the_formula)
{
    static const double loads[] = {0.52, 0.6, 0.7, 0.8, 0.9, 0.95};
    for (uint32_t i = 0; i < sizeof(loads) / sizeof(loads[0]); i++) {
        struct storm storm = {
            .capacity_per_s = 1000, .load_per_s = loads[i] * 1000, .retries = 1, .limit_s = 60};
        storm.freeze_s = tipping_freeze(loads[i]) - 0.005;
        CHECK(storm_recovers(storm));
        storm.freeze_s = tipping_freeze(loads[i]) + 0.005;
        CHECK(!storm_recovers(storm));
    }
}

/* No capacity is the same outage, for a service of the processor and for one of time. */
TEST(server, a_freeze_by_capacity_tips_where_a_pause_does)
{
    for (uint32_t i = 0; i < 4; i++) {
        double rho = i % 2 == 0 ? 0.6 : 0.8;
        struct storm storm = {.capacity_per_s = 1000,
                              .load_per_s = rho * 1000,
                              .retries = 1,
                              .limit_s = 60,
                              .freeze = NO_CAPACITY,
                              .uses_time = i / 2 == 1};
        storm.freeze_s = tipping_freeze(rho) - 0.005;
        CHECK(storm_recovers(storm));
        storm.freeze_s = tipping_freeze(rho) + 0.005;
        CHECK(!storm_recovers(storm));
    }
}

/* What is left of the capacity makes the tipping cut longer, by as much as the fluid says: of the
 * cut to a fifth of Huang et al., "Metastable Failures in the Wild", OSDI 2022, section 4. */
LONG_TEST(server, the_tipping_cut_is_that_of_the_fluid)
{
    static const struct {
        double rho;
        double factor;
        const char *freeze;
    } rows[] = {
        {0.6, 0.2, "kind: StressChaos, action: capacity, factor: 20%"},
        {0.8, 0.2, "kind: StressChaos, action: capacity, factor: 20%"},
        {0.8, 0.5, "kind: StressChaos, action: capacity, factor: 50%"},
    };
    for (uint32_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct predict_system system = {
            .capacity_per_s = 1000, .servers = 1, .timeout_s = 1, .retries = 1, .budget = -1};
        double tip_s = fluid_tipping_duration(&system, rows[i].rho * 1000,
                                              (struct fluid_trigger){rows[i].factor, 1, 0}, 0);
        struct storm storm = {.capacity_per_s = 1000,
                              .load_per_s = rows[i].rho * 1000,
                              .retries = 1,
                              .limit_s = 60,
                              .freeze = rows[i].freeze};
        storm.freeze_s = tip_s * 0.99;
        CHECK(storm_recovers(storm));
        storm.freeze_s = tip_s * 1.01;
        CHECK(!storm_recovers(storm));
    }
}

/* More retries: no closed form, but the fluid as a delay-difference equation, solved elsewhere in
 * steps of a millisecond (its figures have three digits). */
LONG_TEST(server, the_tipping_freeze_with_more_retries_is_that_of_the_fluid)
{
    static const struct {
        uint32_t retries;
        double rho;
        double freeze_s;
    } rows[] = {
        {2, 0.35, 1.946}, {2, 0.50, 1.500}, {2, 0.60, 1.312}, {2, 0.80, 1.059},
        {3, 0.30, 2.184}, {3, 0.40, 1.756}, {3, 0.70, 1.154}, {4, 0.25, 2.498},
        {4, 0.35, 1.938}, {4, 0.45, 1.604}, {4, 0.95, 1.003},
    };
    for (uint32_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
        struct storm storm = {.capacity_per_s = 1000,
                              .load_per_s = rows[i].rho * 1000,
                              .retries = rows[i].retries,
                              .limit_s = 60};
        storm.freeze_s = rows[i].freeze_s - 0.005;
        CHECK(storm_recovers(storm));
        storm.freeze_s = rows[i].freeze_s + 0.005;
        CHECK(!storm_recovers(storm));
    }
}

/* The formula is a fluid's: the time-out is of waiting, service takes none. At 300/s a service is a
 * third of a percent of the time-out; who waits 1 s - 1/300 s is too late. */
TEST(server, a_slower_server_tips_as_if_the_time_out_were_a_service_shorter)
{
    static const double loads[] = {0.52, 0.6, 0.7, 0.8, 0.9, 0.95};
    for (uint32_t i = 0; i < sizeof(loads) / sizeof(loads[0]); i++) {
        struct storm storm = {
            .capacity_per_s = 300, .load_per_s = loads[i] * 300, .retries = 1, .limit_s = 60};
        double tip_s = tipping_freeze(loads[i]) * (1 - 1.0 / 300);
        storm.freeze_s = tip_s - 0.003;
        CHECK(storm_recovers(storm));
        storm.freeze_s = tip_s + 0.003;
        CHECK(!storm_recovers(storm));
    }
}

/* Seconds from the end of the freeze to the first of five whole seconds with full goodput. */
static double recovery_s(struct storm storm)
{
    struct lab lab;
    double recovered_s = NAN;
    double end_s = FREEZE_AT_S + storm.freeze_s;
    bool is_run = storm_run(&lab, storm);
    uint32_t good = 0;
    for (double at_s = end_s; is_run && at_s < storm.limit_s - 4; at_s++) {
        good = lab_goodput(&lab, at_s, at_s + 1) >= 0.95 ? good + 1 : 0;
        if (good == 5) {
            recovered_s = at_s - 4 - end_s;
            break;
        }
    }
    lab_free(&lab);
    return recovered_s;
}

TEST(server, recovery_takes_the_time_that_the_backlog_needs)
{
    static const struct {
        double load_per_s;
        double freeze_s;
    } rows[] = {{120, 10}, {135, 20}, {142.5, 20}};
    for (uint32_t i = 0; i < 3; i++) {
        double rho = rows[i].load_per_s / 300;
        double predicted_s = (rho * (2 * rows[i].freeze_s - 1) - 1) / (1 - 2 * rho);
        double seen_s = recovery_s((struct storm){.capacity_per_s = 300,
                                                  .load_per_s = rows[i].load_per_s,
                                                  .retries = 1,
                                                  .freeze_s = rows[i].freeze_s,
                                                  .limit_s = 450});
        CHECK(fabs(seen_s - predicted_s) <= 2);
    }
}

/* A queue that holds no more than can be served in a time-out cannot hold a storm. */
TEST(server, a_queue_of_capacity_times_time_out_recovers_and_one_more_sticks)
{
    struct storm storm = {
        .capacity_per_s = 300, .load_per_s = 280, .retries = 1, .freeze_s = 10, .limit_s = 200};
    storm.queue_limit = 300;
    CHECK(storm_recovers(storm));
    storm.queue_limit = 301;
    CHECK(!storm_recovers(storm));
}

/* `count` items ask at once for 10 ms each of one server, and again whenever 6 s were not enough;
 * what they asked before is done nevertheless. How many ever get it? The time-out is a nanosecond
 * longer, so an answer at 6 s is in time. */
static uint32_t batch(uint32_t count)
{
    char load[256];
    snprintf(load, sizeof(load),
             "{executor: constant-vus, vus: %u, thinkTime: 1h, workload: {recordCount: 1, "
             "readProportion: 100%%, updateProportion: 0%%}}",
             count);
    struct lab lab;
    uint32_t served = 0;
    if (lab_run(&lab,
                (struct lab_options){.server = DETERMINISTIC_10MS,
                                     .load = load,
                                     .limit_s = 300,
                                     .timeout_s = 6.000000001,
                                     .attempts = 1000},
                NULL)) {
        for (uint32_t i = 0; i < lab.count; i++) {
            served += lab.operations[i].outcome == SQ_OUTCOME_OK ? 1 : 0;
        }
    }
    lab_free(&lab);
    return served;
}

/* All get it if and only if the work of the batch is less than two time-outs: the outage of 20
 * October 2025, when leases of servers expired together and could not be made anew in time. */
TEST(server, a_batch_collapses_when_its_work_is_two_time_outs)
{
    CHECK_EQUAL(batch(1199), 1199);
    CHECK_EQUAL(batch(1200), 600);
}

/* ------------------------------------------------------------------------------ pool of workers */

/* Ten requests at once, then one every 100 ms for 20 s, then ten at once again: how many of these
 * had to wait for a worker to start. */
static uint32_t cold_starts(const char *selection)
{
    char options[256];
    snprintf(
        options, sizeof(options),
        "serviceTime: 10ms, serviceLaw: deterministic, uses: time, servers: 10, keepAlive: 2s, "
        "startCost: 50ms, workerSelection: %s",
        selection);
    struct lab lab;
    uint32_t cold = 0;
    CHECK(lab_run(&lab,
                  (struct lab_options){
                      .server = options,
                      .load = "{executor: ramping-arrival-rate, startRate: 100000/s, arrivals: "
                              "uniform, stages: [{target: 100000/s, duration: 100us}, {target: "
                              "10/s, duration: 0s}, {target: 10/s, duration: 20s}, {target: "
                              "100000/s, duration: 0s}, {target: 100000/s, duration: 100us}, "
                              "{target: 0, duration: 0s}], workload: {recordCount: 1, "
                              "readProportion: 100%, updateProportion: 0%}}",
                      .limit_s = 22,
                      .seed = 1,
                  },
                  NULL));
    for (uint32_t i = 0; i < lab.count; i++) {
        bool is_late = lab.operations[i].intended > 20 * NS_PER_S;
        cold += is_late && lab_sojourn_s(&lab.operations[i]) > .055 ? 1 : 0;
    }
    lab_free(&lab);
    return cold;
}

TEST(server, a_pool_that_calls_the_last_idle_worker_is_cold_at_the_next_burst)
{
    CHECK(cold_starts("mru") >= 4); /* the one that is warm serves the others meanwhile */
    CHECK_EQUAL(cold_starts("lru"), 0);
    CHECK_EQUAL(cold_starts("random"), 0);
}
