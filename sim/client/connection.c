/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * The connection state machine of gRPC (doc/connectivity-semantics-and-api.md):
 *
 *     IDLE        a call needs the connection         -> CONNECTING
 *     CONNECTING  the last round trip completes       -> READY, and waiting attempts are sent
 *                 refused, or timed out               -> FAILED
 *     READY       the process at the other end dies   -> IDLE, or CONNECTING
 *     FAILED      the next try is due                 -> CONNECTING
 *
 * Backoff (doc/connection-backoff.md) runs from the start of one try to the start of the next: 1 s,
 * 1.6 s, 2.56 s ... 120 s, each with 20% jitter. It resets once a connection is established. A try
 * times out when the next is due, but gets at least 20 s. The document applies no jitter to the
 * first delay. C-core does (src/core/util/backoff.cc), and so does squall: otherwise all clients of
 * a dead server would reconnect at the same instant.
 *
 * Waiting calls (doc/wait-for-ready.md). Calls wait while a connection is being established. If
 * that fails, they fail, as do calls that arrive before the next try, unless the policy makes them
 * wait. A call that would be retried immediately and without limit also waits, since nothing
 * changes until the next try. None of these attempts was sent, so their failures are definite.
 *
 * Reconnection. Clients that balance over all nodes reconnect to each immediately (C-core,
 * round_robin.cc: "reported IDLE; requesting connection"). Others connect when a call needs it. All
 * keep trying until they are connected.
 *
 * Cost. Each round trip is one message in each direction. The node replies to the last one once its
 * process has accepted the connection (sim/host/acceptor.c).
 *
 * A machine that lost power is silent: requests time out until it restarts and rejects the unknown
 * connection.
 *
 * Not modelled: idle timeouts, keepalive, several connections to one node, GOAWAY. A connection has
 * no head-of-line blocking after a loss, like HTTP/3 and unlike HTTP/2. */
#include "sim/client/connection.h"

#include "sim/base/base.h"
#include "sim/base/time.h"
#include "sim/client/attempt.h"

#include <stdlib.h>

enum state {
    IDLE,
    CONNECTING,
    READY,
    FAILED,
};

struct connection {
    struct stub *stub;
    sq_node node;
    enum state state;
    uint32_t number;      /* number of the last try, from 1 */
    int64_t since_ns;     /* its start */
    int64_t next_ns;      /* earliest start of the next try */
    int64_t backoff_ns;   /* delay after the next try, without jitter */
    sched_handle timer;   /* CONNECTING: the timeout; FAILED: the next try */
    sched_handle refusal; /* refuses attempts that came too early */
};

static struct connection *connection_to(const struct stub *stub, sq_node node)
{
    ASSERT(balance_has(&stub->balance, node));
    return &stub->connections[node - stub->balance.first];
}

static const struct spec_connection *policy_of(const struct connection *connection)
{
    return &connection->stub->policy->connection;
}

/* Do calls wait for the next try to connect, however late it is? */
static bool waits_for_retry(const struct stub *stub)
{
    const struct spec_client *policy = stub->policy;
    const bool is_at_once = policy->backoff == SPEC_BACKOFF_NONE || policy->backoff_initial_ns == 0;
    return policy->connection.is_awaited || (is_at_once && policy->attempts_max == UINT32_MAX);
}

static void on_timer(void *context, struct sched_event *event);
static void on_refusal(void *context, struct sched_event *event);

static void push(struct connection *connection, int64_t at_ns, sched_handle *handle,
                 void (*fire)(void *context, struct sched_event *event))
{
    struct sched_event *event = sched_push(&connection->stub->world->sched, at_ns, handle);
    event->fire = fire;
    event->context = connection;
    event->kind = TRACE_STUB;
    event->words[0] = connection->node;
}

static void cancel(struct connection *connection, sched_handle *handle)
{
    if (*handle != 0) {
        sched_cancel(&connection->stub->world->sched, *handle);
        *handle = 0;
    }
}

static int64_t end_of_try(const struct connection *connection)
{
    const int64_t least_ns = time_add(connection->since_ns, policy_of(connection)->timeout_ns);
    return connection->next_ns > least_ns ? connection->next_ns : least_ns;
}

/* Sends a handshake message. `round_trips` counts the remaining round trips, including this one. 0
 * notifies the node that the connection is closed. */
static void send_handshake(const struct connection *connection, uint32_t round_trips)
{
    const struct stub *stub = connection->stub;
    net_ask(stub->world->net,
            &(struct net_request){
                .caller = attempt_caller(stub),
                .to = connection->node,
                .reply_to = {.call = net_channel_call(connection->number, round_trips)},
                .channel = connection->number,
                .deadline_ns = round_trips > 0 ? end_of_try(connection) : INT64_MAX,
            });
}

