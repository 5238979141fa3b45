/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Synthetic hops of a load, a service and a database: the feedback loop that they show, and
 * thresholds on them. The trigger lasts from 10 s to 20 s of 50 s. */
#include "analysis/metastability/feedback.h"
#include "analysis/tables/feedback_table.h"
#include "analysis/run/usage_names.h"
#include "sim/base/base.h"
#include "sim/base/units.h"
#include "tests/unit/input_catalog.h"
#include "tests/unit/judged.h"
#include "tests/unit/near.h"
#include "tests/unit/snapshot.h"

#include <math.h>

#define SECONDS 50
#define PROGRAM "model: process, nodes: 1"
#define HEAD                                                                                       \
    "squall: 2\nname: hops\ntime: {warmup: 0s, limit: 50s}\nseeds: 1..2\n"                         \
    "system: {groups: [{name: api, " PROGRAM "}, {name: db, " PROGRAM "}]}\n"                      \
    "load: {users: {rate: 20/s, target: api}}\n"                                                   \
    "faults: [{name: stall, kind: NodeChaos, action: pause, selector: {group: db}, at: 10s, "      \
    "duration: 10s}]\n"
#define RECOVERY HEAD "metastability: {trigger: stall, within: 20s}\n"

static bool open_programs(struct judged *judged, const char *yaml)
{
    struct catalog programs = planned_catalog;
    programs.find_model = catalog_find;
    return open_judged_with(judged, yaml, &programs);
}

/* The traffic of a hop in each second before the trigger [0] and from then on [1]. */
struct shape {
    int64_t requests[2]; /* TRAFFIC_UNKNOWN: not counted */
    int64_t abandoned;   /* from the trigger on */
    int64_t in_flight;   /* from the trigger on */
    int64_t growth;      /* of the in-flight requests, per second */
    int64_t extra_bytes; /* that an uncounted hop receives from the trigger on */
};

static struct traffic_counts counts_at(const struct shape *shape, int64_t second)
{
    const bool is_late = second >= 10;
    const int64_t requests = shape->requests[is_late];
    const int64_t abandoned = is_late ? shape->abandoned : 0;
    const int64_t in_flight = is_late ? shape->in_flight + (shape->growth * (second - 10)) : 1;
    if (requests == TRAFFIC_UNKNOWN) {
        const int64_t bytes = 9 + (is_late ? shape->extra_bytes : 0);
        return (struct traffic_counts){3, 0, 9, bytes, 18, -1, -1, -1, -1, -1, -1, -1, -1, -1, -1};
    }
    return (struct traffic_counts){.connections = 3,
                                   .requests = requests,
                                   .responses = requests - abandoned,
                                   .failures = abandoned,
                                   .abandoned = abandoned,
                                   .in_flight = in_flight,
                                   .in_flight_max = in_flight,
                                   .latency_ns_mean = 2 * NS_PER_MS,
                                   .latency_ns_p50 = NS_PER_MS,
                                   .latency_ns_p99 = 9 * NS_PER_MS};
}

static void add_hop(struct run_result *run, const char *caller, const char *callee,
                    const struct shape *shape)
{
    struct result_hop hop = {.is_load = strcmp(caller, "users") == 0,
                             .port = 80,
                             .duration_ns = SECONDS * NS_PER_S,
                             .counts = counts_at(shape, SECONDS - 1)};
    result_copy_text(hop.caller, sizeof(hop.caller), caller);
    result_copy_text(hop.callee, sizeof(hop.callee), callee);
    for (int64_t i = 0; i < SECONDS; i++) {
        const struct result_hop_window window = {run->hops.count, i * NS_PER_S, NS_PER_S,
                                                 counts_at(shape, i)};
        vec_append(&run->hop_windows, &window);
    }
    hop.counts.connections *= SECONDS;
    if (hop.counts.requests != TRAFFIC_UNKNOWN) {
        hop.counts.requests = (10 * shape->requests[0]) + (40 * shape->requests[1]);
        hop.counts.abandoned = 40 * shape->abandoned;
        hop.counts.failures = hop.counts.abandoned;
        hop.counts.responses = hop.counts.requests - hop.counts.abandoned;
    }
    vec_append(&run->hops, &hop);
}

