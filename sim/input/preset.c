/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The table of presets. A number that its source does not have (gRPC knows no default policy, only
 * the example of its proposal) says so. Sources speak of HTTP and gRPC codes, scenarios of what
 * went wrong:
 *
 *   UNAVAILABLE  temporarily-unavailable, connection-refused (a channel without a connection:
 *                gRPC, connectivity-semantics-and-api.md)
 *   HTTP 5xx     what another node, or the same one a little later, may answer better, and errors
 *                of the server's disk
 *
 * With `presets: 1` all presets but gRPC's retry the same failures, and none of them
 * says how long its client waits. */
#include "sim/input/preset.h"

#include "sim/base/base.h"
#include "sim/base/mistakes.h"
#include "sim/base/text.h"
#include "sim/input/yaml.h"

#include <string.h>

#define FAILURES                                                                                   \
    "timeout, temporarily-unavailable, crash, not-leader, overloaded, connection-refused"
#define ANY_FAILURE                                                                                \
    "[" FAILURES ", node-not-found, not-supported, malformed-request, abort, "                     \
    "key-does-not-exist, key-already-exists, precondition-failed, txn-conflict, EIO, ENOSPC, "     \
    "ENOENT, EEXIST, EINVAL]"
#define RETRY_ON_MOST     "retryOn: [" FAILURES "], redirects: 3, "
#define RETRY_ON_SERVER   "retryOn: [" FAILURES ", EIO, ENOSPC], redirects: 3, "
#define RETRY_ON_ANY      "retryOn: " ANY_FAILURE ", redirects: 3, "
#define UNAVAILABLE       "temporarily-unavailable, connection-refused"
#define RETRY_UNAVAILABLE "retryOn: [" UNAVAILABLE "], redirects: 3, "

#define TIMES(timeout, deadline)                                                                   \
    "timeout: " timeout ", deadline: " deadline ", lateAnswers: ignore, "
#define NO_BUDGET "budget: {type: none}"
#define NO_BACKOFF                                                                                 \
    "backoff: none, initialBackoff: 0s, maxBackoff: 20s, backoffMultiplier: 2, jitter: none, "

#define GRPC_RULE  "only UNAVAILABLE responses are retried, not slow requests"
#define GRPC_TIMES TIMES("none", "5s")
#define GRPC_ANY   "pushback: exact, transparent: true, "
#define GRPC_RETRIES                                                                               \
    "maxAttempts: 4, backoff: exponential, initialBackoff: 100ms, maxBackoff: 1s, "                \
    "backoffMultiplier: 2, jitter: proportional(20%), " GRPC_ANY RETRY_UNAVAILABLE
#define GRPC_THROTTLING "budget: {type: grpc, maxTokens: 10, tokenRatio: 0.1}"
#define GRPC_NO_RETRIES                                                                            \
    "retry: {maxAttempts: 1, " NO_BACKOFF RETRY_ON_MOST GRPC_ANY GRPC_THROTTLING "}, "
#define GRPC_HEDGES "hedging: {enabled: true, maxAttempts: 4, hedgingDelay: 500ms, nonFatal: "
#define GRPC_MOST   5
#define GRPC_WAITING                                                                               \
    ". The deadline covers all attempts, and there is no per-attempt timeout. The application "    \
    "chooses the deadline"

#define AWS_RULE(cost)                                                                             \
    "each client has a retry budget of 500 tokens. Retrying a timeout costs " cost                 \
    " tokens, and retries stop when the tokens run out (botocore, retries/standard.py)"
#define AWS_PACED                                                                                  \
    ". After a throttling error, a rate limiter in the client also delays new "                    \
    "requests (throttling.py)"
#define AWS_TIMES TIMES("60s", "none")
#define AWS_WAITING                                                                                \
    ". Each attempt times out after 60s (read_timeout in botocore's endpoint.py), and a call has " \
    "no overall deadline. HTTP 500, 502, 503 and 504 are retried"
