/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * A call is a small state machine with one timer. The timer stands at the end of the call's phase
 * or at the call's deadline, whichever is earlier. So a call costs one pending event, however many
 * attempts it makes, and its end cancels one handle. How an attempt comes to leave is in attempt.c.
 *
 *     stub_call: room among the operations         -> its first attempt
 *                room in the queue                 -> QUEUED
 *                neither                           -> REFUSED, SQ_E_OVERLOADED
 *     QUEUED, an operation ends                    -> its first attempt
 *     QUEUED, the queue's time-out                 -> done, SQ_E_OVERLOADED
 *     an attempt: the pacer has no token           -> PACED
 *                 all connections are busy         -> PENDING
 *                 too many wait for one, or are out-> REFUSED, SQ_E_OVERLOADED
 *                 the breaker is open              -> BACKING OFF, or REFUSED, SQ_E_UNAVAILABLE
 *                 else                             -> sent, WAITING
 *     WAITING, SQ_OK to any attempt                -> done
 *     WAITING, not-leader, hint, redirects left    -> send to the hint -> WAITING
 *     WAITING, turned away for the first time      -> choose a node, send -> WAITING
 *     WAITING, time-out, or other answer to the
 *              last attempt, retried               -> BACKING OFF
 *                            not retried           -> done, with that status
 *     BACKING OFF, delay over                      -> an attempt, or the next hedge
 *     BACKING OFF, delay over, retries off         -> done, with the status of the last attempt
 *     BACKING OFF, SQ_OK to any attempt            -> done
 *     REFUSED, as soon as the loop comes round     -> done
 *     any, the deadline passes                     -> done, SQ_E_TIMEOUT
 *
 * Late answers. An answer to an earlier attempt of a call that goes on ends the call when it is
 * SQ_OK: the operation did happen, and a client that hears it would be foolish to go on. Other late
 * answers say nothing about the attempts that are still out, and are ignored. A policy may ignore
 * the SQ_OK as well (lateAnswers: ignore), as a client does that closes its connection, or resets
 * its stream, at a time-out: it never hears of it.
 *
 * Definite or not. An attempt that was not answered within its time-out, or with a status that
 * leaves the matter open (last column of SQ_STATUS_MAP), taints the call: if the call does not end
 * with SQ_OK its outcome is indefinite, even when the last attempt was refused. So does an attempt
 * that is still out when the call ends. A call whose deadline had passed before it started sends
 * nothing and is definite, and so is one that was refused before it sent anything.
 *
 * The user's client (`protocol: client`), HTTP servers and etcd cannot recognize a repeated
 * request. An update for them is therefore never hedged, and is not retried once it is tainted.
 * This also holds for a call to a proxy in front of them.
 *
 * Hedging (gRPC A6). The next attempt leaves hedgingDelay after the one before, without waiting for
 * its answer, or as soon as a non-fatal answer (or time-out) has come; SQ_OK or a fatal answer to
 * any of them ends the call. Except with `leader` and `pick-first` it goes to a node where none is
 * out while there is one. A hedge that may not leave at once (budget, breaker, pacer,
 * connections) leaves never, and none after it: a copy that waits is of no use. Hedged calls make
 * no retries.
 *
 * The delay may be a percentile instead (Dean and Barroso, "The Tail at Scale", CACM 2013: the
 * 95th, for five percent more requests) of how long this caller's attempts took of late. As in
 * Finagle (BackupRequestFilter.scala) these are the ones that succeeded or timed out, and those
 * that were given up because another was faster, with the time that they had had; failures come too
 * fast to tell. What may be sent in total is up to the budget.
 *
 * Pushback (gRPC A6). An answer may say when to try again, or never. What is made of it is the
 * policy's: nothing; EXACT, as gRPC; BOUNDED, as the AWS SDKs (backoff.c). It delays what would
 * be sent anyhow, and allows nothing: not another attempt than the most, none without tokens and
 * none after a status that is not retried. On this last A6 can be read either way: it checks every
 * failure "against the set of retryable status codes", and also lists pushback as a kind of answer
 * beside them. C-core (retry_filter_legacy_call_data.cc, ShouldRetry) and grpc-go (stream.go) look
 * at the status first, and so do we; grpc-java (RetriableStream.java) retries after any. EXACT and
 * negative is the end of the retries, takes no token, and is a failure to retryThrottling whatever
 * the status (A6, "Throttling"; C-core counts it only with a status that is retried). To a hedged
 * call it says that there will be no more hedges, those that are out go on; else it says when the
 * next leaves, be it sooner or later, and the following ones keep their distance to that (A6; of
 * late grpc-java sends it at once all the same). A fatal answer to a hedge is fatal. What comes
 * with SQ_OK, with an answer that is late, or with a redirect that is followed, is not heeded. Who
 * times out was told nothing, and backs off as ever.
 *
 * Transparent retries (gRPC A6). A6 tells apart three failures: the RPC never left the client; it
 * reached the server's library, but the application never saw it; the application failed it. Only
 * the third is retry policy. The second is retried at once, once in a call, and is no failure and
 * no attempt: not to the most attempts, nor to a budget, nor to the back-off. What the application
 * is and what its library, is clear here: the process of a model, and the inbox that its host keeps
 * for it. So "never seen" is what finds the inbox full (host.queue, onFull: reject): it is gRPC's
 * REFUSED_STREAM, that of a server with too many streams (RFC 9113, 5.1.2 and 8.7), and the host
 * marks its answer. No model can: that it turns a request away it decides after it was asked. Not
 * meant is a connection that is refused, though no process saw that request either: to gRPC a
 * subchannel without a connection is in TRANSIENT_FAILURE, an RPC that finds no other fails with
 * UNAVAILABLE (wait-for-ready.md), and one that was out when its connection broke does so too; both
 * are up to the policy. Nor an inbox that drops: nobody hears of that.
 *
 * Once in a call, in whichever attempt: so C-core (retry_filter_legacy_call_data.cc). A6 does not
 * say; grpc-go (stream.go, shouldRetry) does it for the first attempt only, grpc-java
 * (RetriableStream.java, noMoreTransparentRetry) until one was processed. Turned away for a second
 * time it is a failure like any other. The request goes where routing sends it now. It takes the
 * place of the one that was turned away, as a redirect does: its connection, its permit, its place
 * among the hedges; pacer and breaker, which gRPC has not, hear nothing. When the deadline has come
 * there is none.
 *
 * The first failure of A6, for which it allows any number of retries, does not happen here: a
 * request that may leave does leave. One for which there is no connection yet waits until there
 * is, or fails as above when none can be made (connection.c). What breaker, budget or limits do
 * not permit was decided: it is no failure of the transport (nor is to gRPC what its load
 * balancing policy dropped).
 *
 * Change of policy. The policy is read when something is decided, so a new one holds at once for
 * calls that are under way, except that a call is hedged or not for its whole life, and that a
 * timer that runs is not moved. Breaker and pacer begin anew when their own part has changed.
 *
 * Relief. While the spec's relief switches retries off (a probe arm), stubs of loads send nothing
 * again but redirects, not even transparently; nothing is drawn for what is not sent.
 *
 * A node that is paused repeats nothing: the timers of its calls wait with the rest of its work.
 *
 * Nothing of the stub is touched after on_done: it may end the caller, and the stub with it. */
