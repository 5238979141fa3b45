/* SPDX-License-Identifier: GPL-3.0-or-later
 *
 * Taps live in the world's arena, because they outlive the process at either end. */
#include "sim/host/traffic/traffic.h"

#include "sim/base/base.h"
#include "sim/base/hash.h"
#include "sim/base/histogram.h"
#include "sim/base/order.h"
#include "sim/base/units.h"
#include "sim/core/request_flows.h"
#include "sim/fault/aim.h"
#include "sim/host/program/operator.h"
#include "sim/host/program/work.h"
#include "sim/host/traffic/call_log.h"
#include "sim/host/traffic/listener.h"
#include "sim/host/traffic/reached.h"
#include "sim/host/traffic/steps.h"
#include "sim/host/node.h"
#include "sim/host/program/program_load.h"
#include "sim/host/usage.h"

#include <string.h>

#define BUCKETS   4096
#define NO_SENDER UINT32_MAX
#define NEVER     INT64_MAX

struct hop {
    struct traffic_hop out;
    uint32_t flow;              /* its index; UINT32_MAX for a load, and within one group */
    bool is_mixed;              /* its connections use different protocols */
    struct traffic_counts open; /* the current window */
    struct histogram latency;   /* of that window */
    struct histogram total_latency;
    unsigned __int128 latency_ns_sum;
    unsigned __int128 total_latency_ns_sum;
};

struct traffic_tap {
    struct traffic *traffic;
    struct traffic_tap *next;    /* in its bucket, or among the unused taps */
    struct traffic_tap *sibling; /* among all taps */
    uint32_t serial;
    uint64_t id;
    uint64_t number; /* of the connection in the run */
    sq_node caller;  /* SQ_NODE_NONE: a built-in client */
    sq_node callee;
    uint32_t sender; /* of a built-in client: the sender of its latest request */
    uint16_t port;
    struct hop *hop; /* NULL: the traffic is not counted */
    bool has_caller;
    bool has_callee;
    bool is_listed; /* in a bucket, where the callee finds it */
    bool is_established;
    bool is_ended; /* by the callee */
    bool is_named; /* the hop knows the protocol of this connection */
    int64_t held;  /* abandoned requests that the callee may still work on */
    bool is_answered;
    bool must_reset[2];         /* by `is_callee` */
    struct traffic_cut cuts[2]; /* likewise */
    struct step_kind *kind;     /* of the latest request; NULL: it has no steps */
    struct call_log calls;
    struct dialogue dialogue;
};

/* The requests that the built-in clients on one node handle. */
struct client {
    bool is_handling;
    uint32_t sender; /* of the current or last request; NO_SENDER: squall's own, or none */
    int64_t deadline_ns;
    struct sq_reply_to request;
};

struct traffic {
    struct world *world;
    struct reached *reached;
    struct dialogue_pool pool;
    struct hop *hops[TRAFFIC_HOPS_MAX]; /* sorted */
    uint32_t hop_count;
    struct traffic_tap *all;
    struct traffic_tap *unused;
    struct client *clients; /* by node */
    uint64_t connection_count;
    struct traffic_listener *listener; /* NULL: none */
    struct steps *steps;               /* NULL: they are not counted */
    struct traffic_tap *buckets[BUCKETS];
};

/* This clock continues when the startup ends. */
static int64_t now_of(const struct traffic *traffic)
{
    return traffic->world->startup_ns + world_now(traffic->world);
}

/* Completes the note, and passes it to the listener. */
static void tell(const struct traffic_tap *tap, struct traffic_note note)
{
    const struct traffic *traffic = tap->traffic;
    if (traffic->listener == NULL || tap->sender == NO_SENDER) {
        return;
    }
    const struct client *client = &traffic->clients[tap->callee];
    note.connection = tap->number;
    note.caller = tap->sender;
    note.callee = tap->callee;
    note.port = tap->port;
    note.dialogue = &tap->dialogue;
    note.protocol = tap->dialogue.protocol;
    note.is_built_in = tap->caller == SQ_NODE_NONE;
    note.request = note.is_built_in && client->is_handling ? &client->request : NULL;
    traffic->listener->on_note(traffic->listener, &note);
}

/* ---------------------------------------------------------------------------------------- hops */

static uint32_t group_of(const struct run_spec *spec, sq_node node)
{
    uint32_t group = 0;
    while (node < spec->groups[group].first ||
           node >= spec->groups[group].first + spec->groups[group].count) {
        group++;
        ASSERT(group < spec->group_count);
    }
    return group;
}