#define AWS_QUOTA(costs)                                                                           \
    "budget: {type: token-bucket, capacity: 500, " costs                                           \
    ", throttlingCost: 5, successCredit: 1, refund: true}"
#define AWS_2020(retry_on)                                                                         \
    "retry: {maxAttempts: 3, backoff: exponential, initialBackoff: 1s, maxBackoff: 20s, "          \
    "backoffMultiplier: 2, jitter: full, " retry_on AWS_QUOTA("retryCost: 5, timeoutCost: 10") "}"
#define AWS_2026(attempts, backoff, retry_on)                                                      \
    "retry: {maxAttempts: " attempts ", backoff: exponential, initialBackoff: " backoff            \
    ", throttlingBackoff: 1s, maxBackoff: 20s, backoffMultiplier: 2, jitter: full, "               \
    "pushback: bounded, pushbackMax: 5s, " retry_on AWS_QUOTA(                                     \
        "retryCost: 14, timeoutCost: 14") "}"
#define AWS_NUMBERS_2026                                                                           \
    "the initial backoff is 50ms, or 1s after a throttling error. A retry costs 14 tokens of the " \
    "retry budget, or 5 after a throttling error. The server can request a retry delay in the "    \
    "header x-amz-retry-after. The client then waits at least its own backoff, and at most 5s "    \
    "longer than that backoff" AWS_WAITING
#define AWS_PACING                                                                                 \
    ", rateLimiter: {type: adaptive, beta: 0.7, scaleConstant: 0.4, smoothing: 0.8, "              \
    "minRate: 0.5/s}"

#define ENVOY_RULE                                                                                 \
    "if a per-attempt timeout (per_try_timeout) is set, slow requests are retried once. Each "     \
    "client always limits concurrent retries to "
#define ENVOY_TIMES TIMES("none", "15s")
#define ENVOY_RETRIES                                                                              \
    "maxAttempts: 2, backoff: exponential, initialBackoff: 25ms, maxBackoff: 250ms, "              \
    "backoffMultiplier: 2, jitter: full, "
#define ENVOY_LIMITS                                                                               \
    "limits: {maxConnections: 1024, maxPendingRequests: 1024, maxRequests: 1024, maxRetries: 3}"
#define ENVOY(retry_on, budget) "retry: {" ENVOY_RETRIES retry_on budget "}, " ENVOY_LIMITS
#define ENVOY_BUDGET            "budget: {type: concurrency, percent: 20%, minRetryConcurrency: 3}"

#define ISTIO_RETRIES                                                                              \
    "retry: {maxAttempts: 3, backoff: exponential, initialBackoff: 25ms, maxBackoff: 250ms, "      \
    "backoffMultiplier: 2, jitter: full, elsewhere: true, retryOn: [" UNAVAILABLE                  \
    ", refused-stream"
#define ISTIO(more) "{" TIMES("none", "5s") ISTIO_RETRIES more "], redirects: 3, " NO_BUDGET "}}"

#define RATIO(filled_by)                                                                           \
    "budget: {type: ratio, percent: 20%, minRetriesPerSecond: 10, ttl: 10s, filledBy: " filled_by  \
    "}"

#define RESILIENCE4J(retry_on, failure_on)                                                         \
    "retry: {maxAttempts: 3, backoff: fixed, initialBackoff: 500ms, maxBackoff: 500ms, "           \
    "backoffMultiplier: 1, jitter: none, " retry_on NO_BUDGET "}, circuitBreaker: {enabled: "      \
    "true, slidingWindowType: count, slidingWindowSize: 100, failureRateThreshold: 50%, "          \
    "slowCallRateThreshold: 100%, slowCallDurationThreshold: 1m, minimumNumberOfCalls: 100, "      \
    "waitDurationInOpenState: 1m, permittedNumberOfCallsInHalfOpenState: 10" failure_on "}"