#include "sim/client/stub.h"

#include "sim/base/base.h"
#include "sim/base/time.h"
#include "sim/client/attempt.h"
#include "sim/client/request.h"
#include "sim/core/net.h"
#include "sim/core/world.h"
#include "sim/host/node.h"
#include "sim/spec/client_group.h"

#include <stdlib.h>

static const bool status_is_definite[SQ_STATUS_COUNT] = {
#define STATUS_DEFINITE(code, number, name, definite) [code] = definite,
    SQ_STATUS_MAP(STATUS_DEFINITE)
#undef STATUS_DEFINITE
};

static_assert(SPEC_REFUSED_STREAM < 64, "retry_on has a bit for each status, and for it");

static void tell_timeout(const struct stub *stub)
{
    const struct sq_observer *observer = stub->world->observer;
    if (observer->on_timeout != NULL && is_load(stub)) {
        uint32_t load = stub->caller.endpoint - stub->world->node_count;
        observer->on_timeout(observer->context, load, world_now(stub->world));
    }
}

static void tell_unwanted(const struct stub *stub)
{
    const struct sq_observer *observer = stub->world->observer;
    if (observer->on_unwanted != NULL && is_load(stub)) {
        uint32_t load = stub->caller.endpoint - stub->world->node_count;
        observer->on_unwanted(observer->context, load, world_now(stub->world));
    }
}

/* -------------------------------------------------------------------------------------- routing */

static bool is_leadership_failure(enum sq_status status)
{
    return status == SQ_E_TIMEOUT || status == SQ_E_REFUSED || status == SQ_E_UNAVAILABLE ||
           status == SQ_E_NOT_LEADER;
}

