/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A caller's policy, part of run_spec: timeouts, retries, and limits on sending. */
#ifndef SQUALL_SPEC_CLIENT_H
#define SQUALL_SPEC_CLIENT_H

#include "sim/spec/http.h"
#include "sim/spec/place.h"
#include "squall.h"

enum spec_jitter {
    SPEC_JITTER_NONE,
    SPEC_JITTER_FULL,            /* U(0, c) */
    SPEC_JITTER_EQUAL,           /* c/2 + U(0, c/2) */
    SPEC_JITTER_DECORRELATED,    /* min(cap, U(base, 3 * previous)) */
    SPEC_JITTER_PROPORTIONAL,    /* c * U(1 - x, 1 + x) */
    SPEC_JITTER_DECORRELATED_V2, /* Polly's, see sim/client/backoff.c */
};

enum spec_backoff {
    SPEC_BACKOFF_NONE,
    SPEC_BACKOFF_FIXED,
    SPEC_BACKOFF_EXPONENTIAL,
};

enum spec_route {
    SPEC_ROUTE_LEADER, /* the presumed leader; redirects and timeouts update the guess */
    SPEC_ROUTE_RANDOM, /* each attempt to a random node */
    SPEC_ROUTE_FIRST,  /* node 0 of the group, the next one after a failure */
    SPEC_ROUTE_ROUND_ROBIN,
    /* of a few random nodes, the one with the fewest in-flight attempts */
    SPEC_ROUTE_LEAST_REQUESTS,
    SPEC_ROUTE_PICK_FIRST, /* the node with the connection, until it is closed */
    SPEC_ROUTE_NEAREST,    /* a nearest node, the next one after a failure */
};

/* How an attempt has ended. */
enum spec_ending {
    SPEC_ENDING_RESPONSE,
    SPEC_ENDING_REFUSED, /* no connection was opened */
    SPEC_ENDING_RESET,   /* the connection ended while the request was in flight */
    SPEC_ENDING_TIMEOUT, /* of the caller itself */
};

/* The attempts that count as failures. */
struct spec_failures {
    uint64_t errors;   /* bit (1 << enum sq_status) */
    bool has_statuses; /* they replace `errors` for the responses with an HTTP status */
    struct spec_http_statuses statuses;
};

/* Outlier detection of Envoy and gRPC A50, see sim/client/balance.c. Fractions are millionths. */
struct spec_outlier {
    bool is_enabled;
    uint32_t errors;     /* consecutive errors that eject a node; >= 1 */
    int64_t interval_ns; /* from sweep to sweep; > 0 */
    int64_t base_ns;     /* ejection time, multiplied by the number of ejections; > 0 */
    int64_t longest_ns;
    uint32_t share_max;   /* maximum fraction of nodes ejected simultaneously */
    bool ejects_one;      /* even beyond that fraction */
    uint32_t panic_share; /* if a smaller fraction is left, all nodes are used */
    struct spec_failures failure_on;
};

/* The kind of budget that limits all retries and hedges of a caller. */
enum spec_budget {
    SPEC_BUDGET_NONE,
    SPEC_BUDGET_TOKENS,      /* a token bucket for retries (AWS SDKs: the retry quota) */
    SPEC_BUDGET_GRPC,        /* a count of failures against successes (gRPC A6: retryThrottling) */
    SPEC_BUDGET_CONCURRENCY, /* a fraction of in-flight attempts (Envoy: retry_budget) */
    SPEC_BUDGET_RATIO,       /* a fraction of recent calls plus a rate (Finagle, Linkerd) */
};

#define SPEC_CALLERS_MAX 32768 /* per load, limited by the space in a response */
#define SPEC_RECENT_MAX  1000  /* recent attempts of a caller used for a percentile */
#define SPEC_HEDGES_MAX  5     /* attempts of a hedged call, as gRPC A6 limits them */

/* Hedging (gRPC A6): resends a request before the first response arrives. */
struct spec_hedging {
    bool is_enabled;
    uint32_t attempts_max; /* the first included; at most SPEC_HEDGES_MAX */
    int64_t delay_ns;
    /* millionths: use this quantile of recent attempts instead of delay_ns; 0: off */
    uint32_t delay_share;
    uint64_t non_fatal; /* bit (1 << enum sq_status): responses that do not end the call */
};

