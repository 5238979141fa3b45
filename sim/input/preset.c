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
 * In version 1 of the language all presets but gRPC's retried the same failures, and none of them
 * said how long its client waits. */
#include "sim/input/preset.h"

#include "sim/base/base.h"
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

#define GRPC_RULE  "only what a server called UNAVAILABLE is sent again, and what is slow is not"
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
    "; the deadline covers all attempts, and none has a time-out of its own (A44); how long it "   \
    "is, is up to the application"

#define AWS_RULE(cost)                                                                             \
    "a time-out is retried, for " cost " of the 500 tokens that each client has, and when they "   \
                                       "are gone nothing is (botocore, retries/standard.py)"
#define AWS_PACED                                                                                  \
    "; what the service calls too much slows down first attempts as well (throttling.py)"
#define AWS_TIMES TIMES("60s", "none")
#define AWS_WAITING                                                                                \
    "; read_timeout of 60s (endpoint.py), and no limit for the whole; HTTP 500, 502, 503 and 504 " \
    "are retried"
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
    "50ms, 1s after throttling errors; a retry costs 14, after a throttling error 5; "             \
    "x-amz-retry-after is heeded up to 5s beyond the back-off" AWS_WAITING
#define AWS_PACING                                                                                 \
    ", rateLimiter: {type: adaptive, beta: 0.7, scaleConstant: 0.4, smoothing: 0.8, "              \
    "minRate: 0.5/s}"