/* Many stores give a server error for a write to a follower. A final read must try every node. */
static bool may_have_missed_leader(const struct call *call)
{
    const bool is_server_error = call->http_status / 100 == 5;
    return call->stub->world->is_auditing ? call->http_status != 0
                                          : is_server_error && call->is_unrepeatable;
}

/* A hint leads from the node to another of the group, and this call may still follow one. */
static bool may_follow(const struct call *call, sq_node node, sq_node leader)
{
    const struct stub *stub = call->stub;
    return balance_has(&stub->balance, leader) && leader != node && !call->is_pinned &&
           call->redirects < stub->policy->redirects_max;
}

/* Follows the reply's hint, if it may. A node of a Redis Cluster leads only its own slots. */
static bool follow(struct call *call, uint32_t index, const struct packet *packet)
{
    struct stub *stub = call->stub;
    const enum slot_redirection redirection = slot_map_learn(&stub->slots, packet);
    if (!may_follow(call, call->out[index].node, packet->leader)) {
        return false;
    }
    call->redirects++;
    if (redirection == SLOT_NOT_REDIRECTED) {
        balance_believe(&stub->balance, stub->policy, packet->leader);
    } else {
        attempt_tell(stub, redirection == SLOT_ASK ? "client.redis-ask" : "client.redis-moved");
        call->asking = redirection == SLOT_ASK ? call->attempts + 1 : call->asking;
    }
    attempt_send(call, packet->leader, attempt_take(call, index));
    return true;
}

/* Is there a pushback in the answer (NULL: there was none), for who listens? */
static bool is_pushback(const struct stub *stub, const struct packet *packet)
{
    return packet != NULL && packet->has_retry_after &&
           stub->policy->pushback != SPEC_PUSHBACK_IGNORE;
}

/* And does it say: never again? */
static bool is_never(const struct stub *stub, const struct packet *packet)
{
    return is_pushback(stub, packet) && stub->policy->pushback == SPEC_PUSHBACK_EXACT &&
           packet->retry_after_ns < 0;
}

/* ------------------------------------------------------------------------------- life of a call */

static void release(struct call *call)
{
    struct stub *stub = call->stub;
    while (call->out_count > 0) {
        attempt_give_up(call, 0);
    }
    if (call->timer != 0) {
        sched_cancel(&stub->world->sched, call->timer);
        call->timer = 0;
    }
    stub->running -= call->is_running ? 1 : 0;
    stub->budget.retries -= call->is_retry ? 1 : 0;
    call_line_leave(call);
    call_give(&stub->calls, call);
    if (stub->calls.in_flight == 0) {
        ASSERT(stub->outstanding == 0);
        ASSERT(stub->running == 0);
        ASSERT(stub->budget.retries == 0);
        ASSERT(stub->queue.count + stub->paced.count + stub->pending.count == 0);
    }
}

/* Ends the call; `packet` is the answer that ended it, or NULL. The slot is free before on_done
 * runs. */
static void finish(struct call *call, enum sq_status status, const struct packet *packet)
{
    struct stub *stub = call->stub;
    struct stub_result result = {
        .status = status,
        .is_definite = status == SQ_OK || (!call->is_tainted && call->out_count == 0),
        .attempts = call->attempts,
        .http_status = status == call->status ? call->http_status : 0,
        .replied_by = packet != NULL ? packet->from : SQ_NODE_NONE,
        .sent_to = call->node,
        .data = packet != NULL ? packet->data : NULL,
        .size = packet != NULL ? packet->size : 0,
        .excused_ns = call->excused_ns,
        .excused_ns_max = call->excused_ns_max,
    };
    void (*on_done)(void *, uint64_t, const struct stub_result *) = call->on_done;
    void *context = call->context;
    uint64_t word = call->word;
    release(call);
    attempt_drain(stub);
    on_done(context, word, &result);
}

/* As which of those in `mask` the status counts. What a full inbox turned away (twice, where that
 * is sent again) is UNAVAILABLE to gRPC, and a refused stream to others. */
static enum sq_status counted_as(const struct stub *stub, uint64_t mask, enum sq_status status,
                                 const struct packet *packet)
{
    if (packet == NULL || !packet->is_turned_away || has_status(mask, status)) {
        return status;
    }
    return stub->policy->is_transparent ? SQ_E_UNAVAILABLE : SPEC_REFUSED_STREAM;
}

