/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Every row must be functional in the tables of measures, checks and threshold metrics. */
#include "analysis/check/check.h"
#include "analysis/check/names.h"
#include "analysis/measure/measure.h"
#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/core/request_flows.h"
#include "sim/spec/http.h"
#include "tests/unit/harness.h"
#include "sim/spec/outage.h"
#include "tests/unit/result_metric.h"

#include <string.h>

static struct spec_threshold asked[] = {
    {.metric = "visibility", .text = "visibility", .expression = "p(99) < 1s"},
    {.metric = "outage", .text = "outage", .expression = "max < 1s"},
    {.metric = "gauge", .gauge = {.name = "client.stale"}, .expression = "avg < 1"},
    {.metric = "gauge", .gauge = {.name = "raft.election-time-us"}, .expression = "max < 1"},
    {.metric = "gauge", .gauge = {.name = "nodes.agreed-after-us"}, .expression = "max < 1"},
    {.metric = "gauge", .gauge = {.name = "client.taken-again"}, .expression = "avg < 1"},
    {.metric = "gauge", .gauge = {.name = "presence.missing"}, .expression = "max < 1"},
    {.metric = "latency",
     .text = "latency",
     .expression = "max < 1s",
     .request = "login",
     .scope = "request:login"},
};
static struct spec_http_request requests[] = {{.name = "login"}, {.name = "items"}};
static struct spec_region region = {.name = "ireland"};
static struct spec_load loads[] = {
    {.name = "there", .duration_ns = INT64_MAX, .region = 1, .requests = requests},
    {.name = "sharded", .duration_ns = INT64_MAX, .client = {.copies = 4}},
};
static const struct spec_outage outage = {.kind = OUTAGE_KILL, .within_ns = NS_PER_S};
static struct spec_fault stop = {.name = "kill"};
static const struct sq_node_info nodes[] = {{.name = "n1", .group_size = 2},
                                            {.name = "n2", .group_size = 2}};

static struct run_spec spec_of_all(void)
{
    static struct spec_group groups[4];
    for (uint32_t i = 0; i < ARRAY_COUNT(asked); i++) {
        asked[i].gauge.until_ns = INT64_MAX;
        asked[i].text = asked[i].gauge.name != NULL ? asked[i].gauge.name : asked[i].text;
        CHECK(threshold_read(&asked[i], NULL));
    }
    return (struct run_spec){
        .limit_ns = 10 * NS_PER_S,
        .window_ns = NS_PER_S,
        .node_count = ARRAY_COUNT(nodes),
        .regions = &region,
        .region_count = 1,
        .loads = loads,
        .load_count = ARRAY_COUNT(loads),
        .groups = groups,
        .group_count = ARRAY_COUNT(groups),
        .thresholds = asked,
        .threshold_count = ARRAY_COUNT(asked),
        .availability = {.window_ns = NS_PER_S,
                         .p99_max_ns = INT64_MAX,
                         .detector = {.is_asked = true,
                                      .load = UINT32_MAX,
                                      .gauge = "suspicion",
                                      .gauge_min = 1}},
    };
}

/* Two steps that take element 7 of queue 1, and one that finds queue 2 empty. */
static void take(struct measures *measures)
{
    const struct sq_step steps[] = {{.kind = SQ_STEP_TAKE, .key = 1},
                                    {.kind = SQ_STEP_TAKE, .key = 2},
                                    {.kind = SQ_STEP_TAKE, .key = 1}};
    const uint64_t words[] = {1, 7, 0, 1, 7};
    const struct sq_operation operation = {.kind = SQ_KV_STEPS,
                                           .outcome = SQ_OUTCOME_OK,
                                           .steps = steps,
                                           .step_count = ARRAY_COUNT(steps),
                                           .words = words,
                                           .word_count = ARRAY_COUNT(words)};
    measure_redeliveries.on_complete(&measures->all[MEASURE_redeliveries], &operation);
}

/* Of four shards the first answers all, the second one of three in time, the third nothing, and the
 * last is asked nothing that counts. The second is out a second after the third. */