#define ENVOY_RULE                                                                                 \
    "with a per_try_timeout what is slow is retried once, while in each client no more than "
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
    X("none", "one attempt: nothing is sent again",                                                \
      "one attempt, as clients do that leave retries to their callers",                            \
      "{" TIMES("500ms", "5s") "retry: {maxAttempts: 1, " NO_BACKOFF RETRY_ON_MOST NO_BUDGET "}}", \
      NULL, 0)                                                                                     \
    X("naive", "whatever has failed is sent again at once, and nothing but the deadline stops it", \
      "what people write first: again at once, until the deadline",                                \
      "{" TIMES("500ms",                                                                           \
                "5s") "retry: {maxAttempts: unlimited, " NO_BACKOFF RETRY_ON_MOST NO_BUDGET "}}",  \
      NULL, 0)                                                                                     \
    X("grpc", GRPC_RULE " (proposal A6, retryableStatusCodes)",                                    \
      "gRPC proposal A6, the retryPolicy of its example (UNAVAILABLE alone is retried), its "      \
      "pushback and transparent retry (once in a call, as retry_filter_legacy_call_data.cc of "    \
      "C-core), and at most 5 attempts, whatever maxAttempts says; jitter of 20% as "              \
      "implementations have it; gRPC has no default policy" GRPC_WAITING,                          \
      "{" GRPC_TIMES "retry: {" GRPC_RETRIES NO_BUDGET "}}",                                       \
      "{retry: {" GRPC_RETRIES NO_BUDGET "}}", GRPC_MOST)                                          \
    X("grpc-throttling",                                                                           \
      GRPC_RULE                                                                                    \
      ", and only while more than half of the tokens are left (proposal A6, retryThrottling)",     \
      "gRPC proposal A6, the retryPolicy and retryThrottling of its examples, else as "            \
      "preset.grpc",                                                                               \
      "{" GRPC_TIMES "retry: {" GRPC_RETRIES GRPC_THROTTLING "}}",                                 \
      "{retry: {" GRPC_RETRIES GRPC_THROTTLING "}}", GRPC_MOST)                                    \
    X("grpc-hedging",                                                                              \
      "what has no answer after hedgingDelay is sent once more, and slowness costs no token "      \
      "(proposal A6, hedgingPolicy)",                                                              \
      "gRPC proposal A6, the hedgingPolicy (UNAVAILABLE, INTERNAL and ABORTED are not fatal) and " \
      "retryThrottling of its examples, its pushback and transparent retry" GRPC_WAITING,          \
      "{" GRPC_TIMES GRPC_NO_RETRIES GRPC_HEDGES "[" UNAVAILABLE ", EIO, abort]}}",                \
      "{" GRPC_NO_RETRIES GRPC_HEDGES "[" FAILURES "]}}", 0)                                       \
    X("aws-standard", AWS_RULE("14"),                                                              \
      "AWS SDKs, standard mode as it is by default since November 2026 (botocore, version 2.1 of " \
      "retries/standard.py): " AWS_NUMBERS_2026,                                                   \
      "{" AWS_TIMES AWS_2026("3", "50ms", RETRY_ON_SERVER) "}", "{" AWS_2020(RETRY_ON_MOST) "}",   \
      0)                                                                                           \
    X("aws-standard-2026", AWS_RULE("14"),                                                         \
      "AWS SDKs, standard mode with the defaults of 2026, which stay under this name (botocore, "  \
      "version 2.1 of retries/standard.py): " AWS_NUMBERS_2026,                                    \
      "{" AWS_TIMES AWS_2026("3", "50ms", RETRY_ON_SERVER) "}",                                    \
      "{" AWS_2026("3", "50ms", RETRY_ON_MOST) "}", 0)                                             \
    X("aws-standard-2020", AWS_RULE("10"),                                                         \
      "AWS SDKs, standard mode (botocore, retries/standard.py and quota.py before 2026): full "    \
      "jitter over 1s, 2s, ...; a quota of 500" AWS_WAITING,                                       \
      "{" AWS_TIMES AWS_2020(RETRY_ON_SERVER) "}", NULL, 0)                                        \
    X("aws-dynamodb", AWS_RULE("14"),                                                              \
      "AWS SDKs, standard mode of the clients of DynamoDB since 2026 (botocore, "                  \
      "retries/standard.py): 4 attempts and 25ms, else as preset.aws-standard",                    \
      "{" AWS_TIMES AWS_2026("4", "25ms", RETRY_ON_SERVER) "}", NULL, 0)                           \
    X("aws-adaptive", AWS_RULE("14") AWS_PACED,                                                    \
      "AWS SDKs, adaptive mode (botocore, retries/adaptive.py, throttling.py and bucket.py): "     \
      "aws-standard and a send rate by CUBIC once the service has said that it is overloaded",     \
      "{" AWS_TIMES AWS_2026("3", "50ms", RETRY_ON_SERVER) AWS_PACING "}",                         \
      "{" AWS_2020(RETRY_ON_MOST) AWS_PACING "}", 0)                                               \
    X("aws-adaptive-2020", AWS_RULE("10") AWS_PACED,                                               \
      "AWS SDKs, adaptive mode before 2026: as preset.aws-adaptive, over "                         \
      "aws-standard-2020",                                                                         \
      "{" AWS_TIMES AWS_2020(RETRY_ON_SERVER) AWS_PACING "}", NULL, 0)                             \
    X("envoy",                                                                                     \
      ENVOY_RULE "three retries are under way at a time (circuit_breaker.proto, max_retries)",     \
      "Envoy with retry_on: 5xx (without it nothing is retried), else its defaults: num_retries "  \
      "1, base_interval 25ms, max_interval ten times that, full jitter; circuit_breaker.proto: "   \
      "1024 of each, max_retries 3; the route's timeout of 15s covers all attempts, and a slow "   \
      "one is retried only with per_try_timeout, which is 'timeout' here",                         \
      "{" ENVOY_TIMES ENVOY(RETRY_ON_SERVER, NO_BUDGET) "}",                                       \
      "{" ENVOY(RETRY_ON_MOST, NO_BUDGET) "}", 0)                                                  \
    X("envoy-retry-budget",                                                                        \
      ENVOY_RULE "a fifth of the requests under way, and always three, are retries "               \
                 "(circuit_breaker.proto, retry_budget)",                                          \
      "as preset.envoy, with a retry_budget of circuit_breaker.proto instead of max_retries: "     \
      "20%, and at least 3",                                                                       \
      "{" ENVOY_TIMES ENVOY(RETRY_ON_SERVER, ENVOY_BUDGET) "}",                                    \
      "{" ENVOY(RETRY_ON_MOST, ENVOY_BUDGET) "}", 0)                                               \
    X("istio",                                                                                     \
      "what was refused or unavailable is sent to another host, and what is slow is not "          \
      "(retry.go, retryOn)",                                                                       \
      "Istio's default since 1.24 (pilot, route/retry/retry.go): 2 retries on connect-failure, "   \
      "refused-stream, unavailable and cancelled, each at another host, with Envoy's back-off "    \
      "from 25ms and no max_retries (cluster_traffic_policy.go). temporarily-unavailable is "      \
      "gRPC's UNAVAILABLE; a connection that breaks under a request counts as that here, though "  \
      "Istio does not send it again. There is no timeout unless the VirtualService has one: 5s, "  \
      "for the application's own",                                                                 \
      ISTIO(""), NULL, 0)                                                                          \
    X("istio-503",                                                                                 \
      "what was refused, unavailable or answered with 503 is sent to another host, and what is "   \
      "slow is not (retry.go, retryOn)",                                                           \
      "Istio's default before 1.24: as preset.istio, and HTTP 503 (retriable-status-codes), "      \
      "which is what an overloaded server answers (RFC 9110, 15.6.4)",                             \
      ISTIO(", overloaded"), NULL, 0)                                                              \
    X("linkerd",                                                                                   \
      "what failed is sent again, and what is slow is not, within a fifth of the good answers "    \
      "and 10 a second (ServiceProfile, retryBudget)",                                             \
      "Linkerd, a route with isRetryable in its ServiceProfile (profile_translator.go, and "       \
      "outbound/src/http/retry.rs of the proxy): HTTP 5xx is retried at once and without end, "    \
      "as far as the retryBudget goes: 20% of what was answered well in 10s, and 10 a second; "    \
      "the route's timeout of 10s covers all attempts",                                            \
      "{" TIMES("none", "10s") "retry: {maxAttempts: unlimited, " NO_BACKOFF                       \
                               "retryOn: [temporarily-unavailable, crash, not-leader, "            \
                               "overloaded, EIO, ENOSPC], redirects: 3, " RATIO("answers") "}}",   \
      NULL, 0)                                                                                     \
    X("finagle",                                                                                   \
      "what was not written or was rejected is sent again, and what is slow is not, within a "     \
      "fifth of the calls and 10 a second (RetryBudget.scala)",                                    \
      "Finagle's clients without a policy of their own (Retries.scala, RequeueFilter.scala, "      \
      "RetryBudget.scala): what was not written or was rejected by the server (a nack) is sent "   \
      "again at once, up to 20 times (a fifth of the budget's reserve), within a budget of 20% "   \
      "of the calls of 10s and 10 a second. There is no timeout by default: 5s, for the "          \
      "application's own",                                                                         \
      "{" TIMES("none", "5s") "retry: {maxAttempts: 21, " NO_BACKOFF                               \
                              "retryOn: [connection-refused, overloaded], redirects: 3, " RATIO(   \
                                  "calls") "}}",                                                   \
      NULL, 0)                                                                                     \
    X("resilience4j",                                                                              \
      "any exception is retried twice, until half of 100 calls have failed: then nothing is sent " \
      "for a minute (CircuitBreakerConfig)",                                                       \
      "resilience4j's defaults: RetryConfig (3 attempts, 500ms, after any exception) around "      \
      "CircuitBreakerConfig (50% of 100 calls, open 60s, 10 calls half open) and "                 \
      "TimeLimiterConfig (1s, then the call is cancelled)",                                        \
      "{" TIMES("1s", "none") RESILIENCE4J(RETRY_ON_ANY, ", failureOn: " ANY_FAILURE) "}",         \
      "{" RESILIENCE4J(RETRY_ON_MOST, "") "}", 0)                                                  \
    X("dotnet",                                                                                    \
      "a time-out is retried three times, until a tenth of 100 attempts have failed: then "        \
      "nothing is sent for 5s (HttpCircuitBreakerStrategyOptions)",                                \
      ".NET's AddStandardResilienceHandler (Microsoft.Extensions.Http.Resilience, over Polly): "   \
      "1000 calls at a time, 30s for all; 3 retries, some 2s, 4s and 8s from the first failure "   \
      "on, after timeouts, 5xx, 408, 429 and refused connections, with Retry-After; 10s for each " \
      "attempt; a breaker that opens for 5s when 10% of at least 100 attempts in 30s have "        \
      "failed, "                                                                                   \
      "and ends what it does not permit",                                                          \
      DOTNET, NULL, 0)                                                                             \
    X("hystrix",                                                                                   \
      "nothing is sent again, and once half of 20 calls have failed nothing is sent for 5s "       \
      "(HystrixCommandProperties.java)",                                                           \
      "Hystrix' defaults (HystrixCommandProperties.java, HystrixThreadPoolProperties.java): 1s, "  \
      "no retry, 10 threads and no queue; a breaker that opens for 5s when half of at least 20 "   \
      "calls of 10s have failed (those that found no thread are not among them here)",             \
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
               ? err_set(err, ERR_INPUT, "unknown preset '%s'; did you mean '%s'?", name, nearest)
               : err_set(err, ERR_INPUT,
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
                     "    in version 1 (presets: 1), where clients wait for 500ms and 5s:\n");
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