/* The answer says when the next hedge leaves; false: there will be none. */
static bool postpone_hedge(struct call *call, const struct packet *packet)
{
    struct stub *stub = call->stub;
    const struct spec_client *policy = stub->policy;
    attempt_tell(stub, "client.pushed-back");
    if (is_never(stub, packet) || !policy->hedging.is_enabled || attempt_are_retries_off(stub) ||
        call->hedges >= policy->hedging.attempts_max) {
        attempt_stop_hedging(call);
        return false;
    }
    /* Its own delay would be none: it would leave at once. */
    int64_t delay_ns = packet->retry_after_ns > 0 ? packet->retry_after_ns : 0;
    if (policy->pushback == SPEC_PUSHBACK_BOUNDED && delay_ns > policy->pushback_max_ns) {
        delay_ns = policy->pushback_max_ns;
    }
    if (delay_ns == 0) {
        return attempt_hedge(call);
    }
    call->hedge_at_ns = time_add(world_now(stub->world), delay_ns);
    return true;
}

/* An attempt of a hedged call failed, and it is no longer out. */
static void fail_hedged(struct call *call, enum sq_status status, const struct packet *packet)
{
    struct stub *stub = call->stub;
    const uint64_t mask = stub->policy->hedging.non_fatal;
    const bool is_fatal = !has_status(mask, counted_as(stub, mask, status, packet));
    if (!is_fatal || is_never(stub, packet)) {
        budget_failed(&stub->budget, stub->policy);
    } else if (packet != NULL) {
        budget_passed(&stub->budget, stub->policy, world_now(stub->world));
    }
    if (is_fatal) {
        finish(call, status, packet);
        return;
    }
    bool has_next = is_pushback(stub, packet) ? postpone_hedge(call, packet) : attempt_hedge(call);
    if (!has_next && call->out_count == 0) {
        finish(call, status, packet);
        return;
    }
    if (call->out_count > 0) {
        attempt_arm_waiting(call);
    } else {
        call->phase = CALL_BACKING_OFF;
        attempt_arm(call, call->hedge_at_ns);
    }
    attempt_drain(stub);
}

/* Delay before the retry that follows the answer, or the time-out (NULL). */
static int64_t delay_after(struct call *call, enum sq_status status, const struct packet *packet)
{
    struct stub *stub = call->stub;
    const bool is_throttled = status == SQ_E_OVERLOADED;
    if (is_pushback(stub, packet)) {
        attempt_tell(stub, "client.pushed-back");
        return backoff_pushed(&call->backoff, stub->policy, is_throttled, packet->retry_after_ns,
                              &stub->jitter);
    }
    return backoff_next(&call->backoff, stub->policy, is_throttled, &stub->jitter);
}

/* The attempt did not get past the inbox (or it did: false), and takes another way. */
static bool resend(struct call *call, uint32_t index, const struct packet *packet)
{
    struct stub *stub = call->stub;
    if (packet == NULL || !packet->is_turned_away || !stub->policy->is_transparent ||
        call->is_resent || attempt_are_retries_off(stub) ||
        world_now(stub->world) >= call->deadline_at_ns) {
        return false;
    }
    call->is_resent = true;
    attempt_tell(stub, "client.retried-transparently");
    struct call_attempt attempt = attempt_take(call, index);
    attempt_send(call, attempt_choose_node(call), attempt);
    return true;
}

