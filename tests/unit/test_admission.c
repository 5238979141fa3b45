/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Admission control of the model `server`: token buckets, by the worked example of Amazon API
 * Gateway, and priorities, by Netflix's curve and Google's SRE book. */
#include "tests/unit/server_lab.h"

#include "models/server/bucket.h"
#include "models/server/shed.h"
#include "tests/unit/harness.h"

#define DETERMINISTIC "serviceTime: 10ms, serviceLaw: deterministic, uses: time, servers: 1000"

struct gate {
    struct sq_env env; /* first */
    sq_time now;
};

static sq_time gate_now(struct sq_env *env)
{
    return ((struct gate *)env)->now;
}

static void *gate_realloc(struct sq_env *, void *pointer, size_t size)
{
    return realloc(pointer, size);
}

static const struct sq_clock_ops gate_clock = {.monotonic = gate_now};
static const struct sq_mem_ops gate_memory = {.realloc = gate_realloc};

/* ------------------------------------------------------------------------------------- tokens */

/* So many requests, evenly from one time to another (in ms) or all at once. */
struct wave {
    uint32_t count;
    int64_t from;
    int64_t to;
};

/* "Given a burst limit of 5,000 and an account-level rate limit of 10,000 requests per second"
 * (Amazon API Gateway, "Throttling requests to your HTTP API"): its five examples. */
TEST(admission, a_bucket_lets_in_what_amazons_examples_say)
{
    static const struct {
        struct wave waves[4];
        uint32_t admitted;
    } examples[] = {
        {{{10000, 0, 1000}}, 10000},
        {{{10000, 0, 0}}, 5000},
        {{{5000, 0, 0}, {5000, 1, 1000}}, 10000},
        {{{5000, 0, 0}, {5000, 100, 100}}, 6000},
        {{{5000, 0, 0}, {1000, 100, 100}, {4000, 101, 1000}}, 10000},
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(examples); i++) {
        struct gate gate = {.env = {.clock = &gate_clock, .mem = &gate_memory}};
        struct buckets buckets;
        uint32_t admitted = 0;
        buckets_init(&buckets, 10000000, 5000);
        for (const struct wave *wave = examples[i].waves; wave->count > 0; wave++) {
            for (uint32_t k = 0; k < wave->count; k++) {
                gate.now =
                    wave->from * NS_PER_MS + (wave->to - wave->from) * NS_PER_MS * k / wave->count;
                admitted += buckets_take(&buckets, &gate.env, 0) == 0;
            }
        }
        CHECK_EQUAL(admitted, examples[i].admitted);
        free(buckets.all);
    }
}

/* 3 a second: no token is lost to rounding, and none comes early. */
TEST(admission, a_token_is_there_when_it_was_promised)
{
    struct gate gate = {.env = {.clock = &gate_clock, .mem = &gate_memory}};
    struct buckets buckets;
    buckets_init(&buckets, 3000, 2);
    CHECK_EQUAL(buckets_take(&buckets, &gate.env, 0), 0);
    for (int64_t token = 0; token < 3000; token++) {
        CHECK_EQUAL(gate.now, (token * NS_PER_S + 2) / 3);
        CHECK_EQUAL(buckets_take(&buckets, &gate.env, 0), 0);
        const sq_time wait = buckets_take(&buckets, &gate.env, 0);
        gate.now += wait - 1;
        CHECK_EQUAL(buckets_take(&buckets, &gate.env, 0), 1);
        gate.now++;
    }
    free(buckets.all);
}

TEST(admission, every_owner_has_a_bucket_of_its_own)
{
    struct gate gate = {.env = {.clock = &gate_clock, .mem = &gate_memory}};
    struct buckets buckets;
    buckets_init(&buckets, 2000, 0);
    for (uint32_t round = 0; round < 3; round++) {
        for (uint32_t i = 0; i < 100; i++) {
            CHECK_EQUAL(buckets_take(&buckets, &gate.env, i * 7919 % 100) == 0, round < 2);
        }
    }
    CHECK_EQUAL(buckets.count, 100);
    free(buckets.all);
}

/* A token each 100 ms, and requests at 0, 10, ... ms: the second and third are told when the next
 * one comes, and the second takes it. Who does not listen asks again at once, in vain. */
