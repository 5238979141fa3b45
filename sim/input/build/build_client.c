/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads a caller's policy: timeouts, retries, and limits on sending. */
#include "sim/input/build/build.h"

#include "sim/input/build/build_http.h"
#include "sim/input/language.h"
#include "sim/input/lint/no_effect.h"

#include <string.h>

#define MILLION      1000000
#define MIN_RATE_MAX INT64_C(1000000000) /* per 1000 s: a million a second */

/* ------------------------------------------------------------------------------- the words */

static const struct schema_key queue_keys[] = {
    {.name = "limit",
     .type = SCHEMA_COUNT,
     .word = "unlimited",
     .initial = "0",
     .max = 100000000,
     .description = "Maximum number of queued operations. Further operations are dropped",
     .example = "100"},
    {.name = "timeout",
     .type = SCHEMA_DURATION,
     .word = "none",
     .initial = "none",
     .min = 1,
     .max = DAY,
     .description = "Maximum time that an operation waits in the client's queue. An operation that "
                    "waits longer fails with 'overloaded'",
     .example = "200ms"},
};
static const struct schema_object queue_object = OBJECT("clientQueue", queue_keys);

#define FAULTY                                                                                     \
    "[timeout, node-not-found, temporarily-unavailable, crash, not-leader, overloaded, "           \
    "connection-refused, EIO, ENOSPC]"

static const struct schema_key hedging_keys[] = {
    {.name = "enabled",
     .type = SCHEMA_BOOLEAN,
     .initial = "false",
     .description = "Enable hedged requests. With hedging, the client sends another copy of a "
                    "request while the first attempt is still waiting for a response. Hedging "
                    "cannot be combined with retries",
     .example = "true"},
    {.name = "maxAttempts",
     .type = SCHEMA_COUNT,
     .initial = "2",
     .min = 2,
     .max = 5,
     .description = "Maximum attempts per operation, including the first",
     .example = "3"},
    {.name = "hedgingDelay",
     .type = SCHEMA_DURATION,
     .initial = "50ms",
     .max = HOUR,
     .description = "Time without a response before the next attempt is sent",
     .example = "50ms"},
    {.name = "hedgingPercentile",
     .type = SCHEMA_PERCENT,
     .word = "none",
     .initial = "none",
     .description =
         "Latency percentile after which a hedged request is sent. The client measures the "
         "percentile over its last 1000 attempts and uses it instead of the fixed 'hedgingDelay', "
         "like Finagle's backup requests. The paper 'The Tail at Scale' hedges at the 95th "
         "percentile. The fixed 'hedgingDelay' applies until the client has enough latency samples "
         "to compute the percentile (20 samples for 95%)",
     .example = "95%"},
    {.name = "nonFatal",
     .form = SCHEMA_LIST,
     .type = SCHEMA_CHOICE,
     .choices = FAILURES,
     .synonyms = GRPC_STATUSES,
     .initial = "[timeout, temporarily-unavailable, crash, not-leader, overloaded, "
                "connection-refused]",
     .description =
         "Errors that trigger the next attempt immediately. Any other error ends the operation",
     .example = "[temporarily-unavailable]"},
};
static const struct schema_object hedging_object = OBJECT("hedging", hedging_keys);

#define FAILURE_ON_STATUS                                                                          \
    {.name = "failureOnStatus",                                                                    \
     .form = SCHEMA_LIST,                                                                          \
     .type = SCHEMA_TEXT,                                                                          \
     .description = "HTTP statuses that count as failures, such as 503 or 5xx. By default, "       \
                    "each status stands for one of the errors in 'failureOn'",                     \
     .example = "[5xx]"}

