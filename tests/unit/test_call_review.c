/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The rule for calls, on the hops from two workers to two stores. The faults last from 20 to 30 s.
 */
#include "analysis/recovery/call_review.h"

#include "analysis/recovery/lost_calls.h"
#include "sim/base/rng.h"
#include "sim/core/request_flows.h"
#include "sim/spec/judging.h"
#include "sim/spec/verdict.h"
#include "tests/unit/harness.h"

#include <stdio.h>
#include <string.h>

#define START_S     20
#define THREADS_MAX 4

enum fate {
    LIVES,
    DIES,    /* at the first fault, until `resumes_s` if that is set */
    APPEARS, /* only after that fault */
};

struct thread {
    const char *name;
    enum fate fate;
    int64_t period_s; /* 0: 1 */
    int64_t resumes_s;
    int64_t ends_s; /* in both runs; 0: never */
    enum call_class reply;
    uint16_t size;
    uint16_t worker;
    uint16_t store;
    uint32_t burst;  /* further calls in each turn */
    uint32_t values; /* a random number below this one ends the name */
    bool is_random;  /* the period is only the mean */
    bool is_ping;
};

struct story {
    int64_t until_s;
    struct thread threads[THREADS_MAX];
    bool is_final;  /* no longer run is possible */
    bool has_limit; /* that the user wrote */
    uint64_t seed;
    bool has_known_bug;
};

static struct story story;
static struct flows runs[10]; /* the run, and then its branches */
static uint32_t reference_count;
static int64_t watched_s;
static struct call_review review;
static char kind[CALL_NAME_SIZE]; /* that the review names */
static bool has_resumed;
static char lost_kinds[256]; /* each ends with ";", or with "?" if its loss is not proven */

static bool is_active(const struct thread *thread, int64_t at_s, bool has_faults)
{
    const bool is_hit =
        has_faults && at_s >= START_S && (thread->resumes_s == 0 || at_s < thread->resumes_s);
    return (thread->ends_s == 0 || at_s < thread->ends_s) &&
           (thread->fate == LIVES || is_hit == (thread->fate == APPEARS));
}

static void add_turn(struct flows *flows, const struct thread *thread, int64_t at_s,
                     struct rng *rng)
{
    const int64_t period_s = thread->period_s > 0 ? thread->period_s : 1;
    const int64_t phase = thread->is_random ? (int64_t)rng_below(rng, period_s) : at_s % period_s;
    for (uint32_t i = 0; i <= thread->burst && phase == 0; i++) {
        char name[CALL_NAME_SIZE];
        (void)snprintf(name, sizeof(name), "%s%.0u", thread->name,
                       thread->values > 0 ? 1 + (uint32_t)rng_below(rng, thread->values) : 0);
        const int64_t until_s = at_s + (thread->reply == CALL_HELD ? period_s : 0);
        hop_call_add(flows_at(flows, 1 + thread->store), (struct call_words){.name = name},
                     (struct hop_call){at_s * NS_PER_S, until_s * NS_PER_S,
                                       .caller = thread->worker, .callee = 2 + thread->store,
                                       .size = thread->size, .reply = thread->reply,
                                       .may_be_keep_alive = thread->is_ping});
    }
}

static void record(struct flows *flows, int64_t until_ns, bool has_faults)
{
    struct rng rng = rng_keyed(story.seed, has_faults, 0, 0);
    flows->until_ns = until_ns;
    flows_add(flows, &(struct request_flow){.role = FLOW_LOAD});
    flows_add(flows, &(struct request_flow){FLOW_HOP, .callee = 1, .port = 6379});
    flows_add(flows, &(struct request_flow){FLOW_HOP, .callee = 2, .port = 6380});
    for (int64_t at_s = 0; at_s < until_ns / NS_PER_S; at_s++) {
        for (uint32_t i = 0; i < THREADS_MAX && story.threads[i].name != NULL; i++) {
            if (is_active(&story.threads[i], at_s, has_faults)) {
                add_turn(flows, &story.threads[i], at_s, &rng);
            }
        }
    }
}