/* Who finds no permit, or no thread, has failed: nobody waits. */
#define AT_ONCE(operations) "maxConcurrency: " operations ", queue: {limit: 0}, dropped: failed, "
#define BREAKER(seconds, share, calls, open, failure_on)                                           \
    "circuitBreaker: {enabled: true, notPermitted: final, slidingWindowType: time, "               \
    "slidingWindowSize: " seconds ", failureRateThreshold: " share                                 \
    ", slowCallRateThreshold: 100%, slowCallDurationThreshold: 1m, minimumNumberOfCalls: " calls   \
    ", waitDurationInOpenState: " open                                                             \
    ", permittedNumberOfCallsInHalfOpenState: 1, failureOn: " failure_on "}"

#define DOTNET                                                                                     \
    "{" TIMES("10s", "30s")                                                                        \
        AT_ONCE("1000") "retry: {maxAttempts: 4, backoff: exponential, "                           \
                        "initialBackoff: 2s, maxBackoff: 1d, "                                     \
                        "backoffMultiplier: 2, jitter: decorrelated-v2, "                          \
                        "pushback: replace, " RETRY_ON_SERVER NO_BUDGET                            \
                        "}, " BREAKER("30", "10%", "100", "5s", "[" FAILURES ", EIO, ENOSPC]") "}"
#define HYSTRIX                                                                                    \
    "{" TIMES("1s", "1s")                                                                          \
        AT_ONCE("10") "retry: {maxAttempts: 1, " NO_BACKOFF RETRY_ON_MOST NO_BUDGET                \
                      "}, " BREAKER("10", "50%", "20", "5s", ANY_FAILURE) "}"

/* X(name, what is sent again and what stops it, source, keys, the keys in version 1 or NULL, most
 * attempts or 0) */