/* resilience4j's CircuitBreaker, over all attempts of a caller. Fractions are millionths. */
struct spec_breaker {
    bool is_enabled;
    bool only_retries;      /* first attempts are not stopped */
    bool ends_calls;        /* rejected calls are not retried */
    bool is_time_based;     /* the window is seconds, not calls */
    uint32_t window;        /* calls or seconds; >= 1 */
    uint32_t calls_min;     /* outcomes needed before evaluation; >= 1 */
    uint32_t failure_share; /* opens the breaker, 1 .. 1000000 */
    uint32_t slow_share;
    int64_t slow_ns; /* an attempt that takes longer is slow */
    int64_t open_ns;
    uint32_t trial_calls; /* permitted while half open; >= 1 */
    struct spec_failures failure_on;
};

/* Envoy's circuit breakers; 0: no limit. */
struct spec_limits {
    uint32_t connections; /* in-flight attempts; more wait for a connection */
    uint32_t pending;     /* attempts that wait for a connection; more are refused */
    uint32_t requests;    /* in-flight attempts; more are refused */
    uint32_t retries;     /* retries that back off or wait; SPEC_BUDGET_CONCURRENCY overrides it */
};

/* Send rate by CUBIC (AWS SDKs: adaptive mode). */
struct spec_pacing {
    bool is_enabled;
    uint32_t beta_milli;      /* fraction of the rate kept after a throttling error; < 1000 */
    uint32_t scale_milli;     /* scale constant of the cubic function; >= 1 */
    uint32_t smoothing_milli; /* weight of the newest measurement; <= 1000 */
    uint32_t rate_min_milli;  /* per second */
};

/* Connection setup, see sim/client/connection.c. */
struct spec_connection {
    bool is_enabled;
    bool is_awaited; /* calls wait indefinitely for a connection; else they fail between tries */
    uint32_t round_trips;       /* before the first request; 1 .. SPEC_ROUND_TRIPS_MAX */
    int64_t timeout_ns;         /* minimum timeout of an attempt; > 0 */
    int64_t backoff_initial_ns; /* between the starts of two attempts; > 0 */
    int64_t backoff_max_ns;
    uint32_t backoff_multiplier_milli;
    uint64_t jitter; /* out of 2^32 */
};

#define SPEC_ROUND_TRIPS_MAX 10

/* Adaptive throttling: drops some requests while others are rejected (Google's SRE book). */
struct spec_throttling {
    bool is_enabled;
    uint32_t multiplier_milli; /* K: requests allowed per accepted request; >= 1000 */
    int64_t window_ns;
};

/* How a caller treats a server's retry time (sq_reply_options.retry_after). */
enum spec_pushback {
    SPEC_PUSHBACK_IGNORE,
    SPEC_PUSHBACK_EXACT,   /* retry at that time, or not at all if it is "never" (gRPC A6) */
    SPEC_PUSHBACK_BOUNDED, /* not before the backoff ends, nor long after (AWS SDKs) */
    SPEC_PUSHBACK_REPLACE, /* at that time, instead of this backoff (.NET) */
};

/* In retry_on: a full input queue rejected the request, with any status (HTTP/2:
 * REFUSED_STREAM). */
#define SPEC_REFUSED_STREAM SQ_STATUS_COUNT

/* The policy of a caller: a load, or a group that calls another. In limits, 0 and false mean no
 * limit. */
