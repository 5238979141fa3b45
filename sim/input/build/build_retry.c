/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Reads a client's `retry` and its retry budget. */
#include "sim/input/build/build.h"

#include "sim/input/build/build_http.h"
#include "sim/input/language.h"
#include "sim/input/preset.h"

#include <string.h>

/* The schema's default. Every normalised text contains it, so it does not show the user's
 * intent. */
#define PUSHBACK_MAX_NS_USUAL (5 * NS_PER_S)

/* ------------------------------------------------------------------------------- the words */

#define STATUS_CHOICE(code, number, name, definite) "|" name
const char language_statuses[] = SQ_STATUS_MAP(STATUS_CHOICE);
/* Returns the retried statuses, which may include SPEC_REFUSED_STREAM. */
static const char retried[] = SQ_STATUS_MAP(STATUS_CHOICE) "|refused-stream";
#define FAILURES_AND_MORE (retried + sizeof("|ok|") - 1)

static_assert(SQ_OK == 0, "the failures follow success");

static const struct schema_key budget_keys[] = {
    {.name = "type",
     .type = SCHEMA_CHOICE,
     .choices = "none|token-bucket|grpc|concurrency|ratio",
     .initial = "none",
     .description =
         "Type of the retry budget, which limits a client's retries and hedges. If 'type' is "
         "omitted, squall infers it from the budget's other settings. With 'token-bucket', each "
         "retry costs tokens, as in the AWS SDKs.\n      With 'grpc', failures cost tokens and "
         "successes earn them, as in gRPC's retryThrottling.\n      With 'concurrency', retries "
         "are limited to a percentage of the in-flight attempts, as in Envoy's retry_budget.\n     "
         " With 'ratio', retries are limited to a percentage of recent calls plus a minimum per "
         "second, as in Finagle and Linkerd",
     .example = "token-bucket"},
    {.name = "capacity",
     .type = SCHEMA_COUNT,
     .initial = "500",
     .min = 1,
     .max = 1000000,
     .description = "Initial and maximum number of tokens (budget type 'token-bucket')",
     .example = "500"},
    {.name = "retryCost",
     .type = SCHEMA_COUNT,
     .initial = "5",
     .min = 0,
     .max = 1000000,
     .description = "Token cost of a retry (budget type 'token-bucket')",
     .example = "5"},
    {.name = "timeoutCost",
     .type = SCHEMA_COUNT,
     .initial = "10",
     .min = 0,
     .max = 1000000,
     .description = "Token cost of a retry after a timeout (budget type 'token-bucket')",
     .example = "10"},
    {.name = "throttlingCost",
     .type = SCHEMA_COUNT,
     .min = 0,
     .max = 1000000,
     .description = "Token cost of retrying a request that failed with the error 'overloaded' "
                    "(budget type 'token-bucket'). Default: retryCost",
     .example = "5"},
    {.name = "successCredit",
     .type = SCHEMA_DECIMAL,
     .initial = "1",
     .min = 0,
     .max = 1000000000,
     .description = "Tokens earned per success (budget type 'token-bucket')",
     .example = "0.1"},
    {.name = "callCredit",
     .type = SCHEMA_DECIMAL,
     .initial = "0",
     .min = 0,
     .max = 1000000000,
     .description = "Tokens earned per call, whatever its result (budget type 'token-bucket'). "
                    "Earning tokens per call limits retries to a fraction of all calls (Google's "
                    "SRE book, chapter 21)",
     .example = "0.1"},
    {.name = "refund",
     .type = SCHEMA_BOOLEAN,
     .initial = "false",
     .description = "If a retry succeeds, return its token cost to the retry budget (budget type "
                    "'token-bucket'). A successful retry then earns the refund instead of "
                    "'successCredit'",
     .example = "true"},
    {.name = "maxTokens",
     .type = SCHEMA_COUNT,
     .initial = "10",
     .min = 1,
     .max = 1000,
     .description = "Initial and maximum number of tokens (budget type 'grpc'). A failure costs "
                    "one token. Retries are allowed only while more than half of the tokens "
                    "remain",
     .example = "10"},
    {.name = "tokenRatio",
     .type = SCHEMA_DECIMAL,
     .initial = "0.1",
     .min = 1,
     .max = 1000000,
     .description = "Tokens earned per success (budget type 'grpc')",
     .example = "0.1"},
    {.name = "percent",
     .type = SCHEMA_PERCENT,
     .initial = "20%",
     .description = "Allowed retries as a percentage. For the budget type 'concurrency', retries "
                    "in progress are limited to this percentage of the in-flight attempts. For the "
                    "budget type 'ratio', retries are limited to this percentage of the recent "
                    "calls (those within the period 'ttl')",
     .example = "20%"},
    {.name = "minRetryConcurrency",
     .type = SCHEMA_COUNT,
     .initial = "3",
     .min = 0,
     .max = 1000000,
     .description = "Number of concurrent retries that are always allowed (budget type "
                    "'concurrency')",
     .example = "3"},
    {.name = "minRetriesPerSecond",
     .type = SCHEMA_COUNT,
     .initial = "10",
     .min = 0,
     .max = 100000,
     .description = "Retries allowed per second, on top of those that the client earns as a "
                    "percentage of its calls (budget type 'ratio', see 'percent'). This allowance "
                    "lets a client retry even if it makes few calls. The rate is averaged over the "
                    "time window set by 'ttl'. For example, 10 per second over a 10s window allows "
                    "a burst of 100 retries. Finagle and Linkerd use 10",
     .example = "10"},
    {.name = "ttl",
     .type = SCHEMA_DURATION,
     .initial = "10s",
     .min = NS_PER_S,
     .max = 60 * NS_PER_S,
     .description =
         "Length of the sliding window in which the retry budget counts calls (budget type "
         "'ratio'). The more calls the window contains, the more retries are allowed. Finagle and "
         "Linkerd use 10s",
     .example = "10s"},
    {.name = "filledBy",
     .type = SCHEMA_CHOICE,
     .choices = "calls|answers",
     .initial = "calls",
     .description =
         "Events that add to the retry budget (budget type 'ratio'). With 'calls', every call adds "
         "to the budget when it starts, as in Finagle.\n      With 'answers', only a response that "
         "the client accepts without retrying adds to the budget, as in Linkerd",
     .example = "answers"},
};
static const struct schema_object budget_object = OBJECT("budget", budget_keys);