#define PRESETS(X)                                                                                 \
    X("none", "each request gets one attempt and no retries",                                      \
      "A client that never retries and leaves retries to its caller",                              \
      "{" TIMES("500ms", "5s") "retry: {maxAttempts: 1, " NO_BACKOFF RETRY_ON_MOST NO_BUDGET "}}", \
      NULL, 0)                                                                                     \
    X("naive", "every failure is retried immediately, and only the deadline stops the retries",    \
      "a simple retry loop without backoff or an attempt limit",                                   \
      "{" TIMES("500ms",                                                                           \
                "5s") "retry: {maxAttempts: unlimited, " NO_BACKOFF RETRY_ON_MOST NO_BUDGET "}}",  \
      NULL, 0)                                                                                     \
    X("grpc", GRPC_RULE " (proposal A6, retryableStatusCodes)",                                    \
      "The example retry policy of gRPC's retry specification (proposal A6), which retries only "  \
      "the status UNAVAILABLE. The client obeys retry delays that the server requests. Once per "  \
      "call, the client resends a request that the server did not process (source: "               \
      "retry_filter_legacy_call_data.cc of gRPC). A call makes at most 5 attempts, even if "       \
      "maxAttempts is higher. The backoff has 20% jitter, as in the gRPC libraries. By default, "  \
      "gRPC has no retry policy" GRPC_WAITING,                                                     \
      "{" GRPC_TIMES "retry: {" GRPC_RETRIES NO_BUDGET "}}",                                       \
      "{retry: {" GRPC_RETRIES NO_BUDGET "}}", GRPC_MOST)                                          \
    X("grpc-throttling",                                                                           \
      GRPC_RULE ", and only while more than half of the retry budget's tokens remain (gRPC's "     \
                "retryThrottling)",                                                                \
      "gRPC proposal A6, with the retryPolicy and retryThrottling of its examples. Otherwise the " \
      "same as preset.grpc",                                                                       \
      "{" GRPC_TIMES "retry: {" GRPC_RETRIES GRPC_THROTTLING "}}",                                 \
      "{retry: {" GRPC_RETRIES GRPC_THROTTLING "}}", GRPC_MOST)                                    \
    X("grpc-hedging",                                                                              \
      "a request without a response after hedgingDelay is sent again, and slow requests cost no "  \
      "tokens (proposal A6, hedgingPolicy)",                                                       \
      "A gRPC client that sends another copy of an unanswered request every 500ms. A call makes "  \
      "at most 4 attempts, and a retry budget limits the copies. The numbers come from the "       \
      "example in gRPC's retry specification. If one attempt fails with the status UNAVAILABLE, "  \
      "INTERNAL or ABORTED, the call's other attempts continue. The client obeys retry delays "    \
      "that the server requests, and resends a request that the server did not "                   \
      "process" GRPC_WAITING,                                                                      \
      "{" GRPC_TIMES GRPC_NO_RETRIES GRPC_HEDGES "[" UNAVAILABLE ", EIO, abort]}}",                \
      "{" GRPC_NO_RETRIES GRPC_HEDGES "[" FAILURES "]}}", 0)                                       \
    X("aws-standard", AWS_RULE("14"),                                                              \
      "The standard retry mode of the AWS SDKs, with the defaults in effect since November 2026 "  \
      "(source: botocore, version 2.1 of retries/standard.py). In this mode, " AWS_NUMBERS_2026,   \
      "{" AWS_TIMES AWS_2026("3", "50ms", RETRY_ON_SERVER) "}", "{" AWS_2020(RETRY_ON_MOST) "}",   \
      0)                                                                                           \
    X("aws-standard-2026", AWS_RULE("14"),                                                         \
      "The standard retry mode of the AWS SDKs, pinned to the defaults of 2026 (source: "          \
      "botocore, version 2.1 of retries/standard.py). In this mode, " AWS_NUMBERS_2026,            \
      "{" AWS_TIMES AWS_2026("3", "50ms", RETRY_ON_SERVER) "}",                                    \
      "{" AWS_2026("3", "50ms", RETRY_ON_MOST) "}", 0)                                             \
    X("aws-standard-2020", AWS_RULE("10"),                                                         \
      "The standard retry mode of the AWS SDKs before 2026 (source: botocore, "                    \
      "retries/standard.py and quota.py). The backoff starts at 1s and doubles, with full "        \
      "jitter, and the retry budget holds 500 tokens" AWS_WAITING,                                 \
      "{" AWS_TIMES AWS_2020(RETRY_ON_SERVER) "}", NULL, 0)                                        \
    X("aws-dynamodb", AWS_RULE("14"),                                                              \
      "The standard retry mode of the AWS SDKs' DynamoDB clients since 2026 makes 4 attempts, "    \
      "with an initial backoff of 25ms (source: botocore, retries/standard.py). All other "        \
      "settings are those of the preset aws-standard",                                             \
      "{" AWS_TIMES AWS_2026("4", "25ms", RETRY_ON_SERVER) "}", NULL, 0)                           \
    X("aws-adaptive", AWS_RULE("14") AWS_PACED,                                                    \
      "AWS SDKs, adaptive mode (botocore, retries/adaptive.py, throttling.py and bucket.py): "     \
      "aws-standard plus a CUBIC rate limiter that starts after the first throttling error",       \
      "{" AWS_TIMES AWS_2026("3", "50ms", RETRY_ON_SERVER) AWS_PACING "}",                         \
      "{" AWS_2020(RETRY_ON_MOST) AWS_PACING "}", 0)                                               \
    X("aws-adaptive-2020", AWS_RULE("10") AWS_PACED,                                               \
      "AWS SDKs, adaptive mode before 2026: the same as preset.aws-adaptive, but based on "        \
      "aws-standard-2020",                                                                         \
      "{" AWS_TIMES AWS_2020(RETRY_ON_SERVER) AWS_PACING "}", NULL, 0)                             \
    X("envoy", ENVOY_RULE "3 (circuit_breaker.proto, max_retries)",                                \
      "Envoy configured to retry 5xx responses (retry_on: 5xx). Unless retry_on is set, Envoy "    \
      "retries nothing. The other settings are Envoy's defaults: 1 retry, and a backoff between "  \
      "25ms and 250ms with full jitter (num_retries, base_interval and max_interval). Envoy's "    \
      "circuit breaker allows 1024 connections, 1024 requests and 3 retries at a time "            \
      "(circuit_breaker.proto). The route timeout of 15s covers all attempts. A slow attempt is "  \
      "retried only if a per-attempt timeout is set (Envoy's per_try_timeout, squall's "           \
      "'client.timeout')",                                                                         \
      "{" ENVOY_TIMES ENVOY(RETRY_ON_SERVER, NO_BUDGET) "}",                                       \
      "{" ENVOY(RETRY_ON_MOST, NO_BUDGET) "}", 0)                                                  \
    X("envoy-retry-budget",                                                                        \
      ENVOY_RULE                                                                                   \
      "20% of its in-flight requests, with a minimum of 3 (circuit_breaker.proto, retry_budget)",  \
      "The same as preset.envoy, except that a retry budget replaces the fixed limit max_retries " \
      "(retry_budget in circuit_breaker.proto). The budget is 20% of the in-flight requests, but " \
      "always allows 3 concurrent retries",                                                        \
      "{" ENVOY_TIMES ENVOY(RETRY_ON_SERVER, ENVOY_BUDGET) "}",                                    \
      "{" ENVOY(RETRY_ON_MOST, ENVOY_BUDGET) "}", 0)                                               \
    X("istio",                                                                                     \
      "refused and unavailable requests are retried on another host, but slow requests are not "   \
      "(retry.go, retryOn)",                                                                       \
      "Istio's default retry policy since version 1.24 (source: pilot, route/retry/retry.go). A "  \
      "request is retried twice, each time on another host, after the errors connect-failure, "    \
      "refused-stream, unavailable and cancelled. Istio uses Envoy's backoff, starting at 25ms, "  \
      "and does not limit concurrent retries (cluster_traffic_policy.go). It does not "            \
      "retry a request whose connection breaks while it is in flight. "                            \
      "Istio has no timeout unless the VirtualService sets "                                       \
      "one, so the preset's 5s deadline represents a deadline set by the application",             \
      ISTIO(""), NULL, 0)                                                                          \
    X("istio-503",                                                                                 \
      "refused, unavailable and HTTP 503 requests are retried on another host, but slow requests " \
      "are not (retry.go, retryOn)",                                                               \
      "Istio's default retry policy before version 1.24. This policy equals preset.istio, but "    \
      "also retries HTTP 503 (retriable-status-codes), the response of an overloaded server (RFC " \
      "9110, 15.6.4)",                                                                             \
      ISTIO(", overloaded"), NULL, 0)                                                              \
    X("linkerd",                                                                                   \
      "failures are retried but slow requests are not, within a budget of 20% of successful "      \
      "responses plus 10 per second (ServiceProfile, retryBudget)",                                \
      "The retry policy of Linkerd for a route that its ServiceProfile marks as isRetryable "      \
      "(source: profile_translator.go, and the proxy's outbound/src/http/retry.rs). HTTP 5xx "     \
      "responses are retried immediately. The only limit is the retryBudget, which allows "        \
      "retries for 20% of the successful responses in the last 10s, plus 10 retries per second. "  \
      "The route timeout of 10s covers all attempts",                                              \
      "{" TIMES("none", "10s") "retry: {maxAttempts: unlimited, " NO_BACKOFF                       \
                               "retryOn: [temporarily-unavailable, crash, not-leader, "            \
                               "overloaded, EIO, ENOSPC], redirects: 3, " RATIO("answers") "}}",   \
      NULL, 0)                                                                                     \
    X("finagle",                                                                                   \
      "unsent and rejected requests are retried but slow requests are not, within a budget of "    \
      "20% of calls plus 10 per second (RetryBudget.scala)",                                       \
      "The default retry policy of clients of the RPC library Finagle (source: Retries.scala, "    \
      "RequeueFilter.scala and RetryBudget.scala). A request that was never sent, or that the "    \
      "server rejected (a nack), is retried immediately. The retry budget allows retries for 20% " \
      "of the calls in the last 10s, plus 10 retries per second. It therefore always allows 100 "  \
      "retries in 10s. A single call is limited to a fifth of these 100 retries, which is 20. "    \
      "Finagle has no default timeout, so the preset's 5s deadline represents a deadline set by "  \
      "the application",                                                                           \
      "{" TIMES("none", "5s") "retry: {maxAttempts: 21, " NO_BACKOFF                               \
                              "retryOn: [connection-refused, overloaded], redirects: 3, " RATIO(   \
                                  "calls") "}}",                                                   \
      NULL, 0)                                                                                     \
    X("resilience4j",                                                                              \
      "any exception is retried twice, and the circuit breaker opens for 1 minute when 50% of "    \
      "100 calls fail (CircuitBreakerConfig)",                                                     \
      "The defaults of the Java library resilience4j. RetryConfig makes 3 attempts, 500ms apart, " \
      "after any exception. CircuitBreakerConfig opens the breaker for 60s when 50% of 100 calls " \
      "fail, and then allows 10 trial calls. TimeLimiterConfig cancels an attempt after 1s",       \
      "{" TIMES("1s", "none") RESILIENCE4J(RETRY_ON_ANY, ", failureOn: " ANY_FAILURE) "}",         \
      "{" RESILIENCE4J(RETRY_ON_MOST, "") "}", 0)                                                  \
    X("dotnet",                                                                                    \
      "timeouts are retried 3 times, and the circuit breaker opens for 5s when 10% of 100 "        \
      "attempts fail (HttpCircuitBreakerStrategyOptions)",                                         \
      "The policy of .NET's AddStandardResilienceHandler, from the package "                       \
      "Microsoft.Extensions.Http.Resilience. The handler is based on the retry library Polly. "    \
      "The handler allows 1000 concurrent calls. A call, including all its retries, times out "    \
      "after 30s. Each single attempt times out after 10s. The handler retries timeouts, refused " \
      "connections and the HTTP statuses 5xx, 408 and 429. Its 3 retries come about 2s, 4s and "   \
      "8s after the first failure, unless the server sends Retry-After. The circuit breaker "      \
      "opens for 5s when 10% of at least 100 attempts in 30s fail. A blocked call is not retried", \
      DOTNET, NULL, 0)                                                                             \
    X("hystrix",                                                                                   \
      "nothing is retried, and the circuit breaker opens for 5s when 50% of 20 calls fail "        \
      "(HystrixCommandProperties.java)",                                                           \
      "The defaults of Netflix's Hystrix library are a 1s timeout, no retries, 10 threads and no " \
      "queue (source: HystrixCommandProperties.java and HystrixThreadPoolProperties.java). The "   \
      "circuit breaker opens for 5s when 50% of at least 20 calls in 10s fail. A call is "         \
      "rejected if all threads are busy. In squall, the circuit breaker does not count such a "    \
      "rejection as a failure",                                                                    \
      HYSTRIX, NULL, 0)

