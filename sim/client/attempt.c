/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Admission of attempts. Before it is sent, an attempt needs, in this order: a free concurrency
 * slot, approval by the throttle, a pacer token, a connection and a circuit breaker permit.
 * Attempts that must wait for one of these are in a separate queue for each.
 *
 * The retry budget, breaker and pacer are described in their own files. All calls of the stub share
 * them. They treat a redirect as part of the attempt that it follows: it is free and is not a
 * failure. The attempt limit does not: maxAttempts counts every send except the transparent retry,
 * so a call that was redirected twice has two fewer retries. A redirect is still followed when no
 * attempts are left; only the policy's `redirects` limits them.
 *
 * An attempt that the breaker rejects is retried like one that failed with SQ_E_UNAVAILABLE, but
 * only after a backoff, since an immediate retry would be rejected too. If the breaker applies to
 * retries only, the call ends with the status that it would have retried. Other rejections are
 * never retried, as in Envoy.
 *
 * balance.c chooses the target node and ejects failing nodes. If a node refuses the connection that
 * pick_first wants, no attempt is used and no failure is recorded: the next node is tried
 * immediately. */
#include "sim/client/attempt.h"

#include "sim/spec/program.h"
#include "sim/base/base.h"
#include "sim/base/order.h"
#include "sim/base/time.h"
#include "sim/core/request_flows.h"
#include "sim/core/net.h"
#include "sim/core/world.h"
#include "sim/host/node.h"
#include "sim/host/pod/endpoints.h"
#include "sim/spec/http_aws.h"
#include "sim/spec/interference.h"

#include <stdio.h>

#define REJECTION_NS_MIN 100000

bool attempt_are_retries_off(const struct stub *stub)
{
    const struct spec_relief *relief = &stub->world->spec->relief;
    int64_t now = world_now(stub->world);
    return relief->is_retries_off && now >= relief->from_ns && now < relief->until_ns &&
           is_load(stub);
}

void attempt_tell(const struct stub *stub, const char *probe)
{
    const uint32_t caller = stub->caller.endpoint;
    world_probe(stub->world, caller < stub->world->node_count ? caller : SQ_NODE_NONE, probe);
}

static void notify_breaker(const struct stub *stub, enum breaker_state before)
{
    static const char *const probes[] = {
        [BREAKER_CLOSED] = "client.breaker-closed",
        [BREAKER_OPEN] = "client.breaker-opened",
        [BREAKER_HALF_OPEN] = "client.breaker-half-opened",
    };
    if (stub->breaker.state != before) {
        attempt_tell(stub, probes[stub->breaker.state]);
    }
}

sq_node attempt_choose_node(struct call *call)
{
    struct stub *stub = call->stub;
    if (call->is_pinned) {
        return call->node;
    }
    const sq_node owner =
        slot_map_choose(&stub->slots, call->data, call->size, &stub->balance.chance);
    if (owner != SQ_NODE_NONE || stub->pool != NULL) {
        return owner;
    }
    const sq_node node = balance_choose(&stub->balance, stub->policy, call, world_now(stub->world));
    return stub->policy->connection.is_enabled ? connection_instead(stub, node) : node;
}

/* ------------------------------------------------------------------------------------- attempts */

void attempt_arm(struct call *call, int64_t at_ns)
{
    struct sched *sched = &call->stub->world->sched;
    int64_t time_ns = at_ns < call->deadline_at_ns ? at_ns : call->deadline_at_ns;
    if (time_ns == INT64_MAX) {
        if (call->timer != 0) {
            sched_cancel(sched, call->timer);
            call->timer = 0;
        }
        return;
    }
    /* A paused process can receive a response after the deadline. */
    time_ns = time_ns > sched->now_ns ? time_ns : sched->now_ns;
    if (call->timer != 0 && sched_rearm(sched, call->timer, time_ns)) {
        return;
    }
    struct sched_event *event = sched_push(sched, time_ns, &call->timer);
    event->fire = stub_on_timer;
    event->context = call;
    event->kind = TRACE_STUB;
    event->words[0] = call->id;
}