static const struct schema_key retry_keys[] = {
    {.name = "preset",
     .type = SCHEMA_CHOICE,
     .initial = "none",
     .choices = preset_choices + 1,
     .description =
         "Retry policy of a known client library or proxy. A preset supplies defaults for the "
         "other retry settings, and for the client's 'hedging', 'circuitBreaker', 'limits' and "
         "'rateLimiter'. It also supplies defaults for timeouts ('timeout', 'deadline'), responses "
         "that arrive after a timeout ('lateAnswers'), and the queuing of excess operations "
         "('maxConcurrency', 'queue', 'dropped'). If you select a preset in a sweep, on the "
         "command line or for one load, squall discards your settings under 'client.retry'. A "
         "preset never overrides your settings for timeouts, late responses and queuing. See "
         "'squall explain preset'",
     .example = "aws-standard"},
    {.name = "maxAttempts",
     .type = SCHEMA_COUNT,
     .word = "unlimited",
     .min = 1,
     .max = 1000000,
     .description = "Maximum attempts per operation, including the first attempt and attempts that "
                    "follow a redirect. The client still follows a redirect in the response to the "
                    "last attempt, as far as 'redirects' allows",
     .example = "3"},
    {.name = "backoff",
     .type = SCHEMA_CHOICE,
     .choices = "none|fixed|exponential",
     .description = "Backoff strategy between retries",
     .example = "exponential"},
    {.name = "initialBackoff",
     .type = SCHEMA_DURATION,
     .max = HOUR,
     .description = "Backoff before the first retry",
     .example = "50ms"},
    {.name = "throttlingBackoff",
     .type = SCHEMA_DURATION,
     .min = 1,
     .max = HOUR,
     .description = "Initial backoff after an 'overloaded' response. Default: initialBackoff",
     .example = "1s"},
    {.name = "maxBackoff",
     .type = SCHEMA_DURATION,
     .max = DAY,
     .description = "Maximum backoff, before jitter",
     .example = "20s"},
    {.name = "backoffMultiplier",
     .type = SCHEMA_DECIMAL,
     .min = 1000,
     .max = 100000,
     .description = "Factor by which the backoff grows with each retry",
     .example = "2"},
    {.name = "jitter",
     .type = SCHEMA_JITTER,
     .choices = "none|full|equal|decorrelated|decorrelated-v2|proportional(20%)",
     .description =
         "How the client randomizes its backoff. With 'full', the delay is random between 0 and "
         "the computed backoff.\n      With 'equal', the delay is random between half of the "
         "computed backoff and all of it.\n      With 'decorrelated', the delay is random between "
         "the initial backoff and 3 times the previous delay.\n      With 'decorrelated-v2', the "
         "delay follows the formula of .NET's retry library Polly, which spreads retries more "
         "evenly over time.\n      With 'proportional(x)', the delay differs randomly from the "
         "computed backoff by up to the percentage x",
     .example = "full"},
    {.name = "pushback",
     .type = SCHEMA_CHOICE,
     .choices = "ignore|exact|bounded|replace",
     .initial = "ignore",
     .description =
         "Handling of a retry delay that the server requests (Retry-After). With 'ignore', the "
         "client uses its normal backoff.\n      With 'exact', the client waits exactly the "
         "requested delay and resets its backoff, as in gRPC. In this mode, the server can also "
         "forbid the retry.\n      With 'bounded', the client waits the requested delay, but at "
         "least its backoff and at most its backoff plus 'pushbackMax', as in the AWS SDKs.\n      "
         "With 'replace', the client waits the requested delay instead of its backoff, and the "
         "backoff keeps growing, as in .NET",
     .example = "exact"},
    {.name = "pushbackMax",
     .type = SCHEMA_DURATION,
     .initial = "5s",
     .max = DAY,
     .description = "Maximum extra wait that a server can request before a retry, with 'pushback: "
                    "bounded'. For example, with a backoff of 1s and 'pushbackMax: 5s', the client "
                    "waits at most 6s, even if the server asks for more",
     .example = "5s"},
    {.name = "transparent",
     .type = SCHEMA_BOOLEAN,
     .initial = "false",
     .description =
         "Enable gRPC's transparent retry. If a host rejects a request because its queue is full "
         "(host.queue.onFull: reject), the client resends the request immediately. This resend "
         "happens once per call and does not count as an attempt",
     .example = "true"},
    {.name = "writes",
     .type = SCHEMA_BOOLEAN,
     .description =
         "Also retry and hedge a write that a real server may already have applied, as your "
         "clients may. A check of consistency then fails if the server applies it twice. Default: "
         "false",
     .example = "true"},
    {.name = "retryOn",
     .form = SCHEMA_LIST,
     .type = SCHEMA_CHOICE,
     .choices = FAILURES_AND_MORE,
     .synonyms = GRPC_STATUSES,
     .description = "Errors that are retried. gRPC status names such as UNAVAILABLE are also "
                    "accepted. The entry 'refused-stream' matches any request that a host rejects "
                    "because its queue is full (host.queue.onFull: reject), regardless of the "
                    "error code",
     .example = "[timeout, temporarily-unavailable]"},
    {.name = "retryOnStatus",
     .form = SCHEMA_LIST,
     .type = SCHEMA_TEXT,
     .description = "HTTP statuses that are retried, such as 503 or 5xx. The default is the list "
                    "of the preset's real client. If you set 'retryOn', the default follows from "
                    "it: 'overloaded' stands for 429 and 503, and 'crash' for other 5xx statuses",
     .example = "[502, 503, 504]"},
    {.name = "retryOnNoResponse",
     .form = SCHEMA_LIST,
     .type = SCHEMA_CHOICE,
     .choices = "connection-refused|reset|timeout", /* as enum spec_ending */
     .description =
         "Attempts without a response that are retried. 'reset' is a connection that ends "
         "while the request is in flight. With this key, 'retryOn' applies only to "
         "responses. Without it, a reset is the error temporarily-unavailable, or crash "
         "for an HTTP write",
     .example = "[connection-refused, reset]"},
    {.name = "elsewhere",
     .type = SCHEMA_BOOLEAN,
     .initial = "false",
     .description = "Send a retry to a node that the operation has not tried, if one remains. This "
                    "setting has an effect only when the load-balancing policy ('route') is "
                    "random, round-robin or least-requests. Envoy calls the setting previous_hosts",
     .example = "true"},
    {.name = "redirects",
     .type = SCHEMA_COUNT,
     .max = 100,
     .description = "Maximum number of times per operation that the client immediately follows a "
                    "'not-leader' response to another node. For Redis Cluster, the limit applies "
                    "to the MOVED and ASK redirections of each retry",
     .example = "3"},
    {.name = "budget",
     .form = SCHEMA_OBJECT,
     .object = &budget_object,
     .initial = "{}",
     .description = "Retry budget, which limits the total number of retries"},
};
const struct schema_object retry_object = {.name = "retry",
                                           .keys = retry_keys,
                                           .key_count = ARRAY_COUNT(retry_keys),
                                           .restart_key = "preset"};