static const struct preset presets[] = {
#define PRESET_ROW(name, rule, source, keys, first, most) {name, rule, source, keys, first, most},
    PRESETS(PRESET_ROW)
#undef PRESET_ROW
};

#define PRESET_CHOICE(name, rule, source, keys, first, most) "|" name
const char preset_choices[] = PRESETS(PRESET_CHOICE);
#undef PRESET_CHOICE

const struct preset *preset_at(uint32_t index)
{
    return index < ARRAY_COUNT(presets) ? &presets[index] : NULL;
}

const struct preset *preset_find(const char *name)
{
    ASSERT(name != NULL);
    for (uint32_t index = 0; index < ARRAY_COUNT(presets); index++) {
        if (text_is_same_word(presets[index].name, name)) {
            return &presets[index];
        }
    }
    return NULL;
}

const char *preset_http_statuses(const struct preset *preset)
{
    /* The first row whose prefix matches applies. gRPC maps its four statuses to UNAVAILABLE
     * (doc/http-grpc-status-mapping.md). The AWS SDKs also retry some error codes. Finagle retries
     * only responses with its own nack header. */
    static const char *const rows[][2] = {
        {"grpc", "429 502 503 504"},
        {"aws", "500 502 503 504"},
        {"envoy", "5xx"},
        {"istio-503", "503"},
        {"istio", ""},
        {"linkerd", "5xx"},
        {"finagle", ""},
        {"dotnet", "408 429 5xx"},
    };
    for (uint32_t i = 0; i < ARRAY_COUNT(rows); i++) {
        if (strncmp(preset->name, rows[i][0], strlen(rows[i][0])) == 0) {
            return rows[i][1];
        }
    }
    return NULL;
}