/* A rejection takes a round trip, and always some time, so that immediate retries cannot spin. */
int64_t attempt_end_ns(const struct call *call, uint32_t index)
{
    const struct stub *stub = call->stub;
    const struct call_attempt *attempt = &call->out[index];
    int64_t wait_ns = stub->policy->timeout_ns;
    if (attempt->fate == CALL_FATE_REJECTED) {
        const int64_t way_ns =
            net_distance(stub->world->spec, stub->caller.endpoint, attempt->node);
        wait_ns = min_i64(wait_ns, max_i64(time_add(way_ns, way_ns), REJECTION_NS_MIN));
    }
    return time_add(attempt->sent_ns, wait_ns);
}

void attempt_arm_waiting(struct call *call)
{
    ASSERT(call->out_count > 0);
    int64_t at_ns = attempt_end_ns(call, 0);
    if (call->is_hedged && call->hedge_at_ns < at_ns) {
        at_ns = call->hedge_at_ns;
    }
    attempt_arm(call, at_ns);
}

static bool is_measured(const struct stub *stub, int64_t sent_ns)
{
    const struct run_spec *spec = stub->world->spec;
    return sent_ns >= spec->warmup_ns && sent_ns < spec->limit_ns;
}

static void count_attempt(const struct call *call, const struct call_attempt *attempt)
{
    call->stub->count->sent += is_measured(call->stub, attempt->sent_ns);
    if (call->on_attempt != NULL) {
        call->on_attempt(call->context, call->word);
    }
}

void attempt_ask(struct call *call, uint32_t index, uint32_t channel)
{
    struct stub *stub = call->stub;
    struct call_attempt *attempt = &call->out[index];
    const int64_t patience_ns = time_add(attempt->sent_ns, stub->policy->timeout_ns);
    attempt->is_held = false;
    count_attempt(call, attempt);
    if (call->asking != 0) {
        slot_map_mark_asking(call->data, call->size, attempt->ordinal == call->asking);
    }
    net_ask(
        stub->world->net,
        &(struct net_request){
            .caller = attempt_caller(stub),
            .to = attempt->node,
            .reply_to = {call->id, stub->caller.endpoint, attempt->ordinal},
            .data = call->data,
            .size = call->size,
            .deadline_ns = patience_ns < call->deadline_at_ns ? patience_ns : call->deadline_at_ns,
            .previous_attempts = attempt->previous,
            .priority = stub->policy->has_priority ? stub->policy->priority : call->priority,
            .channel = channel,
        });
}

void attempt_send(struct call *call, sq_node node, struct call_attempt as)
{
    struct stub *stub = call->stub;
    const uint32_t index = call->out_count;
    ASSERT(index < SPEC_HEDGES_MAX);
    as.fate = CALL_FATE_SENT;
    if (stub->pool != NULL && node == SQ_NODE_NONE) {
        node = service_pool_take(stub, &as);
    } else if (stub->pool != NULL) {
        as.close_count = endpoints_close_count(&stub->world->nodes[node]);
    }
    as.ordinal = ++call->attempts;
    as.node = node;
    as.sent_ns = world_now(stub->world);
    as.is_held = stub->policy->connection.is_enabled || as.fate != CALL_FATE_SENT;
    as.is_lost = false;
    call->node = node;
    call->tried |= UINT64_C(1) << (node & 63);
    call->phase = CALL_WAITING;
    call->out[call->out_count++] = as;
    stub->outstanding++;
    balance_sent(&stub->balance, node);
    stub->budget.retries += as.is_retry ? 1 : 0;
    attempt_arm_waiting(call);
    if (as.fate != CALL_FATE_SENT) {
        count_attempt(call, &as);
        return;
    }
    const uint32_t channel = as.is_held ? connection_use(stub, node) : 0;
    if (channel != 0 || !as.is_held) {
        attempt_ask(call, index, channel);
    }
}

int64_t attempt_postpone(struct call *call, uint32_t index, int64_t ns)
{
    struct stub *stub = call->stub;
    struct call_attempt *attempt = &call->out[index];
    ns = min_i64(ns, world_now(stub->world) - attempt->sent_ns);
    stub->count->sent -= is_measured(stub, attempt->sent_ns);
    attempt->sent_ns += ns;
    stub->count->sent += is_measured(stub, attempt->sent_ns);
    if (index == 0) { /* its hedges wait at the same time */
        call->deadline_at_ns = time_add(call->deadline_at_ns, ns);
        call->hedge_at_ns = time_add(call->hedge_at_ns, ns);
        call->excused_ns += ns;
        call->excused_ns_max = max_i64(call->excused_ns_max, ns);
        attempt_arm_waiting(call);
    }
    return ns;
}

