/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Presets compared with the specifications that they are named after, in full simulations. Each
 * scenario runs in format version 2, and as a stored scenario of version 1. */
#include "sim/base/base.h"
#include "sim/base/units.h"
#include "sim/run.h"
#include "tests/unit/planned.h"

#include <stdio.h>

struct outcome_of {
    double answered; /* share of the operations */
    double sends;    /* for each operation */
};

/* A run that has ended; NULL: stderr says what is wrong with the scenario. */
static struct world *play(struct planned *planned, uint32_t version, const char *body)
{
    char text[4096];
    snprintf(text, sizeof(text), "squall: %u\nname: t\n%s", version, body);
    if (!planned_open(planned, text, NULL, &planned_catalog)) {
        return NULL;
    }
    struct world *world = world_new();
    world_reset(world, &planned->plan.cells[0].spec, 1, NULL);
    world_run(world, INT64_MAX, UINT64_MAX);
    return world;
}

/* Operations from `from_s` on, of one run. */
static struct outcome_of run(uint32_t version, const char *body, double from_s)
{
    struct planned planned;
    struct outcome_of result = {-1, -1};
    struct world *world = play(&planned, version, body);
    if (world == NULL) {
        return result;
    }
    const struct vec *operations = &world->history.operations;
    uint32_t all = 0;
    uint32_t answered = 0;
    uint32_t sends = 0;
    for (uint32_t i = 0; i < operations->count; i++) {
        const struct sq_operation *operation = vec_at(operations, i);
        if (operation->load == 0 && (double)operation->intended >= from_s * NS_PER_S) {
            all++;
            answered += operation->outcome == SQ_OUTCOME_OK ? 1 : 0;
            sends += operation->attempts;
        }
    }
    result = (struct outcome_of){(double)answered / all, (double)sends / all};
    world_free(world);
    planned_close(&planned);
    return result;
}

/* Every answer takes 0.7 s, and there is room for all. */
#define SLOW_SERVER                                                                                \
    "time: {limit: 40s}\n"                                                                         \
    "system: {model: server, nodes: 3, options: {serviceTime: 700ms, serviceLaw: deterministic, "  \
    "servers: 100, uses: time}}\n"                                                                 \
    "load: {a: {rate: 1/s, arrivals: uniform, duration: 30s}}\n"

/* Busy to six tenths, and stopped from 5 s to 15 s. */
#define FROZEN_SERVER                                                                              \
    "time: {limit: 60s}\n"                                                                         \
    "system:\n  model: server\n  nodes: 1\n"                                                       \
    "  options: {serviceTime: 3333333ns, serviceLaw: exponential, queueLimit: 600, onFull: "       \
    "reject}\n"                                                                                    \
    "  host: {queue: {limit: 1000000}, cpu: {perMessage: 0s, perByte: 0ns, perTimer: 0s}}\n"       \
    "load: {a: {rate: 180/s}}\n"                                                                   \
    "faults: [{name: freeze, kind: NodeChaos, action: pause, mode: all, at: 5s, duration: 10s}]\n"

/* A44, "key differences": gRPC has no time-out of an attempt. A6: UNAVAILABLE alone is retried. */
TEST(client_specifications, grpc_sends_nothing_again_that_was_slow)
{
    static const char frozen[] =
        FROZEN_SERVER "client: {deadline: 10s, timeout: 1s, lateAnswers: ignore, retry: {preset: "
                      "%s}}\n";
    char body[1024];
    for (uint32_t version = 1; version <= 2; version++) {
        snprintf(body, sizeof(body), frozen, "grpc");
        struct outcome_of grpc = run(version, body, 40);
        CHECK(grpc.answered > 0.99);
        CHECK(grpc.sends == 1);
    }
    snprintf(body, sizeof(body), frozen, "grpc, retryOn: [timeout, overloaded]");
    CHECK(run(2, body, 40).answered < 0.5);
}

/* A6: after hedgingDelay two attempts are outstanding, and slowness is no failure. */
TEST(client_specifications, grpc_hedges_slow_attempts_and_waits_for_them)
{
    static const char body[] =
        SLOW_SERVER "client: {route: random, deadline: 10s, retry: {preset: grpc-hedging}}\n";
    const struct outcome_of now = run(2, body, 1);
    const struct outcome_of before = run(1, body, 1);
    CHECK(now.answered == 1);
    CHECK(now.sends == 2);
    CHECK(before.answered < 0.15);
}

