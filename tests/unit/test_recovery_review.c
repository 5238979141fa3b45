/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The rule for recovery on the hop from two workers to a store. The faults last from 20 to 30 s. */
#include "analysis/recovery/recovery_review.h"

#include "sim/core/request_flows.h"
#include "sim/spec/verdict.h"
#include "tests/unit/harness.h"

struct story {
    int64_t until_s;
    uint32_t period_s;
    int64_t resumes_s;  /* when the first worker polls again; 0: never */
    uint16_t ping_size; /* of its keep-alives; 0: it sends none */
    bool is_replaced;   /* by the second worker */
    bool can_continue;
    bool has_other_verb; /* in those threads: */
    uint32_t threads;    /* further ones of the first worker, which never stop */
};

static struct story story;
static struct flows own, usual;
static struct spec_group groups[] = {{.name = "worker", .count = 2},
                                     {.name = "store", .first = 2, .count = 1}};
static struct spec_load load = {.executor = SPEC_CONSTANT_ARRIVAL_RATE, .duration_ns = INT64_MAX};
static struct run_spec spec = {.loads = &load, .groups = groups, .group_count = 2};
static const struct recovery_terms terms = {.spec = &spec,
                                            .flows = &own,
                                            .start_ns = 20 * NS_PER_S,
                                            .end_ns = 30 * NS_PER_S,
                                            .ratio_millionths = UNITS_RATIO_ONE};

static void record(struct flows *flows)
{
    flows->count = 0;
    flows->until_ns = story.until_s * NS_PER_S;
    flows_add(flows, &(struct request_flow){.role = FLOW_LOAD});
    flows_add(flows, &(struct request_flow){FLOW_HOP, .callee = 1});
    struct vec *messages = &flows_at(flows, 1)->messages;
    for (uint32_t at = 0; at < story.until_s; at += story.period_s) {
        const bool is_stuck =
            flows == &own && at >= 20 && (story.resumes_s == 0 || at < story.resumes_s);
        vec_append(messages, &(struct flow_message){at, 1, 200, 1});
        if (!is_stuck || story.is_replaced) {
            vec_append(messages, &(struct flow_message){at, is_stuck ? 1 : 0, 200, 1});
        }
        for (uint32_t i = 0; i < story.threads; i++) {
            vec_append(messages, &(struct flow_message){at, 0, 200, story.has_other_verb ? 2 : 1});
        }
        if (story.ping_size > 0) {
            vec_append(messages, &(struct flow_message){at, 0, story.ping_size, 1});
        }
    }
}

static const struct flows *reference(void *context)
{
    (void)context;
    record(&usual);
    return &usual;
}

static const struct flows *longer(void *context, int64_t until_ns)
{
    (void)context;
    story.until_s = until_ns / NS_PER_S;
    record(&own);
    return &own;
}

static enum recovery_state state_of(struct story told)
{
    static const int64_t up_since_ns[3];
    story = told;
    spec.load_count = story.threads > 0 ? 1 : 0;
    flows_init(&own);
    flows_init(&usual);
    own.up_since_ns = up_since_ns;
    own.reference = reference;
    own.longer = story.can_continue ? longer : NULL;
    record(&own);
    const enum recovery_state state = recovery_of_nodes(&terms, NULL).answer.state;
    flows_release(&own);
    flows_release(&usual);
    return state;
}

TEST(recovery_review, silence_is_suspect_after_8_s_and_lasting_after_75_s)
{
    CHECK_EQUAL(state_of((struct story){37, .period_s = 1}), RECOVERY_IN_TIME);
    CHECK_EQUAL(state_of((struct story){38, .period_s = 1}), RECOVERY_UNDECIDED);
    CHECK_EQUAL(state_of((struct story){103, .period_s = 1}), RECOVERY_UNDECIDED);
    CHECK_EQUAL(state_of((struct story){105, .period_s = 1}), RECOVERY_NEVER);
}

TEST(recovery_review, a_rare_caller_must_miss_three_turns)
{
    CHECK_EQUAL(state_of((struct story){149, .period_s = 40}), RECOVERY_UNDECIDED);
    CHECK_EQUAL(state_of((struct story){150, .period_s = 40}), RECOVERY_NEVER);
    CHECK_EQUAL(state_of((struct story){150, .period_s = 200}), RECOVERY_IN_TIME);
}

TEST(recovery_review, a_longer_run_decides)
{
    CHECK_EQUAL(state_of((struct story){50, 1, 110, .can_continue = true}), RECOVERY_IN_TIME);
    CHECK_EQUAL(state_of((struct story){50, 1, 120, .can_continue = true}), RECOVERY_NEVER);
    CHECK_EQUAL(state_of((struct story){129, 40, .can_continue = true}), RECOVERY_NEVER);
    CHECK_EQUAL(story.until_s, 430);
}

TEST(recovery_review, keep_alives_are_small)
{
    CHECK_EQUAL(state_of((struct story){120, 1, .ping_size = 64}), RECOVERY_NEVER);
    CHECK_EQUAL(state_of((struct story){120, 1, .ping_size = 65}), RECOVERY_IN_TIME);
    CHECK_EQUAL(state_of((struct story){120, 1, 40, .ping_size = 64}), RECOVERY_IN_TIME);
}

TEST(recovery_review, a_busy_hop_must_keep_three_quarters_of_its_rate)
{
    CHECK_EQUAL(state_of((struct story){84, 1, .threads = 2}), RECOVERY_IN_TIME);
    CHECK_EQUAL(state_of((struct story){86, 1, .threads = 2}), RECOVERY_UNDECIDED);
    CHECK_EQUAL(state_of((struct story){400, 1, .threads = 2}), RECOVERY_NEVER);
    CHECK_EQUAL(state_of((struct story){400, 1, .threads = 3}), RECOVERY_IN_TIME);
    CHECK_EQUAL(state_of((struct story){120, 1, .threads = 30, .has_other_verb = true}),
                RECOVERY_NEVER);
}

TEST(recovery_review, work_may_move_to_another_member)
{
    CHECK_EQUAL(state_of((struct story){120, 1, .is_replaced = true}), RECOVERY_IN_TIME);
}

/* The argument has the backlog in each quarter of the 40 s after the faults. */
static bool drains(const uint32_t backlogs[4])
{
    flows_init(&own);
    own.until_ns = 70 * NS_PER_S;
    for (uint32_t at = 0; at < 70; at++) {
        vec_append(&own.backlog, &backlogs[at < 30 ? 0 : (at - 30) / 10]);
    }
    const bool is_draining = recovery_is_draining(&terms);
    flows_release(&own);
    return is_draining;
}

TEST(recovery_review, a_backlog_drains_by_over_a_tenth_and_without_levelling_off)
{
    CHECK(drains((uint32_t[]){0, 122, 111, 100}));
    CHECK(!drains((uint32_t[]){130, 120, 110, 100}));
    CHECK(!drains((uint32_t[]){240, 160, 120, 100}));
    CHECK(!drains((uint32_t[]){4, 3, 2, 1}));
}