static const struct schema_key breaker_keys[] = {
    {.name = "enabled",
     .type = SCHEMA_BOOLEAN,
     .initial = "false",
     .description = "Enable the circuit breaker, modelled on resilience4j. After too many "
                    "failures the breaker opens, and attempts fail immediately with "
                    "'temporarily-unavailable'",
     .example = "true"},
    {.name = "scope",
     .type = SCHEMA_CHOICE,
     .choices = "attempts|retries",
     .initial = "attempts",
     .description = "Which attempts an open circuit breaker blocks: all attempts, or only retries "
                    "and hedged requests",
     .example = "retries"},
    {.name = "notPermitted",
     .type = SCHEMA_CHOICE,
     .choices = "retried|final",
     .initial = "retried",
     .description =
         "Handling of an attempt that the open circuit breaker blocks. With 'retried', the blocked "
         "attempt counts as the error 'temporarily-unavailable' and is retried after a backoff, as "
         "in resilience4j.\n      With 'final', the whole operation fails, as in .NET",
     .example = "final"},
    {.name = "slidingWindowType",
     .type = SCHEMA_CHOICE,
     .choices = "count|time",
     .initial = "count",
     .description = "Whether the circuit breaker computes its failure rate over a number of recent "
                    "calls or a number of recent seconds",
     .example = "time"},
    {.name = "slidingWindowSize",
     .type = SCHEMA_COUNT,
     .initial = "100",
     .min = 1,
     .max = 100000,
     .description = "Number of recent calls or seconds over which the circuit breaker computes its "
                    "failure rate",
     .example = "100"},
    {.name = "failureRateThreshold",
     .type = SCHEMA_PERCENT,
     .initial = "50%",
     .description = "Percentage of recent calls that must fail to open the circuit breaker",
     .example = "50%"},
    {.name = "slowCallRateThreshold",
     .type = SCHEMA_PERCENT,
     .initial = "100%",
     .description = "Percentage of recent calls that must be slow to open the circuit breaker",
     .example = "80%"},
    {.name = "slowCallDurationThreshold",
     .type = SCHEMA_DURATION,
     .initial = "1m",
     .max = DAY,
     .description = "Latency above which an attempt counts as slow",
     .example = "1s"},
    {.name = "minimumNumberOfCalls",
     .type = SCHEMA_COUNT,
     .initial = "100",
     .min = 1,
     .max = 1000000,
     .description = "Minimum number of calls in the window before the breaker can open",
     .example = "20"},
    {.name = "waitDurationInOpenState",
     .type = SCHEMA_DURATION,
     .initial = "1m",
     .min = 1,
     .max = DAY,
     .description = "Time that an open circuit breaker blocks attempts",
     .example = "5s"},
    {.name = "permittedNumberOfCallsInHalfOpenState",
     .type = SCHEMA_COUNT,
     .initial = "10",
     .min = 1,
     .max = 100000,
     .description = "Number of trial attempts that the circuit breaker allows after it has been "
                    "open (the half-open state). The results of the trial attempts decide whether "
                    "the circuit breaker closes or reopens",
     .example = "10"},
    {.name = "failureOn",
     .form = SCHEMA_LIST,
     .type = SCHEMA_CHOICE,
     .choices = FAILURES,
     .initial = FAULTY,
     .description = "Errors that count as failures. Other statuses count as successes",
     .example = "[timeout, overloaded]"},
    FAILURE_ON_STATUS,
};
static const struct schema_object breaker_object = OBJECT("circuitBreaker", breaker_keys);

static const struct schema_key limits_keys[] = {
    {.name = "maxConnections",
     .type = SCHEMA_COUNT,
     .word = "none",
     .initial = "none",
     .min = 1,
     .max = 100000000,
     .description =
         "Size of the connection pool. Each connection carries one in-flight attempt, as in "
         "HTTP/1.1, and further attempts wait for a free one. The section 'client.connection' is "
         "unrelated: it models a connection that multiplexes any number of requests",
     .example = "1024"},
    {.name = "maxPendingRequests",
     .type = SCHEMA_COUNT,
     .word = "none",
     .initial = "none",
     .min = 1,
     .max = 100000000,
     .description = "Maximum number of attempts waiting for a pooled connection. When the limit is "
                    "reached, the client fails each new attempt with the error 'overloaded' and "
                    "does not retry it",
     .example = "1024"},
    {.name = "maxRequests",
     .type = SCHEMA_COUNT,
     .word = "none",
     .initial = "none",
     .min = 1,
     .max = 100000000,
     .description = "Maximum number of in-flight attempts. When the limit is reached, the client "
                    "fails each new attempt with the error 'overloaded' and does not retry it",
     .example = "1024"},
    {.name = "maxRetries",
     .type = SCHEMA_COUNT,
     .word = "none",
     .initial = "none",
     .min = 1,
     .max = 100000000,
     .description = "Maximum number of retries that a client may have in flight or waiting in "
                    "backoff at the same time. Further retries are skipped. If the client has a "
                    "retry budget of type 'concurrency', the budget applies instead of "
                    "'maxRetries'",
     .example = "3"},
};
static const struct schema_object limits_object = OBJECT("limits", limits_keys);

