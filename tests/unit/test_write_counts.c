/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "analysis/check/write_counts.h"
#include "tests/unit/harness.h"

#include <stdlib.h>
#include <string.h>

struct counts {
    uint64_t acknowledged;
    uint64_t kept;
    uint64_t lost;
    uint64_t missed;
    uint64_t overwritten;
    uint64_t unread;
    uint64_t emptied;
    uint64_t corrupt;
};

static uint64_t metric_of(const struct run_result *result, const char *name)
{
    const struct result_metric *metric = result_find_metric(result, name);
    return metric != NULL ? (uint64_t)metric->value : 0;
}

/* "aw1 ar1" writes 1 to the key a, and then reads it. A write with 'i' has an unknown outcome, and
 * one with 'c' ends only after the next operation. A fault begins at '!'. */
static struct counts count(const char *script, bool may_be_stale)
{
    struct kv_history history;
    struct run_result result;
    kv_history_init(&history);
    result_init(&result);
    for (uint64_t key = 0; key < 26; key++) {
        vec_append(&history.objects, &(struct kv_object){.key = key});
    }
    uint64_t order = 1;
    struct write_counting counting = {.may_be_stale = may_be_stale};
    for (char *end = NULL; *script != '\0'; script = end + (*end == ' '), order += 3) {
        if (*script == '!') {
            counting.last_fault = (sq_time)order;
            end = strchr(script, '!') + 1;
            continue;
        }
        const char verb = script[1];
        vec_append(&history.operations,
                   &(struct kv_operation){
                       .value = strtoull(script + 2, &end, 10),
                       .start = order,
                       .invoked = (sq_time)order,
                       .finish = verb == 'i' ? KV_PENDING : order + (verb == 'c' ? 5 : 1),
                       .object = (uint32_t)(script[0] - 'a'),
                       .kind = verb == 'r' ? SQ_KV_READ : SQ_KV_UPDATE,
                       .outcome = verb == 'i' ? SQ_OUTCOME_INFO : SQ_OUTCOME_OK});
    }
    write_counts_add(&history, counting, &result);
    const struct counts counts = {
        metric_of(&result, WRITES_METRIC_ACKNOWLEDGED), metric_of(&result, WRITES_METRIC_KEPT),
        metric_of(&result, WRITES_METRIC_LOST),         metric_of(&result, WRITES_METRIC_MISSED),
        metric_of(&result, WRITES_METRIC_OVERWRITTEN),  metric_of(&result, WRITES_METRIC_UNREAD),
        metric_of(&result, WRITES_METRIC_EMPTIED),      metric_of(&result, WRITES_METRIC_CORRUPT)};
    result_release(&result);
    kv_history_release(&history);
    return counts;
}

TEST(write_counts, each_write_has_one_fate)
{
    static const struct {
        const char *script;
        struct counts counts;
    } rows[] = {
        {"aw1 aw2 aw3 ar3", {.acknowledged = 3, .kept = 1, .overwritten = 2, .unread = 2}},
        {"aw1 aw2 aw3 ar1", {.acknowledged = 3, .kept = 1, .lost = 2}},
        /* An earlier read does not prove that a write was kept. */
        {"aw1 ar1 aw2 ar2", {.acknowledged = 2, .kept = 1, .overwritten = 1}},
        {"aw1 ar1 ar0", {.acknowledged = 1, .lost = 1}},
        {"aw1 ar1 !", {.acknowledged = 1}},
        {"aw1 ar1 ! ar1", {.acknowledged = 1, .kept = 1}},
        /* A later write does not hide a loss that a read has shown. */
        {"aw1 aw2 ar1 aw3 ar3", {.acknowledged = 3, .kept = 1, .lost = 1, .overwritten = 1}},
        {"aw1 ar0 ar1", {.acknowledged = 1, .kept = 1}},
        {"aw1 bw2 br2", {.acknowledged = 2, .kept = 1}},
        {"aw1 ai2 ar2", {.acknowledged = 1, .overwritten = 1, .unread = 1}},
        {"aw1 aw0 ar0", {.acknowledged = 2, .kept = 1, .overwritten = 1, .unread = 1}},
        {"aw1 aw0 ar1", {.acknowledged = 2, .kept = 1, .lost = 1}},
        /* A read or a write that overlaps a write may come before it. */
        {"ac1 ar0", {.acknowledged = 1}},
        {"ac1 aw2 ar1", {.acknowledged = 2, .kept = 1, .overwritten = 1, .unread = 1}},
        {"aw1 ar7", {.acknowledged = 1, .corrupt = 1}},
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        const struct counts got = count(rows[i].script, false);
        CHECK_EQUAL(got.acknowledged, rows[i].counts.acknowledged);
        CHECK_EQUAL(got.kept, rows[i].counts.kept);
        CHECK_EQUAL(got.lost, rows[i].counts.lost);
        CHECK_EQUAL(got.overwritten, rows[i].counts.overwritten);
        CHECK_EQUAL(got.unread, rows[i].counts.unread);
        CHECK_EQUAL(got.corrupt, rows[i].counts.corrupt);
    }
}

TEST(write_counts, a_stale_read_loses_nothing)
{
    const struct counts got = count("aw1 aw2 ar1 aw3 ar3", true);
    CHECK_EQUAL(got.lost, 0);
    CHECK_EQUAL(got.missed, 1);
}

#define TEN_WRITES "aw1 aw2 aw3 aw4 aw5 aw6 aw7 aw8 aw9 aw10"

TEST(write_counts, a_store_is_empty_only_if_no_earlier_write_survives)
{
    CHECK_EQUAL(count("bw20 " TEN_WRITES " ar0 bw21 br21", false).emptied, 1);
    CHECK_EQUAL(count("bw20 " TEN_WRITES " ar0 br20", false).emptied, 0);
    CHECK_EQUAL(count("aw30 " TEN_WRITES " ar30", false).emptied, 0);
    CHECK_EQUAL(count("aw1 ar0", false).emptied, 0);
}
