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
         "spread of the service time. With `serviceLaw: uniform`, service times vary around the "
         "mean by up to this fraction. With `serviceLaw: lognormal`, `serviceSpread` is the "
         "standard deviation of the logarithm of the service time (100% means 1)"},
    [OPTION_SERVERS] =
        {"servers", SQ_OPTION_COUNT, "1", "1..",
         "number of workers. By default, each busy worker occupies a CPU core. Message handling "
         "competes for the same cores, unless you set its CPU cost to 0 in `host.cpu`"},
    [OPTION_WORKER_SELECTION] = {"workerSelection", SQ_OPTION_CHOICE, "mru", "mru|lru|random",
                                 "which idle worker gets the next request: the most recently used "
                                 "(mru), the least recently used (lru), or a random one"},
    [OPTION_KEEP_ALIVE] = {"keepAlive", SQ_OPTION_DURATION, "0s", NULL,
                           "idle time after which a worker exits. With 0s, workers never exit"},
    [OPTION_START_COST] = {"startCost", SQ_OPTION_DURATION, "0s", NULL,
                           "time that a new worker spends starting up before it serves its first "
                           "request"},
    [OPTION_USES] = {"uses", SQ_OPTION_CHOICE, "processor", "processor|time",
                     "whether serving a request occupies the host's CPU (`processor`) or only "
                     "takes time (`time`)"},
    [OPTION_HOLD_TIME] = {"holdTime", SQ_OPTION_DURATION, "0s", NULL,
                          "how long a request holds its worker after service, without using CPU"},
    [OPTION_LOAD_FACTOR] = {"loadFactor", SQ_OPTION_PERCENT, "0%", NULL,
                            "increase in a request's service time for each of the other requests "
                            "in the server when service begins. With 10% and 5 other requests, "
                            "service takes 50% longer"},
    [OPTION_SLOWDOWN] = {"slowdown", SQ_OPTION_COUNT, "1", "1..10000",
                         "largest factor by which contention lengthens the service time. A request "
                         "gets the full factor if all other workers are busy when its service "
                         "begins, and a smaller factor if only some are"},
    [OPTION_SLOWDOWN_LAW] = {"slowdownLaw", SQ_OPTION_CHOICE, "linear", "linear|square|exponential",
                             "how the service time grows as more workers become busy. It reaches "
                             "`slowdown` times its normal value when all are busy"},
    [OPTION_ERRORS] =
        {"errors", SQ_OPTION_PERCENT, "0%", NULL,
         "fraction of requests that fail with 'temporarily-unavailable' after service"},
    [OPTION_QUEUE_LIMIT] = {"queueLimit", SQ_OPTION_COUNT, "0", NULL,
                            "maximum number of requests in the server, queued or in service. The "
                            "value 0 means no limit. Requests that are still in the host's input "
                            "queue (`host.queue`), waiting for a CPU core, do not count"},
    [OPTION_ON_FULL] =
        {"onFull", SQ_OPTION_CHOICE, "reject", "drop|reject",
         "what happens to a request when the queue is full. With `drop`, the server discards the "
         "request silently. With `reject`, it responds with the error `overloaded`. The same "
         "choice applies to requests that `discipline: codel` removes from the queue. A full LIFO "
         "queue drops its oldest request instead of the new one"},
    [OPTION_DISCIPLINE] =
        {"discipline", SQ_OPTION_CHOICE, "fifo", "fifo|lifo|codel|deadline",
         "order in which queued requests are served. `codel` is FIFO but drops requests to limit "
         "the queueing delay (RFC 8289). `deadline` serves the earliest deadline first and drops "
         "expired requests"},
    [OPTION_CODEL_TARGET] =
        {"codelTarget", SQ_OPTION_DURATION, "5ms", NULL,
         "with `discipline: codel`, the queueing delay that the server tolerates indefinitely"},
    [OPTION_CODEL_INTERVAL] =
        {"codelInterval", SQ_OPTION_DURATION, "100ms", NULL,
         "with `discipline: codel`, how long the queueing delay may exceed `codelTarget` before "
         "requests are dropped"},
    [OPTION_CANCELLATION] =
        {"cancellation", SQ_OPTION_CHOICE, "none", "none|client|deadline",
         "what the server does with a queued request that its caller has abandoned. With `none`, "
         "the server still serves the request. With `client`, the server removes the request when "
         "the caller's cancellation arrives. With `deadline`, the worker that dequeues the request "
         "drops it if its deadline has passed"},
    [OPTION_CANCEL_DELAY] = {"cancelDelay", SQ_OPTION_DURATION, "0s", NULL,
                             "with `cancellation: client`, the delay until a cancellation takes "
                             "effect"},
    [OPTION_DEADLINE_SLACK] = {"deadlineSlack", SQ_OPTION_DURATION, "0s", NULL,
                               "with `discipline: deadline` or `cancellation: deadline`, a request "
                               "is dropped as expired if less than this time remains until its "
                               "deadline"},
    [OPTION_LIMITER] =
        {"limiter", SQ_OPTION_CHOICE, "none", "none|static|aimd|vegas|gradient",
         "algorithm that limits concurrent requests. Requests above the limit get the error "
         "`overloaded`. All limiters except `static` adapt the limit to latency and to abandoned "
         "requests, as in Netflix's concurrency-limits library"},
    [OPTION_LIMIT] = {"limit", SQ_OPTION_COUNT, "20", NULL,
                      "number of concurrent requests that `limiter` initially allows"},
    [OPTION_LIMIT_MIN] = {"limitMin", SQ_OPTION_COUNT, "0", "..limitMax",
                          "lowest value to which the limiter may reduce the concurrency limit. The "
                          "value 0 selects the limiter's own minimum, which is 1 for `vegas` and "
                          "20 for the others"},
    [OPTION_LIMIT_MAX] = {"limitMax", SQ_OPTION_COUNT, "0", NULL,
                          "highest value to which the limiter may raise the concurrency limit. The "
                          "value 0 selects the limiter's own maximum, which is 1000 for `vegas` "
                          "and 200 for the others"},
    [OPTION_RATE] =
        {"rate", SQ_OPTION_RATE, "0/s", NULL,
         "maximum rate of requests that the server accepts, enforced by a token bucket. The value "
         "0/s means no limit. A request that finds no token gets the error `overloaded` and is "
         "told when the next token is due, like HTTP 429 with Retry-After. Amazon API Gateway, "
         "Envoy (local_ratelimit) and nginx (limit_req) offer comparable rate limits"},
    [OPTION_BURST] = {"burst", SQ_OPTION_COUNT, "0", NULL,
                      "size of the token bucket, which is the largest burst of requests allowed. "
                      "With 0, the bucket holds as many tokens as `rate` adds in one second"},
    [OPTION_RATE_PER_CLIENT] =
        {"ratePerClient", SQ_OPTION_BOOLEAN, "false", NULL,
         "use a separate token bucket for each caller. A caller is another node, or one of the "
         "simulated clients. `client.callers` sets the number of simulated clients"},
    [OPTION_SHED_FROM] =
        {"shedFrom", SQ_OPTION_COUNT, "0", "..<shedUntil",
         "number of requests in the server at which load shedding begins. At first, only requests "
         "of the lowest priority (`client.priority`) get the error `overloaded`. As the server "
         "fills, it also rejects higher priorities"},
    [OPTION_SHED_UNTIL] = {"shedUntil", SQ_OPTION_COUNT, "0", NULL,
                           "number of requests in the server at which even requests of the highest "
                           "priority are rejected. The value 0 turns load shedding off"},
    [OPTION_SHED_LAW] = {"shedLaw", SQ_OPTION_CHOICE, "cubic", "cubic|linear",
                         "how load shedding grows as the number of requests in the server rises "
                         "from `shedFrom` to `shedUntil`. With `cubic`, shedding grows slowly at "
                         "first and then steeply, as in Netflix's gateway. With `linear`, shedding "
                         "grows evenly, like the utilization thresholds in chapter 21 of Google's "
                         "SRE book"},
    [OPTION_ERROR_COST] = {"errorCost", SQ_OPTION_DURATION, "0s", NULL,
                           "additional time that a worker spends on each failed request"},
    [OPTION_PUSHBACK] =
        {"pushback", SQ_OPTION_CHOICE, "none", "none|wait|never|drain",
         "retry hint that the server adds to its `overloaded` responses. `wait` asks clients to "
         "retry after `retryAfter`, and `never` asks them not to retry. `drain` asks them to wait "
         "until the server has finished its current requests. Clients obey the hint if "
         "`client.retry.pushback` is set. The `pushback` option does not apply when a request is "
         "rejected by the rate limit or by a full host queue (`host.queue`)"},
    [OPTION_RETRY_AFTER] = {"retryAfter", SQ_OPTION_DURATION, "1s", NULL,
                            "with `pushback: wait`, how long clients are asked to wait before they "
                            "retry"},
    [OPTION_GC_HEAP] = {"gcHeap", SQ_OPTION_COUNT, "0", NULL,
                        "heap size, in requests. Each request allocates one unit, and a full heap "
                        "triggers a garbage collection. The value 0 turns garbage collection off"},
    [OPTION_GC_PAUSE] =
        {"gcPause", SQ_OPTION_DURATION, "0s", NULL,
         "fixed part of a garbage collection pause, to which `gcPausePerRequest` is added"},
    [OPTION_GC_PAUSE_PER_REQUEST] = {"gcPausePerRequest", SQ_OPTION_DURATION, "0s", NULL,
                                     "time added to a garbage collection pause for each request in "
                                     "the server"},
    [OPTION_GC_WAITING] = {"gcWaiting", SQ_OPTION_PERCENT, "100%", NULL,
                           "fraction of a request's heap memory that is allocated while the "
                           "request is queued. The rest is allocated while the request is served"},
    [OPTION_GC_USES] =
        {"gcUses", SQ_OPTION_CHOICE, "time", "time|processor",
         "whether a garbage collection takes a fixed time (`time`) or runs as work on the host's "
         "CPU (`processor`). In both cases, no request starts or completes during the collection"},
    [OPTION_TARGET] = {"target", SQ_OPTION_GROUP, "", NULL,
                       "group of nodes to which the server forwards each request after serving it. "
                       "If no group is given, requests are not forwarded"},
    [OPTION_HOLDS_WORKER] = {"holdsWorker", SQ_OPTION_BOOLEAN, "true", NULL,
                             "whether a worker stays blocked until the `target` group responds, as "
                             "in a server with one thread per request"},
    [OPTION_PROPAGATES_DEADLINE] = {"propagatesDeadline", SQ_OPTION_BOOLEAN, "false", NULL,
                                    "pass the caller's deadline on when a request is forwarded to "
                                    "the `target` group"},
};