struct call_attempt attempt_take(struct call *call, uint32_t index)
{
    struct stub *stub = call->stub;
    ASSERT(index < call->out_count);
    ASSERT(stub->outstanding > 0);
    struct call_attempt attempt = call->out[index];
    call->out_count--;
    for (uint32_t i = index; i < call->out_count; i++) {
        call->out[i] = call->out[i + 1];
    }
    stub->outstanding--;
    balance_left(&stub->balance, attempt.node);
    stub->budget.retries -= attempt.is_retry ? 1 : 0;
    return attempt;
}

/* Records the attempt's latency, for hedges that are sent at a percentile. */
static void record_latency(struct stub *stub, const struct call_attempt *attempt)
{
    if (stub->policy->hedging.is_enabled && stub->policy->hedging.delay_share > 0) {
        recent_add(&stub->recent, world_now(stub->world) - attempt->sent_ns);
    }
}

void attempt_give_up(struct call *call, uint32_t index)
{
    struct stub *stub = call->stub;
    const struct call_attempt attempt = attempt_take(call, index);
    breaker_cancel(&stub->breaker, attempt.permit);
    record_latency(stub, &attempt);
}

/* A node that is not the leader answers rightly. One that does not listen may still be starting,
 * which the rules for services judge. */
static void record_flow(const struct stub *stub, const struct call_attempt *attempt,
                        enum sq_status status)
{
    const struct world *world = stub->world;
    const uint32_t index = world->load_count + stub->caller.endpoint - world->node_count;
    struct request_flow *flow = is_load(stub) ? flows_at(&world->flows, index) : NULL;
    if (flow != NULL && !attempt->is_held && status != SQ_E_NOT_LEADER && status != SQ_E_REFUSED) {
        ASSERT(flow->role == FLOW_ATTEMPTS);
        vec_append(&flow->requests,
                   &(struct flow_request){attempt->sent_ns, world_now(world), (uint16_t)status,
                                          .labels[FLOW_NODE] = (uint16_t)attempt->node});
    }
}

/* Only a failed response has a status, and the call then holds it. */
static bool is_failure(const struct call *call, const struct spec_failures *failures,
                       enum sq_status status)
{
    const bool has_http_status = status == call->status && call->http_status != 0;
    return failures->has_statuses && has_http_status
               ? spec_http_has(&failures->statuses, call->http_status)
               : has_status(failures->errors, status);
}

void attempt_end(struct call *call, uint32_t index, enum sq_status status)
{
    struct stub *stub = call->stub;
    const int64_t now = world_now(stub->world);
    const struct call_attempt attempt = attempt_take(call, index);
    if (status == SQ_OK || status == SQ_E_TIMEOUT) {
        record_latency(stub, &attempt);
    }
    if (stub->pool != NULL && !call->is_pinned) {
        service_pool_return(stub, &attempt, status);
    }
    record_flow(stub, &attempt, status);
    stub->count->ok += status == SQ_OK && is_measured(stub, attempt.sent_ns);
    if (stub->policy->breaker.is_enabled) {
        const enum breaker_state before = stub->breaker.state;
        breaker_record(&stub->breaker, attempt.permit,
                       is_failure(call, &stub->policy->breaker.failure_on, status),
                       now - attempt.sent_ns, now);
        notify_breaker(stub, before);
    }
    const struct spec_outlier *outlier = &stub->policy->outlier;
    if (outlier->is_enabled && balance_judge(&stub->balance, outlier, attempt.node,
                                             is_failure(call, &outlier->failure_on, status), now)) {
        attempt_tell(stub, "client.ejected");
    }
    throttle_answered(&stub->throttle, status, now);
    if (stub->policy->pacing.is_enabled) {
        pacer_answered(&stub->pacer, status == SQ_E_OVERLOADED, now);
        if (stub->paced.first != NULL) {
            attempt_arm(stub->paced.first, pacer_ready_ns(&stub->pacer, now));
        }
    }
}