struct spec_client {
    const char *target; /* group called; index below */
    uint32_t target_group;
    uint32_t copies;  /* groups, from the target on, that share its keys (spec_group_of); 0: none */
    uint32_t count;   /* client identities at the start (loads); more are made when all are busy */
    uint32_t callers; /* of a load: clients with a stub of their own, see spec_callers */
    int64_t deadline_ns; /* from the intended start; INT64_MAX = none */
    int64_t timeout_ns;  /* per attempt; at most deadline_ns */
    enum spec_route route;
    uint32_t choice_count; /* LEAST_REQUESTS: number of nodes sampled; >= 1 */
    bool repeats_writes;   /* even if the server would apply one twice */
    bool avoids_tried;     /* retries go to untried nodes while there are any */
    struct spec_outlier outlier;
    bool ignores_late;     /* a response to an attempt that timed out is ignored */
    uint32_t attempts_max; /* sends of one operation, the first included; UINT32_MAX = unlimited */
    enum spec_backoff backoff;
    int64_t backoff_initial_ns;
    int64_t backoff_throttled_ns; /* initial one after SQ_E_OVERLOADED; 0 = backoff_initial_ns */
    int64_t backoff_max_ns;
    uint32_t backoff_multiplier_milli; /* 2000 = doubles */
    enum spec_jitter jitter;
    uint64_t jitter_proportion; /* for PROPORTIONAL, out of 2^32 */
    enum spec_pushback pushback;
    int64_t pushback_max_ns;              /* BOUNDED: maximum added to the backoff */
    struct spec_place pushback_max_place; /* line 0: the default */
    bool is_transparent; /* resend once if a full input queue rejected the request (A6) */
    uint32_t
        redirects_max; /* not-leader responses followed immediately per operation, before backoff */
    uint64_t retry_on; /* bit (1 << enum sq_status): statuses that are retried, and
                          SPEC_REFUSED_STREAM */
    struct spec_http_statuses retry_on_http; /* replaces retry_on for errors with an HTTP status */
    bool has_endings;       /* they replace retry_on for the attempts without a response */
    uint32_t retry_endings; /* bit (1 << enum spec_ending) */
    enum spec_budget budget;
    uint32_t budget_capacity;   /* TOKENS: whole tokens (AWS: 500; costs 5 and 10, credit 1) */
    uint32_t budget_retry_cost; /* cost of a retry, by the preceding error: */
    uint32_t budget_timeout_cost;
    uint32_t budget_throttling_cost; /* SQ_E_OVERLOADED */
    uint32_t budget_success_milli;   /* credit of a success, thousandths of a token */
    uint32_t budget_call_milli;      /* credit of a call that begins, thousandths of a token */
    bool budget_refunds;             /* a success after retries refunds the last retry's cost */
    uint32_t budget_tokens_max;      /* GRPC: maxTokens, 1 .. 1000 */
    uint32_t budget_ratio_milli;     /* GRPC: tokenRatio */
    /* millionths; CONCURRENCY: of in-flight attempts; RATIO: of recent calls */
    uint32_t budget_share;
    uint32_t budget_retries_min;   /* CONCURRENCY: this many retries are always allowed */
    uint32_t budget_retries_per_s; /* RATIO: allowed in addition to the fraction; <= 100000 */
    int64_t budget_ttl_ns;         /* RATIO: how long a call counts; 1 to 60 s */
    bool budget_counts_answers;    /* RATIO: not calls, but attempts that are not retried */
    uint32_t concurrency_max;      /* in-flight operations; 0 = no limit */
    uint32_t queue_limit;          /* operations that wait to begin */
    int64_t queue_timeout_ns;      /* maximum wait in the queue; 0 = no limit */
    bool
        is_drop_unsent; /* an open load's overflow is not counted as operations; false: they fail */
    struct spec_hedging hedging;
    struct spec_breaker breaker;
    struct spec_limits limits;
    struct spec_pacing pacing;
    struct spec_throttling throttling;
    struct spec_connection connection;
    bool has_priority; /* its calls have this priority, whatever request they serve: */
    enum sq_priority priority;
};

/* How many clients of a load have a connection, a budget, a breaker and limits of their own. */
static inline uint32_t spec_callers(const struct spec_client *client)
{
    return client->callers > 0 ? client->callers : 1;
}

/* The number of groups called: target_group and those after it. */
static inline uint32_t spec_copies(const struct spec_client *client)
{
    return client->copies > 0 ? client->copies : 1;
}

/* The called group that has the key. */
static inline uint32_t spec_group_of(const struct spec_client *client, uint64_t key)
{
    return client->target_group + (uint32_t)(key % spec_copies(client));
}

#endif