static const struct schema_key pacing_keys[] = {
    {.name = "type",
     .type = SCHEMA_CHOICE,
     .choices = "none|adaptive|throttling",
     .initial = "none",
     .description =
         "Client-side rate limiter for all attempts, including first attempts. With 'adaptive', "
         "the client starts to limit its send rate at the first 'overloaded' response, as in the "
         "AWS SDKs. It uses a token bucket, and adjusts the rate with TCP's CUBIC "
         "algorithm.\n      With 'throttling', the client rejects its own requests with the "
         "probability (R - K x A) / (R + 1), as in chapter 21 of Google's SRE book. R is the "
         "number of recent requests, A is how many of them the server accepted, and K is "
         "'multiplier'",
     .example = "adaptive"},
    {.name = "multiplier",
     .type = SCHEMA_DECIMAL,
     .initial = "2",
     .min = 1000,
     .max = 1000000,
     .description = "Number of attempts that the client may send for each request that the server "
                    "accepts (limiter type 'throttling'). Google's SRE book calls it K and uses 2",
     .example = "1.1"},
    {.name = "window",
     .type = SCHEMA_DURATION,
     .initial = "2m",
     .min = NS_PER_S,
     .max = DAY,
     .description = "Time window in which the client counts its requests and how many of them the "
                    "server accepted (limiter type 'throttling'). Google's SRE book uses 2 minutes",
     .example = "2m"},
    {.name = "beta",
     .type = SCHEMA_DECIMAL,
     .initial = "0.7",
     .min = 0,
     .max = 999,
     .description = "Factor that multiplies the send rate after an 'overloaded' response "
                    "(limiter type 'adaptive')",
     .example = "0.7"},
    {.name = "scaleConstant",
     .type = SCHEMA_DECIMAL,
     .initial = "0.4",
     .min = 1,
     .max = 100000,
     .description = "Scale constant of the CUBIC algorithm that adapts the client's send rate "
                    "(limiter type 'adaptive'). The constant sets how fast the send rate recovers "
                    "after throttling",
     .example = "0.4"},
    {.name = "smoothing",
     .type = SCHEMA_DECIMAL,
     .initial = "0.8",
     .min = 1,
     .max = 1000,
     .description = "Weight of the most recent half second in the moving average of the client's "
                    "send rate (limiter type 'adaptive')",
     .example = "0.8"},
    {.name = "minRate",
     .type = SCHEMA_RATE,
     .initial = "0.5/s",
     .description = "Minimum send rate (limiter type 'adaptive')",
     .example = "0.5/s"},
};
static const struct schema_object pacing_object = OBJECT("rateLimiter", pacing_keys);