/* An attempt ended with `status`; `packet` is the answer, NULL after a time-out. */
static void fail_attempt(struct call *call, uint32_t index, enum sq_status status,
                         const struct packet *packet)
{
    struct stub *stub = call->stub;
    const struct spec_client *policy = stub->policy;
    ASSERT(call->phase == CALL_WAITING);
    ASSERT(status != SQ_OK);
    if (resend(call, index, packet)) {
        return;
    }
    const bool has_left = !call->out[index].is_held;
    call->is_tainted |= has_left && !status_is_definite[status];
    call->status = status;
    call->http_status = packet != NULL ? spec_http_failure_code(packet->data, packet->size) : 0;
    call->ending = attempt_ending(call, index, packet != NULL);
    const bool is_unconnected = call->ending == SPEC_ENDING_REFUSED;
    if (status == SQ_E_NOT_LEADER && follow(call, index, packet)) {
        return;
    }
    if (slot_map_is_cluster(&stub->slots)) {
        call->redirects = 0; /* only ASK leads to a migrated key, so each retry must follow it */
        if (status != SQ_E_NOT_LEADER && is_leadership_failure(status)) {
            slot_map_drop(&stub->slots, call->out[index].node);
        }
    }
    if (is_unconnected && !call->is_pinned && stub->pool == NULL &&
        balance_reconnects(&stub->balance, policy, call->out[index].node)) {
        call->reconnects++;
        struct call_attempt refused = attempt_take(call, index);
        attempt_send(call, attempt_choose_node(call), refused);
        return;
    }
    const sq_node node = call->out[index].node;
    attempt_end(call, index, status);
    if (is_leadership_failure(status) || may_have_missed_leader(call)) {
        balance_distrust(&stub->balance, policy, node);
    }
    if (call->is_hedged) {
        fail_hedged(call, status, packet);
        return;
    }
    const bool is_last = is_never(stub, packet);
    enum sq_status counted = counted_as(stub, policy->retry_on, status, packet);
    if (is_unconnected && !has_status(policy->retry_on, counted)) {
        counted = SQ_E_REFUSED; /* who retries that means all that never left */
    }
    if (is_last) {
        attempt_tell(stub, "client.pushed-back");
    }
    if (is_last || attempt_is_retried(call, counted)) {
        budget_failed(&stub->budget, policy);
    } else if (packet != NULL) {
        budget_passed(&stub->budget, policy, world_now(stub->world));
    }
    if (is_last || !attempt_may_repeat(call, counted) || !attempt_take_budget(call, status)) {
        finish(call, status, packet);
        return;
    }
    call->is_retry = true;
    stub->budget.retries++;
    call->phase = CALL_BACKING_OFF;
    int64_t delay = delay_after(call, status, packet);
    if (delay == 0) {
        attempt_start(call);
    } else {
        attempt_arm(call, time_add(world_now(stub->world), delay));
    }
    attempt_drain(stub);
}

/* The deadline passed. */
static void expire(struct call *call)
{
    struct stub *stub = call->stub;
    const struct spec_client *policy = stub->policy;
    /* An attempt that the deadline cut short says little about its node, unless it had its time. */
    while (call->out_count > 0) {
        const struct call_attempt attempt = call->out[0];
        attempt_end(call, 0, SQ_E_TIMEOUT);
        slot_map_drop(&stub->slots, attempt.node);
        if (world_now(stub->world) - attempt.sent_ns >= policy->timeout_ns) {
            balance_distrust(&stub->balance, policy, attempt.node);
        }
        if (has_status(call->is_hedged ? policy->hedging.non_fatal : policy->retry_on,
                       SQ_E_TIMEOUT)) {
            budget_failed(&stub->budget, policy);
        }
        call->is_tainted |= !attempt.is_held;
        tell_timeout(stub);
    }
    finish(call, SQ_E_TIMEOUT, NULL);
}

/* The timer fired while attempts are out. */
static void end_waiting(struct call *call)
{
    struct stub *stub = call->stub;
    const int64_t now = world_now(stub->world);
    if (now >= attempt_end_ns(call, 0) && call->out[0].fate == CALL_FATE_REJECTED) {
        fail_attempt(call, 0, SQ_E_REFUSED, NULL);
    } else if (now >= attempt_end_ns(call, 0)) {
        tell_timeout(stub);
        fail_attempt(call, 0, SQ_E_TIMEOUT, NULL);
    } else if (!call->is_hedged || now < call->hedge_at_ns || !attempt_hedge(call)) {
        attempt_arm_waiting(call);
    }
}

/* The phase of the call is over. */
static void end_phase(struct call *call)
{
    struct stub *stub = call->stub;
    if (call->phase != CALL_REFUSED && world_now(stub->world) >= call->deadline_at_ns) {
        expire(call);
        return;
    }
    switch (call->phase) {
    case CALL_QUEUED:
        attempt_tell(stub, "client.operation-dropped");
        finish(call, SQ_E_OVERLOADED, NULL);
        return;
    case CALL_PACED:
        attempt_drain_paced(stub);
        return;
    case CALL_PENDING:
        attempt_arm(call, INT64_MAX);
        return;
    case CALL_WAITING:
        end_waiting(call);
        return;
    case CALL_BACKING_OFF:
        if (attempt_are_retries_off(stub) || (call->is_hedged && !attempt_hedge(call))) {
            finish(call, call->status, NULL);
        } else if (!call->is_hedged) {
            attempt_start(call);
        }
        return;
    case CALL_REFUSED:
        finish(call, call->status, NULL);
        return;
    }
    UNREACHABLE();
}

/* A process that was stopped when the timer fired goes on. Meanwhile an answer that waited in its
 * inbox may have ended the call, or moved it into another phase. */