static void ask_shards(struct measures *measures, const struct run_spec *spec)
{
    static const struct {
        uint64_t key;
        enum sq_outcome outcome;
        int64_t completed_s;
        int64_t intended_s;
    } rows[] = {{0, SQ_OUTCOME_OK, 1, 0},   {4, SQ_OUTCOME_OK, 1, 0},   {1, SQ_OUTCOME_OK, 1, 0},
                {5, SQ_OUTCOME_FAIL, 1, 0}, {9, SQ_OUTCOME_INFO, 2, 1}, {2, SQ_OUTCOME_FAIL, 3, 0},
                {3, SQ_OUTCOME_INFO, 99, 1}};
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        const struct sq_operation operation = {.load = 1,
                                               .kind = SQ_KV_READ,
                                               .key = rows[i].key,
                                               .outcome = rows[i].outcome,
                                               .intended = rows[i].intended_s * NS_PER_S,
                                               .completed = rows[i].completed_s * NS_PER_S};
        measure_shards.on_complete(&measures->all[MEASURE_shards], &operation);
    }
    CHECK(99 * NS_PER_S > spec->limit_ns);
}

/* A write, a late look at it, a leader, and nodes that hold the same a second after a fault, each
 * of which some measure waits for. */
static void play(struct measures *measures, struct kv_history *history)
{
    struct sq_operation write = {.kind = SQ_KV_UPDATE,
                                 .key = 1,
                                 .argument = 5,
                                 .completed = INT64_MAX,
                                 .invoke_order = 0,
                                 .complete_order = UINT64_MAX};
    for (uint64_t id = 0; id < 2; id++) {
        struct sq_operation operation = write;
        operation.id = id;
        operation.kind = id == 0 ? SQ_KV_UPDATE : SQ_KV_READ;
        operation.intended = operation.invoked = (sq_time)(id + 1) * NS_PER_S;
        operation.invoke_order = 2 * id;
        metrics_on_invoke(&measures->run.metrics, &operation);
        metrics_on_attempt(&measures->run.metrics, &operation, operation.invoked);
        kv_history_on_invoke(history, &operation);
        measures_on_invoke(measures, &operation);
        operation.completed = operation.invoked + NS_PER_MS;
        operation.complete_order = 2 * id + 1;
        operation.outcome = SQ_OUTCOME_OK;
        operation.result = id == 0 ? 0 : 5;
        metrics_on_complete(&measures->run.metrics, &operation);
        kv_history_on_complete(history, &operation);
        measures_on_complete(measures, &operation);
    }
    const struct sq_seen seen[] = {
        {.time = NS_PER_S, .what = SQ_SEE_LEADER, .a = 2},
        {.time = 3 * NS_PER_S, .what = SQ_SEE_READ, .a = 7, .b = 1},
        {.time = 3 * NS_PER_S, .what = SQ_SEE_VISITED, .a = 7},
        {.time = 3 * NS_PER_S, .what = SQ_SEE_READ, .a = 7, .b = 1, .c = 1},
        {.time = 4 * NS_PER_S, .what = SQ_SEE_STORED, .a = 1, .b = 5, .c = 1},
        {.time = 5 * NS_PER_S, .what = SQ_SEE_GAUGE, .a = 2, .text = "suspicion"},
        {.time = 5 * NS_PER_S, .what = SQ_SEE_GAUGE, .a = 500, .text = "harvest"},
        {.time = 5 * NS_PER_S, .what = SQ_SEE_STATE, .node = 0, .b = 1},
        {.time = 5 * NS_PER_S, .what = SQ_SEE_STATE, .node = 1, .b = 2},
        {.time = 7 * NS_PER_S, .what = SQ_SEE_STATE, .node = 0, .b = 2},
        {.time = 8 * NS_PER_S, .what = SQ_SEE_PRESENT, .node = 0, .a = 7, .b = 1, .c = 1},
        {.time = 8 * NS_PER_S, .what = SQ_SEE_GAUGE, .node = 1, .text = "presence.online"},
    };
    measures_on_fault(measures, &(struct sq_fault_event){.end = 6 * NS_PER_S});
    for (uint32_t i = 0; i < ARRAY_COUNT(seen); i++) {
        measures_on_seen(measures, &seen[i]);
    }
}

/* One of two logins succeeds, and so does another request. */
static void finish_with_logins(struct measures *measures, struct run_result *result)
{
    static const struct flow_request sent[] = {
        {.end_ns = 1}, {.end_ns = 1, .error = 500}, {.end_ns = 1, .labels[FLOW_KIND] = 1}};
    struct flows flows;
    flows_init(&flows);
    const uint32_t index = flows_add(&flows, &(struct request_flow){.role = FLOW_LOAD});
    vec_append_all(&flows_at(&flows, index)->requests, sent, ARRAY_COUNT(sent));
    measures->run.flows = &flows;
    measures_finish(measures, measures->run.spec->limit_ns, result);
    measures->run.flows = nullptr;
    flows_release(&flows);
    REQUIRE(result->regions.count == 2);
    const struct result_region *logins = vec_at(&result->regions, 1);
    CHECK_EQUAL(logins->offered, 2);
    CHECK_EQUAL(logins->ok, 1);
}