static const struct schema_key outlier_keys[] = {
    {.name = "enabled",
     .type = SCHEMA_BOOLEAN,
     .initial = "false",
     .description = "Enable outlier detection. The client temporarily stops using (ejects) a node "
                    "that keeps failing. This setting has an effect only when the load-balancing "
                    "policy ('route') is random, round-robin or least-requests",
     .example = "true"},
    {.name = "consecutiveErrors",
     .type = SCHEMA_COUNT,
     .initial = "5",
     .min = 1,
     .max = 1000000,
     .description = "Number of consecutive failed attempts after which the client temporarily "
                    "stops using (ejects) a node (like Envoy's consecutive_5xx, default 5)",
     .example = "5"},
    {.name = "interval",
     .type = SCHEMA_DURATION,
     .initial = "10s",
     .min = 1,
     .max = DAY,
     .description =
         "Time between reviews of the failing nodes that the client has stopped using (ejected). "
         "Each review readmits the nodes whose ejection has expired. If a node is not ejected, the "
         "review lowers its count of recent ejections by 1. A lower count shortens the node's next "
         "ejection (see 'baseEjectionTime'). Envoy and gRPC default to 10s",
     .example = "1s"},
    {.name = "baseEjectionTime",
     .type = SCHEMA_DURATION,
     .initial = "30s",
     .min = 1,
     .max = DAY,
     .description = "Base duration of an ejection, in which the client avoids a failing node. A "
                    "node stays ejected for 'baseEjectionTime' multiplied by the number of its "
                    "recent ejections (like base_ejection_time in Envoy and gRPC, default 30s)",
     .example = "30s"},
    {.name = "maxEjectionTime",
     .type = SCHEMA_DURATION,
     .initial = "5m",
     .min = 1,
     .max = DAY,
     .description = "Maximum duration of an ejection. If 'baseEjectionTime' is longer than "
                    "'maxEjectionTime', an ejection lasts 'baseEjectionTime'. Envoy and gRPC call "
                    "this limit max_ejection_time, with a default of 300s",
     .example = "5m"},
    {.name = "maxEjectionPercent",
     .type = SCHEMA_PERCENT,
     .initial = "10%",
     .description = "Maximum percentage of nodes ejected at the same time (like "
                    "max_ejection_percent in Envoy and gRPC, default 10%)",
     .example = "50%"},
    {.name = "alwaysEjectOne",
     .type = SCHEMA_BOOLEAN,
     .description = "Eject one node even if that exceeds 'maxEjectionPercent', as gRPC does. The "
                    "default is true. With the retry presets of Envoy and Istio it is false, so "
                    "their 10% eject none of fewer than 10 nodes",
     .example = "false"},
    {.name = "panicThreshold",
     .type = SCHEMA_PERCENT,
     .initial = "50%",
     .description = "Minimum percentage of healthy nodes. If the percentage of healthy nodes is "
                    "below the threshold, or no node is healthy, the client also sends requests to "
                    "ejected nodes (like Envoy's healthy_panic_threshold, default 50%)",
     .example = "0%"},
    {.name = "failureOn",
     .form = SCHEMA_LIST,
     .type = SCHEMA_CHOICE,
     .choices = FAILURES,
     .synonyms = GRPC_STATUSES,
     .initial = FAULTY,
     .description = "Errors that count as a failed attempt. Other statuses count as successes",
     .example = "[timeout, connection-refused]"},
    FAILURE_ON_STATUS,
};
static const struct schema_object outlier_object = OBJECT("outlierDetection", outlier_keys);

/* The client policies other than `retry`: X(name, key, description). A preset may set each
 * block. NAME_object is the block's schema, and read_NAME is its reader. */
#define POLICIES(X)                                                                                \
    X(hedging, "hedging",                                                                          \
      "Hedged requests: the client sends extra copies of a slow request, as in gRPC's proposal "   \
      "A6")                                                                                        \
    X(breaker, "circuitBreaker",                                                                   \
      "Circuit breaker, which blocks attempts while the failure rate is high, as in the Java "     \
      "library resilience4j")                                                                      \
    X(limits, "limits",                                                                            \
      "Limits on a client's in-flight requests, which Envoy calls circuit breakers")               \
    X(pacing, "rateLimiter", "Client-side rate limiter, as in the AWS SDKs or Google's SRE book")

#define POLICY_KEY(name_, key_, description_)                                                      \
    {.name = (key_),                                                                               \
     .form = SCHEMA_OBJECT,                                                                        \
     .object = &name_##_object,                                                                    \
     .initial = "{}",                                                                              \
     .description = (description_)},