static void end_phase_late(struct sq_env *env, void *argument)
{
    (void)env;
    struct call *call = argument;
    if (call->id != 0 && call->id == call->late_id && call->timer == 0) {
        end_phase(call);
    }
}

void stub_on_timer(void *context, struct sched_event *event)
{
    struct call *call = context;
    struct stub *stub = call->stub;
    struct world *world = stub->world;
    ASSERT(call->id == event->words[0]);
    call->timer = 0;
    world_trace(world, TRACE_STUB, stub->caller.endpoint, call->id,
                (uint64_t)call->attempts << 1 | (call->phase == CALL_WAITING ? 1 : 0));
    if (is_stopped(stub)) {
        call->late_id = call->id;
        stub->caller.put_off(stub->caller.process, end_phase_late, call);
        return;
    }
    end_phase(call);
}

/* --------------------------------------------------------------------------------------- public */

static void check_policy(const struct spec_client *policy)
{
    ASSERT(policy->timeout_ns > 0);
    ASSERT(policy->deadline_ns > 0);
    ASSERT(policy->attempts_max >= 1);
    ASSERT(policy->backoff_initial_ns >= 0);
    ASSERT(policy->backoff_max_ns >= 0);
    ASSERT(policy->jitter_proportion <= RNG_ALWAYS);
    ASSERT(policy->pushback_max_ns >= 0);
    ASSERT(policy->hedging.attempts_max <= SPEC_HEDGES_MAX);
}

/* The nodes to which the way is shortest, by index in their group. */
static const struct node_set *find_near(struct world *world, endpoint caller,
                                        const struct spec_group *group)
{
    struct node_set *near = arena_alloc(&world->arena, sizeof(*near));
    int64_t least_ns = INT64_MAX;
    for (uint32_t i = 0; i < group->count; i++) {
        const int64_t distance_ns = net_distance(world->spec, caller, group->first + i);
        if (distance_ns < least_ns) {
            *near = (struct node_set){{0}};
            least_ns = distance_ns;
        }
        if (distance_ns == least_ns) {
            node_set_add(near, i);
        }
    }
    return near;
}

/* The group that the stub calls. */
static uint32_t group_of(const struct stub_caller *caller, const struct spec_client *policy)
{
    ASSERT(caller->copy < spec_copies(policy));
    return policy->target_group + caller->copy;
}

struct stub *stub_new(struct world *world, const struct stub_caller *caller,
                      const struct spec_client *policy)
{
    ASSERT(world != NULL);
    ASSERT(caller->counts != NULL);
    ASSERT(caller->process == NULL || caller->is_stopped != NULL);
    ASSERT(caller->process == NULL || caller->put_off != NULL);
    const uint32_t index = group_of(caller, policy);
    ASSERT(index < world->spec->group_count);
    check_policy(policy);
    const struct spec_group *group = &world->spec->groups[index];
    ASSERT(group->count >= 1);
    struct stub *stub = calloc(1, sizeof(*stub));
    ASSERT(stub != NULL);
    *stub = (struct stub){
        .world = world,
        .policy = policy,
        .caller = *caller,
        .count = &caller->counts[index],
        .applies_repeats = !policy->repeats_writes && spec_applies_repeats(world->spec, group),
        .jitter = rng_stream(world->seed, caller->name, caller->incarnation, "jitter"),
    };
    balance_init(&stub->balance, group, policy,
                 rng_stream(world->seed, caller->name, caller->incarnation, "route"),
                 world_now(world));
    slot_map_init(&stub->slots, group);
    stub->pool = service_pool_new(stub);
    if (policy->route == SPEC_ROUTE_NEAREST) {
        stub->balance.near = find_near(world, caller->endpoint, group);
    }
    budget_adopt(&stub->budget, policy, world_now(world));
    breaker_adopt(&stub->breaker, &policy->breaker, world_now(world));
    pacer_adopt(&stub->pacer, &policy->pacing, world_now(world));
    stub->throttle.chance =
        rng_stream(world->seed, caller->name, caller->incarnation, "throttling");
    throttle_adopt(&stub->throttle, &policy->throttling, world_now(world));
    stub->balance.members = spec_runs_programs(group) ? &world->nodes[group->first] : NULL;
    const bool is_audit = caller->endpoint >= world->node_count && !is_load(stub);
    stub->balance.spreads_reads =
        spec_runs_programs(group) && !is_audit && spec_program_of(group)->reads == SPEC_READS_ANY;
    call_slab_init(&stub->calls, caller->client);
    connection_adopt(stub);
    return stub;
}