TEST(measure, every_row_puts_something_into_the_result)
{
    static struct measures measures;
    struct kv_history history;
    struct run_result result;
    struct run_spec spec = spec_of_all();
    spec.outage = &outage;
    measures_init(&measures);
    kv_history_init(&history);
    result_init(&result);
    kv_history_begin(&history, &spec);
    measures_begin(&measures, &spec, nodes, &history);
    CHECK_EQUAL(measures.active_count, MEASURE_COUNT);
    play(&measures, &history);
    spec.faults = &stop;
    spec.fault_count = 1;
    measure_outage_view.on_fault(&measures.all[MEASURE_outage_view],
                                 &(struct sq_fault_event){.start = NS_PER_S, .end = INT64_MAX});
    take(&measures);
    ask_shards(&measures, &spec);
    for (uint32_t i = 0; i < 2; i++) { /* the first starts again */
        measures_on_life(&measures, &(struct sq_life_event){.node = i, .what = SQ_LIFE_EXIT});
    }
    measures_on_life(&measures, &(struct sq_life_event){.node = 0, .what = SQ_LIFE_BOOT});
    metrics_finish(&measures.run.metrics, spec.limit_ns, &result);
    finish_with_logins(&measures, &result);
    CHECK(metric_of(&result, "client.stale avg") == 0);            /* freshness */
    CHECK(metric_of(&result, "raft.election-time-us max") == 1e6); /* shown, elections */
    CHECK(metric_of(&result, "nodes.agreed-after-us max") == 1e6); /* agreement */
    CHECK(metric_of(&result, "client.taken-again avg") == .5);     /* takes */
    CHECK(metric_of(&result, "presence.missing max") == 1);        /* presence */
    CHECK_EQUAL(result.visibility.count, 1);
    CHECK_EQUAL(result.visibility.minimum, NS_PER_S);
    CHECK(metric_of(&result, "user_uptime") == 1);
    CHECK(metric_of(&result, "yield") == 1);
    CHECK(metric_of(&result, "harvest") == .5);
    CHECK(metric_of(&result, "gray") == 0);
    CHECK(metric_of(&result, "worst_shard") == 0);
    CHECK(metric_of(&result, "worst_shard_group") == 2);
    CHECK(metric_of(&result, "median_shard") == 1. / 3);
    CHECK(metric_of(&result, "whole_shards") == 1. / 3);
    CHECK(metric_of(&result, "shards_out") == 1. / 3);
    CHECK(metric_of(&result, "outage_ns") == 1e6);
    CHECK(metric_of(&result, "outage.away_ns:there") == 9e9);
    CHECK(metric_of(&result, "gone") == 1); /* endings */
    CHECK(metric_of(&result, "gray_up_up_s") > 0);
    CHECK_EQUAL(((const struct result_region *)vec_at(&result.regions, 0))->ok, 2);
    result_release(&result);
    kv_history_release(&history);
    measures_release(&measures);
}

/* Nobody asks: a run pays for what clients saw and for conflicts, and for nothing else. */
TEST(measure, what_is_not_asked_for_is_not_active)
{
    static struct measures measures;
    struct kv_history history;
    struct run_spec spec = spec_of_all();
    spec.threshold_count = 0;
    spec.region_count = 0;
    spec.load_count = 1;
    spec.group_count = 0;
    spec.availability.detector.is_asked = false;
    measures_init(&measures);
    kv_history_init(&history);
    measures_begin(&measures, &spec, nodes, &history);
    CHECK_EQUAL(measures.active_count, 5);
    CHECK(!measures.needs_history);
    kv_history_release(&history);
    measures_release(&measures);
}

TEST(measure, every_row_of_the_checks_has_its_name_in_the_catalog)
{
    for (uint32_t i = 0; i < CHECK_COUNT; i++) {
        CHECK_TEXT(checks_names[i], check_table[i].name);
        CHECK(check_table[i].ops->on_life != NULL || check_table[i].ops->sees != 0 ||
              check_table[i].ops->on_complete != NULL || check_table[i].ops->finish != NULL ||
              check_table[i].ops->on_held != NULL);
    }
    CHECK(checks_names[CHECK_COUNT] == NULL);
}