/* ---------------------------------------------------------------------------------- transitions */

static void reset_backoff(struct connection *connection)
{
    const struct spec_connection *policy = policy_of(connection);
    connection->backoff_ns = policy->backoff_initial_ns < policy->backoff_max_ns
                                 ? policy->backoff_initial_ns
                                 : policy->backoff_max_ns;
}

static void start(struct connection *connection)
{
    struct stub *stub = connection->stub;
    const struct spec_connection *policy = policy_of(connection);
    const int64_t now = world_now(stub->world);
    connection->state = CONNECTING;
    connection->number++;
    connection->since_ns = now;
    connection->next_ns =
        time_add(now, backoff_spread(connection->backoff_ns, policy->jitter, &stub->connecting));
    connection->backoff_ns = backoff_grown(connection->backoff_ns, policy->backoff_multiplier_milli,
                                           policy->backoff_max_ns);
    push(connection, end_of_try(connection), &connection->timer, on_timer);
    send_handshake(connection, policy->round_trips);
}

static void fail(struct connection *connection)
{
    struct stub *stub = connection->stub;
    const int64_t now = world_now(stub->world);
    const int64_t next_ns = connection->next_ns > now ? connection->next_ns : now;
    cancel(connection, &connection->timer);
    connection->state = FAILED;
    push(connection, next_ns, &connection->timer, on_timer);
    attempt_tell(stub, "client.connection-failed");
    if (!waits_for_retry(stub)) {
        stub_on_refusal(stub, connection->node);
    }
}

/* Sends the waiting attempts. `channel` has the same meaning as in struct packet. */
static void send_waiting(struct stub *stub, sq_node node, uint32_t channel)
{
    const uint32_t size = call_slab_size(&stub->calls);
    for (uint32_t slot = 0; slot < size; slot++) {
        struct call *call = call_slab_at(&stub->calls, slot);
        for (uint32_t i = 0; call->id != 0 && i < call->out_count; i++) {
            if (call->out[i].is_held && call->out[i].node == node &&
                call->out[i].fate == CALL_FATE_SENT) {
                attempt_ask(call, i, channel);
            }
        }
    }
}

static void succeed(struct connection *connection)
{
    struct stub *stub = connection->stub;
    cancel(connection, &connection->timer);
    connection->state = READY;
    reset_backoff(connection);
    send_waiting(stub, connection->node, connection->number);
}

static void close(struct connection *connection)
{
    const enum spec_route route = connection->stub->policy->route;
    connection->state = IDLE;
    attempt_tell(connection->stub, "client.connection-closed");
    if ((route == SPEC_ROUTE_ROUND_ROBIN || route == SPEC_ROUTE_LEAST_REQUESTS) &&
        !balance_is_absent(&connection->stub->balance, connection->node)) {
        start(connection);
    }
}

/* Handles the expiry of the current state, unless the state has changed meanwhile. */
static void advance(struct connection *connection)
{
    const int64_t now = world_now(connection->stub->world);
    if (connection->state == CONNECTING && now >= end_of_try(connection)) {
        send_handshake(connection, 0);
        fail(connection);
    } else if (connection->state == CONNECTING && connection->timer == 0) {
        push(connection, end_of_try(connection), &connection->timer, on_timer); /* a new policy */
    } else if (connection->state == FAILED && now >= connection->next_ns) {
        cancel(connection, &connection->timer);
        start(connection);
    }
}

static void reject(struct connection *connection)
{
    if (connection->state == FAILED) {
        stub_on_refusal(connection->stub, connection->node);
    }
}

static void advance_late(struct sq_env *, void *argument)
{
    advance(argument);
}

static void reject_late(struct sq_env *, void *argument)
{
    reject(argument);
}

static void trace(const struct connection *connection)
{
    const struct stub *stub = connection->stub;
    world_trace(stub->world, TRACE_STUB, stub->caller.endpoint, connection->node,
                connection->number);
}

static void on_timer(void *context, struct sched_event *)
{
    struct connection *connection = context;
    const struct stub_caller *caller = &connection->stub->caller;
    connection->timer = 0;
    trace(connection);
    if (is_stopped(connection->stub)) {
        caller->put_off(caller->process, advance_late, connection);
    } else {
        advance(connection);
    }
}

static void on_refusal(void *context, struct sched_event *)
{
    struct connection *connection = context;
    const struct stub_caller *caller = &connection->stub->caller;
    connection->refusal = 0;
    trace(connection);
    if (is_stopped(connection->stub)) {
        caller->put_off(caller->process, reject_late, connection);
    } else {
        reject(connection);
    }
}

/* --------------------------------------------------------------------------------------- public */

static void stop(struct connection *connection)
{
    cancel(connection, &connection->timer);
    cancel(connection, &connection->refusal);
    connection->state = IDLE;
}