static uint64_t key_of(const struct traffic_hop *hop)
{
    return (uint64_t)!hop->is_load << 63 | (uint64_t)hop->caller << 40 |
           (uint64_t)hop->callee << 16 | hop->port;
}

/* `sender` is an endpoint of net.h: a node or a load. NULL: there are too many hops. */
static struct hop *find_hop(struct traffic *traffic, uint32_t sender, sq_node callee, uint16_t port)
{
    struct world *world = traffic->world;
    if (sender == NO_SENDER) {
        return NULL;
    }
    const bool is_load = sender >= world->node_count;
    const struct traffic_hop wanted = {.is_load = is_load,
                                       .caller = is_load ? sender - world->node_count
                                                         : group_of(world->spec, sender),
                                       .callee = group_of(world->spec, callee),
                                       .port = port};
    uint32_t at = 0;
    while (at < traffic->hop_count && key_of(&traffic->hops[at]->out) < key_of(&wanted)) {
        at++;
    }
    if (at < traffic->hop_count && key_of(&traffic->hops[at]->out) == key_of(&wanted)) {
        return traffic->hops[at];
    }
    if (traffic->hop_count == TRAFFIC_HOPS_MAX) {
        return NULL;
    }
    struct hop *hop = arena_alloc(&world->arena, sizeof(*hop));
    const struct request_flow ends = {FLOW_HOP, wanted.caller, wanted.callee, .port = port};
    hop->flow =
        is_load || ends.caller == ends.callee ? UINT32_MAX : flows_add(&world->flows, &ends);
    hop->out = wanted;
    hop->out.windows = arena_alloc_array(&world->arena, usage_window_room(world->usage),
                                         sizeof(struct traffic_counts));
    histogram_clear(&hop->latency);
    histogram_clear(&hop->total_latency);
    for (uint32_t i = traffic->hop_count++; i > at; i--) {
        traffic->hops[i] = traffic->hops[i - 1];
    }
    traffic->hops[at] = hop;
    return hop;
}

static void count_response(struct hop *hop, int64_t latency_ns, bool is_error)
{
    ASSERT(latency_ns >= 0);
    hop->open.responses++;
    hop->open.errors += is_error;
    hop->open.failures += is_error;
    hop->latency_ns_sum += (uint64_t)latency_ns;
    histogram_record(&hop->latency, (uint64_t)latency_ns);
}

uint32_t traffic_backlog(const struct world *world)
{
    const struct traffic *traffic = world->usage->traffic;
    int64_t sum = 0;
    for (uint32_t i = 0; traffic != NULL && i < traffic->hop_count; i++) {
        sum += traffic->hops[i]->open.in_flight;
    }
    return (uint32_t)sum;
}

static void record_backlog(struct world *world)
{
    while (world->startup == NULL && world->flows.backlog.count <= world_now(world) / NS_PER_S) {
        *(uint32_t *)vec_push(&world->flows.backlog) = traffic_backlog(world);
    }
}

static void on_event(struct dialogue *dialogue, enum dialogue_event event,
                     const struct dialogue_origin *origin)
{
    struct traffic_tap *tap = CONTAINER_OF(dialogue, struct traffic_tap, dialogue);
    struct hop *hop = origin->owner;
    const int64_t now_ns = now_of(tap->traffic);
    tell(tap, (struct traffic_note){.kind = TRAFFIC_DIALOGUE,
                                    .event = event,
                                    .sent_ns = origin->sent_ns - tap->traffic->world->startup_ns});
    if (hop == NULL) {
        return;
    }
    struct traffic_counts *counts = &hop->open;
    record_backlog(tap->traffic->world);
    if (event == DIALOGUE_REQUEST) {
        if (hop->flow != UINT32_MAX && dialogue->protocol != NULL) {
            reached_on_call(tap->traffic->reached, tap->callee, &origin->name);
        }
        if (origin->name.expiry_ms > 0 && tap->kind != NULL && tap->caller != SQ_NODE_NONE) {
            steps_add_expiry(&tap->traffic->steps->expiries[tap->caller], origin->name.expiry_ms);
            tap->kind->sets_expiry = true;
        }
        counts->requests++;
        counts->in_flight++;
        counts->in_flight_max += counts->in_flight > counts->in_flight_max;
        return;
    }
    if (event == DIALOGUE_REJECTED) {
        counts->failed_connections++;
        return;
    }
    const bool is_held = event == DIALOGUE_ABANDONED && tap->has_callee && hop == tap->hop;
    tap->held += is_held;
    counts->in_flight -= !is_held;
    call_log_reply(&tap->calls, dialogue, event, origin);
    if (event == DIALOGUE_UNTRACKED) {
        return;
    }
    if (event == DIALOGUE_ABANDONED || now_ns > origin->deadline_ns) {
        counts->abandoned++;
        counts->failures++;
    } else if (event == DIALOGUE_BROKEN) {
        counts->failures++;
    } else {
        count_response(hop, now_ns - origin->sent_ns, event == DIALOGUE_ERROR);
    }
}