TEST(admission, who_finds_no_token_is_told_when_there_will_be_one)
{
    static const struct {
        const char *pushback;
        int64_t completed_ms[3];
    } rows[] = {{"exact", {10, 110, 100}}, {"ignore", {10, 10, 20}}};
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        char load[512];
        struct lab lab;
        snprintf(
            load, sizeof(load),
            "{executor: constant-arrival-rate, rate: 100/s, arrivals: uniform, duration: 30ms, "
            "workload: {recordCount: 1, readProportion: 100%%, updateProportion: 0%%}, client: "
            "{retry: {pushback: %s}}}",
            rows[i].pushback);
        REQUIRE(lab_run(&lab,
                        (struct lab_options){.server = DETERMINISTIC ", rate: 10, burst: 1",
                                             .load = load,
                                             .limit_s = 2,
                                             .attempts = 2},
                        NULL));
        REQUIRE(lab.count == 3);
        for (uint32_t k = 0; k < 3; k++) {
            CHECK_EQUAL(lab.operations[k].completed, rows[i].completed_ms[k] * NS_PER_MS);
            CHECK_EQUAL(lab.operations[k].status == SQ_OK, k == 0 || (k == 1 && i == 0));
        }
        lab_free(&lab);
    }
}

/* Eight clients ask 10 times a second each: 5 a second each are 40. */
TEST(admission, clients_can_have_their_own_rate)
{
    static const char *const servers[] = {DETERMINISTIC ", rate: 5/s, burst: 1", DETERMINISTIC
                                          ", rate: 5/s, burst: 1, ratePerClient: true"};
    for (uint32_t i = 0; i < ARRAY_COUNT(servers); i++) {
        struct lab lab;
        REQUIRE(lab_run(&lab,
                        (struct lab_options){
                            .server = servers[i],
                            .load = "{executor: constant-arrival-rate, rate: 80/s, arrivals: "
                                    "uniform, workload: {recordCount: 1, readProportion: 100%, "
                                    "updateProportion: 0%}, client: {count: 8, callers: 8}}",
                            .limit_s = 100},
                        NULL));
        CHECK(fabs(lab_goodput(&lab, 0, 99) * 80 - (i == 0 ? 5 : 40)) < 0.1);
        lab_free(&lab);
    }
}

/* ----------------------------------------------------------------------------------- priorities */

/* "At 35%, it's still in the mid-90s. If the system continues to degrade, we hit priority 50 at 80%
 * exceeded and then eventually 10 at 95%" (Netflix' gateway, whose priorities go from 100, the
 * least important, to 1). */
TEST(admission, the_bar_rises_as_at_netflix)
{
    static const struct {
        uint32_t overload;
        int32_t threshold;
    } points[] = {{0, 100}, {35, 95}, {80, 50}, {95, 12}, {100, 0}};
    const struct shedding shedding = {SHED_CUBIC, 300, 400};
    for (uint32_t i = 0; i < ARRAY_COUNT(points); i++) {
        const int32_t bar = shed_bar(&shedding, 300 + points[i].overload);
        CHECK(abs(100 - bar / 10000 - points[i].threshold) <= 3);
    }
    CHECK_EQUAL(shed_bar(&shedding, 299), -1);
    CHECK_EQUAL(shed_bar(&(struct shedding){SHED_CUBIC, 0, 0}, UINT32_MAX), -1);
}

/* A hundred requests that stay: so many are let in of each priority. Linear are the SRE book's
 * "higher thresholds for higher criticalities". */
static uint32_t admitted_by(const char *groups, const char *client, const struct sq_model *extra)
{
    char load[512];
    struct lab lab;
    uint32_t refused = 0;
    snprintf(load, sizeof(load),
             "{executor: constant-arrival-rate, rate: 100/s, arrivals: uniform, duration: 1s, "
             "workload: {recordCount: 1, readProportion: 100%%, updateProportion: 0%%}, client: "
             "{%s}}",
             client);
    if (!lab_run(&lab,
                 (struct lab_options){.groups = groups, .load = load, .limit_s = 5, .extra = extra},
                 NULL)) {
        lab_free(&lab);
        return UINT32_MAX;
    }
    CHECK_EQUAL(lab.count, 100);
    for (uint32_t i = 0; i < lab.count; i++) {
        refused += lab.operations[i].status == SQ_E_OVERLOADED;
    }
    lab_free(&lab);
    return 100 - refused;
}