/* A6: "Values greater than 5 are treated as 5 without being considered a validation error." */
TEST(client_specifications, grpc_makes_five_attempts_at_most)
{
    static const char body[] =
        "time: {limit: 30s}\nsystem: {model: server, nodes: 1}\nload: {a: {rate: 1/s, duration: "
        "20s}}\n"
        "client: {timeout: 100ms, deadline: 20s, retry: {preset: grpc, maxAttempts: 10, "
        "initialBackoff: 10ms, maxBackoff: 10ms}}\n"
        "faults: [{name: down, kind: NodeChaos, action: kill, at: 0s, duration: forever}]\n";
    CHECK(run(2, body, 0.1).sends == 5);
    CHECK(run(1, body, 0.1).sends == 10);
}

/* Envoy resets the stream, botocore raises ReadTimeoutError, resilience4j cancels the call. */
TEST(client_specifications, who_has_hung_up_hears_no_answer)
{
    static const char *const presets[] = {"none", "envoy", "aws-standard", "resilience4j"};
    for (uint32_t i = 0; i < ARRAY_COUNT(presets); i++) {
        char body[1024];
        snprintf(body, sizeof(body),
                 SLOW_SERVER "client: {timeout: 500ms, deadline: 10s, retry: {preset: %s, "
                             "maxAttempts: 3}}\n",
                 presets[i]);
        CHECK(run(2, body, 1).answered == 0);
        CHECK(run(1, body, 1).answered == 1);
    }
}

/* Route timeout of 15s, read_timeout of 60s: nobody gives up after 700ms of his own accord. */
TEST(client_specifications, presets_wait_as_long_as_their_libraries)
{
    static const char *const presets[] = {"envoy", "aws-standard", "resilience4j", "grpc",
                                          "istio", "linkerd",      "finagle",      "dotnet"};
    for (uint32_t i = 0; i < ARRAY_COUNT(presets); i++) {
        char body[1024];
        snprintf(body, sizeof(body), SLOW_SERVER "client: {retry: {preset: %s}}\n", presets[i]);
        const struct outcome_of outcome = run(2, body, 1);
        CHECK(outcome.answered == 1);
        CHECK(outcome.sends == 1);
    }
}

/* HTTP 500: the AWS SDKs, Envoy's 5xx and resilience4j send the request again; gRPC's example does
 * not. */
TEST(client_specifications, errors_of_the_server_are_retried_by_those_who_do)
{
    static const struct {
        const char *preset;
        bool is_retried;
    } rows[] = {{"aws-standard", true}, {"envoy", true}, {"resilience4j", true}, {"grpc", false}};
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        char body[1024];
        snprintf(body, sizeof(body),
                 "time: {limit: 20s}\nsystem: {model: sqlite-single, nodes: 1}\n"
                 "load: {a: {rate: 20/s}}\nclient: {retry: {preset: %s}}\n"
                 "faults: [{name: disk, kind: IOChaos, action: fault, methods: [write, fsync], "
                 "percent: 5%%, between: [1s, 20s]}]\n",
                 rows[i].preset);
        const struct outcome_of now = run(2, body, 1);
        CHECK(rows[i].is_retried ? now.answered > 0.9 : now.answered < 0.9);
        CHECK(rows[i].is_retried || now.sends == 1);
        CHECK(run(1, body, 1).answered < 0.9);
    }
}

/* Istio's retry.go: connect-failure and refused-stream, and until 1.23 the status code 503. */
TEST(client_specifications, istio_retries_what_no_application_has_seen)
{
    static const char load[] = "load: {a: {rate: 50/s, duration: 10s}}\ntime: {limit: 20s}\n"
                               "client: {callers: 1, retry: {preset: %s}}\n%s";
    static const char full_host[] =
        "system: {model: server, nodes: 1, host: {queue: {limit: 1, onFull: reject}, cpu: "
        "{perMessage: 50ms}}}\n";
    static const char full_server[] = "system: {model: server, nodes: 1, options: {serviceTime: "
                                      "100ms, uses: time, queueLimit: 1, onFull: reject}}\n";
    static const char down[] =
        "system: {model: server, nodes: 1}\n"
        "faults: [{name: down, kind: NodeChaos, action: kill, at: 0s, duration: forever}]\n";
    static const struct {
        const char *preset;
        const char *system;
        bool is_retried;
    } rows[] = {{"istio", full_host, true},
                {"istio", full_server, false},
                {"istio-503", full_server, true},
                {"istio", down, true},
                {"none", full_host, false}};
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        char body[1024];
        snprintf(body, sizeof(body), load, rows[i].preset, rows[i].system);
        const struct outcome_of outcome = run(2, body, 0.1);
        CHECK(outcome.answered < 0.9);
        CHECK(rows[i].is_retried ? outcome.sends > 1.5 : outcome.sends == 1);
        CHECK(outcome.sends <= 3);
    }
}