static void on_notice(struct dialogue *dialogue, enum dialogue_notice notice,
                      const struct call_name *name)
{
    call_log_notice(&CONTAINER_OF(dialogue, struct traffic_tap, dialogue)->calls, notice, name);
}

/* ---------------------------------------------------------------------------------------- taps */

static struct traffic *traffic_in(struct world *world)
{
    if (world->usage->traffic == NULL) {
        struct traffic *traffic = arena_alloc(&world->arena, sizeof(*traffic));
        traffic->world = world;
        traffic->reached = reached_new(world);
        traffic->pool = (struct dialogue_pool){
            .arena = &world->arena, .on_event = on_event, .on_notice = on_notice};
        traffic->clients =
            arena_alloc_array(&world->arena, world->node_count, sizeof(struct client));
        for (uint32_t i = 0; i < world->node_count; i++) {
            traffic->clients[i].sender = NO_SENDER;
        }
        world->usage->traffic = traffic;
    }
    return world->usage->traffic;
}

static struct traffic *traffic_of(struct sq_env *env)
{
    return traffic_in(node_of(env)->world);
}

struct reached *traffic_reached(const struct world *world)
{
    return world->usage->traffic != NULL ? world->usage->traffic->reached : NULL;
}

void traffic_listen(struct world *world, struct traffic_listener *listener)
{
    traffic_in(world)->listener = listener;
}

static struct traffic_tap *tap_of(struct traffic_end end)
{
    return end.tap != NULL && end.tap->serial == end.serial ? end.tap : NULL;
}

/* Sets the hop of a new connection, or of one that a built-in client uses for another sender. */
static void set_sender(struct traffic_tap *tap, uint32_t sender)
{
    struct traffic *traffic = tap->traffic;
    tap->sender = sender;
    tap->hop = find_hop(traffic, sender, tap->callee, tap->port);
    tap->is_named = false;
    call_log_close(&tap->calls);
    tap->calls = (struct call_log){traffic->world, tap->hop != NULL ? tap->hop->flow : UINT32_MAX,
                                   sender, tap->callee, .opened_ns = now_of(traffic)};
}

static struct traffic_tap *tap_new(struct traffic *traffic, uint32_t sender, sq_node callee,
                                   uint16_t port)
{
    struct traffic_tap *tap = traffic->unused;
    if (tap != NULL) {
        traffic->unused = tap->next;
    } else {
        tap = arena_alloc(&traffic->world->arena, sizeof(*tap));
        tap->sibling = traffic->all;
        traffic->all = tap;
    }
    *tap = (struct traffic_tap){.traffic = traffic,
                                .sibling = tap->sibling,
                                .serial = tap->serial,
                                .number = traffic->connection_count++,
                                .caller = SQ_NODE_NONE,
                                .callee = callee,
                                .port = port,
                                .has_caller = true};
    set_sender(tap, sender);
    dialogue_init(&tap->dialogue, &traffic->pool);
    tap->dialogue.origin = (struct dialogue_origin){.owner = tap->hop, .deadline_ns = NEVER};
    if (tap->hop != NULL) {
        tap->hop->open.connections++;
    }
    return tap;
}

/* The link that points to the tap of a connection, or the end of its bucket. */
static struct traffic_tap **find_tap(struct traffic *traffic, sq_node caller, uint64_t id)
{
    struct traffic_tap **link = &traffic->buckets[hash_mix(caller, id) % BUCKETS];
    while (*link != NULL && ((*link)->caller != caller || (*link)->id != id)) {
        link = &(*link)->next;
    }
    return link;
}