struct storm {
    struct shape front; /* users -> api */
    struct shape back;  /* api -> db */
    int64_t db_cpu;     /* in thousandths, from the trigger on */
    bool recovers;
    const struct run_result *control;
};

static void add_series(struct run_result *run, int64_t db_cpu)
{
    const struct result_gauge gauge = {
        .name = USAGE_GAUGE_UTILIZATION, .node = "db CPU", .window_ns = NS_PER_S};
    vec_append(&run->gauges, &gauge);
    for (int64_t i = 0; i < SECONDS; i++) {
        const int64_t busy = i < 10 ? 300 : db_cpu;
        const int64_t t_ns = i * NS_PER_S;
        const struct result_gauge_window used = {0, t_ns, 1, busy, busy, busy, busy, t_ns};
        const struct result_window window = {
            .t_ns = t_ns, .duration_ns = NS_PER_S, .offered = 20, .attempts = 20};
        vec_append(&run->gauge_windows, &used);
        vec_append(&run->windows, &window);
    }
}

static void add_storm(struct judged *judged, uint64_t seed, const struct storm *storm)
{
    const struct result_fault fault = {
        .name = "stall", .start_ns = 10 * NS_PER_S, .end_ns = 20 * NS_PER_S};
    const struct result_arm arm = {.arm = ARM_DOUBLED,
                                   .outcome = storm->recovers ? ARM_RECOVERED : ARM_STUCK,
                                   .since_ns = fault.end_ns,
                                   .looked_ns = 80 * NS_PER_S,
                                   .offered = 20,
                                   .attempts = 20};
    struct run_result *run = &judged->run;
    struct err err = {0};
    result_clear(run);
    run->seed = seed;
    run->digest = seed;
    run->offered = 1000;
    run->ok = 200;
    run->metastability = storm->recovers ? METASTABILITY_STABLE : METASTABILITY_METASTABLE;
    vec_append(&run->faults, &fault);
    vec_append(&run->arms, &arm);
    add_series(run, storm->db_cpu);
    add_hop(run, "users", "api", &storm->front);
    add_hop(run, "api", "db", &storm->back);
    feedback_measure(judged->cells[0].spec, storm->control, run);
    add_run(judged, 0, run);
    CHECK(results_commit(judged->results, &err));
}

/* The figures of both hops, and the answer. */
struct found {
    uint32_t rows;
    union table_value back[FEEDBACK_COLUMN_COUNT];
    union table_value front[FEEDBACK_COLUMN_COUNT];
    char answer[1024];
};

static struct found find(const struct storm *storm)
{
    struct found found = {0};
    struct judged judged;
    if (!open_programs(&judged, RECOVERY)) {
        CHECK(false);
        return found;
    }
    add_storm(&judged, 1, storm);
    add_storm(&judged, 2, storm);
    judge(&judged);
    for (uint32_t i = 0; i < judged.outcome.table_count; i++) {
        const struct outcome_table *table = &judged.outcome.tables[i];
        if (table->schema == &feedback_table && table->first != NULL) {
            found.rows = table->row_count;
            CHECK_TEXT(table->first->values[FEEDBACK_COLUMN_HOP].text, "api -> db:80");
            memcpy(found.back, table->first->values, sizeof(found.back));
            memcpy(found.front, table->first->next->values, sizeof(found.front));
        }
    }
    snprintf(found.answer, sizeof(found.answer), "%s", judged.outcome.answer.text);
    outcome_release(&judged.outcome);
    close_judged(&judged);
    return found;
}

static const struct storm retries = {
    .front = {{20, 20}, 18, 80, 0, 0}, .back = {{40, 160}, 152, 160, 0, 0}, .db_cpu = 1000};