/* ------------------------------------------------------------------------------- the reader */

static void read_jitter(struct view retry, struct spec_client *client)
{
    static const struct {
        const char *name;
        enum spec_jitter jitter;
    } rows[] = {
        {"none", SPEC_JITTER_NONE},
        {"full", SPEC_JITTER_FULL},
        {"equal", SPEC_JITTER_EQUAL},
        {"decorrelated", SPEC_JITTER_DECORRELATED},
        {"decorrelated-v2", SPEC_JITTER_DECORRELATED_V2},
    };
    const char *text = view_text(retry, "jitter");
    client->jitter = SPEC_JITTER_NONE;
    if (text == NULL) {
        return;
    }
    for (uint32_t index = 0; index < ARRAY_COUNT(rows); index++) {
        if (strcmp(rows[index].name, text) == 0) {
            client->jitter = rows[index].jitter;
            return;
        }
    }
    const char *open = strchr(text, '(');
    ASSERT(open != NULL);
    char percent[64];
    snprintf(percent, sizeof(percent), "%s", open + 1);
    percent[strlen(percent) - 1] = '\0';
    client->jitter = SPEC_JITTER_PROPORTIONAL;
    bool is_read = units_percent(percent, &client->jitter_proportion, NULL);
    ASSERT(is_read);
}