static void unlist(struct traffic_tap *tap)
{
    if (tap->is_listed) {
        struct traffic_tap **link = find_tap(tap->traffic, tap->caller, tap->id);
        ASSERT(*link == tap);
        *link = tap->next;
        tap->is_listed = false;
    }
}

static void release_held(struct traffic_tap *tap)
{
    if (tap->held > 0) {
        tap->hop->open.in_flight -= tap->held;
        tap->held = 0;
    }
}

static void free_if_unused(struct traffic_tap *tap)
{
    if (!tap->has_caller && !tap->has_callee) {
        ASSERT(tap->held == 0 && !tap->is_listed);
        dialogue_release(&tap->dialogue);
        tap->serial++;
        tap->next = tap->traffic->unused;
        tap->traffic->unused = tap;
    }
}

static void detach_caller(struct traffic_tap *tap, bool is_broken)
{
    if (!tap->has_caller) {
        return;
    }
    if (!tap->is_established && tap->hop != NULL) {
        tap->hop->open.failed_connections++;
    }
    tell(tap, (struct traffic_note){.kind = !tap->is_established         ? TRAFFIC_UNOPENED
                                            : is_broken || tap->is_ended ? TRAFFIC_BROKEN
                                                                         : TRAFFIC_CLOSED});
    if (is_broken || tap->is_ended) {
        dialogue_break(&tap->dialogue);
    } else {
        dialogue_close(&tap->dialogue, DIALOGUE_CALLER);
    }
    call_log_close(&tap->calls);
    unlist(tap);
    tap->has_caller = false;
    free_if_unused(tap);
}

static void detach_callee(struct traffic_tap *tap)
{
    if (!tap->has_callee) {
        return;
    }
    release_held(tap);
    call_log_close(&tap->calls);
    tap->has_callee = false;
    if (tap->caller == SQ_NODE_NONE && tap->has_caller) {
        dialogue_close(&tap->dialogue, DIALOGUE_CALLEE);
        tap->has_caller = false;
    }
    free_if_unused(tap);
}

/* The kind of request that these bytes of the caller begin or continue. A fault must not aim at the
 * command of a check. */
static struct step_kind *kind_of(const struct traffic_tap *tap, struct sq_buffer head)
{
    const struct traffic *traffic = tap->traffic;
    char name[REQUEST_KIND_SIZE];
    if (tap->hop == NULL || (tap->caller != SQ_NODE_NONE &&
                             operator_is_checking(&traffic->world->nodes[tap->caller]))) {
        return NULL;
    }
    if (tap->dialogue.mode == DIALOGUE_PARSING &&
        request_kind_of(tap->dialogue.protocol, head, name)) {
        return steps_kind(traffic->steps, &tap->hop->out, name);
    }
    const bool continues = tap->kind != NULL && tap->dialogue.mode != DIALOGUE_OPAQUE;
    return continues ? tap->kind : steps_kind(traffic->steps, &tap->hop->out, "data");
}

static void count_message(struct traffic_tap *tap, enum dialogue_side side, struct sq_buffer data)
{
    const struct world *world = tap->traffic->world;
    tap->kind = side == DIALOGUE_CALLER ? kind_of(tap, data) : tap->kind;
    if (tap->kind != NULL && world->startup == NULL && !world->is_auditing) {
        tap->kind->messages[side]++;
    }
}

static void feed(struct traffic_tap *tap, enum dialogue_side side, const void *data, size_t size)
{
    struct hop *hop = tap->hop;
    if (!tap->has_caller || size == 0) {
        return;
    }
    if (tap->traffic->steps != NULL) {
        count_message(tap, side, (struct sq_buffer){data, size});
    }
    tap->is_answered = side == DIALOGUE_CALLEE;
    tap->dialogue.origin.sent_ns = now_of(tap->traffic);
    tell(tap,
         (struct traffic_note){.kind = side == DIALOGUE_CALLER ? TRAFFIC_SENT : TRAFFIC_RECEIVED,
                               .data = data,
                               .size = size});
    const uint64_t unparsed = dialogue_feed(&tap->dialogue, side, data, size);
    const char *protocol = tap->dialogue.protocol;
    if (hop == NULL) {
        return;
    }
    *(side == DIALOGUE_CALLER ? &hop->open.bytes_sent : &hop->open.bytes_received) += (int64_t)size;
    hop->open.unparsed_bytes += (int64_t)unparsed;
    if (!tap->is_named && protocol != NULL) {
        hop->is_mixed |= hop->out.protocol != NULL && strcmp(hop->out.protocol, protocol) != 0;
        hop->out.protocol = protocol;
        tap->is_named = true;
    }
}