TEST(feedback, retries_multiply_the_load_beyond_the_fan_out)
{
    const struct found found = find(&retries);
    CHECK_EQUAL(found.rows, 2);
    CHECK(is_near(found.back[FEEDBACK_COLUMN_RATIO_BEFORE].number, 2, 1e-9));
    CHECK(is_near(found.back[FEEDBACK_COLUMN_RATIO_AFTER].number, 8, 1e-9));
    CHECK(is_near(found.back[FEEDBACK_COLUMN_MULTIPLIER].number, 4, 1e-9));
    CHECK(is_near(found.back[FEEDBACK_COLUMN_ABANDONED].number, 0.95, 1e-9));
    CHECK(is_near(found.back[FEEDBACK_COLUMN_UTILIZATION].number, 1, 1e-9));
    CHECK(isnan(found.back[FEEDBACK_COLUMN_LIMIT].number)); /* constant, but nothing queues up */
    CHECK_SNAPSHOT(found.answer);
}

TEST(feedback, a_run_that_recovers_has_no_loop)
{
    struct storm storm = retries;
    storm.recovers = true;
    CHECK_EQUAL(find(&storm).rows, 0);
}

TEST(feedback, a_full_pool_with_a_growing_queue_multiplies_nothing)
{
    const struct found found =
        find(&(struct storm){.front = {{20, 20}, 20, 10, 5, 0}, .back = {{20, 15}, 0, 8, 0, 0}});
    CHECK(isnan(found.back[FEEDBACK_COLUMN_MULTIPLIER].number));
    CHECK(is_near(found.back[FEEDBACK_COLUMN_LIMIT].number, 8, 1e-9));
    CHECK(is_near(found.back[FEEDBACK_COLUMN_QUEUE].number, 205, 1e-9));
    CHECK_SNAPSHOT(found.answer);
}

TEST(feedback, background_traffic_of_an_idle_caller_is_no_loop)
{
    const struct found found =
        find(&(struct storm){.front = {{20, 1}, 0, 1, 0, 0}, .back = {{5, 5}, 0, 1, 0, 0}});
    CHECK(is_near(found.back[FEEDBACK_COLUMN_RATIO_AFTER].number, 5, 1e-9));
    CHECK(isnan(found.back[FEEDBACK_COLUMN_MULTIPLIER].number));
}

TEST(feedback, an_unknown_protocol_has_no_figures_of_requests)
{
    struct storm storm = retries;
    storm.back.requests[0] = storm.back.requests[1] = TRAFFIC_UNKNOWN;
    const struct found found = find(&storm);
    CHECK(is_near(found.back[FEEDBACK_COLUMN_CONNECTIONS_AFTER].number, 3, 1e-9));
    for (uint32_t i = FEEDBACK_COLUMN_RATE_BEFORE; i <= FEEDBACK_COLUMN_QUEUE; i++) {
        CHECK(isnan(found.back[i].number));
    }
    CHECK_SNAPSHOT(found.answer);
}

TEST(feedback, an_unknown_protocol_shows_its_extra_bytes)
{
    struct storm storm = retries;
    storm.back = (struct shape){.requests = {TRAFFIC_UNKNOWN, TRAFFIC_UNKNOWN}, .extra_bytes = 18};
    const struct found found = find(&storm);
    CHECK(is_near(found.back[FEEDBACK_COLUMN_SENT_GROWTH].number, 1, 1e-9));
    CHECK(is_near(found.back[FEEDBACK_COLUMN_RECEIVED_GROWTH].number, 3, 1e-9));
    CHECK_SNAPSHOT(found.answer, "3.0");
}

TEST(feedback, two_commands_of_a_load_are_one_attempt)
{
    struct storm storm = retries;
    storm.front = (struct shape){.requests = {40, 40}};
    const struct found found = find(&storm);
    CHECK(is_near(found.front[FEEDBACK_COLUMN_RATIO_BEFORE].number, 1, 1e-9));
    CHECK(is_near(found.front[FEEDBACK_COLUMN_RATIO_AFTER].number, 1, 1e-9));
}

TEST(feedback, a_full_pool_does_not_hide_retries)
{
    const struct found found =
        find(&(struct storm){.front = {{30, 20}, 20, 10, 5, 0}, .back = {{30, 36}, 0, 8, 0, 0}});
    CHECK(is_near(found.back[FEEDBACK_COLUMN_MULTIPLIER].number, 1.8, 1e-9));
}

