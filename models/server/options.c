/* SPDX-License-Identifier: GPL-3.0-or-later */
#include "options.h"

const struct sq_option server_options[OPTION_COUNT] = {
    [OPTION_SERVICE_TIME] = {"serviceTime", SQ_OPTION_DURATION, "1ms", NULL,
                             "mean service time of a request"},
    [OPTION_SERVICE_LAW] = {"serviceLaw", SQ_OPTION_CHOICE, "exponential",
                            "deterministic|exponential|uniform|lognormal",
                            "distribution of the service time"},
    [OPTION_SERVICE_SPREAD] =
        {"serviceSpread", SQ_OPTION_PERCENT, "50%", NULL,
         "spread of the service time. uniform: the mean plus or minus this fraction. lognormal: "
         "standard deviation of the logarithm, where 100% is 1"},
    [OPTION_SERVERS] = {"servers", SQ_OPTION_COUNT, "1", "1..",
                        "number of workers; with uses processor each needs a host core. Set the "
                        "host.cpu costs to 0, or message handling competes with the workers"},
    [OPTION_WORKER_SELECTION] = {"workerSelection", SQ_OPTION_CHOICE, "mru", "mru|lru|random",
                                 "idle worker that gets the next request: the most recently used "
                                 "(mru), the least recently used (lru), or a random one"},
    [OPTION_KEEP_ALIVE] = {"keepAlive", SQ_OPTION_DURATION, "0s", NULL,
                           "idle time after which a worker exits; 0s: never"},
    [OPTION_START_COST] = {"startCost", SQ_OPTION_DURATION, "0s", NULL,
                           "startup work of a new worker before its first request"},
    [OPTION_USES] = {"uses", SQ_OPTION_CHOICE, "processor", "processor|time",
                     "resource that serving a request uses: the host's CPU (processor), or only "
                     "elapsed time (time)"},
    [OPTION_HOLD_TIME] = {"holdTime", SQ_OPTION_DURATION, "0s", NULL,
                          "how long a request holds its worker after service, without using CPU"},
    [OPTION_LOAD_FACTOR] =
        {"loadFactor", SQ_OPTION_PERCENT, "0%", NULL,
         "increase in service time for each other request in the server when service begins"},
    [OPTION_SLOWDOWN] = {"slowdown", SQ_OPTION_COUNT, "1", "1..10000",
                         "factor by which the service time grows if all other workers are busy "
                         "when service begins"},
    [OPTION_SLOWDOWN_LAW] = {"slowdownLaw", SQ_OPTION_CHOICE, "linear", "linear|square|exponential",
                             "how the slowdown grows with the fraction of busy workers"},
    [OPTION_ERRORS] =
        {"errors", SQ_OPTION_PERCENT, "0%", NULL,
         "fraction of requests that fail with 'temporarily-unavailable' after service"},
    [OPTION_QUEUE_LIMIT] =
        {"queueLimit", SQ_OPTION_COUNT, "0", NULL,
         "maximum number of requests in the server, queued or in service; 0: unlimited. If service "
         "keeps all cores busy (uses: processor), messages that cost host.cpu.perMessage first "
         "wait in the host's input queue (host.queue)"},
    [OPTION_ON_FULL] =
        {"onFull", SQ_OPTION_CHOICE, "reject", "drop|reject",
         "handling of a request that finds the queue full or that CoDel drops: discard it, or "
         "respond 'overloaded'; a full lifo queue drops its oldest request instead"},
    [OPTION_DISCIPLINE] =
        {"discipline", SQ_OPTION_CHOICE, "fifo", "fifo|lifo|codel|deadline",
         "queue discipline. codel: FIFO with drops that limit the queueing delay (RFC 8289). "
         "deadline: earliest deadline first, and expired requests are dropped"},
    [OPTION_CODEL_TARGET] = {"codelTarget", SQ_OPTION_DURATION, "5ms", NULL,
                             "codel: acceptable standing queueing delay"},
    [OPTION_CODEL_INTERVAL] =
        {"codelInterval", SQ_OPTION_DURATION, "100ms", NULL,
         "codel: how long the delay may exceed codelTarget before drops begin"},
    [OPTION_CANCELLATION] =
        {"cancellation", SQ_OPTION_CHOICE, "none", "none|client|deadline",
         "handling of queued requests that their caller has abandoned: serve them, remove them "
         "when the cancellation arrives (client), or drop them when they are dequeued (deadline)"},
    [OPTION_CANCEL_DELAY] = {"cancelDelay", SQ_OPTION_DURATION, "0s", NULL,
                             "with cancellation client: delay until a cancellation takes effect"},
    [OPTION_DEADLINE_SLACK] = {"deadlineSlack", SQ_OPTION_DURATION, "0s", NULL,
                               "a request with less time than this until its deadline is dropped "
                               "as expired (with discipline or cancellation deadline)"},
    [OPTION_LIMITER] =
        {"limiter", SQ_OPTION_CHOICE, "none", "none|static|aimd|vegas|gradient",
         "concurrency limiter; requests above its limit get 'overloaded'. All limiters except "
         "static adapt to latency and abandoned requests (Netflix's concurrency-limits)"},
    [OPTION_LIMIT] = {"limit", SQ_OPTION_COUNT, "20", NULL, "initial concurrency limit"},
    [OPTION_LIMIT_MIN] = {"limitMin", SQ_OPTION_COUNT, "0", "..limitMax",
                          "minimum concurrency limit; 0: 20, or 1 for vegas"},
    [OPTION_LIMIT_MAX] = {"limitMax", SQ_OPTION_COUNT, "0", NULL,
                          "maximum concurrency limit; 0: 200, or 1000 for vegas"},
    [OPTION_RATE] = {"rate", SQ_OPTION_RATE, "0/s", NULL,
                     "rate limit, enforced by a token bucket; a request without a token gets "
                     "'overloaded' and the time of the next token (429 with Retry-After; Amazon "
                     "API Gateway, Envoy's local_ratelimit, nginx's limit_req); 0/s: unlimited"},
    [OPTION_BURST] =
        {"burst", SQ_OPTION_COUNT, "0", NULL,
         "size of the token bucket, which is the largest burst; 0: the tokens of one second"},
    [OPTION_RATE_PER_CLIENT] =
        {"ratePerClient", SQ_OPTION_BOOLEAN, "false", NULL,
         "use a separate token bucket for each caller (client.callers, or a node)"},
    [OPTION_SHED_FROM] = {"shedFrom", SQ_OPTION_COUNT, "0", "..<shedUntil",
                          "number of requests in the server at which load shedding begins: the "
                          "lowest priority (client.priority) gets 'overloaded' first, and higher "
                          "priorities follow as the number grows"},
    [OPTION_SHED_UNTIL] = {"shedUntil", SQ_OPTION_COUNT, "0", NULL,
                           "number of requests in the server at which even the highest priority is "
                           "shed; 0: no load shedding"},
    [OPTION_SHED_LAW] = {"shedLaw", SQ_OPTION_CHOICE, "cubic", "cubic|linear",
                         "how shedding grows between shedFrom and shedUntil: slowly at first and "
                         "then steeply, as in Netflix's gateway, or linearly, like utilization "
                         "thresholds (Google's SRE book, chapter 21)"},
    [OPTION_ERROR_COST] = {"errorCost", SQ_OPTION_DURATION, "0s", NULL,
                           "additional work of a worker for each failed request"},
    [OPTION_PUSHBACK] =
        {"pushback", SQ_OPTION_CHOICE, "none", "none|wait|never|drain",
         "retry hint in the model's 'overloaded' responses, except those of the rate limit: no "
         "hint (none), retry after retryAfter (wait), do not retry (never), or retry when the "
         "current requests will be done (drain). Clients obey it if client.retry.pushback is set. "
         "Rejections by a full host.queue carry no hint"},
    [OPTION_RETRY_AFTER] = {"retryAfter", SQ_OPTION_DURATION, "1s", NULL,
                            "with pushback wait: delay that clients are asked to wait"},
    [OPTION_GC_HEAP] =
        {"gcHeap", SQ_OPTION_COUNT, "0", NULL,
         "number of requests that fill the heap and trigger a garbage collection; 0: never"},
    [OPTION_GC_PAUSE] = {"gcPause", SQ_OPTION_DURATION, "0s", NULL,
                         "base duration of a garbage collection pause"},
    [OPTION_GC_PAUSE_PER_REQUEST] = {"gcPausePerRequest", SQ_OPTION_DURATION, "0s", NULL,
                                     "additional pause for each request in the server"},
    [OPTION_GC_WAITING] = {"gcWaiting", SQ_OPTION_PERCENT, "100%", NULL,
                           "fraction of a request's memory that is allocated while it is queued; "
                           "the rest is allocated during service"},
    [OPTION_GC_USES] =
        {"gcUses", SQ_OPTION_CHOICE, "time", "time|processor",
         "whether a collection is a stop-the-world pause of fixed duration, or work on the host's "
         "CPU (processor) during which no request starts or completes"},
    [OPTION_TARGET] = {"target", SQ_OPTION_GROUP, "", NULL,
                       "group that a request is forwarded to after service; empty: none"},
    [OPTION_HOLDS_WORKER] = {"holdsWorker", SQ_OPTION_BOOLEAN, "true", NULL,
                             "a worker blocks until the target responds (thread per request)"},
    [OPTION_PROPAGATES_DEADLINE] = {"propagatesDeadline", SQ_OPTION_BOOLEAN, "false", NULL,
                                    "propagate the caller's deadline to the call to the target"},
};