/* ------------------------------------------------------------------------------------ programs */

struct traffic_end traffic_connect(struct sq_env *env, sq_node peer, uint64_t id, uint16_t port)
{
    if (peer == env->self || peer >= node_of(env)->world->node_count) {
        return (struct traffic_end){0};
    }
    struct traffic *traffic = traffic_of(env);
    struct traffic_tap *tap = tap_new(traffic, env->self, peer, port);
    struct traffic_tap **link = find_tap(traffic, env->self, id);
    tap->caller = env->self;
    tap->id = id;
    tap->is_listed = *link == NULL;
    *link = tap->is_listed ? tap : *link;
    tell(tap, (struct traffic_note){.kind = TRAFFIC_OPENING});
    return (struct traffic_end){tap, tap->serial, false};
}

struct traffic_end traffic_accept(struct sq_env *env, sq_node peer, uint64_t id)
{
    struct traffic_tap *tap = *find_tap(traffic_of(env), peer, id);
    if (tap == NULL) {
        return (struct traffic_end){0};
    }
    unlist(tap);
    work_add(&node_of(env)->world->nodes[peer], WORK_CONNECTIONS, node_of(env), 1);
    tap->callee = tap->calls.callee = env->self;
    tap->has_callee = true;
    return (struct traffic_end){tap, tap->serial, true};
}

void traffic_establish(struct traffic_end end)
{
    if (tap_of(end) != NULL) {
        end.tap->is_established = true;
    }
}

void traffic_send(struct traffic_end end, const void *data, size_t size)
{
    struct traffic_tap *tap = tap_of(end);
    if (tap == NULL) {
        return;
    }
    if (!end.is_callee) {
        if (size > 0) {
            reached_on_message(tap->traffic->reached, tap->caller, tap->callee);
        }
        feed(tap, DIALOGUE_CALLER, data, size);
        return;
    }
    release_held(tap);
    if (tap->caller == SQ_NODE_NONE) {
        feed(tap, DIALOGUE_CALLEE, data, size);
    }
}

void traffic_receive(struct traffic_end end, const void *data, size_t size)
{
    struct traffic_tap *tap = tap_of(end);
    if (tap == NULL) {
        return;
    }
    if (!end.is_callee) {
        feed(tap, DIALOGUE_CALLEE, data, size);
    }
    call_log_arrival(&tap->calls, &tap->dialogue, end.is_callee ? DIALOGUE_CALLER : DIALOGUE_CALLEE,
                     size);
}

void traffic_receive_end(struct traffic_end end)
{
    if (tap_of(end) != NULL && (!end.is_callee || end.tap->caller == SQ_NODE_NONE)) {
        end.tap->is_ended = true;
        dialogue_close(&end.tap->dialogue, DIALOGUE_CALLEE);
    }
}

void traffic_fail(struct traffic_end end)
{
    if (tap_of(end) != NULL && !end.is_callee) {
        detach_caller(end.tap, true);
    }
}

void traffic_close(struct traffic_end end)
{
    if (tap_of(end) != NULL && end.is_callee) {
        detach_callee(end.tap);
    } else if (tap_of(end) != NULL) {
        detach_caller(end.tap, false);
    }
}

void traffic_stop_node(struct world *world, sq_node node)
{
    const struct traffic *traffic = world->usage->traffic;
    reached_on_stop(traffic_reached(world), node);
    for (struct traffic_tap *tap = traffic != NULL ? traffic->all : NULL; tap != NULL;
         tap = tap->sibling) {
        if (tap->caller == node) {
            detach_caller(tap, false);
        } else if (tap->callee == node) {
            if (tap->caller == SQ_NODE_NONE) {
                dialogue_break(&tap->dialogue);
            }
            detach_callee(tap);
        }
    }
}

/* ---------------------------------------------------------------------------- built-in clients */

void traffic_set_request(struct sq_env *env, const struct sq_request *request)
{
    const struct traffic *traffic = traffic_of(env);
    struct client *client = &traffic->clients[env->self];
    client->is_handling = request != NULL;
    if (request == NULL) {
        return;
    }
    const int64_t local_ns = clock_monotonic(&node_of(env)->clock, world_now(traffic->world));
    client->sender = program_is_own_request(env, request->reply_to)
                         ? NO_SENDER
                         : request->reply_to.caller & 0xffff; /* net_call.c */
    client->request = request->reply_to;
    client->deadline_ns =
        request->deadline == NEVER ? NEVER : now_of(traffic) + (request->deadline - local_ns);
}