void connection_adopt(struct stub *stub)
{
    const struct spec_connection *policy = &stub->policy->connection;
    const uint32_t size = stub->balance.size;
    if (policy->is_enabled && stub->connections == NULL) {
        ASSERT(policy->round_trips >= 1);
        ASSERT(policy->round_trips <= SPEC_ROUND_TRIPS_MAX);
        ASSERT(policy->backoff_initial_ns > 0);
        stub->connections = calloc(size, sizeof(*stub->connections));
        if (stub->connections == NULL) {
            machine_refused("out of memory (a client with %u connections)", size);
        }
        stub->connecting = rng_stream(stub->world->seed, stub->caller.name,
                                      stub->caller.incarnation, "connection");
        for (uint32_t i = 0; i < size; i++) {
            struct connection *connection = &stub->connections[i];
            *connection = (struct connection){.stub = stub, .node = stub->balance.first + i};
            reset_backoff(connection);
        }
    }
    for (uint32_t i = 0; i < size && stub->connections != NULL && !policy->is_enabled; i++) {
        stop(&stub->connections[i]);
        reset_backoff(&stub->connections[i]);
        send_waiting(stub, stub->connections[i].node, 0);
    }
}

void connection_release(struct stub *stub)
{
    for (uint32_t i = 0; i < stub->balance.size && stub->connections != NULL; i++) {
        stop(&stub->connections[i]); /* the policy may be gone by now */
    }
    free(stub->connections);
    stub->connections = NULL;
}

void connection_end(const struct stub *stub)
{
    const bool is_told = stub->connections != NULL && !net_is_stopped(stub->world->net);
    for (uint32_t i = 0; i < stub->balance.size && is_told; i++) {
        const struct connection *connection = &stub->connections[i];
        if (connection->state == READY || connection->state == CONNECTING) {
            send_handshake(connection, 0);
        }
    }
}

uint32_t connection_use(struct stub *stub, sq_node node)
{
    struct connection *connection = connection_to(stub, node);
    switch (connection->state) {
    case IDLE:
        start(connection);
        return 0;
    case CONNECTING:
        return 0;
    case READY:
        return connection->number;
    case FAILED:
        if (!waits_for_retry(stub) && connection->refusal == 0) {
            push(connection, world_now(stub->world), &connection->refusal, on_refusal);
        }
        return 0;
    }
    UNREACHABLE();
}

sq_node connection_instead(const struct stub *stub, sq_node node)
{
    const struct balance *balance = &stub->balance;
    const enum spec_route route = stub->policy->route;
    if (route == SPEC_ROUTE_LEADER || route == SPEC_ROUTE_PICK_FIRST) {
        return node;
    }
    for (uint32_t i = 0; i < balance->size; i++) {
        const sq_node other = balance->first + (node - balance->first + i) % balance->size;
        if (connection_to(stub, other)->state != FAILED && !balance_is_absent(balance, other)) {
            return other;
        }
    }
    return node;
}

void connection_on_reply(struct stub *stub, const struct packet *packet)
{
    struct connection *connection = connection_to(stub, packet->from);
    const uint32_t round_trips = net_channel_trips(packet->reply_to.call);
    if (packet->reply_to.call != net_channel_call(connection->number, round_trips)) {
        return; /* the response belongs to an earlier try */
    }
    if (packet->status != SQ_OK && connection->state == CONNECTING) {
        fail(connection);
    } else if (packet->status != SQ_OK && connection->state == READY) {
        close(connection);
        stub_on_hang_up(stub, packet->from, world_now(stub->world));
    } else if (connection->state == CONNECTING && round_trips > 1) {
        send_handshake(connection, round_trips - 1);
    } else if (connection->state == CONNECTING) {
        succeed(connection);
    }
}

void connection_on_hang_up(struct stub *stub, sq_node node, int64_t before_ns)
{
    if (!balance_has(&stub->balance, node) || connection_to(stub, node)->since_ns >= before_ns) {
        return;
    }
    struct connection *connection = connection_to(stub, node);
    if (connection->state == READY) {
        close(connection);
    } else if (connection->state == CONNECTING) {
        fail(connection);
    }
}

bool connection_is_open(const struct stub *stub, sq_node node)
{
    const enum state state =
        balance_has(&stub->balance, node) ? connection_to(stub, node)->state : IDLE;
    return state == READY || state == CONNECTING;
}

void connection_reset(struct stub *stub, sq_node node)
{
    struct connection *connection = connection_to(stub, node);
    ASSERT(connection_is_open(stub, node));
    send_handshake(connection, 0); /* notifies the node */
    if (connection->state == READY) {
        close(connection);
    } else {
        fail(connection);
    }
}