/* Records the requested branch. False: there is no request. */
static bool serve(struct flow_branches *branches)
{
    const bool is_own = branches->wanted == FLOW_AS_WRITTEN;
    const int64_t until_ns = branches->wanted_ns;
    struct flows *flows = runs;
    branches->wanted_ns = 0;
    if (until_ns == 0) {
        return false;
    }
    while (flows->count > 0) {
        flows++;
        ASSERT(flows < runs + ARRAY_COUNT(runs));
    }
    record(flows, until_ns, is_own);
    branches->longest[branches->wanted] = flows;
    reference_count += is_own ? 0 : 1;
    watched_s = is_own ? until_ns / NS_PER_S : watched_s;
    return true;
}

static void list_lost_kinds(const struct recovery_terms *terms)
{
    struct vec findings;
    vec_init(&findings, sizeof(struct recovery_finding), UINT32_MAX);
    if (review.finding.answer.state == RECOVERY_NEVER) {
        lost_calls_list(terms, flows_at(terms->flows, 1), &findings);
        CHECK(findings.count > 0);
    }
    lost_kinds[0] = '\0';
    for (uint32_t i = 0; i < findings.count; i++) {
        const struct recovery_finding *finding = vec_at(&findings, i);
        const size_t used = strlen(lost_kinds);
        (void)snprintf(lost_kinds + used, sizeof(lost_kinds) - used, "%s%s", finding->kind->name,
                       finding->answer.state == RECOVERY_NEVER ? ";" : "?");
    }
    vec_release(&findings);
}

static enum recovery_state state_of(struct story told)
{
    static const int64_t up_since_ns[4];
    static struct spec_group groups[] = {{.name = "worker", .count = 2},
                                         {.name = "east", .first = 2, .count = 1},
                                         {.name = "west", .first = 3, .count = 1}};
    static struct spec_load load = {.executor = SPEC_CONSTANT_ARRIVAL_RATE,
                                    .duration_ns = INT64_MAX};
    static struct spec_check check = {.word = SPEC_EVENTUALLY};
    const struct run_spec spec = {.loads = &load,
                                  .load_count = 1,
                                  .groups = groups,
                                  .group_count = 3,
                                  .checks = &check,
                                  .check_count = told.has_limit,
                                  .known_count = told.has_known_bug,
                                  .limit_ns = told.until_s * NS_PER_S};
    const struct recovery_terms terms = {&spec, runs, START_S * NS_PER_S, 30 * NS_PER_S,
                                         .ratio_millionths = UNITS_RATIO_ONE};
    story = told;
    reference_count = 0;
    watched_s = told.until_s;
    struct flow_branches branches = {.is_final[FLOW_AS_WRITTEN] = told.is_final};
    for (struct flows *flows = runs; flows < runs + ARRAY_COUNT(runs); flows++) {
        flows_init(flows);
        flows->seed = told.seed;
        flows->up_since_ns = up_since_ns;
        flows->branches = &branches;
    }
    record(runs, spec.limit_ns, true);
    has_resumed = call_review_has_resumed(&terms, flows_at(terms.flows, 1));
    do {
        review = call_review_of(&terms, flows_at(terms.flows, 1));
    } while (serve(&branches));
    list_lost_kinds(&terms);
    const struct call_kind *named =
        review.finding.kind != NULL ? review.finding.kind : review.rare[0];
    (void)snprintf(kind, sizeof(kind), "%s", named != NULL ? named->name : "");
    CHECK_EQUAL(branches.wanted_ns, 0); /* the review has requested all that the list needs */
    for (struct flows *flows = runs; flows < runs + ARRAY_COUNT(runs); flows++) {
        flows_release(flows);
        flows->branches = nullptr;
    }
    return review.finding.answer.state;
}