/* A third of the answers are errors: what the budget allows is retried until it is answered, and
 * that is ten retries a second and a fifth of the rest. */
TEST(client_specifications, linkerd_retries_errors_as_far_as_its_budget_goes)
{
    static const char body[] =
        "time: {limit: 60s}\nload: {a: {rate: %u/s, duration: 50s}}\n"
        "system: {model: server, nodes: 1, options: {serviceTime: 1ms, errors: 33%%}}\n"
        "client: {callers: 1, retry: {preset: linkerd}}\n";
    char text[1024];
    snprintf(text, sizeof(text), body, 10);
    CHECK(run(2, text, 0).answered == 1);
    snprintf(text, sizeof(text), body, 300);
    const struct outcome_of outcome = run(2, text, 10);
    CHECK(outcome.sends > 1.19 && outcome.sends < 1.24); /* 300 + 60 + 10 a second */
    CHECK(outcome.answered > 0.79 && outcome.answered < 0.83);
}

/* RateLimiterConstants.cs: 1000 permits and no queue. HystrixThreadPoolProperties.java: 10 threads,
 * and no queue. */
TEST(client_specifications, who_has_no_permit_left_fails_at_once)
{
    static const struct {
        const char *preset;
        double permits;
    } rows[] = {{"dotnet", 1000}, {"hystrix", 10}};
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        char body[1024];
        snprintf(body, sizeof(body),
                 "time: {warmup: 0s, limit: 5s}\nload: {a: {operations: 1500}}\n"
                 "system: {model: server, nodes: 1, options: {serviceTime: 500ms, serviceLaw: "
                 "deterministic, servers: 2000, uses: time}}\n"
                 "client: {callers: 1, retry: {preset: %s}}\n",
                 rows[i].preset);
        const struct outcome_of outcome = run(2, body, 0);
        CHECK(outcome.answered == rows[i].permits / 1500);
        CHECK(outcome.sends == rows[i].permits / 1500);
    }
}

/* Envoy has three retries at a time in each proxy: 180 proxies together have enough to keep a
 * server busy with them, one has not. */
TEST(client_specifications, each_caller_has_a_budget_of_its_own)
{
    static const char body[] = FROZEN_SERVER
        "client: {count: 180, deadline: 10s, timeout: 1s, retry: {preset: envoy}%s}\n";
    char own[1024];
    char common[1024];
    snprintf(own, sizeof(own), body, "");
    snprintf(common, sizeof(common), body, ", callers: 1");
    CHECK(run(2, own, 40).answered < 0.1);
    CHECK(run(2, common, 40).answered > 0.99);
    CHECK(run(1, own, 40).answered > 0.99);
}

static int64_t median_latency(uint32_t version)
{
    struct planned planned;
    struct world *world =
        play(&planned, version,
             "time: {warmup: 1s, limit: 6s}\n"
             "system: {model: server, nodes: 1, options: {serviceTime: 1us}}\n"
             "network: {clients: {latency: 50ms, jitter: 50ms}}\nload: {a: {rate: 1000/s}}\n"
             "client: {timeout: 2s, deadline: 2s, count: 1000}\n");
    if (world == NULL) {
        return -1;
    }
    const struct vec *operations = &world->history.operations;
    int64_t median_ns = 0;
    for (uint32_t below = 0; below * 2 < operations->count; median_ns += NS_PER_MS) {
        below = 0;
        for (uint32_t i = 0; i < operations->count; i++) {
            const struct sq_operation *operation = vec_at(operations, i);
            below += operation->completed - operation->intended <= median_ns ? 1 : 0;
        }
    }
    world_free(world);
    planned_close(&planned);
    return median_ns;
}

/* 0 to 100 ms each way. On one connection everybody waits for the slowest message before his. */
TEST(client_specifications, a_client_waits_for_no_message_of_another)
{
    CHECK(median_latency(2) < 105 * NS_PER_MS);
    CHECK(median_latency(1) > 170 * NS_PER_MS);
}