static const struct schema_key client_keys[] = {
    {.name = "target",
     .type = SCHEMA_HOST,
     .description = "Group of nodes that receives the calls. Use this setting when one group calls "
                    "another. For generated client traffic, set 'target' in the load itself, not "
                    "in its client settings",
     .example = "store"},
    {.name = "count",
     .type = SCHEMA_COUNT,
     .initial = "10",
     .min = 1,
     .max = 1000000,
     .description = "Initial number of simulated users. A user runs one operation at a time, like "
                    "a process in Jepsen. squall adds a user whenever all existing users are busy",
     .example = "200"},
    {.name = "callers",
     .type = SCHEMA_COUNT,
     .word = "count",
     .initial = "count",
     .min = 1,
     .max = SPEC_CALLERS_MAX,
     .description =
         "Number of independent client instances that send the requests of a load. An instance "
         "corresponds to one SDK client, gRPC channel or sidecar proxy. Each instance has its own "
         "connection, retry budget, circuit breaker, rate limiter and limits. Operations are "
         "assigned to the client instances round robin. Write 'callers: count' to get as many "
         "instances as there are simulated users at the start of the run. A user runs one "
         "operation at a time, and 'client.count' sets the initial number of users",
     .example = "1"},
    {.name = "deadline",
     .type = SCHEMA_DURATION,
     .word = "none",
     .initial = "5s",
     .min = 1,
     .max = DAY,
     .description = "Deadline of an operation, including all retries. The deadline is measured "
                    "from the operation's scheduled start",
     .example = "2s"},
    {.name = "timeout",
     .type = SCHEMA_DURATION,
     .word = "none",
     .initial = "500ms",
     .min = 1,
     .max = DAY,
     .description =
         "Timeout of one attempt. With 'timeout: none', an attempt waits until the deadline of the "
         "whole operation, as in gRPC",
     .example = "300ms"},
    {.name = "priority",
     .type = SCHEMA_CHOICE,
     .choices = "inherited|critical-plus|critical|sheddable-plus|sheddable",
     .initial = "inherited",
     .description =
         "Request priority for load shedding. An overloaded server rejects low-priority requests "
         "first (see the option 'shedFrom' of the model 'server'), and passes each request's "
         "priority on to the calls that it makes. With 'inherited', a call has the priority of the "
         "request that caused it. Generated client traffic has nothing to inherit from, so its "
         "priority is 'critical'. Chapter 21 of Google's SRE book calls request priority "
         "'criticality'",
     .example = "sheddable"},
    {.name = "route",
     .type = SCHEMA_CHOICE,
     .choices = "leader|random|first|round-robin|least-requests|pick-first|nearest",
     .synonyms = "round_robin|round-robin|least_request|least-requests|pick_first|pick-first",
     .initial = "leader",
     .description =
         "Load-balancing policy that picks the node for an attempt. With 'leader', the client "
         "picks the node that it believes to be the leader.\n      With 'random', the client picks "
         "a random node.\n      With 'first', each operation begins at the first node, and each "
         "retry moves to the next.\n      With 'round-robin', the client picks each node in "
         "turn.\n      With 'least-requests', the client samples 'choiceCount' random nodes and "
         "picks the one where it has the fewest in-flight attempts, as in gRPC and Envoy.\n      "
         "With 'pick-first', the client uses the first node that accepts a connection until that "
         "connection closes, as in gRPC.\n      With 'nearest', the client picks the node with the "
         "lowest network latency, and moves to the next node after a failure",
     .example = "random"},
    {.name = "choiceCount",
     .type = SCHEMA_COUNT,
     .initial = "2",
     .min = 2,
     .max = 10,
     .description = "Number of nodes that 'route: least-requests' samples per attempt (like "
                    "Envoy's choice_count, which defaults to 2)",
     .example = "3"},
    {.name = "outlierDetection",
     .form = SCHEMA_OBJECT,
     .object = &outlier_object,
     .initial = "{}",
     .description = "Outlier detection: the client temporarily stops using nodes that keep failing "
                    "(as in Envoy and gRPC)"},
    {.name = "connection",
     .form = SCHEMA_OBJECT,
     .object = &connection_object,
     .initial = "{}",
     .description = "Settings for opening connections and for the backoff between reconnection "
                    "attempts, modelled on gRPC"},
    {.name = "lateAnswers",
     .type = SCHEMA_CHOICE,
     .choices = "accept|ignore",
     .initial = "ignore",
     .description =
         "Handling of a response that arrives after its attempt timed out. With 'accept', the late "
         "response completes the operation if the operation is still in progress.\n      With "
         "'ignore', the late response is discarded, as if the connection had been closed",
     .example = "accept"},
    {.name = "retry",
     .form = SCHEMA_OBJECT,
     .object = &retry_object,
     .initial = "{}",
     .description = "Retry policy"},
    POLICIES(POLICY_KEY){.name = "maxConcurrency",
                         .type = SCHEMA_COUNT,
                         .word = "unlimited",
                         .initial = "unlimited",
                         .min = 1,
                         .max = 100000000,
                         .description = "Maximum number of concurrent operations, including their "
                                        "retries. Further operations wait in 'queue'",
                         .example = "100"},
    {.name = "queue",
     .form = SCHEMA_OBJECT,
     .object = &queue_object,
     .initial = "{}",
     .description = "Client-side queue in which operations wait while 'maxConcurrency' operations "
                    "are already in progress"},
    {.name = "dropped",
     .type = SCHEMA_CHOICE,
     .choices = "failed|unsent",
     .initial = "unsent",
     .description =
         "How to count operations that a client drops because its queue is full. This setting "
         "applies to open-loop traffic, where operations arrive regardless of responses. A dropped "
         "operation sends no request. With 'failed', dropped operations count as failed "
         "operations.\n      With 'unsent', dropped operations are counted separately and excluded "
         "from the total, like dropped_iterations in k6",
     .example = "failed"},
};
const struct schema_object client_object = OBJECT("client", client_keys);