const char *preset_keys(const struct preset *preset, bool is_first)
{
    return is_first && preset->first != NULL ? preset->first : preset->keys;
}

/* "client.retry.maxAttempts: 3", a line for each value that `known` (or NULL) has not. Recursive as
 * deep as the table's texts. */
static void print_keys(const struct yaml_node *mapping, const struct yaml_node *known,
                       const char *path, struct text *out)
{
    for (uint32_t index = 0; index < mapping->count; index++) {
        const struct yaml_node *value = mapping->items[index];
        const struct yaml_node *other = yaml_find(known, mapping->keys[index]->text);
        char below[256];
        snprintf(below, sizeof(below), "%s.%s", path, mapping->keys[index]->text);
        if (value->kind == YAML_MAPPING) {
            print_keys(value, other, below, out);
            continue;
        }
        if (other != NULL && yaml_is_same(value, other)) {
            continue;
        }
        text_printf(out, "    %s: ", below);
        yaml_write_flow(value, out);
        text_add(out, "\n");
    }
}

static bool unknown_preset(const char *name, struct err *err)
{
    const char *names[ARRAY_COUNT(presets)];
    for (uint32_t index = 0; index < ARRAY_COUNT(presets); index++) {
        names[index] = presets[index].name;
    }
    const char *nearest = text_nearest(name, names, ARRAY_COUNT(presets));
    return nearest != NULL
               ? err_input(err, err_suggest(MISTAKE_UNKNOWN_VALUE, nearest),
                           "unknown preset '%s'; did you mean '%s'?", name, nearest)
               : err_input(err, MISTAKE_UNKNOWN_VALUE,
                           "unknown preset '%s': 'squall explain preset' lists them all", name);
}

