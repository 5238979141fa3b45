/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The attempts of a stub's calls: when an attempt may be sent, and how its result updates the retry
 * budget, circuit breaker, pacer and load balancer. Only connection.c and stub.c, which decides the
 * next step after an attempt ends, include this header. */
#ifndef SQUALL_SIM_ATTEMPT_H
#define SQUALL_SIM_ATTEMPT_H

#include "sim/client/backoff.h"
#include "sim/client/balance.h"
#include "sim/client/breaker.h"
#include "sim/client/budget.h"
#include "sim/client/call.h"
#include "sim/client/connection.h"
#include "sim/client/pacer.h"
#include "sim/client/recent.h"
#include "sim/client/service_pool.h"
#include "sim/client/slot_map.h"
#include "sim/client/stub.h"
#include "sim/client/throttle.h"
#include "sim/core/net.h"
#include "sim/core/world.h"

struct stub {
    struct world *world;
    const struct spec_client *policy;
    struct stub_caller caller;
    struct stub_count *count; /* request counters */
    struct balance balance;
    struct slot_map slots;
    struct service_pool *pool; /* NULL: it calls no Service, and `balance` chooses the nodes */
    bool applies_repeats;      /* the target would apply a repeated update again (stub.c) */
    uint32_t running;          /* operations in progress */
    uint32_t outstanding;      /* attempts in flight */
    struct budget budget;
    struct breaker breaker;
    struct pacer pacer;
    struct throttle throttle;
    struct recent recent;     /* latencies; kept only while the hedge delay is a percentile */
    struct call_line queue;   /* QUEUED */
    struct call_line paced;   /* PACED; the first call's timer is set for the next token */
    struct call_line pending; /* PENDING */
    struct rng jitter;
    struct call_slab calls;
    struct connection *connections; /* indexed by node of the group; NULL: never needed */
    struct rng connecting;          /* jitter of the connection backoff */
};

static inline bool has_status(uint64_t mask, enum sq_status status)
{
    return (mask >> status & 1) != 0;
}

/* Does the stub belong to a load, and so report its operations? False for the final audit. */
static inline bool is_load(const struct stub *stub)
{
    return stub->caller.endpoint >= stub->world->node_count && stub->caller.slot == 0;
}

/* Is the caller's process paused? */
static inline bool is_stopped(const struct stub *stub)
{
    return stub->caller.process != NULL && *stub->caller.is_stopped;
}

/* The caller identity that the stub's requests carry. */
static inline struct net_caller attempt_caller(const struct stub *stub)
{
    const struct stub_caller *caller = &stub->caller;
    return (struct net_caller){caller->endpoint, caller->slot,
                               caller->process != NULL ? caller->incarnation : caller->client};
}

bool attempt_are_retries_off(const struct stub *stub);
/* Reports a built-in coverage probe: `sometimes: {probe: client...}`. */
void attempt_tell(const struct stub *stub, const char *probe);

/* Sets the call's single timer to `at_ns` or its deadline. The timer calls stub_on_timer. */
void attempt_arm(struct call *call, int64_t at_ns);
void stub_on_timer(void *context, struct sched_event *event);
/* Connecting to the node failed: attempts waiting for the connection fail without being sent. */
void stub_on_refusal(struct stub *stub, sq_node node);
/* When an attempt fails unless it is answered. */
int64_t attempt_end_ns(const struct call *call, uint32_t index);
/* With attempts in flight, sets the timer for the oldest one's timeout or for the next hedge. */
void attempt_arm_waiting(struct call *call);

/* Chooses the target node of the next attempt. SQ_NODE_NONE: attempt_send asks the Service. */
sq_node attempt_choose_node(struct call *call);
/* Sends to the node as soon as there is a connection. `as` holds the attempt's permit, its number
 * and whether it is a retry. */
void attempt_send(struct call *call, sq_node node, struct call_attempt as);
/* Transmits the attempt; `channel` as in struct packet. */
void attempt_ask(struct call *call, uint32_t index, uint32_t channel);
/* Moves the attempt's start later by up to `ns`, but not past the present. Returns by how much. */
int64_t attempt_postpone(struct call *call, uint32_t index, int64_t ns);
/* Removes the attempt from those in flight, and returns it. */
struct call_attempt attempt_take(struct call *call, uint32_t index);
/* Reports the attempt's result to the breaker, pacer and outlier detection. The status is
 * SQ_E_TIMEOUT if it timed out. */
void attempt_end(struct call *call, uint32_t index, enum sq_status status);
/* For an attempt that is still out, once the call holds its status. */
enum spec_ending attempt_ending(const struct call *call, uint32_t index, bool has_answer);
/* Abandons the attempt because its call has ended. */
void attempt_give_up(struct call *call, uint32_t index);
/* Ends the call with this status, but never from inside stub_call. */
void attempt_refuse(struct call *call, enum sq_status status);

/* Does the policy list this status, or the HTTP status that caused it? */
bool attempt_is_retried(const struct call *call, enum sq_status status);
/* Do the policy and the attempt limit allow a retry after this status? */
bool attempt_may_repeat(const struct call *call, enum sq_status status);
/* Notes that the policy was not in force for a write. `verb` is "retry" or "hedge". */
void attempt_note_withheld(const struct stub *stub, const char *verb, uint32_t http_status);
/* Charges the retry budget for a retry (or hedge) after `status`. */
bool attempt_take_budget(struct call *call, enum sq_status status);
/* Starts another attempt, which is sent, queued or rejected. */
void attempt_start(struct call *call);
/* Starts another attempt of a hedged call. False: there will be none. */
bool attempt_hedge(struct call *call);
void attempt_stop_hedging(struct call *call);

/* Begins a new call now, or queues it until a concurrency slot is free. */
void attempt_admit(struct call *call);
/* Resumes the queued calls for which there is now capacity. */
void attempt_drain(struct stub *stub);
/* Resumes the first call in the pacer's queue, now that a token is available. */
void attempt_drain_paced(struct stub *stub);

#endif