/* The client of an HTTP server reports a connection that ends as an error without a status. */
enum spec_ending attempt_ending(const struct call *call, uint32_t index, bool has_answer)
{
    const struct call_attempt *attempt = &call->out[index];
    const struct world *world = call->stub->world;
    const enum sq_status status = call->status;
    if (status == SQ_E_REFUSED || (status == SQ_E_UNAVAILABLE && attempt->is_held)) {
        return SPEC_ENDING_REFUSED;
    }
    const struct spec_program *program =
        attempt->node < world->node_count ? world->nodes[attempt->node].group->program : nullptr;
    const bool speaks_http = program != nullptr && program->protocol == SPEC_PROTOCOL_HTTP;
    if (has_answer && (!speaks_http || call->http_status != 0)) {
        return SPEC_ENDING_RESPONSE;
    }
    return status == SQ_E_TIMEOUT                               ? SPEC_ENDING_TIMEOUT
           : status == SQ_E_UNAVAILABLE || status == SQ_E_CRASH ? SPEC_ENDING_RESET
                                                                : SPEC_ENDING_RESPONSE;
}

void attempt_refuse(struct call *call, enum sq_status status)
{
    call->phase = CALL_REFUSED;
    call->http_status = status == call->status ? call->http_status : 0;
    call->status = status;
    attempt_arm(call, world_now(call->stub->world));
}

bool attempt_is_retried(const struct call *call, enum sq_status status)
{
    const struct spec_client *policy = call->stub->policy;
    if (call->ending != SPEC_ENDING_RESPONSE && policy->has_endings) {
        return (policy->retry_endings >> call->ending & 1) != 0;
    }
    /* squall's own reads outlast an error that only the body reports. */
    const bool is_own_read = call->http_status == SPEC_HTTP_WRONG_CONTENT && !is_load(call->stub);
    if (call->http_status == 0 || is_own_read) {
        return has_status(policy->retry_on, status);
    }
    return spec_http_has(&policy->retry_on_http, call->http_status) ||
           (status == SQ_E_NOT_LEADER && has_status(policy->retry_on, status)) ||
           (spec_http_has(&policy->retry_on_http, SPEC_HTTP_AWS_RETRIES) &&
            (status == SQ_E_OVERLOADED || status == SQ_E_UNAVAILABLE));
}

void attempt_note_withheld(const struct stub *stub, const char *verb, uint32_t http_status)
{
    struct world *world = stub->world;
    const uint32_t caller = stub->caller.endpoint;
    if (caller >= world->node_count && !is_load(stub)) {
        return; /* squall's own reads have no policy of the user's */
    }
    const char *name = is_load(stub) ? world->spec->loads[caller - world->node_count].name
                                     : world->nodes[caller].group->name;
    char text[NOTES_TEXT_SIZE];
    char status[32] = "";
    if (http_status >= SPEC_HTTP_STATUS_MIN && http_status < SPEC_HTTP_STATUS_END) {
        (void)snprintf(status, sizeof(status), " after HTTP %u", http_status);
    }
    (void)snprintf(text, sizeof(text),
                   "squall did not %s a write of '%s'%s, because the server might apply it twice",
                   verb, name, status);
    notes_add(&world->notes, interference_note(INTERFERENCE_UNTESTED_POLICY), SQ_NODE_NONE, name,
              text);
}

bool attempt_may_repeat(const struct call *call, enum sq_status status)
{
    const struct spec_client *policy = call->stub->policy;
    const bool is_wanted =
        !attempt_are_retries_off(call->stub) && attempt_is_retried(call, status) &&
        !call->is_hedged &&
        (uint64_t)call->attempts - call->is_resent - call->reconnects + call->refusals <
            policy->attempts_max;
    if (is_wanted && call->is_unrepeatable && call->is_tainted) {
        attempt_note_withheld(call->stub, "retry", call->http_status);
        return false;
    }
    return is_wanted;
}

bool attempt_take_budget(struct call *call, enum sq_status status)
{
    struct stub *stub = call->stub;
    const int64_t cost_milli =
        budget_take(&stub->budget, stub->policy, status, stub->outstanding + stub->pending.count,
                    world_now(stub->world));
    if (cost_milli < 0) {
        attempt_tell(stub, "client.retry-throttled");
        return false;
    }
    call->cost_milli = (uint64_t)cost_milli;
    return true;
}