bool preset_explain(const char *name, FILE *out, struct err *err)
{
    const struct preset *only = name != NULL ? preset_find(name) : NULL;
    if (name != NULL && only == NULL) {
        return unknown_preset(name, err);
    }
    struct text text;
    text_init(&text);
    for (uint32_t index = 0; only == NULL && index < ARRAY_COUNT(presets); index++) {
        text_printf(&text, "preset.%s\n    %s\n    source: %s\n", presets[index].name,
                    presets[index].rule, presets[index].source);
    }
    if (only != NULL) {
        struct arena arena;
        arena_init(&arena);
        text_printf(&text, "preset %s\n    %s\n    source: %s\n", only->name, only->rule,
                    only->source);
        const struct yaml_node *keys = yaml_parse_own(only->keys, &arena);
        print_keys(keys, NULL, "client", &text);
        if (only->first != NULL) {
            text_add(&text,
                     "    in version 1 (presets: 1), with a 500ms timeout and a 5s deadline:\n");
            print_keys(yaml_parse_own(only->first, &arena), keys, "client", &text);
        }
        arena_release(&arena);
    }
    fputs(text_of(&text), out);
    text_release(&text);
    return true;
}

const struct yaml_node *preset_tree(const struct yaml_node *root, const struct yaml_node *retry,
                                    struct arena *arena)
{
    const struct yaml_node *name = yaml_find(retry, "preset");
    const struct yaml_node *version = yaml_find(root, "presets");
    const struct preset *preset =
        preset_find(name != NULL && name->kind == YAML_SCALAR ? name->text : "none");
    const bool is_first =
        version != NULL && version->kind == YAML_SCALAR && strcmp(version->text, "1") == 0;
    return preset == NULL ? NULL : yaml_parse_own(preset_keys(preset, is_first), arena);
}