static const struct thread pages = {"GET page", .burst = 9};
static const struct thread dead = {"BRPOP jobs", .fate = DIES};

static bool fails(struct thread one, struct thread other)
{
    const enum recovery_state state = state_of((struct story){115, .threads = {one, other}});
    CHECK(state == RECOVERY_NEVER || state == RECOVERY_IN_TIME);
    return state == RECOVERY_NEVER;
}

TEST(call_review, a_silence_is_suspect_after_8_s_and_counts_after_75_or_300_s)
{
    CHECK_EQUAL(state_of((struct story){37, {dead}, .is_final = true}), RECOVERY_IN_TIME);
    CHECK_EQUAL(state_of((struct story){38, {dead}, .is_final = true}), RECOVERY_UNDECIDED);
    CHECK_EQUAL(state_of((struct story){104, {dead}, true, .has_limit = true}), RECOVERY_UNDECIDED);
    CHECK_EQUAL(state_of((struct story){105, {dead}, true, .has_limit = true}), RECOVERY_NEVER);
    CHECK_EQUAL(state_of((struct story){329, {dead}, .is_final = true}), RECOVERY_UNDECIDED);
    CHECK_EQUAL(state_of((struct story){330, {dead}, .is_final = true}), RECOVERY_NEVER);
}

TEST(call_review, a_longer_run_measures_a_slow_retry_unless_the_user_wrote_a_limit)
{
    const struct thread slow = {"BRPOP jobs", DIES, .resumes_s = 200};
    CHECK(!fails(slow, pages));
    CHECK_EQUAL(review.resumed_ns, 200 * NS_PER_S);
    CHECK_EQUAL(state_of((struct story){50, {slow}, .has_limit = true}), RECOVERY_NEVER);
    CHECK_EQUAL(watched_s, 115);
}

TEST(call_review, a_healthy_hop_needs_no_second_run)
{
    CHECK(!fails(pages, (struct thread){"CREATE", .ends_s = 5}));
    CHECK(reference_count == 0 && has_resumed && review.resumed_ns == 0);
}

TEST(call_review, calls_that_also_end_without_faults_are_exempt)
{
    CHECK(!fails(pages, (struct thread){"SET cache", DIES, .ends_s = 40}));
    CHECK(reference_count == 1 && review.rare_count == 0);
}

TEST(call_review, busier_calls_hide_no_kind)
{
    CHECK(fails(pages, (struct thread){"GET flags", DIES, .period_s = 15}));
    CHECK_TEXT(kind, "GET flags");
    CHECK(!has_resumed);
    CHECK(fails((struct thread){"BRPOP jobs", .burst = 9, .values = 5},
                (struct thread){"BRPOP jobs0", .fate = DIES}));
    CHECK_TEXT(kind, "BRPOP jobs0");
    CHECK(fails((struct thread){"GET app:", .burst = 9, .values = 1000000},
                (struct thread){"GET app:flags", DIES, .period_s = 5}));
    CHECK_TEXT(kind, "GET app:flags");
}

TEST(call_review, a_rare_caller_must_miss_three_turns_or_is_only_named)
{
    const struct thread job = {"RPUSH reports", DIES, .period_s = 40};
    CHECK_EQUAL(state_of((struct story){149, {job}, true, .has_limit = true}), RECOVERY_IN_TIME);
    CHECK_TEXT(kind, "RPUSH reports");
    CHECK_EQUAL(state_of((struct story){150, {job}, true, .has_limit = true}), RECOVERY_UNDECIDED);
    CHECK_EQUAL(state_of((struct story){161, {job}, true, .has_limit = true}), RECOVERY_NEVER);
    CHECK_EQUAL(state_of((struct story){115, .threads = {job}}), RECOVERY_NEVER);
    CHECK(!fails((struct thread){"RPUSH reports", DIES, .period_s = 3600}, (struct thread){0}));
    CHECK(review.is_unused);
}