/* The breaker did not permit an attempt. */
static void handle_refusal(struct call *call)
{
    struct stub *stub = call->stub;
    call->refusals++;
    attempt_tell(stub, "client.not-permitted");
    if (call->is_retry) {
        call->is_retry = false;
        stub->budget.retries--;
    }
    if (stub->policy->breaker.only_retries) {
        attempt_refuse(call, call->status);
        return;
    }
    call->http_status = 0;
    call->ending = SPEC_ENDING_RESPONSE;
    if (stub->policy->breaker.ends_calls || stub->policy->backoff == SPEC_BACKOFF_NONE ||
        !attempt_may_repeat(call, SQ_E_UNAVAILABLE) ||
        !attempt_take_budget(call, SQ_E_UNAVAILABLE)) {
        attempt_refuse(call, SQ_E_UNAVAILABLE);
        return;
    }
    call->is_retry = true;
    stub->budget.retries++;
    call->status = SQ_E_UNAVAILABLE;
    call->phase = CALL_BACKING_OFF;
    int64_t delay = backoff_next(&call->backoff, stub->policy, false, &stub->jitter);
    attempt_arm(call, time_add(world_now(stub->world), delay > 0 ? delay : 1));
}

/* Gets a permit for another attempt. Returns false if the circuit breaker refuses. */
static bool acquire_permit(struct stub *stub, bool is_retry, uint32_t *permit)
{
    const struct spec_breaker *policy = &stub->policy->breaker;
    *permit = 0;
    if (!policy->is_enabled || (policy->only_retries && !is_retry)) {
        return true;
    }
    const enum breaker_state before = stub->breaker.state;
    *permit = breaker_ask(&stub->breaker, world_now(stub->world));
    notify_breaker(stub, before);
    return *permit != 0;
}

static bool has_connection(const struct stub *stub)
{
    const uint32_t limit = stub->policy->limits.connections;
    return limit == 0 || stub->outstanding < limit;
}

static bool is_overfull(const struct stub *stub)
{
    const uint32_t limit = stub->policy->limits.requests;
    return limit != 0 && stub->outstanding >= limit;
}

static void schedule_hedge(struct call *call)
{
    const struct stub *stub = call->stub;
    const struct spec_hedging *hedging = &stub->policy->hedging;
    if (!hedging->is_enabled || call->hedges >= hedging->attempts_max) {
        call->hedge_at_ns = INT64_MAX;
        return;
    }
    const int64_t usual_ns =
        hedging->delay_share > 0 ? recent_percentile(&stub->recent, hedging->delay_share) : -1;
    call->hedge_at_ns =
        time_add(world_now(stub->world), usual_ns >= 0 ? usual_ns : hedging->delay_ns);
}

/* Sends another attempt, which has passed all limits. */
static void send_attempt(struct call *call, uint32_t permit, bool is_retry)
{
    if (call->is_hedged) {
        call->hedges++;
        schedule_hedge(call);
    }
    attempt_send(
        call, attempt_choose_node(call),
        (struct call_attempt){.permit = permit, .previous = call->tries++, .is_retry = is_retry});
}

/* The attempt has a connection: it leaves unless it is refused. */
static void launch(struct call *call)
{
    struct stub *stub = call->stub;
    uint32_t permit = 0;
    if (is_overfull(stub)) {
        attempt_tell(stub, "client.request-overflowed");
        attempt_refuse(call, SQ_E_OVERLOADED);
        return;
    }
    if (!acquire_permit(stub, call->is_retry, &permit)) {
        handle_refusal(call);
        return;
    }
    const bool is_retry = call->is_retry;
    if (is_retry) {
        call->is_retry = false; /* the attempt now holds the retry */
        stub->budget.retries--;
    }
    send_attempt(call, permit, is_retry);
}