void stub_renew_chance(struct stub *stub, uint64_t chance)
{
    rng_renew(&stub->jitter, chance);
    rng_renew(&stub->connecting, chance);
    rng_renew(&stub->balance.chance, chance);
    rng_renew(&stub->throttle.chance, chance);
}

void stub_set_policy(struct stub *stub, const struct spec_client *policy)
{
    const int64_t now = world_now(stub->world);
    check_policy(policy);
    ASSERT(policy->target_group == stub->policy->target_group);
    stub->policy = policy;
    if (policy->route == SPEC_ROUTE_NEAREST) {
        stub->balance.near = find_near(stub->world, stub->caller.endpoint,
                                       &stub->world->spec->groups[group_of(&stub->caller, policy)]);
    }
    balance_adopt(&stub->balance, policy, &stub->calls);
    budget_adopt(&stub->budget, policy, now);
    breaker_adopt(&stub->breaker, &policy->breaker, now);
    pacer_adopt(&stub->pacer, &policy->pacing, now);
    throttle_adopt(&stub->throttle, &policy->throttling, now);
    connection_adopt(stub);
    for (uint32_t slot = 0; slot < call_slab_size(&stub->calls); slot++) {
        backoff_start(&call_slab_at(&stub->calls, slot)->backoff, policy);
    }
    if (!is_stopped(stub)) {
        attempt_drain(stub);
    }
}

void stub_free(struct stub *stub)
{
    if (stub == NULL) {
        return;
    }
    connection_release(stub);
    call_slab_release(&stub->calls, &stub->world->sched);
    budget_release(&stub->budget);
    recent_release(&stub->recent);
    throttle_release(&stub->throttle);
    breaker_release(&stub->breaker);
    balance_release(&stub->balance);
    slot_map_release(&stub->slots);
    free(stub);
}

void stub_call(struct stub *stub, const struct stub_call_options *options)
{
    ASSERT(options->on_done != NULL);
    ASSERT(options->size == 0 || options->data != NULL);
    ASSERT(!options->has_index || options->index < stub->balance.size);
    const struct spec_client *policy = stub->policy;
    stub->count->calls++;
    struct call *call = call_take(&stub->calls, stub, stub->caller.incarnation);
    call_set_payload(call, options->data, options->size);
    call->deadline_at_ns = time_add(options->intended_ns, policy->deadline_ns);
    if (options->has_end && options->end_ns < call->deadline_at_ns) {
        call->deadline_at_ns = options->end_ns;
    }
    backoff_start(&call->backoff, policy);
    call->phase = CALL_QUEUED;
    call->is_pinned = options->has_index;
    call->node = options->has_index ? stub->balance.first + options->index : SQ_NODE_NONE;
    call->is_unrepeatable = stub->applies_repeats && request_changes(options->data, options->size);
    call->is_hedged = policy->hedging.is_enabled && !call->is_unrepeatable;
    if (policy->hedging.is_enabled && call->is_unrepeatable) {
        attempt_note_withheld(stub, "hedge", 0);
    }
    call->has_condition = options->has_condition;
    call->hedge_at_ns = INT64_MAX;
    call->excused_ns = call->excused_ns_max = 0;
    call->status = SQ_E_TIMEOUT;
    call->http_status = 0;
    call->on_attempt = options->on_attempt;
    call->on_done = options->on_done;
    call->context = options->context;
    call->word = options->word;
    call->priority = options->priority;
    int64_t now = world_now(stub->world);
    budget_called(&stub->budget, policy, now);
    if (call->deadline_at_ns <= now) {
        /* Too late to send anything; the end comes from the loop, never from inside this call. */
        call->deadline_at_ns = now;
        attempt_arm(call, now);
        return;
    }
    attempt_admit(call);
}

/* Index of the attempt among those that are out; out_count when it is not. */
static uint32_t find_attempt(const struct call *call, uint32_t ordinal)
{
    uint32_t index = 0;
    while (index < call->out_count && call->out[index].ordinal != ordinal) {
        index++;
    }
    return index;
}

void stub_excuse(struct stub *stub, struct packet *request, int64_t ns)
{
    struct call *call = call_find(&stub->calls, request->reply_to.call);
    if (call == NULL || call->id != request->reply_to.call) {
        return;
    }
    const uint32_t index = find_attempt(call, request->reply_to.attempt);
    if (index < call->out_count) {
        request->deadline_ns = time_add(request->deadline_ns, attempt_postpone(call, index, ns));
    }
}