static uint32_t admitted(const char *groups, const char *client)
{
    return admitted_by(groups, client, NULL);
}

#define GROUP(name, model, options, client)                                                        \
    "    - {name: " name ", model: " model ", nodes: 1, options: {" options "}" client             \
    ", host: {cores: 100, cpu: {perMessage: 0s, perByte: 0ns, perOperation: 0s, perTimer: 0s}}}\n"
#define SHEDS(law)                                                                                 \
    GROUP(                                                                                         \
        "back", "server",                                                                          \
        "serviceTime: 1h, uses: time, servers: 1000, shedFrom: 10, shedUntil: 40, shedLaw: " law,  \
        "")
#define PATIENT ", client: {target: back, deadline: 2h, timeout: 2h, retry: {maxAttempts: 1}}"

TEST(admission, the_least_important_are_shed_first)
{
    static const char *const priorities[] = {"priority: sheddable", "priority: sheddable-plus", "",
                                             "priority: critical-plus"};
    static const uint32_t linear[] = {10, 20, 30, 40};
    static const uint32_t cubic[] = {10, 31, 37, 40};
    for (uint32_t i = 0; i < ARRAY_COUNT(priorities); i++) {
        CHECK_EQUAL(admitted("system:\n  groups:\n" SHEDS("linear"), priorities[i]), linear[i]);
        CHECK_EQUAL(admitted("system:\n  groups:\n" SHEDS("cubic"), priorities[i]), cubic[i]);
    }
}

/* "If a backend receives request A and, as part of executing that request, issues outgoing request
 * B and request C to other backends, request B and request C will use the same criticality as
 * request A by default" (SRE book, chapter 21). */
TEST(admission, a_priority_goes_through_all_tiers)
{
#define FRONT(model, options)                                                                      \
    "system:\n  groups:\n" GROUP("front", model, options, PATIENT) SHEDS("linear")
    static const char *const fronts[] = {
        FRONT("server", "target: back, serviceTime: 1us, servers: 1000"),
        FRONT("proxy", "target: back"),
        FRONT("cache", "target: back"),
        FRONT("balancer", "target: back, checkInterval: 0s"),
        FRONT("publisher", "target: back"),
        FRONT("pool", "target: back"),
        FRONT("scatter", "target: back"),
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(fronts); i++) {
        CHECK_EQUAL(admitted(fronts[i], "priority: sheddable"), 10);
        CHECK_EQUAL(admitted(fronts[i], "priority: critical-plus"), 40);
    }
    CHECK_EQUAL(admitted("system:\n  groups:\n" GROUP("front", "proxy", "target: back",
                                                      ", client: {target: back, deadline: 2h, "
                                                      "timeout: 2h, retry: {maxAttempts: 1}, "
                                                      "priority: sheddable-plus}") SHEDS("linear"),
                         "priority: critical-plus"),
                20);
}

static void pass_back(struct sq_env *env, void *argument, enum sq_status status, const void *,
                      size_t)
{
    env->call->reply(env, *(struct sq_reply_to *)argument, status, SQ_NODE_NONE, NULL, 0);
}

static void ask_as_sheddable(struct sq_env *env, const struct sq_request *request)
{
    struct sq_reply_to *reply_to = env->mem->alloc(env, sizeof(*reply_to));
    *reply_to = request->reply_to;
    env->call->call_with(env, &(struct sq_call_options){.group = "back",
                                                        .data = request->data,
                                                        .size = request->size,
                                                        .on_reply = pass_back,
                                                        .argument = reply_to,
                                                        .has_priority = true,
                                                        .priority = SQ_PRIORITY_SHEDDABLE});
}

static enum sq_status boot(struct sq_env *)
{
    return SQ_OK;
}

/* The struct of a plug-in of version 4 ends before the priority: what is there means nothing. */
TEST(admission, a_model_can_say_how_important_a_call_is_since_version_5)
{
    static const uint32_t counts[] = {30, 10};
    for (uint32_t i = 0; i < ARRAY_COUNT(counts); i++) {
        const struct sq_model model = {.abi_version = 4 + i,
                                       .size = sizeof(model),
                                       .name = "own",
                                       .version = "1",
                                       .boot = boot,
                                       .request = ask_as_sheddable};
        CHECK_EQUAL(admitted_by(FRONT("own", ""), "", &model), counts[i]);
    }
}