TEST(call_review, worse_replies_do_not_count)
{
    CHECK(fails(dead, (struct thread){dead.name, APPEARS, .reply = CALL_FAILED}));
    CHECK(fails(dead, (struct thread){dead.name, APPEARS, .reply = CALL_EMPTY}));
    CHECK(!fails((struct thread){dead.name, DIES, .reply = CALL_EMPTY},
                 (struct thread){dead.name, .fate = APPEARS}));
}

TEST(call_review, a_subscription_must_be_restored_on_some_member)
{
    const struct thread lost = {"SUBSCRIBE alerts", DIES, .reply = CALL_HELD};
    CHECK(fails(lost, pages));
    CHECK(fails(lost, (struct thread){lost.name, .reply = CALL_HELD, .worker = 1}));
    CHECK(!fails(lost, (struct thread){lost.name, APPEARS, .reply = CALL_HELD, .store = 1}));
}

TEST(call_review, calls_may_move_to_another_caller_port_or_value)
{
    CHECK(!fails(dead, (struct thread){dead.name, APPEARS, .worker = 1}));
    CHECK(!fails(dead, (struct thread){dead.name, APPEARS, .store = 1}));
    CHECK(fails(dead, (struct thread){"INFO", APPEARS, .store = 1}));
    const struct thread beat = {"HSET worker:abc:beat", .fate = DIES};
    CHECK(!fails(beat, (struct thread){"HSET worker:xyz:beat", .fate = APPEARS}));
    CHECK(!fails(beat, (struct thread){"HSET worker:xyz:beat", APPEARS, .store = 1}));
    CHECK(fails(beat, (struct thread){"HSET worker:xyz:beat", .fate = LIVES}));
}

TEST(call_review, a_rare_duty_may_move_to_a_busier_hop_whose_calls_are_regular)
{
    const struct thread duty = {"WITH jobs", DIES, .period_s = 30};
    const struct thread poll = {duty.name, .period_s = 2, .store = 1};
    const struct thread heir = {duty.name, APPEARS, .period_s = 30, .store = 1};
    CHECK_EQUAL(state_of((struct story){115, .threads = {duty, poll, heir}}), RECOVERY_IN_TIME);
    CHECK(fails(duty, poll));
    /* Random calls of the same name can hide the loss by chance, but mostly must not. */
    uint32_t hidden = 0;
    for (uint64_t seed = 1; seed <= 100; seed++) {
        const struct thread random = {duty.name, .period_s = 2, .store = 1, .is_random = true};
        hidden += state_of((struct story){115, {duty, random}, .seed = seed}) != RECOVERY_NEVER;
    }
    CHECK(hidden <= 33);
}

TEST(call_review, a_kind_must_keep_three_quarters_of_its_rate)
{
    CHECK(fails(dead, (struct thread){dead.name, .burst = 1}));
    CHECK(!fails(dead, (struct thread){dead.name, .burst = 2}));
}

TEST(call_review, unparsed_data_fails_only_if_it_has_ended)
{
    const struct thread data = {CALL_VERB_UNPARSED, DIES, .reply = CALL_DATA, .size = 200,
                                .burst = 9};
    struct thread ping = {data.name, .period_s = 5, .reply = CALL_DATA, .size = 64,
                          .is_ping = true};
    CHECK(fails(data, ping));
    CHECK(!fails(data, (struct thread){data.name, .reply = CALL_DATA, .size = 65}));
    ping.fate = DIES;
    CHECK(!fails(ping, (struct thread){0}));
}