void stub_on_reply(struct stub *stub, const struct packet *packet)
{
    const uint64_t id = packet->reply_to.call;
    ASSERT(packet->status < SQ_STATUS_COUNT);
    if (packet->reply_to.attempt == 0 && stub->connections != NULL) {
        connection_on_reply(stub, packet);
        return;
    }
    struct call *call = call_find(&stub->calls, id);
    if (call == NULL) {
        return;
    }
    const bool is_over = call->id != id;
    const uint32_t index = is_over ? 0 : find_attempt(call, packet->reply_to.attempt);
    const bool is_late = !is_over && index == call->out_count;
    const bool is_unheard = is_late && packet->reply_to.attempt <= call->deaf_until;
    if (is_over || is_unheard || (is_late && stub->policy->ignores_late)) {
        if (packet->status == SQ_OK) {
            tell_unwanted(stub);
        }
        return;
    }
    if (packet->status == SQ_OK || (packet->status == SQ_E_PRECONDITION && call->has_condition)) {
        if (!is_late) {
            attempt_end(call, index, SQ_OK);
        }
        budget_succeeded(&stub->budget, stub->policy, call->cost_milli, world_now(stub->world));
        finish(call, (enum sq_status)packet->status, packet);
    } else if (!is_late) {
        fail_attempt(call, index, (enum sq_status)packet->status, packet);
    }
}

/* Which attempts have lost their connection. */
struct loss {
    sq_node node;
    bool is_held;      /* those that wait for one; else those that had left for the node ... */
    int64_t before_ns; /* ... before that instant; */
    bool (*is_hit)(void *context); /* NULL: all of them */
    void *context;
    bool is_reset; /* an answer that is on its way will not be heard */
};

/* They fail. What is sent again in the meantime is another matter. */
static void lose(struct stub *stub, const struct loss *loss)
{
    const uint32_t size = call_slab_size(&stub->calls);
    for (uint32_t slot = 0; slot < size; slot++) {
        struct call *call = call_slab_at(&stub->calls, slot);
        for (uint32_t i = 0; call->id != 0 && i < call->out_count; i++) {
            struct call_attempt *attempt = &call->out[i];
            attempt->is_lost = attempt->node == loss->node && attempt->is_held == loss->is_held &&
                               attempt->sent_ns < loss->before_ns &&
                               (loss->is_hit == NULL || loss->is_hit(loss->context));
            call->deaf_until =
                attempt->is_lost && loss->is_reset ? attempt->ordinal : call->deaf_until;
        }
    }
    for (uint32_t slot = 0; slot < size; slot++) {
        struct call *call = call_slab_at(&stub->calls, slot);
        for (uint32_t i = 0; call->id != 0 && i < call->out_count;) {
            if (call->out[i].is_lost) {
                call->is_tainted |= !loss->is_held;
                fail_attempt(call, i, SQ_E_UNAVAILABLE, NULL); /* as gRPC has it */
                i = 0;
            } else {
                i++;
            }
        }
    }
}

void stub_on_hang_up(struct stub *stub, sq_node node, int64_t before_ns)
{
    if (!balance_has(&stub->balance, node)) {
        return;
    }
    balance_hang_up(&stub->balance, stub->policy, node);
    if (stub->connections != NULL) {
        connection_on_hang_up(stub, node, before_ns);
    }
    lose(stub, &(struct loss){.node = node, .before_ns = before_ns});
}

void stub_on_refusal(struct stub *stub, sq_node node)
{
    lose(stub, &(struct loss){.node = node, .is_held = true, .before_ns = INT64_MAX});
}

void stub_on_reset(struct stub *stub, sq_node node, bool (*is_hit)(void *context), void *context)
{
    struct loss loss = {.node = node,
                        .before_ns = INT64_MAX,
                        .is_hit = is_hit,
                        .context = context,
                        .is_reset = true};
    if (!balance_has(&stub->balance, node)) {
        return;
    }
    if (stub->pool != NULL) {
        service_pool_reset(stub, node, is_hit, context);
    }
    if (stub->policy->connection.is_enabled) {
        if (!connection_is_open(stub, node) || !is_hit(context)) {
            return;
        }
        connection_reset(stub, node);
        loss.is_hit = NULL;
    } else if (!net_is_connected(stub->world->net, stub->caller.endpoint, node)) {
        return; /* datagrams */
    }
    lose(stub, &loss);
}

uint32_t stub_in_flight(const struct stub *stub)
{
    return stub->calls.in_flight;
}