struct traffic_end traffic_client_connect(struct sq_env *env, uint16_t port, bool is_accepted)
{
    struct traffic *traffic = traffic_of(env);
    struct traffic_tap *tap = tap_new(traffic, traffic->clients[env->self].sender, env->self, port);
    if (!is_accepted) {
        detach_caller(tap, true);
        return (struct traffic_end){0};
    }
    tap->has_callee = true;
    tap->is_established = true;
    return (struct traffic_end){tap, tap->serial, true};
}

void traffic_client_send(struct traffic_end end, const void *data, size_t size)
{
    struct traffic_tap *tap = tap_of(end);
    if (tap == NULL || !tap->has_caller) {
        return;
    }
    const struct client *client = &tap->traffic->clients[tap->callee];
    if (client->is_handling && client->sender != tap->sender) { /* loads share connections */
        set_sender(tap, client->sender);
    }
    tap->dialogue.origin.owner = tap->hop;
    tap->dialogue.origin.deadline_ns = client->is_handling ? client->deadline_ns : NEVER;
    feed(tap, DIALOGUE_CALLER, data, size);
}

void traffic_client_close(struct traffic_end end)
{
    if (tap_of(end) != NULL) {
        detach_caller(end.tap, false);
    }
}

/* --------------------------------------------------------------------------------------- steps */

struct steps *traffic_steps(struct world *world)
{
    struct traffic *traffic = traffic_in(world);
    if (traffic->steps == NULL) {
        traffic->steps = arena_alloc(&world->arena, sizeof(*traffic->steps));
        traffic->steps->calls_others =
            arena_alloc_array(&world->arena, world->spec->group_count, sizeof(bool));
        traffic->steps->expiries =
            arena_alloc_array(&world->arena, world->node_count, sizeof(struct step_expiries));
    }
    return traffic->steps;
}

bool traffic_is_busy(const struct world *world, sq_node node)
{
    for (const struct traffic_tap *tap = world->usage->traffic->all; tap != NULL;
         tap = tap->sibling) {
        const bool is_own = tap->caller == node || (tap->callee == node && tap->has_callee);
        if (is_own && tap->has_caller && tap->kind != NULL &&
            (!tap->is_answered || tap->dialogue.first != NULL)) {
            return true;
        }
    }
    return false;
}

bool traffic_wants_steps(struct sq_env *env)
{
    const struct world *world = node_of(env)->world;
    return (world->awaited & (1U << SPEC_EVENT_MESSAGE)) != 0 && world->startup == NULL &&
           aim_listens_to(world->faults, env->self);
}

void traffic_visit(struct traffic_end end, enum step_point point, struct sq_buffer head)
{
    const struct traffic_tap *tap = tap_of(end);
    if (tap == NULL) {
        return;
    }
    const struct step_visit visit = {
        .step = {point == STEP_BEFORE_SEND && !end.is_callee ? kind_of(tap, head) : tap->kind,
                 end.is_callee, point},
        .node = end.is_callee ? tap->callee : tap->caller,
        .peer = end.is_callee ? tap->caller : tap->callee,
        .end = end};
    if (visit.step.kind != NULL) {
        aim_on_visit(tap->traffic->world->faults, &visit);
    }
}

bool traffic_holds_steps(struct sq_env *env)
{
    return aim_is_due(node_of(env)->world->faults, env->self);
}

void traffic_set_unread(struct traffic_end end, uint32_t unread)
{
    if (tap_of(end) != NULL) {
        end.tap->cuts[end.is_callee].unread = unread;
    }
}

struct traffic_cut traffic_order_reset(struct traffic_end end, uint32_t draw)
{
    if (tap_of(end) == NULL) {
        return (struct traffic_cut){0};
    }
    struct traffic_cut *cut = &end.tap->cuts[end.is_callee];
    end.tap->must_reset[end.is_callee] = true;
    cut->kept = draw != 0 && cut->unread > 1 ? 1 + (draw % (cut->unread - 1)) : 0;
    return *cut;
}

bool traffic_must_reset(struct traffic_end end)
{
    return tap_of(end) != NULL && end.tap->must_reset[end.is_callee];
}