static void read_budget(struct build *build, struct view budget, struct spec_client *client)
{
    const int64_t retry_cost = view_number(budget, "retryCost", 0);
    client->budget = (enum spec_budget)view_number(budget, "type", 0);
    client->budget_capacity = (uint32_t)view_number(budget, "capacity", 1);
    client->budget_retry_cost = (uint32_t)retry_cost;
    client->budget_timeout_cost = (uint32_t)view_number(budget, "timeoutCost", 0);
    client->budget_throttling_cost = (uint32_t)view_number(budget, "throttlingCost", retry_cost);
    client->budget_success_milli = (uint32_t)view_number(budget, "successCredit", 0);
    client->budget_call_milli = (uint32_t)view_number(budget, "callCredit", 0);
    client->budget_refunds = view_number(budget, "refund", 0) == 1;
    client->budget_tokens_max = (uint32_t)view_number(budget, "maxTokens", 1);
    client->budget_ratio_milli = (uint32_t)view_number(budget, "tokenRatio", 0);
    client->budget_share = build_share(build, budget, "percent");
    client->budget_retries_min = (uint32_t)view_number(budget, "minRetryConcurrency", 0);
    client->budget_retries_per_s = (uint32_t)view_number(budget, "minRetriesPerSecond", 0);
    client->budget_ttl_ns = view_number(budget, "ttl", 10 * NS_PER_S);
    client->budget_counts_answers = view_number(budget, "filledBy", 0) == 1;
}

/* Limits the attempts to the maximum of the library that the preset models. */
static void limit_attempts(struct build *build, struct view retry, struct spec_client *client)
{
    const char *name = view_text(retry, "preset");
    const struct preset *preset = name != NULL ? preset_find(name) : NULL;
    const bool is_first = view_number(build->root, "presets", 1) == 0;
    if (preset != NULL && preset->attempts_max > 0 && !is_first &&
        client->attempts_max > preset->attempts_max) {
        client->attempts_max = preset->attempts_max;
    }
}

void build_retry(struct build *build, struct view retry, struct spec_client *client)
{
    const int64_t attempts = view_number(retry, "maxAttempts", 1);
    client->attempts_max = attempts >= UINT32_MAX ? UINT32_MAX : (uint32_t)attempts;
    client->backoff = (enum spec_backoff)view_number(retry, "backoff", 0);
    client->backoff_initial_ns = view_number(retry, "initialBackoff", 0);
    client->backoff_throttled_ns = view_number(retry, "throttlingBackoff", 0);
    client->backoff_max_ns = view_number(retry, "maxBackoff", 0);
    client->backoff_multiplier_milli = (uint32_t)view_number(retry, "backoffMultiplier", 1000);
    client->pushback = (enum spec_pushback)view_number(retry, "pushback", 0);
    client->pushback_max_ns = view_number(retry, "pushbackMax", 0);
    client->is_transparent = view_number(retry, "transparent", 0) == 1;
    client->repeats_writes = view_number(retry, "writes", 0) == 1;
    client->avoids_tried = view_number(retry, "elsewhere", 0) == 1;
    client->redirects_max = (uint32_t)view_number(retry, "redirects", 0);
    client->retry_on = build_statuses(retry, "retryOn");
    build_http_retries(build, retry, client);
    if (client->pushback_max_ns != PUSHBACK_MAX_NS_USUAL && view_has(retry, "pushbackMax")) {
        client->pushback_max_place = view_node(retry, "pushbackMax")->place;
    }
    read_jitter(retry, client);
    read_budget(build, view_at(retry, "budget"), client);
    limit_attempts(build, retry, client);
}