/* The attempt may be made now: it needs a connection. */
static void connect(struct call *call)
{
    struct stub *stub = call->stub;
    if (has_connection(stub) && stub->pending.first == NULL) {
        launch(call);
        return;
    }
    const uint32_t limit = stub->policy->limits.pending;
    if (limit != 0 && stub->pending.count >= limit) {
        attempt_tell(stub, "client.request-overflowed");
        attempt_refuse(call, SQ_E_OVERLOADED);
        return;
    }
    call->phase = CALL_PENDING;
    call_line_join(&stub->pending, call);
    attempt_arm(call, INT64_MAX);
}

void attempt_start(struct call *call)
{
    struct stub *stub = call->stub;
    const int64_t now = world_now(stub->world);
    if (stub->policy->throttling.is_enabled && !throttle_ask(&stub->throttle, now)) {
        attempt_tell(stub, "client.throttled");
        attempt_refuse(call, call->is_retry ? call->status : SQ_E_OVERLOADED);
        return;
    }
    bool is_free = stub->paced.first == NULL &&
                   (!stub->policy->pacing.is_enabled || pacer_take(&stub->pacer, now));
    if (is_free) {
        connect(call);
        return;
    }
    attempt_tell(stub, "client.rate-limited");
    call->phase = CALL_PACED;
    call_line_join(&stub->paced, call);
    attempt_arm(call, stub->paced.first == call ? pacer_ready_ns(&stub->pacer, now) : INT64_MAX);
}

/* ------------------------------------------------------------------------------------- queues */

static bool has_room(const struct stub *stub)
{
    const uint32_t limit = stub->policy->concurrency_max;
    return limit == 0 || stub->running < limit;
}

static void begin(struct call *call)
{
    call->is_running = true;
    call->stub->running++;
    attempt_start(call);
}

void attempt_drain_paced(struct stub *stub)
{
    const int64_t now = world_now(stub->world);
    struct call *call = stub->paced.first;
    while (call != NULL && pacer_take(&stub->pacer, now)) {
        call_line_leave(call);
        connect(call);
        call = stub->paced.first;
    }
    if (call != NULL) {
        attempt_arm(call, pacer_ready_ns(&stub->pacer, now));
    }
}

void attempt_drain(struct stub *stub)
{
    while (stub->queue.first != NULL && has_room(stub)) {
        struct call *call = stub->queue.first;
        call_line_leave(call);
        begin(call);
    }
    if (stub->paced.first != NULL) {
        attempt_drain_paced(stub);
    }
    while (stub->pending.first != NULL && has_connection(stub)) {
        struct call *call = stub->pending.first;
        call_line_leave(call);
        launch(call);
    }
}

void attempt_admit(struct call *call)
{
    struct stub *stub = call->stub;
    const struct spec_client *policy = stub->policy;
    if (has_room(stub) && stub->queue.first == NULL) {
        begin(call);
        return;
    }
    if (stub->queue.count >= policy->queue_limit) {
        attempt_tell(stub, "client.operation-dropped");
        attempt_refuse(call, SQ_E_OVERLOADED);
        return;
    }
    call_line_join(&stub->queue, call);
    const int64_t patience_ns = policy->queue_timeout_ns > 0 ? policy->queue_timeout_ns : INT64_MAX;
    attempt_arm(call, time_add(world_now(stub->world), patience_ns));
}

void attempt_stop_hedging(struct call *call)
{
    call->hedges = UINT32_MAX;
    call->hedge_at_ns = INT64_MAX;
}

bool attempt_hedge(struct call *call)
{
    struct stub *stub = call->stub;
    const struct spec_hedging *hedging = &stub->policy->hedging;
    uint32_t permit = 0;
    bool may_leave = hedging->is_enabled && call->hedges < hedging->attempts_max &&
                     !attempt_are_retries_off(stub) && has_connection(stub) &&
                     stub->pending.first == NULL && !is_overfull(stub) &&
                     stub->paced.first == NULL && acquire_permit(stub, true, &permit);
    if (may_leave && attempt_take_budget(call, SQ_OK) && /* a hedge follows no failure */
        throttle_ask(&stub->throttle, world_now(stub->world)) &&
        pacer_take(&stub->pacer, world_now(stub->world))) {
        attempt_tell(stub, "client.hedged");
        send_attempt(call, permit, true);
        return true;
    }
    breaker_cancel(&stub->breaker, permit);
    attempt_stop_hedging(call);
    return false;
}