TEST(feedback, a_control_run_replaces_the_time_before_the_trigger)
{
    const struct shape usual = {.requests = {20, 20}};
    const struct shape fan_out = {.requests = {80, 80}};
    struct storm storm = retries;
    struct run_result control;
    result_init(&control);
    add_series(&control, 0);
    add_hop(&control, "api", "db", &fan_out);
    add_hop(&control, "users", "api", &usual);
    storm.control = &control;
    CHECK(is_near(find(&storm).back[FEEDBACK_COLUMN_RATIO_BEFORE].number, 4, 1e-9));
    result_release(&control);
}

/* The claim of one threshold. The second run has `second`, and the first has `retries`. */
static struct outcome_claim judge_limit(const char *threshold, const struct storm *second)
{
    struct outcome_claim claim = {.status = -1};
    struct judged judged;
    char yaml[1024];
    snprintf(yaml, sizeof(yaml), RECOVERY "thresholds: {%s}\n", threshold);
    if (open_programs(&judged, yaml)) {
        add_storm(&judged, 1, &retries);
        add_storm(&judged, 2, second);
        judge(&judged);
        claim = *find_claim(&judged.outcome, OUTCOME_THRESHOLD, NULL);
        outcome_release(&judged.outcome);
        close_judged(&judged);
    }
    return claim;
}

TEST(feedback, thresholds_apply_to_their_hop)
{
    static const struct {
        const char *threshold;
        double value;
        int status;
    } rows[] = {
        {"'requests{from:api,to:db}': ['rate < 100/s']", 136, EXIT_THRESHOLD},
        {"'requests{to:api, from:users, port:80}': ['count <= 1000']", 1000, EXIT_HELD},
        {"'connections{from:api,to:db}': ['rate < 4/s']", 3, EXIT_HELD},
        {"'amplification{from:api,to:db}': ['value < 3']", 6.8, EXIT_THRESHOLD},
        {"'failures{from:users,to:api}': ['rate < 80%']", 0.72, EXIT_HELD},
        {"'abandoned{from:api,to:db}': ['count < 10']", 6080, EXIT_THRESHOLD},
        {"'in-flight{from:api,to:db}': ['max < 100']", 160, EXIT_THRESHOLD},
        /* Most requests of this hop were abandoned, so its responses cannot meet a limit. */
        {"'latency{from:api,to:db}': ['avg < 3ms']", 2e6, EXIT_UNKNOWN},
        {"'latency{from:api,to:db}': ['med < 3ms']", 1e6, EXIT_UNKNOWN},
        {"'latency{from:api,to:db}': ['p(99) < 3ms']", 9e6, EXIT_THRESHOLD},
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        const struct outcome_claim claim = judge_limit(rows[i].threshold, &retries);
        CHECK(is_near(claim.value, rows[i].value, 1e-6));
        CHECK_EQUAL(claim.status, rows[i].status);
    }
}

TEST(feedback, a_threshold_without_a_measurement_is_unknown)
{
    struct storm back = retries;
    struct storm front = retries;
    back.back.requests[0] = back.back.requests[1] = TRAFFIC_UNKNOWN;
    front.front = back.back;
    CHECK_EQUAL(judge_limit("'requests{from:db,to:api}': ['rate < 9/s']", &retries).status,
                EXIT_UNKNOWN);
    CHECK_EQUAL(judge_limit("'requests{from:api,to:db,port:81}': ['count < 9']", &retries).status,
                EXIT_UNKNOWN);
    CHECK_EQUAL(judge_limit("'requests{from:api,to:db}': ['rate < 999/s']", &back).status,
                EXIT_UNKNOWN);
    CHECK_EQUAL(judge_limit("'amplification{from:api,to:db}': ['value < 99']", &front).status,
                EXIT_UNKNOWN);
    CHECK_EQUAL(judge_limit("'connections{from:api,to:db}': ['rate < 4/s']", &back).status,
                EXIT_HELD);
}