/* ------------------------------------------------------------------------------- the reader */

uint32_t build_share(struct build *build, struct view view, const char *key)
{
    int64_t millionths = 0;
    const char *text = view_text(view, key);
    if (text == NULL) {
        return MILLION;
    }
    if (!units_ratio(text, &millionths, NULL) || millionths > MILLION) {
        build_complain(build, view, key, MISTAKE_INVALID_VALUE,
                       "%s: expected a percentage of at most 100%% with at most four decimals",
                       key);
        return MILLION;
    }
    return (uint32_t)millionths;
}

uint64_t build_statuses(struct view view, const char *key)
{
    uint64_t mask = 0;
    for (uint32_t index = 0; index < view_count(view, key); index++) {
        int64_t status = view_item_number(view, key, index) + 1;
        ASSERT(status <= SPEC_REFUSED_STREAM);
        mask |= UINT64_C(1) << status;
    }
    return mask;
}

static uint32_t count_of(int64_t number)
{
    return number >= UINT32_MAX ? UINT32_MAX : (uint32_t)number;
}

/* Reads a limit that has a special word for "no limit". */
static uint32_t limit_of(struct view view, const char *key)
{
    int64_t number = view_number(view, key, SCHEMA_WORD);
    return number == SCHEMA_WORD ? 0 : (uint32_t)number;
}

static void read_hedging(struct build *build, struct view view, struct spec_client *client)
{
    client->hedging = (struct spec_hedging){
        .is_enabled = view_number(view, "enabled", 0) == 1,
        .attempts_max = (uint32_t)view_number(view, "maxAttempts", 2),
        .delay_ns = view_number(view, "hedgingDelay", 0),
        .non_fatal = build_statuses(view, "nonFatal"),
    };
    const char *percentile = view_text(view, "hedgingPercentile");
    if (percentile != NULL && strcmp(percentile, "none") != 0) {
        client->hedging.delay_share = build_share(build, view, "hedgingPercentile");
        if (client->hedging.delay_share > MILLION - MILLION / SPEC_RECENT_MAX) {
            build_complain(build, view, "hedgingPercentile", MISTAKE_TOO_LARGE,
                           "hedgingPercentile: the maximum is 99.9%%, because it is measured over "
                           "1000 attempts");
        }
    }
    if (client->hedging.is_enabled && client->attempts_max > 1) {
        build_complain(build, view, "enabled", MISTAKE_CONFLICTING_KEYS,
                       "hedging and retries cannot be combined: write 'retry: {maxAttempts: 1}'");
    }
}