uint32_t traffic_apply_cut(struct traffic_end end)
{
    ASSERT(traffic_must_reset(end));
    const struct traffic_cut cut = end.tap->cuts[end.is_callee];
    if (cut.kept > 0) {
        tell(end.tap,
             (struct traffic_note){.kind = end.is_callee ? TRAFFIC_SENT_CUT : TRAFFIC_RECEIVED_CUT,
                                   .size = cut.unread - cut.kept});
    }
    return cut.kept;
}

/* ------------------------------------------------------------------------------------- windows */

static void set_latency(struct traffic_counts *counts, const struct histogram *latency,
                        unsigned __int128 sum_ns)
{
    if (latency->count > 0) {
        counts->latency_ns_mean = (int64_t)(sum_ns / latency->count);
        counts->latency_ns_p50 = (int64_t)histogram_quantile(latency, 500);
        counts->latency_ns_p99 = (int64_t)histogram_quantile(latency, 990);
    }
}

static void add_to_total(struct hop *hop)
{
    struct traffic_counts *total = &hop->out.total;
    const struct traffic_counts *window = &hop->open;
    total->connections += window->connections;
    total->failed_connections += window->failed_connections;
    total->bytes_sent += window->bytes_sent;
    total->bytes_received += window->bytes_received;
    total->unparsed_bytes += window->unparsed_bytes;
    total->requests += window->requests;
    total->responses += window->responses;
    total->failures += window->failures;
    total->errors += window->errors;
    total->abandoned += window->abandoned;
    total->in_flight = window->in_flight;
    if (window->in_flight_max > total->in_flight_max) {
        total->in_flight_max = window->in_flight_max;
    }
    hop->total_latency_ns_sum += hop->latency_ns_sum;
    histogram_merge(&hop->total_latency, &hop->latency);
}

void traffic_sample(struct world *world, uint32_t boundary, bool is_measured)
{
    const struct traffic *traffic = world->usage->traffic;
    ASSERT(boundary <= usage_window_room(world->usage));
    for (uint32_t i = 0; traffic != NULL && i < traffic->hop_count; i++) {
        struct hop *hop = traffic->hops[i];
        const int64_t in_flight = hop->open.in_flight;
        ASSERT(in_flight >= 0);
        if (boundary > 0) {
            set_latency(&hop->open, &hop->latency, hop->latency_ns_sum);
            hop->out.windows[boundary - 1] = hop->open;
        }
        if (is_measured) {
            add_to_total(hop);
        }
        hop->open = (struct traffic_counts){.in_flight = in_flight, .in_flight_max = in_flight};
        hop->latency_ns_sum = 0;
        histogram_clear(&hop->latency);
    }
}

/* Replaces the figures that were not measured. */
static void mark_unknown(struct traffic_counts *counts, bool has_protocol)
{
    if (!has_protocol) {
        counts->unparsed_bytes = counts->bytes_sent + counts->bytes_received;
    }
    if (!has_protocol || counts->unparsed_bytes > 0) {
        counts->requests = counts->responses = counts->failures = TRAFFIC_UNKNOWN;
        counts->errors = counts->abandoned = TRAFFIC_UNKNOWN;
        counts->in_flight = counts->in_flight_max = TRAFFIC_UNKNOWN;
    }
    if (counts->responses <= 0) {
        counts->latency_ns_mean = counts->latency_ns_p50 = counts->latency_ns_p99 = TRAFFIC_UNKNOWN;
    }
}

uint32_t traffic_finish(const struct world *world, const struct traffic_hop *hops[TRAFFIC_HOPS_MAX])
{
    const struct traffic *traffic = world->usage->traffic;
    uint32_t count = 0;
    for (uint32_t i = 0; traffic != NULL && i < traffic->hop_count; i++) {
        struct hop *hop = traffic->hops[i];
        struct traffic_counts *total = &hop->out.total;
        if (total->connections == 0 && total->bytes_sent == 0 && total->bytes_received == 0 &&
            total->in_flight_max <= 0) {
            continue;
        }
        hop->out.protocol = hop->is_mixed ? NULL : hop->out.protocol;
        set_latency(total, &hop->total_latency, hop->total_latency_ns_sum);
        mark_unknown(total, hop->out.protocol != NULL);
        for (uint32_t k = 0; k + 1 < world->usage->sample_count; k++) {
            mark_unknown(&hop->out.windows[k], hop->out.protocol != NULL);
        }
        hops[count++] = &hop->out;
    }
    return count;
}