TEST(call_review, random_healthy_callers_never_fail)
{
    uint32_t prolonged = 0;
    for (uint64_t seed = 1; seed <= 400; seed++) {
        struct rng rng = rng_keyed(seed, 2, 0, 0);
        struct story told = {115, .seed = seed, .has_limit = seed % 2 == 0};
        for (uint32_t i = 0; i < THREADS_MAX; i++) {
            struct thread *thread = &told.threads[i];
            *thread = (struct thread){(const char *[]){"GET a:", "GET b:", "SET a:", "DEL c"}[i],
                                      DIES, .resumes_s = 30, .is_random = true};
            thread->period_s = INT64_C(1) << rng_below(&rng, 7);
            thread->burst = (1U << rng_below(&rng, 5)) - 1;
            thread->values = (1U << rng_below(&rng, 7)) - 1;
            thread->worker = (uint16_t)rng_below(&rng, 2);
        }
        CHECK_EQUAL(state_of(told) == RECOVERY_IN_TIME ? 0 : (int64_t)seed, 0);
        prolonged += watched_s > told.until_s;
    }
    CHECK(prolonged > 0); /* chance did raise suspicions */
}

TEST(call_review, the_kinds_of_a_hop_are_capped)
{
    struct flows flows;
    flows_init(&flows);
    const uint32_t index = flows_add(&flows, &(struct request_flow){.role = FLOW_HOP});
    struct request_flow *hop = vec_at(&flows.items, index);
    for (uint32_t i = 0; i < 30 * 30 * 30; i++) {
        char name[CALL_NAME_SIZE];
        (void)snprintf(name, sizeof(name), "GET %u:%u:%u", i % 30, i / 30 % 30, i / 900);
        hop_call_add(hop, (struct call_words){.name = name}, (struct hop_call){0});
    }
    hop_call_add(hop, (struct call_words){.name = "SET late"}, (struct hop_call){0});
    CHECK(hop_kind_like(hop, &(struct call_kind){.name = "SET"}) != NULL);
    CHECK(hop_kind_is_value(hop, &(struct call_kind){.name = "GET 1:1:29"}));
    CHECK(!hop_kind_is_value(hop, &(struct call_kind){.name = "GET 1"}));
    flows_release(&flows);
}

static const char *lost_in(struct story told)
{
    CHECK_EQUAL(state_of(told), RECOVERY_NEVER);
    return lost_kinds;
}

static const struct thread flags = {"GET flags", .fate = DIES};

TEST(call_review, each_lost_kind_is_listed_once)
{
    const struct thread jobs = {"GET jobs", .fate = LIVES};
    const struct thread ids = {"GET ", DIES, .values = 1000000};
    const struct thread replica = {flags.name, .worker = 1};
    CHECK_TEXT(lost_in((struct story){115, .threads = {flags, jobs}}), "GET flags;");
    CHECK_TEXT(lost_in((struct story){115, .threads = {flags, replica}}), "GET flags;");
    CHECK_TEXT(lost_in((struct story){115, .threads = {flags, dead}}), "BRPOP jobs;GET flags;");
    CHECK_TEXT(lost_in((struct story){115, .threads = {dead, flags}}), "BRPOP jobs;GET flags;");
    CHECK_TEXT(lost_in((struct story){115, .threads = {flags, ids}}), "GET;GET flags;");
}

TEST(call_review, a_known_bug_hides_no_rarer_kind)
{
    const struct thread job = {"GET reports", DIES, .period_s = 40};
    struct story told = {115, {flags, job}, .has_limit = true};
    CHECK_TEXT(lost_in(told), "GET flags;");
    told.has_known_bug = true;
    CHECK_TEXT(lost_in(told), "GET flags;GET reports;");
    told.until_s = 150;
    told.is_final = true;
    CHECK_TEXT(lost_in(told), "GET flags;GET reports?");
}

TEST(call_review, random_keys_give_the_same_list_in_each_seed)
{
    const struct thread users = {"HGET user:", DIES, .period_s = 2, .values = 20,
                                 .is_random = true};
    const struct thread noise = {"GET page:", .period_s = 2, .values = 20, .is_random = true};
    for (uint64_t seed = 1; seed <= 20; seed++) {
        CHECK_TEXT(lost_in((struct story){
                       115, {users, flags, noise}, .seed = seed, .has_known_bug = seed % 2 == 0}),
                   "GET flags;HGET user;");
    }
}