static void read_breaker(struct build *build, struct view view, struct spec_client *client)
{
    client->breaker = (struct spec_breaker){
        .is_enabled = view_number(view, "enabled", 0) == 1,
        .only_retries = view_number(view, "scope", 0) == 1,
        .ends_calls = view_number(view, "notPermitted", 0) == 1,
        .is_time_based = view_number(view, "slidingWindowType", 0) == 1,
        .window = (uint32_t)view_number(view, "slidingWindowSize", 1),
        .calls_min = (uint32_t)view_number(view, "minimumNumberOfCalls", 1),
        .failure_share = build_share(build, view, "failureRateThreshold"),
        .slow_share = build_share(build, view, "slowCallRateThreshold"),
        .slow_ns = view_number(view, "slowCallDurationThreshold", 0),
        .open_ns = view_number(view, "waitDurationInOpenState", 1),
        .trial_calls = (uint32_t)view_number(view, "permittedNumberOfCallsInHalfOpenState", 1),
        .failure_on = build_http_failures(build, view),
    };
    if (client->breaker.failure_share == 0 || client->breaker.slow_share == 0) {
        bool is_failure = client->breaker.failure_share == 0;
        build_complain(build, view, is_failure ? "failureRateThreshold" : "slowCallRateThreshold",
                       MISTAKE_TOO_SMALL, "a threshold of 0%% is always reached: use a higher one");
    }
}

static void read_limits(struct build *, struct view limits, struct spec_client *client)
{
    client->limits = (struct spec_limits){
        .connections = limit_of(limits, "maxConnections"),
        .pending = limit_of(limits, "maxPendingRequests"),
        .requests = limit_of(limits, "maxRequests"),
        .retries = limit_of(limits, "maxRetries"),
    };
}

static void read_queue(struct build *build, struct view view, struct spec_client *client)
{
    struct view queue = view_at(view, "queue");
    client->concurrency_max = limit_of(view, "maxConcurrency");
    client->queue_limit = count_of(view_number(queue, "limit", 0));
    client->is_drop_unsent = view_number(view, "dropped", 0) == 1;
    client->queue_timeout_ns = view_number(queue, "timeout", SCHEMA_WORD);
    client->queue_timeout_ns =
        client->queue_timeout_ns == SCHEMA_WORD ? 0 : client->queue_timeout_ns;
    if (client->queue_limit > 0 && client->concurrency_max == 0) {
        build_complain(build, queue, "limit", MISTAKE_MISSING_PREREQUISITE,
                       "a queue is never used without 'maxConcurrency'");
    }
}

static void read_pacing(struct build *build, struct view view, struct spec_client *client)
{
    const int64_t rate = view_number(view, "minRate", 1);
    client->throttling = (struct spec_throttling){
        .is_enabled = view_number(view, "type", 0) == 2,
        .multiplier_milli = (uint32_t)view_number(view, "multiplier", 2000),
        .window_ns = view_number(view, "window", 120 * NS_PER_S),
    };
    client->pacing = (struct spec_pacing){
        .is_enabled = view_number(view, "type", 0) == 1,
        .beta_milli = (uint32_t)view_number(view, "beta", 0),
        .scale_milli = (uint32_t)view_number(view, "scaleConstant", 1),
        .smoothing_milli = (uint32_t)view_number(view, "smoothing", 1),
        .rate_min_milli = (uint32_t)rate, /* per 1000 s */
    };
    if (rate < 1 || rate > MIN_RATE_MAX) {
        build_complain(build, view, "minRate", MISTAKE_OUT_OF_RANGE,
                       "minRate: expected a rate from 0.001/s to 1000000/s");
        client->pacing.rate_min_milli = 1;
    }
}

static void read_outlier(struct build *build, struct view of_client, struct spec_client *client)
{
    const struct view view = view_at(of_client, "outlierDetection");
    const bool is_proxy = build_http_is_proxy(view_at(of_client, "retry"));
    client->outlier = (struct spec_outlier){
        .is_enabled = view_number(view, "enabled", 0) == 1,
        .errors = (uint32_t)view_number(view, "consecutiveErrors", 1),
        .interval_ns = view_number(view, "interval", 1),
        .base_ns = view_number(view, "baseEjectionTime", 1),
        .longest_ns = view_number(view, "maxEjectionTime", 1),
        .share_max = build_share(build, view, "maxEjectionPercent"),
        .ejects_one = view_number(view, "alwaysEjectOne", is_proxy ? 0 : 1) == 1,
        .panic_share = build_share(build, view, "panicThreshold"),
        .failure_on = build_http_failures(build, view),
    };
}

static void check_client(struct build *build, struct view view, const struct spec_client *client)
{
    struct view retry = view_at(view, "retry");
    bool waits = client->backoff != SPEC_BACKOFF_NONE;
    if (waits && client->backoff_max_ns < client->backoff_initial_ns) {
        build_complain(build, retry, "maxBackoff", MISTAKE_REVERSED_RANGE,
                       "maxBackoff is less than initialBackoff");
    }
    bool is_endless = client->deadline_ns == INT64_MAX && client->attempts_max == UINT32_MAX;
    if (is_endless && !waits) {
        build_complain(build, retry, "maxAttempts", MISTAKE_ZERO_TIME_LOOP,
                       "unlimited attempts need a deadline or a backoff");
    } else if (is_endless && (client->pushback == SPEC_PUSHBACK_EXACT ||
                              client->pushback == SPEC_PUSHBACK_REPLACE)) {
        build_complain(
            build, retry, "pushback", MISTAKE_ZERO_TIME_LOOP,
            "unlimited attempts need a deadline when server pushback overrides the backoff");
    }
}

static uint32_t callers_of(struct view view)
{
    const int64_t count = view_number(view, "count", 1);
    const int64_t callers = view_number(view, "callers", SCHEMA_WORD);
    const int64_t wanted = callers == SCHEMA_WORD ? count : callers;
    return wanted < SPEC_CALLERS_MAX ? (uint32_t)wanted : SPEC_CALLERS_MAX;
}

/* Limits the timeout of an attempt to the operation's deadline. A longer timeout is reported,
 * unless it comes from a preset. */
static void limit_timeout(struct build *build, struct view view, struct spec_client *client)
{
    if (client->timeout_ns <= client->deadline_ns) {
        return;
    }
    const struct yaml_node *written = view_node(view, "timeout");
    if (client->timeout_ns < INT64_MAX && written != NULL && written->place.line > 0) {
        build_report(build, view, "timeout", diag_demand, MISTAKE_INCONSISTENT_VALUES,
                     "the timeout of an attempt is longer than the deadline of the operation");
    }
    client->timeout_ns = client->deadline_ns;
}

void build_client(struct build *build, struct view view, struct spec_client *client)
{
    *client = (struct spec_client){
        .count = (uint32_t)view_number(view, "count", 1),
        .callers = callers_of(view),
        .deadline_ns = view_number(view, "deadline", INT64_MAX),
        .timeout_ns = view_number(view, "timeout", INT64_MAX),
        .has_priority = view_number(view, "priority", 0) > 0,
        .priority =
            (enum sq_priority)(SQ_PRIORITY_CRITICAL_PLUS + 1 - view_number(view, "priority", 0)),
        .route = (enum spec_route)view_number(view, "route", 0),
        .choice_count = (uint32_t)view_number(view, "choiceCount", 2),
        .ignores_late = view_number(view, "lateAnswers", 0) == 1,
    };
    build_retry(build, view_at(view, "retry"), client);
#define READ_POLICY(name, key, description) read_##name(build, view_at(view, key), client);
    POLICIES(READ_POLICY)
    read_outlier(build, view, client);
    build_connection(view_at(view, "connection"), &client->connection);
    read_queue(build, view, client);
    limit_timeout(build, view, client);
    check_client(build, view, client);
    no_effect_check_client(build, view);
}

#define POLICY_BLOCK(name, key, description) (key),
const char *const build_policies[] = {POLICIES(POLICY_BLOCK) NULL};
const char *const build_waits[] = {"timeout", "deadline", "lateAnswers", "maxConcurrency",
                                   "queue",   "dropped",  NULL};
